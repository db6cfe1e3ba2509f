"""Running the statements of a site's `schema/`, where a failure is left out and named, and those of a change."""

import logging
import re
from collections.abc import Sequence
from dataclasses import dataclass, field, replace

import oracledb

from lab.core.errors import StepFailed
from lab.core.privacy import mask_data_in_error
from lab.core.text import _
from lab.schema.scripts.export_reader import (
    FLAGS,
    HEAD,
    PASSED_OVER,
    ExportedStatement,
    add_mistyped_sign,
    format_notes,
)
from lab.schema.scripts.invalid_objects import find_invalid_objects
from lab.schema.scripts.left_out import LeftOut, list_left_out, list_rejected
from lab.schema.scripts.references import OBJECT, SchemaReferences
from lab.services.dbclient.script import COMMAND, COMMENT_OR_STRING, NAME, normalize_name
from standin.api import mistake

logger = logging.getLogger(__name__)
# Numbers of ORA errors.
NO_SUCH_OBJECT = {942, 1418, 1434, 2289, 2441, 2443, 4042, 4043, 4080, 12003}
# A type, a function, a trigger that sets the key, a key, a parent row, or stored code that is not valid yet.
NEEDS_ANOTHER_OBJECT = NO_SUCH_OBJECT | {902, 904, 1400, 2268, 2270, 2291, 3001, 4063, 4098, 6550}
NO_SPACE = {257, 1114, 1536, 1652, 1653, 1654, 1658, 1659, 1691, 4030, 4031, 12953, 12954, 30036}
ALREADY_EXISTS = {955, 1408, 2260, 2261, 2264, 2275}
NO_SUCH_TABLE, UNIMPLEMENTED = 942, 3001
REPLICAS_LIMITS = ("ORA-01917", "ORA-01919", "ORA-03001")  # no such user or role; a clause that the stand-in lacks
NO_SUCH_COLUMN, NAME_IN_USE, NO_SUCH_TABLESPACE, ALREADY_NOT_NULL = 904, 955, 959, 1442
NO_PRIVILEGES = _("the replica does not set privileges of {}")

TABLE = re.compile(rf"{NAME}(?:\.{NAME})?")  # before 23ai, ORA-00942 names it only by its position
DROP = re.compile(rf"(ALTER\s+TABLE\s+{OBJECT}\s+)?DROP\b", FLAGS)
GRANT = re.compile(r"(?:GRANT|REVOKE)\b.*?\b(?:TO|FROM)\s+" + rf"({NAME}(?:\s*,\s*{NAME})*)", FLAGS)
ONLY_NOT_NULL = re.compile(
    rf"ALTER\s+TABLE\s+{OBJECT}\s+MODIFY[\s(]+{NAME}\s+(CONSTRAINT\s+{NAME}\s+)?NOT\s+NULL(\s+ENABLE)?[\s)]*$", FLAGS
)
COMPILE = re.compile(rf"ALTER\s+\w+\s+{OBJECT}\s+COMPILE\b", FLAGS)
DML = ("INSERT", "UPDATE", "DELETE", "MERGE")
CHANGES_NOTHING = re.compile(r"[\s(]*(SELECT|WITH|COMMIT|ROLLBACK|SAVEPOINT|SET|LOCK|EXPLAIN|ALTER\s+SESSION)\b", FLAGS)
EMPTY_TABLE = re.compile(r"(DELETE|TRUNCATE)\b(?!.*\bSELECT\b)", FLAGS)
KEY_OR_INDEX = re.compile(
    rf"(^\w+\s+(?:UNIQUE\s+)?INDEX\s+(?:{NAME}\.)?|\bDROP\s+CONSTRAINT\s+"
    rf"|\bCONSTRAINT\s+(?={NAME}\s+(?:PRIMARY|UNIQUE)\b))({NAME})",
    FLAGS,
)
TABLESPACE = re.compile(rf'{COMMENT_OR_STRING}|"[^"]*"|(?P<clause>\bTABLESPACE\s+{NAME})', FLAGS)
INDEX = re.compile(rf"CREATE\s+(UNIQUE\s+)?INDEX\s+{OBJECT}\s+ON\s+{OBJECT}\s*\(([^()]*)\)", FLAGS)
INDEXES = """SELECT i.uniqueness, LISTAGG(c.column_name, ',') WITHIN GROUP (ORDER BY c.column_position)
  FROM user_indexes i JOIN user_ind_columns c ON c.index_name = i.index_name
  WHERE i.table_name = :1 GROUP BY i.index_name, i.uniqueness"""


@dataclass(frozen=True)
class ScriptResult:
    """How the statements of a change ran.

    Attributes:
        notes: A remark on each statement that was not run as written.
        passed_over: The reason for each statement that was not run at all.
        may_have_changed: False if all that ran only read, set up the session, or found no rows.
    """

    notes: list[tuple[ExportedStatement, str]]
    passed_over: dict[ExportedStatement, str]
    may_have_changed: bool


def run_exported_statements(
    connection: oracledb.Connection, statements: Sequence[ExportedStatement]
) -> tuple[list[str], list[LeftOut], list[LeftOut]]:
    """Run the statements and commit.

    Returns:
        Notes on the statements that were passed over, changed or run later; what is left out;
        and all statements that failed at their first attempt.

    Raises:
        StepFailed: The database has no space left.
    """
    runner = _ExportRunner(connection, SchemaReferences(statements, is_complete=True))
    left_out = runner.run_all(statements)
    connection.commit()
    return list(format_notes(runner.notes)), left_out, list_rejected(runner.first_errors)


def run_statements_strictly(connection: oracledb.Connection, statements: Sequence[ExportedStatement]) -> ScriptResult:
    """Run a change's statements in their order, and commit.

    Raises:
        StepFailed: One fails, and not only for a limit of the replica. Earlier ones are not undone.
    """
    runner = _ExportRunner(connection, SchemaReferences((), is_complete=True))
    for statement in statements:
        failure = runner.run(statement)
        error = failure.message if failure else runner.first_errors.get(statement, "")
        if failure or (error and not error.startswith(REPLICAS_LIMITS)):
            raise StepFailed(error, where=statement.place_and_start)
    connection.commit()
    return ScriptResult(runner.notes, runner.passed_over, runner.may_have_changed)


def predict_left_out(statements: Sequence[ExportedStatement]) -> list[LeftOut]:
    """List what the stand-in's parser already rejects, with what depends on it. The database may reject more."""
    return list_left_out(statements, {item: error for item in statements if (error := predict_error(item))})


def predict_error(statement: ExportedStatement) -> str:
    """Return the error of the stand-in's parser, or "" if there is none or the lab can avoid it."""
    if statement.reason_not_to_run or _explain_needless_statement(statement.sql):
        return ""
    if not (error := mistake(statement.sql)):
        return ""
    shorter = statement.without_storage_clauses()
    return (
        "" if shorter and not mistake(shorter.sql) else add_mistyped_sign(mask_data_in_error(error.text), statement.sql)
    )


def _explain_needless_statement(sql: str) -> str:
    """Return why the schema is complete without this statement, or "" if it is not."""
    if grant := GRANT.match(sql):
        return NO_PRIVILEGES.format(" ".join(grant[1].split()))
    return _("compiled with the default settings") if COMPILE.match(sql) else ""


@dataclass(frozen=True)
class _Failure:
    statement: ExportedStatement
    code: int
    message: str


@dataclass
class _ExportRunner:
    """`last_read` and `last_written` have, for each table, the position of the last statement that did so."""

    connection: oracledb.Connection
    schema: SchemaReferences
    first_errors: dict[ExportedStatement, str] = field(default_factory=dict)
    positions: dict[ExportedStatement, int] = field(default_factory=dict)
    last_read: dict[str, int] = field(default_factory=dict)
    last_written: dict[str, int] = field(default_factory=dict)
    notes: list[tuple[ExportedStatement, str]] = field(default_factory=list)
    passed_over: dict[ExportedStatement, str] = field(default_factory=dict)
    may_have_changed: bool = False
    succeeded: set[str] = field(default_factory=set)
    failures: dict[ExportedStatement, _Failure] = field(default_factory=dict)

    def run_all(self, statements: Sequence[ExportedStatement]) -> list[LeftOut]:
        for position, statement in enumerate(statements):
            self.positions[statement] = position
            if statement.replaces or (statement.verb == "DROP" and statement.kind):
                self._forget_failed_definition(statement.subject)
            if failure := self.run(statement):
                self.failures[statement] = failure
        self._retry_failures()
        invalid = self._find_invalid_definitions(statements)
        for item in list_left_out(statements, invalid | self._list_errors()):
            if item.kind == "TRIGGER":  # an invalid one would block all writes to its table
                self._execute(replace(statements[0], sql=f'DROP TRIGGER "{item.name}"'))
        self._retry_failures()
        invalid = {statement: error for statement, error in invalid.items() if statement.kind == "TRIGGER"}
        invalid |= self._find_invalid_definitions(statements)
        return list_left_out(statements, invalid | self._list_errors())

    def _list_errors(self) -> dict[ExportedStatement, str]:
        return {statement: failure.message for statement, failure in self.failures.items()}

    def _forget_failed_definition(self, subject: tuple[str, str]) -> None:
        """Do not run an object's old definition later: it would undo the statement that drops or replaces it."""
        earlier = [statement for statement in self.failures if statement.subject == subject]
        if any(statement.verb == "CREATE" for statement in earlier):
            for statement in earlier:
                del self.failures[statement]

    def _retry_failures(self) -> None:
        """Repeat the statements that lacked an object, while that helps. Tools sort objects by name."""
        previous_count = 0
        while len(self.failures) != previous_count:
            previous_count = len(self.failures)
            missing = set[tuple[str, str]]()
            for statement, failure in list(self.failures.items()):
                if failure.code in NEEDS_ANOTHER_OBJECT and statement.subject not in missing:
                    self._retry(statement)
                is_definition = statement.verb == "CREATE" and statement.kind and failure.code not in ALREADY_EXISTS
                if is_definition and statement in self.failures:
                    missing.add(statement.subject)

    def _is_overtaken(self, statement: ExportedStatement) -> bool:
        """Tell whether later statements have run, so that this one would now give other rows than in its place."""
        read, written = self.schema.find_row_access(statement)
        conflicts = [self.last_read.get(table, 0) for table in written]
        conflicts += [self.last_written.get(table, 0) for table in read]
        return max(conflicts, default=0) > self.positions[statement] and statement.verb != "CREATE"

    def _note_row_access(self, statement: ExportedStatement) -> None:
        read, written = self.schema.find_row_access(statement)
        for tables, last in ((read, self.last_read), (written, self.last_written)):
            for table in tables:
                last[table] = max(last.get(table, 0), self.positions[statement])

    def _retry(self, statement: ExportedStatement) -> None:
        if self._is_overtaken(statement):
            return
        if failure := self.run(statement):
            self.failures[statement] = failure
        else:
            del self.failures[statement]
            self.notes.append((statement, _("run later, after what it refers to")))

    def _find_invalid_definitions(self, statements: Sequence[ExportedStatement]) -> dict[ExportedStatement, str]:
        errors = find_invalid_objects(self.connection)
        definitions = [statement for statement in statements if statement.verb == "CREATE"]
        return {statement: errors[statement.subject] for statement in definitions if statement.subject in errors}

    def run(self, statement: ExportedStatement) -> _Failure | None:
        reason = statement.reason_not_to_run
        failure = None if reason else self._adapt_to_replica(self._execute(statement))
        if failure:
            self.first_errors.setdefault(statement, failure.message)
        for repair in (self._remove_storage_clauses, self._quote_index_columns):
            failure = repair(failure) if failure else None
        if failure and not (reason := self._explain_harmless_error(failure)):
            return failure
        if reason:
            self.notes.append((statement, PASSED_OVER.format(reason)))
            self.passed_over[statement] = reason
        elif self.failures:
            self._note_row_access(statement)
        return None

    def _adapt_to_replica(self, failure: _Failure | None) -> _Failure | None:
        """Repair what fails only here, and would not in production."""
        for repair in (self._use_default_tablespace, self._rename_index_of_same_name, self._rename_new_index):
            failure = repair(failure) if failure else None
        return failure

    def _remove_storage_clauses(self, failure: _Failure) -> _Failure | None:
        shorter = failure.statement.without_storage_clauses()
        if not shorter or failure.code in ALREADY_EXISTS | NO_SUCH_OBJECT:
            return failure
        if not (new_failure := self._adapt_to_replica(self._execute(shorter))):
            self.notes.append((shorter, _("created without its clauses for storage and partitions")))
        return new_failure

    def _use_default_tablespace(self, failure: _Failure) -> _Failure | None:
        if failure.code != NO_SUCH_TABLESPACE:
            return failure
        self.notes.append((failure.statement, _("stored in the tablespace USERS")))
        sql = TABLESPACE.sub(lambda token: "TABLESPACE USERS" if token["clause"] else token[0], failure.statement.sql)
        return self._execute(replace(failure.statement, sql=sql))

    def _quote_index_columns(self, failure: _Failure) -> _Failure | None:
        """Try again with the quotes that PL/SQL Developer leaves out around an index's columns."""
        if failure.code != NO_SUCH_COLUMN or not (index := INDEX.match(sql := failure.statement.sql)):
            return failure
        columns = re.sub(r"((?:^|,)\s*)([\w$#]+)", r'\1"\2"', index[4])
        if self._execute(replace(failure.statement, sql=sql[: index.start(4)] + columns + sql[index.end(4) :])):
            return failure
        self.notes.append((failure.statement, _("columns put in quotes")))
        return None

    def _rename_index_of_same_name(self, failure: _Failure) -> _Failure | None:
        """Free the name of a sequence, table or view. Unlike Oracle, the stand-in lets no index share it."""
        head = HEAD.match(failure.statement.sql)
        if failure.code != NAME_IN_USE or not head or "INDEX" in head[0].upper().split():
            return failure
        name = normalize_name(head["name"])
        renaming = replace(failure.statement, sql=f'ALTER INDEX "{name}" RENAME TO "{name}_IX"')
        if self._list_kinds(name) != ["INDEX"] or self._execute(renaming):
            return failure
        self.notes.append((failure.statement, _("an index or key of the same name got the suffix _IX")))
        return self._execute(failure.statement)

    def _rename_new_index(self, failure: _Failure) -> _Failure | None:
        """Give another name to a key or index that is named like a table, where it is created or dropped."""
        statement = failure.statement

        def add_suffix(token: re.Match[str]) -> str:
            name = normalize_name(token[2])
            is_taken = statement.subject == ("TABLE", name) or set(self._list_kinds(name)) - {"INDEX"}
            return f'{token[1]}"{name}_IX"' if is_taken else token[0]

        may_be_taken = failure.code in (NAME_IN_USE, UNIMPLEMENTED) or DROP.match(statement.sql)
        if not may_be_taken or (sql := KEY_OR_INDEX.sub(add_suffix, statement.sql)) == statement.sql:
            return failure
        self.notes.append((statement, _("an index or key of the same name got the suffix _IX")))
        return self._execute(replace(statement, sql=sql))

    def _list_kinds(self, name: str) -> list[str]:
        with self.connection.cursor() as cursor:
            cursor.execute("SELECT object_type FROM user_objects WHERE object_name = :1", [name])
            return [kind for (kind,) in cursor]

    def _execute(self, statement: ExportedStatement) -> _Failure | None:
        logger.debug("%s: %s %s %s", statement.place, statement.verb, *statement.subject)
        if COMMAND.match(statement.sql):
            return _Failure(statement, 0, _("only SQL*Plus can run `{}`").format(statement.verb))
        try:
            with self.connection.cursor() as cursor:
                cursor.execute(statement.sql)
                found_no_rows = statement.verb in DML and not cursor.rowcount
        except oracledb.DatabaseError as error:
            if not self.connection.is_healthy():
                raise
            message = " ".join(line for line in str(error).splitlines()[:2] if not line.startswith("Help:"))
            if error.args[0].code in NO_SPACE:
                raise StepFailed(
                    message, where=statement.place, todo=_("Load fewer rows, or free some space")
                ) from None
            if error.args[0].code == NO_SUCH_TABLE and (table := TABLE.match(statement.sql, error.args[0].offset)):
                message += f" ({table[0].upper()})" if table.start() and "(" not in message else ""
            return _Failure(statement, error.args[0].code, mask_data_in_error(message))
        self.may_have_changed = self.may_have_changed or not (found_no_rows or CHANGES_NOTHING.match(statement.code))
        if statement.verb != "INSERT":
            self.succeeded.add(" ".join(statement.sql.split()))
        return None

    def _explain_harmless_error(self, failure: _Failure) -> str:
        """Return why the schema is complete in spite of this error, or "" if it is not."""
        sql = failure.statement.sql
        code = failure.code
        if code in NO_SUCH_OBJECT and DROP.match(sql):
            return _("nothing to drop")
        if code in NO_SUCH_OBJECT and EMPTY_TABLE.match(sql):
            waiting_rows = (statement.subject for statement in self.failures if statement.verb == "INSERT")
            return "" if failure.statement.subject in waiting_rows else _("nothing to delete")
        if reason := _explain_needless_statement(sql):
            return "" if code in NO_SUCH_OBJECT and failure.statement not in self.failures else reason
        is_repeated = code in ALREADY_EXISTS and (" ".join(sql.split()) in self.succeeded or self._has_index(sql))
        return _("it exists already") if is_repeated or (code == ALREADY_NOT_NULL and ONLY_NOT_NULL.match(sql)) else ""

    def _has_index(self, sql: str) -> bool:
        """Tell whether `sql` creates an index that its table already has, for example through a primary key."""
        if not (index := INDEX.match(sql)):
            return False
        unique, _name, table, columns = index.groups()
        columns = ",".join(normalize_name(word) for word in re.findall(NAME, columns) if word.upper() != "ASC")
        with self.connection.cursor() as cursor:
            indexes = cursor.execute(INDEXES, [normalize_name(table)]).fetchall()
        return ("UNIQUE", columns) in indexes or (not unique and ("NONUNIQUE", columns) in indexes)

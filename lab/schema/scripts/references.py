"""The objects that SQL refers to, found by their position in the text. It also reads SQL that the engine rejects."""

import re
from collections import defaultdict
from collections.abc import Iterable
from dataclasses import dataclass, field
from functools import cache

from lab.schema.scripts.export_reader import FLAGS, ExportedStatement
from lab.services.dbclient.script import NAME, normalize_name, remove_comments, remove_comments_and_strings

RELATION_KINDS = {"TABLE", "VIEW", "MATERIALIZED VIEW", "SYNONYM"}
CODE_KINDS = {"FUNCTION", "PROCEDURE", "PACKAGE", "PACKAGE BODY", "TYPE", "TYPE BODY", "SEQUENCE", "SYNONYM"}
ROW_KINDS = ("INSERT", "UPDATE", "DELETE", "TRUNCATE", "MERGE", "BEGIN", "DECLARE", "CALL")
SELECT = re.compile(r"\bSELECT\b", FLAGS)
OBJECT = rf"(?:{NAME}\s*\.\s*)?({NAME})"
WRITTEN = re.compile(
    rf"\b(?:(?:INSERT|MERGE)\s+INTO|UPDATE|DELETE(?:\s+FROM)?|INTO(?=\s+[^\s(]+\s*(?:\(|VALUES\b)))\b(?=\s*{OBJECT})",
    FLAGS,
)
READ = re.compile(rf"\b(?:FROM|JOIN|USING|REFERENCES|TABLE|VIEW)\b(?=\s*{OBJECT})", FLAGS)
FROM_LIST = re.compile(rf"\bFROM\b\s*((?:[\w$#.\"]++(?:\s+{NAME})?\s*,\s*)+[\w$#.\"]+)", FLAGS)
ALTERED = re.compile(
    rf"\b(?:ALTER\s+TABLE|CREATE\s+(?:\w+\s+){{0,3}}(?:TRIGGER|INDEX)\b[^;]*?\bON)\b\s*{OBJECT}", FLAGS
)
SYNONYM_TARGET = re.compile(rf"\bSYNONYM\s+\S+\s+FOR\b\s*{OBJECT}", FLAGS)
# A name before an argument list or a member, or as a whole statement.
CALLED = re.compile(rf"((?>{NAME}))\s*[(.;]", FLAGS)
DEFINED = re.compile(
    rf"\b(?:INDEX|TRIGGER|CONSTRAINT|SEQUENCE|SYNONYM|PACKAGE|BODY|FUNCTION|PROCEDURE|TYPE)\b(?=\s*{OBJECT})", FLAGS
)
DYNAMIC_SQL = re.compile(
    r"\bEXECUTE\s+IMMEDIATE\b|\bDBMS_SQL\b|\bWRAPPED\b|\b(UPDATE|DELETE(\s+FROM)?|INTO)\s*\(", FLAGS
)
CASCADE = re.compile(rf"\bREFERENCES\b\s*{OBJECT}\s*(?:\([^()]*\)\s*)?ON\s+DELETE\b", FLAGS)


@dataclass(frozen=True)
class References:
    """The names in one SQL text, as the data dictionary spells them, and without their accounts.

    Attributes:
        relations: The names in the place of a table or view. `written` has those that are targets of DML.
        programs: The names in the place of a program, package, type or sequence.
    """

    relations: set[str]
    written: set[str]
    programs: set[str]


@cache
def find_references(sql: str) -> References:
    """Return the names that the SQL refers to, outside comments and strings."""
    code = remove_comments_and_strings(sql)
    written = find_names(WRITTEN, code)
    targets = find_names(SYNONYM_TARGET, code)
    relations = written | targets | find_names(READ, code) | find_names(ALTERED, code)
    for tables in FROM_LIST.findall(code):
        relations |= find_names(re.compile(rf"(?:^|,)\s*{OBJECT}"), tables)
    return References(relations, written, targets | find_names(CALLED, code))


def list_altered_tables(sql: str) -> set[str]:
    """Return the tables that the SQL alters, or on which it creates a trigger or an index, also in dynamic SQL."""
    return find_names(ALTERED, remove_comments(sql))


def list_defined_names(sql: str) -> set[str]:
    """Return the indexes, constraints and programs that the SQL creates, alters or drops."""
    return find_names(DEFINED, remove_comments_and_strings(sql))


@cache
def list_words(sql: str) -> set[str]:
    """Return all names and keywords of the SQL, outside comments and strings."""
    return find_names(re.compile(NAME), remove_comments_and_strings(sql))


@cache
def _list_read_tables(sql: str) -> set[str]:
    return find_references(re.sub(r"(?i)\bINSERT\s+INTO\b", " ", sql)).relations


@cache
def has_dynamic_sql(sql: str) -> bool:
    """Tell whether the SQL may write to tables that its text does not show."""
    return bool(DYNAMIC_SQL.search(remove_comments_and_strings(sql)))


def find_names(pattern: re.Pattern[str], code: str) -> set[str]:
    """Return the names that the pattern captures, as the data dictionary spells them."""
    return set(map(normalize_name, pattern.findall(code)))


@dataclass
class ReachedCode:
    """All that some SQL can run.

    Attributes:
        texts: That SQL, and the definitions of the views, synonyms, programs and triggers that it reaches.
        written: The tables and views to which these can write.
        is_complete: False if dynamic SQL or unknown code may write to further tables.
    """

    texts: list[str]
    written: set[str] = field(default_factory=set)
    is_complete: bool = True


class SchemaReferences:
    """The definitions of a schema, through which an operation reaches further objects."""

    def __init__(self, statements: Iterable[ExportedStatement], *, is_complete: bool) -> None:
        """Index the statements. `is_complete` is False if the schema has more code, as from a Data Pump file."""
        self._is_complete = is_complete
        self._run_on_use: dict[str, list[str]] = defaultdict(list)
        self._run_on_write: dict[str, list[str]] = defaultdict(list)
        self._cascades: dict[str, list[str]] = defaultdict(list)
        definitions = {}
        for statement in statements:
            if statement.verb == "CREATE":
                definitions[statement.subject] = statement.sql
            elif statement.verb == "DROP":
                definitions.pop(statement.subject, None)
            if statement.verb in ("CREATE", "ALTER"):
                for parent in find_names(CASCADE, statement.sql):
                    children = list_altered_tables(statement.sql) or {statement.subject[1]}
                    self._cascades[parent] += [f'DELETE "{child}"' for child in children]
        for (kind, name), sql in definitions.items():
            if kind == "TRIGGER":
                for table in list_altered_tables(sql):
                    self._run_on_write[table].append(sql)
            if kind in ("VIEW", "SYNONYM"):
                self._run_on_write[name] += [f'UPDATE "{table}"' for table in find_references(sql).relations]
            if kind.endswith("VIEW") or kind in CODE_KINDS:
                self._run_on_use[name].append(sql)

    def find_row_access(self, statement: ExportedStatement) -> tuple[set[str], set[str]]:
        """Return the tables on whose rows a statement's result depends, and those whose rows it writes."""
        own = {statement.subject[1]} if statement.kind in ("TABLE", "MATERIALIZED VIEW") else set()
        has_query = bool(own and SELECT.search(statement.sql) and "SELECT" in list_words(statement.sql))
        if statement.verb == "INSERT" and own and not has_query:  # most of an export, so it must be quick
            return set(), own
        if statement.verb not in ROW_KINDS and not (statement.verb == "CREATE" and has_query):
            return set(), set()
        reached = self.follow(statement.sql, cascades=False)
        return set[str]().union(*map(_list_read_tables, reached.texts)), reached.written | own

    def follow(self, sql: str, *, cascades: bool = True) -> ReachedCode:
        """Return all that the SQL can run. A package counts as a whole. `cascades` includes ON DELETE rules."""
        reached = ReachedCode([sql], is_complete=self._is_complete)
        for text in reached.texts:  # the list grows
            further = set[str]()
            for name in list_words(text) & self._run_on_use.keys():
                further.update(self._run_on_use[name])
            for table in find_references(text).written:
                reached.written.add(table)
                further.update(self._run_on_write.get(table, ()), self._cascades.get(table, ()) if cascades else ())
            reached.texts += sorted(further.difference(reached.texts))
            if has_dynamic_sql(text):
                reached.is_complete = False
        return reached

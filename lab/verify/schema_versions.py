"""The lenient load of a site's schema must not hide a change's mistake: whatever is new is judged strictly."""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Iterator, Sequence, Set
from dataclasses import dataclass
from pathlib import Path

from lab.core.text import SEMICOLON, _
from lab.replica.site.export_reader import FLAGS, HEAD, PASSED_OVER, ExportedStatement, format_notes
from lab.replica.site.hospital import HospitalDatabase
from lab.replica.site.left_out import LeftOut, SchemaLoad, list_titles
from lab.replica.site.references import find_references, list_words
from lab.services.dbclient.script import split_statements
from lab.verify.decision import COLUMN_TOO_NARROW_ERRORS, ChangeVerificationReport
from lab.verify.foreign_keys import UNINDEXED_KEY

MAX_ERRORS_SHOWN = 10
CHANGES_COLUMNS = re.compile(r"\b(?:DROP|MODIFY|RENAME\s+COLUMN|SET\s+UNUSED)\b(.*)", FLAGS)
NOT_A_COLUMN = {"COLUMN", "CONSTRAINT", "TO", "NOT", "NULL", "DEFAULT", "NUMBER", "VARCHAR2", "CHAR", "DATE"}
ALL_COLUMNS = re.compile(r"(SELECT\s*|\.)\*|%ROWTYPE|\bINTO\s+[^\s(]+\s+(VALUES|SELECT)\b", FLAGS)


@dataclass(frozen=True)
class LoadedSchema:
    """One version of a site's schema, as its replica has it."""

    statements: Sequence[ExportedStatement]
    load: SchemaLoad
    unindexed_keys: Set[str]


def read_loaded_schema(database: HospitalDatabase, unindexed_keys: Set[str] = frozenset()) -> LoadedSchema:
    """Read how the schema was loaded. Raises StepFailed."""
    return LoadedSchema(database.site.schema_statements, database.read_schema_load(), unindexed_keys)


def refuse_if_change_needs_left_out(report: ChangeVerificationReport, database: HospitalDatabase) -> None:
    """Note what the replica's schema lacks, and refuse a change that needs it or may break it. Raises StepFailed."""
    schema = read_loaded_schema(database)
    _note_gaps(report, schema.load)
    scripts = {path.name: path.read_text(encoding="utf-8", errors="replace") for path in report.change.script_paths}
    problems = database.site.find_unmet_needs(schema.load.left_out, scripts)
    for name, text in scripts.items():
        if not (report.change.back_sql and report.change.back_sql.name == name):  # it drops what the change added
            problems += _find_hidden_effects(
                [ExportedStatement(Path(name), sql) for sql in split_statements(text)], schema
            )
    report.refused = next(iter(problems), "")


def refuse_what_does_not_load(report: ChangeVerificationReport, old: LoadedSchema, new: LoadedSchema) -> None:
    """Refuse a site's new version if the engine rejected a statement, or left an object invalid, only there."""
    _note_gaps(report, new.load)
    report.objections += map(UNINDEXED_KEY.format, sorted(new.unindexed_keys - old.unindexed_keys))
    old_sql = {statement.sql for statement in old.statements}
    added = [statement for statement in new.statements if statement.sql not in old_sql]
    never_run = [(item, PASSED_OVER.format(item.reason_not_to_run)) for item in added if item.reason_not_to_run]
    report.unexercised += format_notes(never_run)
    failures = _subtract(new.load.rejected, old.load.rejected)
    places = {item.place for item in failures}
    for item in _subtract(new.load.left_out, old.load.left_out):
        if item.place not in places and item.place.startswith("schema/"):  # a table that `rows` cannot fill is named
            failures.append(item)
    failures.sort(key=lambda item: not item.error.startswith(COLUMN_TOO_NARROW_ERRORS))
    problems: list[str] = [_("the new version fails at {}").format(item.describe()) for item in failures]
    problems += _find_hidden_effects(added, old)
    if len(problems) > MAX_ERRORS_SHOWN:
        problems[MAX_ERRORS_SHOWN:] = [_("and {} more").format(len(problems) - MAX_ERRORS_SHOWN)]
    report.refused = SEMICOLON.join(problems)


def _note_gaps(report: ChangeVerificationReport, load: SchemaLoad) -> None:
    report.left_out = list_titles(load.left_out)
    report.schema_notes = load.describe()


def _subtract(new: Sequence[LeftOut], old: Sequence[LeftOut]) -> list[LeftOut]:
    """Return the failures that `old` lacks. A statement that has only moved is the same."""
    known = Counter[str]()
    for item in old:
        known[item.digest or item.title] += item.count
    added = []
    for item in new:
        known[item.digest or item.title] -= item.count
        if known[item.digest or item.title] < 0:
            added.append(item)
    return added


def _find_hidden_effects(statements: Sequence[ExportedStatement], schema: LoadedSchema) -> Iterator[str]:
    """Yield a message for each statement that may invalidate an object which production has and the replica lacks."""
    definitions = {statement.subject: statement.sql for statement in schema.statements if statement.verb == "CREATE"}
    message = _("{}: `{}` may break {}, which is left out")
    for statement in statements:
        for item in schema.load.left_out:
            definition = definitions.get((item.kind, item.name), "")
            if (definition or item.kind == "TRIGGER") and _may_invalidate(statement, item, definition):
                yield message.format(statement.path.name, statement.title, item.describe())


def _may_invalidate(statement: ExportedStatement, item: LeftOut, definition: str) -> bool:
    """Tell that from the texts. `definition` is empty for an object of a Data Pump file."""
    references = find_references(definition)
    used = references.relations | references.programs | set(item.tables)
    if statement.verb == "RENAME":
        return bool(used & list_words(statement.sql))
    head = HEAD.match(statement.sql)
    if not head or statement.subject[1] not in used or statement.subject == (item.kind, item.name):
        return False
    rest = statement.sql[head.end() :]
    if statement.verb == "ALTER" and (columns := CHANGES_COLUMNS.search(rest)):
        names = {word for word in list_words(columns[1]) - NOT_A_COLUMN if not word.isdecimal()}
        return bool(not definition or names & list_words(definition) or ALL_COLUMNS.search(definition))
    is_renamed = statement.verb == "ALTER" and "RENAME" in list_words(rest)
    return statement.verb == "DROP" or is_renamed or (statement.replaces and not statement.kind.endswith("BODY"))

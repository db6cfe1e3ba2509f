"""The lenient load of a site's schema must not hide a change's mistake: whatever is new is judged strictly."""

from collections import Counter
from collections.abc import Iterator, Mapping, Sequence, Set
from dataclasses import dataclass

from lab.core.text import COLON, SEMICOLON, _
from lab.provision.hospital import HospitalDatabase
from lab.schema.scripts.export_reader import PASSED_OVER, ExportedStatement, format_notes
from lab.schema.scripts.export_runner import REPLICAS_LIMITS
from lab.schema.scripts.left_out import LeftOut, SchemaLoad
from lab.site.dump_file import is_data_pump_file_name
from lab.verify.change.planned import PlannedProductionChange
from lab.verify.checks.empty_tables import Table, read_tables
from lab.verify.checks.foreign_keys import ForeignKey
from lab.verify.checks.hidden_effects import (
    Names,
    find_altered_incomplete_tables,
    find_hidden_effects,
    open_session,
    read_names,
)
from lab.verify.checks.repairs import list_repairs

MAX_ERRORS_SHOWN = 10
COUNT_ROWS = 'SELECT COUNT(*) FROM "{}" WHERE ROWNUM <= :1'
COLUMN_TOO_NARROW_ERRORS = ("ORA-01441", "ORA-12899")


@dataclass(frozen=True)
class LoadedSchema:
    """One version of a site's schema, as its replica has it.

    Attributes:
        with_rows: The tables that have rows now. These may be from `rows:`, or from the application.
        imported: The tables that have rows from a Data Pump file.
    """

    statements: Sequence[ExportedStatement]
    load: SchemaLoad
    names: Names
    foreign_keys: Set[ForeignKey]
    tables: Mapping[str, Table]
    with_rows: Set[str]
    imported: Set[str]


def read_loaded_schema(database: HospitalDatabase, foreign_keys: Set[ForeignKey] = frozenset()) -> LoadedSchema:
    """Read how the schema was loaded. Raises StepFailed."""
    site = database.site
    with open_session(database) as connection, connection.cursor() as cursor:
        tables = read_tables(connection)
        counts = {name: cursor.execute(COUNT_ROWS.format(name), [site.rows + 1]).fetchall()[0][0] for name in tables}
    has_dump = any(map(is_data_pump_file_name, site.schema))
    return LoadedSchema(
        site.schema_statements,
        database.read_schema_load(),
        read_names(database),
        foreign_keys,
        tables,
        with_rows={name for name, count in counts.items() if count},
        imported={name for name, count in counts.items() if has_dump and count > site.rows},
    )


def find_unmet_need(change: PlannedProductionChange, database: HospitalDatabase) -> str:
    """Return a message if the change needs something that the replica's schema lacks, or "". Raises StepFailed."""
    load = database.read_schema_load()
    repairs = list_repairs(change, database)
    left_out = [item for item in load.left_out if item not in repairs]
    scripts = dict(change.script_texts)
    if back := change.back_sql:  # the old version of a repaired program may need what is left out
        repaired = {(item.kind, item.name) for item in repairs}
        scripts[back.path] = "\n;".join(item.sql for item in back.statements if item.subject not in repaired)
    problems = []
    for path, text in scripts.items():
        problems += database.site.find_unmet_needs(left_out, {path.name: text})
    problems += find_altered_incomplete_tables(scripts.values(), set(), left_out)
    return next(iter(problems), "")


def check_new_version(old: LoadedSchema, new: LoadedSchema) -> tuple[str, list[str]]:
    """Find the statements that the engine rejected, and the objects that it left invalid, only in the new version.

    Return the reason to refuse that version or "", and messages about what was not run as written.
    """
    added = list_added_statements(old.statements, new.statements)
    never_run = [(item, PASSED_OVER.format(item.reason_not_to_run)) for item in added if item.reason_not_to_run]
    notes = list(format_notes(never_run))
    failures = []
    for item in _subtract(new.load.rejected, old.load.rejected):
        if item.error.startswith(REPLICAS_LIMITS):  # if something is missing for that reason, it is found below
            notes.append(_("not run as written: {}").format(item.describe()))
        else:
            failures.append(item)
    places = {item.place for item in failures}
    for item in _subtract(new.load.left_out, old.load.left_out):
        if item.place not in places and item.place.startswith("schema/"):  # a table that `rows` cannot fill is named
            failures.append(item)
    failures.sort(key=lambda item: not item.error.startswith(COLUMN_TOO_NARROW_ERRORS))
    problems: list[str] = [_("the new version fails at {}").format(item.describe()) for item in failures]
    problems += _find_new_ambiguities(old.statements, new.statements)
    if not problems:  # a new ALTER that failed is left out itself
        problems += find_altered_incomplete_tables((item.sql for item in added), set(), new.load.left_out)
    problems += find_hidden_effects(old.names - new.names, new.load.left_out, new.statements)
    if len(problems) > MAX_ERRORS_SHOWN:
        problems[MAX_ERRORS_SHOWN:] = [_("and {} more").format(len(problems) - MAX_ERRORS_SHOWN)]
    return SEMICOLON.join(problems), notes


def list_added_statements(
    old: Sequence[ExportedStatement], new: Sequence[ExportedStatement]
) -> list[ExportedStatement]:
    """List the statements that `old` lacks. One that has moved is not new, but a further copy of an old one is."""
    in_old_file = Counter((item.path.name, to_one_line(item)) for item in old)
    elsewhere = []
    for item in new:
        if not _take(in_old_file, (item.path.name, to_one_line(item))):
            elsewhere.append(item)
    moved = Counter(sql for _file, sql in in_old_file.elements())
    return [item for item in elsewhere if not _take(moved, to_one_line(item))]


def to_one_line(statement: ExportedStatement) -> str:
    """Return the statement's text without its layout."""
    return " ".join(statement.sql.split())


def _take[T](stock: Counter[T], item: T) -> bool:
    """Remove one such item, and tell whether there was one."""
    stock[item] -= 1
    return stock[item] >= 0


def _find_new_ambiguities(old: Sequence[ExportedStatement], new: Sequence[ExportedStatement]) -> Iterator[str]:
    """Count them, because a new migration may repeat the text of an old statement."""
    known = Counter(item.sql for item in old if item.ambiguity)
    for item in new:
        if item.ambiguity:
            known[item.sql] -= 1
            if known[item.sql] < 0:
                yield COLON.join((item.place, item.ambiguity))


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

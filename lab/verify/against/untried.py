"""What a site's new version changes in its database, and what building that version did not try.

The new schema is loaded into an empty account, and `rows:` fills its tables only afterwards.
So an ALTER meets no rows but those that `schema/` has itself.

An acceptance stays in site.yml after its pull request. Each name therefore ends in a checksum of what it accepts.
"""

import re
from collections.abc import Iterator, Mapping, Sequence, Set
from dataclasses import replace

from lab.core.digest import short_hash
from lab.core.privacy import mask_secrets
from lab.core.text import _
from lab.provision.hospital import HospitalDatabase, SiteReplica
from lab.schema.scripts.export_reader import FLAGS, ExportedStatement
from lab.schema.scripts.left_out import list_rejected
from lab.schema.scripts.references import OBJECT, SchemaReferences, list_altered_tables, list_words
from lab.services.dbclient.script import normalize_name
from lab.verify.checks.empty_tables import Table, find_untried_alters
from lab.verify.checks.hidden_effects import open_session
from lab.verify.checks.indexes import find_untried_index_losses, without_invisible_indexes
from lab.verify.checks.missing_calls import find_added_calls
from lab.verify.checks.passed_over import OwnThings, find_untried_statements
from lab.verify.checks.schema_versions import LoadedSchema, list_added_statements, to_one_line
from lab.verify.findings import Finding
from lab.verify.replica.usage.jobs import read_database_jobs
from lab.verify.replica.usage.tracker import find_untried_database_jobs
from lab.verify.snapshots.leftovers import ConfigSnapshot

CHECKSUM_LENGTH = 8
RENAME = re.compile(rf"(?:ALTER\s+TABLE|RENAME)\s+{OBJECT}\s+(?:RENAME\s+)?TO\s+{OBJECT}", FLAGS)
# These differ in each export, and no migration has them: Data Pump's SCN and statistics, and the recycle bin.
EXPORT_NOISE = re.compile(r'\bDBMS_LOGREP_IMP\.|\bIMPDP_STATS\b|"BIN\$', FLAGS)
NO_LOADED_ROWS = _(
    "{} had no rows when schema/ was loaded, so it takes an ALTER that rows could refuse ({}); "
    "insert some in schema/ before that ALTER, because `rows:` comes too late"
)


def find_untried_schema_changes(old: LoadedSchema, new: LoadedSchema, database: HospitalDatabase) -> list[Finding]:
    """Return a finding for each new statement, stricter table or lost index that needs acceptance.

    `database` is that of the new version. Raises StepFailed.
    """
    added = list_added_statements(old.statements, new.statements)
    return [
        *_find_passed_over(old, new, added, database.site.owner),
        *_find_untried_tables(old, new, added, database),
        *_find_untried_indexes(old, new, added, database),
    ]


def find_untried_jobs(old_jobs: Mapping[str, str], replica: SiteReplica, since: float) -> Iterator[Finding]:
    """Yield a finding for each new or edited job of the database that has not run. Raises StepFailed."""
    jobs = dict(read_database_jobs(replica).items() - old_jobs.items())
    for finding in find_untried_database_jobs(replica, jobs.keys(), since):
        yield _add_checksum(finding, jobs[finding.name])


def find_untried_calls(engine: str, old: ConfigSnapshot, new: ConfigSnapshot) -> Iterator[Finding]:
    """Yield a finding for each new call of a built-in that the stand-in lacks."""
    return (_add_checksum(finding, code) for finding, code in find_added_calls(engine, old, new))


def _add_checksum(finding: Finding, *contents: str) -> Finding:
    """Extend the finding's name. Passwords are left out, so that the name does not help to guess one."""
    checksum = short_hash(*(mask_secrets(text).encode(errors="replace") for text in contents))
    return replace(finding, name=f"{finding.name} @{checksum[:CHECKSUM_LENGTH]}")


def _find_passed_over(
    old: LoadedSchema, new: LoadedSchema, added: Sequence[ExportedStatement], owner: str
) -> Iterator[Finding]:
    errors = {item.digest: item.error for item in new.load.rejected}
    reasons = {item: reason for item in added if (reason := _explain_passing_over(item, errors))}
    # An account or role whose CREATE was only edited exists in production, so it is not the commit's own.
    existing = {item.title.upper() for item in old.statements if item.reason_not_to_run and item.verb == "CREATE"}
    statements = [item for item in added if item.title.upper() not in existing or "REPLACE" in list_words(item.title)]
    own = OwnThings({name for name, _column in new.names} - {name for name, _column in old.names}, owner)
    for statement, finding in find_untried_statements(statements, reasons, own):
        # With all that begin alike, so that a later commit cannot repeat an accepted statement.
        alike = (item for item in new.statements if item.verb == statement.verb and item.title == statement.title)
        yield _add_checksum(finding, statement.path.name, to_one_line(statement), *map(to_one_line, alike))


def _explain_passing_over(statement: ExportedStatement, errors: Mapping[str, str]) -> str:
    """Return why the statement was not run, or "". Any other failure than a REVOKE's refuses the new version."""
    if statement.verb == "REVOKE":
        return errors.get(list_rejected({statement: ""})[0].digest, "")
    return "" if EXPORT_NOISE.search(statement.code) else statement.reason_not_to_run


def _find_untried_tables(
    old: LoadedSchema, new: LoadedSchema, added: Sequence[ExportedStatement], database: HospitalDatabase
) -> Iterator[Finding]:
    names = _follow_renamings(old, new, added)
    filled = _list_filled_tables(new, set(added), old.imported) & new.with_rows
    ids = {old.tables[name].id: new.tables[now].id for name, now in names.items()}
    empty = {name: _renumber(old.tables[name], ids) for name, now in names.items() if now not in filled}
    with open_session(database) as connection:
        script = "\n/\n".join(item.sql for item in added)
        findings = list(find_untried_alters(connection, empty, [script], NO_LOADED_ROWS))
    for finding in findings:
        name, now = finding.name, names[finding.name]
        statements = (to_one_line(item) for item in added if {name, now} & list_words(item.sql))
        yield _add_checksum(finding, _describe(old.tables[name]), _describe(new.tables[now]), *statements)


def _find_untried_indexes(
    old: LoadedSchema, new: LoadedSchema, added: Sequence[ExportedStatement], database: HospitalDatabase
) -> Iterator[Finding]:
    before = without_invisible_indexes(old.tables, old.statements)
    after = without_invisible_indexes(new.tables, new.statements)
    with open_session(database) as connection:
        for name, now in sorted(_follow_renamings(old, new, added).items()):
            table = replace(before[name], id=after[now].id)  # each build has its own ids
            for finding in find_untried_index_losses(connection, {name: table}, {now: after[now]}):
                yield _add_checksum(finding, _describe(table), str(sorted(after[now].indexes.values())))


def _follow_renamings(old: LoadedSchema, new: LoadedSchema, added: Sequence[ExportedStatement]) -> dict[str, str]:
    """Return the present name of each old table that still exists."""
    names = {name: name for name in old.tables}
    for former, now in filter(None, map(_read_renaming, added)):
        names |= {name: now for name in names if names[name] == former and name not in new.tables}
    return {name: now for name, now in names.items() if now in new.tables}


def _read_renaming(statement: ExportedStatement) -> tuple[str, str] | None:
    renaming = RENAME.match(statement.code)
    return (normalize_name(renaming[1]), normalize_name(renaming[2])) if renaming else None


def _renumber(table: Table, ids: Mapping[int, int]) -> Table:
    """Give an old table and its parents the ids of the new replica: each build has its own."""
    rules = {rule._replace(parent=ids.get(rule.parent or 0)): name for rule, name in table.rules.items()}
    return Table(ids[table.id], table.columns, rules)


def _describe(table: Table) -> str:
    """Describe a table without the names and numbers that differ from build to build."""
    columns = sorted((name, column.type, column.is_nullable, column.room) for name, column in table.columns.items())
    return str((columns, sorted((rule.kind, rule.words) for rule in table.rules)))


def _list_filled_tables(new: LoadedSchema, added: Set[ExportedStatement], imported: Set[str]) -> set[str]:
    """List the tables whose rows have tried the new statements, as far as the text shows that.

    An old INSERT also counts after a new ALTER, because its rows must meet the new rule. A new one does not:
    it was written for that rule. No rows count after a new UPDATE that found none.
    """
    schema = SchemaReferences(new.statements, is_complete=True)
    filled, altered, updated_too_early = set(imported), set[str](), set[str]()
    for statement in new.statements:
        read, written = schema.find_row_access(statement)
        updated = set() if statement.verb in ("INSERT", "MERGE") else written & read
        sources = (read - written) & new.tables.keys()
        if renaming := _read_renaming(statement):
            filled = {renaming[1] if name == renaming[0] else name for name in filled}
        elif statement.verb in ("DROP", "TRUNCATE") and statement.kind == "TABLE":
            filled.discard(statement.subject[1])
        elif sources & filled or not sources:
            inserted = written if statement.verb == "CREATE" else written - updated
            filled |= inserted - altered if statement in added else inserted
        if statement in added:
            altered |= list_altered_tables(statement.sql)
            if statement.verb == "CREATE" and statement.kind == "TABLE":
                altered.add(statement.subject[1])
            if statement.verb not in ("CREATE", "DELETE", "TRUNCATE"):
                updated_too_early |= updated - filled
    return filled - updated_too_early

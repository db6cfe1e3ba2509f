"""Flyway and Liquibase migrations as a change, run by the user's own copy of the tool."""

import re
from collections.abc import Callable, Iterator, Mapping, Set
from contextlib import contextmanager
from dataclasses import dataclass, field
from functools import cached_property, partial
from pathlib import Path
from typing import Any

import oracledb

from lab.core.errors import StepFailed
from lab.core.privacy import mask_secrets
from lab.core.shell import ShellScript
from lab.core.temporary import temporary_locked_folder
from lab.core.text import COMMA, _
from lab.provision.connections import connect_as_schema_owner
from lab.provision.hospital import SiteReplica
from lab.replica.docker.execution import run_in_container
from lab.schema.scripts.export_order import parse_version
from lab.schema.scripts.export_runner import NO_PRIVILEGES
from lab.schema.scripts.invalid_objects import require_nothing_newly_invalid
from lab.schema.scripts.sql_text import decode_sql
from lab.verify.change.grantees import Privilege, is_granted, list_granted, query_privileges, temporary_grantees
from lab.verify.change.tool_container import TIMEOUT_S, TOOL_USER, WORK_FOLDER, temporary_tool_container
from lab.verify.findings import Finding

MAIN_CLASSES = {
    "flyway": "org.flywaydb.commandline.Main",
    "liquibase": "liquibase.integration.commandline.LiquibaseCommandLine",
}
HISTORY_TABLES = {"flyway": ("flyway_schema_history",), "liquibase": ("DATABASECHANGELOG", "DATABASECHANGELOGLOCK")}
# The position, and the file, author and id. What runs repeatedly has no file here, because most of its text is old.
EXECUTED_QUERIES = {
    "flyway": """SELECT "installed_rank", CASE WHEN "version" IS NOT NULL THEN "script" END FROM "flyway_schema_history"
                 WHERE "type" NOT IN ('BASELINE', 'SCHEMA', 'TABLE')""",
    "liquibase": """SELECT orderexecuted, CASE exectype WHEN 'EXECUTED' THEN filename END, author, id
                    FROM databasechangelog WHERE exectype IN ('EXECUTED', 'RERAN')""",
}
CHANGESET = re.compile(r'(?=<changeSet\s|\bchangeSet"?\s*:|--\s*changeset\s)', re.IGNORECASE)
LAST_UPDATE_SIZE_QUERY = """SELECT COUNT(*) FROM databasechangelog WHERE deployment_id =
    (SELECT deployment_id FROM databasechangelog ORDER BY orderexecuted DESC FETCH FIRST 1 ROW ONLY)"""
START_SCRIPT = ShellScript(__file__, "migrations.sh")
# What a failed tool prints, the most telling first.
ERROR_PATTERNS = (
    r"\b(?:ORA|PLS)-\d+.*",
    r"(?<=running Liquibase: ).+(?:\n +\S.*)*",
    r"(?<=ERROR: ).+",
    r'(?<=Exception in thread "main" ).+',
    r"\S.*\s*\Z",
)
FAILED_SCRIPT = re.compile(r"(?:failed for change ?set |Location +: (?:\S*/)?)(\S*[^\s:])")


@dataclass(frozen=True)
class Migration:
    """A folder of Flyway migrations, or of Liquibase changelogs, with the tool that runs it.

    Attributes:
        tool: The folder of the user's copy of the tool.
        changelog: Liquibase's main changelog, relative to `folder`. It is empty for Flyway.
        applied: The Flyway version or Liquibase tag that production already has. If it is empty, the tool's history
            table in the replica decides what is new.
        config: The tool's configuration file.
        new_sql: The text of each migration or changeset that ran for the first time. `apply_migration` sets it.
    """

    tool: Path
    folder: Path
    changelog: str = ""
    applied: str = ""
    config: Path | None = None
    new_sql: list[str] = field(default_factory=list, compare=False)

    @property
    def tool_name(self) -> str:
        """The name of the tool's command: `flyway` or `liquibase`."""
        return "liquibase" if self.changelog else "flyway"

    @property
    def history_tables(self) -> tuple[str, ...]:
        """The names of the tables in which the tool records what it has run."""
        return HISTORY_TABLES[self.tool_name]

    @cached_property
    def files(self) -> Mapping[Path, bytes]:
        """The content of each file in the folder. It is read once, so that the tool runs what was checked."""
        paths = sorted(path for path in self.folder.rglob("*") if path.is_file() and not path.is_symlink())
        return {path: path.read_bytes() for path in paths}

    @cached_property
    def scripts(self) -> dict[Path, str]:
        """The text of each changelog and SQL file, except the Flyway versions that production already has."""
        scripts = {}
        for path, content in self.files.items():
            version = re.match(r"V([\d._]+?)__", path.name)
            if version and not self.changelog and parse_version(version[1]) <= parse_version(self.applied):
                continue
            if path.suffix.lower() == ".sql" or b"databaseChangeLog" in content:
                scripts[path] = decode_sql(path, content)
        return scripts

    @property
    def text(self) -> str:
        """All of `scripts` as one text."""
        return "\n;".join(self.scripts.values())

    def find_sql(self, file: str | None, author: str = "", changeset_id: str = "") -> Iterator[str]:
        """Yield the text of an entry in the history table, and of the SQL files that it names."""
        start = rf"""(\bid"?\s*[=:]|changeset\s[^:\n]*:)\s*["']?{re.escape(changeset_id)}["'\s,]"""
        for path, text in self.scripts.items():
            if file and (path == self.folder / file or re.search(rf"logicalFilePath\W+{re.escape(file)}", text)):
                _head, *changesets = CHANGESET.split(text) if self.changelog else [text]
                for part in [each for each in changesets if author in each and re.search(start, each)]:
                    names = re.findall(r"""\bpath"?\s*[=:]\s*["']?([^"'\s]+)""", part)
                    called = {(parent / name).resolve() for name in names for parent in (path.parent, self.folder)}
                    yield from (part, *(sql for other, sql in self.scripts.items() if other in called))
                if not changesets:
                    yield text


def apply_migration(replica: SiteReplica, migration: Migration) -> list[Finding]:
    """Run the new migrations as the schema's owner. Return findings about the accounts that the replica lacks.

    Raise StepFailed if the tool fails, finds nothing to run, or leaves a program that does not compile.
    """
    with _migration_tool(replica, migration) as (run_tool, cursor, grantees):
        privileges = query_privileges(cursor, grantees)
        if migration.applied:  # a history table that came with a site's schema does not have production's rows
            for table in migration.history_tables:
                if _table_exists(cursor, table):
                    cursor.execute(f'DROP TABLE "{table}" PURGE')
            if migration.changelog:
                run_tool("changelog-sync-to-tag", f"--tag={migration.applied}")
        executed_before = _query_executed_migrations(cursor, migration)
        if migration.changelog:
            run_tool("update")
        else:
            run_tool("migrate", "-baselineOnMigrate=true", f"-baselineVersion={migration.applied or 0}")
        if not (executed := sorted(_query_executed_migrations(cursor, migration) - executed_before)):
            what = _("{} ran no migration in the hospital's schema").format(migration.tool_name.title())
            raise StepFailed(what, where=migration.folder.name, todo=_("Check the files' names and `applied`"))
        revoked = privileges - query_privileges(cursor, grantees)
    migration.new_sql[:] = [sql for _position, *entry in executed for sql in migration.find_sql(*entry)]
    own_sql = [] if migration.changelog else migration.new_sql  # a changeset's GRANT may be that of its rollback
    findings = _describe_revoked(revoked, own_sql, replica.site.owner)
    return findings + ([Finding.not_tried(NO_PRIVILEGES.format(COMMA.join(grantees)))] if grantees else [])


def roll_back_liquibase(replica: SiteReplica, migration: Migration) -> list[Finding]:
    """Let Liquibase undo the changesets that `apply_migration` ran. Raises StepFailed."""
    with _migration_tool(replica, migration) as (run_tool, cursor, grantees):
        privileges = query_privileges(cursor, grantees)
        run_tool("rollback-count", f"--count={cursor.execute(LAST_UPDATE_SIZE_QUERY).fetchone()[0]}")
        revoked = privileges - query_privileges(cursor, grantees)
    return _describe_revoked(revoked, migration.new_sql, replica.site.owner)


def _describe_revoked(revoked: Set[Privilege], own_sql: list[str], owner: str) -> list[Finding]:
    """Name what the tool took from accounts that the replica lacks, except what `own_sql` has granted."""
    granted = list_granted("\n;".join(own_sql), owner)
    message = _("{} was not tried, because the replica lacks that account")
    lost = sorted(privilege for privilege in revoked if not is_granted(privilege, granted))
    names = ("REVOKE {} ON {} FROM {}".format(*privilege) for privilege in lost)
    return [Finding.needs_acceptance(message.format(name), name) for name in names]


@contextmanager
def _migration_tool(
    replica: SiteReplica, migration: Migration
) -> Iterator[tuple[Callable[..., None], oracledb.Cursor, list[str]]]:
    """Yield a function that runs a command of the tool, a cursor of the schema's owner, and the temporary accounts.

    Afterwards, raise StepFailed for any new compilation error, because both tools report success in spite of one.
    """
    files = {"tool": migration.tool}
    files |= {f"config{migration.config.suffix}": migration.config} if migration.config else {}
    missing = replica.database.read_schema_load().missing_objects
    try:
        with (
            _write_files(migration) as folder,
            temporary_tool_container(replica, files | {"migrations": folder}) as container,
            connect_as_schema_owner(replica) as connection,
            require_nothing_newly_invalid(connection, migration.folder.name, missing),
            temporary_grantees(replica, connection.cursor(), migration.text) as grantees,
        ):
            yield partial(_run_tool, replica, migration, container), connection.cursor(), grantees
    except oracledb.Error as error:
        raise StepFailed(str(error).splitlines()[0], where=migration.folder.name) from None


@contextmanager
def _write_files(migration: Migration) -> Iterator[Path]:
    """Yield a temporary folder with the migration's files as they were read."""
    with temporary_locked_folder("lab-migration-") as parent:
        (folder := parent / "migrations").mkdir()
        for path, content in migration.files.items():
            copy = folder / path.relative_to(migration.folder)
            copy.parent.mkdir(parents=True, exist_ok=True)
            copy.write_bytes(content)
        yield folder


def _table_exists(cursor: oracledb.Cursor, table: str) -> bool:
    return bool(cursor.execute("SELECT 1 FROM user_tables WHERE table_name = :1", [table]).fetchall())


def _query_executed_migrations(cursor: oracledb.Cursor, migration: Migration) -> set[tuple[Any, ...]]:
    """Return the entries, in the tool's history table, of the migrations that have been run."""
    if not _table_exists(cursor, migration.history_tables[0]):
        return set()
    return set(cursor.execute(EXECUTED_QUERIES[migration.tool_name]))


def _run_tool(replica: SiteReplica, migration: Migration, container: str, *command: str) -> None:
    """Run one command of the tool. Its arguments override the database that the user's configuration names."""
    (owner, password), url = replica.database.account, f"jdbc:oracle:thin:@//{replica.database.dsn}"
    name, tables = migration.tool_name, migration.history_tables
    if migration.changelog:
        arguments = [f"--database-changelog-table-name={tables[0]}", "--search-path=."]
        arguments += [f"--database-changelog-lock-table-name={tables[1]}", *command]
        arguments += [f"--url={url}", f"--username={owner}", f"--changelog-file={migration.changelog}"]
    else:
        arguments = [f"-url={url}", f"-user={owner}", f"-table={tables[0]}", "-locations=filesystem:.", *command]
    if migration.config:
        option = "--defaults-file" if migration.changelog else "-configFiles"
        arguments.insert(0, f"{option}={WORK_FOLDER}/config{migration.config.suffix}")
    argv = START_SCRIPT.argv(WORK_FOLDER, name, MAIN_CLASSES[name], *arguments)
    result = run_in_container(container, argv, timeout=TIMEOUT_S, check=False, stdin=f"{password}\n", user=TOOL_USER)
    # Without its optional flyway-reports.jar, Flyway exits with 0 after a failed migration.
    stdout_errors = "".join(re.findall(r"(?ms)^ERROR: .*", result.stdout))
    if result.status or stdout_errors or re.search(r"(?m)^ERROR: ", result.stderr):
        output = mask_secrets(re.sub(r"Picked up JAVA_TOOL.*", "", f"{stdout_errors}\n{result.stderr}"), [password])
        errors = (" ".join(match[0].split()) for pattern in ERROR_PATTERNS if (match := re.search(pattern, output)))
        script = FAILED_SCRIPT.search(output)
        where = f"{name} {command[0]}: {script[1] if script else migration.folder.name}"
        raise StepFailed(next(errors, _("exit status {}").format(result.status))[:300], where=where)

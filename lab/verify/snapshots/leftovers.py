"""What a change may leave behind: settings of every server, and the database's structure and reference data."""

import re
from collections import defaultdict
from collections.abc import Collection, Iterator, Mapping
from dataclasses import dataclass
from itertools import groupby
from typing import NamedTuple

import oracledb

from lab.core.errors import StepFailed
from lab.core.text import Text, _
from lab.provision.connections import connect_as_schema_owner
from lab.provision.hospital import SiteReplica
from lab.rehearsal.readings.snapshots import list_compared_parts, read_servers_and_dictionary
from lab.replica.docker.changes import get_file_version
from lab.results.control import mark_noise_harmless
from lab.results.state_diff import DELETED, Facts, diff_replica_snapshots, list_unread_views
from lab.schema.tables.large_tables import read_group_sums
from lab.services.emergency.row_hash import read_columns
from lab.services.emergency.tables import list_transaction_tables
from lab.verify.snapshots.inert import name_inert_file

ROWS = "ROWS"


@dataclass(frozen=True, order=True)
class SchemaItem:
    """An object of the application's schema, or the rows of a table. `kind` is the object's type, or ROWS."""

    kind: str
    name: str

    @property
    def display_name(self) -> str:
        """The name in a message, such as `COLUMN PATIENTS.NAME`."""
        return _("rows of {}").format(self.name) if self.kind == ROWS else f"{self.kind} {self.name}"


@dataclass(frozen=True, order=True)
class Setting:
    """A file, package or other setting. `part` is a server's name, or `cluster`, `array` or `database`."""

    part: str
    name: str

    @property
    def display_name(self) -> str:
        """The name in a message, such as `dbserver-a: /etc/motd`."""
        return f"{self.part}: {self.name}"


ItemId = SchemaItem | Setting
ConfigSnapshot = Mapping[SchemaItem, str]  # its content, or a checksum

PACKAGE_RECORD = re.compile(r"^/var/lib/dpkg/info/([^:]+)(:\w+)?\.(list|md5sums)$")
STRUCTURE_QUERIES = {
    "COLUMN": """SELECT table_name || '.' || column_name,
                        data_type || ' ' || data_length || ' ' || data_precision || ' ' || data_scale || nullable
                 FROM user_tab_columns WHERE table_name NOT IN
                   (SELECT object_name FROM user_objects WHERE object_type = 'VIEW' AND status = 'INVALID')""",
    "INDEX": "SELECT table_name || '.' || index_name, uniqueness || ' ' || status FROM user_indexes",
    "CONSTRAINT": """SELECT table_name || '.' || constraint_name, constraint_type || ' ' || status
                     FROM user_constraints""",
    "TRIGGER": "SELECT table_name || '.' || trigger_name, status, trigger_body FROM user_triggers",
    "VIEW": "SELECT view_name, text FROM user_views",
    "SYNONYM": "SELECT synonym_name, table_name FROM user_synonyms",
    "SEQUENCE": "SELECT sequence_name, increment_by, cache_size FROM user_sequences",
    "TABLE": "SELECT table_name, temporary FROM user_tables",
}
# The entries of the data dictionary that are not part of a schema.
DATABASE_SETTINGS = (
    "PARAMETER",
    "SPFILE",
    "PROFILE",
    "USER",
    "ROLE",
    "GRANT",
    "QUOTA",
    "TABLESPACE",
    "JOB",
    "DATABASE",
)
SOURCE = "SELECT type, name, text FROM user_source WHERE type <> 'TRIGGER' ORDER BY name, type, line"
SUBPROGRAM = re.compile(r'\b(?:PROCEDURE|FUNCTION)\s+"?([\w$#]+)', re.IGNORECASE)
PACKAGE_END = re.compile(r'\bEND\b[\s\w$#"]*;\s*\Z', re.IGNORECASE)
GONE, NEW, CHANGED = _("gone"), _("new"), _("changed")


class ReplicaSnapshot(NamedTuple):
    """The servers and the data dictionary as every rehearsal reads them, and the schema's texts and reference data."""

    servers: Facts
    schema: ConfigSnapshot


class ServerDifferences(NamedTuple):
    """What differs between two snapshots of the servers and the data dictionary.

    Attributes:
        changed: GONE, NEW or CHANGED for all that is not inert. Packages come first.
        inert: The servers of each inert thing that is worth naming, by its name.
    """

    changed: dict[Setting, Text]
    inert: dict[str, list[str]]


def snapshot_replica(replica: SiteReplica, expected: Facts) -> ReplicaSnapshot:
    """Read an idle replica, waiting for whatever was up in `expected`. Raise StepFailed if a part cannot be read."""
    servers = read_servers_and_dictionary(replica, expected)
    if unread := sorted(set(list_compared_parts(replica)) - servers.keys()) + list_unread_views(servers):
        raise StepFailed(_("These parts did not report their state: {}").format(", ".join(unread)))
    return ReplicaSnapshot(servers, read_schema(replica))


def read_schema(replica: SiteReplica) -> ConfigSnapshot:
    """Return a snapshot of the application's schema. Raise StepFailed if it cannot be read."""
    try:
        with connect_as_schema_owner(replica) as connection:
            return snapshot_database_schema(connection, replica.site.package)
    except oracledb.Error as error:
        raise StepFailed(str(error).splitlines()[0]) from None


def find_empty_tables(connection: oracledb.Connection, schema: ConfigSnapshot) -> set[str]:
    """Return the tables without rows. The snapshot lacks the rows of transaction tables. Raise oracledb.Error."""
    empty = set()
    with connection.cursor() as cursor:
        for table in (item.name for item in schema if item.kind == "TABLE"):
            rows = schema.get(SchemaItem(ROWS, table))
            query = f'SELECT 1 FROM "{table}" WHERE ROWNUM = 1'
            if rows.startswith("0 ") if rows else not cursor.execute(query).fetchall():
                empty.add(table)
    return empty


def diff_servers(before: Facts, after: Facts, site_version: str = "", noise: Collection[str] = ()) -> ServerDifferences:
    """Compare the files, packages, settings and database objects of two snapshots.

    `site_version` is that of a site's own application. `noise` names what the engine changes by itself.
    """
    changed = {}
    inert: dict[str, list[str]] = defaultdict(list)
    for item in diff_replica_snapshots(*mark_noise_harmless(list(noise), before, after)):
        name = PACKAGE_RECORD.sub(r"package \1", item.name)
        if item.harmless and item.name in noise:
            continue
        if name.startswith("/"):
            inert_name = name_inert_file(name, before[item.part], after[item.part], site_version)
        elif item.harmless and name == item.name:
            inert_name = name if name.startswith("COMMENT ") else ""
        else:
            inert_name = None
        if inert_name is None:
            is_file = item.name.startswith("/")  # a file is listed once it differs from the image
            value = get_file_version(item.name, after[item.part], before[item.part]) if is_file else item.after
            how = GONE if value in (None, DELETED) else NEW if item.before is None and not is_file else CHANGED
            changed[Setting(item.part, name)] = how
        elif inert_name and item.part not in inert[inert_name]:
            inert[inert_name].append(item.part)
    packages_first = sorted(changed.items(), key=lambda entry: not entry[0].name.startswith("package "))
    return ServerDifferences(dict(packages_first), dict(inert))


def diff_schemas(before: ConfigSnapshot, after: ConfigSnapshot) -> dict[SchemaItem, Text]:
    """Map each object and each table's rows that differ to GONE, NEW or CHANGED."""
    unequal = (thing for thing in {**before, **after} if before.get(thing) != after.get(thing))
    return {thing: GONE if thing not in after else CHANGED if thing in before else NEW for thing in unequal}


def find_shrunk_tables(*snapshots: ConfigSnapshot) -> list[SchemaItem]:
    """Find the tables that are smaller than at first, although the workload alone did not shrink them.

    The snapshots are those of the new replica, of the replica after some work, and of the present.
    """
    built, used, now = ({k: int(v.split()[0]) for k, v in each.items() if k.kind == ROWS} for each in snapshots)
    return [table for table, rows in built.items() if now.get(table, 0) < rows <= used.get(table, 0)]


def snapshot_database_schema(connection: oracledb.Connection, package: str) -> ConfigSnapshot:
    """Return a snapshot of the connected user's schema: object definitions, PL/SQL and reference data.

    For each reference data table, the snapshot holds the row count and a checksum. Raise oracledb.Error if
    a query fails.
    """
    items: dict[SchemaItem, str] = defaultdict(str)
    with connection.cursor() as cursor:
        cursor.arraysize = 2_000
        for kind, query in STRUCTURE_QUERIES.items():
            items |= {SchemaItem(kind, name): " ".join(map(str, values)) for name, *values in cursor.execute(query)}
        for (kind, name), lines in groupby(cursor.execute(SOURCE).fetchall(), lambda row: row[:2]):
            for thing, text in _split_into_subprograms(kind, name, "".join(text or "" for *_unused, text in lines)):
                items[thing] += f"{text.strip()}\n"
        tables = {item.name for item in items if item.kind == "TABLE"}
        columns = read_columns(cursor)
        for table in sorted(tables - set(list_transaction_tables(connection, package))):
            rows, checksum = read_group_sums(cursor, table, columns[table], 1)[0]
            items[SchemaItem(ROWS, table)] = f"{rows} {checksum}"
    return dict(items)


def _split_into_subprograms(kind: str, name: str, source: str) -> Iterator[tuple[SchemaItem, str]]:
    """Yield (object, source text) for a PL/SQL unit and, if it is a package, for each of its subprograms.

    Packages are split because an application may call only some of their procedures and functions.
    """
    head, *rest = SUBPROGRAM.split(PACKAGE_END.sub("", source)) if kind.startswith("PACKAGE") else [source]
    yield SchemaItem(kind.split()[0], name), head
    for subprogram, text in zip(rest[::2], rest[1::2], strict=True):
        yield SchemaItem("PROCEDURE", f"{name}.{subprogram.upper()}"), text

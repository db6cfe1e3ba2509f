"""What a site's operations can change, read from their statements and the schema's stored code. All else must stay."""

import re
from collections import Counter, defaultdict
from collections.abc import Sequence
from dataclasses import dataclass
from pathlib import Path

import oracledb

from lab.results.run_state import TableCounts
from lab.schema.scripts.export_reader import ExportedStatement
from lab.schema.scripts.references import has_dynamic_sql
from lab.schema.scripts.sql_text import DML
from lab.schema.tables.comparison import DEFINITIONS, SEQUENCES, PossibleRowChanges
from lab.schema.tables.large_tables import choose_summed_tables, count_common_hashes, read_group_sums, read_row_hashes
from lab.schema.tables.queries import COLUMNS, LEDGER, fetch_dictionary_rows
from lab.schema.tables.snapshot import TABLES
from lab.schema.tables.table_snapshot import Snapshot, TableSnapshot
from lab.services.dbclient.script import remove_comments_and_strings
from lab.services.emergency.owner_code import read_schema_code
from lab.services.emergency.row_hash import read_columns
from lab.site.operation import ClientOperation

SOURCE = "SELECT text FROM user_source ORDER BY name, type, line"
PROGRAMS = "SELECT type, name, text FROM user_source ORDER BY type, name, line"
TRIGGERS = "SELECT trigger_body FROM user_triggers"
DEPENDENT = "SELECT table_name FROM user_constraints WHERE delete_rule IN ('CASCADE', 'SET NULL')"
INDIRECT = """
SELECT object_name, object_type FROM user_objects WHERE object_type IN ('VIEW', 'SYNONYM', 'MATERIALIZED VIEW')"""
TARGET = r"(?=\s+(?:[\w$#]+\.)?([\w$#]+))"
WHOLE_ROW = re.compile(r"SET\s+ROW\b")


@dataclass(frozen=True)
class WritableTablesAndColumns:
    """The tables and columns that a site's operations may change. All names are in upper case.

    Attributes:
        inserts: The tables into which rows may be inserted.
        deletes: The tables from which rows may be deleted.
        updates: For each table, the names of the columns that may be updated.
    """

    inserts: set[str]
    deletes: set[str]
    updates: dict[str, set[str]]

    @property
    def tables(self) -> set[str]:
        """All tables that may change."""
        return {*self.inserts, *self.deletes, *self.updates}


@dataclass(frozen=True)
class HashedTable(TableSnapshot):
    """A table of which only hashes are kept, so that its size does not matter. `scales` names the hashed columns.

    Attributes:
        count: The number of rows.
        checksum: The sum of their hashes.
        hashes: The hash of each row, in ascending order. Empty if only the checksum was read.
    """

    count: int = 0
    checksum: int = 0
    hashes: Sequence[int] = ()


def find_writable_tables_and_columns(
    connection: oracledb.Connection, operations: tuple[ClientOperation, ...]
) -> WritableTablesAndColumns | None:
    """Work out which tables and columns the operations may write, overestimating if in doubt.

    Returns None for HTTP operations, dynamic SQL or writes through a view. Raises oracledb.Error.
    """
    with connection.cursor() as cursor:
        dependent = {name for (name,) in cursor.execute(DEPENDENT).fetchall()}
        indirect = dict(cursor.execute(INDIRECT).fetchall())
    statements = [statement for operation in operations for statement, _ in operation.statements]
    sql = "\n;".join([*statements, _read_plsql_source(connection)])
    text = remove_comments_and_strings(sql).replace('"', "").upper()
    updates: dict[str, set[str]] = {}
    for table, rest in re.findall(rf"\bUPDATE{TARGET}(?=([^;]*))", text):
        updates.setdefault(table, set()).update(re.findall(r"[\w$#]+", rest), re.findall(r":\w+\.([\w$#]+)", text))
    inserts = set(re.findall(rf"\bINTO{TARGET}", text))
    deletes = set(re.findall(rf"\b(?:DELETE(?:\s+FROM)?|MERGE\s+INTO){TARGET}", text))
    through_views = indirect.keys() & {*inserts, *deletes, *updates}
    if through_views or has_dynamic_sql(sql) or WHOLE_ROW.search(text) or any(item.is_http for item in operations):
        return None
    implicit_tables = {name for name, kind in indirect.items() if kind == "MATERIALIZED VIEW"} | (
        dependent if deletes else set()
    )
    return WritableTablesAndColumns(inserts | implicit_tables | {LEDGER.upper()}, deletes | implicit_tables, updates)


def _read_plsql_source(connection: oracledb.Connection) -> str:
    """Return the text of all procedures, packages and triggers. Raises oracledb.Error."""
    with connection.cursor() as cursor:
        return "".join(text or "" for query in (SOURCE, TRIGGERS) for (text,) in cursor.execute(query).fetchall())


def read_programs(cursor: oracledb.Cursor) -> list[ExportedStatement]:
    """Return the definition of each procedure, package, type and trigger. Raises oracledb.Error."""
    lines = defaultdict(list)
    for kind, name, text in cursor.execute(PROGRAMS):
        lines[kind, name].append(text or "")
    return [ExportedStatement(Path(), "CREATE " + "".join(texts)) for texts in lines.values()]


def list_code_with_owner(connection: oracledb.Connection) -> list[str]:
    """List the views and programs that still name their owner in a nightly copy. Raises oracledb.Error."""
    code = read_schema_code(connection)
    return sorted(f"{item.kind} {item.name} ({name})" for item, name in code.find_names_that_stay())


def read_allowed_row_changes(
    connection: oracledb.Connection, operations: tuple[ClientOperation, ...]
) -> PossibleRowChanges:
    """Return the columns that the operations may update and the tables from which they may delete rows.

    Raises:
        oracledb.Error: The data dictionary cannot be read.
    """
    if (reach := find_writable_tables_and_columns(connection, operations)) is None:
        return PossibleRowChanges(statements_known=False)
    updates = {table.lower(): set(map(str.lower, words)) for table, words in reach.updates.items()}
    with connection.cursor() as cursor:
        for table, column, virtual in cursor.execute(COLUMNS):
            if virtual == "YES" and table.lower() in updates:
                updates[table.lower()].add(column.lower())
    return PossibleRowChanges(updates, set(map(str.lower, reach.deletes)))


def list_db_objects_sql_may_change(connection: oracledb.Connection, statements: Sequence[str]) -> set[str]:
    """Return the lower-case names of the database objects that these SQL statements may change.

    The lab's own table `lab_operations` is always included. If the statements cannot be analysed,
    all tables are included.
    """
    if not statements:
        return {LEDGER}
    reach = find_writable_tables_and_columns(
        connection, (ClientOperation("", 0, {}, tuple((text, ()) for text in statements)),)
    )
    with connection.cursor() as cursor:
        names = list(reach.tables) if reach else [row[0] for row in cursor.execute(TABLES)]
    if others := " ".join(text for text in statements if not DML.match(text)):
        names += [*re.findall(r"[\w$#]+", others), *DEFINITIONS, SEQUENCES]
    return set(map(str.lower, names))


def snapshot_never_updated_columns(
    connection: oracledb.Connection, writable: WritableTablesAndColumns | None
) -> Snapshot:
    """Hash the columns that no operation updates.

    `writable` says what the operations may change. If it is None (unknown), the snapshot is empty.
    In a large schema, a table that they do not write gets one checksum, and no hash for each row.

    Raises:
        oracledb.Error: A query failed.
    """
    if writable is None:
        return {}
    summed = choose_summed_tables(connection, writable.tables)
    snapshot: Snapshot = {}
    with connection.cursor() as cursor:
        cursor.arraysize = cursor.prefetchrows = 2_000
        columns = read_columns(cursor)
        computed = {(table, column) for table, column, virtual in cursor.execute(COLUMNS) if virtual == "YES"}
        for (table,) in sorted(fetch_dictionary_rows(cursor, TABLES)):
            updated = writable.updates.get(table.upper(), ())
            stable = [
                column
                for column in columns[table]
                if column.name.upper() not in updated and (table, column.name) not in computed
            ]
            names = {column.name.lower(): 0 for column in stable}
            if table in summed:
                count, checksum = read_group_sums(cursor, table, stable, 1)[0]
                snapshot[table.lower()] = HashedTable(names, Counter(), count, checksum)
            else:
                hashes = read_row_hashes(cursor, table, stable)
                snapshot[table.lower()] = HashedTable(names, Counter(), len(hashes), sum(hashes), hashes)
    return snapshot


def count_table_changes(
    before: Snapshot, after: Snapshot, writable: WritableTablesAndColumns | None
) -> dict[str, TableCounts]:
    """Count the rows that were removed from and added to each table between two snapshots.

    Returns:
        A dict for each table, without patient data. `rows` is the earlier row count. `gone` and `new`
        are the numbers of removed and added rows; a changed row counts as both. The list `explain`
        contains "gone" if clients may delete from the table, and "new" if they may insert into it.
        A table whose columns were `altered` is only counted. The result is empty if `writable` is None.
    """
    if writable is None:
        return {}
    tables = {}
    for name, old in before.items():
        now = after.get(name, HashedTable(old.scales, Counter()))
        assert isinstance(old, HashedTable)
        assert isinstance(now, HashedTable)
        is_altered = list(old.scales) != list(now.scales)
        if is_altered or (old.count, old.checksum) == (now.count, now.checksum):
            unchanged = min(old.count, now.count)
        else:
            unchanged = count_common_hashes(old.hashes, now.hashes)
        explain = [
            what for what, names in (("gone", writable.deletes), ("new", writable.inserts)) if name.upper() in names
        ]
        tables[name] = TableCounts(
            rows=old.count, gone=old.count - unchanged, new=now.count - unchanged, explain=explain, altered=is_altered
        )
    return tables

"""What a site's operations can change, read from their statements and the schema's stored code. All else must stay."""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass

import oracledb

from lab.replica.comparison import DEFINITIONS, SEQUENCES, PossibleRowChanges
from lab.replica.large_tables import choose_summed_tables, read_group_sums
from lab.replica.site.operation import DML, LEDGER, ClientOperation
from lab.replica.site.references import has_dynamic_sql
from lab.replica.snapshot import NO_TABLE, TABLES, Snapshot, TableSnapshot, read_snapshot
from lab.results.run_state import TableCounts
from lab.services.dbclient.script import remove_comments_and_strings
from lab.services.emergency.row_hash import read_columns

MAX_ROWS = 50_000  # a larger table is only counted
SOURCE = "SELECT text FROM user_source ORDER BY name, type, line"
TRIGGERS = "SELECT trigger_body FROM user_triggers"
COLUMNS = "SELECT table_name, column_name, virtual_column FROM user_tab_cols"
DEPENDENT = "SELECT table_name FROM user_constraints WHERE delete_rule IN ('CASCADE', 'SET NULL')"
INDIRECT = """
SELECT object_name, object_type FROM user_objects WHERE object_type IN ('VIEW', 'SYNONYM', 'MATERIALIZED VIEW')"""
TARGET = r"(?=\s+(?:[\w$#]+\.)?([\w$#]+))"
INSERT = re.compile(r"\s*insert\s+into\s+([\w$#]+)\s*\(([^()]*)\)\s*values\s*\((.*)\)\s*", re.DOTALL)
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
    sql = "\n;".join([*statements, read_plsql_source(connection)])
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


def read_plsql_source(connection: oracledb.Connection) -> str:
    """Return the text of all procedures, packages and triggers. Raises oracledb.Error."""
    with connection.cursor() as cursor:
        return "".join(text or "" for query in (SOURCE, TRIGGERS) for (text,) in cursor.execute(query).fetchall())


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


def find_insert_only_columns(
    operations: tuple[ClientOperation, ...], allowed_changes: PossibleRowChanges, plsql_source: str
) -> dict[str, set[str]]:
    """Return, for each table, the columns that are always inserted from a bind variable and never changed.

    Only these columns are sure to get the same values when an operation is replayed in another database.

    Args:
        operations: The site's operations.
        allowed_changes: The updates and deletes that the operations may perform.
        plsql_source: The source text of the schema's PL/SQL code and triggers.
    """
    columns: dict[str, set[str]] = {}
    assigned = set(re.findall(r"(?:into\s+:new\.|:new\.(?=[\w$#]+\s*:=))([\w$#]+)", plsql_source.lower()))
    for statement in (plsql_source, *(text for operation in operations for text, _ in operation.statements)):
        text, bound = remove_comments_and_strings(statement).replace('"', "").lower(), set()
        if insert := INSERT.fullmatch(text):
            values, nested = insert[3], 1
            while nested:
                values, nested = re.subn(r"\([^()]*\)", "?", values)
            pairs = zip(insert[2].split(","), values.split(","), strict=False)
            bound = {name.strip() for name, value in pairs if re.fullmatch(r"\s*:\w+\s*", value)}
        for table in re.findall(rf"\binto{TARGET}", text):
            columns[table] = (
                (columns.get(table, bound) & bound) - assigned - set(allowed_changes.updates.get(table, ()))
            )
    lasting = {
        table: names
        for table, names in columns.items()
        if allowed_changes.statements_known and table not in allowed_changes.deletes
    }
    return {**lasting, LEDGER: {"op_key", "kind", "request_hash", "answer"}}


def inserts_into_compared_table(operation: ClientOperation, columns: Mapping[str, Collection[str]]) -> bool:
    """Return whether the operation inserts a row into a table that has some of `find_insert_only_columns`."""
    text = " ".join(statement for statement, _ in operation.statements).lower().replace('"', "")
    return any(map(columns.get, re.findall(rf"\binto{TARGET}", text)))


def snapshot_never_updated_columns(
    connection: oracledb.Connection, writable: WritableTablesAndColumns | None
) -> Snapshot:
    """Take a snapshot of the columns that no operation updates.

    `writable` says what the operations may change. If it is None (unknown), the snapshot is empty.
    In a large schema, each row of a table that they do not write stands for the whole table's checksum.

    Raises:
        oracledb.Error: A query failed.
    """
    if writable is None:
        return {}
    summed = choose_summed_tables(connection, writable.tables)
    sums = {}
    with connection.cursor() as cursor:
        cursor.arraysize = cursor.prefetchrows = 2_000
        tables = {name for (name,) in cursor.execute(TABLES)}
        columns = read_columns(cursor) if summed else {}
        for name in sorted(tables & summed.keys()):
            count, checksum = read_group_sums(cursor, name, columns[name], 1)[0]
            sums[name.lower()] = TableSnapshot({"(checksum)": 0}, Counter({(checksum,): count}))
        names = tables - summed.keys()
        small = {name for name in names if cursor.execute(f'SELECT COUNT(*) FROM "{name}"').fetchone()[0] <= MAX_ROWS}
        computed = {
            (table, column) for table, column, virtual in cursor.execute(COLUMNS).fetchall() if virtual == "YES"
        }

    def is_stable(table: str, column: str) -> bool:
        updated = column.upper() in writable.updates.get(table.upper(), ())
        return table in small and not updated and (table, column) not in computed

    return read_snapshot(connection, is_stable, summed) | sums


def count_table_changes(
    before: Snapshot, after: Snapshot, writable: WritableTablesAndColumns | None
) -> dict[str, TableCounts]:
    """Count the rows that were removed from and added to each table between two snapshots.

    Returns:
        A dict for each table, without patient data. `rows` is the earlier row count. `gone` and `new`
        are the numbers of removed and added rows; a changed row counts as both. The list `explain`
        contains "gone" if clients may delete from the table, and "new" if they may insert into it.
        The result is empty if `writable` is None.
    """
    if writable is None:
        return {}
    tables = {}
    for name, old in before.items():
        now = after.get(name, NO_TABLE)
        rows_before, rows_after = old.rows.total(), now.rows.total()
        unchanged = (old.rows & now.rows).total() if old.scales == now.scales else min(rows_before, rows_after)
        explain = [
            what for what, names in (("gone", writable.deletes), ("new", writable.inserts)) if name.upper() in names
        ]
        tables[name] = TableCounts(
            rows=rows_before, gone=rows_before - unchanged, new=rows_after - unchanged, explain=explain
        )
    return tables

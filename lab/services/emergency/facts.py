"""Schema statistics, for comparing a copy with the main database."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass, field

import oracledb

from lab.services.emergency.datapump import OBJECT_KINDS
from lab.services.emergency.settings import SCOPES

OBJECTS = "SELECT object_type, COUNT(*) FROM user_objects GROUP BY object_type"
COLUMNS = "SELECT COUNT(*) FROM user_tab_columns"
COUNT_OPERATIONS = "SELECT COUNT(*), TO_CHAR(MAX(created_at), 'YYYY-MM-DD HH24:MI:SS.FF6') FROM {ledger}"
TABLES = "SELECT table_name FROM user_tables WHERE temporary = 'N'"
CONSTRAINTS = "SELECT COUNT(*) FROM user_constraints WHERE status = 'ENABLED'"
CONNECT_SECONDS = 5.0


@dataclass(frozen=True)
class SchemaStatistics:
    """Statistics of a schema, used to compare a database copy with the main database.

    Attributes:
        objects: The number of database objects of each type.
        operations: The number of rows in the table that logs the application's transactions.
        newest: The time of the last logged transaction, as sortable text.
        columns: The total number of columns.
        rows: The number of rows in each table.
    """

    objects: dict[str, int]
    operations: int
    newest: str
    columns: int
    rows: dict[str, int] = field(default_factory=dict)


def read_schema_statistics(connection: oracledb.Connection, log_table: str) -> SchemaStatistics:
    """Count the objects, columns and rows in a schema, and read the time of its last transaction.

    `log_table` names the table that logs the application's transactions. Raises oracledb.Error.
    """
    with connection.cursor() as cursor:
        cursor.execute(OBJECTS)
        objects = {kind: int(count) for kind, count in cursor if kind in OBJECT_KINDS}
        cursor.execute(COUNT_OPERATIONS.format(ledger=log_table))
        operations, newest = cursor.fetchone() or (0, None)
        cursor.execute(COLUMNS)
        (columns,) = cursor.fetchone() or (0,)
        objects["CONSTRAINT"] = int(cursor.execute(CONSTRAINTS).fetchone()[0])
        tables = [name for (name,) in cursor.execute(TABLES).fetchall()]
        rows = {name: int(cursor.execute(f'SELECT COUNT(*) FROM "{name}"').fetchone()[0]) for name in tables}
    return SchemaStatistics(objects, int(operations), newest or "", int(columns), rows)


def tables_with_fewer_rows_in_copy(main_statistics: SchemaStatistics, copy_statistics: SchemaStatistics) -> set[str]:
    """Return the tables that have fewer rows in the copy than in the main database."""
    return {name for name, rows in main_statistics.rows.items() if copy_statistics.rows.get(name, 0) < rows}


def list_statistics_differences(
    main_statistics: SchemaStatistics, copy_statistics: SchemaStatistics, scope: str
) -> list[str]:
    """Return a message for each object or column count that differs between a copy and the main database.

    If `scope` is `whole`, also report missing transactions, which show that old data was imported.
    """
    assert scope in SCOPES
    kinds = sorted(main_statistics.objects.keys() | copy_statistics.objects.keys())
    differences = [
        f"{copy_statistics.objects.get(kind, 0)} of {main_statistics.objects.get(kind, 0)} objects of the kind {kind}"
        for kind in kinds
        if copy_statistics.objects.get(kind, 0) != main_statistics.objects.get(kind, 0)
    ]
    if copy_statistics.columns != main_statistics.columns:
        differences.append(f"{copy_statistics.columns} of {main_statistics.columns} columns")
    if scope == "whole":
        if copy_statistics.operations < main_statistics.operations:
            differences.append(f"{copy_statistics.operations} of at least {main_statistics.operations} operations")
        if copy_statistics.newest < main_statistics.newest:
            differences.append(
                f"the last operation is of {copy_statistics.newest or 'never'}, the main database had one of "
                f"{main_statistics.newest}"
            )
    return differences


@contextmanager
def open_connection(dsn: str, user: str, password: str) -> Iterator[oracledb.Connection]:
    """Open a database connection for the duration of the block. Raises oracledb.Error."""
    with oracledb.connect(user=user, password=password, dsn=dsn, tcp_connect_timeout=CONNECT_SECONDS) as connection:
        yield connection

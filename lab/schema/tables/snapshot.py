"""All tables of a schema at one moment, read with Oracle's own driver, to be compared with another moment."""

import hashlib
from collections import Counter
from collections.abc import Iterator, Sequence
from typing import Any

import oracledb

from lab.schema.tables.queries import fetch_dictionary_rows
from lab.schema.tables.table_snapshot import Snapshot, TableSnapshot, Values

TABLES = "SELECT table_name FROM user_tables WHERE temporary = 'N'"
KINDS = ("NUMBER", "CHAR", "NCHAR", "VARCHAR", "NVARCHAR", "DATE", "TIMESTAMP", "RAW")
SIMPLE = {f"DB_TYPE_{kind}" for kind in KINDS}  # values of all other types are kept as digests


def read_snapshot(connection: oracledb.Connection) -> Snapshot:
    """Read all tables of the connected user in one read-only transaction.

    Any open transaction is rolled back first. The keys of the result are lower-case table names.
    Raises oracledb.Error or QueryRejected.
    """
    connection.rollback()
    with connection.cursor() as cursor:
        cursor.arraysize = cursor.prefetchrows = 2_000
        names = [name for (name,) in fetch_dictionary_rows(cursor, TABLES)]
        cursor.execute("SET TRANSACTION READ ONLY")
        snapshot = {name.lower(): _read_table_snapshot(cursor, name) for name in sorted(names)}
    connection.rollback()
    return snapshot


def list_table_columns(cursor: oracledb.Cursor, table: str) -> list[oracledb.FetchInfo]:
    """List a table's columns. Raises oracledb.Error."""
    cursor.execute(f'SELECT * FROM "{table}" WHERE 1 = 0')
    return list(cursor.description or ())


def read_rows(
    cursor: oracledb.Cursor, table: str, columns: Sequence[oracledb.FetchInfo], *, decimals: bool = False
) -> Iterator[Values]:
    """Read the given columns from all rows of a table.

    Values of complex types, such as LOBs and objects, are replaced by their hashes. If `decimals` is
    true, numbers are read as exact decimals instead of floats. Raises oracledb.Error.
    """
    query = f'SELECT {", ".join(map(_make_select_expression, columns))} FROM "{table}"'
    cursor.execute(query, fetch_lobs=False, fetch_decimals=decimals)
    simple = [column.type_code.name in SIMPLE and not column.is_json for column in columns]
    if all(simple):
        return map(tuple, cursor)
    return (
        tuple(value if keep else hash_column_value(value) for value, keep in zip(row, simple, strict=True))
        for row in cursor
    )


def _make_select_expression(column: oracledb.FetchInfo) -> str:
    """Return the SQL expression that selects a column without losing precision.

    Timestamps with a time zone or nanoseconds use TO_CHAR, because the driver drops those parts.
    """
    zone = " TZH:TZM" if column.type_code is oracledb.DB_TYPE_TIMESTAMP_TZ else ""
    if zone or (column.type_code is oracledb.DB_TYPE_TIMESTAMP and (column.scale or 0) > 6):
        return f"""TO_CHAR("{column.name}", 'YYYY-MM-DD HH24:MI:SS.FF9{zone}')"""
    return f'"{column.name}"'


def hash_column_value(value: Any) -> str | None:
    """Return a hash of a value of any type, such as a LOB or an object; None for NULL."""
    if isinstance(value, oracledb.DbObject):
        kind = value.type
        parts = value.aslist() if kind.iscollection else [getattr(value, part.name) for part in kind.attributes]
        value = [*map(hash_column_value, parts)]
    elif isinstance(value, oracledb.LOB):
        value = value.getfilename() if value.type is oracledb.DB_TYPE_BFILE else value.read()
    return None if value is None else hashlib.sha256(repr(value).encode()).hexdigest()[:32]


def _read_table_snapshot(cursor: oracledb.Cursor, name: str) -> TableSnapshot:
    columns = list_table_columns(cursor, name)
    scales = {column.name.lower(): max(column.scale or 0, 0) for column in columns}
    return TableSnapshot(scales, Counter(read_rows(cursor, name, columns)))

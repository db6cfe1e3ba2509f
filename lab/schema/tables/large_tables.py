"""Checksums in place of rows, for the tables of a schema that is too large to compare in memory."""

import zlib
from array import array
from collections.abc import Collection, Iterator, Sequence

import oracledb

from lab.schema.tables.snapshot import list_table_columns, read_rows
from lab.services.emergency.row_hash import Column, build_row_hash

MAX_BYTES_AS_ROWS = 64 << 20
BYTES_PER_GROUP = 64 << 10
SIZES = "SELECT segment_name, SUM(bytes) FROM user_segments WHERE segment_type LIKE 'TABLE%' GROUP BY segment_name"


def choose_summed_tables(connection: oracledb.Connection, written: Collection[str] | None) -> dict[str, int]:
    """Return the tables to read as checksums, each with its number of groups of rows. Raises oracledb.Error.

    Args:
        written: The tables that clients write to, in upper case. They are never chosen. If they are unknown (None),
            the smallest tables are not chosen, and the others get many groups, so that a write hides only a few rows.
    """
    with connection.cursor() as cursor:
        sizes = dict(cursor.execute(SIZES).fetchall())
    if sum(sizes.values()) <= MAX_BYTES_AS_ROWS:
        return {}
    if written is not None:
        return {name: 1 for name in sizes if name.upper() not in written}
    chosen = {}
    total = 0
    for name in sorted(sizes, key=sizes.__getitem__):
        total += sizes[name]
        if total > MAX_BYTES_AS_ROWS:
            chosen[name] = 1 + sizes[name] // BYTES_PER_GROUP
    return chosen


def read_group_sums(
    cursor: oracledb.Cursor, table: str, columns: Sequence[Column], groups: int
) -> dict[int, tuple[int, int]]:
    """Return the number of rows and their checksum for each group of a table. Raises oracledb.Error."""
    sums = dict.fromkeys(range(groups), (0, 0))
    if not (row_hash := build_row_hash(columns)):
        for checksum in _hash_streamed_rows(cursor, table, columns):
            count, total = sums[checksum % groups]
            sums[checksum % groups] = count + 1, total + checksum
        return sums
    if groups == 1:
        query = f'SELECT 0, COUNT(*), SUM({row_hash}) FROM "{table}"'
    else:
        hashes = f'SELECT {row_hash} AS h FROM "{table}"'
        query = f"SELECT MOD(h, {groups}), COUNT(*), SUM(h) FROM ({hashes}) GROUP BY MOD(h, {groups})"
    return sums | {int(group): (int(count), int(total or 0)) for group, count, total in cursor.execute(query)}


def read_row_hashes(cursor: oracledb.Cursor, table: str, columns: Sequence[Column]) -> Sequence[int]:
    """Return a hash of these columns for each row, in ascending order. Raises oracledb.Error."""
    if not (row_hash := build_row_hash(columns)):
        return array("I", sorted(_hash_streamed_rows(cursor, table, columns)))
    return array("I", (int(value) for (value,) in cursor.execute(f'SELECT {row_hash} FROM "{table}" ORDER BY 1')))


def count_common_hashes(first: Sequence[int], second: Sequence[int]) -> int:
    """Count the rows that are in both results of `read_row_hashes`."""
    common = 0
    place = 0
    for value in first:
        while place < len(second) and second[place] < value:
            place += 1
        if place < len(second) and second[place] == value:
            common += 1
            place += 1
    return common


def _hash_streamed_rows(cursor: oracledb.Cursor, table: str, columns: Sequence[Column]) -> Iterator[int]:
    """Hash each row in this process, for columns that ORA_HASH does not take."""
    names = {column.name for column in columns}
    wanted = [column for column in list_table_columns(cursor, table) if column.name in names]
    return (zlib.crc32(repr(row).encode()) for row in read_rows(cursor, table, wanted, decimals=True))

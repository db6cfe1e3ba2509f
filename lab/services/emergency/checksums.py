"""Checksums of a copy's contents, which show whether it was changed after verification.

They are computed at night. Each table also gets a stamp, which changes with every write and is read without the rows.
So a status or a declaration reads only the tables whose stamp has changed.
"""

from __future__ import annotations

import hashlib
from collections import defaultdict
from collections.abc import Iterable, Iterator, Sequence
from contextlib import contextmanager
from dataclasses import replace

import oracledb

from lab.core.errors import StepFailed
from lab.services.emergency.commands import run_program
from lab.services.emergency.copies import DatabaseCopy
from lab.services.emergency.facts import TABLES, open_connection
from lab.services.emergency.row_hash import COLUMNS, Column, build_row_hash, read_columns
from lab.services.emergency.settings import EmergencySettings

DEFINITIONS = {
    "objects": "SELECT object_type, object_name FROM user_objects",
    "constraints": "SELECT table_name, constraint_name, status FROM user_constraints",
    "views": "SELECT view_name, text FROM user_views",
    "stored code": "SELECT name, type, line, text FROM user_source",
    "columns": COLUMNS,
}
# For an engine without its own command. New statistics reset the counters, and TRUNCATE changes the segment.
STAMPS = (
    "SELECT table_name, last_analyzed FROM user_tables",
    "SELECT table_name, inserts, updates, deletes, truncated FROM user_tab_modifications",
    "SELECT object_name, data_object_id, last_ddl_time FROM user_objects WHERE object_type LIKE 'TABLE%'",
    "SELECT segment_name, bytes FROM user_segments WHERE segment_type LIKE 'TABLE%'",
)


def with_current_checksums(settings: EmergencySettings, copy: DatabaseCopy) -> DatabaseCopy:
    """Return the copy's record with the checksums and stamps of its present contents.

    A table that still has its stamp is not read again. Raises oracledb.Error or StepFailed.
    """
    with _open_cursor(settings, copy.schema) as cursor:
        stamps = _read_stamps(settings, cursor, copy.schema, "--vacuum")  # first, so that no write goes unnoticed
        return replace(copy, stamps=stamps, checksums=dict(_read_checksums(cursor, copy, stamps)))


def describe_checksum_mismatch(settings: EmergencySettings, copy: DatabaseCopy) -> str:
    """Return a message if a database copy is unreadable or no longer matches its stored checksums.

    It names the first difference only. Return an empty string if there is none, or if no checksums were stored.
    """
    if not copy.checksums:
        return ""
    try:
        with _open_cursor(settings, copy.schema) as cursor:
            stamps = _read_stamps(settings, cursor, copy.schema)
            checksums = _read_checksums(cursor, copy, stamps)
            different = (name for name, checksum in checksums if checksum != copy.checksums.get(name))
            changed = min(stamps.keys() ^ copy.stamps.keys(), default="") or next(different, "")
    except (oracledb.Error, StepFailed) as error:
        return f"{copy.schema} cannot be read: {str(error).splitlines()[0]}"
    return f"{copy.schema} was changed after it was verified: {changed}" if changed else ""


@contextmanager
def _open_cursor(settings: EmergencySettings, schema: str) -> Iterator[oracledb.Cursor]:
    with open_connection(settings.dsn, schema, settings.password) as connection, connection.cursor() as cursor:
        cursor.arraysize = cursor.prefetchrows = 2_000
        yield cursor


def _read_stamps(settings: EmergencySettings, cursor: oracledb.Cursor, schema: str, *options: str) -> dict[str, str]:
    """Return the stamp of each table. It is empty if the engine gives none."""
    stamps: dict[str, list[str]] = defaultdict(list)
    if settings.stamp_command:
        output = run_program([settings.stamp_command, schema, *options], settings.limit_hours * 3600, "No stamps")
        for line in output.splitlines():
            table, _tab, stamp = line.partition("\t")
            stamps[table].append(stamp)
    else:
        for query in STAMPS:
            for table, *values in cursor.execute(query):
                stamps[table].append(repr(values))
    return {table: "".join(sorted(stamps[table])) for (table,) in cursor.execute(TABLES)}


def _read_checksums(cursor: oracledb.Cursor, copy: DatabaseCopy, stamps: dict[str, str]) -> Iterator[tuple[str, str]]:
    """Yield a name and a checksum for each kind of definition, and for each table."""
    for name, query in DEFINITIONS.items():
        yield name, _sum_row_hashes(cursor, query)
    columns: dict[str, list[Column]] = {}
    for table, stamp in stamps.items():
        if stamp and stamp == copy.stamps.get(table):
            yield table, copy.checksums[table]
            continue
        columns = columns or read_columns(cursor)
        if row_hash := build_row_hash(columns[table]):
            yield table, _sum_row_hashes(cursor, f'SELECT COUNT(*), SUM({row_hash}) FROM "{table}"')
        else:
            yield table, _sum_row_hashes(cursor, f'SELECT * FROM "{table}"')


def read_plain_rows(cursor: oracledb.Cursor, query: str) -> Iterable[Sequence[object]]:
    """Run a query, and return its rows with exact numbers, and with the contents of LOBs and objects."""
    cursor.execute(query, fetch_lobs=False, fetch_decimals=True)
    has_objects = any(column.type_code is oracledb.DB_TYPE_OBJECT for column in cursor.description or ())
    return ([*map(_to_plain_value, row)] for row in cursor) if has_objects else cursor


def _sum_row_hashes(cursor: oracledb.Cursor, query: str) -> str:
    """Run a query, and return a checksum of its rows that does not depend on the row order."""
    rows = read_plain_rows(cursor, query)
    return f"{sum(int.from_bytes(hashlib.sha256(repr(row).encode()).digest()) for row in rows) % 2**128:032x}"


def _to_plain_value(value: object) -> object:
    if isinstance(value, oracledb.DbObject):
        kind = value.type
        parts = value.aslist() if kind.iscollection else [getattr(value, part.name) for part in kind.attributes]
        return [*map(_to_plain_value, parts)]
    return value.read() if isinstance(value, oracledb.LOB) else value

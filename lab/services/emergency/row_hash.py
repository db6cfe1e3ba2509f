"""SQL with which the database hashes a table's rows itself, so that they need not be sent to a client."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Sequence
from typing import NamedTuple

import oracledb

COLUMNS = "SELECT table_name, column_name, data_type, data_length FROM user_tab_columns ORDER BY table_name, column_id"
# The exact text of each type. ORA_HASH does not take the contents of LOBs, LONGs or objects.
TEXT_OF_TYPE = {
    **dict.fromkeys(("NUMBER", "FLOAT", "CHAR", "NCHAR", "VARCHAR2", "NVARCHAR2"), "{}"),
    "DATE": "TO_CHAR({}, 'YYYYMMDDHH24MISS')",
    **{f"TIMESTAMP({digits})": "TO_CHAR({}, 'YYYYMMDDHH24MISSFF9')" for digits in range(10)},
    "RAW": "RAWTOHEX({})",
}
MAX_TEXT_LENGTH = 2000  # of an NVARCHAR2 expression; a longer concatenation raises ORA-01489
MIN_COLUMN_LENGTH = 50  # enough for the text of a number or a time


class Column(NamedTuple):
    """A column as USER_TAB_COLUMNS describes it. `length` is in bytes."""

    name: str
    data_type: str
    length: int


def read_columns(cursor: oracledb.Cursor) -> dict[str, list[Column]]:
    """Return the columns of each of the session's tables and views, in order. Raises oracledb.Error."""
    columns = defaultdict(list)
    for table, *values in cursor.execute(COLUMNS):
        columns[table].append(Column(*values))
    return columns


def build_row_hash(columns: Sequence[Column]) -> str:
    """Return an SQL expression for a 32-bit hash of these columns, or "" if one has a type that cannot be hashed."""
    if any(column.data_type not in TEXT_OF_TYPE for column in columns):
        return ""
    text = "'|'"
    used = MIN_COLUMN_LENGTH
    for column in columns:
        value = TEXT_OF_TYPE[column.data_type].format(f'"{column.name}"')
        length = max(2 * column.length + 1, MIN_COLUMN_LENGTH)  # a RAW has two digits for each byte
        if length > MAX_TEXT_LENGTH // 2:
            value = f"ORA_HASH({value})"
            length = MIN_COLUMN_LENGTH
        if used + length > MAX_TEXT_LENGTH:
            text = f"ORA_HASH({text}) || '|'"
            used = MIN_COLUMN_LENGTH
        text += f" || {value} || '|'"
        used += length
    return f"ORA_HASH({text})"

"""DESCRIBE_INFO (16): the columns of a result."""

from __future__ import annotations

from dataclasses import replace
from functools import lru_cache

from ..interface import Column
from ..tns.primitives import Reader, b2, clr, ub
from .capabilities import WireCapabilities
from .constants import (
    CHARACTER_TYPES,
    CHARSET_UTF8,
    CHARSET_UTF16,
    FORM_DATABASE,
    FORM_NATIONAL,
    SCALED_TYPES,
    MessageType,
    OracleType,
)

_FIXED_SIZE: dict[int, int] = {
    OracleType.NUMBER: 22,
    OracleType.BINARY_INTEGER: 22,
    OracleType.DATE: 7,
    OracleType.TIMESTAMP: 11,
    OracleType.TIMESTAMP_LTZ: 11,
    OracleType.TIMESTAMP_TZ: 13,
    OracleType.INTERVAL_YM: 5,
    OracleType.INTERVAL_DS: 11,
    OracleType.BINARY_FLOAT: 4,
    OracleType.BINARY_DOUBLE: 8,
    OracleType.BOOLEAN: 22,
    OracleType.ROWID: 18,
    OracleType.CLOB: 4000,
    OracleType.BLOB: 4000,
    OracleType.CURSOR: 1,
    OracleType.OBJECT: 2000,
    OracleType.LONG: 2147483647,
    OracleType.LONG_RAW: 2147483647,
}
_UNSIZED = 4000
_IS_JSON, _IS_OSON = 0x100, 0x800
_BYTES_PER_CHARACTER = {False: 4, True: 2}
_MAX_BUFFER = 32767
_SOME_DATE = b"\x78\x7c\x01\x01\x01\x01\x01"


def buffer_size(column: Column) -> int:
    """Bytes a value may take; never 0, which clients read as "always null"."""
    if fixed := _FIXED_SIZE.get(column.oracle_type):
        return fixed
    size = column.size or _UNSIZED
    if column.oracle_type in CHARACTER_TYPES:
        return min(size * _BYTES_PER_CHARACTER[column.national], _MAX_BUFFER)
    return size


def character_set(column: Column) -> tuple[int, int]:
    """Its number and form; zeros for what is no text."""
    if column.oracle_type not in CHARACTER_TYPES:
        return 0, 0
    return (CHARSET_UTF16, FORM_NATIONAL) if column.national else (CHARSET_UTF8, FORM_DATABASE)


def _column(column: Column, position: int, caps: WireCapabilities) -> bytes:
    if column.oracle_type == OracleType.BOOLEAN:
        column = replace(column, oracle_type=OracleType.NUMBER, precision=1)
    charset, form = character_set(column)
    name = column.name.encode()
    of_type = column.object_type
    parts = [
        bytes((column.oracle_type, 0, column.precision & 0xFF)),  # type, flags, precision
        ub(column.scale) if caps.classic and column.oracle_type in SCALED_TYPES else bytes((column.scale & 0xFF,)),
        ub(buffer_size(column)),
        ub(0),  # maximum number of array elements
        ub(0),  # continuation flags
        b2(of_type.oid) if of_type else ub(0),
        ub(1 if of_type else 0),  # version
        ub(charset),
        bytes((form,)),
        ub(column.size if form else 0),  # maximum size in characters
        ub(0) if caps.field_version >= 8 else b"",  # oaccolid
        bytes((column.nullable, len(name) & 0xFF)),
        b2(name),
        b2(of_type.schema.encode()) if of_type else ub(0),
        b2(of_type.name.encode()) if of_type else ub(0),
        ub(position),
        ub(_IS_JSON * column.is_json | _IS_OSON * column.is_oson),  # uds flags
    ]
    return b"".join(parts)


@lru_cache(maxsize=2048)
def _body(columns: tuple[Column, ...], caps: WireCapabilities) -> bytes:
    parts = [ub(sum(map(buffer_size, columns))), ub(len(columns))]  # row size, number of columns
    if columns:
        parts.append(b"\x01")
    parts += [_column(column, position, caps) for position, column in enumerate(columns, 1)]
    parts.append(b2(_SOME_DATE) + ub(0) * 4 + ub(0))  # current date, dcbflag, dcbmdbz, dcbmnpr, dcbmxpr, dcbqcky
    return b"".join(parts)


def describe_body(columns: tuple[Column, ...], caps: WireCapabilities) -> bytes:
    """Column list as it stands in a REF CURSOR or an implicit result."""
    return _body(columns, caps)


def make_describe(columns: tuple[Column, ...], caps: WireCapabilities) -> bytes:
    """The whole message."""
    return bytes((MessageType.DESCRIBE_INFO,)) + clr(b"\x17") + describe_body(columns, caps)


def parse_describe_call(reader: Reader) -> tuple[int, str]:
    """DESCRIBE (98), which JDBC sends for a statement that has not run: its cursor, and its text if it has none."""
    reader.u8()  # operation
    cursor = reader.count()
    reader.u8()  # pointer (statement)
    size = reader.count()
    reader.ub()  # version of SQL
    reader.skip(2)  # pointers (columns, their number)
    return cursor, reader.text(size).decode("utf-8", "replace") if size else ""


def make_described(columns: tuple[Column, ...], caps: WireCapabilities) -> bytes:
    """The PARAMETER message that answers it."""
    listed = b"".join(_column(column, position, caps) for position, column in enumerate(columns))
    return bytes((MessageType.PARAMETER,)) + ub(len(columns)) + listed

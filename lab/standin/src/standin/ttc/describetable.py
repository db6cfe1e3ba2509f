"""DESCRIBE_ANY (119), by which JDBC learns a table's columns before it asks for generated keys.

No document describes it. The layout is what ojdbc11 23.5 accepts; the meaning of the fields left empty is unknown.
"""

from __future__ import annotations

from ..interface import Column
from ..tns.primitives import Reader, b2, ub
from .constants import MessageType
from .describe import buffer_size, character_set

# A description has a place for each kind of thing that can be described; one of them is filled.
_PLACES, _LIST, _TABLE, _COLUMN = 23, 2, 3, 9
_HEADER = ub(1) + b"\0\x01" + bytes(5)  # present; it is a table (OCI_PTYPE_TABLE)


def parse_describe_table(reader: Reader) -> str:
    """The table's name, as the statement has it."""
    reader.u8()  # pointer (name)
    size = reader.count()
    reader.skip(3)
    reader.ub()
    return reader.text(size).decode("utf-8", "replace")


def make_described_table(columns: tuple[Column, ...]) -> bytes:
    """The PARAMETER message that answers it."""
    listed = b"\0\0" + ub(len(columns)) + b"\0" + b"".join(_description(_COLUMN, _column(one)) for one in columns)
    table = bytes(3) + ub(1) + b"\0" + _description(_LIST, listed) + ub(len(columns)) + bytes(18)
    return bytes((MessageType.PARAMETER, 0)) + _description(_TABLE, table, _HEADER)


def _description(place: int, body: bytes, header: bytes = b"\0") -> bytes:
    return header + bytes(place) + ub(1) + body + bytes(_PLACES - place - 1)


def _column(column: Column) -> bytes:
    charset, form = character_set(column)
    parts = [
        b"\0" + ub(buffer_size(column)) + ub(column.oracle_type) + b2(column.name.encode()),
        bytes((column.precision & 0xFF,)) + ub(column.scale) + bytes((column.nullable,)) + bytes(3),
        ub(charset) + bytes((form,)) + bytes(4),
        ub(column.size if form else 0) + bytes(4),  # maximum size in characters
    ]
    return b"".join(parts)

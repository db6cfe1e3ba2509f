"""Values of RETURNING on their way into a variable of another type than the column's."""

from __future__ import annotations

from collections.abc import Sequence

from standin.interface import BindType, Column, OraError, Value

_NUMBER = 2
_RAW = frozenset({23, 24})
_TEXT = frozenset({1, 8, 96})


def as_returned(column: Column, values: Sequence[Value], kind: BindType) -> list[Value]:
    """Text becomes a RAW by its hexadecimal digits (ORA-01465), a RAW a text by writing them, a number one without the
    column's zeros."""
    if kind.oracle_type in _RAW and column.oracle_type in _TEXT:
        return [_from_hex(value) for value in values]
    if kind.oracle_type in _TEXT and column.oracle_type in _RAW:
        return [value.hex().upper().encode() if isinstance(value, bytes) else value for value in values]
    if kind.oracle_type in _TEXT and column.oracle_type == _NUMBER:
        return [_number_text(value) for value in values]
    return list(values)


def _number_text(value: Value) -> Value:
    """1.50 is 1.5, 0.5 is .5"""
    if not isinstance(value, bytes) or b"." not in value:
        return value
    sign, digits = (b"-", value[1:]) if value.startswith(b"-") else (b"", value)
    whole, _, part = digits.partition(b".")
    shown = whole.lstrip(b"0") + (b"." + part.rstrip(b"0") if part.strip(b"0") else b"")
    return sign + shown if shown else b"0"


def _from_hex(value: Value) -> Value:
    if not isinstance(value, bytes):
        return value
    try:
        return bytes.fromhex((b"0" * (len(value) % 2) + value).decode("ascii"))
    except ValueError:
        raise OraError(1465, "invalid hex number") from None

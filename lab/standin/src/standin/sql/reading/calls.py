"""Calls with a syntax of their own: text to tree. The cursor is at the left parenthesis."""

from __future__ import annotations

from collections.abc import Callable
from typing import TYPE_CHECKING

from standin.sql import tree
from standin.sql.names import word_set
from standin.sql.reading.json import JSON_CALLS
from standin.sql.reading.types import any_type, read_type
from standin.sql.reading.xml import xml_element, xml_forest, xml_rows
from standin.sql.refusal import refuse
from standin.sql.tree import Node

if TYPE_CHECKING:
    from standin.sql.reading.expressions import Expressions

_PARTS = word_set("YEAR MONTH DAY HOUR MINUTE SECOND TIMEZONE_HOUR TIMEZONE_MINUTE TIMEZONE_REGION TIMEZONE_ABBR")


def _cast(reader: Expressions, start: int) -> Node:
    """(value [DEFAULT …] AS type [DEFAULT …] [, model])"""
    reader.expect_op("(")
    if reader.at_word("MULTISET"):
        refuse("CAST of MULTISET", start)
    value = reader.value()
    fallback = _fallback(reader)
    reader.expect("AS")
    kind = any_type(reader)
    fallback = fallback or _fallback(reader)
    model = reader.value() if reader.accept_op(",") else None
    reader.expect_op(")")
    return tree.Cast(value, kind, fallback, model, start=start)


def _fallback(reader: Expressions) -> Node | None:
    """[DEFAULT value ON CONVERSION ERROR]"""
    if not reader.accept("DEFAULT"):
        return None
    value = reader.value()
    reader.expect("ON", "CONVERSION", "ERROR")
    return value


def _conversion(name: str) -> Callable[[Expressions, int], Node]:
    """TO_NUMBER, TO_DATE …: (value [DEFAULT …] [, model [, nls]])"""

    def read(reader: Expressions, start: int) -> Node:
        reader.expect_op("(")
        arguments = [reader.condition()]
        fallback = _fallback(reader)
        while reader.accept_op(","):
            arguments.append(reader.value())
        reader.expect_op(")")
        return tree.Call((name,), tuple(arguments), fallback, start=start)

    return read


def _convertible(reader: Expressions, start: int) -> Node:
    """(value AS type [, model])"""
    reader.expect_op("(")
    value = reader.value()
    reader.expect("AS")
    kind = read_type(reader)
    model = reader.value() if reader.accept_op(",") else None
    reader.expect_op(")")
    return tree.Convertible(value, kind, model, start=start)


def _extract(reader: Expressions, start: int) -> Node:
    """(unit FROM value), or of an XMLTYPE (value, path)"""
    if reader.ahead(2) != "FROM":
        return tree.Call(("EXTRACT",), reader.arguments(), start=start)
    reader.expect_op("(")
    unit = reader.next().value
    if unit not in _PARTS:
        raise reader.error(907, "missing right parenthesis")
    reader.expect("FROM")
    value = reader.value()
    reader.expect_op(")")
    return tree.Extract(unit, value, start=start)


def _trim(reader: Expressions, start: int) -> Node:
    """([LEADING | TRAILING | BOTH] [characters] [FROM] value)"""
    reader.expect_op("(")
    side = reader.next().value if reader.at_any({"LEADING", "TRAILING", "BOTH"}) else "BOTH"
    first = None if reader.at_word("FROM") else reader.value()
    if reader.accept("FROM"):
        characters, value = first, reader.value()
    elif first is not None:
        characters, value = None, first
    reader.expect_op(")")
    return tree.Trim(side, characters, value, start=start)


def _unknown_or_false(reader: Expressions, start: int) -> Node:
    """(condition)"""
    return tree.Call(("LNNVL",), (reader.enclosed(reader.condition),), start=start)


SPECIAL: dict[str, Callable[[Expressions, int], Node]] = {
    "CAST": _cast,
    "EXTRACT": _extract,
    "LNNVL": _unknown_or_false,
    "TRIM": _trim,
    "VALIDATE_CONVERSION": _convertible,
    "XMLELEMENT": xml_element,
    "XMLFOREST": xml_forest,
    "DBMS_XMLGEN.GETXMLTYPE": xml_rows,
    **{name: _conversion(name) for name in ("TO_DATE", "TO_NUMBER", "TO_TIMESTAMP")},
    **JSON_CALLS,
}

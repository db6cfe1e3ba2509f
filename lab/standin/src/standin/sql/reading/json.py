"""SQL/JSON: text to tree. The cursor is at the left parenthesis."""

from __future__ import annotations

from collections.abc import Callable
from typing import TYPE_CHECKING

from standin.sql import tree
from standin.sql.reading.aggregates import order_by
from standin.sql.reading.types import read_type
from standin.sql.refusal import refuse
from standin.sql.tokens import TokenKind
from standin.sql.tree import Node

if TYPE_CHECKING:
    from standin.sql.reading.expressions import Expressions


def _document(reader: Expressions) -> Node:
    """(document [FORMAT JSON]"""
    reader.expect_op("(")
    document = reader.value()
    reader.accept("FORMAT", "JSON")
    return document


def _path(reader: Expressions) -> str:
    if reader.token.kind is not TokenKind.STRING:
        raise reader.error(40454, "path expression not a literal")
    return reader.next().value


def _returning(reader: Expressions) -> tree.Type | None:
    return read_type(reader) if reader.accept("RETURNING") else None


def _value(reader: Expressions, start: int) -> Node:
    document = _document(reader)
    reader.expect_op(",")
    path, kind = _path(reader), _returning(reader)
    handling = _handling(reader)
    reader.expect_op(")")
    return tree.JsonRead("JSON_VALUE", document, path, kind, handling=handling, start=start)


def _query(reader: Expressions, start: int) -> Node:
    document = _document(reader)
    reader.expect_op(",")
    path, kind = _path(reader), _returning(reader)
    if reader.at_any({"PRETTY", "ASCII"}):
        refuse(f"JSON_QUERY … {reader.token.value}", reader.token.start)
    wrapper, handling = _wrapper(reader), _handling(reader)
    reader.expect_op(")")
    return tree.JsonRead("JSON_QUERY", document, path, kind, wrapper, handling, start=start)


def _wrapper(reader: Expressions) -> str:
    """[WITH [CONDITIONAL | UNCONDITIONAL] [ARRAY] WRAPPER | WITHOUT [ARRAY] WRAPPER]"""
    kind = "never"
    if reader.accept("WITH"):
        kind = "conditional" if reader.accept("CONDITIONAL") else "always"
        reader.accept("UNCONDITIONAL")
    elif not reader.accept("WITHOUT"):
        return kind
    reader.accept("ARRAY")
    reader.expect("WRAPPER")
    return kind


def _handling(reader: Expressions) -> tree.Handling:
    """{NULL | ERROR | EMPTY [ARRAY | OBJECT] | DEFAULT value} ON {ERROR | EMPTY} …"""
    start = reader.token.start
    said: dict[str, tuple[str, Node | None]] = {"ERROR": ("", None), "EMPTY": ("", None)}
    while reader.at_any({"NULL", "ERROR", "DEFAULT", "EMPTY", "TRUE", "FALSE"}):
        word = reader.next().value
        if word == "EMPTY":
            word = "OBJECT" if reader.accept("OBJECT") else word
            reader.accept("ARRAY")
        value = reader.value() if word == "DEFAULT" else None
        reader.expect("ON")
        when = "EMPTY" if reader.accept("EMPTY") else "ERROR"
        if when == "ERROR":
            reader.expect("ERROR")
        said[when] = word, value
    return tree.Handling(*said["ERROR"], *said["EMPTY"], start=start)


def _exists(reader: Expressions, start: int) -> Node:
    document = _document(reader)
    reader.expect_op(",")
    path = _path(reader)
    passing = reader.listed(lambda: _passed(reader)) if reader.accept("PASSING") else ()
    handling = _handling(reader)
    reader.expect_op(")")
    return tree.JsonRead("JSON_EXISTS", document, path, handling=handling, passing=passing, start=start)


def _passed(reader: Expressions) -> tuple[str, Node]:
    value = reader.value()
    reader.expect("AS")
    return reader.next().value, value


# ---- making JSON
def _object(reader: Expressions, start: int) -> Node:
    reader.expect_op("(")
    if reader.at_op("*"):
        refuse("JSON_OBJECT(*)", reader.token.start)
    return _made(reader, "JSON_OBJECT", _items(reader, _pair), start)


def _array(reader: Expressions, start: int) -> Node:
    reader.expect_op("(")
    return _made(reader, "JSON_ARRAY", _items(reader, _item), start)


def _object_of_rows(reader: Expressions, start: int) -> Node:
    reader.expect_op("(")
    return _made(reader, "JSON_OBJECTAGG", (_pair(reader),), start)


def _array_of_rows(reader: Expressions, start: int) -> Node:
    reader.expect_op("(")
    return _made(reader, "JSON_ARRAYAGG", (_item(reader),), start)


def _items(reader: Expressions, read: Callable[[Expressions], tree.JsonItem]) -> tuple[tree.JsonItem, ...]:
    items: list[tree.JsonItem] = []
    while not (
        reader.at_op(")") or reader.at_any({"ABSENT", "RETURNING", "STRICT", "WITH"}) or reader.at_word("NULL", "ON")
    ):
        if items:
            reader.expect_op(",")
        items.append(read(reader))
    return tuple(items)


def _item(reader: Expressions, key: Node | None = None) -> tree.JsonItem:
    start = reader.token.start
    value = reader.value()
    return tree.JsonItem(key, value, reader.accept("FORMAT", "JSON"), start=start)


def _pair(reader: Expressions) -> tree.JsonItem:
    """[KEY] key VALUE item, key IS item, key : item, or a column, which is its own key"""
    if reader.at_word("KEY") and reader.ahead() not in (",", ")", "VALUE", "IS", "."):
        reader.next()
    key = reader.value()
    if reader.accept("VALUE") or reader.accept("IS") or reader.accept_op(":"):
        return _item(reader, key)
    last = reader.tokens[reader.at - 1]
    if not isinstance(key, tree.Name):
        raise reader.error(2000, "missing VALUE keyword")
    shown = last.value.lower() if last.kind is TokenKind.WORD else last.value
    return tree.JsonItem(tree.StringLiteral(shown, start=key.start), key, start=key.start)


def _made(reader: Expressions, function: str, items: tuple[tree.JsonItem, ...], start: int) -> Node:
    """[ORDER BY …] [NULL | ABSENT ON NULL] [RETURNING type] )"""
    order = order_by(reader) if reader.at_word("ORDER") else ()
    absent = function in ("JSON_ARRAY", "JSON_ARRAYAGG")
    if reader.accept("ABSENT", "ON", "NULL"):
        absent = True
    elif reader.accept("NULL", "ON", "NULL"):
        absent = False
    _returning(reader)
    if reader.at_any({"STRICT", "WITH"}):
        refuse(f"JSON … {reader.token.value}", reader.token.start)
    reader.expect_op(")")
    return tree.JsonMade(function, items, absent, order, start=start)


def _serialize(reader: Expressions, start: int) -> Node:
    document, kind = _document(reader), _returning(reader)
    if reader.token.kind is TokenKind.WORD:
        refuse(f"JSON_SERIALIZE … {reader.token.value}", reader.token.start)
    reader.expect_op(")")
    return tree.JsonRead("JSON_SERIALIZE", document, "$", kind, start=start)


# ---- JSON_TABLE
def json_table(reader: Expressions) -> tuple[Node, tree.JsonRows]:
    """(document [, path] [handling] COLUMNS (…))"""
    document = _document(reader)
    path = _path(reader) if reader.accept_op(",") else "$"
    if _handling(reader).error == "ERROR":
        refuse("JSON_TABLE … ERROR ON ERROR", reader.token.start)
    rows = _rows(reader, path)
    reader.expect_op(")")
    return document, rows


def _rows(reader: Expressions, path: str) -> tree.JsonRows:
    start = reader.token.start
    reader.expect("COLUMNS")
    reader.expect_op("(")
    columns = reader.listed(lambda: _nested(reader) if reader.at_word("NESTED") else _column(reader))
    reader.expect_op(")")
    return tree.JsonRows(path, columns, start=start)


def _nested(reader: Expressions) -> tree.JsonRows:
    reader.next()
    reader.accept("PATH")
    return _rows(reader, _path(reader))


def _column(reader: Expressions) -> tree.JsonColumn:
    """name [type] [FORMAT JSON [wrapper]] [EXISTS] [PATH path] [handling] or name FOR ORDINALITY"""
    token = reader.token
    name = reader.word()
    if reader.accept("FOR", "ORDINALITY"):
        return tree.JsonColumn(name, "ORDINALITY", "", start=token.start)
    typed = not (reader.at_any({"PATH", "FORMAT", "EXISTS"}) or reader.at_op(",") or reader.at_op(")"))
    kind = read_type(reader) if typed else None
    what, wrapper = "VALUE", "never"
    if reader.accept("FORMAT", "JSON"):
        what, wrapper = "QUERY", _wrapper(reader)
    if reader.accept("EXISTS"):
        what = "EXISTS"
    shown = name.replace('"', '""')
    path = _path(reader) if reader.accept("PATH") else f'$."{shown}"'
    return tree.JsonColumn(name, what, path, kind, wrapper, _handling(reader), start=token.start)


JSON_CALLS: dict[str, Callable[[Expressions, int], Node]] = {
    "JSON_VALUE": _value,
    "JSON_QUERY": _query,
    "JSON_EXISTS": _exists,
    "JSON_OBJECT": _object,
    "JSON_ARRAY": _array,
    "JSON_OBJECTAGG": _object_of_rows,
    "JSON_ARRAYAGG": _array_of_rows,
    "JSON_SERIALIZE": _serialize,
}

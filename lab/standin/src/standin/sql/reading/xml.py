"""XMLELEMENT, XMLFOREST, XMLTABLE and DBMS_XMLGEN: text to tree."""

from __future__ import annotations

import re
from typing import TYPE_CHECKING

from standin.sql import tree
from standin.sql.reading.types import read_type
from standin.sql.refusal import refuse
from standin.sql.tokens import TokenKind
from standin.sql.tree import Node

if TYPE_CHECKING:
    from standin.sql.reading.expressions import Expressions

# Of XQuery, the paths that XPath has too.
_PLAIN = re.compile(r"[\w/@.*:()\[\]='\" -]+")


def xml_element(reader: Expressions, start: int) -> Node:
    """([NAME] name [, XMLATTRIBUTES(value [AS name], …)] [, value …])"""
    reader.expect_op("(")
    reader.accept("NAME")
    name = _name(reader)
    attributes: tuple[tuple[str, Node], ...] = ()
    values: list[Node] = []
    while reader.accept_op(","):
        if not (values or attributes) and reader.accept("XMLATTRIBUTES"):
            attributes = _named_values(reader)
        else:
            values.append(reader.condition())
    reader.expect_op(")")
    return reader.trailing(tree.XmlElement(name, tuple(values), attributes, start=start))


def xml_forest(reader: Expressions, start: int) -> Node:
    """(value [[AS] name], …)"""
    return reader.trailing(tree.XmlForest(_named_values(reader), start=start))


def _named_values(reader: Expressions) -> tuple[tuple[str, Node], ...]:
    def one() -> tuple[str, Node]:
        value = reader.value()
        if reader.accept("AS") or reader.token.kind is not TokenKind.OP:
            return _name(reader), value
        if not isinstance(value, tree.Name):
            raise reader.error(19208, "parameter of an XML function must be aliased")
        return value.path[-1], value

    return reader.enclosed(lambda: reader.listed(one))


def _name(reader: Expressions) -> str:
    name = reader.next()
    if name.kind not in (TokenKind.WORD, TokenKind.QUOTED) or name.value == "EVALNAME":
        refuse("XMLELEMENT or XMLFOREST without a fixed name", name.start)
    return name.value


def xml_rows(reader: Expressions, start: int) -> Node:
    """(query). A text that the statement has is read with it; any other when it runs."""
    if reader.peek().kind is not TokenKind.STRING or reader.ahead(2) != ")":
        return tree.Call(("DBMS_XMLGEN", "GETXMLTYPE"), reader.arguments(), start=start)
    text = reader.enclosed(reader.next)
    inner = type(reader)(text.value)
    query = inner.query()
    inner.finish()
    return reader.trailing(tree.XmlRows(query, start=start))


def xml_table(reader: Expressions) -> tuple[str, Node, tuple[tree.XmlColumn, ...]]:
    """(path PASSING [BY VALUE] document COLUMNS column, …)"""
    reader.expect_op("(")
    path = _path(reader)
    reader.expect("PASSING")
    reader.accept("BY", "VALUE")
    document = reader.value()
    if not reader.accept("COLUMNS"):
        refuse("XMLTABLE without COLUMNS", reader.token.start)
    columns = reader.listed(lambda: _column(reader))
    reader.expect_op(")")
    return path, document, columns


def _column(reader: Expressions) -> tree.XmlColumn:
    """name {FOR ORDINALITY | type [PATH path] [DEFAULT value]}"""
    start, name = reader.token.start, reader.word()
    if reader.accept("FOR", "ORDINALITY"):
        return tree.XmlColumn(name, start=start)
    kind = read_type(reader)
    path = _path(reader) if reader.accept("PATH") else name
    default = reader.value() if reader.accept("DEFAULT") else None
    return tree.XmlColumn(name, kind, path, default, start=start)


def _path(reader: Expressions) -> str:
    token = reader.next()
    if token.kind is not TokenKind.STRING or not _PLAIN.fullmatch(token.value):
        refuse("XMLTABLE with more than a path", token.start)
    return token.value

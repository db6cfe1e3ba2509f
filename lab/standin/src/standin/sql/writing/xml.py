"""XMLTYPE(text), XMLELEMENT, XMLFOREST, XMLTABLE, DBMS_XMLGEN and an XMLType's methods."""

from __future__ import annotations

from collections.abc import Callable
from typing import TYPE_CHECKING

from standin.interface import OraError
from standin.sql import tree
from standin.sql.names import fold, literal, quote, word_set
from standin.sql.refusal import refuse

if TYPE_CHECKING:
    from standin.sql.writing.writer import Writer, Writers

_AS_VALUE = {"GETSTRINGVAL": "varchar", "GETCLOBVAL": "sys.clob", "GETNUMBERVAL": "numeric"}
_FUNCTIONS = {
    "EXTRACT": "sys.xml_extract",
    "EXISTSNODE": "sys.existsnode",
    "APPENDCHILDXML": "sys.appendchildxml",
    "GETROOTELEMENT": "sys.xml_root_name",
}
_OTHERS = word_set("TRANSFORM GETBLOBVAL GETNAMESPACE ISFRAGMENT DELETEXML INSERTXMLBEFORE")


def is_xml_method(name: str) -> bool:
    """Whether this is one of the methods that the stand-in has."""
    return name in _AS_VALUE or name in _FUNCTIONS


def xml_method(w: Writer, text: str, name: str, call: tree.Call | tree.Element) -> str:
    """text.name(…)"""
    if name in _OTHERS:
        refuse(f"XMLTYPE.{name}", call.start)
    if name in _FUNCTIONS:
        return f"{_FUNCTIONS[name]}({', '.join([text, *map(w.text, call.arguments)])})"
    if name not in _AS_VALUE:
        raise OraError(904, f'"{name}": invalid identifier', call.start)
    return f"({text})::text::{_AS_VALUE[name]}"


def _element(w: Writer, node: tree.XmlElement) -> str:
    """The empty text makes it <a></a>, as Oracle writes it, instead of <a/>."""
    attributes = f", xmlattributes({_named(w, node.attributes)})" if node.attributes else ""
    values = "".join(f", sys.xml_value({w.text(value)})" for value in node.values)
    return f"xmlelement(name {quote(node.name)}{attributes}, ''{values})"


def _named(w: Writer, values: tuple[tuple[str, tree.Node], ...]) -> str:
    return ", ".join(f"sys.xml_value({w.text(value)}) AS {quote(name)}" for name, value in values)


def _rows(w: Writer, node: tree.XmlRows) -> str:
    """A ROWSET of ROWs; NULL where the query has none."""
    rows = "'<ROWSET>' || string_agg(sys.xml_row(to_json(q)), '') || '</ROWSET>'"
    return f"(SELECT ({rows})::xml FROM {w.text(node.query)} AS q)"


def xml_table(w: Writer, node: tree.XmlTable) -> str:
    """PostgreSQL's own, whose columns lie in the current row, too."""
    columns = ", ".join(_column(w, column) for column in node.columns)
    return f"XMLTABLE({literal(node.path)} PASSING ({w.text(node.document)}) COLUMNS {columns})"


def _column(w: Writer, node: tree.XmlColumn) -> str:
    if node.type is None:
        return f"{quote(fold(node.name))} FOR ORDINALITY"
    default = "" if node.default is None else f" DEFAULT {w.text(node.default)}"
    return f"{quote(fold(node.name))} {w.type_text(node.type)} PATH {literal(node.path)}{default}"


def method(w: Writer, node: tree.Field | tree.Element | tree.Attribute) -> str:
    """What is called behind a value is a method of an XMLType."""
    match node:
        case tree.Element(tree.Field(of, name)):
            return xml_method(w, w.text(of), name, node)
        case tree.Field(_, name) if name in _AS_VALUE:  # PL/SQL needs no parentheses
            return method(w, tree.Element(node, (), start=node.start))
        case tree.Field(_, name):
            raise OraError(904, f'"{name}": invalid identifier', node.start)
    raise OraError(907, "missing right parenthesis", node.start)


XML_CALLS: dict[str, Callable[[Writer, tree.Call], str]] = {
    "XMLTYPE": lambda w, node: f"sys.xml_of(({w.text(node.arguments[0])})::text)",
    "EXTRACT": lambda w, node: f"sys.xml_extract({', '.join(map(w.text, node.arguments))})",
    "XMLCONCAT": lambda w, node: f"xmlconcat({', '.join(map(w.text, node.arguments))})",
}
WRITERS: Writers = {
    tree.XmlElement: _element,
    tree.XmlForest: lambda w, node: f"xmlforest({_named(w, node.elements)})",
    tree.XmlRows: _rows,
    **dict.fromkeys((tree.Attribute, tree.Element, tree.Field), lambda w, node: w.part_text(node)),
}

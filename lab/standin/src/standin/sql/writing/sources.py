"""FROM: tree to PostgreSQL."""

from __future__ import annotations

from dataclasses import replace
from typing import TYPE_CHECKING

from standin.sql import tree
from standin.sql.checking.lobs import refuse_lobs
from standin.sql.checking.sources import alias_of
from standin.sql.names import fold, literal, quote
from standin.sql.refusal import refuse
from standin.sql.writing.json import json_rows
from standin.sql.writing.literals import typed
from standin.sql.writing.xml import xml_table

if TYPE_CHECKING:
    from standin.sql.writing.writer import Writer, Writers

_APPLIED = {"CROSS APPLY": "CROSS JOIN", "OUTER APPLY": "LEFT JOIN"}


def _table(w: Writer, node: tree.Table) -> str:
    names, alias = w.relation(node.path), alias_of(node)
    text = ".".join(map(quote, names))
    if w.in_view and names[0] == "pg_temp":  # the copy of whichever session reads it
        pattern = ".".join(map(quote, w.names.identity(names)))
        return f"sys.rows_of_copy(NULL::{pattern}, {literal(text)}) AS {quote(alias)}"
    return text if not node.alias and names[-1] == alias else f"{text} AS {quote(alias)}"


def _derived(w: Writer, node: tree.Derived) -> str:
    return f"{'LATERAL ' if node.lateral else ''}{w.text(node.query)} AS {quote(alias_of(node))}"


def _collection(w: Writer, node: tree.Collection) -> str:
    columns = w.collection_columns(node.value)
    names = f"({quote(columns[0])})" if columns == ("column_value",) else ""
    return f"unnest({w.collection(node.value)}) AS {quote(alias_of(node))}{names}"


def _json_table(w: Writer, node: tree.JsonTable) -> str:
    return f"LATERAL {json_rows(w, node)} AS {quote(alias_of(node))}"


def _xml_table(w: Writer, node: tree.XmlTable) -> str:
    return f"LATERAL {xml_table(w, node)} AS {quote(alias_of(node))}"


def _values(w: Writer, node: tree.Values) -> str:
    rows = ", ".join(f"({', '.join(typed(w, item) for item in row)})" for row in node.rows)
    return f"LATERAL (VALUES {rows}) AS {quote(fold(node.alias))} ({', '.join(quote(fold(n)) for n in node.columns)})"


def _joined(w: Writer, node: tree.Joined) -> str:
    text = w.text(node.first) + "".join(_join(w, join) for join in node.joins)
    return f"({text})" if node.enclosed else text


def _join(w: Writer, join: tree.Join) -> str:
    source, kind = join.source, join.kind
    if kind in _APPLIED:
        if isinstance(source, tree.Joined):
            refuse("APPLY of a join", join.start)
        source, kind = replace(source, lateral=True) if isinstance(source, tree.Derived) else source, _APPLIED[kind]
    text = f" {kind} {w.text(source)}"
    if join.on is not None:
        return f"{text} ON {w.text(join.on)}"
    if join.using:
        refuse_lobs(w.names, w.scope.sources, *(tree.Name((name,), start=join.start) for name in join.using))
        return f"{text} USING ({', '.join(quote(fold(name)) for name in join.using)})"
    return f"{text} ON true" if join.kind == "OUTER APPLY" else text


WRITERS: Writers = {
    tree.Table: _table,
    tree.Derived: _derived,
    tree.Collection: _collection,
    tree.JsonTable: _json_table,
    tree.XmlTable: _xml_table,
    tree.Values: _values,
    tree.Joined: _joined,
    tree.Pivot: lambda w, node: w.text(w.unfolded(node)),
    tree.Unpivot: lambda w, node: w.text(w.unfolded(node)),
}

"""Which columns queries and their sources have."""

from __future__ import annotations

from typing import TYPE_CHECKING

from standin.interface import OraError
from standin.sql import tree
from standin.sql.catalog import EMPTY
from standin.sql.checking.names import Columns
from standin.sql.checking.sources import by_alias
from standin.sql.names import fold
from standin.sql.tree import Source

if TYPE_CHECKING:
    from standin.sql.writing.writer import Writer


def columns_of(w: Writer, source: Source) -> Columns | None:
    """Of a source that is no join; None where that cannot be known."""
    match source:
        case tree.Table(path):
            return w.names.columns(path)
        case tree.Derived(query):
            return output(w, query)
        case tree.Collection(value):
            return w.collection_columns(value)
        case tree.JsonTable():
            return tuple(fold(node.name) for node in tree.walk(source.rows) if isinstance(node, tree.JsonColumn))
        case tree.Pivot() | tree.Unpivot():
            return columns_of(w, w.unfolded(source))
    return tuple(map(fold, source.columns)) if isinstance(source, tree.Values) else None


def output(w: Writer, query: tree.Query | tree.Select) -> Columns | None:
    """Of a query."""
    while not isinstance(query, tree.Select):
        body = query.body
        query = body.first if isinstance(body, tree.Combined) else body
    sources = by_alias(query.sources)
    columns: list[str | tuple[str, str]] = []
    for item in query.items:
        if isinstance(item, tree.Item):
            columns.append(fold(item.name))
            continue
        for alias in [fold(item.path[-1])] if item.path else sources:
            known = columns_of(w, sources[alias]) if alias in sources else None
            if known is None:
                return None
            names = [column for column in known if isinstance(column, str)]
            if len(set(names)) < len(names):
                raise OraError(918, "column ambiguously defined", item.start)
            columns += known
    return tuple(columns)


def expanded(w: Writer, columns: Columns) -> list[str]:
    """Names only: the columns of tables are looked up."""
    return [name for part in columns for name in ([part] if isinstance(part, str) else w.catalog.columns(part))]


def titles(w: Writer, query: tree.Query) -> tuple[str, ...]:
    """The names of a query's columns, as far as they can be known."""
    return () if w.catalog is EMPTY else tuple(expanded(w, output(w, query) or ()))

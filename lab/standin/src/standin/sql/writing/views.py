"""Views and materialized views: tree to PostgreSQL."""

from __future__ import annotations

from collections.abc import Iterator
from typing import TYPE_CHECKING

from standin.interface import OraError
from standin.sql import tree
from standin.sql.catalog import EMPTY
from standin.sql.checking.sources import by_alias, is_merged
from standin.sql.definitions import View
from standin.sql.names import fold, owned, quote, unfold
from standin.sql.tokens import tokenize
from standin.sql.writing.dictionary import call, quoted

if TYPE_CHECKING:
    from standin.sql.writing.writer import Writer


def view(w: Writer, node: View) -> list[str]:
    place, replaced = owned(node.path, w.schema), "OR REPLACE" in node.options
    name = ".".join(map(quote, place))
    w.in_view = True
    if node.kind == "MATERIALIZED VIEW":
        query = _query(w, node)
        query = f'SELECT * FROM ({query}) AS "rows$" ({quoted(node.columns)})' if node.columns else query
        return [*w.lending.values(), call("materialize", name, query, "BUILD DEFERRED" not in node.options)]
    try:
        definition = f"{name}{f' ({quoted(node.columns)})' if node.columns else ''} AS {_query(w, node)}"
    except OraError as error:
        if "FORCE" not in node.options or error.code == 3001:
            raise
        definition = None
    lent = w.lending.values()
    if "FORCE" in node.options:
        return [*lent, call("force_view", *place, definition, replaced)]
    return [*lent, call("replace_view", name, definition) if replaced else f"CREATE VIEW {definition}"]


def _query(w: Writer, node: View) -> str:
    query = w.query_text(node.query)
    if node.restriction == "CHECK OPTION":
        return f"{query} WITH CHECK OPTION"
    # PostgreSQL changes no rows through a query that has a WITH; one that is not used costs nothing
    return f'WITH "read only$" AS (SELECT 1) {query}' if node.restriction and not node.query.factors else query


def spelt_out(w: Writer, sql: str, node: View) -> str:
    """The text as Oracle stores it: * over tables stands for the columns that they have now."""
    for select in reversed([] if w.catalog is EMPTY else list(_selects(node.query))):
        for star in reversed(select.items):
            if isinstance(star, tree.Star) and (columns := _columns(w, select, star)):
                end = star.start + tokenize(sql[star.start :])[2 * len(star.path)].start + 1
                sql = sql[: star.start] + ",".join(columns) + sql[end:]
    return sql


def _selects(node: tree.Query | tree.Combined | tree.Select) -> Iterator[tree.Select]:
    if isinstance(node, tree.Select):
        yield node
        return
    for part in [node.body] if isinstance(node, tree.Query) else [node.first, *(part for _, part in node.rest)]:
        yield from _selects(part)


def _columns(w: Writer, select: tree.Select, star: tree.Star) -> list[str]:
    """None at all unless each is known."""
    sources, found = by_alias(select.sources), []
    for alias in [fold(star.path[-1])] if star.path else sources:
        source = sources.get(alias)
        if not isinstance(source, tree.Table) or fold(source.path[0]) in w.names.factored or is_merged(select.sources):
            return []
        if not (names := w.catalog.columns(w.names.identity(w.relation(source.path)))):
            return []
        found += [f"{quote(unfold(alias))}." * (len(sources) > 1) + quote(unfold(name)) for name in names]
    return found

"""INSERT INTO (query), UPDATE (query), DELETE FROM (query): over one table, whose rows are changed."""

from __future__ import annotations

from dataclasses import replace

from standin.sql import tree
from standin.sql.refusal import refuse
from standin.sql.tree import Node


def changed_table(target: tree.Table | tree.Derived) -> tuple[tree.Table, Node | None]:
    """The table, and which of its rows are meant."""
    if isinstance(target, tree.Table):
        return target, None
    select, start = target.query.body, target.start
    if not isinstance(select, tree.Select) or len(select.sources) > 1 or not isinstance(select.sources[0], tree.Table):
        refuse("a change through a join or a nested query", start)
    plain = tree.Query(tree.Select(select.items, select.sources, where=select.where))
    if target.query != plain or any(isinstance(item, tree.Item) and not _is_column(item) for item in select.items):
        refuse("a change through a query with expressions or titles of its own", start)
    table = select.sources[0]
    if target.alias and table.alias and target.alias != table.alias:
        refuse("a change through a query with two aliases", start)
    return replace(table, alias=target.alias or table.alias), select.where


def _is_column(item: tree.Item) -> bool:
    return isinstance(item.value, tree.Name) and item.alias in ("", item.value.path[-1])

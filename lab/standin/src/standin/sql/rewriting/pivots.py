"""PIVOT and UNPIVOT as subqueries."""

from __future__ import annotations

from dataclasses import replace
from typing import Any, cast

from standin.sql import tree
from standin.sql.rewriting.conditions import conjunction
from standin.sql.tree import Node, Path, Source

_ROWS = "PIVOT$"


def _renamed(source: Any) -> Source:
    """A source, which is no join, as _ROWS."""
    return cast(Source, replace(source, alias=_ROWS))


def _named(name: str) -> tree.Item:
    return tree.Item(tree.Name((name,)), title=name)


def pivoted(node: tree.Pivot, columns: Path) -> tree.Derived:
    """An aggregate of each value's rows, grouped by the columns of the source that nothing else uses."""
    names = (inner for item in node.aggregates for inner in tree.walk(item) if isinstance(inner, tree.Name))
    used = {*node.keys, *(name.path[-1] for name in names)}
    groups = [_named(name) for name in columns if name not in used]
    items = list(groups)
    for value in node.values:
        given = value.value.items if isinstance(value.value, tree.Group) else (value.value,)
        rows = conjunction([_matches(key, one) for key, one in zip(node.keys, given, strict=True)])
        for item in node.aggregates:
            title = f"{value.alias}_{item.alias}" if item.alias else value.alias
            items.append(tree.Item(_of_rows(item.value, rows), title))
    source = _renamed(node.source)
    select = tree.Select(tuple(items), (source,), groups=tuple(item.value for item in groups))
    return tree.Derived(tree.Query(select), node.alias, start=node.start)


def _matches(key: str, value: Node) -> Node:
    name = tree.Name((key,))
    return tree.Is(name, "NULL") if value == tree.Word("NULL") else tree.Compare("=", name, value)


def _of_rows(value: Node, rows: Node | None) -> Node:
    """The same with its aggregates over these rows only."""

    def change(node: Node) -> Node:
        return replace(node, rows=rows) if isinstance(node, tree.Aggregate | tree.JsonMade) else node

    return tree.changed(value, change)


def unpivoted(node: tree.Unpivot, columns: Path) -> tree.Derived:
    """Each row joined with a row for each of its columns."""
    used = {name for names, _ in node.columns for name in names}
    made = (*node.keys, *node.values)
    rows = []
    for names, marks in node.columns:
        given = marks or (tree.StringLiteral("_".join(names)),) * len(node.keys)
        rows.append((*given, *(tree.Name((_ROWS, name)) for name in names)))
    present = tuple(tree.Is(tree.Name((name,)), "NULL", True) for name in node.values)
    items = tuple(map(_named, [*(name for name in columns if name not in used), *made]))
    joined = tree.Joined(_renamed(node.source), (tree.Join("CROSS JOIN", tree.Values(tuple(rows), "UNPIVOT$", made)),))
    where = None if node.nulls else tree.Logic("OR", present)
    return tree.Derived(tree.Query(tree.Select(items, (joined,), where=where)), node.alias, start=node.start)

"""WHERE as the conditions that must all be true."""

from __future__ import annotations

from standin.sql import tree
from standin.sql.tree import Node


def conjuncts(condition: Node | None) -> list[Node]:
    """The conditions between which AND stands, in parentheses or not."""
    if condition is None:
        return []
    if isinstance(condition, tree.Group) and len(condition.items) == 1 and _is_all(condition.items[0]):
        return conjuncts(condition.items[0])
    if _is_all(condition) and isinstance(condition, tree.Logic):
        return [part for inner in condition.parts for part in conjuncts(inner)]
    return [condition]


def conjunction(conditions: list[Node]) -> Node | None:
    """The inverse."""
    if not conditions:
        return None
    return conditions[0] if len(conditions) == 1 else tree.Logic("AND", tuple(conditions), start=conditions[0].start)


def _is_all(condition: Node) -> bool:
    return isinstance(condition, tree.Logic) and condition.operator == "AND"

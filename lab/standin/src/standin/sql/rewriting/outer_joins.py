"""Oracle's (+) as LEFT JOIN."""

from __future__ import annotations

from dataclasses import replace

from standin.interface import OraError
from standin.sql import tree
from standin.sql.checking.sources import by_alias
from standin.sql.names import fold
from standin.sql.refusal import refuse
from standin.sql.rewriting.conditions import conjunction, conjuncts
from standin.sql.tree import Node, Source

Marked = dict[str, list[tuple[set[str], Node]]]  # per alias with (+): its conditions, and the other aliases in them


def has_marks(condition: Node) -> bool:
    """Whether (+) stands in it."""
    return any(isinstance(node, tree.Name) and node.outer for node in tree.walk(condition))


def with_outer_joins(select: tree.Select) -> tree.Select:
    """The query without (+)."""
    if select.where is None or not has_marks(select.where):
        return select
    known = by_alias(select.sources).keys()
    marked: Marked = {}
    plain: list[Node] = []
    for condition in conjuncts(select.where):
        if has_marks(condition):
            alias, others = _sides(condition)
            marked.setdefault(alias, []).append((others & known, condition))
        else:
            plain.append(condition)
    return replace(select, sources=(_joined(select.sources, marked),), where=conjunction(plain))


def _sides(condition: Node) -> tuple[str, set[str]]:
    """The alias that is marked, and the others."""
    marks, others = set[str](), set[str]()
    for node in tree.walk(condition):
        if isinstance(node, tree.Logic) and node.operator == "OR":
            raise OraError(1719, "outer join operator (+) not allowed in operand of OR or IN", condition.start)
        if isinstance(node, tree.Query):
            raise OraError(1799, "a column may not be outer-joined to a subquery", node.start)
        if isinstance(node, tree.Name) and len(node.path) > 1:
            (marks if node.outer else others).add(fold(node.path[-2]))
        elif isinstance(node, tree.Name) and node.outer:
            refuse("(+) on a column without its table's alias", node.start)
    if len(marks) > 1:
        raise OraError(1468, "a predicate may reference only one outer-joined table", condition.start)
    return marks.pop(), others - marks


def _joined(sources: tuple[Source, ...], marked: Marked) -> Source:
    outer = [source for source in sources if by_alias([source]).keys() & marked.keys()]
    first, *inner = [source for source in sources if source not in outer] or [outer.pop(0)]
    joins = [tree.Join("CROSS JOIN", source) for source in inner]
    known = set(by_alias([first, *inner]))
    while outer:
        source = next((source for source in outer if _is_possible(source, marked, known)), None)
        if source is None:
            raise OraError(1416, "two tables cannot be outer-joined to each other")
        conditions = [condition for alias in by_alias([source]) for _, condition in marked.get(alias, [])]
        joins.append(tree.Join("LEFT JOIN", source, conjunction(conditions)))
        known |= by_alias([source]).keys()
        outer.remove(source)
    return tree.Joined(first, tuple(joins))


def _is_possible(source: Source, marked: Marked, known: set[str]) -> bool:
    """Whether everything that its conditions name has been joined before."""
    return all(others <= known for alias in by_alias([source]) for others, _ in marked.get(alias, []))

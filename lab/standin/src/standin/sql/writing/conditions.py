"""WHERE, of which the conditions on ROWNUM become a limit."""

from __future__ import annotations

from dataclasses import dataclass
from typing import TYPE_CHECKING

from standin.sql import tree
from standin.sql.refusal import refuse
from standin.sql.rewriting.conditions import conjuncts
from standin.sql.tree import Node

if TYPE_CHECKING:
    from standin.sql.writing.writer import Writer

_ROWNUM = tree.Word("ROWNUM")
_MIRRORED = {"<": ">", ">": "<", "<=": ">=", ">=": "<=", "=": "=", "<>": "<>"}


@dataclass(frozen=True)
class Filter:
    """A WHERE. joining: conditions over several tables, which CONNECT BY needs; limits: how many rows may pass."""

    joining: list[str]
    plain: list[str]
    limits: list[str]

    @property
    def text(self) -> str:
        every = self.joining + self.plain
        return f" WHERE {' AND '.join(every)}" if every else ""

    @property
    def limit(self) -> str:
        if len(self.limits) > 1:
            return f" LIMIT least({', '.join(self.limits)})"
        return f" LIMIT {self.limits[0]}" if self.limits else ""


def written(w: Writer, where: Node | None) -> Filter:
    """What stands behind WHERE."""
    made, scope = Filter([], [], []), w.scope
    for condition in conjuncts(where):
        limit = _limit(w, condition)
        if limit:
            made.limits.append(limit)
            continue
        alternatives = isinstance(condition, tree.Logic)
        outer, scope.clause = scope.clause, "an operand of OR" if alternatives else "this condition"
        scope.tables, scope.unqualified = set(), False
        text = w.text(condition)
        scope.clause = outer
        joins = len(scope.tables) + scope.unqualified > 1
        (made.joining if joins else made.plain).append(f"({text})" if alternatives else text)
    return made


def _limit(w: Writer, condition: Node) -> str:
    """The largest number of rows that a condition on ROWNUM lets through; empty when it is none. Rows are numbered as
    they pass, so a row that fails is numbered again and again."""
    while isinstance(condition, tree.Group) and len(condition.items) == 1:
        condition = condition.items[0]
    if isinstance(condition, tree.Between) and condition.value == _ROWNUM and not condition.negated:
        low, high = w.text(condition.low), w.text(condition.high)
        return f"CASE WHEN {low} <= 1 THEN greatest(floor({high}), 0) ELSE 0 END::bigint"
    if isinstance(condition, tree.In) and condition.value == _ROWNUM:
        refuse("ROWNUM IN (…)", condition.start)
    if not isinstance(condition, tree.Compare) or condition.quantifier:
        return ""
    if condition.left == _ROWNUM:
        return _most(condition.operator, w.text(condition.right))
    return _most(_MIRRORED[condition.operator], w.text(condition.left)) if condition.right == _ROWNUM else ""


def _most(operator: str, value: str) -> str:
    if operator == "<":
        return f"greatest(ceil({value}) - 1, 0)::bigint"
    if operator == "<=":
        return f"greatest(floor({value}), 0)::bigint"
    if operator == "=":
        return f"CASE WHEN {value} = 1 THEN 1 ELSE 0 END::bigint"
    if operator == "<>":
        return f"CASE WHEN floor({value}) <> {value} OR {value} < 1 THEN NULL ELSE {value} - 1 END::bigint"
    lowest = f"{value} < 1" if operator == ">" else f"{value} <= 1"
    return f"CASE WHEN {lowest} THEN NULL ELSE 0 END::bigint"

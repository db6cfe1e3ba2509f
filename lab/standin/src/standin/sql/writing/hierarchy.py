"""CONNECT BY: a recursive WITH in its place. LEVEL, PRIOR, CONNECT_BY_ROOT, CONNECT_BY_ISLEAF, CONNECT_BY_ISCYCLE and
SYS_CONNECT_BY_PATH become columns of it. The rows of the sources pass through it packed, one column a source."""

from __future__ import annotations

from collections.abc import Callable, Iterable
from dataclasses import dataclass, field
from typing import TYPE_CHECKING

from standin.interface import OraError
from standin.sql import tree
from standin.sql.names import quote
from standin.sql.tree import Node
from standin.sql.writing.aggregates import order_by

if TYPE_CHECKING:
    from standin.sql.writing.writer import Writer

_ABOVE = '"prior$"'
# LEVEL in the query itself, in a root and in a row below another one
_OUTSIDE, _ROOT, _BELOW = '"tree$"."level"', "1::numeric", f'({_ABOVE}."level" + 1)'


@dataclass
class HierarchyWriter:
    """One hierarchical query. level: what LEVEL means at the moment; connecting: in the condition of CONNECT BY.
    extras: further columns: name, value in a root, value in a row below. priors: what PRIOR stands before there, in a
    root and below; rows that agree in these and are above one another are a loop."""

    level: str = _OUTSIDE
    connecting: bool = False
    extras: list[tuple[str, str, str]] = field(default_factory=list)
    priors: list[tuple[str, str]] = field(default_factory=list)
    cycles: bool = False

    def word(self, word: str) -> str:
        """LEVEL, CONNECT_BY_ISLEAF or CONNECT_BY_ISCYCLE"""
        if word == "LEVEL":
            return self.level
        self.cycles = self.cycles or word == "CONNECT_BY_ISCYCLE"
        return '"tree$"."isleaf$"' if word == "CONNECT_BY_ISLEAF" else '"tree$"."iscycle$"'

    def written(self, w: Writer, value: Node, level: str) -> str:
        """A value where LEVEL means this."""
        outer, self.level = self.level, level
        try:
            return w.text(value)
        finally:
            self.level = outer

    def _add(self, kind: str, root: str, below: Callable[[str], str]) -> str:
        """A further column; its name. below: is given the same column of the row above."""
        name = quote(f"{kind}${len(self.extras) + 1}")
        self.extras.append((name, root, below(f"{_ABOVE}.{name}")))
        return name

    def operator(self, w: Writer, node: tree.Unary) -> str:
        """CONNECT_BY_ROOT value and PRIOR value: a column of the row above, or one that repeats it."""
        connecting, self.connecting = self.connecting, False
        root, below = (self.written(w, node.value, level) for level in (_ROOT, _BELOW))
        self.connecting = connecting
        if node.operator == "CONNECT_BY_ROOT":
            return '"tree$".' + self._add("root", root, lambda above: above)
        nothing = f"CASE WHEN false THEN {root} END"
        if self.level == _ROOT:
            return nothing
        own = f"{_ABOVE}.{self._add('own', root, lambda _: below)}"
        if connecting:
            self.priors.append((root, below))
        return own if self.level == _BELOW else '"tree$".' + self._add("above", nothing, lambda _: own)

    def path(self, w: Writer, node: tree.Call) -> str:
        """SYS_CONNECT_BY_PATH(value, separator)"""
        value, separator = node.arguments
        root, below = (
            f"sys.concat({w.text(separator)}, ({self.written(w, value, level)})::text)" for level in (_ROOT, _BELOW)
        )
        return '"tree$".' + self._add("path", root, lambda above: f"sys.concat({above}, {below})")

    def condition(self, w: Writer, step: Node) -> str:
        """Of CONNECT BY."""
        self.connecting = True
        text = self.written(w, step, _BELOW)
        self.connecting = False
        return text


def packed(aliases: Iterable[str]) -> str:
    """The rows of all sources as one column each, so that they pass through a subquery; `unpacked` is the inverse."""
    return ", ".join(f'{quote(alias)} AS "row${number}"' for number, alias in enumerate(aliases))


def unpacked(inner: str, name: str, aliases: Iterable[str]) -> str:
    """FROM items that give the packed rows under their aliases again."""
    parts = [f'CROSS JOIN LATERAL (SELECT ({name}."row${number}").*) AS {quote(a)}' for number, a in enumerate(aliases)]
    return f"{inner} AS {name} {' '.join(parts)}"


def series(w: Writer, select: tree.Select) -> str:
    """CONNECT BY LEVEL <= n over DUAL: as many rows. Empty when it is something else."""
    hierarchy, step = w.scope.hierarchy, select.hierarchy.step if select.hierarchy else None
    if hierarchy is None or hierarchy.extras or not isinstance(step, tree.Compare) or step.operator not in ("<", "<="):
        return ""
    if step.left not in (tree.Word("LEVEL"), tree.Word("ROWNUM")) or not w.is_dual(select.sources):
        return ""
    top = f"({w.text(step.right)})::bigint" + (" - 1" if step.operator == "<" else "")
    leaf = f'CASE WHEN g = {top} THEN 1 ELSE 0 END::numeric AS "isleaf$"'
    columns = (
        f'\'X\'::varchar AS "dummy", g::numeric AS "level", 0::numeric AS "iscycle$", ARRAY[g] AS "order$", {leaf}'
    )
    return f'(SELECT {columns} FROM generate_series(1, greatest({top}, 1)) AS g) AS "tree$"'


def recursion(w: Writer, node: tree.Hierarchy, rows: str, joining: str, aliases: Iterable[str]) -> str:
    """What to select from instead of the sources. joining: conditions over several of them, each with AND behind it."""
    hierarchy = w.scope.hierarchy
    assert hierarchy is not None
    begin = "true" if node.begin is None else hierarchy.written(w, node.begin, _ROOT)
    condition = hierarchy.condition(w, node.step)
    if hierarchy.cycles and not node.nocycle:
        text = "NOCYCLE keyword is required with CONNECT_BY_ISCYCLE pseudocolumn"
        raise OraError(30930, text, node.start)
    order = order_by(w, node.siblings) if node.siblings else ""
    row, place = packed(aliases), f"row_number() OVER ({order})"
    roots = "".join(f", {root} AS {name}" for name, root, _ in hierarchy.extras)
    below = "".join(f", {text} AS {name}" for name, _, text in hierarchy.extras)
    seen = seen_below = "ARRAY[]::text[]"
    guard, met = "", "false"
    if hierarchy.priors:
        seen, this = (f"ROW({', '.join(texts)})::text" for texts in zip(*hierarchy.priors, strict=True))
        seen, seen_below, met = f"ARRAY[{seen}]", f"ARRAY[{this}]", f'({this} = ANY ({_ABOVE}."seen$"))'
        guard = f" AND NOT {met}" if node.nocycle else f" AND sys.no_loop({met})"
    head = f'SELECT {row}, 1::numeric AS "level", ARRAY[{place}] AS "order$", {seen} AS "seen$"{roots} FROM {rows}'
    step = (
        f'SELECT {row}, {_BELOW} AS "level", {_ABOVE}."order$" || {place} AS "order$", '
        f'{_ABOVE}."seen$" || {seen_below} AS "seen$"{below} FROM {rows} WHERE {joining}({condition}){guard}'
    )
    leaf = f'CASE WHEN lead({_ABOVE}."level") OVER (ORDER BY {_ABOVE}."order$") > {_ABOVE}."level" THEN 0 ELSE 1 END'
    cycle = f"CASE WHEN EXISTS (SELECT 1 FROM {rows} WHERE {joining}({condition}) AND {met}) THEN 1 ELSE 0 END"
    cycle = f', {cycle}::numeric AS "iscycle$"' if hierarchy.cycles else ""
    text = (
        f'(WITH RECURSIVE "tree$" AS ({head} WHERE {joining}({begin}) UNION ALL '
        f'SELECT x.* FROM "tree$" AS {_ABOVE} CROSS JOIN LATERAL ({step}) AS x) '
        f'SELECT {_ABOVE}.*, {leaf}::numeric AS "isleaf$"{cycle} FROM "tree$" AS {_ABOVE} ORDER BY {_ABOVE}."order$")'
    )
    return unpacked(text, '"tree$"', aliases)

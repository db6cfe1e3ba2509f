"""Whole queries: tree to PostgreSQL."""

from __future__ import annotations

from typing import TYPE_CHECKING

from standin.interface import OraError
from standin.sql import tree
from standin.sql.checking.sequences import check_sequences
from standin.sql.names import fold, literal, quote
from standin.sql.writing.aggregates import key
from standin.sql.writing.columns import output
from standin.sql.writing.literals import typed
from standin.sql.writing.scope import Scope
from standin.sql.writing.selects import select

if TYPE_CHECKING:
    from standin.sql.writing.writer import Writer, Writers

_SET = {"MINUS": "EXCEPT", "MINUS ALL": "EXCEPT ALL"}
_MANY_ROWS = 20


def query(w: Writer, node: tree.Query, combined: bool = False, untyped: bool = False) -> str:
    """[WITH …] block {set operator block} [ORDER BY] [OFFSET] [FETCH] [FOR UPDATE]"""
    outer, w.scope = w.scope, Scope(w.scope)
    try:
        factors = _with(w, node.factors) if node.factors else ""
        text = _body(w, node, combined, untyped)
        offset = f" OFFSET greatest({w.text(node.offset)}, 0)::bigint" if node.offset else ""
        fetch = _fetch(w, node, node.fetch, text) if node.fetch else ""
        lock = _lock(node, node.lock) if node.lock else ""
        if w.sequences:
            check_sequences(node)
        return factors + text + offset + fetch + lock
    finally:
        w.scope = outer


def _body(w: Writer, node: tree.Query, combined: bool, untyped: bool) -> str:
    body = node.body
    if isinstance(body, tree.Select):
        return select(w, body, node.order, combined, untyped)
    if isinstance(body, tree.Query):
        text = f"({query(w, body, combined, untyped)})"
    elif rows := _list_written_rows(w, body):
        text = _values(w, rows)
    else:
        text = _part(w, body.first, untyped)
        for operator, part in body.rest:
            text = f"{text} {_SET.get(operator, operator)} {_part(w, part, untyped)}"
            text = f"({text})" if part is not body.rest[-1][1] else text
    keys = [_position(w, item) for item in node.order]
    return f"{text} ORDER BY {', '.join(keys)}" if keys else text


def _list_written_rows(w: Writer, body: tree.Combined) -> list[list[tree.Item]]:
    """The rows of a long UNION ALL of values FROM DUAL, which PostgreSQL would plan in quadratic time; else none."""
    if len(body.rest) < _MANY_ROWS or any(operator != "UNION ALL" for operator, _part in body.rest):
        return []
    rows = []
    for part in (body.first, *(part for _operator, part in body.rest)):
        if not isinstance(part, tree.Select) or part != tree.Select(part.items, part.sources, start=part.start):
            return []
        items = [item for item in part.items if isinstance(item, tree.Item)]
        needs_row = any(_needs_row(inner) for item in items for inner in tree.walk(item))
        if needs_row or len(items) != len(part.items) or not w.is_dual(part.sources):
            return []
        rows.append(items)
    return rows if len(set(map(len, rows))) == 1 else []


def _needs_row(node: tree.Node) -> bool:
    if isinstance(node, tree.Name):
        return node.path[-1] in ("DUMMY", "ROWID", "NEXTVAL", "CURRVAL")
    return isinstance(node, tree.Aggregate | tree.Query) or (isinstance(node, tree.Word) and node.word == "ROWNUM")


def _values(w: Writer, rows: list[list[tree.Item]]) -> str:
    values = ", ".join(f"({', '.join(typed(w, item.value) for item in row)})" for row in rows)
    names = ", ".join(f"column{number} AS {quote(fold(item.name))}" for number, item in enumerate(rows[0], 1))
    return f'SELECT {names} FROM (VALUES {values}) AS "rows$"'


def _part(w: Writer, part: tree.Select | tree.Query, untyped: bool) -> str:
    """One of the queries between which set operators stand."""
    if isinstance(part, tree.Select):
        return query(w, tree.Query(part), True, untyped)
    return f"({query(w, part, True, untyped)})"


def _position(w: Writer, item: tree.Key) -> str:
    """Behind set operators a sort key is the number of a column or its name."""
    if isinstance(item.value, tree.Number):
        return key(w, item, item.value.text)
    if not isinstance(item.value, tree.Name):
        raise OraError(1785, "ORDER BY item must be the number of a SELECT-list expression", item.start)
    return key(w, item)


def _fetch(w: Writer, node: tree.Query, fetch: tree.Fetch, text: str) -> str:
    count = w.text(fetch.count)
    if fetch.percent:
        count = f'(SELECT ceil(count(*) * ({count}) / 100.0) FROM ({text}) AS "all$")'
    ties = "WITH TIES" if fetch.ties and node.order else "ONLY"  # without an order nothing ties
    return f" FETCH FIRST (greatest({count}, 0)::bigint) ROWS {ties}"


def _condenses(node: tree.Query) -> bool:
    """Whether a row of the result may stand for several."""
    body = node.body
    if not isinstance(body, tree.Select):
        return isinstance(body, tree.Combined) or _condenses(body)
    inside = (inner for item in body.items for inner in tree.walk(item))
    return body.distinct or bool(body.groups) or any(isinstance(one, tree.Aggregate) and not one.over for one in inside)


def _lock(node: tree.Query, lock: tree.Lock) -> str:
    if _condenses(node):
        raise OraError(1786, "FOR UPDATE of this query expression is not allowed", lock.start)
    inner = [one.query for one in tree.walk(node.body) if isinstance(one, tree.Derived) and not lock.columns]
    if any(one.fetch or one.offset or _condenses(one) for one in (node, *inner)):
        raise OraError(2014, "cannot select FOR UPDATE from view with DISTINCT, GROUP BY, etc.", lock.start)
    tables = sorted({".".join(quote(fold(name)) for name in path[:-1]) for path in lock.columns if len(path) > 1})
    of = f" OF {', '.join(tables)}" if tables else ""
    return f" FOR NO KEY UPDATE{of}" + (f" {lock.wait}" if lock.wait in ("NOWAIT", "SKIP LOCKED") else "")


# ---- WITH
def _with(w: Writer, factors: tuple[tree.Factor, ...]) -> str:
    recursive = [bool(factor.columns) and _names_itself(factor) for factor in factors]
    texts = [_factor(w, factor, again) for factor, again in zip(factors, recursive, strict=True)]
    plain = not any(again and not (f.search or f.cycle) for f, again in zip(factors, recursive, strict=True))
    return f"WITH {'' if plain else 'RECURSIVE '}{', '.join(texts)} "


def _names_itself(factor: tree.Factor) -> bool:
    nodes = tree.walk(factor.query, into_queries=True)
    return any(isinstance(node, tree.Table) and node.path == (factor.name,) for node in nodes)


def _factor(w: Writer, factor: tree.Factor, recursive: bool) -> str:
    plain = fold(factor.name)
    if factor.columns:
        w.names.factored[plain] = tuple(map(fold, factor.columns))
    body = query(w, factor.query, untyped=recursive)
    if not factor.columns:
        w.names.factored[plain] = output(w, factor.query)
    columns = f" ({', '.join(quote(fold(name)) for name in factor.columns)})" if factor.columns else ""
    if factor.search or factor.cycle:
        return f"{quote(plain)} AS ({_searched(factor, f'{quote(plain)}{columns} AS ({body})')})"
    return f"{quote(plain)}{columns} AS ({body})"


def _searched(factor: tree.Factor, inner: str) -> str:
    """The query whose rows are numbered in the order of SEARCH and marked by CYCLE."""
    outputs = [quote(fold(name)) for name in factor.columns]
    if search := factor.search:
        outputs.append(f'row_number() OVER (ORDER BY "search$")::numeric AS {quote(fold(search.name))}')
        by = ", ".join(quote(fold(name)) for name in search.columns)
        inner += f' SEARCH {search.word} FIRST BY {by} SET "search$"'
    if cycle := factor.cycle:
        mark, by = quote(fold(cycle.name)), ", ".join(quote(fold(name)) for name in cycle.columns)
        outputs.append(mark)
        inner += f' CYCLE {by} SET {mark} TO {literal(cycle.on)} DEFAULT {literal(cycle.off)} USING "path$"'
    return f"WITH RECURSIVE {inner} SELECT {', '.join(outputs)} FROM {quote(fold(factor.name))}"


def _subquery(w: Writer, node: tree.Query) -> str:
    text = query(w, node)
    if w.sequences:
        check_sequences(node, nested=True)
    return f"({text})"


def _grouping(w: Writer, node: tree.Grouping) -> str:
    text = f"({', '.join(map(w.text, node.items))})"
    return f"{node.word} {text}" if node.word else text


WRITERS: Writers = {
    tree.Query: _subquery,
    tree.Grouping: _grouping,
}

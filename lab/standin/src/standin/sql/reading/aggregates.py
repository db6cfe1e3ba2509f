"""Aggregates and analytic functions, ORDER BY and windows: text to tree."""

from __future__ import annotations

from typing import TYPE_CHECKING

from standin.sql import functions, tree
from standin.sql.refusal import refuse
from standin.sql.tokens import TokenKind
from standin.sql.tree import Keys, Node

if TYPE_CHECKING:
    from standin.sql.reading.expressions import Expressions

AGGREGATES = functions.AGGREGATES | functions.COUNTING | functions.POSITIONAL | functions.SPECIAL_AGGREGATES
_BEGINNINGS = frozenset({"PARTITION", "ORDER", "ROWS", "RANGE", "GROUPS"})
_ORDERED = frozenset({"CUME_DIST", "DENSE_RANK", "LAG", "LEAD", "NTILE", "PERCENT_RANK", "RANK", "ROW_NUMBER"})
_EXCLUDED = ("CURRENT ROW", "GROUP", "TIES", "NO OTHERS")


def read_aggregate(reader: Expressions, name: str, start: int) -> Node:
    """([DISTINCT] …) [IGNORE NULLS] [KEEP …] [WITHIN GROUP …] [OVER …]; the cursor is at the left parenthesis."""
    reader.expect_op("(")
    distinct = reader.accept("DISTINCT") or reader.accept("UNIQUE")
    reader.accept("ALL")
    arguments: list[Node] = []
    order: Keys = ()
    ignoring, overflow = False, None
    while not reader.accept_op(")"):
        if arguments:
            reader.expect_op(",")
        token = reader.token
        arguments.append(tree.Star(start=token.start) if reader.accept_op("*") else reader.value())
        ignoring = _ignores_nulls(reader) or ignoring
        overflow = _overflow(reader) if reader.accept("ON", "OVERFLOW") else overflow
        order = order_by(reader) if reader.at_word("ORDER") else order
    ignoring = _ignores_nulls(reader) or ignoring
    if name == "NTH_VALUE" and reader.accept("FROM"):
        if reader.accept("LAST"):
            refuse("NTH_VALUE … FROM LAST", reader.token.start)
        reader.expect("FIRST")
        ignoring = _ignores_nulls(reader) or ignoring
    keep, last = _keep(reader) if reader.accept("KEEP") else ((), False)
    within = _within(reader) if reader.accept("WITHIN", "GROUP") else ()
    over = read_over(reader) if reader.accept("OVER") else None
    if name in _ORDERED and over and not (over.order or over.base):
        raise reader.error(30485, "missing ORDER BY expression in the window specification")
    return tree.Aggregate(
        name, tuple(arguments), distinct, ignoring, order, overflow, keep, last, within, over, start=start
    )


def _ignores_nulls(reader: Expressions) -> bool:
    return not reader.accept("RESPECT", "NULLS") and reader.accept("IGNORE", "NULLS")


def _overflow(reader: Expressions) -> tree.Overflow | None:
    """ERROR | TRUNCATE ['…'] [WITH[OUT] COUNT]"""
    start = reader.token.start
    if reader.accept("ERROR"):
        return None
    reader.expect("TRUNCATE")
    mark = reader.value() if reader.token.kind is TokenKind.STRING else None
    counted = not reader.accept("WITHOUT", "COUNT")
    if counted:
        reader.accept("WITH", "COUNT")
    return tree.Overflow(mark, counted, start=start)


def _keep(reader: Expressions) -> tuple[Keys, bool]:
    """(DENSE_RANK FIRST | LAST ORDER BY …): the order, and whether its last rows are meant"""
    reader.expect_op("(")
    reader.expect("DENSE_RANK")
    if not reader.at_any({"FIRST", "LAST"}):
        raise reader.error(2000, "missing FIRST or LAST keyword")
    last = reader.next().value == "LAST"
    keys = order_by(reader)
    reader.expect_op(")")
    return keys, last


def _within(reader: Expressions) -> Keys:
    return reader.enclosed(lambda: order_by(reader))


def order_by(reader: Expressions) -> Keys:
    """ORDER BY key, …"""
    reader.expect("ORDER")
    if reader.at_word("SIBLINGS"):
        refuse("ORDER SIBLINGS BY without CONNECT BY", reader.token.start)
    return sort_keys(reader)


def sort_keys(reader: Expressions) -> Keys:
    """BY key, …"""
    reader.expect("BY")
    return reader.listed(lambda: _key(reader))


def _key(reader: Expressions) -> tree.Key:
    start = reader.token.start
    value = reader.condition()
    down = reader.accept("DESC")
    if not down:
        reader.accept("ASC")
    nulls = ""
    if reader.accept("NULLS"):
        if not reader.at_any({"FIRST", "LAST"}):
            raise reader.error(30080, "NULLS clause is not followed by FIRST or LAST")
        nulls = reader.next().value
    return tree.Key(value, down, nulls, start=start)


# ---- windows
def read_over(reader: Expressions) -> tree.WindowSpecification:
    """Behind OVER: a window or the name of one."""
    start = reader.token.start
    return read_window(reader) if reader.at_op("(") else tree.WindowSpecification(reader.word(), start=start)


def read_window(reader: Expressions) -> tree.WindowSpecification:
    """([name] [PARTITION BY …] [ORDER BY …] [frame])"""
    start = reader.token.start
    reader.expect_op("(")
    named = reader.token.kind in (TokenKind.WORD, TokenKind.QUOTED) and not reader.at_any(_BEGINNINGS)
    base = reader.word() if named else ""
    partition = reader.listed(reader.value) if reader.accept("PARTITION", "BY") else ()
    order = order_by(reader) if reader.at_word("ORDER") else ()
    frame = _frame(reader) if reader.at_any({"ROWS", "RANGE", "GROUPS"}) else None
    reader.expect_op(")")
    return tree.WindowSpecification(base, partition, order, frame, start=start)


def _frame(reader: Expressions) -> tree.Frame:
    unit = reader.next()
    between = reader.accept("BETWEEN")
    low, high = _bound(reader), None
    if between:
        reader.expect("AND")
        high = _bound(reader)
    excluded = ""
    if reader.accept("EXCLUDE"):
        excluded = next((words for words in _EXCLUDED if reader.accept(*words.split())), "")
        if not excluded:
            refuse(f"EXCLUDE {reader.token.value}", reader.token.start)
    return tree.Frame(unit.value, low, high, excluded, start=unit.start)


def _bound(reader: Expressions) -> tree.Bound:
    start = reader.token.start
    if reader.accept("CURRENT", "ROW"):
        return tree.Bound("CURRENT ROW", start=start)
    distance = None if reader.accept("UNBOUNDED") else reader.value()
    if not reader.at_any({"PRECEDING", "FOLLOWING"}):
        raise reader.error(905, "missing keyword")
    return tree.Bound(reader.next().value, distance, start=start)

"""Aggregates and analytic functions: tree to PostgreSQL."""

from __future__ import annotations

from collections.abc import Callable
from typing import TYPE_CHECKING

from standin.interface import OraError
from standin.sql import tree
from standin.sql.checking.arguments import check_arguments
from standin.sql.checking.lobs import refuse_lobs
from standin.sql.functions import COUNTING, POSITIONAL
from standin.sql.names import fold, quote
from standin.sql.refusal import refuse
from standin.sql.tree import Aggregate, Key, Keys

if TYPE_CHECKING:
    from standin.sql.writing.writer import Writer, Writers

_TIDIED = frozenset({"AVG"})
_SCALAR = frozenset({"SUM", "AVG", "COUNT", "STDDEV", "VARIANCE", "MIN", "MAX"})
_NO_DIGITS = "0." + "0" * 40  # PostgreSQL divides to as many digits as its operands have


def aggregate(w: Writer, node: Aggregate) -> str:
    """An aggregate inside another one becomes a column of a grouped subquery, which the outer one sees."""
    check_arguments(node.name, len(node.arguments), node.start)
    if node.name in POSITIONAL:
        return _positional(w, node)
    depth, titles = w.scope.depth, w.scope.titles
    w.scope.depth, w.scope.titles = depth + (node.over is None), {}
    arguments = list(map(w.text, node.arguments))
    w.scope.depth, w.scope.titles = depth, titles
    special = _SPECIAL.get(node.name)
    if node.ignoring and special is None:
        refuse(f"IGNORE NULLS of {node.name}", node.start)
    if special is not None:
        text = special(w, node, arguments)
    elif node.keep:
        text = _keep(w, node, arguments)
    else:
        text = _within(w, node, arguments) if node.within else _plain(w, node, arguments)
    return w.scope.inner_column(text) if w.scope.depth else text


def _plain(w: Writer, node: Aggregate, arguments: list[str]) -> str:
    name, function = node.name, node.name.lower()
    if name in ("MIN", "MAX"):
        refuse_lobs(w.names, w.scope.sources, *node.arguments)
    distinct = "DISTINCT " if node.distinct else ""
    if name == "APPROX_COUNT_DISTINCT":
        function, distinct = "count", "DISTINCT "
    elif name in _TIDIED:
        arguments = [f"({arguments[0]}) + {_NO_DIGITS}"]
    elif name == "NTILE":
        arguments = [f"({arguments[0]})::int"]
    text = f"{function}({distinct}{', '.join(arguments)}){_rows(w, node)}"
    if name in COUNTING or name == "APPROX_COUNT_DISTINCT":
        return f"({text})::numeric"
    return f"sys.tidy({text})" if name in _TIDIED else text


def _rows(w: Writer, node: Aggregate) -> str:
    """Of which rows: FILTER and OVER"""
    kept = "" if node.rows is None else f" FILTER (WHERE {w.text(node.rows)})"
    return kept + ("" if node.over is None else f" OVER ({window(w, node.over)})")


# ---- functions that pick a row of the window
def _positional(w: Writer, node: Aggregate) -> str:
    if node.over is None:
        raise OraError(30484, "missing window specification for this function", node.start)
    over = window(w, node.over)
    value, *rest = map(w.text, node.arguments)
    if not node.ignoring:
        extra = "".join(f", ({item})::int" if place == 0 else f", {item}" for place, item in enumerate(rest))
        return f"{node.name.lower()}({value}{extra}) OVER ({over})"
    if node.name in ("FIRST_VALUE", "LAST_VALUE"):
        return f"sys.{node.name.lower()}_present({value}) OVER ({over})"
    if node.name == "NTH_VALUE":
        return f"((array_agg({value}) FILTER (WHERE ({value}) IS NOT NULL) OVER ({over}))[({rest[0]})::int])"
    return _distant(node.name, value, rest, over)


def _distant(name: str, value: str, rest: list[str], over: str) -> str:
    """LAG and LEAD IGNORE NULLS: of the values before or behind that are not null, the n-th from here."""
    frame = "UNBOUNDED PRECEDING AND 1 PRECEDING" if name == "LAG" else "1 FOLLOWING AND UNBOUNDED FOLLOWING"
    rows = f"array_agg({value}) FILTER (WHERE ({value}) IS NOT NULL) OVER ({over} ROWS BETWEEN {frame})"
    distance = f"({rest[0]})::int" if rest else "1"
    place = f"array_length({rows}, 1) + 1 - {distance}" if name == "LAG" else distance
    text = f"(({rows})[{place}])"
    return f"CASE WHEN array_length({rows}, 1) >= {distance} THEN {text} ELSE {rest[1]} END" if rest[1:] else text


# ---- the rows of an order
def _keep(w: Writer, node: Aggregate, arguments: list[str]) -> str:
    """agg(x) KEEP (DENSE_RANK FIRST | LAST ORDER BY …) [OVER (PARTITION BY …)]"""
    if node.name not in _SCALAR:
        refuse(f"KEEP (DENSE_RANK …) of {node.name}", node.start)
    value = "1" if arguments == ["*"] else arguments[0]
    keys = tuple(map(_turned, node.keep)) if node.last else node.keep
    return f"sys.{node.name.lower()}_of(sys.kept(array_agg({value}){_rows(w, node)}, {_sorted(w, node, keys)}))"


def _turned(key: Key) -> Key:
    """The other way round."""
    return Key(key.value, not key.down, "LAST" if key.nulls_first else "FIRST")


def _sorted(w: Writer, node: Aggregate, keys: Keys) -> str:
    """The sort keys of the rows that array_agg takes together, for sys.kept and sys.ordered."""
    places = f"array_agg(jsonb_build_array({', '.join(w.text(key.value) for key in keys)})){_rows(w, node)}"
    down = ", ".join(str(key.down).lower() for key in keys)
    nulls = ", ".join(str(key.nulls_first).lower() for key in keys)
    return f"{places}, ARRAY[{down}], ARRAY[{nulls}]"


def _within(w: Writer, node: Aggregate, arguments: list[str]) -> str:
    """RANK(5) WITHIN GROUP (ORDER BY …): where the row would stand."""
    if node.over is not None:
        refuse(f"{node.name} … WITHIN GROUP … OVER", node.start)
    text = f"{node.name.lower()}({', '.join(arguments)}) WITHIN GROUP ({order_by(w, node.within)})"
    return f"({text}{_rows(w, node)})::numeric"


def key(w: Writer, node: Key, text: str = "") -> str:
    """A sort key; NULLs have the same default place in both worlds. text: of its value, if it is another."""
    direction = " DESC" if node.down else ""
    return (text or w.text(node.value)) + direction + (f" NULLS {node.nulls}" if node.nulls else "")


def order_by(w: Writer, keys: Keys) -> str:
    return "ORDER BY " + ", ".join(key(w, item) for item in keys)


# ---- functions with rules of their own
def _ratio(w: Writer, node: Aggregate, arguments: list[str]) -> str:
    return f"sys.div({arguments[0]}, sum({arguments[0]}){_rows(w, node)})"


def _mode(w: Writer, node: Aggregate, arguments: list[str]) -> str:
    return f"mode() WITHIN GROUP (ORDER BY {arguments[0]}){_rows(w, node)}"


def _median(w: Writer, node: Aggregate, arguments: list[str]) -> str:
    return f"sys.percentile_cont_of(0.5, array_agg(({arguments[0]})){_rows(w, node)}, false)"


def _percentile(w: Writer, node: Aggregate, arguments: list[str]) -> str:
    if not node.within:
        raise OraError(905, "missing WITHIN GROUP keyword", node.start)
    order = node.within[0]
    rows = f"array_agg({w.text(order.value)}){_rows(w, node)}"
    return f"sys.{node.name.lower()}_of({arguments[0]}, {rows}, {str(order.down).lower()})"


def _collect(w: Writer, node: Aggregate, arguments: list[str]) -> str:
    """XMLAGG, and COLLECT as the argument of CAST … AS a collection type."""
    function = "xmlagg" if node.name == "XMLAGG" else "array_agg"
    order = f" {order_by(w, node.order)}" if node.order else ""
    return f"{function}({'DISTINCT ' if node.distinct else ''}{arguments[0]}{order}){_rows(w, node)}"


def _listagg(w: Writer, node: Aggregate, arguments: list[str]) -> str:
    item = f"sys.to_char({arguments[0]})"
    separator = f"coalesce({arguments[1]}, '')" if arguments[1:] else "''"
    if not (node.distinct or node.over or node.overflow):
        order = f" {order_by(w, node.within)}" if node.within else ""
        return f"sys.fits(string_agg({item}, {separator}{order}){_rows(w, node)})"
    if node.within:
        places = _sorted(w, node, node.within)
    else:
        places = f"array_agg(jsonb_build_array(NULL::text)){_rows(w, node)}, ARRAY[false], ARRAY[false]"
    overflow = ""
    if node.overflow is not None:
        mark = "'...'" if node.overflow.mark is None else w.text(node.overflow.mark)
        overflow = f", {mark}, {str(node.overflow.counted).lower()}"
    rows = f"array_agg({item}){_rows(w, node)}, {places}"
    return f"sys.listagg_of({rows}, {separator}, {str(node.distinct).lower()}{overflow})"


_SPECIAL: dict[str, Callable[[Writer, Aggregate, list[str]], str]] = {
    "COLLECT": _collect,
    "LISTAGG": _listagg,
    "MEDIAN": _median,
    "PERCENTILE_CONT": _percentile,
    "PERCENTILE_DISC": _percentile,
    "RATIO_TO_REPORT": _ratio,
    "STATS_MODE": _mode,
    "XMLAGG": _collect,
}


# ---- windows
def window(w: Writer, node: tree.WindowSpecification) -> str:
    """What stands in the parentheses of OVER."""
    parts = [quote(fold(node.base))] if node.base else []
    if node.partition:
        parts.append(f"PARTITION BY {', '.join(map(w.text, node.partition))}")
    if node.order:
        parts.append(order_by(w, node.order))
    if node.frame is not None:
        parts.append(_frame(w, node.frame))
    return " ".join(parts)


def _frame(w: Writer, node: tree.Frame) -> str:
    text = _bound(w, node.low, node.unit)
    if node.high is not None:
        text = f"BETWEEN {text} AND {_bound(w, node.high, node.unit)}"
    return f"{node.unit} {text}" + (f" EXCLUDE {node.excluded}" if node.excluded else "")


def _bound(w: Writer, node: tree.Bound, unit: str) -> str:
    if node.word == "CURRENT ROW":
        return node.word
    distance = "UNBOUNDED" if node.distance is None else w.text(node.distance)
    if node.distance is not None and unit != "RANGE":
        distance = f"({distance})::bigint"
    return f"{distance} {node.word}"


WRITERS: Writers = {tree.Aggregate: lambda w, node: w.aggregate_text(node), tree.Star: lambda w, node: "*"}

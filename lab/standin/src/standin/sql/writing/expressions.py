"""Values and conditions: tree to PostgreSQL. What PostgreSQL computes otherwise than Oracle is a function of sys."""

from __future__ import annotations

from typing import TYPE_CHECKING

from standin.interface import OraError
from standin.sql import tree
from standin.sql.checking.lobs import refuse_lobs
from standin.sql.functions import CLOCKS, PSEUDO
from standin.sql.locking import is_rowid
from standin.sql.names import fold, literal, quote
from standin.sql.refusal import refuse
from standin.sql.writing.cursors import cursor_query
from standin.sql.writing.literals import is_null, typed

if TYPE_CHECKING:
    from standin.sql.writing.writer import Writer, Writers

_FUNCTIONS = {"||": "sys.concat", "/": "sys.div", "**": "sys.power"}
_MULTISETS = {
    f"MULTISET {word}{distinct}": f"sys.multiset_{word.lower()}"
    for word in ("UNION", "INTERSECT", "EXCEPT")
    for distinct in ("", " DISTINCT")
}
_NATIVE_DIGITS = 6


def _number(w: Writer, node: tree.Number) -> str:
    text = node.text
    if text[-1] in "fF":
        return f"{text[:-1]}::float4"
    return f"{text[:-1]}::float8" if text[-1] in "dD" else f"{text}::numeric"


def _text(w: Writer, node: tree.StringLiteral) -> str:
    return literal(node.value) if node.value else "NULL"


def _moment(w: Writer, node: tree.Moment) -> str:
    text = node.text
    if node.word == "DATE":
        return f"{literal(text)}::sys.oradate"
    if len(text) > 19 and (text[-6] in "+-" or not text[-1].isdigit()):
        return f"sys.read_zoned({literal(text)})"
    nine = len(text.partition(".")[2]) > _NATIVE_DIGITS
    return f"sys.read_nine({literal(text)})" if nine else f"{literal(text)}::timestamp"


def _interval(w: Writer, node: tree.Interval) -> str:
    if node.units[0] not in ("YEAR", "MONTH"):
        return f"interval {literal(node.text)} {' TO '.join(node.units)}"
    body = f"0-{node.text}" if node.units == ("MONTH",) else node.text
    return f"sys.to_yminterval({literal(body if '-' in body else body + '-0')})"


def _word(w: Writer, node: tree.Word) -> str:
    if node.word in CLOCKS and w.in_program and not (w.changes or w.asks):
        return PSEUDO[node.word].replace("()", "(clock_timestamp())")
    if node.word in PSEUDO:
        return PSEUDO[node.word]
    if node.word == "ROWNUM":
        if w.scope.clause:
            refuse(f"ROWNUM in {w.scope.clause}", node.start)
        return "(row_number() OVER ())::numeric"
    if w.scope.hierarchy is None:  # a column that has this name
        return w.name_text(tree.Name((node.word,), start=node.start))
    return w.scope.hierarchy.word(node.word)


def _group(w: Writer, node: tree.Group) -> str:
    return f"({', '.join(map(w.text, node.items))})"


def _unary(w: Writer, node: tree.Unary) -> str:
    if node.operator in ("NOT", "EXISTS"):
        return f"{node.operator} {w.text(node.value)}"
    if node.operator in ("+", "-"):
        return "NULL::numeric" if is_null(node.value) else f"({node.operator} {w.text(node.value)})"
    if isinstance(node.value, tree.Query):
        return cursor_query(w, node.value)
    if w.scope.hierarchy is None:
        raise OraError(976, "Specified pseudocolumn or operator is not allowed here.", node.start)
    return w.scope.hierarchy.operator(w, node)


def _chain(w: Writer, node: tree.Chain) -> str:
    text = w.text(node.first)
    for operator, value in node.rest:
        right = w.text(value)
        if operator in _FUNCTIONS:
            text = f"{_FUNCTIONS[operator]}({text}, {right})"
        elif operator in _MULTISETS:
            text = f"{_MULTISETS[operator]}({text}, {right}, {str(operator.endswith('DISTINCT')).lower()})"
        elif operator in ("+", "-", "*"):
            text = f"{text} {operator} {right}"
        else:
            refuse(operator, node.start)
    return text


def _case(w: Writer, node: tree.Case) -> str:
    refuse_lobs(w.names, w.scope.sources, node.subject)
    out = ["CASE"] if node.subject is None else ["CASE", w.text(node.subject)]
    out += [f"WHEN {w.text(condition)} THEN {typed(w, result)}" for condition, result in node.branches]
    if node.otherwise is not None:
        out.append(f"ELSE {typed(w, node.otherwise)}")
    return " ".join([*out, "END"])


def _at_zone(w: Writer, node: tree.AtZone) -> str:
    zone = "current_setting('timezone')" if node.zone is None else f"({w.text(node.zone)})::text"
    return f"sys.at_zone({w.text(node.value)}, {zone})"


# ---- conditions
def _logic(w: Writer, node: tree.Logic) -> str:
    return f" {node.operator} ".join(map(w.text, node.parts))


def _compare(w: Writer, node: tree.Compare) -> str:
    refuse_lobs(w.names, w.scope.sources, node.left, node.right)
    if node.operator == "=" and not node.quantifier and is_rowid(node.left) != is_rowid(node.right):
        return _equals_rowid(w, *((node.left, node.right) if is_rowid(node.left) else (node.right, node.left)))
    left = w.text(node.left)
    if not node.quantifier:
        return f"{left} {node.operator} {w.text(node.right)}"
    choices = w.text(node.right)
    if isinstance(node.right, tree.Group):
        choices = f"(ARRAY[{', '.join(map(w.text, node.right.items))}])"
    return f"{left} {node.operator} {node.quantifier} {choices}"


def _equals_rowid(w: Writer, rowid: tree.Node, value: tree.Node) -> str:
    """Compare ROWID so that a saved value still finds its row after an UPDATE. A join stays a plain comparison."""
    scope, address = w.scope, w.text(rowid)
    tables, unqualified = scope.tables, scope.unqualified
    scope.tables, scope.unqualified = set(), False
    text = w.text(value)
    is_join = scope.unqualified or any(map(scope.is_alias, scope.tables)) or isinstance(value, tree.Query)
    scope.tables, scope.unqualified = scope.tables | tables, scope.unqualified or unqualified
    if is_join:
        return f"{address} = {text}"
    return f"{address}::text = ANY ((SELECT sys.rowid_versions(({text})::text))::text[])"


def _is(w: Writer, node: tree.Is) -> str:
    value, negated = w.text(node.value), "NOT " if node.negated else ""
    match node.what:
        case "NULL":
            return f"{value} IS {negated}NULL"
        case "EMPTY":
            return f"({negated}sys.is_empty({value}))"
        case "JSON":
            return f"{negated}sys.is_json({value})"
        case "JSON FORMAT OSON":
            return f"{negated}sys.is_oson({value})"
    refuse(f"IS {node.what}", node.start)


def _in(w: Writer, node: tree.In) -> str:
    refuse_lobs(w.names, w.scope.sources, node.value, node.choices)
    value, choices = w.text(node.value), w.text(node.choices)
    if not isinstance(node.choices, tree.Group | tree.Query):
        choices = f"({choices})"
    return f"{value} {'NOT ' if node.negated else ''}IN {choices}"


def _like(w: Writer, node: tree.Like) -> str:
    escape = "''" if node.escape is None else w.text(node.escape)
    return f"{w.text(node.value)} {'NOT ' if node.negated else ''}LIKE {w.text(node.pattern)} ESCAPE {escape}"


def _between(w: Writer, node: tree.Between) -> str:
    refuse_lobs(w.names, w.scope.sources, node.value, node.low, node.high)
    negated = "NOT " if node.negated else ""
    return f"{w.text(node.value)} {negated}BETWEEN {w.text(node.low)} AND {w.text(node.high)}"


def _member(w: Writer, node: tree.Member) -> str:
    value, negated = w.text(node.value), "NOT " if node.negated else ""
    if node.word == "MEMBER":
        return f"({negated}sys.member_of(({value})::text, {w.text(node.collection)}))"
    return f"({negated}sys.submultiset_of({value}, {w.text(node.collection)}))"


def _named(w: Writer, node: tree.Named) -> str:
    return f"{quote(fold(node.name))} => {w.text(node.value)}"


WRITERS: Writers = {
    tree.Number: _number,
    tree.StringLiteral: _text,
    tree.Moment: _moment,
    tree.Interval: _interval,
    tree.Bind: lambda w, node: w.bind_text(node),
    tree.Word: _word,
    tree.Name: lambda w, node: w.name_text(node),
    tree.Group: _group,
    tree.Unary: _unary,
    tree.Chain: _chain,
    tree.Case: _case,
    tree.AtZone: _at_zone,
    tree.Logic: _logic,
    tree.Compare: _compare,
    tree.Is: _is,
    tree.In: _in,
    tree.Like: _like,
    tree.Between: _between,
    tree.Member: _member,
    tree.Named: _named,
}

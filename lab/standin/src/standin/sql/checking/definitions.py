"""Oracle's rules for definitions that need no look at the database."""

from __future__ import annotations

from collections.abc import Callable, Iterable
from typing import Any

from standin.interface import OraError
from standin.sql import tree
from standin.sql.definitions import (
    Action,
    Altered,
    ColumnDefinition,
    Constraint,
    CreateTable,
    Definition,
    Identity,
    Index,
    Sequence,
    View,
)
from standin.sql.functions import CLOCKS
from standin.sql.refusal import refuse
from standin.sql.tree import Node

_LONGEST = {"CHAR": 2000, "CHARACTER": 2000, "NCHAR": 1000, "NVARCHAR2": 2000, "RAW": 2000, "VARCHAR": 4000}
_LONGEST["VARCHAR2"] = 4000


def check_definition(node: Definition) -> None:
    """Raises Oracle's error at what breaks a rule."""
    for inner in tree.walk(node):
        if (rule := _RULES.get(type(inner))) is not None:
            rule(inner)
        if isinstance(inner, Constraint) and inner.rule in ("PRIMARY KEY", "UNIQUE") and inner.name == node.path[-1]:
            refuse("a key with the name of its table", inner.start)


def _column(node: ColumnDefinition) -> None:
    for inner in (inner for rule in node.constraints if rule.condition for inner in tree.walk(rule.condition)):
        if isinstance(inner, tree.Name) and inner.path[-1] != node.name:
            raise OraError(2438, "Column check constraint cannot reference other columns", inner.start)
    if node.type is None:
        return
    word, size = node.type.words[0], (*node.type.sizes, "")[0]
    if word == "BOOLEAN":
        raise OraError(902, "invalid datatype", node.type.start)
    if word in ("NVARCHAR2", "RAW", "VARCHAR", "VARCHAR2") and not size:
        raise OraError(906, "missing left parenthesis", node.type.start)
    if word == "NUMBER" and size.isdecimal() and not 1 <= int(size) <= 38:
        raise OraError(1727, "numeric precision specifier is out of range (1 to 38)", node.type.start)
    if word == "NUMBER" and any(not -84 <= int(scale) <= 127 for scale in node.type.sizes[1:]):
        raise OraError(1728, "numeric scale specifier is out of range (-84 to 127)", node.type.start)
    if word in _LONGEST and size == "0":
        raise OraError(1723, "zero-length columns are not allowed", node.type.start)
    if word in _LONGEST and size.isdecimal() and int(size) > _LONGEST[word]:
        raise OraError(910, "specified length too long for its datatype", node.type.start)


def _table(node: CreateTable) -> None:
    columns = [element for element in node.elements if isinstance(element, ColumnDefinition)]
    if sum(column.type is not None and column.type.words[0] == "LONG" for column in columns) > 1:
        raise OraError(1754, "a table may contain only one column of type LONG", node.start)
    if node.query is None:
        _require_types(columns)
    else:
        _titles(node.query, len(columns))
        for item in _items(node.query) if isinstance(node.query.body, tree.Select) else ():
            if isinstance(item, tree.Item) and item.value in (tree.Word("NULL"), tree.StringLiteral("")):
                raise OraError(1723, "zero-length columns are not allowed", item.start)
    for column in columns:
        if column.type is not None and node.query is not None:
            raise OraError(1773, "may not specify column datatypes in this CREATE TABLE", column.start)


def _altered(node: Altered) -> None:
    _require_types([change for change in node.changes if isinstance(change, ColumnDefinition)])


def _require_types(columns: Iterable[ColumnDefinition]) -> None:
    """A column that is worked out, or refers to another, may have its type from there."""
    for column in columns:
        refers = any(constraint.target for constraint in column.constraints)
        if column.type is None and column.virtual is None and not refers:
            raise OraError(2263, "need to specify the datatype for this column", column.start)


def _constraint(node: Constraint) -> None:
    for inner in tree.walk(node.condition) if node.condition else ():
        if isinstance(inner, tree.Word) and inner.word in CLOCKS | {"UID", "USER"}:
            raise OraError(2436, "date or system variable wrongly specified in CHECK constraint", inner.start)


def _index(node: Index) -> None:
    if len(set(node.keys)) < len(node.keys):
        raise OraError(957, "duplicate column name", node.start)


def _items(query: tree.Query) -> tuple[tree.Item | tree.Star, ...]:
    body: tree.Select | tree.Combined | tree.Query = query
    while not isinstance(body, tree.Select):
        body = body.first if isinstance(body, tree.Combined) else body.body
    return body.items


def _titles(query: tree.Query, listed: int) -> None:
    """The columns that a query gives to a table or view have names: their own, or so many that are listed."""
    items = _items(query)
    if listed not in (0, len(items)) and not any(isinstance(item, tree.Star) for item in items):
        raise OraError(1730, "invalid number of column names specified", query.start)
    for item in () if listed else items:
        if isinstance(item, tree.Item) and not (item.alias or isinstance(item.value, tree.Name | tree.Word)):
            raise OraError(998, "must name this expression with a column alias", item.start)


def _numbers(node: Sequence | Identity) -> None:
    options = dict(node.options)
    if isinstance(node, Sequence) and node.verb == "ALTER" and "START WITH" in options:
        raise OraError(2283, "cannot alter starting sequence number", node.start)
    if options.get("CACHE") in (0, 1):
        raise OraError(4010, "the number of values to CACHE must be greater than 1", node.start)


def _action(node: Action) -> None:
    if node.verb == "PURGE" and node.kind in ("INDEX", "TABLE"):
        raise OraError(38307, "object not in RECYCLE BIN", node.start)
    if node.verb == "PURGE" and not node.kind and node.path not in (("RECYCLEBIN",), ("DBA_RECYCLEBIN",)):
        raise OraError(38302, "invalid PURGE option", node.start)


_RULES: dict[type[Node], Callable[[Any], None]] = {
    Action: _action,
    Altered: _altered,
    ColumnDefinition: _column,
    Constraint: _constraint,
    Identity: _numbers,
    Index: _index,
    Sequence: _numbers,
    CreateTable: _table,
    View: lambda node: _titles(node.query, len(node.columns)),
}

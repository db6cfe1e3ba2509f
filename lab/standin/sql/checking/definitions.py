"""Oracle's rules for definitions that need no look at the database."""

from __future__ import annotations

from collections.abc import Callable, Iterable
from typing import Any

from lab.standin.interface import OraError
from lab.standin.sql import tree
from lab.standin.sql.definitions import (
    Action,
    Altered,
    ColumnDefinition,
    Constraint,
    CreateTable,
    Definition,
    Identity,
    Sequence,
    View,
)
from lab.standin.sql.refusal import refuse
from lab.standin.sql.tree import Node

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
    if node.type is None:
        return
    word, size = node.type.words[0], (*node.type.sizes, "")[0]
    if word == "BOOLEAN":
        raise OraError(902, "invalid datatype", node.type.start)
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
    elif not columns:
        _titles(node.query)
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


def _view(node: View) -> None:
    if not node.columns:
        _titles(node.query)


def _titles(query: tree.Query) -> None:
    """The columns that a query gives to a table or view have names."""
    body: tree.Select | tree.Combined | tree.Query = query
    while not isinstance(body, tree.Select):
        body = body.first if isinstance(body, tree.Combined) else body.body
    for item in body.items:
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
    Identity: _numbers,
    Sequence: _numbers,
    CreateTable: _table,
    View: _view,
}

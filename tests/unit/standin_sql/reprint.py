"""A statement's tree, and the tree as Oracle's SQL again."""

from __future__ import annotations

from lab.standin.interface import StatementKind
from lab.standin.sql.definitions import Definition
from lab.standin.sql.reading.changes import read_change
from lab.standin.sql.reading.definitions import read_definition
from lab.standin.sql.reading.queries import QueryReader
from lab.standin.sql.statements import parse_statement
from lab.standin.sql.tree import Node, Query
from tests.unit.standin_sql import oracle_definitions, oracle_text


def read(text: str) -> Node | None:
    """The tree of a query, a change or a definition; None for other statements."""
    kind, reader = parse_statement.__wrapped__(text).kind, QueryReader(text)
    if kind is StatementKind.DDL:
        return read_definition(text)
    if kind not in (StatementKind.QUERY, StatementKind.DML):
        return None
    node = reader.query() if kind is StatementKind.QUERY else read_change(reader)
    reader.finish()
    return node


def written(node: Node) -> str:
    if isinstance(node, Definition):
        return oracle_definitions.written(node)
    return oracle_text.query(node) if isinstance(node, Query) else oracle_text.written(node)

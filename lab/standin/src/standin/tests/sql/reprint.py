"""A statement's tree, and the tree as Oracle's SQL again."""

from __future__ import annotations

from standin.interface import StatementKind
from standin.sql.definitions import Definition
from standin.sql.reading.changes import read_change
from standin.sql.reading.definitions import read_definition
from standin.sql.reading.queries import QueryReader
from standin.sql.statements import parse_statement
from standin.sql.tree import Node, Query
from standin.tests.sql import oracle_definitions, oracle_text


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

"""Writes trees as PostgreSQL's text."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from typing import Any

from standin.interface import OraError
from standin.sql import tree
from standin.sql.catalog import EMPTY, Catalog, Shape
from standin.sql.checking.names import Columns, Names
from standin.sql.names import fold, literal, quote, unfold
from standin.sql.refusal import refuse
from standin.sql.rewriting.pivots import pivoted, unpivoted
from standin.sql.shapes import ParameterShape
from standin.sql.tree import Node, Path, Source
from standin.sql.writing import (
    aggregates,
    arguments,
    calls,
    expressions,
    json,
    queries,
    references,
    sources,
    types,
    xml,
)
from standin.sql.writing.columns import columns_of, expanded
from standin.sql.writing.methods import method_call
from standin.sql.writing.scope import Scope

Writers = dict[type[Node], Callable[["Writer", Any], str]]
_WRITERS: Writers = {
    kind: write
    for part in (aggregates, arguments, calls, expressions, json, queries, sources, xml)
    for kind, write in part.WRITERS.items()
}


class Writer:
    """Of one statement. sequences, tables, called: what it names. scope: of the query at hand. changes: it changes
    something. PL/SQL, in which names mean other things, has its own methods for them."""

    in_program = False
    dynamic = False  # a statement of EXECUTE IMMEDIATE
    changes = in_view = False
    user = ""  # with whose rights a statement of EXECUTE IMMEDIATE or OPEN runs
    mutating = ""  # the table that functions may not see during the change

    def __init__(self, schema: str = "", catalog: Catalog = EMPTY) -> None:
        self.catalog, self.names = catalog, Names(schema, catalog)
        self.sequences: set[str] = set()
        self.tables: set[str] = set()
        self.called: set[str] = set()
        self.lending: dict[str, str] = {}  # the statements that make the stand-ins of routines, by name
        self.signatures: dict[str, tuple[ParameterShape, ...]] = {}  # of the routines that are written
        self.loop_fields: dict[Path, tuple[str, ...]] = {}  # of the records of the loops round the statement
        self.scope = Scope()

    @property
    def schema(self) -> str:
        """Where names without an owner are looked for."""
        return self.names.schema

    @schema.setter
    def schema(self, schema: str) -> None:
        self.names.schema = schema

    @property
    def asks(self) -> bool:
        """Whether a query is written that is no part of a change."""
        return not self.changes and self.scope.outer is not None

    @property
    def opener(self) -> str:
        """The expression for the user whose rights a query must keep, whoever reads its rows."""
        return literal(self.user) if self.user else "NULL"

    def borrows(self, routine: str) -> bool:
        """Whether it is called by the owner's right to execute it."""
        return self.in_view

    def text(self, node: Node) -> str:
        return _WRITERS[type(node)](self, node)

    def query_text(self, node: tree.Query) -> str:
        """A query by itself; as a part of something else it has parentheses."""
        return queries.query(self, node)

    # ---- what words mean
    def name_text(self, node: tree.Name) -> str:
        return references.reference(self, node)

    def bind_text(self, node: tree.Bind) -> str:
        return f"${node.number}"

    def call_text(self, node: tree.Call) -> str:
        return method_call(self, node) or calls.call(self, node)

    def part_text(self, node: tree.Field | tree.Element | tree.Attribute) -> str:
        """What stands behind more than a name."""
        return method_call(self, node) or xml.method(self, node)

    def may_be_object(self, node: Node) -> bool:
        """Whether it is a value. A column is one only with its table's alias before it."""
        return not isinstance(node, tree.Name) or (len(node.path) > 1 and self.scope.is_alias(fold(node.path[0])))

    def aggregate_text(self, node: tree.Aggregate) -> str:
        return aggregates.aggregate(self, node)

    def into_text(self, node: tree.Into) -> str:
        """INTO of PL/SQL."""
        raise OraError(923, "FROM keyword not found where expected", node.start)

    def returned_text(self, node: tree.Into) -> str:
        """INTO behind RETURNING: the session hands the values out."""
        return ""

    def cursor_text(self, node: tree.Unary) -> str:
        """The cursor of WHERE CURRENT OF."""
        return self.text(node.value)

    # ---- tables, types and collections
    def relation(self, path: Path) -> list[str]:
        """The words by which PostgreSQL knows a table or view."""
        found = self.names.table(path)
        if found[0] not in self.names.factored:
            self.tables.add(".".join(map(quote, self.names.identity(found) if found[0] == "pg_temp" else found)))
        return found

    def is_dual(self, items: Sequence[Source]) -> bool:
        return len(items) == 1 and isinstance(items[0], tree.Table) and self.relation(items[0].path) == ["sys", "dual"]

    def unfolded(self, node: tree.Pivot | tree.Unpivot) -> tree.Derived:
        """The subquery that a PIVOT or UNPIVOT means."""
        known = columns_of(self, node.source)
        if known is None:
            refuse("PIVOT over rows whose columns are not known", node.start)
        columns = tuple(dict.fromkeys(map(unfold, expanded(self, known))))
        return pivoted(node, columns) if isinstance(node, tree.Pivot) else unpivoted(node, columns)

    def type_text(self, node: tree.Type) -> str:
        """A data type as PostgreSQL writes it."""
        if not node.created:
            return types.type_text(node)
        shape = self.catalog.type(self.schema, list(map(fold, node.words)))
        if shape is None:
            if node.words[-1].startswith("SDO_"):
                refuse(f"type {node.words[-1]} of Oracle Spatial", node.start)
            raise OraError(902, "invalid datatype", node.start)
        return shape.pg

    def collection(self, node: Node) -> str:
        """The array that TABLE(…) means."""
        text, shape = self.text(node), self.shape(node)
        return f"sys.elements_of({text})::{self._element(node).pg}[]" if shape and shape.kind == "table" else text

    def collection_columns(self, node: Node) -> Columns:
        """Known by its type alone: its text may ask for them."""
        element = self._element(node)
        return tuple(name for name, _ in element.fields) if element.kind == "record" else ("column_value",)

    def _element(self, node: Node) -> Shape:
        shape = self.shape(node)
        if shape is None or shape.element is None:
            refuse("TABLE(…) of what is no known collection", node.start)
        return shape.element

    def shape(self, node: Node) -> Shape | None:
        """The type of a collection, by its constructor, its function or a CAST."""
        if isinstance(node, tree.Call) and node.path[-1] == "XMLSEQUENCE":
            return Shape("xml[]", "nested", Shape("xml"))
        if isinstance(node, tree.Cast):
            return self.catalog.type(self.schema, list(map(fold, node.type.words)))
        names = list(map(fold, node.path)) if isinstance(node, tree.Name | tree.Call) else []
        return self.catalog.type(self.schema, names) or self.catalog.returned(self.schema, names) if names else None

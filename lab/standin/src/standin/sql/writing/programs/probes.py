"""Looking a program's names up when it is compiled, which PL/pgSQL does only when a statement first runs.

A probe is a block with the program's declarations that goes through every branch once. For each expression and
statement it opens a cursor FOR EXPLAIN and fetches nothing: PostgreSQL resolves the names, and runs nothing."""

from __future__ import annotations

from collections.abc import Iterable
from functools import cached_property

from standin.interface import OraError
from standin.sql import plsql, tree
from standin.sql.built_ins import MissingBuiltIn
from standin.sql.names import fold, literal, quote
from standin.sql.shapes import RECORD, Declared, ParameterShape, Shape
from standin.sql.tree import Node
from standin.sql.writing.dictionary import call
from standin.sql.writing.programs import packages, triggers
from standin.sql.writing.programs.calls import call_text
from standin.sql.writing.programs.cursors import attributes, declared_cursor
from standin.sql.writing.programs.declarations import declarations, parameters_of
from standin.sql.writing.programs.layout import block, function, labelled
from standin.sql.writing.programs.names import meant
from standin.sql.writing.programs.routines import body_of, head_of
from standin.sql.writing.programs.writer import ProgramWriter
from standin.sql.writing.statements import change

_CURSOR = Declared("probe$", Shape("refcursor"))


def _probe(text: str, language: str, node: Node, handler: str = "probe_failed", *then: str) -> str:
    failed = f"PERFORM sys.{handler}(SQLSTATE, SQLERRM, '{language} {node.start}');"
    return block([f'OPEN "probe$" FOR EXPLAIN {text}', 'CLOSE "probe$"', *then], handler=failed)


def _call_probe(text: str, node: Node) -> str:
    """PostgreSQL finds a procedure in a query, and then refuses it; so what it does not refuse is a function."""
    verb, _, called = text.partition(" ")
    name = node.path[-1] if isinstance(node, tree.Name | tree.Call) else ""
    why = literal(f"PLS-00221: '{name}' is not a procedure or is undefined")
    then = [f"PERFORM sys.fail('O6550', {why})"] * (verb == "CALL")
    return _probe(f"SELECT {called}", "plsql", node, "probe_failed", *then)


def _nulls(nodes: tuple[Node, ...]) -> str:
    return ", ".join(["NULL"] * len(nodes))


def _check_unchanged(parameters: Iterable[ParameterShape], body: plsql.Block) -> None:
    """Nothing is assigned to an IN parameter. One whose name the body declares again is let off."""
    nodes = list(tree.walk(body, True))
    own = {fold(one.name) for one in nodes if isinstance(one, plsql.Variable | plsql.Parameter)}
    fixed = {item.name for item in parameters if item.mode == "IN"} - own
    targets = [one.target for one in nodes if isinstance(one, plsql.Assign)]
    for target in (*targets, *(one for into in nodes if isinstance(into, tree.Into) for one in into.targets)):
        if isinstance(target, tree.Name | tree.Call) and fold(target.path[0]) in fixed:
            text = f"PLS-00363: expression '{'.'.join(target.path)}' cannot be used as an assignment target"
            raise OraError(6550, text, target.start)


def _variables(parameters: Iterable[ParameterShape]) -> list[Declared]:
    own = [Declared(item.name, Shape(item.pg)) for item in parameters]
    return own + [line for item in own if item.shape.pg == "refcursor" for line in attributes(item.name)]


class Prober(ProgramWriter):
    """Writes the probes of a unit that ProgramWriter has taken."""

    @cached_property
    def _routines(self) -> dict[int, list[str]]:
        """The probes of declared routines, by their place in the source."""
        return {}

    def probes(self) -> list[str]:
        """The statements that run them; one for each member of a package."""
        unit = self.unit
        parts: list[Node] = []
        if isinstance(unit, plsql.Stored):
            self._routine(unit.routine, f"{quote(self.owner)}.{quote(self.inside)}")
            parts = [unit.routine]
        elif isinstance(unit, plsql.Package):
            packages.begun(self, unit)
            packages.members(self, unit)
            parts = [*unit.declared, *filter(None, [unit.initial])]
        elif isinstance(unit, plsql.Trigger):
            self.trigger = triggers.rows_of(unit)
            self.declare(*(Declared(name, Shape(kind)) for name, kind in self.trigger.given.items()))
            parts = [unit.block]
        else:
            parts = [unit]
        found = [(lines, part.start) for part in parts if (lines := self._declared(part))]
        return [call("probe", function(lines, [_CURSOR, *self.lines]), f"plsql {start}") for lines, start in found]

    def local_routine(self, node: plsql.Routine) -> None:
        self.routines[fold(node.name)] = self.member(fold(node.name))
        self._routine(node, self.routines[fold(node.name)])

    def returned_text(self, node: tree.Into, strict: str = "") -> str:
        return ""

    def _routine(self, node: plsql.Routine, full: str) -> None:
        with self.function(dict(self.variables)):
            head = head_of(self, node, full)
            self.modes[fold(node.name)] = head.modes
            if node.block:
                _check_unchanged(head.parameters, body := body_of(node))
                text = block(self._of(body), [*_variables(head.parameters), *self.lines])
                self._routines[node.start] = [labelled(body, text)]

    def _declared(self, node: Node) -> list[str]:
        match node:
            case plsql.Routine():
                return self._routines.get(node.start, [])
            case plsql.CursorDeclaration(query=tree.Query() as query):
                with self.inner_names():
                    given = _variables(parameters_of(self, node.parameters))
                    return [block(self._of(query), given)]
            case plsql.Variable(first=Node() as first):
                return self._of(first)
        return self._of(node) if isinstance(node, plsql.Block) else []

    def _all(self, nodes: Iterable[Node]) -> list[str]:
        return [line for node in nodes for line in self._of(node)]

    def _of(self, node: Node) -> list[str]:
        """The probes of a statement, a query or an expression."""
        try:
            with self.having(in_statement=not isinstance(node, plsql.Block | plsql.CursorLoop)):
                return self._of_supported(node)
        except MissingBuiltIn:
            return self._of_arguments(node)

    def _of_arguments(self, node: Node) -> list[str]:
        """What is given to a missing routine must be there nevertheless."""
        called = node.call if isinstance(node, plsql.Invoke) else node
        given = called.arguments if isinstance(called, tree.Call) else ()
        return self._all(item.value if isinstance(item, tree.Named) else item for item in given)

    def _of_supported(self, node: Node) -> list[str]:
        self._begin()
        match node:
            case plsql.Block():
                return [self._block(node)]
            case plsql.CursorLoop():
                return self._rows(node)
            case plsql.Count(name=name) | plsql.Forall(name=name):
                with self.inner_names(fold(name), Shape("int")):
                    return [labelled(node, block(self._all(tree.children(node)), [Declared(fold(name), Shape("int"))]))]
            case plsql.Sql(inner):
                text = self.rows(inner) if isinstance(inner, tree.Query) else change(self, inner).text
                targets = [one for one in tree.walk(inner, True) if isinstance(one, tree.Into)]
                if isinstance(inner, tree.Returning):
                    counted = self._counted(f"SELECT {_nulls(inner.items)}", inner.into, "sql", node)
                else:
                    counted = [line for into in targets for line in self._counted(text, into, "sql", node)]
                return [_probe(text, "sql", node), *counted, *self._all(targets)]
            case plsql.Invoke(called):
                calls = [] if meant(self, called) else call_text(self, node)[:1]
                return [_call_probe(text, called) for text in calls]
            case plsql.FetchStatement(tree.Name((name,))) if (known := self.cursors.get(fold(name))) and known.query:
                counted = self._counted(known.query, node.into, "plsql", node)
                return [block(counted, _variables(known.parameters)), *self._all(filter(None, (node.into, node.limit)))]
            case plsql.Open() | plsql.FetchStatement() | plsql.Close():
                return self._all(one for one in tree.children(node) if one is not node.cursor)
            case plsql.Statement() | plsql.Handler() | plsql.Argument() | tree.Into():
                return self._all(tree.children(node))
            case tree.Query():
                return [_probe(self.rows(node), "sql", node)]
            case tree.Number() | tree.StringLiteral() | tree.Word():
                return []
        return [_probe(f"SELECT {self.value(node)}", "plsql", node)]

    def _counted(self, query: str, into: tree.Into, language: str, node: Node) -> list[str]:
        """As many columns as variables, of which PL/pgSQL would drop the rest. A single target may be a record."""
        first, *others = into.targets
        plain = isinstance(first, tree.Name) and len(first.path) == 1 and (self.shape(first) or RECORD).kind == "scalar"
        compared = f"SELECT ({_nulls(into.targets)}) IN ({query})"
        return [_probe(compared, language, node, "count_failed")] if plain or others else []

    def _block(self, node: plsql.Block) -> str:
        nodes = tuple(item for item in node.declared if not isinstance(item, plsql.Autonomous))
        with self.inner_names():
            declared = [Declared(item.name, item.shape) for item in declarations(self, nodes)]
            first = [line for item in nodes for line in self._declared(item)]
            return labelled(node, block([*first, *self._all((*node.body, *node.handlers))], declared))

    def _rows(self, node: plsql.CursorLoop) -> list[str]:
        """The loop's record gets its fields from a query without rows."""
        name = fold(node.name)
        if isinstance(node.source, tree.Query):
            first, query, given = self._of(node.source), self.rows(node.source), []
        else:
            cursor = declared_cursor(self, node.source).known
            first, query, given = [], cursor.query, _variables(cursor.parameters)
        fields = [f"SELECT * INTO {quote(name)} FROM ({query}) AS q WHERE false"] if query else []
        with self.inner_names(name):
            body = [block(fields, given, "NULL;"), *self._all(node.body)]
        return [*first, labelled(node, block(body, [Declared(name, RECORD)]))]

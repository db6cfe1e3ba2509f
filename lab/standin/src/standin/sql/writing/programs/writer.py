"""Writes a program: its expressions, queries and changes as SQL's, but for what names mean, and its statements."""

from __future__ import annotations

import zlib
from bisect import bisect
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from dataclasses import replace
from functools import cached_property

from standin.sql import plsql, tree
from standin.sql.built_ins import MissingBuiltIn
from standin.sql.catalog import Catalog, PackageSpecification
from standin.sql.checking.programs import is_change, last_statements
from standin.sql.names import as_definer, fold, literal, quote, search_path
from standin.sql.plsql import Block, Routine, Statement, Statements
from standin.sql.shapes import RECORD, Declared, DeclaredCursor, Shape
from standin.sql.steps import Phrase, Program
from standin.sql.tree import Node, Path
from standin.sql.writing.calls import arguments
from standin.sql.writing.columns import titles
from standin.sql.writing.locators import query_with_addresses
from standin.sql.writing.methods import method_call
from standin.sql.writing.programs import cursors, locators, names, routines, stepping, triggers
from standin.sql.writing.programs.bulk import gathered, target_text
from standin.sql.writing.programs.handlers import guarded, handling, noted_change
from standin.sql.writing.programs.layout import AT_MOMENT, NEW_MOMENT, OWN_MOMENT, USER
from standin.sql.writing.programs.members import of_self
from standin.sql.writing.programs.places import Place
from standin.sql.writing.programs.statements import CAREFUL, SIMPLE
from standin.sql.writing.scope import Scope
from standin.sql.writing.writer import Writer

Modes = tuple[tuple[str, str, str], ...]  # name, mode (i, o, b) and type of each parameter; type "": as it is given
_WITH_STATEMENTS = (Block, plsql.If, plsql.Loop)


class ProgramWriter(Writer):
    """Of one unit; all names are PostgreSQL's.

    owner: the schema that its parts go to; inside: the prefix of their names; made: statements that create them.
    written, passed: the client's placeholders that are assigned, or given to what is called. trigger, package: of one.
    Of the block at hand: variables, types, cursors.
    Of routines by name: routines, what PostgreSQL calls them; modes; captures, what they are given besides.
    Of the function at hand: lines, its hidden variables; returning, what holds its result; piped, that of a pipelined
    one; captured, the outer variables, True where it may not change them; last, the statements at its end; depth, how
    many are round it. failure: what holds the exception that is handled; raised_here: PL/pgSQL's own RAISE can raise it
    again; guard: of the block whose handlers keep its changes; looping: the cursors of the FOR loops round the
    statement; moment: what holds the innermost one's SYSDATE.
    Of the statement at hand: before, after, what comes round it; collecting: its BULK COLLECT; gathering: what a FORALL
    collects, and where; named: the variables of the phrase; in_statement: a missing built-in replaces it as a whole.
    Where steps are written (stepping): programs, the block's routines; local: the names of all procedures known;
    labels: of the blocks round the statement."""

    in_program = True

    def __init__(self, unit: Node, sql: str, schema: str, catalog: Catalog, owner: str, inside: str) -> None:
        super().__init__(schema, catalog)
        self.unit, self.owner, self.inside = unit, owner, inside
        first = unit.block.start if isinstance(unit, plsql.Trigger) else 0
        self.breaks = [offset for offset, sign in enumerate(sql) if sign == "\n" and offset >= first]
        self.made: list[str] = []
        self.made_last: list[str] = []
        self.autonomous: list[Program] = []  # the local routines that have a transaction of their own
        self.written: set[str] = set()
        self.passed: set[str] = set()
        self.trigger: triggers.TriggerRows | None = None
        self.package: PackageSpecification | None = None
        self.prologue: list[str] = []  # what each of a package's programs does first
        self.exceptions: dict[str, str] = {}
        self.variables: dict[str, Shape] = {}
        self.types: dict[str, Shape] = {}
        self.cursors: dict[str, DeclaredCursor] = {}
        self.routines: dict[str, str] = {}
        self.modes: dict[str, Modes] = {}
        self.captures: dict[str, frozenset[str]] = {}
        self.lines: list[Declared] = []
        self.returning = self.piped = self.failure = self.guard = self.moment = ""
        self.raised_here = self.stepping = self.in_statement = False
        self.captured: dict[str, bool] = {}
        self.last: Statements = ()
        self.depth = self.failures = 0
        self.before: list[str] = []
        self.after: list[str] = []
        self.collecting: list[Place] = []
        self.gathering: list[tuple[Place, str]] | None = None
        self.named: set[str] = set()
        self.programs: dict[str, tuple[Program, ...]] = {}
        self.local: frozenset[str] = frozenset()
        self.labels: Path = ()
        self.looping = frozenset[str]()

    @contextmanager
    def having(self, **changes: object) -> Iterator[None]:
        """Other values of these attributes for a while."""
        kept = {name: getattr(self, name) for name in changes}
        vars(self).update(changes)
        try:
            yield
        finally:
            vars(self).update(kept)

    @contextmanager
    def inner_names(self, name: str = "", shape: Shape = RECORD) -> Iterator[None]:
        """Inside a block or loop, which may hide names. name: the loop's variable."""
        known = {**self.variables, **({name: shape} if name else {})}
        with self.having(variables=known, types=dict(self.types), cursors=dict(self.cursors)):
            yield

    @contextmanager
    def function(self, variables: dict[str, Shape]) -> Iterator[None]:
        """Inside another function, which knows these variables of those round it."""
        with (
            self.having(variables=variables, types=dict(self.types), cursors={}, lines=[], depth=self.depth + 1),
            self.having(moment=""),
            self.having(returning="", piped="", failure="", guard="", captured={}, last=(), stepping=False),
        ):
            yield

    # ---- variables
    def own(self, name: str) -> str:
        """A variable as it is written."""
        self.named.add(name)
        return quote(name)

    def declare(self, *lines: Declared) -> None:
        """Hidden variables, unless they are there."""
        self.lines += [line for line in lines if line not in self.lines]

    def new_variable(self, shape: Shape) -> str:
        """The name of a new hidden variable."""
        name = f"tmp${len(self.lines) + 1}"
        self.lines.append(Declared(name, shape))
        return name

    def temporary(self, shape: Shape) -> str:
        """The same as it is written."""
        return self.own(self.new_variable(shape))

    def member(self, name: str) -> str:
        """What PostgreSQL calls a part of this program."""
        return f"{quote(self.owner)}.{quote(f'{self.inside}.{name}')}"

    def type_name(self, name: str, definition: object) -> str:
        """The same for a type. Outside a specification it is named by its definition, as routines reuse names."""
        return self.member(name if self.specifies else f"${zlib.crc32(str(definition).encode()):08x}")

    def rights(self) -> str:
        """Of a function: its owner's, or of an anonymous block its session's."""
        if self.owner == "pg_temp":
            return f"{OWN_MOMENT} "
        clauses = f"SET search_path = {search_path(self.owner)}" if self.invoker else as_definer(self.owner)
        return f"{clauses} {OWN_MOMENT} "

    @property
    def invoker(self) -> bool:
        """Whether it has AUTHID CURRENT_USER."""
        rights = self.unit.routine if isinstance(self.unit, plsql.Stored) else self.package
        return bool(rights and rights.invoker)

    @property
    def opener(self) -> str:
        return self.own(USER.name)

    def borrows(self, routine: str) -> bool:
        itself = f"{quote(self.owner)}.{quote(self.inside)}"
        return self.invoker and routine != itself and not routine.startswith(f"{itself[:-1]}.")

    def callers_names(self) -> list[str]:
        """What such a program does first. Its types are still found among its owner's names, which come second."""
        path = "format('%I, %s', current_user, current_setting('search_path'))"
        return [f"PERFORM set_config('search_path', {path}, true)"] * self.invoker

    # ---- phrases
    def value(self, node: Node) -> str:
        """An expression that has nothing to do with what was written before."""
        self._begin()
        try:
            return self.text(node)
        except MissingBuiltIn as missing:
            if self.in_statement:
                raise
            if isinstance(node, tree.Logic):  # its later parts may never be evaluated
                return f" {node.operator} ".join(f"({self.value(part)})" for part in node.parts)
            return missing.call

    def rows(self, query: tree.Query) -> str:
        """The same for a query."""
        self._begin()
        try:
            return self.query_text(query_with_addresses(self, query))
        except MissingBuiltIn as missing:
            if self.in_statement:
                raise
            self._begin()
            columns = ", ".join(f"NULL AS {quote(name)}" for name in titles(self, query))
            return f"SELECT {columns} WHERE {missing.call}"

    def _begin(self) -> None:
        self.scope = Scope()
        self.names.factored.clear()

    def phrase(self, write: Callable[..., str], *arguments: object) -> Phrase:
        """What is run by itself, and the variables that it names."""
        with self.having(named=set()):
            text, named = write(*arguments), frozenset(self.named).union(self.trigger.given if self.trigger else ())
        self.named |= named
        return Phrase(text, named)

    def line(self, node: Node) -> int:
        """As Oracle counts them."""
        return bisect(self.breaks, node.start) + 1

    def count_rows(self) -> str:
        return f"GET DIAGNOSTICS {self.own('sql$rowcount')} = ROW_COUNT"

    # ---- statements
    def plain(self, node: Statement) -> list[str]:
        """A statement without what comes round it."""
        self._begin()
        write = SIMPLE.get(type(node)) or CAREFUL[type(node)]
        try:
            with self.having(in_statement=not isinstance(node, _WITH_STATEMENTS)):
                return write(self, node) + (noted_change(self) if is_change(node) else [])
        except MissingBuiltIn as missing:
            return [f"PERFORM {missing.call}"]

    def statement(self, node: Statement) -> list[str]:
        with self.having(before=[], after=[]):
            lines = self.plain(node)
            if self.uses_locators:
                locators.follow_assignments(self, node)
            runs_sql = isinstance(
                node, plsql.Sql | plsql.Open | plsql.CursorLoop | plsql.ExecuteImmediate | plsql.Forall
            )
            if self.failure and not self.stepping and isinstance(node, plsql.Invoke | plsql.Assign):
                lines = handling(self, lines)
            if runs_sql and not self.stepping:
                self.before.insert(0, NEW_MOMENT)
                self.after += [AT_MOMENT.format(self.moment)] * bool(self.moment)
            return [*self.before, *lines, *self.after]

    def statements(self, nodes: Statements) -> list[str]:
        lines: list[str] = []
        for node in nodes:
            written = self.statement(node)
            written[0] = f"/*line {self.line(node)}*/{written[0]}"
            lines += guarded(self, written) if type(node) in SIMPLE else written
        return lines

    def program(self, node: Block) -> list[str]:
        """The outermost block of a function."""
        with self.having(last=last_statements(node)):
            return self.statements((node,))

    def is_last(self, node: Statement) -> bool:
        """Whether the program is over after it."""
        return any(node is item for item in self.last)

    def local_routine(self, node: Routine) -> None:
        """FUNCTION or PROCEDURE inside a block, a program or a package's body."""
        routines.local_routine(self, node)
        if self.stepping and node.block:
            name = fold(node.name)
            self.programs[name] = (*self.programs.get(name, ()), stepping.program(self, node))

    # ---- what is asked of the whole program
    @property
    def specifies(self) -> bool:
        """Whether it is a package's specification."""
        return isinstance(self.unit, plsql.Package) and not self.unit.is_body

    @cached_property
    def counts_each(self) -> bool:
        """Whether SQL%BULK_ROWCOUNT is asked for."""
        every = tree.walk(self.unit, into_queries=True)
        return any(isinstance(node, tree.Attribute) and node.word == "BULK_ROWCOUNT" for node in every)

    @cached_property
    def unit_routines(self) -> list[Routine]:
        """All functions and procedures in it."""
        return [node for node in tree.walk(self.unit) if isinstance(node, Routine)]

    @cached_property
    def uses_locators(self) -> bool:
        """Whether the addresses of LOBs must be followed through its variables."""
        return locators.uses_locators(self)

    # ---- what words mean
    def bind_text(self, node: tree.Bind) -> str:
        if self.trigger:
            raise triggers.no_row(node)
        return self.own("b$" + node.name.lower())

    def name_text(self, node: tree.Name) -> str:
        node = replace(node, path=of_self(self, node))
        text = names.special(self, node) or method_call(self, node) or names.value(self, node)
        text = text or super().name_text(node)
        drawn = self.stepping and text.startswith("nextval(") and not (self.asks or self.changes)
        return text.replace("nextval", "sys.drawn", 1) if drawn else text

    def call_text(self, node: tree.Call) -> str:
        if node.path == ("SQLERRM",):
            return f"sys.sqlerrm{arguments(self, node)}"
        node = replace(node, path=of_self(self, node))
        own = triggers.updating(self, node) or method_call(self, node) or names.value(self, node)
        return own or super().call_text(node)

    def part_text(self, node: tree.Field | tree.Element | tree.Attribute) -> str:
        own = method_call(self, node) or triggers.column(self, node) or cursors.attribute(self, node)
        return own or names.value(self, node) or super().part_text(node)

    def may_be_object(self, node: Node) -> bool:
        if isinstance(node, tree.Bind):  # a trigger's row
            return False
        return isinstance(names.meant(self, node), Place) or super().may_be_object(node)

    def into_text(self, node: tree.Into) -> str:
        return self.returned_text(node, " STRICT")

    def returned_text(self, node: tree.Into, strict: str = "") -> str:
        if node.bulk:
            self.collecting = gathered(self, node)
            return ""
        return f" INTO{strict} {', '.join(target_text(self, item) for item in node.targets)}"

    def cursor_text(self, node: tree.Unary) -> str:
        return self.own(cursors.variable_of(self, node.value) or super().cursor_text(node).strip('"'))

    def relation(self, path: Path) -> list[str]:
        found = super().relation(path)
        if found[0] != "sys" and found[0] not in self.names.factored:
            self.refuse_mutating(".".join(map(quote, found)))
        return found

    def refuse_mutating(self, table: str) -> None:
        """Before the statement at hand, which uses this table."""
        refusal = f"PERFORM sys.refuse_changing({literal(table)})"
        check = f"IF btrim(current_setting('ora.changing', true)) <> '' THEN {refusal}; END IF"
        self.before += [check] if self.owner != "pg_temp" and check not in self.before else []

    def shape(self, node: Node) -> Shape | None:
        meant = names.meant(self, node)
        if isinstance(meant, Place):
            return meant.shape
        own = fold(node.path[0]) if isinstance(node, tree.Name | tree.Call) and len(node.path) == 1 else ""
        if isinstance(node, tree.Cast) and len(node.type.words) == 1:
            own = fold(node.type.words[0])
        return self.types.get(own) or (self.package.results.get(own) if self.package else None) or super().shape(node)

"""The steps of a program, one after the other."""

from __future__ import annotations

from collections.abc import Awaitable, Callable
from typing import TYPE_CHECKING, Any, NoReturn

from psycopg import pq

from lab.standin.interface import OraError
from lab.standin.pg.errors import no_savepoint
from lab.standin.pg.statements import Failure
from lab.standin.pg.stepping.leaves import NOTHING, run_leaf
from lab.standin.pg.stepping.rows import held_cursors, open_rows
from lab.standin.pg.stepping.scopes import ProgramScope, ScopedVariable
from lab.standin.pg.stepping.sources import program_of
from lab.standin.pg.temporaries import make_temporaries
from lab.standin.sql import plsql, steps
from lab.standin.sql.names import fold, literal, quote
from lab.standin.sql.plsql import Statements
from lab.standin.sql.refusal import refuse
from lab.standin.sql.shapes import Shape
from lab.standin.sql.steps import Phrase
from lab.standin.sql.tree import Node
from lab.standin.sql.writing.programs.cursors import attributes

if TYPE_CHECKING:
    from lab.standin.pg.session import PgSession

_VALUE = "step$value"
_ROUND = Shape("int")
_FIELDS = (
    pq.DiagnosticField.SQLSTATE,
    None,
    pq.DiagnosticField.MESSAGE_PRIMARY,
    pq.DiagnosticField.CONTEXT,
    pq.DiagnosticField.CONSTRAINT_NAME,
    pq.DiagnosticField.TABLE_NAME,
    pq.DiagnosticField.SCHEMA_NAME,
    pq.DiagnosticField.COLUMN_NAME,
    pq.DiagnosticField.DATATYPE_NAME,
)


class Leave(Exception):
    """EXIT or CONTINUE on its way to its loop."""

    def __init__(self, label: str, again: bool) -> None:
        self.label, self.again = label, again


class Jump(Exception):
    """GOTO on its way to its label."""

    def __init__(self, label: str) -> None:
        self.label = label


class Returned(Exception):
    """RETURN on its way to the end of its program; value: what a function gives."""

    def __init__(self, value: bytes | None) -> None:
        self.value = value


class Runner:
    """Steps through programs of one session. undone: the transaction the call began with is over."""

    def __init__(self, session: PgSession) -> None:
        self.session = session
        self.undone = False
        self._depth = 0
        self._does: dict[type, Callable[[Any, ProgramScope], Awaitable[None]]] = {
            Phrase: self._leaf,
            plsql.If: self._if,
            plsql.Loop: self._loop,
            plsql.While: self._loop,
            plsql.Count: self._count,
            steps.CursorLoopStep: self._rows,
            steps.BlockStep: self._block,
            plsql.Exit: self._exit,
            plsql.Return: self._return,
            plsql.Raise: self._reraise,
            plsql.Transaction: self._transaction,
            plsql.Goto: self._goto,
            steps.CallStep: self._call,
        }

    async def statements(self, statements: Statements, scope: ProgramScope) -> None:
        """Run them in order; a GOTO goes on at one of their labels."""
        at = 0
        while at < len(statements):
            try:
                await self._does[type(statements[at])](statements[at], scope)
                at += 1
            except Jump as jump:
                at = next((number for number, other in enumerate(statements) if jump.label in other.labels), -1)
                if at < 0:
                    raise

    async def value(self, expression: Node, scope: ProgramScope, kind: str = "text") -> bytes | None:
        """An expression's value as text. kind: the type that it must have."""
        assert isinstance(expression, Phrase)
        holder = ProgramScope(scope, scope.owner, {_VALUE: ScopedVariable(Shape("text"))})
        text = f'"{_VALUE}" := ({expression.text})::{kind}::text'
        await run_leaf(self.session, holder, Phrase(text, expression.named | {_VALUE}))
        return holder.variables[_VALUE].value

    async def _true(self, condition: Node, scope: ProgramScope) -> bool:
        return await self.value(condition, scope) == b"true"

    async def _leaf(self, node: Phrase, scope: ProgramScope) -> None:
        try:
            if node.text != "NULL":
                await run_leaf(self.session, scope, node)
        finally:
            if self.session.redefined:  # a definition commits, even one that fails
                await self._end(self.session.commit)
                self.session.forget_definitions()
                await self.session.database.revalidation.run(self.session.identity)
                self.session.catalog = await self.session.database.current_catalog()
                await make_temporaries(self.session)

    # ---- control flow
    async def _if(self, node: plsql.If, scope: ProgramScope) -> None:
        for condition, body in node.branches:
            if await self._true(condition, scope):
                await self.statements(body, scope)
                return
        await self.statements(node.otherwise or (), scope)

    async def _round(self, node: plsql.Loop, scope: ProgramScope) -> bool:
        """One round of a loop; False when it is left."""
        try:
            await self.statements(node.body, scope)
        except Leave as leave:
            if leave.label and leave.label not in node.labels:
                raise
            return leave.again
        return True

    async def _loop(self, node: plsql.Loop, scope: ProgramScope) -> None:
        while not isinstance(node, plsql.While) or await self._true(node.condition, scope):
            if not await self._round(node, scope):
                return

    async def _count(self, node: plsql.Count, scope: ProgramScope) -> None:
        first = await self._bound(node.low, scope)
        last = await self._bound(node.high, scope)
        numbers = range(first, last + 1)
        for number in reversed(numbers) if node.reverse else numbers:
            inner = ProgramScope(
                scope, scope.owner, {fold(node.name): ScopedVariable(_ROUND, value=str(number).encode())}
            )
            if not await self._round(node, inner):
                return

    async def _bound(self, expression: Node, scope: ProgramScope) -> int:
        value = await self.value(expression, scope, "numeric::int")
        if value is None:
            raise OraError(6502, "PL/SQL: numeric or value error")
        return int(value)

    async def _rows(self, node: steps.CursorLoopStep, scope: ProgramScope) -> None:
        await run_leaf(self.session, scope, node.opening)
        cursor = scope.find(node.cursor)
        if cursor is None or cursor.value is None:
            raise OraError(1001, "invalid cursor")
        kind, made, rows = await open_rows(self.session, cursor.value.decode())
        for number, row in enumerate(rows, 1):
            for name, value in ((f"{node.cursor}$count", str(number)), (f"{node.cursor}$found", "true")):
                if attribute := scope.find(name):
                    attribute.value = value.encode()
            inner = ProgramScope(
                scope, scope.owner, {fold(node.name): ScopedVariable(Shape(kind), made=made, value=row)}
            )
            if not await self._round(node, inner):
                return

    async def _exit(self, node: plsql.Exit, scope: ProgramScope) -> None:
        if node.condition is None or await self._true(node.condition, scope):
            raise Leave(node.label, node.again)

    async def _goto(self, node: plsql.Goto, scope: ProgramScope) -> None:
        raise Jump(node.label)

    async def _return(self, node: plsql.Return, scope: ProgramScope) -> None:
        raise Returned(await self.value(node.value, scope) if node.value else None)

    # ---- blocks and exceptions
    async def _block(self, node: steps.BlockStep, scope: ProgramScope) -> None:
        inner = ProgramScope(scope, scope.owner, programs=node.programs)
        if node.declared:
            await run_leaf(self.session, inner, NOTHING, node.declared)
        try:
            await self.statements(node.body, inner)
        except Failure as failure:
            await self._handle(node, inner, failure)
        except Leave as leave:
            if not leave.label or leave.label not in node.labels or leave.again:
                raise

    async def _handle(self, node: steps.BlockStep, scope: ProgramScope, failure: Failure) -> None:
        if not node.handlers or failure.state == b"OD002":
            raise failure
        holder = ProgramScope(scope, scope.owner, caught=failure)
        holder.variables[node.failure] = ScopedVariable(Shape("sys.failure"), value=await self._described(failure))
        for test, body in node.handlers:
            if await self._true(test, holder):
                await self.statements(body, holder)
                return
        raise failure

    async def _described(self, failure: Failure) -> bytes | None:
        fields = [
            "NULL" if name is None else literal((failure.result.error_field(name) or b"").decode(errors="replace"))
            for name in _FIELDS
        ]
        await self.session.statements.begin()
        result = await self.session.statements.text(f"SELECT sys.caught(ROW({', '.join(fields)})::sys.failure)::text")
        return result.get_value(0, 0)

    async def _reraise(self, node: plsql.Raise, scope: ProgramScope) -> NoReturn:
        caught = scope.handled()
        raise caught if caught is not None else OraError(6501, "PL/SQL: program error")

    # ---- transactions
    async def _transaction(self, node: plsql.Transaction, scope: ProgramScope) -> None:
        savepoint = quote(fold(node.savepoint))
        try:
            if node.word == "SAVEPOINT":
                await self.session.statements.begin()
                await self.session.statements.savepoint(f"SAVEPOINT {savepoint}")
            elif not node.savepoint:
                await self._end(self.session.commit if node.word == "COMMIT" else self.session.rollback)
            elif self.session.in_transaction:
                await self.session.rollback_to(savepoint)
            else:
                raise OraError(*no_savepoint(node.savepoint))
        except OraError as error:  # for the program's handlers
            await self._leaf(Phrase(f"PERFORM sys.raise_ora({error.code}, {literal(error.message)})"), scope)

    async def _end(self, end: Callable[[], Awaitable[None]]) -> None:
        """Commit or roll back; open cursors go on."""
        self.undone = True
        cursors = await held_cursors(self.session)
        try:
            await end()
        except OraError:
            self.session.forget_blocks()
            raise
        finally:
            for declaration in cursors:
                await self.session.statements.text(declaration)

    # ---- calls
    async def _call(self, node: steps.CallStep, scope: ProgramScope) -> None:
        program: steps.Program | None
        if node.local and (local := scope.program(node.local)):
            program, outer = local
        else:
            caller, outer = scope.owner or fold(self.session.identity.user.upper()), ProgramScope(owner=scope.owner)
            program = await program_of(self.session, node.owner, node.path, caller) if node.path else None
        if program is None or program.autonomous:
            await self._leaf(node.otherwise, scope)
            return
        names = _names(node, program)
        given: dict[str, bytes | None] = {}
        for name, item in zip(names, node.given, strict=True):
            if _mode(program, name) != "OUT":
                await run_leaf(self.session, scope, item.before)
            variable = scope.find(item.variable)
            given[name] = variable.value if variable else None
        frame = await self.enter(program, given, outer)
        await self.run(program, frame)
        for name, item in zip(names, node.given, strict=True):
            holder, result = scope.find(item.variable), frame.find(name)
            if _mode(program, name) != "IN" and item.after and holder is not None and result is not None:
                holder.value = result.value
                await run_leaf(self.session, scope, item.after)

    async def enter(
        self, program: steps.Program, given: dict[str, bytes | None], outer: ProgramScope | None
    ) -> ProgramScope:
        """The parameters and hidden variables of a call."""
        frame = ProgramScope(outer, program.owner or (outer.owner if outer else ""))
        await run_leaf(self.session, frame, program.first, program.lines)
        for parameter in program.parameters:
            value = given.get(parameter.name) if parameter.mode != "OUT" else None
            if parameter.name not in given and parameter.mode == "IN":
                if parameter.default is None:
                    raise OraError(6550, "line 1, column 1:\nPLS-00306: wrong number or types of arguments in call")
                value = await self.value(Phrase(parameter.default), frame, parameter.pg)
            frame.variables[parameter.name] = ScopedVariable(Shape(parameter.pg), value=value)
            if parameter.pg == "refcursor":
                await run_leaf(self.session, frame, NOTHING, tuple(attributes(parameter.name)))
        return frame

    async def run(self, program: steps.Program, frame: ProgramScope) -> bytes | None:
        """The body of a program; what a function returns."""
        self._depth += 1
        if self._depth > 100:
            refuse("recursion deeper than 100 in a program with transaction control")
        try:
            await self._block(program.block, frame)
        except Returned as returned:
            return returned.value
        finally:
            self._depth -= 1
        return None


def _names(node: steps.CallStep, program: steps.Program) -> list[str]:
    """Of the parameters that the arguments are for."""
    own = [item.name for item in program.parameters]
    names = [item.name or (own[number] if number < len(own) else "") for number, item in enumerate(node.given)]
    if not set(names) <= set(own):
        raise OraError(6550, "line 1, column 1:\nPLS-00306: wrong number or types of arguments in call")
    return names


def _mode(program: steps.Program, name: str) -> str:
    return next(item.mode for item in program.parameters if item.name == name)

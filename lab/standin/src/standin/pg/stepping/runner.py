"""The steps of a program, one after the other."""

from __future__ import annotations

import json
from collections.abc import Awaitable, Callable
from contextlib import aclosing
from functools import partial
from typing import TYPE_CHECKING, Any, NoReturn

from psycopg import pq

from standin.interface import OraError
from standin.pg.errors import no_savepoint
from standin.pg.package_state import variables
from standin.pg.statements import Failure
from standin.pg.stepping import calls
from standin.pg.stepping.leaves import NOTHING, STEPS, as_caught, run_leaf
from standin.pg.stepping.rows import holding, loop_rows
from standin.pg.stepping.scopes import ProgramScope, ScopedVariable
from standin.pg.temporaries import make_temporaries
from standin.sql import plsql, steps
from standin.sql.names import fold, literal, quote
from standin.sql.plsql import Statements
from standin.sql.shapes import Declared, Shape
from standin.sql.steps import Phrase
from standin.sql.tree import Node

if TYPE_CHECKING:
    from standin.pg.session import PgSession

_VALUE = "step$value"
_ROUND = Shape("int")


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
    """Steps through programs of one session. ends, savepoints: how many transactions they have ended, and
    savepoints named. depth: of calls. handling: the failure whose handler runs, as text."""

    def __init__(self, session: PgSession, handling: str = "") -> None:
        self.session = session
        self.ends = self.savepoints = 0
        self.depth = 0
        self.handling = handling
        self._does: dict[type, Callable[[Any, ProgramScope], Awaitable[None]]] = {
            Phrase: self.leaf,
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
            steps.WholeStep: self._whole,
            steps.CallStep: partial(calls.call, self),
            steps.DynamicStep: partial(calls.execute, self),
        }

    async def statements(self, statements: Statements, scope: ProgramScope) -> None:
        """Run them in order; a GOTO goes on at one of their labels."""
        at = 0
        while at < len(statements):
            try:
                await self._does[type(statements[at])](statements[at], scope)
                at += 1
            except OraError as error:  # for the program's handlers
                if error.code == 3001:
                    raise
                await self.leaf(Phrase(f"PERFORM sys.raise_ora({error.code}, {literal(error.message)})"), scope)
            except Jump as jump:
                at = next((number for number, other in enumerate(statements) if jump.label in other.labels), -1)
                if at < 0:
                    raise

    async def value(self, expression: Node, scope: ProgramScope, kind: str = "text") -> bytes | None:
        """An expression's value as text. kind: the type that it must have."""
        assert isinstance(expression, Phrase)
        holder = ProgramScope(scope, scope.owner, {_VALUE: ScopedVariable(Shape("text"))})
        text = f'"{_VALUE}" := ({expression.text})::{kind}::text'
        await self.leaf(Phrase(text, expression.named | {_VALUE}), holder)
        return holder.variables[_VALUE].value

    async def _true(self, condition: Node, scope: ProgramScope) -> bool:
        return await self.value(condition, scope) == b"true"

    # ---- what PostgreSQL runs
    async def leaf(
        self,
        node: Phrase,
        scope: ProgramScope,
        lines: tuple[Declared, ...] = (),
        functions: bool = True,
        again: bool = False,
    ) -> None:
        """As run_leaf. If it needs steps, its functions are stepped through one by one, and it is run again with their
        results; unless not `functions`. again: it is known to need more than a first attempt."""
        if not again and await self.attempt(node, scope, lines):
            return
        answers: list[dict[str, Any]] | None = [] if functions else None
        first = await variables(self.session.statements)  # as it sees them until it has called a function
        while True:
            mark, settings = self.session.dynamic.mark(), {"answers": json.dumps(answers), "handling": self.handling}
            try:
                return await run_leaf(self.session, scope, node, lines, first if answers else None, **settings)
            except Failure as failure:
                asked = failure.result.error_field(pq.DiagnosticField.MESSAGE_DETAIL)
                if failure.state != STEPS or not asked or answers is None:
                    raise
                done = await self.session.dynamic.undo(mark)
                answers.append(
                    {**await self._answer(json.loads(asked), scope), "state": await variables(self.session.statements)}
                )
                self.session.dynamic.redo(done)
            finally:
                await self._settle()

    async def _answer(self, question: dict[str, Any], scope: ProgramScope) -> dict[str, Any]:
        if "sequence" in question:
            number = await self.value(Phrase(f"nextval({literal(question['sequence'])})"), scope)
            return {"result": (number or b"").decode()}
        return await calls.answer(self, question, question["definer"] or "")

    async def attempt(self, node: Phrase, scope: ProgramScope, lines: tuple[Declared, ...] = ()) -> bool:
        """As run_leaf; False if it needs steps, and nothing was done."""
        mark = self.session.dynamic.mark()
        try:
            if node.text != "NULL":
                await run_leaf(self.session, scope, node, lines, handling=self.handling)
        except Failure as failure:
            if failure.state != STEPS:
                raise
            self.session.dynamic.redo(await self.session.dynamic.undo(mark))
            return False
        return True

    async def _settle(self) -> None:
        """A definition commits, even one that fails."""
        if self.session.redefined:
            await self.end(self.session.commit)
            self.session.forget_definitions()
            await self.session.database.revalidation.run(self.session.identity)
            self.session.catalog = await self.session.database.current_catalog()
            await make_temporaries(self.session)

    async def _whole(self, node: steps.WholeStep, scope: ProgramScope) -> None:
        done = await self.attempt(node.plain, scope)
        await self.statements((node.failed if done else node.otherwise,), scope)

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
        await self.leaf(node.opening, scope)
        cursor, count = scope.find(node.cursor), 0
        if cursor is None or cursor.value is None:
            raise OraError(1001, "invalid cursor")
        async with aclosing(loop_rows(self.session, cursor.value.decode(), scope.owner)) as records:
            async for record in records:
                count += 1
                for name, value in ((f"{node.cursor}$count", str(count)), (f"{node.cursor}$found", "true")):
                    if attribute := scope.find(name):
                        attribute.value = value.encode()
                if not await self._round(node, ProgramScope(scope, scope.owner, {fold(node.name): record})):
                    return

    async def _exit(self, node: plsql.Exit, scope: ProgramScope) -> None:
        if node.condition is None or await self._true(node.condition, scope):
            raise Leave(node.label, node.again)

    async def _goto(self, node: plsql.Goto, scope: ProgramScope) -> None:
        raise Jump(node.label)

    async def _return(self, node: plsql.Return, scope: ProgramScope) -> None:
        raise Returned(await self.value(node.value, scope) if node.value else None)

    # ---- blocks and exceptions
    async def body(self, node: steps.BlockStep, frame: ProgramScope) -> bytes | None:
        """The block of a program; what a function returns."""
        try:
            await self._block(node, frame)
        except Returned as returned:
            return returned.value
        return None

    async def _block(self, node: steps.BlockStep, scope: ProgramScope) -> None:
        inner = ProgramScope(scope, scope.owner, programs=node.programs, labels=node.labels)
        if node.declared:
            await self.leaf(NOTHING, inner, node.declared)
        try:
            await self.statements(node.body, inner)
        except Failure as failure:
            await self._handle(node, inner, failure)
        except Leave as leave:
            if not leave.label or leave.label not in node.labels or leave.again:
                raise

    async def _handle(self, node: steps.BlockStep, scope: ProgramScope, failure: Failure) -> None:
        if not node.handlers or failure.state == STEPS:
            raise failure
        holder = ProgramScope(scope, scope.owner, caught=failure)
        described, outer = await as_caught(self.session, failure), self.handling
        holder.variables[node.failure] = ScopedVariable(Shape("sys.failure"), value=described)
        for test, body in node.handlers:
            if await self._true(test, holder):
                self.handling = (described or b"").decode()
                try:
                    return await self.statements(body, holder)
                finally:
                    self.handling = outer
        raise failure

    async def _reraise(self, node: plsql.Raise, scope: ProgramScope) -> NoReturn:
        caught = scope.handled()
        raise caught if caught is not None else OraError(6501, "PL/SQL: program error")

    # ---- transactions
    async def _transaction(self, node: plsql.Transaction, scope: ProgramScope) -> None:
        savepoint = quote(fold(node.savepoint))
        self.savepoints += bool(node.savepoint)
        if node.word == "SAVEPOINT":
            await self.session.statements.begin()
            await self.session.statements.savepoint(f"SAVEPOINT {savepoint}")
        elif not node.savepoint:
            await self.end(self.session.commit if node.word == "COMMIT" else self.session.rollback)
        elif self.session.in_transaction:
            await self.session.rollback_to(savepoint)
        else:
            raise OraError(*no_savepoint(node.savepoint))

    async def end(self, end: Callable[[], Awaitable[None]]) -> None:
        """Commit or roll back; open cursors go on."""
        self.ends += 1
        async with holding(self.session):
            try:
                await end()
            except OraError:
                self.session.forget_blocks()
                raise

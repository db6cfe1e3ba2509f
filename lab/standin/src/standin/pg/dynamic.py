"""EXECUTE IMMEDIATE of a text put together at run time. The running program asks by a notice (sys.dynamic); the answer
is a row that it waits for: PostgreSQL's text of a query or change, or the statements of a definition or a block."""

from __future__ import annotations

import asyncio
import json
import zlib
from collections.abc import Awaitable, Callable
from dataclasses import dataclass, field
from functools import partial
from typing import TYPE_CHECKING, Any

import psycopg

from standin.interface import OraError, Parsed, StatementKind
from standin.pg.autonomous import run_autonomous
from standin.pg.ddllocks import impatient
from standin.pg.definitions import required
from standin.pg.error_table import listed_error
from standin.pg.lookups import informed
from standin.pg.settings import role_setting, setting_of
from standin.pg.users import change_user, require_held
from standin.sql.catalog import Catalog
from standin.sql.checking.privileges import needed, needed_first
from standin.sql.compile import block_probes, compile_block
from standin.sql.cursor import TokenCursor
from standin.sql.define import define_in_program
from standin.sql.definitions import Action, User, is_program
from standin.sql.durability import refuse_commit_nowait
from standin.sql.exceptions import own_state
from standin.sql.length_units import with_char_units
from standin.sql.names import dollar_quoted, fold, literal, quote
from standin.sql.reading.definitions import read_definition
from standin.sql.refusal import refuse
from standin.sql.statements import parse_statement
from standin.sql.translate import Translated, translate
from standin.sql.writing.dictionary import call
from standin.sql.writing.programs.layout import OWN_MOMENT

if TYPE_CHECKING:
    from standin.pg.session import PgSession

_ASKING, _OPENING = "OD001", "OD003"
_BY_NAME = -1  # parameters of DBMS_SQL, which are bound later
Done = list[tuple[object, dict[str, Any] | OraError]]  # what was asked for, and the answer


@dataclass(frozen=True)
class DynamicRequest:
    """What a program says of the text it asks for. types: PostgreSQL's of its arguments; modes: i, o or b each.
    definer: whose rights the program has, if not the session's. may_step: the call can be run again in steps."""

    ticket: str
    schema: str
    parameters: int
    types: list[str] = field(default_factory=list)
    modes: str = ""
    definer: str | None = None
    may_step: bool = False
    length_semantics: str | None = None


class DynamicStatements:
    """Answers the questions of one session's programs."""

    def __init__(self, session: PgSession) -> None:
        self._session = session
        self._running: set[asyncio.Task[None]] = set()
        self._done: Done = []  # what this call has had done outside its transaction
        self._earlier: Done = []  # the same of attempts that were undone: it is not done twice
        self.locks_watched = False  # the server limits the lock waits of the program's DDL
        self.opened = 0  # how often a package's cursor was opened

    def begin(self) -> None:
        """A call begins."""
        self._earlier, self._done = [], []

    def mark(self) -> int:
        """An attempt begins that may turn out to need steps."""
        return len(self._done)

    async def undo(self, mark: int) -> Done:
        """PostgreSQL has undone it; returns what it has had done outside the transaction."""
        await self._session.statements.guarded_text(call("forget_attempt"))
        self._done, done = self._done[:mark], self._done[mark:]
        return done

    def redo(self, done: Done) -> None:
        """The next attempt begins."""
        self._earlier[:0] = done

    async def _once(self, what: object, do: Callable[[], Awaitable[Any]]) -> dict[str, Any]:
        answer: dict[str, Any] | OraError
        try:
            answer = self._earlier.pop(0)[1] if self._earlier and self._earlier[0][0] == what else await do() or {}
        except OraError as error:
            answer = error
        self._done.append((what, answer))
        if isinstance(answer, OraError):
            raise answer
        return answer

    async def _aside(self, statement: str, user: str) -> None:
        """One of PostgreSQL's statements, in a transaction of its own."""
        await (await self._session.as_owner(user)).statements.text(statement)

    def heard(self, notice: psycopg.errors.Diagnostic) -> None:
        """A notice of the connection; called while a program runs."""
        self.opened += notice.sqlstate == _OPENING
        if notice.sqlstate != _ASKING:
            return
        question = json.loads(notice.message_detail or "{}")
        task = asyncio.get_running_loop().create_task(self._answer(notice.message_primary or "", question))
        self._running.add(task)
        task.add_done_callback(self._running.discard)

    async def _answer(self, text: str, question: dict[str, Any]) -> None:
        try:
            if "path" in question:
                answer = await self._once(question["path"], partial(run_autonomous, self._session, question))
            elif "state" in question:  # of an error that a handler has caught
                answer = dict(zip(("number", "text"), listed_error(question["state"], text) or (), strict=False))
            elif "aside" in question:
                answer = await self._once("aside", partial(self._aside, text, question["aside"]))
            else:
                answer = await self._translated(text, DynamicRequest(**question))
        except OraError as error:
            answer = {"code": own_state(error.code), "message": error.message}
        row = f"({literal(question['ticket'])}, {literal(json.dumps(answer))}::jsonb)"
        await self._session.database.admin.text(f"INSERT INTO sys.dynamic$ VALUES {row}")

    async def _translated(self, text: str, question: DynamicRequest) -> dict[str, Any]:
        self._session.catalog = await self._session.database.current_catalog()
        parsed = parse_statement(text)
        if parsed.kind in (StatementKind.QUERY, StatementKind.DML):
            user = question.definer or fold(self._session.identity.user.upper())
            translated = await informed(
                self._session, lambda known: translate(text, question.schema, known, True, user)
            )
            if question.definer and (tables := translated.of_others(question.definer)):
                await self._session.database.admin.text(call("require_direct", question.definer, tables, "dynamic"))
            return _statement(translated, parsed, question)
        if parsed.kind is StatementKind.DDL:
            return await self._definition(text, question)
        if parsed.kind is StatementKind.PLSQL:
            _check(question.parameters, len(parsed.binds))
            return await informed(self._session, lambda known: _block(text, parsed, question, known))
        return _control(text, question)

    async def _definition(self, text: str, question: DynamicRequest) -> dict[str, Any]:
        session, schema = self._session, question.schema
        await require_held(session, needed_first(text), question.definer)
        if question.length_semantics == "CHAR":
            text = with_char_units(text, is_program(read_definition(text)))
        node = read_definition(text)
        _check(question.parameters, 0)
        if question.may_step:
            return {"statements": [call("step_needed", "DDL")], "commits": True}
        statements = await informed(
            session, partial(define_in_program, text, node, schema, definer=question.definer or ""), text
        )
        if isinstance(node, User | Action) and node.kind == "USER":
            await self._once(text, partial(change_user, session, node, question.definer))
        session.redefined = True
        allowed = [call("require_commit_allowed"), *required(needed(node))]
        return {
            "statements": [*allowed, *(statements if self.locks_watched else impatient(statements))],
            "commits": True,
        }


def _statement(translated: Translated, parsed: Parsed, question: DynamicRequest) -> dict[str, Any]:
    if translated.counted:
        refuse("EXECUTE IMMEDIATE of INSERT ALL")
    if translated.summed:
        refuse("EXECUTE IMMEDIATE of RETURNING an aggregate")
    outs = question.parameters - question.modes.count("i") if question.modes else 0
    answer: dict[str, Any] = {"text": translated.text}
    if question.parameters == _BY_NAME:
        answer["binds"] = [bind.name for bind in parsed.binds if not bind.returning]
        return {**answer, "query": True} if parsed.kind is StatementKind.QUERY else answer
    _check(question.parameters - outs, translated.parameters)
    return {**answer, "change": True} if any(bind.returning for bind in parsed.binds) else answer


def _block(text: str, parsed: Parsed, question: DynamicRequest, catalog: Catalog) -> dict[str, Any]:
    """A function of the session; with placeholders it is called with the arguments and gives all of them back."""
    block = compile_block(text, question.schema, catalog)
    types = ["text" if kind == "unknown" else kind for kind in question.types]
    binds = {"b$" + bind.name.lower(): kind for bind, kind in zip(parsed.binds, types, strict=False)}
    probes = [*block.made, *block_probes(text, question.schema, catalog, binds)]
    if block.program is not None:
        return {"statements": [*probes, call("step_needed", "COMMIT")]}
    parameters = ", ".join(f"INOUT {quote(name)} {kind}" for name, kind in binds.items())
    digest = zlib.crc32(f"{question.definer} {question.schema} {parameters} {text}".encode())
    name = f"pg_temp.{quote(f'dyn${digest:08x}')}"
    returns = "" if parameters else "RETURNS void "
    function = (
        f"CREATE OR REPLACE FUNCTION {name}({parameters}) {returns}LANGUAGE plpgsql {OWN_MOMENT} "
        f"AS {dollar_quoted(block.text)}"
    )
    made = [*probes, function]
    if not parameters:
        return {"statements": [*made, f"SELECT {name}()"]}
    marks = ", ".join(f"${number + 1}" for number in range(len(parsed.binds)))
    return {"statements": made, "text": f"SELECT * FROM {name}({marks})"}


def _control(text: str, question: DynamicRequest) -> dict[str, Any]:
    """SET ROLE, and ALTER SESSION SET of what is a setting of PostgreSQL's session; the rest needs steps."""
    cursor = TokenCursor(text.rstrip().rstrip(";"))
    if cursor.at_word("COMMIT"):
        refuse_commit_nowait(cursor)
    if cursor.at_any({"COMMIT", "ROLLBACK", "SAVEPOINT"}) or cursor.at_word(
        "ALTER", "SESSION", "SET", "CURRENT_SCHEMA"
    ):
        return {"statements": [call("step_needed", cursor.token.value)]}
    if cursor.accept("SET", "ROLE"):
        if question.definer:
            raise OraError(6565, "cannot execute SET ROLE from within stored procedure")
        return {"statements": [role_setting(cursor)]}
    if cursor.accept("ALTER", "SYSTEM"):
        refusal = call("fail", "O3001", "unimplemented feature: EXECUTE IMMEDIATE of ALTER SYSTEM")
        return {"statements": [*required("ALTER SYSTEM"), refusal]}
    if not cursor.accept("ALTER", "SESSION", "SET"):
        refuse(f"EXECUTE IMMEDIATE of {cursor.token.value} {cursor.peek().value}")
    name = cursor.next().value
    if name == "ISOLATION_LEVEL":
        refuse(f"EXECUTE IMMEDIATE of ALTER SESSION SET {name}")
    cursor.expect_op("=")
    setting = setting_of(name, cursor.next().value)
    cursor.finish()
    return {"statements": [setting] if setting else []}


def _check(given: int, wanted: int) -> None:
    if given not in (wanted, _BY_NAME):
        raise (
            OraError(1008, "not all variables bound")
            if given < wanted
            else OraError(1006, "bind variable does not exist")
        )

"""Leaves: statements that PostgreSQL runs as a function of the session, which takes and gives back the variables."""

from __future__ import annotations

import zlib
from typing import TYPE_CHECKING

from psycopg import pq

from standin.pg.statements import Failure
from standin.pg.stepping.scopes import ProgramScope, ScopedVariable
from standin.sql.names import as_definer, dollar_quoted, literal, quote
from standin.sql.shapes import Declared
from standin.sql.steps import Phrase
from standin.sql.writing.dictionary import call
from standin.sql.writing.programs.layout import COLUMN_FIRST, STEPPABLE, block
from standin.sql.writing.types import from_stored

if TYPE_CHECKING:
    from standin.pg.session import PgSession

_TEXT = 25
STEPS = b"OD002"  # sys.step_needed
NOTHING = Phrase("")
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


def _declaration(name: str, variable: ScopedVariable, number: int) -> str:
    if variable.cursor:
        return variable.cursor.text
    given, kind = f'"p$"[{number + 1}]', variable.shape.pg
    if kind == "record":
        return f"{quote(name)} record;"
    if variable.shape.is_anchor:
        return f'"t${number}" {kind}; {quote(name)} {kind} := sys.stored_as({given}, "t${number}");'
    return f"{quote(name)} {kind} := {from_stored(given, kind)};"


def _function(
    variables: list[tuple[str, ScopedVariable]], new: list[Declared], lines: tuple[Declared, ...], text: str
) -> str:
    """The body. new: variables that it declares itself; they are given back too."""
    given = [_declaration(name, variable, number) for number, (name, variable) in enumerate(variables)]
    cursors = [f'{quote(n)} := "p$"[{i + 1}]' for i, (n, v) in enumerate(variables) if v.cursor]
    names = [name for name, _ in variables] + [item.name for item in new]
    back = [
        f'"p$"[{number + 1}] := {quote(name)}::text'
        for number, name in enumerate(names)
        if not (number < len(variables) and variables[number][1].shape.pg == "record")
    ]
    inner = block([*cursors, *([text] if text else []), *back], lines)
    outer = "\n".join(["DECLARE", *given, ""]) if given else ""
    return f"{COLUMN_FIRST}{outer}BEGIN\n{inner};\nEND"


async def run_leaf(
    session: PgSession,
    scope: ProgramScope,
    phrase: Phrase,
    lines: tuple[Declared, ...] = (),
    state: str | None = None,
    **settings: str,
) -> None:
    """Run statements; with lines also declare variables, which become the scope's. state: the variables of packages
    as it is to find them. settings: ora.NAME while it runs (sql/630_outliving.sql). Raises Failure."""
    fresh = {line.name for line in lines}
    named = phrase.named.union(*(line.named for line in lines)) - fresh
    known = list(dict(scope.known(named)).items())
    kept = [line for line in lines if line.shape.pg != "record"]
    body = _function(known, kept, lines, phrase.text)
    count = len(known) + len(kept)
    path = f" {as_definer(scope.owner)}" if scope.owner else ""
    name = f'pg_temp."step${zlib.crc32((path + body).encode()):08x}{count}"'
    for _, variable in known:
        await ensure(session, variable.made)
    head = f'{name}(INOUT "p$" text[]) LANGUAGE plpgsql {STEPPABLE}{path}'  # an array: there may be more than 100
    await ensure(session, call("make_step", name, f"CREATE FUNCTION {head} AS {dollar_quoted(body)}", scope.owner))
    values = [variable.value for _, variable in known] + [None] * len(kept)
    marks = ", ".join(f"${number + 1}" for number in range(count))
    query = f"SELECT unnest({name}(ARRAY[{marks}]::text[]))"
    settings = {f"ora.{name}": value for name, value in settings.items() if value}
    setup = _setting(settings) + ("" if state is None else f", set_config('ora.state', {literal(state)}, false)")
    result = (await session.statements.execute(query, (_TEXT,) * count, [values], [0] * count, True, setup))[0]
    if settings:
        await session.statements.text(_setting(dict.fromkeys(settings, "")))
    for number, (_, variable) in enumerate(known):
        if result.get_value(number, 0) != values[number]:  # it may be there under a second name, with its label
            variable.value = result.get_value(number, 0)
    for line in lines:
        value = result.get_value(len(known) + kept.index(line), 0) if line in kept else None
        scope.variables[line.name] = ScopedVariable(line.shape, line if line.query else None, value=value)


def _setting(settings: dict[str, str]) -> str:
    calls = ", ".join(f"set_config('{name}', {literal(value)}, true)" for name, value in settings.items())
    return calls and f"SELECT {calls}"


async def as_caught(session: PgSession, failure: Failure) -> bytes | None:
    """What a handler knows of a leaf's failure: a sys.failure as text."""
    fields = [
        "NULL" if name is None else literal((failure.result.error_field(name) or b"").decode(errors="replace"))
        for name in _FIELDS
    ]
    await session.statements.begin()
    result = await session.statements.text(f"SELECT sys.caught(ROW({', '.join(fields)})::sys.failure)::text")
    return result.get_value(0, 0)


async def ensure(session: PgSession, statement: str) -> None:
    """Make what is not there yet; a rollback takes what its transaction made."""
    if statement and statement not in session.steps:
        await session.statements.guarded_text(statement)
        session.steps.add(statement)

"""Autonomous transactions: a program runs step by step in a session of its own, and must have ended its transaction
when it returns. It sees nothing that its caller has not committed, and what it commits stays."""

from __future__ import annotations

import json
from typing import TYPE_CHECKING, Any

from lab.standin.interface import OraError
from lab.standin.pg.refusals import of_program
from lab.standin.pg.statements import Failure
from lab.standin.pg.stepping.rows import close_held
from lab.standin.pg.stepping.runner import Runner
from lab.standin.pg.stepping.scopes import ProgramScope
from lab.standin.pg.stepping.sources import program_of
from lab.standin.pg.temporaries import make_temporaries
from lab.standin.sql.names import literal

if TYPE_CHECKING:
    from lab.standin.pg.session import PgSession

# the functions that stepping makes, and sequences, are no changes
_CHANGED = """SELECT 1 FROM pg_locks l JOIN pg_class c ON c.oid = l.relation WHERE l.pid = pg_backend_pid()
AND l.locktype = 'relation' AND l.mode <> 'AccessShareLock' AND c.relkind <> 'S'
AND c.relnamespace <> 'pg_catalog'::regnamespace LIMIT 1"""


async def run_autonomous(session: PgSession, question: dict[str, Any]) -> dict[str, Any]:
    """question: path (owner first), as whom, arguments as text, settings to take along. The answer has the
    parameters, a function's result and the settings. Raises OraError."""
    owner, *path = question["autonomous"]
    other = await session.as_owner(question.get("as", owner))
    other.catalog = await session.database.current_catalog()
    await make_temporaries(other)
    await _settings(other, {**question["settings"], "ora.definer": question.get("definer")})
    try:
        return await _run(other, owner, tuple(path), question["arguments"])
    except Failure as failure:
        if b"lock timeout" in failure.result.error_message:  # its holder is most likely the caller
            raise OraError(60, "deadlock detected while waiting for resource") from failure
        raise await of_program(other, failure) from failure
    finally:
        await other.rollback()
        await close_held(other)
        await _settings(other, {"ora.user": other.identity.user, "ora.definer": None})


async def _settings(other: PgSession, settings: dict[str, str | None]) -> None:
    calls = ", ".join(f"set_config({literal(name)}, {literal(value or '')}, false)" for name, value in settings.items())
    await other.statements.text(f"SELECT {calls}")


async def _run(other: PgSession, owner: str, path: tuple[str, ...], arguments: list[str | None]) -> dict[str, Any]:
    program = await program_of(other, owner, path, owner)
    if program is None:
        raise OraError(4043, f"object {'.'.join(path).upper()} does not exist")
    runner = Runner(other)
    given = {
        item.name: None if value is None else value.encode()
        for item, value in zip(program.parameters, arguments, strict=True)
    }
    frame = await runner.enter(program, given, ProgramScope())
    result = await runner.run(program, frame)
    await _must_be_over(other)
    out = [variable.value if (variable := frame.find(item.name)) else None for item in program.parameters]
    settings = await other.statements.text(
        "SELECT jsonb_object_agg(name, current_setting(name, true)) "
        "FROM unnest(ARRAY['ora.state', 'ora.output', 'ora.output_enabled']) AS name"
    )
    return {
        "out": [None if value is None else value.decode() for value in out],
        "result": None if result is None else result.decode(),
        "settings": json.loads(settings.get_value(0, 0) or b"{}"),
    }


async def _must_be_over(other: PgSession) -> None:
    if not other.in_transaction:
        return
    changed = await other.statements.text(_CHANGED)
    if changed.ntuples:
        raise OraError(6519, "active autonomous transaction detected and rolled back")

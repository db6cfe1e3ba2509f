"""Autonomous transactions: a program runs step by step in a session of its own, and must have ended its transaction
when it returns. It sees nothing that its caller has not committed, and what it commits stays."""

from __future__ import annotations

import json
from typing import TYPE_CHECKING, Any

from standin.interface import OraError
from standin.pg.refusals import of_program
from standin.pg.statements import Failure
from standin.pg.stepping.calls import answer
from standin.pg.stepping.rows import close_held
from standin.pg.stepping.runner import Runner
from standin.pg.temporaries import make_temporaries
from standin.sql.writing.dictionary import call

if TYPE_CHECKING:
    from standin.pg.session import PgSession

# the functions that stepping makes, and sequences, are no changes
_CHANGED = """SELECT 1 FROM pg_locks l JOIN pg_class c ON c.oid = l.relation WHERE l.pid = pg_backend_pid()
AND l.locktype = 'relation' AND l.mode <> 'AccessShareLock' AND c.relkind <> 'S'
AND c.relnamespace <> 'pg_catalog'::regnamespace LIMIT 1"""


async def run_autonomous(session: PgSession, question: dict[str, Any]) -> dict[str, Any]:
    """question: as for `answer`, with `as` whom and the `settings` to take along, which the answer has too. Raises
    OraError."""
    other = await session.as_owner(question["as"])
    other.catalog = await session.database.current_catalog()
    await make_temporaries(other)
    await _settings(other, {**question["settings"], "ora.definer": question.get("definer"), "ora.handling": None})
    try:
        return await _run(other, question)
    except Failure as failure:
        if b"lock timeout" in failure.result.error_message:  # its holder is most likely the caller
            raise OraError(60, "deadlock detected while waiting for resource") from failure
        raise await of_program(other, failure) from failure
    finally:
        await other.rollback()
        await close_held(other)
        await _settings(other, {"ora.user": other.identity.user, "ora.definer": None})


async def _settings(other: PgSession, settings: dict[str, str | None]) -> None:
    await other.statements.text(call("take_settings", json.dumps(settings)))


async def _run(other: PgSession, question: dict[str, Any]) -> dict[str, Any]:
    given = await answer(Runner(other, question["settings"].get("ora.handling") or ""), question)
    await _must_be_over(other)
    settings = await other.statements.text(
        "SELECT jsonb_object_agg(name, current_setting(name, true)) "
        "FROM unnest(ARRAY['ora.state', 'ora.output', 'ora.output_enabled']) AS name"
    )
    return {**given, "settings": json.loads(settings.get_value(0, 0) or b"{}")}


async def _must_be_over(other: PgSession) -> None:
    if not other.in_transaction:
        return
    changed = await other.statements.text(_CHANGED)
    if changed.ntuples:
        raise OraError(6519, "active autonomous transaction detected and rolled back")

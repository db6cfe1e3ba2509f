"""Running a query: what was worked out about it is kept, and its rows come as they are wanted."""

from __future__ import annotations

from collections.abc import Sequence
from typing import TYPE_CHECKING

from standin.interface import BindType, ExecuteOptions, ExecuteResult, Parsed, Value
from standin.pg.binds import formats, parameters
from standin.pg.layout import Layout
from standin.pg.plan import Plan
from standin.pg.refusals import explain
from standin.pg.rows import PgRows, StreamedRows
from standin.pg.statements import Failure

if TYPE_CHECKING:
    from standin.pg.session import PgSession


async def run_query(
    session: PgSession, parsed: Parsed, types: Sequence[BindType], values: Sequence[Value], options: ExecuteOptions
) -> ExecuteResult:
    """Open it."""
    plan = session.cache.plans.get(parsed.sql)
    if plan is None or not plan.holds(types, session.schema, session.catalog):
        plan = await _made(session, parsed, types)
    row = parameters(values, types)
    if options.scrollable or plan.translated.locks or plan.translated.surveys:
        return await _whole(session, parsed, plan, row)
    try:
        stream = await session.statements.open(plan.translated.text, plan.oids, row, plan.formats)
    except Failure as failure:
        raise await explain(session, plan.attempt(parsed, row), failure) from failure
    if plan.layout is None and stream.first is not None:
        plan.layout = Layout.of(await session.cache.columns(plan.translated.text, plan.oids, stream.first))
    return ExecuteResult(rows=StreamedRows(stream, plan.layout or Layout.of(())))


async def _made(session: PgSession, parsed: Parsed, types: Sequence[BindType]) -> Plan:
    translated = await session.translated(parsed.sql)
    oids = session.database.binds.oids(types)
    plan = Plan(tuple(types), session.schema, session.catalog, translated, oids, formats(types))
    session.cache.plans.keep(parsed.sql, plan)
    return plan


async def _whole(session: PgSession, parsed: Parsed, plan: Plan, row: Sequence[bytes | None]) -> ExecuteResult:
    """All rows at once: they are scrolled, locked by the statement itself, or need a setting."""
    translated, oids = plan.translated, plan.oids
    setup = f"SET LOCAL lock_timeout = '{translated.lock_wait}s'" if translated.lock_wait else ""
    if translated.surveys:  # PostgreSQL expects one row of a dictionary view, and would read another for each
        setup = "SELECT set_config('enable_nestloop', 'off', true)"
    result = (await session.run(parsed.sql, translated, oids, [row], plan.formats, translated.locks, setup))[0]
    if setup:
        await session.statements.text("SET LOCAL lock_timeout = 0", "SET LOCAL enable_nestloop = on")
    return ExecuteResult(rows=PgRows(result, await session.cache.columns(translated.text, oids, result)))

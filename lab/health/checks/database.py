"""Checks inside the database: accounts, sequences, locks and long-running sessions."""

import asyncio
from collections.abc import AsyncIterator, Callable, Sequence
from contextlib import asynccontextmanager
from dataclasses import replace
from functools import partial
from typing import Any

import oracledb

from lab.core.errors import BadInput
from lab.core.problems import Code, Problem
from lab.core.text import _
from lab.health.check import (
    ARRAY,
    BOTH_NODES,
    NIGHTLY,
    ONE_NODE,
    PAIR,
    Check,
    HealthCheckAborted,
    Problems,
    require_inventory_value,
)
from lab.health.checks.expiry import report_if_expired_or_expiring
from lab.health.oracle_client import (
    connect_in_thread,
    explain_thin_mode_limit,
    resolve_alias,
    sum_waits_for_silent_addresses,
)
from lab.health.refusals import raise_if_password_rejected_before, record_rejected_password
from lab.health.server import HealthCheckTarget
from lab.plan.production import DatabaseLogon
from lab.schema.tables.queries import REJECTED

CANCEL_AGAIN_S = 0.5
LOCK_HELD_S = 3
IDLE_S, IDLE_ON_REPLICA_S = 60, 5  # in production, a form may hold its row while a person types
LONG_CALL_S = 5
LONG_CALLS_IN_PRODUCTION_S = 60  # of all sessions of one program together, because one short report is normal there
MISSING_RIGHT = ("ORA-00942", "ORA-01031")
ACCOUNTS = "SELECT username, account_status, expiry_date FROM dba_users"
EXHAUSTED = """SELECT sequence_owner, sequence_name FROM dba_sequences
WHERE cycle_flag = 'N' AND last_number NOT BETWEEN min_value AND max_value"""
# Sessions that block others, that lock a whole table (modes 4 to 6), or that are idle with locked rows.
BLOCKERS = """SELECT l.id1, l.sid, s.serial#, s.username, s.program, s.machine, l.ctime, l.inst_id
FROM gv$lock l LEFT JOIN gv$session s ON s.inst_id = l.inst_id AND s.sid = l.sid
WHERE l.type = 'TM' AND l.ctime >= :held AND s.blocking_session IS NULL
  AND (l.lmode >= 4 OR (l.inst_id, l.sid) IN (SELECT blocking_instance, blocking_session FROM gv$session)
    OR s.status = 'INACTIVE' AND s.last_call_et >= :idle)"""
# Without sessions that wait for a lock, or for a queue or timer. The stand-in shows a working one with this event.
LONG_CALLS = """SELECT program, username, machine, inst_id, COUNT(*), MAX(last_call_et) FROM gv$session
WHERE type = 'USER' AND status = 'ACTIVE' AND last_call_et >= :seconds AND blocking_session IS NULL
  AND (state <> 'WAITING' OR wait_class <> 'Idle' OR event = 'SQL*Net message from client')
GROUP BY program, username, machine, inst_id HAVING SUM(last_call_et) >= :total ORDER BY SUM(last_call_et) DESC"""
OBJECT = "SELECT owner || '.' || object_name FROM dba_objects WHERE object_id = :id"
FindProblems = Callable[[oracledb.AsyncConnection], AsyncIterator[Problem]]


@Check(PAIR, [ONE_NODE, BOTH_NODES, ARRAY, NIGHTLY], name="database")
def check_database_is_usable(server: HealthCheckTarget) -> Problems:
    """Check that the database accepts a logon, and that no account, lock or sequence would stop the applications.

    Long-running sessions and expiring passwords are warnings.
    """
    require_inventory_value(server.described.database, "database")
    if not server.described.ssh:
        yield Code.NO_SSH()  # a logon alone does not make these procedures ready
    yield from assign_to_database_node(server, read_db_version_and_problems(server)[1])


def assign_to_database_node(server: HealthCheckTarget, problems: Sequence[Problem]) -> Problems:
    """Yield the database's problems as those of the node that runs it, if that node is known."""
    holders = [node.name for node in server.site if node.runs_primary_database]
    yield from (replace(problem, host=min(holders, default="")) for problem in problems)


def read_db_version_and_problems(server: HealthCheckTarget) -> tuple[str, list[Problem]]:
    """Return the database's version and its problems with accounts, sequences and locks.

    The result is cached, so servers that share a database need only one logon.
    """
    first = next(node for node in server.site if node.described.database == server.described.database)
    return first.compute_once("database", lambda: asyncio.run(_query_db_version_and_problems(first)))


async def _query_db_version_and_problems(server: HealthCheckTarget) -> tuple[str, list[Problem]]:
    if (access := server.described.database) is None:
        return "", []
    names = [name.upper() for name in (access.user, *access.accounts)]
    idle_s = IDLE_ON_REPLICA_S if server.replica else IDLE_S
    total_s = LONG_CALL_S if server.replica else LONG_CALLS_IN_PRODUCTION_S
    queries: list[tuple[str, FindProblems]] = [
        ("GV_$SESSION", partial(_find_long_calls, total_s=total_s)),  # first, because they slow the others down
        ("DBA_USERS", partial(_find_account_problems, names=names)),
        ("DBA_SEQUENCES", partial(_find_exhausted_sequences, owners=names)),
        ("GV_$LOCK, GV_$SESSION, DBA_OBJECTS", partial(_find_blocking_locks, idle_s=idle_s)),
    ]
    return await run_database_queries(server, access, queries)


async def run_database_queries(
    server: HealthCheckTarget, access: DatabaseLogon, queries: Sequence[tuple[str, FindProblems]]
) -> tuple[str, list[Problem]]:
    """Log on, and return the database's version and what the queries find. Each comes with the names of its views."""
    pending = list(queries)
    version = ""
    problems: list[Problem] = []
    has_answered = False
    while pending:  # a time-out ends the session, so the remaining queries get a new one
        try:
            async with log_on_to_database(server, access) as session:
                version = session.version
                while pending:
                    problems += await _run_query(session, *pending[0], is_dba=bool(server.replica))
                    del pending[0]
                    has_answered = True
        except HealthCheckAborted as stopped:
            if stopped.problem.code is not Code.QUERY_TIMED_OUT:
                return version, [*problems, stopped.problem]
            if pending:
                views, _find = pending.pop(0)
                problems.append(Code.VIEW_TOO_SLOW(views.replace("_$", "$"), server.timeout_s))
    return version, problems if has_answered else [Code.DATABASE_UNREACHABLE(Code.NOT_REACHED.message)]


@asynccontextmanager
async def log_on_to_database(
    server: HealthCheckTarget, access: DatabaseLogon, mode: oracledb.AuthMode = oracledb.AUTH_MODE_DEFAULT
) -> AsyncIterator[oracledb.AsyncConnection]:
    """Yield a database session, for at most the server's time-out. A refused password is not tried again.

    Raises:
        HealthCheckAborted: The logon or a query has failed.
    """
    account = f"{access.user}@{access.dsn}", access.password_file
    session = None
    try:
        raise_if_password_rejected_before(*account)
        password = server.described.read_password("database", access.password_file)
        dsn = resolve_alias(access.dsn)
        connect: Callable[..., Any] = partial(connect_in_thread, timeout_s=server.timeout_s)
        if server.replica and oracledb.is_thin_mode():  # its one address may freeze, and a thread cannot be cancelled
            connect = oracledb.connect_async
        async with (
            _insistent_timeout(server.timeout_s + sum_waits_for_silent_addresses(dsn)),
            connect(dsn, user=access.user, password=password, mode=mode) as session,
        ):
            yield session
    except (OSError, oracledb.Error, BadInput) as error:
        if session and isinstance(error, TimeoutError) and not server.replica:  # a replica's views are never slow
            raise HealthCheckAborted(Code.QUERY_TIMED_OUT(server.timeout_s)) from None
        if "ORA-01017" in str(error):
            record_rejected_password(*account)
        if "ORA-00257" in str(error):
            raise HealthCheckAborted(Code.ARCHIVE_FULL()) from None
        reason = error if isinstance(error, BadInput) else explain_thin_mode_limit(str(error))
        reason = reason or " ".join(str(error).splitlines()[:2])
        raise HealthCheckAborted(Code.DATABASE_UNREACHABLE(reason or Code.NOT_REACHED.message)) from None


@asynccontextmanager
async def _insistent_timeout(seconds: float) -> AsyncIterator[None]:
    """Like `asyncio.timeout`, but cancel until the block ends: a cancelled driver waits for the server again."""
    task = asyncio.current_task()
    assert task
    cancellations = 0
    timer: asyncio.TimerHandle

    def cancel() -> None:
        nonlocal timer, cancellations
        cancellations += 1
        task.cancel()
        timer = task.get_loop().call_later(CANCEL_AGAIN_S, cancel)

    timer = task.get_loop().call_later(seconds, cancel)
    try:
        yield
    except asyncio.CancelledError, oracledb.Error:
        if cancellations:
            raise TimeoutError from None
        raise
    finally:
        timer.cancel()
        for _cancellation in range(cancellations):
            task.uncancel()


async def _run_query(
    session: oracledb.AsyncConnection, views: str, find: FindProblems, *, is_dba: bool
) -> list[Problem]:
    """Return what `find` finds, or the right that it lacks. A DBA lacks none, so the error is reported instead."""
    try:
        return [problem async for problem in find(session)]
    except oracledb.DatabaseError as error:
        if is_dba and REJECTED.match(str(error)):
            return [Code.QUERY_REJECTED(f"{views.replace('_$', '$')}: {str(error).splitlines()[0]}")]
        if error.args[0].full_code in MISSING_RIGHT:
            return [Code.NO_RIGHT(f"SELECT ON {views}")]
        raise


async def _find_account_problems(session: oracledb.AsyncConnection, names: list[str]) -> AsyncIterator[Problem]:
    existing = {name: (status, expires) for name, status, expires in await session.fetchall(ACCOUNTS)}
    for name in names:
        status, expires = existing.get(name, ("missing", None))
        if not status.startswith("OPEN"):
            yield Code.ACCOUNT_CLOSED(name, status)
        elif expires:
            for problem in report_if_expired_or_expiring(_("the database password of {}").format(name), expires.date()):
                yield replace(problem, subject=name)


async def _find_exhausted_sequences(session: oracledb.AsyncConnection, owners: list[str]) -> AsyncIterator[Problem]:
    for owner, name in await session.fetchall(EXHAUSTED):
        if owner in owners:
            yield Code.SEQUENCE_EXHAUSTED(f"{owner}.{name}")


async def _find_blocking_locks(session: oracledb.AsyncConnection, idle_s: int) -> AsyncIterator[Problem]:
    for object_id, *blocker in await session.fetchall(BLOCKERS, [LOCK_HELD_S, idle_s]):
        table = next((name for (name,) in await session.fetchall(OBJECT, [object_id])), object_id)
        yield Code.LOCK_HELD(table, *("?" if value is None else value for value in blocker))


async def _find_long_calls(session: oracledb.AsyncConnection, total_s: int) -> AsyncIterator[Problem]:
    for sessions in await session.fetchall(LONG_CALLS, [LONG_CALL_S, total_s]):
        yield Code.LONG_RUNNING(*("?" if value is None else value for value in sessions))

"""ALTER SYSTEM: ending sessions, CHECKPOINT; everything else is refused by name."""

from __future__ import annotations

import re
from typing import TYPE_CHECKING

from standin.interface import OraError
from standin.sql.cursor import TokenCursor
from standin.sql.refusal import refuse
from standin.sql.tokens import TokenKind

if TYPE_CHECKING:
    from standin.pg.session import PgSession

_NUMBERS = re.compile(r"\s*(\d+)\s*,\s*(\d+)\s*(?:,\s*@\d+\s*)?")


async def alter_system(session: PgSession, cursor: TokenCursor) -> None:
    """The cursor is behind ALTER SYSTEM."""
    await session.statements.guarded_text("SELECT sys.require('ALTER SYSTEM')")
    if cursor.accept("KILL", "SESSION"):
        victim = _victim(cursor)
        for word in ("IMMEDIATE", "NOREPLAY"):
            cursor.accept(word)
        cursor.finish()
        await _kill(session, *victim)
    elif cursor.accept("DISCONNECT", "SESSION"):
        victim = _victim(cursor)
        if not cursor.accept("IMMEDIATE"):
            refuse(f"DISCONNECT SESSION {cursor.token.value}", cursor.token.start)
        cursor.finish()
        await _kill(session, *victim)
    elif cursor.accept("CHECKPOINT"):
        cursor.finish()
        await (await session.database.housekeeping()).text("CHECKPOINT")
    else:
        refuse(f"ALTER SYSTEM {cursor.token.value}", cursor.token.start)


def _victim(cursor: TokenCursor) -> tuple[int, int]:
    """The numbers in 'SID,SERIAL#'."""
    token = cursor.next()
    match = _NUMBERS.fullmatch(token.value) if token.kind is TokenKind.STRING else None
    if match is None:
        raise OraError(26, "missing or invalid session ID")
    return int(match.group(1)), int(match.group(2))


async def _kill(session: PgSession, sid: int, serial: int) -> None:
    target = session.database.session_of(sid, serial)
    if target is session:
        raise OraError(27, "cannot kill current session")
    if target is not None:
        return await target.kill()
    ended = await (await session.database.housekeeping()).text(  # sqlplus ends a session of the listener
        "SELECT pg_terminate_backend(b.pid) FROM sys.backends$ b JOIN sys.session$ s USING (sid) "
        f"WHERE sid = {sid} AND s.serial = {serial} AND s.server <> pg_backend_pid()"
    )
    if not ended.ntuples:
        raise OraError(30, "User session ID does not exist.")

"""PostgreSQL's processes for sessions: opened ahead, and used again by the same user's next session after a thorough
reset. Each has logged on as its user: nothing that a session does leads back to a superuser, since it never was one."""

from __future__ import annotations

import asyncio
import logging
from collections import deque

import tzlocal
from psycopg.conninfo import make_conninfo

from standin.interface import OraError
from standin.patience import Patience
from standin.pg.commands import SimpleQuery, failed
from standin.pg.connection import PgConnection

log = logging.getLogger(__name__)
# What every session's process is started with, so that a reset comes back to it.
SETTINGS = {
    "datestyle": "ISO,DMY",  # as NLS_DATE_FORMAT, which is DD-MON-RR at first
    "intervalstyle": "postgres",
    "extra_float_digits": "3",
    "bytea_output": "hex",
    "client_min_messages": "error",
    "standard_conforming_strings": "on",
    "check_function_bodies": "off",
    "timezone": "UTC",
    "jit": "off",
}
# No settings, statements, temporary objects, locks and sequence values of the last session.
_RESET = [SimpleQuery("DISCARD ALL")]
# Fails where another program has dropped the role meanwhile; a new one of its name is another role.
_STILL_THERE = [SimpleQuery("SELECT current_user")]
_AHEAD, KEPT, _SESSIONS = 1, 8, 100


class Backends:
    """_AHEAD: of a user's, opened before anybody asks; KEPT: idle at most; _SESSIONS: served by a process, one after
    the other. A role is PostgreSQL's name of a user."""

    def __init__(self, dsn: str) -> None:
        self._dsn = dsn
        self._settings = {**SETTINGS, "ora.system_zone": tzlocal.get_localzone_name()}
        self._patience = Patience()
        self._idle: deque[tuple[str, PgConnection]] = deque()
        self._opening: asyncio.Task[None] | None = None
        self._closed = False

    async def take(self, role: str) -> PgConnection:
        """A connection of this role that no session has. Raises OraError (1033, 1034, 18)."""
        try:
            while own := self._idle_of(role):
                self._idle.remove(own[-1])
                connection = own[-1][1]
                if not connection.dead and failed(await connection.run(_STILL_THERE)) is None:
                    return connection
                await connection.close()
            return await self.opened(role)
        finally:
            self._open_ahead(role)

    async def opened(self, role: str) -> PgConnection:
        """A new one."""
        return await PgConnection.open(make_conninfo(self._dsn, user=role), self._settings, self._patience)

    async def forget(self, role: str) -> None:
        """Close the idle ones of a role that is about to go: a later one of its name is another."""
        for one in self._idle_of(role):
            self._idle.remove(one)
            await one[1].close()

    def _idle_of(self, role: str) -> list[tuple[str, PgConnection]]:
        return [one for one in self._idle if one[0] == role]

    def _open_ahead(self, role: str) -> None:
        """In the background, so that the next logon need not wait for it."""
        if len(self._idle_of(role)) < _AHEAD and self._opening is None and not self._closed:
            self._opening = asyncio.get_running_loop().create_task(self._open_one(role))

    async def _open_one(self, role: str) -> None:
        try:
            await self._keep(role, await self.opened(role))
        except OraError as error:
            log.debug("no process ahead: %s", error.text)
        finally:
            self._opening = None

    async def give_back(self, role: str, connection: PgConnection) -> None:
        """After a session, its transaction ended. Never raises."""
        connection.on_notice(None)
        connection.served += 1
        try:
            await connection.cancels_arrived()
            clean = connection.served < _SESSIONS and failed(await connection.run(_RESET)) is None
        except OraError:
            clean = False
        if clean:
            await self._keep(role, connection)
        else:
            await connection.close()

    async def _keep(self, role: str, connection: PgConnection) -> None:
        if self._closed:
            await connection.close()
            return
        self._idle.append((role, connection))
        if len(self._idle) > KEPT:
            await self._idle.popleft()[1].close()

    async def close(self) -> None:
        """End the idle ones; what comes back later is closed too."""
        self._closed = True
        if self._opening is not None:
            await self._opening
        while self._idle:
            await self._idle.pop()[1].close()

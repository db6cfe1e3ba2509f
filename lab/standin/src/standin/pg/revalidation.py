"""Compiling stale views and programs again, before the next statement that could use them (sql/550_dependents.sql)."""

from __future__ import annotations

import asyncio
import json
import logging
import math
import time
from dataclasses import replace
from typing import TYPE_CHECKING, Any

from standin.identity import SessionIdentity
from standin.interface import OraError
from standin.pg.compiling import compile_source
from standin.sql.define import redefine
from standin.sql.names import unfold
from standin.sql.reading.definitions import read_definition
from standin.sql.writing.dictionary import call

if TYPE_CHECKING:
    from standin.pg.database import PgDatabase
    from standin.pg.session import PgSession

log = logging.getLogger(__name__)
DECLARATIONS, EVERYTHING = 2, 3  # turns of sys.stale$: specifications and views, then all code
_ROUNDS = 200  # more than any chain of dependencies needs
_RETRY = 30.0  # seconds until what was locked is tried again
_STALE = """SELECT json_agg(s ORDER BY turn, owner, name), (SELECT last_value FROM sys.outside$)
FROM sys.stale$ s WHERE turn <= {}"""


class Revalidation:
    """Of one database. due: the monotonic time from which something may have to be compiled."""

    def __init__(self, database: PgDatabase) -> None:
        self._database = database
        self._alone = asyncio.Lock()
        self.due = 0.0

    async def run(self, caller: SessionIdentity, last_turn: int = EVERYTHING) -> None:
        """Return when all is compiled, each object as its owner and outside the caller's transaction."""
        async with self._alone:
            if time.monotonic() < self.due or self._database.read_only:
                return
            postponed: list[dict[str, Any]] = []
            for _ in range(_ROUNDS):
                epoch = self._database.epoch
                answer = await (await self._database.housekeeping()).text(_STALE.format(last_turn))
                self._database.notice(answer.get_value(0, 1))  # what impdp has outdated needs what it has imported
                stale = [row for row in json.loads(answer.get_value(0, 0) or b"[]") if row not in postponed]
                if not stale:
                    break
                postponed += await self._round(caller, stale)
            if last_turn == EVERYTHING and (stale or epoch == self._database.epoch):
                self.due = time.monotonic() + _RETRY if postponed else math.inf

    async def _round(self, caller: SessionIdentity, stale: list[dict[str, Any]]) -> list[dict[str, Any]]:
        """Compile those of the first turn and owner; returns the ones that have to wait."""
        turn, owner = stale[0]["turn"], stale[0]["owner"]
        rows, done = [row for row in stale if (row["turn"], row["owner"]) == (turn, owner)], []
        try:
            async with self._database.own_session(replace(caller, user=unfold(owner), proxy_user=None)) as session:
                await session.statements.text("SET lock_timeout = '1s'")
                for row in rows:
                    done += [row] if await _compiled(session, row) else []
                    if turn < EVERYTHING:
                        self._database.forget_definitions()
        except OraError as error:
            log.warning("the objects of %s are compiled later: ORA-%05d", unfold(owner), error.code)
        self._database.forget_definitions()
        return [row for row in rows if row not in done]


async def _compiled(session: PgSession, row: dict[str, Any]) -> bool:
    """Whether it is now known to be valid or invalid."""
    sql, path = row["text"], (unfold(row["owner"]), unfold(row["name"]))
    table = tuple(map(unfold, row["fires_on"] or ()))
    claim = call("claim_source", row["owner"], row["name"], row["type"], sql)
    session.catalog = await session.database.current_catalog()
    try:
        node = replace(read_definition(sql), path=path, options=("OR REPLACE",))  # type: ignore[call-arg]
        await compile_source(session, sql, node, lambda known: redefine(sql, node, known, table), [claim], again=True)
    except OraError as error:
        log.warning("%s is compiled later: ORA-%05d", ".".join(path), error.code)
        return False
    return True

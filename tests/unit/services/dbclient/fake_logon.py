"""A database that answers, refuses or hangs as a test says, behind the pool of connections."""

import asyncio
from typing import Any

from lab.services.dbclient.logon import ConnectionFactory


class FakeConnection:
    """A fake database connection.

    ping and rollback hang while the database does. closing_takes: seconds. dead: its database has moved away, which
    shows when it is used.
    """

    def __init__(self, database: FakeDatabase) -> None:
        self._database, self.closed, self.closing_takes = database, False, 0.0
        self.dead = False

    async def ping(self) -> None:
        self._database.pings += 1
        await self._database.answer()

    async def rollback(self) -> None:
        await self._database.answer()

    def cursor(self) -> FakeConnection:
        """Return this object, which also acts as a cursor."""
        return self

    def __enter__(self) -> FakeConnection:
        return self

    def __exit__(self, *_: object) -> None:
        pass

    @property
    def rowcount(self) -> int:
        return 1

    async def execute(self, _: str, *positional: object, **values: object) -> None:
        if self.dead:
            raise ConnectionResetError
        if self._database.statement_s:
            await asyncio.sleep(self._database.statement_s)
        self._database.executed.append(values)
        self._database.commits += getattr(self, "autocommit", False)

    async def commit(self) -> None:
        self._database.commits += 1

    async def close(self) -> None:
        if self.closing_takes:
            await asyncio.sleep(self.closing_takes)
        self.closed = True


class FakeDatabase(ConnectionFactory):
    """A fake database. seconds: how long a logon takes. Counts logons, those at once, and pings."""

    def __init__(self, seconds: float = 0.01) -> None:
        self.seconds, self.refuses = seconds, False
        self.answers = asyncio.Event()
        self.answers.set()
        self.logons = self.at_once = self.most_at_once = self.pings = 0
        self.made: list[FakeConnection] = []
        self.executed: list[dict[str, object]] = []
        self.commits = 0
        self.refusals = 0
        self.statement_s = 0.0

    async def answer(self) -> None:
        await self.answers.wait()

    async def connect(self, timeout: float) -> Any:
        if self.refuses:
            self.refusals += 1
            raise ConnectionRefusedError("refused")
        self.logons += 1
        self.at_once += 1
        self.most_at_once = max(self.most_at_once, self.at_once)
        try:
            async with asyncio.timeout(timeout):
                await self.answer()
                await asyncio.wait([asyncio.ensure_future(asyncio.Event().wait())], timeout=self.seconds)
        finally:
            self.at_once -= 1
        self.made.append(FakeConnection(self))
        return self.made[-1]

"""The desks of one application server: patients wait in lines, and go from desk to desk."""

from __future__ import annotations

import asyncio
from collections.abc import AsyncIterator, Awaitable, Callable
from contextlib import AsyncExitStack, asynccontextmanager
from dataclasses import dataclass, field
from typing import Any, Protocol

from lab.core.plugins import Plugin
from lab.core.wait import pace_async
from lab.replica.workload.arrivals import Arrivals
from lab.replica.workload.config import Orders, Pace
from lab.replica.workload.executor import Counter
from lab.replica.workload.ledger import Ledger

Answer = dict[str, Any]
Visit = dict[str, Any]  # what a patient carries from desk to desk; `visit`: its key, `number`: its place, from 1
HOME = ""  # the line of those who leave


class Carry(Protocol):
    """Carries out an operation for the patient at the desk; None: it was refused or given up. part: distinguishes two
    operations of the same kind within a visit."""

    def __call__(self, operation: str, body: dict[str, Any], part: str = "") -> Awaitable[Answer | None]: ...


class Lookups(Protocol):
    """Reads what a group of clients wrote."""

    async def after(self, counter: Counter, run: str, operation: str, answer: Answer) -> None:
        """Start the lookups that are due after this acknowledged operation."""


Work = Callable[[Visit, int, Carry], Awaitable[str]]


@dataclass(frozen=True)
class Station:
    """One kind of desk. line: where patients wait for it, and what it is called. work: serves a patient at one of its
    windows (from 1) and says to which line the patient goes on. windows: how many; 0: one a counter."""

    line: str
    work: Work
    windows: int = 0


@dataclass
class Hall:
    """All desks of one application server. counters: one a window. stations: the first one is where patients arrive, at
    the pace's rate whatever the answers; they leave when an operation is refused or given up. lookups: reads what they
    wrote."""

    name: str
    run: str
    patients: Arrivals
    pace: Pace
    counters: list[Counter]
    stations: tuple[Station, ...] = ()
    waiting: dict[str, asyncio.Queue[Visit]] = field(default_factory=dict)
    lookups: Lookups | None = None

    @asynccontextmanager
    async def open(self) -> AsyncIterator[None]:
        """Desks work while the context is open."""
        self.waiting = {station.line: asyncio.Queue() for station in self.stations}
        async with AsyncExitStack() as stack:
            group = await stack.enter_async_context(asyncio.TaskGroup())
            tasks = [group.create_task(self._arrivals())]
            for station in self.stations:
                served = self.counters[: station.windows or None]
                tasks += [group.create_task(self._serve(station, *each)) for each in enumerate(served, 1)]
            try:
                yield
            finally:
                for task in tasks:
                    task.cancel()

    def begin_anew(self, seed: str) -> None:
        """Send those who wait home, so that the last outage's backlog does not weigh on the next; others come."""
        self.patients.reseed(seed)
        for line in self.waiting.values():
            while not line.empty():
                line.get_nowait()

    async def _arrivals(self) -> None:
        number = 0
        while True:
            await self.counters[0].ledger.working.wait()
            number += 1
            self.waiting[self.stations[0].line].put_nowait(
                {"visit": f"{self.run}-{self.name}-{number}", "number": number}
            )
            await pace_async(self.patients.interval(self.pace.visits_per_second))

    async def _serve(self, station: Station, window: int, counter: Counter) -> None:
        """One desk: serves the next patient in the line, and sends them on to the next desk."""
        desk = f"{self.name} {station.line} {window}"
        while True:
            visit = await self.waiting[station.line].get()

            async def carry(operation: str, body: dict[str, Any], part: str = "", of: Visit = visit) -> Answer | None:
                answer = await counter.carry_out(desk, operation, f"{of['visit']}-{operation}{part}", body)
                if answer and self.lookups:
                    await self.lookups.after(counter, self.run, operation, answer)
                return answer

            onward = await station.work(visit, window, carry)
            if onward:
                self.waiting[onward].put_nowait(visit)


Furnish = Callable[[Orders, Ledger, AsyncExitStack], Awaitable[list[Hall]]]


@dataclass(frozen=True)
class WorkloadPlugin(Plugin):
    """What makes the default site's clients in the workload's process."""

    module = "workload"
    furnish: Furnish

"""The simulated clients of one application server, which pass patient visits through queues."""

import asyncio
import time
from collections.abc import AsyncIterator, Awaitable, Callable, Sequence
from contextlib import AbstractAsyncContextManager, AsyncExitStack, asynccontextmanager
from dataclasses import dataclass, field
from functools import partial
from itertools import cycle
from math import inf
from typing import Any, Protocol

from lab.core.wait import deliberate_sleep_async
from lab.workload.arrivals import PatientArrivalGenerator
from lab.workload.config import RateAndTimeouts, RedirectClientsMessage, UseProgramMessage, WorkloadConfig
from lab.workload.executor import RequestExecutor
from lab.workload.ledger import ClientRequestLogWriter

Answer = dict[str, Any]
Visit = dict[str, Any]  # a visit's state; `visit`: its key, `number`: its position, from 1
END_OF_VISIT = ""  # no next queue: the visit ends
RUSH_S = 0.5  # most faults take effect sooner


class SendRequestCallback(Protocol):
    """A function that sends one request, such as a payment, for a simulated patient's visit."""

    def __call__(self, operation: str, body: dict[str, Any], part: str = "") -> Awaitable[Answer | None]:
        """Send one operation and return the response, or None if it was rejected or the client gave up.

        If a patient visit has the same operation several times, give each call a different `part`.
        """


class ReadRequestSender(Protocol):
    """An interface for sending read requests that fetch the data which the clients have written."""

    async def start_due_lookups(self, executor: RequestExecutor, run: str, operation: str, answer: Answer) -> None:
        """Start any read requests that should follow a successful write request.

        `operation` is the name of the write request, and `answer` is its response. `executor` is the object
        that sends the HTTP requests.
        """

    def forget_previous_lookups(self) -> None:
        """Do not repeat the earlier read requests, because a failover may have lost the data that they ask for."""


VisitHandler = Callable[[Visit, int, SendRequestCallback], Awaitable[str]]


@dataclass(frozen=True)
class PatientVisitStep:
    """One step of a simulated patient's visit, such as registration or payment.

    Attributes:
        line: The name of the step, which is also the name of its queue of waiting visits.
        work: The function that performs the step. It receives the visit and the client's number
            (from 1), and returns the name of the next step.
        client_count: How many clients perform the step in parallel. 0 means all clients.
    """

    line: str
    work: VisitHandler
    client_count: int = 0


class ClientGroup(Protocol):
    """The interface through which the workload process controls clients. `run` is the prefix of their keys."""

    run: str

    @property
    def pending_requests(self) -> int:
        """The number of requests that have no outcome yet."""

    def open(self) -> AbstractAsyncContextManager[None]:
        """Run the clients during the `async with` block."""

    def redirect(self, message: RedirectClientsMessage) -> None:
        """Send the clients that the message names to another server."""

    def use_program(self, message: UseProgramMessage) -> None:
        """Move clients of the message's server to its program."""

    def abandon_visits(self, lost_keys: list[str]) -> None:
        """Stop each visit that has lost one of these operations in a failover."""

    def reseed_and_clear_visit_queues(self, seed: str) -> None:
        """Discard all queued visits, and restart the random generator with `seed`."""


@dataclass
class ClientPool:
    """The simulated clients of one application server.

    Patients keep arriving even if the server does not respond. A patient's visit ends early if an
    operation is rejected or the client gives up.

    Attributes:
        pace: The arrival rate of patients, and the time-outs.
        executors: The objects that send the HTTP requests.
        visit_steps: The steps of a visit. New patients begin with the first step.
        lookups: The object that reads back the data which the clients wrote.
        lost_keys: The keys of the acknowledged operations that a failover has lost.
        sticky_cookies: For each program of the server, the `NAME=value` that keeps a client with it.
        payment_line: The step in which a patient pays, if there is one.
        writes: False if the clients only read.
    """

    name: str
    run: str
    patients: PatientArrivalGenerator
    pace: RateAndTimeouts
    executors: list[RequestExecutor]
    visit_steps: tuple[PatientVisitStep, ...] = ()
    waiting: dict[str, asyncio.Queue[Visit]] = field(default_factory=dict)
    lookups: ReadRequestSender | None = None
    lost_keys: set[str] = field(default_factory=set)
    sticky_cookies: Sequence[str] = ()
    payment_line: str = ""
    writes: bool = True
    _loses_next_answer: bool = False
    _visit_count: int = 0
    _held: list[Visit] = field(default_factory=list)
    _rush_end: float | None = 0.0  # None while the extra visits are held

    @property
    def pending_requests(self) -> int:
        """The number of requests that have no outcome yet."""
        return sum(executor.in_flight for executor in self.executors)

    def redirect(self, message: RedirectClientsMessage) -> None:
        """Send all further requests to another server, if the message is for these clients."""
        for executor in self.executors if message.desks_of == self.name else ():
            executor.switch_server(message.server, message.url)

    def use_program(self, message: UseProgramMessage) -> None:
        """Give the message's program its share of the clients again, or all of them, if they use its server."""
        if not any(executor.server == message.server for executor in self.executors):
            return
        if message.all_clients:
            for executor in self.executors:
                executor.set_cookie(message.cookie)
        else:
            self.spread_over_programs()

    def spread_over_programs(self) -> None:
        """Give each program its share of the clients.

        Clients that have left a failed program never return by themselves, so its next fault would affect no client.
        """
        for executor, cookie in zip(self.executors, cycle(self.sticky_cookies)):
            executor.set_cookie(cookie)

    @asynccontextmanager
    async def open(self) -> AsyncIterator[None]:
        """Start the simulated clients in the background, and stop them when the `async with` block ends."""
        self.spread_over_programs()
        self.waiting = {station.line: asyncio.Queue() for station in self.visit_steps}
        async with AsyncExitStack() as stack:
            group = await stack.enter_async_context(asyncio.TaskGroup())
            tasks = [group.create_task(self._generate_patient_visits())]
            for station in self.visit_steps:
                served = self.executors[: station.client_count or None]
                tasks += [group.create_task(self._serve_queued_visits(station, *each)) for each in enumerate(served, 1)]
            try:
                yield
            finally:
                for task in tasks:
                    task.cancel()

    def reseed_and_clear_visit_queues(self, seed: str) -> None:
        """Discard all queued patient visits, and restart the random patient generator with `seed`."""
        self.patients.reseed(seed)
        for line in self.waiting.values():
            while not line.empty():
                line.get_nowait()

    def abandon_visits(self, lost_keys: list[str]) -> None:
        """Stop each simulated patient visit that has lost a committed operation in a failover.

        `lost_keys` holds the idempotency keys of the lost operations.
        """
        self.lost_keys.update(lost_keys)
        if self.lookups:
            self.lookups.forget_previous_lookups()

    def queue_rush_visit(self) -> None:
        """Begin an extra visit. It waits before its payment, or else at its beginning, for `serve_rush_visits`."""
        self._rush_end = None
        self._begin_visit(rush=True)

    def serve_rush_visits(self) -> None:
        """Let the extra visits go on."""
        self._loses_next_answer = True
        self._rush_end = time.monotonic() + RUSH_S
        while self._held:
            self._enqueue(self._rush_line, self._held.pop())

    def _take_lost_answer(self, step: PatientVisitStep) -> bool:
        """Return True for the first payment that is answered after a fault, which leaves one in doubt only by chance.

        An answer just before the crash is never ignored: it may be the proof of a loss.
        """
        if step.line != self.payment_line or time.monotonic() < (self._rush_end or inf):
            return False
        is_first = self._loses_next_answer
        self._loses_next_answer = False
        return is_first

    @property
    def _rush_line(self) -> str:
        return self.payment_line or self.visit_steps[0].line

    def _begin_visit(self, *, rush: bool = False) -> None:
        self._visit_count += 1
        visit = {"visit": f"{self.run}-{self.name}-{self._visit_count}", "number": self._visit_count, "rush": rush}
        self._enqueue(self.visit_steps[0].line, visit)

    def _enqueue(self, line: str, visit: Visit) -> None:
        if self._rush_end is None and visit["rush"] and line == self._rush_line:
            self._held.append(visit)
        else:
            self.waiting[line].put_nowait(visit)

    async def _generate_patient_visits(self) -> None:
        while True:
            await self.executors[0].ledger.working.wait()
            self._begin_visit()
            await deliberate_sleep_async(self.patients.seconds_to_next_arrival(self.pace.visits_per_second))

    async def _serve_queued_visits(self, step: PatientVisitStep, client_number: int, executor: RequestExecutor) -> None:
        """Run one simulated client, which performs one `step` of each patient visit.

        The client takes a visit from the step's queue, handles it, and puts it in the next step's queue.
        """
        client_name = f"{self.name} {step.line} {client_number}"
        while True:
            visit = await self.waiting[step.line].get()

            async def carry(operation: str, body: dict[str, Any], part: str = "", of: Visit = visit) -> Answer | None:
                key, keys = f"{of['visit']}-{operation}{part}", of.setdefault("keys", [])
                answer = await executor.execute(
                    client_name,
                    operation,
                    key,
                    body,
                    lambda: self.lost_keys.isdisjoint(keys),
                    loses_answer=partial(self._take_lost_answer, step),
                )
                keys.append(key)
                if answer and self.lookups:
                    await self.lookups.start_due_lookups(executor, self.run, operation, answer)
                return answer

            next_queue = await step.work(visit, client_number, carry)
            if next_queue:
                self._enqueue(next_queue, visit)
            elif visit["rush"] and not self.payment_line and time.monotonic() < (self._rush_end or 0):
                self._begin_visit(rush=True)  # a single operation may be over before the fault takes effect


PoolFactory = Callable[[WorkloadConfig, ClientRequestLogWriter, AsyncExitStack], Awaitable[Sequence[ClientGroup]]]

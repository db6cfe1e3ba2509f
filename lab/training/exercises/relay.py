"""The way from the room to the hospital's application. Every operation that takes it is written in the ledger."""

from __future__ import annotations

import asyncio
import hashlib
from collections.abc import Callable
from contextlib import suppress
from dataclasses import dataclass, field, replace
from itertools import count
from typing import Any, NamedTuple

import httpx

from lab.core.errors import BadInput, StepFailed
from lab.core.text import Text
from lab.plan.areas import Area
from lab.replica.workload.config import Pace
from lab.replica.workload.executor import Counter
from lab.replica.workload.ledger import Ledger
from lab.replica.workload.outcome import RequestOutcome, of_answer, of_error
from lab.results.history import Phase, Record
from lab.training.exercises.state import System
from lab.training.exercises.words import words
from lab.training.exercises.workplace import Values

COLLEAGUES = Pace(request_timeout=5.0, retry_after=1.0, patience=3.0)


class Route(NamedTuple):
    """Where a desk's requests go now."""

    system: System
    server: str
    url: str


@dataclass
class RelayedOperation:
    """One key of a desk's page: its last attempt, and the system that was asked first."""

    asked: Record
    system: System
    busy: asyncio.Lock = field(default_factory=asyncio.Lock)


@dataclass
class Relay:
    """run: what its keys begin with. server_of: name and URL of the server that an area uses with a system."""

    ledger: Ledger
    run: str
    server_of: Callable[[System, Area], tuple[str, str]]
    _clients: dict[str, httpx.AsyncClient] = field(default_factory=dict)
    _operations: dict[str, RelayedOperation] = field(default_factory=dict)
    _numbers: count[int] = field(default_factory=count)

    def route(self, system: System, area: Area) -> Route:
        """For the main system or the emergency server."""
        return Route(system, *self.server_of(system, area))

    def key(self, seat: str, given: str) -> str:
        """The ledger's key for the one that a seat's page made up, so that no seat can use another's."""
        return f"{self.run}-{seat}-{hashlib.sha256(given.encode()).hexdigest()[:16]}"

    async def read(self, route: Route, target: str) -> httpx.Response | None:
        """A page or a look-up; None without an answer."""
        with suppress(httpx.HTTPError, httpx.InvalidURL):
            return await self._client(route).get(target)
        return None

    async def send(
        self, route: Route, seat: str, name: str, path: str, key: str, body: Values
    ) -> httpx.Response | None:
        """One attempt of a person's operation; None without an answer. Raises BadInput if the key was used for another
        request, or with another system, which would carry it out a second time."""
        first = Record(0.0, Phase.INVOKE, f"staff {seat}", name, key, 0, route.server, body)
        known = self._operations.setdefault(key, RelayedOperation(first, route.system))
        if (known.asked.operation, known.asked.request, known.system) != (name, body, route.system):
            raise BadInput(words("refused.key"))
        async with known.busy:  # a page that lost the network sends again while its first attempt is under way
            known.asked = replace(first, time=self.ledger.now(), attempt=known.asked.attempt + 1)
            self.ledger.append(known.asked)
            answer, outcome = await self._post(route, path, key, body)
            said: dict[str, Any] = {"phase": outcome.phase, "response": outcome.response, "error": outcome.error}
            self.ledger.append(replace(known.asked, time=self.ledger.now(), request={}, **said))
            return answer

    async def carry(self, route: Route, seat: str, name: str, body: Values) -> Values:
        """An operation of the simulated colleagues who send this seat its patients. Raises StepFailed."""
        counter = Counter(route.server, self._client(route), self.ledger, COLLEAGUES)
        key = f"{self.run}-colleagues-{next(self._numbers)}-{name}"
        if (answer := await counter.carry_out(f"colleagues {seat}", name, key, body)) is None:
            raise StepFailed(Text("The system does not answer.", "系统没有应答。"))
        return answer

    async def close(self) -> None:
        """Complete the ledger."""
        self.ledger.close()
        for client in self._clients.values():
            await client.aclose()

    async def _post(
        self, route: Route, path: str, key: str, body: Values
    ) -> tuple[httpx.Response | None, RequestOutcome]:
        try:
            answer = await self._client(route).post(path, json=body, headers={"Idempotency-Key": key})
            return answer, of_answer(answer.status_code, answer.json())
        except (httpx.HTTPError, ValueError) as error:
            return None, of_error(error)

    def _client(self, route: Route) -> httpx.AsyncClient:
        if route.url not in self._clients:
            self._clients[route.url] = httpx.AsyncClient(
                base_url=route.url, timeout=COLLEAGUES.request_timeout, trust_env=False
            )
        client = self._clients[route.url]
        client.cookies.clear()  # or the HttpServer would keep the whole room on one program
        return client

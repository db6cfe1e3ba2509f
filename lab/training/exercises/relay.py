"""Forward participants' requests to the hospital's application, and record each operation in the ledger."""

import asyncio
import hashlib
from collections.abc import Callable, Mapping
from contextlib import suppress
from dataclasses import dataclass, field, replace
from itertools import count
from typing import Any, NamedTuple

import httpx

from lab.core.errors import BadInput, StepFailed
from lab.core.text import _
from lab.plan.areas import HospitalArea
from lab.results.history import ClientRequestState, LedgerRecord
from lab.training.exercises.state import SystemInUse
from lab.training.exercises.words import format_message
from lab.training.exercises.workplace import Values
from lab.workload.config import RateAndTimeouts
from lab.workload.executor import RequestExecutor
from lab.workload.ledger import ClientRequestLogWriter
from lab.workload.outcome import RequestOutcome, classify_error, classify_response

COLLEAGUE_PACE = RateAndTimeouts(request_timeout=5.0, retry_after=1.0, patience=3.0)


class RequestDestination(NamedTuple):
    """The destination of a participant's requests: the system, the server's name and its URL."""

    system: SystemInUse
    server: str
    url: str


@dataclass
class ForwardedOperationState:
    """The state of a forwarded operation, kept so that retries can be checked and numbered.

    Attributes:
        asked: The log record of the latest attempt.
        system: The system (main or emergency) that received the first attempt.
    """

    asked: LedgerRecord
    system: SystemInUse
    busy: asyncio.Lock = field(default_factory=asyncio.Lock)


@dataclass
class ParticipantRequestProxy:
    """A proxy that forwards participants' requests to the hospital's application and logs operations.

    Attributes:
        run: The prefix of all idempotency keys that the proxy sends.
        server_of: A function that returns the server's name and URL for a system and a hospital area.
    """

    ledger: ClientRequestLogWriter
    run: str
    server_of: Callable[[SystemInUse, HospitalArea], tuple[str, str]]
    paths: Mapping[str, str]
    _clients: dict[str, httpx.AsyncClient] = field(default_factory=dict)
    _operations: dict[str, ForwardedOperationState] = field(default_factory=dict)
    _numbers: count[int] = field(default_factory=count)

    def destination_for_hospital_area(self, system: SystemInUse, area: HospitalArea) -> RequestDestination:
        """Return the server that receives the requests of a hospital area, such as outpatients.

        `system` selects the main system or the emergency server.
        """
        return RequestDestination(system, *self.server_of(system, area))

    def derive_idempotency_key(self, participant_name: str, browser_key: str) -> str:
        """Return the idempotency key to send and log, derived from the key `browser_key` by the browser.

        The result includes the participant's id (`participant_name`), so two participants never share a key.
        """
        return f"{self.run}-{participant_name}-{hashlib.sha256(browser_key.encode()).hexdigest()[:16]}"

    async def send_get_request(self, destination: RequestDestination, path_and_query: str) -> httpx.Response | None:
        """Send a GET request. Return None if there is no response."""
        with suppress(httpx.HTTPError, httpx.InvalidURL):
            return await self._http_client_for(destination).get(path_and_query)
        return None

    async def send_and_record_attempt(
        self,
        destination: RequestDestination,
        participant_name: str,
        operation_name: str,
        path: str,
        key: str,
        body: Values,
    ) -> httpx.Response | None:
        """POST one attempt of an operation to the application, and log the request and its outcome.

        Return None if there is no response. Raise BadInput if the idempotency key was already used for a
        different request, or on another system, because the operation could then run twice.
        """
        first = LedgerRecord(
            0.0,
            ClientRequestState.INVOKE,
            f"staff {participant_name}",
            operation_name,
            key,
            0,
            destination.server,
            body,
        )
        operation = self._operations.setdefault(key, ForwardedOperationState(first, destination.system))
        if (operation.asked.operation, operation.asked.request, operation.system) != (
            operation_name,
            body,
            destination.system,
        ):
            raise BadInput(format_message("refused.key"))
        async with operation.busy:  # a page that lost the network sends again while its first attempt is under way
            operation.asked = replace(first, time=self.ledger.elapsed_seconds(), attempt=operation.asked.attempt + 1)
            self.ledger.append(operation.asked)
            answer, outcome = await self._post(destination, path, key, body)
            result: dict[str, Any] = {"phase": outcome.phase, "response": outcome.response, "error": outcome.error}
            self.ledger.append(replace(operation.asked, time=self.ledger.elapsed_seconds(), request={}, **result))
            return answer

    async def send_as_simulated_staff(
        self, destination: RequestDestination, participant_name: str, operation_name: str, body: Values
    ) -> Values:
        """Run the operation `operation_name` as simulated staff, and return the application's response.

        Simulated staff do the steps, such as registration, that come before a patient reaches the
        participant `participant_name`. Raise StepFailed if the operation does not succeed.
        """
        counter = RequestExecutor(
            destination.server, self._http_client_for(destination), self.ledger, COLLEAGUE_PACE, self.paths
        )
        key = f"{self.run}-colleagues-{next(self._numbers)}-{operation_name}"
        if (answer := await counter.execute(f"colleagues {participant_name}", operation_name, key, body)) is None:
            raise StepFailed(_("The system does not answer."))
        return answer

    async def close(self) -> None:
        """Close the ledger (the log of operations) and all HTTP clients."""
        self.ledger.close()
        for client in self._clients.values():
            await client.aclose()

    async def _post(
        self, destination: RequestDestination, path: str, key: str, body: Values
    ) -> tuple[httpx.Response | None, RequestOutcome]:
        try:
            answer = await self._http_client_for(destination).post(path, json=body, headers={"Idempotency-Key": key})
            return answer, classify_response(answer.status_code, answer.json())
        except (httpx.HTTPError, ValueError) as error:
            return None, classify_error(error)

    def _http_client_for(self, destination: RequestDestination) -> httpx.AsyncClient:
        if destination.url not in self._clients:
            self._clients[destination.url] = httpx.AsyncClient(
                base_url=destination.url, timeout=COLLEAGUE_PACE.request_timeout, trust_env=False
            )
        client = self._clients[destination.url]
        client.cookies.clear()  # or the HttpServer would keep the whole room on one program
        return client

"""Execution of client requests, with retries under the same key and a ledger record of every attempt."""

import asyncio
import time
from collections.abc import Awaitable, Callable, Mapping
from dataclasses import dataclass, field, replace
from itertools import count
from math import inf
from typing import Any

import httpx

from lab.core.wait import deliberate_sleep_async
from lab.plan.areas import PROBE_PATH, READ_ATTEMPTS
from lab.results.analysis.user_outages import HANGING_S
from lab.results.history import PROBE, READ, ClientRequestState, LedgerRecord
from lab.workload.config import RateAndTimeouts
from lab.workload.ledger import ClientRequestLogWriter
from lab.workload.outcome import RequestOutcome, classify_error, classify_response

Content = Callable[[httpx.Response], dict[str, Any]]
# Of one executor. After an outage, all clients would otherwise send their backlog at once. On a slow machine these
# requests all time out, and their retries keep the servers overloaded for ever.
MAX_PARALLEL_WRITES = 2


@dataclass
class RequestExecutor:
    """An HTTP client that sends requests to an application server, retries them and logs each attempt.

    `paths` maps each operation name to its URL path.
    """

    server: str
    client: httpx.AsyncClient
    ledger: ClientRequestLogWriter
    pace: RateAndTimeouts
    paths: Mapping[str, str]
    in_flight: int = 0
    _slots: asyncio.Semaphore = field(default_factory=lambda: asyncio.Semaphore(MAX_PARALLEL_WRITES))

    def switch_server(self, server: str, url: str) -> None:
        """Send all further requests, including retries, to another application server."""
        self.server, self.client.base_url = server, httpx.URL(url)

    def set_cookie(self, cookie: str) -> None:
        """Store `NAME=value` as if the server had sent it, so that the server can replace it."""
        request = self.client.build_request("GET", "/")
        self.client.cookies.extract_cookies(httpx.Response(200, headers={"Set-Cookie": cookie}, request=request))

    async def execute(
        self,
        client_name: str,
        operation: str,
        key: str,
        body: dict[str, Any],
        still_wanted: Callable[[], bool] = lambda: True,
        *,
        loses_answer: Callable[[], bool] = lambda: False,
    ) -> dict[str, Any] | None:
        """Send a POST request with retries, log every attempt, and return the response body.

        If the clients are paused, wait until they resume. Return None if the server rejects the request,
        or if the client stops retrying. `client_name` is the client's name, and `key` is the idempotency key.
        No further attempt is made once `still_wanted` returns False.
        If `loses_answer` returns True for a prompt answer, the request is sent again, as after a commit in doubt.
        """
        deadline = inf
        for attempt in count(1):
            async with self._slots:
                if attempt == 1:
                    await self.ledger.working.wait()
                    deadline = time.monotonic() + self.pace.patience
                    epoch = self.ledger.epoch  # a retry must not enter the next run's ledger
                if not (still_wanted() and self.ledger.working.is_set() and self.ledger.epoch == epoch):
                    break
                now = self.ledger.elapsed_seconds()
                record = LedgerRecord(
                    now, ClientRequestState.INVOKE, client_name, operation, key, attempt, self.server, body
                )
                self.ledger.append(record)
                outcome = await self._post(operation, key, body)
                is_prompt = self.ledger.elapsed_seconds() - now < HANGING_S / 3  # or twice would look like a hang
                if outcome.phase is ClientRequestState.OK and is_prompt and loses_answer():
                    outcome = await self._post(operation, key, body)
                    if outcome.should_retry:  # "not done" would be true of the second request only
                        outcome = replace(outcome, phase=ClientRequestState.INFO)
                self.ledger.append(self._build_request_result_record(record, outcome))
                if not outcome.should_retry:
                    return outcome.response
                await deliberate_sleep_async(self.pace.retry_after)
            if not self.ledger.working.is_set() or time.monotonic() >= deadline:
                break
        return None

    async def probe(self, client_name: str, key: str) -> None:
        """Send one test request to see whether the service is available, and log the result.

        A failed request is not retried. `client_name` is the client name that appears in the log.
        """
        record = LedgerRecord(
            self.ledger.elapsed_seconds(), ClientRequestState.INVOKE, client_name, PROBE, key, 1, self.server
        )
        self.ledger.append(record)
        outcome = await self._await_and_classify_response(self.client.get(PROBE_PATH))
        self.ledger.append(self._build_request_result_record(record, replace(outcome, response=None)))

    async def read(self, client_name: str, key: str, request: dict[str, Any], extract_values: Content) -> None:
        """Send a GET request for `request["path"]`, with retries, and log every attempt in the ledger.

        `extract_values` is a function that extracts the values to log from a successful response.
        """
        for attempt in range(1, READ_ATTEMPTS + 1):
            if not self.ledger.working.is_set():
                return
            record = LedgerRecord(
                self.ledger.elapsed_seconds(),
                ClientRequestState.INVOKE,
                client_name,
                READ,
                key,
                attempt,
                self.server,
                request,
            )
            self.ledger.append(record)
            outcome = await self._await_and_classify_response(self.client.get(request["path"]), extract_values)
            self.ledger.append(self._build_request_result_record(record, outcome))
            if not outcome.should_retry:
                return
            await deliberate_sleep_async(self.pace.retry_after)

    async def _post(self, operation: str, key: str, body: dict[str, Any]) -> RequestOutcome:
        return await self._await_and_classify_response(
            self.client.post(self.paths[operation], json=body, headers={"Idempotency-Key": key})
        )

    async def _await_and_classify_response(
        self, request: Awaitable[httpx.Response], extract_values: Content | None = None
    ) -> RequestOutcome:
        self.in_flight += 1
        try:
            async with asyncio.timeout(self.pace.request_timeout):
                answer = await request
            return classify_response(
                answer.status_code,
                extract_values(answer) if extract_values and answer.is_success else _parse_json_or_none(answer),
            )
        except (TimeoutError, httpx.HTTPError) as error:
            return classify_error(error)
        finally:
            self.in_flight -= 1

    def _build_request_result_record(self, invocation: LedgerRecord, outcome: RequestOutcome) -> LedgerRecord:
        return LedgerRecord(
            self.ledger.elapsed_seconds(),
            outcome.phase,
            invocation.desk,
            invocation.operation,
            invocation.key,
            invocation.attempt,
            invocation.server,
            response=outcome.response,
            error=outcome.error,
        )


def _parse_json_or_none(answer: httpx.Response) -> Any:
    try:
        return answer.json()
    except ValueError:
        return None

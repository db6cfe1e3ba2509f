"""Ledger records for the manual operations of simulated staff."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass
from functools import partial
from typing import Any

import httpx

from lab.core.errors import StepFailed
from lab.core.text import _
from lab.core.wait import wait_until
from lab.replica.workload.outcome import RequestOutcome, post_and_classify
from lab.results.history import ClientRequestState, LedgerFileWriter, LedgerRecord

RETRY_TIMEOUT_S = 60.0  # seconds for which one operation is tried with the same key


@dataclass
class StaffLedger:
    """A recorder that writes each attempt at an operation by simulated staff to the ledger.

    The ledger is the log of all requests and responses. `now` returns the seconds since the run began.
    """

    history: LedgerFileWriter
    now: Callable[[], float]

    def retry_until_outcome_known(
        self,
        client_name: str,
        operation: str,
        key: str,
        server: str,
        body: dict[str, Any],
        send_once: Callable[[], RequestOutcome],
        timeout_s: float = RETRY_TIMEOUT_S,
    ) -> dict[str, Any]:
        """Retry an operation with the same key until its outcome is known, and return the response.

        Raises StepFailed if it is refused, and TimedOut if the outcome stays unknown.
        """
        attempt = 0

        def attempted() -> RequestOutcome | None:
            nonlocal attempt
            attempt += 1
            self._append_ledger_record(
                ClientRequestState.INVOKE, client_name, operation, key, attempt, server, request=body
            )
            answer = send_once()
            fields = {"response": answer.response, "error": answer.error}
            self._append_ledger_record(answer.phase, client_name, operation, key, attempt, server, **fields)
            return None if answer.should_retry else answer

        outcome = wait_until(
            attempted, timeout_s, _("{} at {}", context="rehearsal").format(operation, client_name), interval=0.2
        )
        if outcome is None or outcome.response is None:
            raise StepFailed(
                _("{} at {} was refused").format(operation, client_name), where=outcome.error or "" if outcome else ""
            )
        return outcome.response

    def post_operation_with_retries(
        self, url: str, client_name: str, operation: str, key: str, server: str, body: dict[str, Any]
    ) -> dict[str, Any]:
        """Send a staff member's operation as an HTTP POST request, and return the response.

        The request is repeated with the same idempotency `key` until it clearly succeeds or is refused.
        Every attempt is logged. Raises StepFailed if it is refused, and TimedOut if there is no clear result.
        """
        ask = partial(post_and_classify, partial(httpx.post, timeout=10, trust_env=False), url, key, body)
        return self.retry_until_outcome_known(client_name, operation, key, server, body, ask)

    def _append_ledger_record(
        self,
        phase: ClientRequestState,
        client_name: str,
        operation: str,
        key: str,
        attempt: int,
        server: str,
        **more: Any,
    ) -> None:
        self.history.append(
            LedgerRecord(round(self.now(), 6), phase, client_name, operation, key, attempt, server, **more)
        )

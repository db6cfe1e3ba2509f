"""Classification of a request's outcome: done, not done or unknown."""

from __future__ import annotations

from dataclasses import dataclass
from typing import Any

import httpx

from lab.results.history import Phase

NOT_SENT = (httpx.ConnectError, httpx.ConnectTimeout, httpx.PoolTimeout)


@dataclass(frozen=True)
class RequestOutcome:
    """The outcome of one attempt. `again` means retry with the same key."""

    phase: Phase
    again: bool
    response: dict[str, Any] | None = None
    error: str | None = None


def classify_response(status: int, body: Any) -> RequestOutcome:
    """Classify a response: 200/201 with a body is done, 4xx rejected; retry 503 (not done) and others (unknown)."""
    answer = body if isinstance(body, dict) else {}
    if status in (200, 201) and answer:
        return RequestOutcome(Phase.OK, False, answer)
    error = f"{status} {_message(answer)}".strip()
    if 400 <= status < 500:
        return RequestOutcome(Phase.FAIL, False, error=error)
    return RequestOutcome(Phase.FAIL if status == 503 else Phase.INFO, True, error=error)


def classify_error(error: Exception) -> RequestOutcome:
    """Classify a transport error: not done if the request was never sent, otherwise unknown."""
    kind = "timeout" if isinstance(error, (TimeoutError, httpx.TimeoutException)) else "connection"
    phase = Phase.FAIL if isinstance(error, NOT_SENT) else Phase.INFO
    return RequestOutcome(phase, True, error=f"{kind} {type(error).__name__} {error}".strip())


def _message(answer: dict[str, Any]) -> str:
    error = answer.get("error")
    return f"{error.get('code', '')} {error.get('message', '')}".strip() if isinstance(error, dict) else ""

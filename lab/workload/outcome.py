"""Classification of a request's outcome: done, not done or unknown."""

from collections.abc import Callable
from dataclasses import dataclass
from typing import Any

import httpx

from lab.results.history import ClientRequestState

NOT_SENT = (httpx.ConnectError, httpx.ConnectTimeout, httpx.PoolTimeout)


@dataclass(frozen=True)
class RequestOutcome:
    """The result of sending one HTTP request.

    Attributes:
        phase: Whether the request succeeded, failed or has an unknown result.
        should_retry: Whether the client should retry the request with the same idempotency key.
    """

    phase: ClientRequestState
    should_retry: bool
    response: dict[str, Any] | None = None
    error: str | None = None


@dataclass(frozen=True)
class RepeatedOperation:
    """An operation that a failover lost and staff entered again, with the answers of the old and the new primary."""

    name: str
    old_answer: dict[str, Any]
    new_answer: dict[str, Any]


def classify_response(status: int, body: Any) -> RequestOutcome:
    """Decide from an HTTP response whether the operation was executed, and whether to retry it.

    Status 200 or 201 with a body means success. 4xx means rejected, with no retry. 503 means not
    executed, so retry. Any other response means that the result is unknown, so retry.
    """
    answer = body if isinstance(body, dict) else {}
    if status in (200, 201) and answer:
        return RequestOutcome(ClientRequestState.OK, False, answer)
    error = f"{status} {_extract_error_message(answer)}".strip()
    if 400 <= status < 500:
        return RequestOutcome(ClientRequestState.FAIL, False, error=error)
    return RequestOutcome(ClientRequestState.FAIL if status == 503 else ClientRequestState.INFO, True, error=error)


def classify_error(error: Exception) -> RequestOutcome:
    """Convert a network error or time-out into a request result that tells the client to retry.

    The result is "failed" if the request was never sent. Otherwise it is "unknown", because the server
    may have executed the request.
    """
    kind = "timeout" if isinstance(error, (TimeoutError, httpx.TimeoutException)) else "connection"
    phase = ClientRequestState.FAIL if isinstance(error, NOT_SENT) else ClientRequestState.INFO
    return RequestOutcome(phase, True, error=f"{kind} {type(error).__name__} {error}".strip())


def post_and_classify(post: Callable[..., httpx.Response], url: str, key: str, body: dict[str, Any]) -> RequestOutcome:
    """Send one operation with httpx's function `post` and the idempotency key `key`, and return its outcome."""
    try:
        answer = post(url, json=body, headers={"Idempotency-Key": key})
        return classify_response(answer.status_code, answer.json())
    except (httpx.HTTPError, ValueError) as error:
        return classify_error(error)


def _extract_error_message(answer: dict[str, Any]) -> str:
    error = answer.get("error")
    return f"{error.get('code', '')} {error.get('message', '')}".strip() if isinstance(error, dict) else ""

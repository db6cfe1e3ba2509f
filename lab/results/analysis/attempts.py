"""Attempts: an invoke record of the ledger joined with its outcome."""

from collections.abc import Iterable, Iterator
from dataclasses import dataclass

from lab.results.history import ClientRequestState, LedgerRecord


@dataclass(frozen=True)
class ClientRequestAttempt:
    """One request that a client sent, together with its result.

    `ended` is the time when the client got the result. If no result was recorded, `ended` is infinity
    and `phase` is `info`, which means unknown.
    """

    server: str
    operation: str
    key: str
    invoked: float
    ended: float
    phase: ClientRequestState
    error: str
    desk: str = ""

    @property
    def seconds(self) -> float:
        """How long the client waited for the outcome."""
        return self.ended - self.invoked

    @property
    def was_rejected_with_http_4xx(self) -> bool:
        """Whether the application was working but rejected the request with an HTTP 4xx status."""
        return self.phase is ClientRequestState.FAIL and self.error.startswith("4")

    @property
    def is_service_failure(self) -> bool:
        """Whether the request got a server error, a network error or no response.

        A rejection with an HTTP 4xx status is not a failure of the service.
        """
        return self.phase is not ClientRequestState.OK and not self.was_rejected_with_http_4xx


def attempts_from_ledger(records: Iterable[LedgerRecord]) -> list[ClientRequestAttempt]:
    """Pair each request in the ledger with its outcome, sorted by the time of the outcome."""
    started: dict[tuple[str, int], LedgerRecord] = {}
    paired: list[ClientRequestAttempt] = []
    for record in records:
        identity = (record.key, record.attempt)
        if record.phase is ClientRequestState.INVOKE:
            started[identity] = record
        else:
            invoked = started.pop(identity, record).time
            paired.append(_attempt_from_record(record, invoked, record.time, record.phase))
    paired += [
        _attempt_from_record(record, record.time, float("inf"), ClientRequestState.INFO) for record in started.values()
    ]
    return sorted(paired, key=lambda attempt: attempt.ended)


def _attempt_from_record(
    record: LedgerRecord, sent_at: float, ended_at: float, phase: ClientRequestState
) -> ClientRequestAttempt:
    return ClientRequestAttempt(
        record.server, record.operation, record.key, sent_at, ended_at, phase, record.error or "", record.desk
    )


def pair_attempts_with_first_send_time(records: Iterable[LedgerRecord]) -> Iterator[tuple[float, ClientRequestAttempt]]:
    """Yield a pair (start time, attempt) for every request attempt, in the order of sending.

    For a retry, the start time is the time when the original request was sent.
    """
    first: dict[str, float] = {}
    for attempt in sorted(attempts_from_ledger(records), key=lambda attempt: attempt.invoked):
        yield first.setdefault(attempt.key, attempt.invoked), attempt

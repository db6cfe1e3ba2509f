"""What the lab does where the plan waits for the night between two planned stops."""

from __future__ import annotations

import time
from collections.abc import Iterable
from contextlib import suppress

from lab.core.errors import TimedOut
from lab.core.text import _
from lab.core.wait import wait_until
from lab.replica.workload.process import WorkloadProcess
from lab.results.checkers.attempts import ClientRequestAttempt, attempts_from_ledger
from lab.results.checkers.user_outages import HANGING_S

QUIET_S = 2.0
TIMEOUT_S = 30.0


def wait_for_backlog_to_clear(clients: WorkloadProcess) -> str:
    """Wait until the clients have caught up after a stop, and return the simulated person's reply.

    Otherwise the next stop begins in a rush that the real night does not have. If requests time out in that rush, the
    whole stop counts as an outage. After TIMEOUT_S the runbook goes on, and the checkers judge the clients' service.
    """

    def has_cleared() -> bool:
        attempts = attempts_from_ledger(clients.read_records())
        return is_served_promptly(attempts, time.monotonic() - clients.config.epoch)

    with suppress(TimedOut):
        wait_until(has_cleared, TIMEOUT_S, _("every client to be served on every server"), interval=0.5)
    return "done"


def is_served_promptly(attempts: Iterable[ClientRequestAttempt], now: float) -> bool:
    """Return whether no request failed or hung in the QUIET_S before `now`, in seconds since the run began."""
    for attempt in attempts:
        has_hung = min(attempt.ended, now) - attempt.invoked > HANGING_S
        has_failed = attempt.ended <= now and attempt.is_service_failure
        if attempt.ended > now - QUIET_S and (has_hung or has_failed):
            return False
    return True

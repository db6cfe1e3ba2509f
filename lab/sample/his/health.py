"""Self-monitoring: a program that keeps failing with internal errors exits, so that it is restarted.

Database errors (503, 504) do not count, and at least two different operations must fail. After the restart it waits
before it reports itself alive, with exponential backoff until an operation succeeds.

If only one operation keeps failing, the request may be at fault. The program stays, and asks the HttpServer to move
that client to the other program. In a quiet hour, the client would otherwise wait until a second operation fails.
"""

from __future__ import annotations

import logging
import os
import signal
import time
from collections import deque
from collections.abc import Callable
from contextlib import suppress
from pathlib import Path

from starlette.types import ASGIApp, Message, Receive, Scope, Send

INTERNAL_ERROR = 500
MIN_FAILED_OPERATIONS = 2  # operations
KEY = b"idempotency-key"
MOVE_CLIENT_HEADER = (b"x-his-move-client", b"1")  # as in haproxy.cfg of the role app_server
MIN_BACKOFF_S, MAX_BACKOFF_S = 5.0, 60.0
# the response time is taken from this many responses within this many seconds
LATENCY_SAMPLES, LATENCY_WINDOW_S = 5, 30.0
log = logging.getLogger("his")


def request_graceful_shutdown() -> None:
    """Send SIGTERM to this process, so that it finishes its running requests and then exits."""
    os.kill(os.getpid(), signal.SIGTERM)


class HealthMonitor:
    """A monitor that decides whether this program is healthy enough to serve.

    Args:
        limit: The number of consecutive errors at which the program exits.
        memory: The file that counts consecutive exits across restarts, or None.
    """

    def __init__(
        self,
        limit: int,
        memory: Path | None,
        end: Callable[[], None] = request_graceful_shutdown,
        now: Callable[[], float] = time.monotonic,
    ) -> None:
        self._limit, self._memory, self._end, self._now = limit, memory, end, now
        self._errors, self._failed = 0, set[str]()
        self._answers: deque[tuple[float, float]] = deque(maxlen=LATENCY_SAMPLES)
        self._exits = self._load_consecutive_error_exit_count()
        backoff_s = min(MAX_BACKOFF_S, MIN_BACKOFF_S * 2 ** (self._exits - 1)) if self._exits else 0.0
        self._ready_at = now() + backoff_s
        if backoff_s:
            log.warning("ended %d times in a row because of its own errors; rests for %g s", self._exits, backoff_s)

    @property
    def healthy(self) -> bool:
        """Whether the application may serve requests.

        It is False while the application exits after too many errors, and for a pause after its restart.
        """
        return not self._has_reached_error_limit and self._now() >= self._ready_at

    @property
    def fastest_recent_response_s(self) -> float | None:
        """The shortest recent response time in seconds; None if there were too few requests."""
        durations = [seconds for moment, seconds in self._answers if self._now() - moment <= LATENCY_WINDOW_S]
        return min(durations) if len(durations) == LATENCY_SAMPLES else None

    @property
    def keeps_failing(self) -> bool:
        """Whether there were `limit` consecutive errors, even if all were retries of one operation."""
        return self._errors >= self._limit

    @property
    def _has_reached_error_limit(self) -> bool:
        return self.keeps_failing and len(self._failed) >= MIN_FAILED_OPERATIONS

    def record_response_and_exit_if_failing(self, status: int, idempotency_key: str, seconds: float = 0.0) -> None:
        """Record an HTTP response, and stop the application after too many consecutive HTTP 500 errors.

        `idempotency_key` is the request's idempotency key, and `seconds` is its response time.
        A status below 500 resets the error count.
        """
        if self._has_reached_error_limit:
            return
        if status == INTERNAL_ERROR:
            self._errors += 1
            self._failed.add(idempotency_key)
            if self._has_reached_error_limit:
                log.error("%d operations in a row ended in an error of this program: it ends itself", self._errors)
                self._save_consecutive_error_exit_count(self._exits + 1)
                self._end()
        elif status < INTERNAL_ERROR:
            self._answers.append((self._now(), seconds))
            self._errors = 0
            self._failed.clear()
            if self._exits:
                self._exits = 0
                self._save_consecutive_error_exit_count(0)

    def _load_consecutive_error_exit_count(self) -> int:
        with suppress(OSError, ValueError):
            return max(0, int(self._memory.read_text())) if self._memory else 0
        return 0

    def _save_consecutive_error_exit_count(self, exit_count: int) -> None:
        if self._memory is not None:
            with suppress(OSError):
                self._memory.write_text(str(exit_count))


class HealthMiddleware:
    """ASGI middleware that reports each operation's status and duration to `HealthMonitor`."""

    def __init__(self, app: ASGIApp, vitality: HealthMonitor) -> None:
        self._app, self._vitality = app, vitality

    async def __call__(self, scope: Scope, receive: Receive, send: Send) -> None:
        """Pass a request to the application, and report its HTTP status and duration to the health monitor.

        Only requests that have an idempotency key are reported.
        """

        async def record_and_send(message: Message) -> None:
            if message["type"] == "http.response.start":
                self._vitality.record_response_and_exit_if_failing(message["status"], key, time.monotonic() - begin)
                if self._vitality.keeps_failing:
                    message["headers"] = [*message["headers"], MOVE_CLIENT_HEADER]
            await send(message)

        key, begin = _read_idempotency_key(scope), time.monotonic()
        await self._app(scope, receive, record_and_send if key else send)


def _read_idempotency_key(scope: Scope) -> str:
    """Return a request's idempotency key, or "" if it has none."""
    if scope["type"] != "http":
        return ""
    return str(next((value.decode("latin-1") for name, value in scope["headers"] if name == KEY), ""))

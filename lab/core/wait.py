"""Waiting for conditions: the only place in the project that sleeps."""

from __future__ import annotations

import logging
import time
from collections.abc import Awaitable, Callable
from typing import TypeVar

from lab.core.errors import ServiceFailedPermanently, StepFailed, TimedOut
from lab.core.interruption import sleep_unless_cancelled
from lab.core.text import SEMICOLON, _, labelled

logger = logging.getLogger(__name__)
T = TypeVar("T")
Context = Callable[[], str]


def wait_until(
    probe: Callable[[], T], timeout_s: float, what: str, *, interval: float = 0.1, context: Context | None = None
) -> T:
    """Call `probe` until it returns a true value, and return that value.

    Args:
        probe: The condition. An exception counts as false, except ServiceFailedPermanently, which ends the wait.
        timeout_s: The time-out.
        what: Description of the condition, for the error message.
        context: Called once on a timeout; its text is added to the message.

    Raises:
        TimedOut: The time is over. The message shows the probe's last value or exception.
        StepFailed: Ctrl-C cancelled this thread.
    """
    logger.debug("waiting up to %g s for %s", timeout_s, what)
    end = time.monotonic() + timeout_s
    while True:
        value, last_result = _call_probe_catching_errors(probe)
        if value:
            return value
        if time.monotonic() >= end:
            raise _build_timeout_error(what, timeout_s, last_result, context)
        _sleep_or_raise_on_cancel(min(interval, max(0.0, end - time.monotonic())), what)


async def wait_until_async(
    probe: Callable[[], Awaitable[T]],
    timeout_s: float,
    what: str,
    *,
    interval: float = 0.1,
    context: Context | None = None,
) -> T:
    """Await `probe` until it returns a true value, like `wait_until`. Cancellation passes through."""
    end = time.monotonic() + timeout_s
    while True:
        try:
            value = await probe()
            last_result: object = value
        except ServiceFailedPermanently:
            raise
        except Exception as error:
            value, last_result = None, error
        if value:
            return value
        if time.monotonic() >= end:
            raise _build_timeout_error(what, timeout_s, last_result, context)
        await deliberate_sleep_async(min(interval, end - time.monotonic()))


def deliberate_sleep(seconds: float) -> None:
    """Sleep for a deliberate delay, such as a configured pause or a sampling period."""
    _sleep_or_raise_on_cancel(max(0.0, seconds), _("time to pass"))


async def deliberate_sleep_async(seconds: float) -> None:
    """Sleep in a coroutine for a deliberate delay, such as a simulated user's think time."""
    import asyncio  # slow to import, and every command imports this module

    await asyncio.sleep(max(0.0, seconds))


def _sleep_or_raise_on_cancel(seconds: float, what: str) -> None:
    if sleep_unless_cancelled(seconds):
        raise StepFailed("Interrupted", where=_("while waiting for {}").format(what))


def _call_probe_catching_errors(probe: Callable[[], T]) -> tuple[T | None, object]:
    try:
        value = probe()
        return value, value
    except ServiceFailedPermanently:
        raise
    except Exception as error:
        return None, error


def _build_timeout_error(what: str, timeout_s: float, last_result: object, context: Context | None) -> TimedOut:
    last = (
        labelled(type(last_result).__name__, last_result)
        if isinstance(last_result, BaseException)
        else repr(last_result)
    )
    details = [] if last_result is False else [_("last seen: {}").format(last)]
    return TimedOut(
        _("Waited {:g} s for {}").format(timeout_s, what),
        where=SEMICOLON.join([*details, *([context()] if context else [])]),
    )

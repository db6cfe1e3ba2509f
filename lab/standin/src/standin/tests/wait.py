"""Wait for a condition."""

import time
from collections.abc import Callable
from typing import TypeVar

T = TypeVar("T")


def wait_until(
    probe: Callable[[], T], seconds: float, what: str, *, interval: float = 0.1, context: Callable[[], str] = str
) -> T:
    """Call `probe` until it returns a true value, and return that value. An exception counts as a false value.

    Raises:
        AssertionError: The time is up. The message has `what`, the last result and the text of `context()`.
    """
    deadline = time.monotonic() + seconds
    while True:
        try:
            if value := probe():
                return value
            last = repr(value)
        except Exception as error:
            last = repr(error)
        if time.monotonic() >= deadline:
            raise AssertionError(f"Waited {seconds:g} s for {what}; last result: {last}\n{context()}")
        time.sleep(interval)

"""An event loop whose clock jumps to the next timer when nothing else is to do: its seconds cost none, and a busy
machine changes nothing. For tests without real input and output."""

import asyncio
import selectors
from collections.abc import Coroutine
from typing import Any


class _Jumping(selectors.SelectSelector):
    """A selector that advances the clock instead of waiting."""

    now = 0.0

    def select(self, timeout: float | None = None) -> list[tuple[selectors.SelectorKey, int]]:
        self.now += timeout or 0.0
        return super().select(timeout and 0.0)


class JumpingLoop(asyncio.SelectorEventLoop):
    def __init__(self) -> None:
        self._jumping = _Jumping()
        super().__init__(self._jumping)

    def time(self) -> float:
        return self._jumping.now


def run(work: Coroutine[Any, Any, None]) -> None:
    """Run a coroutine like asyncio.run, on a loop with a simulated clock."""
    with asyncio.Runner(loop_factory=JumpingLoop) as runner:
        runner.run(work)

"""The ledger that all desks of one process write in, and whether they work."""

from __future__ import annotations

import asyncio
import time
from dataclasses import InitVar, dataclass, field
from pathlib import Path

from lab.results.history import HistoryWriter, Record


@dataclass
class Ledger:
    """epoch: the run's zero on the monotonic clock. working: not set while the desks rest between two rehearsals, nor
    once they close."""

    path: InitVar[str]
    epoch: float
    working: asyncio.Event = field(default_factory=asyncio.Event)

    def __post_init__(self, path: str) -> None:
        self._writer = HistoryWriter(Path(path))
        self.working.set()

    def now(self) -> float:
        """Seconds since the run began."""
        return round(time.monotonic() - self.epoch, 6)

    def append(self, record: Record) -> None:
        """Write one record."""
        self._writer.append(record)

    def go_on_in(self, path: str, epoch: float) -> None:
        """The next rehearsal's, once this one is closed: the desks work again."""
        self.epoch = epoch
        self._writer = HistoryWriter(Path(path))
        self.working.set()

    def close(self) -> None:
        """Complete the ledger; a second call does nothing."""
        self._writer.close()

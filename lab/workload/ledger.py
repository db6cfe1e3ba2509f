"""The ledger shared by all clients of a workload process."""

import asyncio
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from dataclasses import InitVar, dataclass, field
from pathlib import Path

from lab.results.history import LedgerFileWriter, LedgerRecord

WRITE_ERROR = "write error: "  # begins the line in which the workload process reports one on standard output


@dataclass
class ClientRequestLogWriter:
    """The writer of the ledger, the file that logs every client request and its response.

    Attributes:
        epoch: The value of `time.monotonic()` when the run began.
        working: An event that is set while the clients may send requests.
        on_error: Called if the ledger cannot be written, before the error is raised.
    """

    path: InitVar[str]
    epoch: float
    working: asyncio.Event = field(default_factory=asyncio.Event)
    on_error: Callable[[OSError], None] = lambda _error: None

    def __post_init__(self, path: str) -> None:
        self.rotate(path, self.epoch)

    def elapsed_seconds(self) -> float:
        """Return the seconds since the run began."""
        return round(time.monotonic() - self.epoch, 6)

    def append(self, record: LedgerRecord) -> None:
        """Append one client request, or its result, to the request log file."""
        with self._reporting_error():
            self._writer.append(record)

    def rotate(self, path: str, epoch: float) -> None:
        """Start logging to the new file `path`, and let the paused clients send requests again.

        The caller must call `close` first. `epoch` is the `time.monotonic()` value at the new run's start.
        """
        self.epoch = epoch
        with self._reporting_error():
            self._writer = LedgerFileWriter(Path(path))
        self.working.set()

    def close(self) -> None:
        """Write the number of records at the end of the request log, and close the file.

        A second call does nothing.
        """
        with self._reporting_error():
            self._writer.close()

    @contextmanager
    def _reporting_error(self) -> Iterator[None]:
        try:
            yield
        except OSError as error:
            self.on_error(error)
            raise

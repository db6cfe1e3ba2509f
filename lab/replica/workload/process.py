"""Opening and closing the desks from the rehearsal's side."""

from __future__ import annotations

import select
import signal
import subprocess
import sys
from collections import Counter
from collections.abc import Collection, Iterator
from dataclasses import dataclass, field, replace
from pathlib import Path
from types import TracebackType

from lab.core.errors import StepFailed
from lab.core.settings import PROJECT
from lab.core.text import Text
from lab.replica.workload.config import Notice, Orders, Page, Rest
from lab.results.history import GrowingHistory, Phase, Record

CLOSE_SECONDS = 15.0


class DesksCrashed(Exception):
    """A signal has ended the desks' program. That says nothing about the hospital, so it is no LabError."""


@dataclass
class Desks:
    """The desks' process, as a context: open inside, closed after. log: what it wrote to standard error. used: whose
    desks use which application server now. module: what the process runs."""

    orders: Orders
    log: Path
    used: dict[str, str] = field(default_factory=dict)
    module: str = "lab.replica.workload"
    _process: subprocess.Popen[bytes] | None = None
    _ledger: GrowingHistory | None = None

    def __enter__(self) -> Desks:
        self.used = {name: name for name in self.orders.servers}
        with self.log.open("ab") as log:
            self._process = subprocess.Popen(
                [sys.executable, "-X", "faulthandler", "-m", self.module],
                stdin=subprocess.PIPE,
                stdout=subprocess.PIPE,
                stderr=log,
                cwd=PROJECT,
            )
        assert self._process.stdin is not None
        self._process.stdin.write(self.orders.as_json().encode() + b"\n")
        self._process.stdin.flush()
        return self

    def __exit__(
        self, kind: type[BaseException] | None, error: BaseException | None, trace: TracebackType | None
    ) -> None:
        self.close()

    def close(self) -> None:
        """Close the desks and wait until the ledger is whole; a second call does nothing."""
        process, self._process = self._process, None
        if process is None or process.stdin is None:
            return
        process.stdin.close()
        try:
            process.wait(CLOSE_SECONDS)
        except subprocess.TimeoutExpired:
            process.kill()
            process.wait()

    def tell(self, notice: Notice) -> None:
        """Give the desks a notice. Raises StepFailed where they are closed."""
        self._write(notice)
        self.used[notice.desks_of] = notice.server

    @property
    def open(self) -> bool:
        """Whether the process is running, at work or paused."""
        return self._process is not None and self._process.poll() is None

    def rest(self) -> None:
        """Pause until `go_on`, and complete the ledger. Raises StepFailed where the desks are closed."""
        said = self._write(Rest()).stdout
        assert said is not None
        if not select.select([said], [], [], CLOSE_SECONDS)[0] or not said.readline():
            raise StepFailed(
                Text("The desks do not stop", "窗口程序未能停止"), todo=Text("See {}", "详见 {}").format(self.log)
            )

    def go_on(self, page: Page) -> None:
        """Serve again, and write to the next run's ledger. Raises StepFailed where the desks are closed."""
        self._write(page)
        self.orders = replace(self.orders, history=page.history, epoch=page.epoch, run=page.run, seed=page.seed)

    def _write(self, notice: Notice | Rest | Page) -> subprocess.Popen[bytes]:
        self.check()
        if self._process is None or self._process.stdin is None:
            raise StepFailed(Text("The desks are closed", "窗口已关闭"), where=notice.as_json())
        self._process.stdin.write(notice.as_json().encode() + b"\n")
        self._process.stdin.flush()
        return self._process

    def expected(self, servers: Collection[str]) -> set[tuple[str, str]]:
        """(application server, operation) of everything that every patient of the desks at these servers goes
        through."""
        return {
            (server, operation)
            for home, server in self.used.items()
            if server in servers
            for operation in self.orders.everybodys(home)
        }

    def check(self) -> None:
        """Raises StepFailed where the process has ended by itself, DesksCrashed where a signal ended it."""
        status = self._process.poll() if self._process is not None else None
        if status is not None and status < 0:
            raise DesksCrashed(
                Text(
                    "{} ended the desks' program, which points to a defect; see {}", "窗口程序因 {} 崩溃；详见 {}"
                ).format(signal.Signals(-status).name, self.log)
            )
        if status is not None:
            lines = self.log.read_text(errors="replace").strip().splitlines()
            raise StepFailed(
                Text("The desks stopped working", "窗口程序意外停止"),
                where=lines[-1] if lines else "",
                todo=Text("See {}", "详见 {}").format(self.log),
            )

    def acknowledged(self, since: float = 0.0) -> Counter[tuple[str, str]]:
        """(application server, operation) -> operations acknowledged after this moment of the run."""
        return Counter((r.server, r.operation) for r in self._answered() if r.time >= since)

    def last_acknowledged(self) -> float:
        """When any operation was acknowledged last, seconds since the run began; 0 for never."""
        return max((r.time for r in self._answered()), default=0.0)

    def _answered(self) -> Iterator[Record]:
        self.check()
        if self._ledger is None or self._ledger.path != Path(self.orders.history):
            self._ledger = GrowingHistory(Path(self.orders.history))
        return (record for record in self._ledger.records if record.phase is Phase.OK)

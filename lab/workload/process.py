"""Control of the workload process from a rehearsal."""

import os
import select
import signal
import subprocess
import sys
from collections import Counter
from collections.abc import Callable, Collection, Iterator
from contextlib import suppress
from dataclasses import dataclass, field, replace
from math import inf
from pathlib import Path
from types import TracebackType

from lab.core.errors import ServiceFailedPermanently, StepFailed
from lab.core.ownership import read_file, without_links
from lab.core.settings import PROJECT
from lab.core.text import _
from lab.results.analysis.attempts import attempts_from_ledger
from lab.results.analysis.user_outages import HANGING_S, find_user_outages
from lab.results.history import LOCUST, LOCUST_USER, ClientRequestState, IncrementalLedgerReader, LedgerRecord
from lab.workload.config import (
    AbandonVisitsMessage,
    PauseClientsMessage,
    RedirectClientsMessage,
    ResumeClientsMessage,
    RushMessage,
    RushPhase,
    UseProgramMessage,
    WorkloadConfig,
    WorkloadControlMessage,
)
from lab.workload.ledger import WRITE_ERROR

CLOSE_SECONDS = 15.0


class ClientsCrashed(Exception):
    """The error raised when a signal kills the process that runs the simulated clients.

    It is not a subclass of LabError, because it indicates a bug in the lab itself.
    """


@dataclass
class WorkloadProcess:
    """A context manager that starts and stops the process which runs the simulated clients.

    Attributes:
        log: The file that receives the standard error of the process.
        module: The site's module that runs the clients.
        used: A map from each client group's original server to the server that the group uses now.
        on_write_error: Receives the error if the process could not write its ledger. It then stops.
    """

    config: WorkloadConfig
    log: Path
    module: str
    used: dict[str, str] = field(default_factory=dict)
    on_write_error: Callable[[str], None] = lambda _error: None
    _write_error: str = ""
    _process: subprocess.Popen[bytes] | None = None
    _ledger: IncrementalLedgerReader | None = None

    def __enter__(self) -> WorkloadProcess:
        self.used = {name: name for name in self.config.servers}
        with open(self.log, "ab", opener=without_links) as log:
            self._process = subprocess.Popen(
                [sys.executable, "-X", "faulthandler", "-m", self.module],
                stdin=subprocess.PIPE,
                stdout=subprocess.PIPE,
                stderr=log,
                cwd=PROJECT,
            )
        assert self._process.stdin is not None
        self._process.stdin.write(self.config.as_json().encode() + b"\n")
        self._process.stdin.flush()
        return self

    def __exit__(
        self, kind: type[BaseException] | None, error: BaseException | None, trace: TracebackType | None
    ) -> None:
        self.close()

    def close(self) -> None:
        """Stop the process that runs the simulated clients, and wait for it to exit.

        The process is killed if it does not exit within CLOSE_SECONDS. A second call does nothing.
        """
        process, self._process = self._process, None
        if process is None or process.stdin is None:
            return
        with suppress(BrokenPipeError):  # it has exited
            process.stdin.close()
        try:
            process.wait(CLOSE_SECONDS)
        except subprocess.TimeoutExpired:
            process.kill()
            process.wait()
        self._read_write_error(process)

    def _read_write_error(self, process: subprocess.Popen[bytes]) -> None:
        """Look for a write error in the output of the process, which has ended."""
        assert process.stdout is not None
        os.set_blocking(process.stdout.fileno(), False)  # a child may still have the pipe open
        self._note_write_error(process.stdout.read() or b"")

    def _note_write_error(self, output: bytes) -> bool:
        error = output.decode(errors="replace").partition(WRITE_ERROR)[2].partition("\n")[0]
        if error:
            self._write_error = error
            self.on_write_error(error)
        return bool(error)

    def redirect(self, message: RedirectClientsMessage) -> None:
        """Redirect clients to another server. Raises StepFailed if the workload has stopped."""
        self._send_control_message(message)
        self.used[message.desks_of] = message.server

    def use_program(self, message: UseProgramMessage) -> None:
        """Move clients of a server to one of its programs. Raises StepFailed if the workload has stopped."""
        self._send_control_message(message)

    def rush(self, phase: RushPhase) -> None:
        """Let a few extra patients queue, or be served. Raises StepFailed if the workload has stopped."""
        self._send_control_message(RushMessage(phase))

    def abandon_visits(self, lost_keys: list[str]) -> None:
        """Tell the clients to stop each simulated patient visit that has lost an operation in a failover.

        `lost_keys` holds those operations' idempotency keys. Raises StepFailed if the client process has exited.
        """
        self._send_control_message(AbandonVisitsMessage(lost_keys))

    @property
    def is_running(self) -> bool:
        """Whether the process of the simulated clients is alive, even if the clients are paused."""
        return self._process is not None and self._process.poll() is None

    def pause(self, *, is_over: bool = True) -> None:
        """Pause the simulated clients, and wait for their last requests. If the run `is_over`, they close their log.

        Raises StepFailed if the client process has exited or does not pause in time.
        """
        stdout = self._send_control_message(PauseClientsMessage(is_over)).stdout
        assert stdout is not None
        reply = stdout.readline() if select.select([stdout], [], [], CLOSE_SECONDS)[0] else b""
        if not reply or self._note_write_error(reply):
            raise StepFailed(_("The workload did not pause"), todo=_("See {}").format(self.log))

    def resume(self, message: ResumeClientsMessage) -> None:
        """Tell the paused clients to send requests again, and to log them in the file named in `message`.

        Raises StepFailed if the client process has exited.
        """
        self._send_control_message(message)
        self.config = replace(
            self.config, history=message.history, epoch=message.epoch, run=message.run, seed=message.seed
        )

    def _send_control_message(self, message: WorkloadControlMessage) -> subprocess.Popen[bytes]:
        self.raise_if_exited()
        if self._process is None or self._process.stdin is None:
            raise StepFailed(_("The workload is not running"), where=message.as_json())
        self._process.stdin.write(message.as_json().encode() + b"\n")
        self._process.stdin.flush()
        return self._process

    def expected_operations(self, servers: Collection[str]) -> set[tuple[str, str]]:
        """Return the (server, operation name) pairs for which the clients are expected to send requests.

        Only the given servers, and only operations that occur in every patient visit, are included.
        """
        return {
            (server, operation)
            for home, server in self.used.items()
            if server in servers
            for operation in self.config.every_visit.get(home, ())
        }

    def raise_if_exited(self) -> None:
        """Raise StepFailed if the process has exited, or ClientsCrashed if a signal killed it."""
        status = self._process.poll() if self._process is not None else None
        if self._process is not None and status is not None:
            self._read_write_error(self._process)
        if self._write_error:
            raise ServiceFailedPermanently(_("The ledger could not be written"), where=self._write_error)
        if status is not None and status < 0:
            raise ClientsCrashed(
                _("{} killed the workload process, which points to a defect; see {}").format(
                    signal.Signals(-status).name, self.log
                )
            )
        if status is not None:
            lines = read_file(self.log).decode(errors="replace").strip().splitlines()
            raise StepFailed(
                _("The workload stopped unexpectedly"),
                where=lines[-1] if lines else "",
                todo=_("See {}").format(self.log),
            )

    def count_acknowledged(self, since: float = 0.0) -> Counter[tuple[str, str]]:
        """Count the successful client requests for each (server, operation name) pair.

        Responses before the time `since`, in seconds from the start of the run, are not counted.
        """
        return Counter((r.server, r.operation) for r in self._read_successful_request_records() if r.time >= since)

    def count_answers_of_slowest_locust_user(self, since: float) -> Counter[tuple[str, str]]:
        """Count the answers after the time `since` for the user of each server who has had the fewest.

        The keys are (server, LOCUST). The count is 0 while any user's request keeps failing. The first second is
        not counted, because pages that need no database may be answered before any user notices a fault.
        """
        counts: dict[tuple[str, str], int] = {}
        attempts = attempts_from_ledger(record for record in self.read_records() if LOCUST_USER in record.desk)
        for home, server in self.used.items():
            own = [attempt for attempt in attempts if attempt.desk.startswith(home + LOCUST_USER)]
            start = inf if any(end == inf for _start, end in find_user_outages(own)) else since + HANGING_S
            answers = Counter(
                attempt.desk for attempt in own if not attempt.is_service_failure and attempt.ended > start
            )
            fewest = min((answers[attempt.desk] for attempt in own), default=0)
            counts[server, LOCUST] = min(fewest, counts.get((server, LOCUST), fewest))
        return Counter(counts)

    def last_acknowledged_time(self, ignored_server: str = "") -> float:
        """Return the time of the last acknowledgement in seconds since the run began; 0 if there is none.

        While users of a locustfile cannot work, the pages that they still get do not count.
        """
        attempts = attempts_from_ledger(record for record in self.read_records() if LOCUST_USER in record.desk)
        stopped = min((start for start, end in find_user_outages(attempts) if end == inf), default=inf)
        answers = (record for record in self._read_successful_request_records() if record.server != ignored_server)
        return max((r.time for r in answers if r.time < stopped or LOCUST_USER not in r.desk), default=0.0)

    def _read_successful_request_records(self) -> Iterator[LedgerRecord]:
        return (record for record in self.read_records() if record.phase is ClientRequestState.OK)

    def read_records(self) -> list[LedgerRecord]:
        """Return the ledger so far. Raises StepFailed or ClientsCrashed if the process has exited."""
        self.raise_if_exited()
        if self._ledger is None or self._ledger.path != Path(self.config.history):
            self._ledger = IncrementalLedgerReader(Path(self.config.history))
        return self._ledger.records

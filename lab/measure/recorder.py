"""The clock and the ledger of a measurement. In memory, it keeps only each client's present state."""

import itertools
import threading
import time
from dataclasses import dataclass, field, replace
from datetime import datetime
from math import inf
from typing import Any

from lab.results.history import ClientRequestState, LedgerFileWriter, LedgerRecord
from lab.results.measurement import LOGON, MARK, PAUSE
from lab.results.store import RunFolderWriter
from lab.results.timeline import TimelineEntry

PAUSE_S = 0.5  # the clock is read ten times a second, so a longer step is a pause of this machine


@dataclass
class ClientState:
    """What the display shows of one kind of client at one target. The times are seconds since the run began.

    Attributes:
        answered: The last answer to the session that has waited longest.
        since: The start of the present time of service.
        recovered: The end of the last outage.
    """

    target: str
    kind: str
    overdue_s: float
    answered: float = 0.0
    since: float = 0.0
    recovered: float = -inf
    where: str = ""
    error: str = ""
    _lost_since: float = 0.0
    _last_answers: dict[int, float] = field(default_factory=dict)  # by open session
    _durations_s: tuple[float, float] = (0.0, 0.0)  # of the last two answers; if both were slow, the next may be too

    @property
    def failing(self) -> bool:
        """Whether an attempt has failed or none was made, and no new session has been served since."""
        return self._lost_since < inf

    def is_served(self, now: float) -> bool:
        """Return whether the last attempt succeeded, and no answer is overdue."""
        return not self.failing and not self._is_overdue(now)

    def _is_overdue(self, now: float) -> bool:
        return now - self.answered > self.overdue_s + min(self._durations_s)

    def update(self, record: LedgerRecord) -> None:
        """Take in the result of an attempt."""
        session = record.request.get("session", 0)
        if record.error:
            self.error = record.error
            self._lost_since = min(self._lost_since, self._last_answers.pop(session, record.time))
        else:
            if not self.is_served(record.time):
                self.since = record.time
            is_late = self.kind != LOGON and self._is_overdue(record.time)
            if self.kind != LOGON:
                self._durations_s = (self._durations_s[1], record.time - record.request["sent"])
            if is_late or (self.failing and self.error):
                self.recovered = record.time
            if self._last_answers.pop(session, None) is None:
                self._lost_since = inf
            if not record.request.get("last"):
                self._last_answers[session] = record.time
        self.answered = min([self._lost_since, record.time, *self._last_answers.values()])

    def skip_pause(self, start: float, end: float) -> None:
        """Do not count a pause of this machine as a wait."""
        if self.is_served(start):
            self.answered += end - start
            self._last_answers = dict.fromkeys(self._last_answers, self.answered)


class Recorder:
    """The writer of one run, for all threads. A stalled disk holds its lock, and so counts as a pause too."""

    def __init__(self, folder: RunFolderWriter, clients: list[ClientState]) -> None:
        self.folder, self.clients, self.row_numbers = folder, clients, itertools.count(1)
        self._ledger, self._lock = LedgerFileWriter(folder.ledger_path), threading.RLock()
        self._epoch = _read_clock()
        self._last, self._closed = 0.0, False
        clock = datetime.now().astimezone().isoformat()
        folder.update_run_json(lambda run: replace(run.as_measurement(), clock=clock))

    def now(self) -> float:
        """Return the seconds since the run began, and record a pause if there was one."""
        with self._lock:
            before, self._last = self._last, round(_read_clock() - self._epoch, 3)
            if self._last - before > PAUSE_S and not self._closed:
                self.folder.add_to_timeline(TimelineEntry(before, PAUSE, until=self._last))
                for client in self.clients:
                    client.skip_pause(before, self._last)
            return self._last

    def mark(self, text: str) -> None:
        """Add a person's note to the timeline."""
        with self._lock:
            if not self._closed:
                self.folder.add_to_timeline(TimelineEntry(self.now(), MARK, text))

    def note(self, kind: str, **values: Any) -> None:
        """Append a record that belongs to no target."""
        with self._lock:
            self._ledger.append(LedgerRecord(self.now(), ClientRequestState.OK, "", kind, "", 1, "", values))

    def record(
        self,
        client: ClientState,
        sent: float,
        error: str | None = None,
        identity: dict[str, str] | None = None,
        row: str = "",
        in_doubt: bool = False,
        **request: int,
    ) -> None:
        """Append the result of one attempt. `identity` is given with the first answer of each session."""
        phase = ClientRequestState("info" if in_doubt else "fail" if error else "ok")
        values = {"sent": sent, **request}
        with self._lock:
            record = LedgerRecord(self.now(), phase, "", client.kind, row, 1, client.target, values, identity, error)
            self._ledger.append(record)
            client.update(record)

    def close(self) -> None:
        """End the ledger. Threads that still hang can no longer change the run."""
        with self._lock:
            self._closed = True
            self._ledger.close()


def _read_clock() -> float:
    """Read a clock that also runs while a laptop sleeps. On Windows, the performance counter does."""
    return time.clock_gettime(time.CLOCK_BOOTTIME) if hasattr(time, "CLOCK_BOOTTIME") else time.perf_counter()

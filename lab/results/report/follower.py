"""Live client statistics of a running rehearsal or drill, read from its growing ledger."""

import json
import time
from collections import Counter, defaultdict
from dataclasses import dataclass, field
from pathlib import Path

from lab.core.errors import BadInput, RunDataIncomplete
from lab.core.ownership import read_file
from lab.core.settings import runs_root_folder
from lab.results.history import REENTRY_CLIENT, ClientRequestState, IncrementalLedgerReader, LedgerRecord
from lab.results.metadata import RunMetadata
from lab.results.store import RUNNING

WINDOW_S = 90  # seconds of the past
OUTAGE_AFTER_S = 6.0  # seconds without an answer that count as an outage
PAUSE_AFTER_S = 3.0  # seconds without an answer that a user notices
STALE_AFTER_S = 20.0  # seconds without a new record, after which a run counts as dead


def find_folder_of_run_in_progress(lab_name: str) -> Path | None:
    """Return the folder of the lab's newest run that is still being written, or None."""
    root = runs_root_folder()
    runs = (path for top in (root, root / "drills") for path in top.glob("*/2*"))  # a newer one may be another lab's
    alive = [path for path in runs if _is_run_in_progress(path, lab_name)]
    return max(alive, key=lambda path: path.name, default=None)


def _is_run_in_progress(run_folder: Path, lab_name: str) -> bool:
    try:
        if time.time() - (run_folder / "history.jsonl").stat().st_mtime >= STALE_AFTER_S:
            return False
        metadata = RunMetadata.from_json(json.loads(read_file(run_folder / "run.json")))
        return (metadata.state, metadata.lab) == (RUNNING, lab_name)
    except OSError, ValueError, RunDataIncomplete, BadInput:
        return False


@dataclass
class ClientGroupStats:
    """Statistics of the clients that belong to one server, whichever server they use now.

    Attributes:
        served: Acknowledged operations.
        waited_s: Total seconds spent waiting for answers.
        now: The time of the ledger's last record.
        answered_at: The time of the last acknowledged operation.
        unanswered_since: The time of the first request after that, if any.
    """

    served: int = 0
    waited_s: float = 0.0
    now: float = 0.0
    answered_at: float = 0.0
    unanswered_since: float | None = None
    _past_pauses: list[tuple[float, float]] = field(default_factory=list)
    _pending: dict[str, float] = field(default_factory=dict)  # operation's key -> its last record
    _answers: Counter[int] = field(default_factory=Counter)

    @property
    def pauses(self) -> list[tuple[float, float]]:
        """The start and end of each noticeable time without an answer. The current one ends now."""
        if self.unanswered_since is None or self.now - self.unanswered_since <= PAUSE_AFTER_S:
            return self._past_pauses
        return [*self._past_pauses, (self.unanswered_since, self.now)]

    @property
    def current_outage_s(self) -> float:
        """The length of the current outage in seconds; 0 if there is none."""
        seconds = 0.0 if self.unanswered_since is None else self.now - self.unanswered_since
        return seconds if seconds > OUTAGE_AFTER_S else 0.0

    @property
    def total_outage_s(self) -> float:
        """The total length of all outages in seconds, including the current one."""
        return sum(end - start for start, end in self.pauses if end - start > OUTAGE_AFTER_S)

    @property
    def unanswered_count_in_current_outage(self) -> int:
        """The number of unanswered operations that were attempted during the current outage."""
        return (
            sum(at >= self.now - self.current_outage_s for at in self._pending.values()) if self.current_outage_s else 0
        )

    @property
    def answers_per_second(self) -> list[int]:
        """The number of successful responses in each of the last 90 seconds (WINDOW_S), oldest first."""
        return [self._answers[at] for at in range(int(self.now) - WINDOW_S, int(self.now))]

    def add_record(self, record: LedgerRecord) -> None:
        """Update the statistics with one ledger record."""
        self.now = record.time
        self.waited_s += record.time - self._pending.pop(record.key, record.time)
        if record.phase is ClientRequestState.OK:
            self._past_pauses = self.pauses
            self.answered_at = record.time
            self.unanswered_since = None
            self.served += 1
            self._answers[int(record.time)] += 1
            return
        self._pending[record.key] = record.time
        if self.unanswered_since is None:
            self.unanswered_since = record.time


class LiveClientRequestStats:
    """Request and outage statistics for each group of clients, read from the log of a run in progress."""

    def __init__(self, run: Path) -> None:
        self.run, self._ledger = run, IncrementalLedgerReader(run / "history.jsonl")
        self._processed, self._groups = 0, defaultdict[str, ClientGroupStats](ClientGroupStats)

    def refresh_from_ledger(self) -> dict[str, ClientGroupStats]:
        """Read the new records of the request log, and return the updated statistics of each client group.

        Each key is the name of the application server that the group normally uses.
        """
        for record in self._ledger.records[self._processed :]:
            if record.desk != REENTRY_CLIENT:
                self._groups[record.desk.partition(" ")[0]].add_record(record)
            self._processed += 1
        now = max((group.now for group in self._groups.values()), default=0.0)
        for group in self._groups.values():
            group.now = now
        return dict(self._groups)

"""The record of a run while it goes on: one clock, one folder, written by several threads."""

import threading
import time
import uuid
from collections.abc import Iterable, Iterator, Mapping, Sequence
from contextlib import contextmanager
from dataclasses import dataclass, field, replace
from typing import Any

from lab.core.text import Say
from lab.results.records import Record, require
from lab.results.run_data import NodeStateSample
from lab.results.store import RunFolderWriter
from lab.results.timeline import EntryKind, TimelineEntry

Rows = Mapping[str, Sequence[Mapping[str, Any]]]  # tables for final.json, by name


@dataclass
class RunRecord:
    """A thread-safe writer that saves a rehearsal's events and node status samples in the run's folder.

    `epoch` is the value of `time.monotonic()` at the start of the run.
    """

    folder: RunFolderWriter
    say: Say
    epoch: float = field(default_factory=time.monotonic)
    is_checking: bool = False
    _lock: threading.RLock = field(default_factory=threading.RLock)

    def now(self) -> float:
        """Return the seconds since the run began."""
        return time.monotonic() - self.epoch

    def new_key_prefix(self) -> str:
        """Return a new, unique prefix for idempotency keys of this run."""
        return f"{require(self.folder.run.key_prefix, 'run.json: parameters')}-{uuid.uuid4().hex[:4]}"

    @contextmanager
    def own_checks(self) -> Iterator[None]:
        """Mark the block as the lab's own checks, whose load the real system does not have."""
        was_checking = self.is_checking
        self.is_checking = True
        try:
            yield
        finally:
            self.is_checking = was_checking

    def from_unix_time(self, seconds: float) -> float:
        """Convert a Unix time of this machine or its containers to seconds since the run began."""
        return seconds - time.time() + self.now()

    def add_timeline_entry[Detail: Record](
        self,
        kind: EntryKind[Detail],
        time: float,
        detail: Detail,
        *,
        name: str = "",
        clause: str = "",
        until: float | None = None,
    ) -> None:
        """Add one event to the run's timeline, in a thread-safe way.

        `time` and `until` are the event's start and end, in seconds since the run began.
        """
        end = None if until is None else round(until, 3)
        self.add_timeline_entries(TimelineEntry(round(time, 3), kind, name, clause, end, detail))

    def add_timeline_entries(self, *entries: TimelineEntry) -> None:
        """Add several entries to the timeline in one write."""
        with self._lock:
            self.folder.add_to_timeline(*entries)

    def store_node_sample(self, sample: NodeStateSample) -> None:
        """Save one observation of which cluster nodes were running the database at a certain time."""
        with self._lock:
            self.folder.append_node_sample(sample)

    def store_failed_queries(self, checker: str, errors: Iterable[str]) -> None:
        """Store in run.json the errors of the lab's own queries, whose answers this checker therefore lacks."""
        stored = self.folder.run.failed_queries
        if messages := sorted({*stored.get(checker, ()), *errors}):
            self.folder.update_run_json(
                lambda run: replace(run, failed_queries={**run.failed_queries, checker: messages})
            )

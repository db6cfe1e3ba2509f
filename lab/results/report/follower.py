"""The patients of the rehearsal or drill that goes on now, from its ledger as it grows."""

from __future__ import annotations

import json
import time
from collections import Counter, defaultdict
from dataclasses import dataclass, field
from pathlib import Path

from lab.core.settings import runs_root
from lab.results.history import GrowingHistory, Phase, Record
from lab.results.store import RUNNING

SHOWN = 90  # seconds of the past
QUIET = 6.0  # seconds without an answer: these desks stand still
STALE = 20.0  # seconds without a line: nothing goes on


def under_way(lab: str) -> Path | None:
    """The lab's newest run that is not finished and is written to; None where there is none."""
    root = runs_root()
    newest = [max(folder.glob("2*"), default=None) for top in (root, root / "drills") for folder in top.glob("*/")]
    alive = [path for path in newest if path is not None and _alive(path, lab)]
    return max(alive, key=lambda path: path.name, default=None)


def _alive(run: Path, lab: str) -> bool:
    try:
        written = time.time() - (run / "history.jsonl").stat().st_mtime < STALE
        known = json.loads((run / "run.json").read_text(encoding="utf-8"))
        return written and (known["state"], known["lab"]) == (RUNNING, lab)
    except (OSError, ValueError, KeyError):
        return False


@dataclass
class DeskGroup:
    """The desks that belong to one server, whichever they use now. served: operations acknowledged; waited_s: seconds
    that their patients waited in all; now: the ledger's last moment."""

    served: int = 0
    waited_s: float = 0.0
    now: float = 0.0
    _unanswered_since: float | None = None
    _stood_s: float = 0.0
    _asking: dict[str, float] = field(default_factory=dict)  # operation's key -> its last record
    _answers: Counter[int] = field(default_factory=Counter)

    @property
    def down_s(self) -> float:
        """Seconds for which they have been asking in vain; 0 while they work."""
        seconds = 0.0 if self._unanswered_since is None else self.now - self._unanswered_since
        return seconds if seconds > QUIET else 0.0

    @property
    def standstill_s(self) -> float:
        """Seconds of all their standstills, the present one included."""
        return self._stood_s + self.down_s

    @property
    def waiting(self) -> int:
        """Patients who came to a window in the present standstill. The ledger does not know the queue behind."""
        return sum(at >= self.now - self.down_s for at in self._asking.values()) if self.down_s else 0

    @property
    def series(self) -> list[int]:
        """Answers in each of the last SHOWN seconds."""
        return [self._answers[at] for at in range(int(self.now) - SHOWN, int(self.now))]

    def note(self, record: Record) -> None:
        """Count one of their records."""
        self.now = record.time
        self.waited_s += record.time - self._asking.pop(record.key, record.time)
        if record.phase is Phase.OK:
            self._stood_s, self._unanswered_since = self.standstill_s, None
            self.served += 1
            self._answers[int(record.time)] += 1
            return
        self._asking[record.key] = record.time
        if self._unanswered_since is None:
            self._unanswered_since = record.time


class Follower:
    """Reads what is new in one run's ledger."""

    def __init__(self, run: Path) -> None:
        self.run, self._ledger = run, GrowingHistory(run / "history.jsonl")
        self._noted, self._halls = 0, defaultdict[str, DeskGroup](DeskGroup)

    def look(self) -> dict[str, DeskGroup]:
        """By the server that the desks belong to, with which their names begin."""
        for record in self._ledger.records[self._noted :]:
            self._halls[record.desk.partition(" ")[0]].note(record)
            self._noted += 1
        now = max((hall.now for hall in self._halls.values()), default=0.0)
        for hall in self._halls.values():
            hall.now = now
        return dict(self._halls)

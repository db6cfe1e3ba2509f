"""The audit trail: every action, each entry hashed together with the one before it.

Who has a password and a shell can write all of it anew. So the trail proves nothing by itself: where it stood is
printed on every shift's report (`paper_code`), and what is on paper must be found in the file
(`lab.sample.cashier.trail`).
"""

from __future__ import annotations

import hashlib
import json
from collections.abc import Callable, Mapping, Sequence
from dataclasses import astuple, dataclass
from datetime import UTC, datetime
from pathlib import Path
from typing import Any

from lab.core.errors import BadInput
from lab.sample.cashier.localstore import LocalStore

Clock = Callable[[], datetime]
ENTRIES = "SELECT seq, at, who, action, detail, hash FROM audit ORDER BY seq"


def utc_now() -> datetime:
    """The PC's clock."""
    return datetime.now(UTC)


@dataclass(frozen=True)
class Entry:
    """One action. detail: JSON. hash: over the hash of the entry before and everything here."""

    seq: int
    at: str
    who: str
    action: str
    detail: str
    hash: str = ""

    def hashed(self, previous: str) -> str:
        """What `hash` must be after an entry with the hash `previous`."""
        return _sha256([previous, *astuple(self)[:-1]])

    @property
    def details(self) -> dict[str, Any]:
        """The detail, read. record: digest of the charge, void or refund that the entry tells of."""
        return dict(json.loads(self.detail))


class Audit:
    """Writes and checks the trail of one store."""

    def __init__(self, store: LocalStore, clock: Clock = utc_now) -> None:
        self._store, self._clock = store, clock
        self._head_file = store.path.with_suffix(".audit-head")

    def write(self, who: str, action: str, **detail: Any) -> None:
        """Add an entry; inside a transaction it stands or falls with what it tells of."""
        seq, previous = self.head()
        text = json.dumps(detail, ensure_ascii=False, sort_keys=True, default=str)
        entry = Entry(seq + 1, self._clock().isoformat(), who, action, text)
        values = (*astuple(entry)[:-1], entry.hashed(previous))
        self._store.execute("INSERT INTO audit VALUES (?, ?, ?, ?, ?, ?)", *values)

    def entries(self) -> list[Entry]:
        """The whole trail."""
        return [Entry(*row) for row in self._store.rows(ENTRIES)]

    def head(self) -> tuple[int, str]:
        """Number and hash of the last entry."""
        row = self._store.row("SELECT seq, hash FROM audit ORDER BY seq DESC LIMIT 1")
        return (int(row[0]), str(row[1])) if row else (0, "")

    def last_at(self) -> datetime | None:
        """When the last entry was made: a clock that is before it is wrong."""
        row = self._store.row("SELECT at FROM audit ORDER BY seq DESC LIMIT 1")
        return datetime.fromisoformat(row[0]) if row else None

    def keep_head(self) -> None:
        """Note the head outside the store (at log-on and log-off): an older copy of the store is told from it."""
        self._head_file.write_text(json.dumps(self.head()))

    def problems(self) -> list[str]:
        """What is wrong with the trail; empty when it is whole."""
        entries = self.entries()
        problems = chain_problems(entries)
        if self._head_file.exists():
            seq, head = _read_head(self._head_file)
            if seq and (seq > len(entries) or entries[seq - 1].hash != head):
                problems.append(f"the trail once had entry {seq} with another ending: it was cut or replaced")
        return problems


def chain_problems(entries: Sequence[Entry]) -> list[str]:
    """The first entry that does not follow from those before it."""
    previous = ""
    for number, entry in enumerate(entries, 1):
        if entry.seq != number:
            return [f"entry {number} is missing"]
        if entry.hash != entry.hashed(previous):
            return [f"entry {number} was changed"]
        previous = entry.hash
    return []


def paper_code(seq: int, digest: str) -> str:
    """Where the trail stands, as it is printed and typed: the entry's number and 20 digits of its hash."""
    return "-".join([str(seq), *(digest[place : place + 5] for place in range(0, 20, 5))])


def record_digest(record: Mapping[str, Any]) -> str:
    """By which an entry names the record that it tells of, to the last field."""
    return _sha256(record)


def _sha256(value: object) -> str:
    text = json.dumps(value, ensure_ascii=False, sort_keys=True, separators=(",", ":"))
    return hashlib.sha256(text.encode()).hexdigest()


def _read_head(path: Path) -> tuple[int, str]:
    try:
        seq, head = json.loads(path.read_text())
        return int(seq), str(head)
    except (OSError, ValueError) as error:
        raise BadInput("The audit trail's head cannot be read", where=f"{path}: {error}") from None


def invoice_code(record: Mapping[str, Any]) -> str:
    """What is printed on a sale's invoice: it fits no record but this one, as it was then."""
    digest = record_digest({name: value for name, value in record.items() if name != "replayed"})
    return "-".join(digest[place : place + 5] for place in range(0, 15, 5))

"""The audit trail: a hash chain of all actions on the PC.

A user with a password and a shell can rewrite the whole chain. So each printed shift report carries the latest hash
(`shift_report_check_code`), which the import compares with the file (`lab.sample.cashier.trail`).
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
from lab.sample.cashier.localstore import EncryptedSqliteStore

Clock = Callable[[], datetime]
ENTRIES = "SELECT seq, at, who, action, detail, hash FROM audit ORDER BY seq"


def utc_now() -> datetime:
    """Return the PC's current time in UTC."""
    return datetime.now(UTC)


@dataclass(frozen=True)
class AuditTrailEntry:
    """An audit trail entry. `detail` is JSON; `hash` covers all fields and the previous entry's hash."""

    seq: int
    at: str
    who: str
    action: str
    detail: str
    hash: str = ""

    def compute_hash(self, previous_hash: str) -> str:
        """Compute this entry's hash from the previous entry's hash."""
        return _sha256([previous_hash, *astuple(self)[:-1]])

    @property
    def details(self) -> dict[str, Any]:
        """The JSON text in `detail`, parsed into a dictionary.

        For a charge, void or refund, the key `record` holds the SHA-256 hash of that transaction.
        """
        return dict(json.loads(self.detail))


class AuditTrail:
    """The writer and verifier of the audit trail in the local database of a cashier's PC."""

    def __init__(self, store: EncryptedSqliteStore, clock: Clock = utc_now) -> None:
        self._store, self._clock = store, clock
        self._head_file = store.path.with_suffix(".audit-head")

    def write(self, user_name: str, action: str, **detail: Any) -> None:
        """Append an audit entry, as part of the current transaction if there is one."""
        seq, previous = self.last_number_and_hash()
        text = json.dumps(detail, ensure_ascii=False, sort_keys=True, default=str)
        entry = AuditTrailEntry(seq + 1, self._clock().isoformat(), user_name, action, text)
        values = (*astuple(entry)[:-1], self.compute_hash(entry, previous))
        self._store.execute("INSERT INTO audit VALUES (?, ?, ?, ?, ?, ?)", *values)

    def compute_hash(self, entry: AuditTrailEntry, previous_hash: str) -> str:
        """Compute an entry's hash, as this store's format has it."""
        return entry.compute_hash(previous_hash)

    def entries(self) -> list[AuditTrailEntry]:
        """Return all audit entries, oldest first."""
        return [AuditTrailEntry(*row) for row in self._store.rows(ENTRIES)]

    def last_number_and_hash(self) -> tuple[int, str]:
        """Return the number and hash of the last entry."""
        row = self._store.row("SELECT seq, hash FROM audit ORDER BY seq DESC LIMIT 1")
        return (int(row[0]), str(row[1])) if row else (0, "")

    def last_entry_time(self) -> datetime | None:
        """Return the time of the last entry, or None if there is none."""
        row = self._store.row("SELECT at FROM audit ORDER BY seq DESC LIMIT 1")
        return datetime.fromisoformat(row[0]) if row else None

    def save_last_hash(self) -> None:
        """Save the number and hash of the last audit entry in a file outside the PC's database.

        The file later reveals whether the database was replaced by an older copy.
        """
        self._head_file.write_text(json.dumps(self.last_number_and_hash()))

    def find_tampering(self) -> list[str]:
        """List the signs of tampering in the audit trail."""
        entries = self.entries()
        problems = find_hash_chain_problems(entries, self.compute_hash)
        if self._head_file.exists():
            seq, head = _read_saved_last_hash(self._head_file)
            if seq and (seq > len(entries) or entries[seq - 1].hash != head):
                problems.append(f"the trail once had entry {seq} with another hash: it was cut or replaced")
        return problems


def find_hash_chain_problems(
    entries: Sequence[AuditTrailEntry],
    compute_hash: Callable[[AuditTrailEntry, str], str] = AuditTrailEntry.compute_hash,
) -> list[str]:
    """Report the first missing or changed entry of the hash chain, if any."""
    previous = ""
    for number, entry in enumerate(entries, 1):
        if entry.seq != number:
            return [f"entry {number} is missing"]
        if entry.hash != compute_hash(entry, previous):
            return [f"entry {number} was changed"]
        previous = entry.hash
    return []


def shift_report_check_code(entry_number: int, digest: str) -> str:
    """Build the code that is printed on a shift report to detect later changes to the audit trail.

    The code has an audit entry's number (`entry_number`) and the first 20 digits of its hash (`digest`).
    """
    return "-".join([str(entry_number), *(digest[place : place + 5] for place in range(0, 20, 5))])


def hash_transaction_record(record: Mapping[str, Any]) -> str:
    """Return the SHA-256 hash of a transaction record.

    The audit trail stores this hash, so that a later change to the record can be detected.
    """
    return _sha256(record)


def _sha256(value: object) -> str:
    text = json.dumps(value, ensure_ascii=False, sort_keys=True, separators=(",", ":"))
    return hashlib.sha256(text.encode()).hexdigest()


def _read_saved_last_hash(path: Path) -> tuple[int, str]:
    try:
        seq, head = json.loads(path.read_text())
        return int(seq), str(head)
    except (OSError, ValueError) as error:
        raise BadInput("The audit trail's head cannot be read", where=f"{path}: {error}") from None


def invoice_check_code(record: Mapping[str, Any]) -> str:
    """Compute the check code printed on an invoice, from the digest of the sale's record."""
    digest = hash_transaction_record({name: value for name, value in record.items() if name != "replayed"})
    return "-".join(digest[place : place + 5] for place in range(0, 15, 5))

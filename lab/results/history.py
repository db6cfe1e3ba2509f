"""The client-side ledger: what every desk asked for and which answer it got, in order.

There is one record per line in `history.jsonl`. Times are monotonic seconds since the start of the run, from the one
clock of the lab process, so that records, faults and steps can be compared directly. Each writer's last line is
`{"end": N}`, the number of its records, which reveals a truncated ledger.

Each record ends with `"chain": "WRITER:HASH"`, a hash of itself and of the same writer's link before it.
"""

from __future__ import annotations

import hashlib
import json
import re
import secrets
import threading
from collections.abc import Iterable, Iterator
from contextlib import suppress
from dataclasses import dataclass, field
from enum import StrEnum
from pathlib import Path
from typing import Any, TextIO

from lab.core.errors import CannotJudge
from lab.core.text import Text

END, CHAIN = "end", "chain"
PROBE = "(probe)"  # the operation of the availability probe, which is no business
READ = "(read)"  # the operation of a lookup or a page request, which is neither business nor a proof of service
TYPES: dict[str, Any] = {
    "time": int | float,
    "attempt": int,
    "request": dict,
    "response": dict | None,
    "error": str | None,
}
LINK = re.compile(r'"((\w+):\w+)"}')


class Phase(StrEnum):
    """invoke: sent. ok: acknowledged. fail: certainly not done. info: the client never learned the outcome."""

    INVOKE = "invoke"
    OK = "ok"
    FAIL = "fail"
    INFO = "info"


@dataclass(frozen=True)
class Record:
    """One line of the ledger.

    operation: register, prescribe, charge, dispense, ... key: the idempotency key, the same for every retry of one
    operation. attempt: 1 for the first try. server: the application server asked. time: seconds since the run began.
    request / response: what was sent and answered (money as decimal strings). error: for fail and info.
    """

    time: float
    phase: Phase
    desk: str
    operation: str
    key: str
    attempt: int
    server: str
    request: dict[str, Any] = field(default_factory=dict)
    response: dict[str, Any] | None = None
    error: str | None = None


class HistoryWriter:
    """Appends records to a file and flushes each at once: every record in the file was really seen, whatever kills the
    run."""

    def __init__(self, path: Path) -> None:
        self._file: TextIO = path.open("a", encoding="utf-8", buffering=1)
        self._written, self._link, self._lock = 0, secrets.token_hex(3), threading.Lock()

    def append(self, record: Record) -> None:
        """Write one record; an answer that comes after the end is left out, and so unknown."""
        body = json.dumps(vars(record), ensure_ascii=False, separators=(",", ":"))[:-1]
        with self._lock:
            if not self._file.closed:
                self._link = _next_link(self._link, body)
                self._file.write(f'{body},"{CHAIN}":"{self._link}"}}\n')
                self._written += 1

    def close(self, written: int | None = None) -> None:
        """Write the end and close the file; a second call does nothing. written: for a copy, its original's count."""
        with self._lock:
            if not self._file.closed:
                self._file.write(json.dumps({END: self._written if written is None else written}) + "\n")
                self._file.close()


def broken_link(ledger: bytes) -> int | None:
    """The number of the first line that does not follow from its writer's line before. None where all do.
    A half-written last line (a killed run) is left out."""
    links: dict[str, str] = {}
    lines = ledger.decode(errors="replace").split("\n")[:-1]
    for number, line in enumerate(lines, 1):
        body, _, rest = line.rpartition(f',"{CHAIN}":')
        if (found := LINK.fullmatch(rest)) and found[1] == _next_link(links.get(found[2], found[2]), body):
            links[found[2]] = found[1]
        elif not line.startswith(f'{{"{END}"'):
            return number
    return None


def _next_link(link: str, body: str) -> str:
    return f"{link.partition(':')[0]}:{hashlib.sha256((link + body).encode()).hexdigest()[:32]}"


class GrowingHistory:
    """A ledger that is still written to, of which each line is parsed once. Several threads may ask."""

    def __init__(self, path: Path) -> None:
        self.path = path
        self._records, self._read, self._lock = list[Record](), 0, threading.Lock()

    @property
    def records(self) -> list[Record]:
        """The business records so far; none where the file does not exist yet. Raises CannotJudge."""
        with self._lock, suppress(FileNotFoundError), self.path.open("rb") as file:
            file.seek(self._read)
            text = file.read()
            whole = text[: text.rfind(b"\n") + 1]
            self._records += business(_parse(_split(whole), self.path))  # all of them or none
            self._read += len(whole)
        return self._records


def business(records: Iterable[Record]) -> list[Record]:
    """Return the records without the probe's and the lookups'."""
    return [record for record in records if record.operation not in (PROBE, READ)]


def read_history(path: Path) -> list[Record]:
    """Read the business records of a stored run. Raises CannotJudge."""
    return business(read_ledger(path))


def read_ledger(path: Path) -> list[Record]:
    """Read all records of a stored run; a half-written last line (a killed run) is left out. Raises CannotJudge."""
    return list(_parse(_lines(path), path))


def records_written(path: Path) -> int | None:
    """How many records the writers that closed the ledger say they wrote; None where none closed it."""
    ends = [int(end[1]) for line in _lines(path) if (end := re.fullmatch(rf'{{"{END}": ?(\d+)}}', line))]
    return sum(ends) if ends else None


def _lines(path: Path) -> list[str]:
    try:
        return _split(path.read_bytes())
    except OSError as error:
        raise CannotJudge(
            Text("The run has no history", "该演练没有账本"),
            where=str(error),
            todo=Text("Rehearse again", "请重新演练"),
        ) from None


def _split(ledger: bytes) -> list[str]:
    """Split as bytes: a text would also be split at U+2028 and others, which a request may contain."""
    return [line.decode(errors="replace") for line in ledger.splitlines()]


def _parse(lines: list[str], path: Path) -> Iterator[Record]:
    for number, line in enumerate(lines, 1):
        try:
            values = json.loads(line)
            if END not in values:
                values = {**values, "phase": Phase(values["phase"])}
                values.pop(CHAIN, None)
                if not all(isinstance(value, TYPES.get(name, str)) for name, value in values.items()):
                    raise TypeError("a value has the wrong type")
                yield Record(**values)
        except (ValueError, TypeError, KeyError, RecursionError) as error:
            if number == len(lines):
                return
            raise CannotJudge(Text("The history is damaged", "账本已损坏"), where=f"{path}:{number}: {error}") from None


def acknowledged(history: Iterable[Record]) -> list[Record]:
    """The operations that were confirmed to a client, once each, in order."""
    seen: dict[str, Record] = {}
    for record in history:
        if record.phase is Phase.OK:
            seen.setdefault(record.key, record)
    return list(seen.values())

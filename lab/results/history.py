"""The client-side ledger: every request and its answer, in order.

`history.jsonl` has one record per line. Times are seconds since the start of the run, on the same monotonic clock as
faults and steps. Each writer's last line is `{"end": N}`, its record count, which reveals truncation. Each record ends
with `"chain": "WRITER:HASH"`, a hash of the record and of the same writer's previous link.
"""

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
from typing import Any

from lab.core.errors import RunDataIncomplete
from lab.core.ownership import read_file, without_links
from lab.core.text import _

END, CHAIN = "end", "chain"
PROBE = "(probe)"  # the operation of the availability probe, which is no business
READ = "(read)"  # the operation of a lookup or a page request, which is neither business nor a proof of service
EMERGENCY_SERVER = "emergency-server"
REENTRY_CLIENT = "(entered again)"  # the ledger's name for the staff who enter lost operations again
LOCUST = "(locustfile)"  # stands for all requests of a locustfile, whose names are not known beforehand
LOCUST_USER = " locust-user "  # in the name of such a client, between its usual server and its number
UNKEYED = "-unkeyed"  # the end of the ledger's key for a request that cannot be looked up in the database
TYPES: dict[str, Any] = {
    "time": int | float,
    "attempt": int,
    "request": dict,
    "response": dict | None,
    "error": str | None,
}
LINK = re.compile(r'"((\w+):\w+)"}')


class ClientRequestState(StrEnum):
    """The state of one client request in the request log.

    INVOKE means that the request was sent, and OK means that it succeeded. FAIL means that it was
    certainly not executed. INFO means that the client does not know whether it was executed.
    """

    INVOKE = "invoke"
    OK = "ok"
    FAIL = "fail"
    INFO = "info"


@dataclass(frozen=True)
class LedgerRecord:
    """One line of the request log (ledger): either a client's request or its result.

    Attributes:
        time: The seconds since the run began.
        desk: The name of the client.
        operation: The type of operation, such as register or charge.
        key: The idempotency key, which is the same for every retry of one operation.
        attempt: The number of the attempt, starting at 1.
        server: The application server to which the request was sent.
        request: The request body. Amounts of money are decimal strings.
        response: The response body.
        error: The error message, if the request failed or its result is unknown.
    """

    time: float
    phase: ClientRequestState
    desk: str
    operation: str
    key: str
    attempt: int
    server: str
    request: dict[str, Any] = field(default_factory=dict)
    response: dict[str, Any] | None = None
    error: str | None = None


class LedgerFileWriter:
    """A writer for the log of client requests (the ledger).

    Each record is flushed immediately, so that it stays in the file even if the process is killed.
    A write that fails raises OSError and closes the ledger without its end: with a hole, it could look complete.
    """

    def __init__(self, path: Path) -> None:
        self._file = open(path, "ab", buffering=0, opener=without_links)  # noqa: SIM115
        self._written, self._link, self._lock = 0, secrets.token_hex(3), threading.Lock()

    def append(self, record: LedgerRecord) -> None:
        """Append one record to the ledger file, or do nothing if the file is already closed."""
        body = json.dumps(vars(record), ensure_ascii=False, separators=(",", ":"))[:-1]
        with self._lock:
            if not self._file.closed:
                self._link = _compute_next_chain_hash(self._link, body)
                self._write_line(f'{body},"{CHAIN}":"{self._link}"}}\n')
                self._written += 1

    def close(self, record_count: int | None = None) -> None:
        """Write a last line with the number of records written, and close the file.

        A second call does nothing. When copying a ledger, pass `record_count` to store that number instead.
        """
        with self._lock:
            if not self._file.closed:
                self._write_line(json.dumps({END: self._written if record_count is None else record_count}) + "\n")
                self._file.close()

    def _write_line(self, line: str) -> None:
        content = line.encode()
        done = 0
        try:
            while done < len(content):
                done += self._file.write(content[done:])
        except OSError:
            with suppress(OSError), self._file:
                if done:  # or another writer would continue the broken line
                    self._file.truncate(self._file.tell() - done)
            raise


def find_hash_chain_break(ledger: bytes) -> int | None:
    """Return the number of the first line in the request log whose hash is wrong, or None.

    Each hash covers its record and the previous hash, so a wrong hash shows that the log was modified.
    An incomplete last line is ignored.
    """
    links: dict[str, str] = {}
    lines = ledger.decode(errors="replace").split("\n")[:-1]
    for number, line in enumerate(lines, 1):
        body, _, rest = line.rpartition(f',"{CHAIN}":')
        if (match := LINK.fullmatch(rest)) and match[1] == _compute_next_chain_hash(
            links.get(match[2], match[2]), body
        ):
            links[match[2]] = match[1]
        elif not line.startswith(f'{{"{END}"'):
            return number
    return None


def _compute_next_chain_hash(previous_hash: str, body: str) -> str:
    return f"{previous_hash.partition(':')[0]}:{hashlib.sha256((previous_hash + body).encode()).hexdigest()[:32]}"


class IncrementalLedgerReader:
    """A thread-safe reader that follows the log of client requests as it grows, like `tail -f`."""

    def __init__(self, path: Path) -> None:
        self.path = path
        self._records, self._read, self._lock = list[LedgerRecord](), 0, threading.Lock()

    @property
    def records(self) -> list[LedgerRecord]:
        """The ledger records written so far, without availability probes and read requests.

        The list is empty if the file does not exist yet. Raises RunDataIncomplete if the file is damaged.
        """
        with self._lock, suppress(FileNotFoundError), open(self.path, "rb", opener=without_links) as file:
            file.seek(self._read)
            text = file.read()
            complete = text[: text.rfind(b"\n") + 1]
            # all of them or none
            self._records += filter_write_request_records(_parse_records(_split_ledger_lines(complete), self.path))
            self._read += len(complete)
        return self._records


def filter_write_request_records(records: Iterable[LedgerRecord]) -> list[LedgerRecord]:
    """Return only the log records of write requests, without availability probes and read requests."""
    return [record for record in records if record.operation not in (PROBE, READ)]


def load_write_request_records(path: Path) -> list[LedgerRecord]:
    """Read the clients' write requests and their results from a request log file.

    Raises RunDataIncomplete if the file is missing or damaged.
    """
    return filter_write_request_records(read_ledger(path))


def read_ledger(path: Path) -> list[LedgerRecord]:
    """Read all records from a log file of client requests, ignoring an incomplete last line.

    Raises RunDataIncomplete if the file is missing or damaged.
    """
    return list(_parse_records(_read_ledger_lines(path), path))


def read_declared_record_count(path: Path) -> int | None:
    """Return how many records the ledger file should contain.

    Each writer ends with a line that says how many records it wrote. Return the sum of these numbers, or
    None if the file has no such line.
    """
    ends = [int(end[1]) for line in _read_ledger_lines(path) if (end := re.fullmatch(rf'{{"{END}": ?(\d+)}}', line))]
    return sum(ends) if ends else None


def _read_ledger_lines(path: Path) -> list[str]:
    try:
        return _split_ledger_lines(read_file(path))
    except OSError as error:
        raise RunDataIncomplete(_("The run has no history"), where=str(error), todo=_("Rehearse again")) from None


def _split_ledger_lines(ledger: bytes) -> list[str]:
    """Split the contents of a ledger file into lines, then decode each line.

    Decoding first would also split at Unicode separators such as U+2028, which a request may contain.
    """
    return [line.decode(errors="replace") for line in ledger.splitlines()]


def _parse_records(lines: list[str], path: Path) -> Iterator[LedgerRecord]:
    for number, line in enumerate(lines, 1):
        try:
            values = json.loads(line)
            if END not in values:
                values = {**values, "phase": ClientRequestState(values["phase"])}
                values.pop(CHAIN, None)
                if not all(isinstance(value, TYPES.get(name, str)) for name, value in values.items()):
                    raise TypeError("a value has the wrong type")
                yield LedgerRecord(**values)
        except (ValueError, TypeError, KeyError, RecursionError) as error:
            if number == len(lines):
                return
            raise RunDataIncomplete(_("The history is damaged"), where=f"{path}:{number}: {error}") from None


def first_success_per_operation(records: Iterable[LedgerRecord]) -> list[LedgerRecord]:
    """Return the log record of the first successful response to each operation, in log order."""
    by_key: dict[str, LedgerRecord] = {}
    for record in records:
        if record.phase is ClientRequestState.OK:
            by_key.setdefault(record.key, record)
    return list(by_key.values())


def first_success_per_keyed_operation(records: Iterable[LedgerRecord]) -> list[LedgerRecord]:
    """Return the first successful response to each operation whose key must be in the database."""
    return [record for record in first_success_per_operation(records) if not record.key.endswith(UNKEYED)]

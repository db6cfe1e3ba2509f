"""The operations that the reference model has to enter, in the order in which they were asked for."""

from __future__ import annotations

from collections.abc import Iterator
from datetime import datetime, timedelta
from functools import partial

from lab.results.checkers.checker import WITH_PEOPLE, purpose
from lab.results.checkers.procedure import EMERGENCY_SOURCE
from lab.results.history import Phase, acknowledged
from lab.results.run_data import Evidence, Row
from lab.sample.checkers.books import BookedOperation, Tables, paper_key
from lab.sample.checkers.data.reconciliation import RUN_KEY_PREFIX
from lab.sample.operations import OWN_TABLE

DOUBT_SECONDS = 5.0  # between the clocks of the lab and of the database
LATE_SECONDS = 30.0  # after which no request of the rehearsal before is under way any more


def carried_out(evidence: Evidence, before: Tables, stored: Tables) -> list[BookedOperation]:
    """Those that were acknowledged, and those in doubt that the database has. Beside the ledger's, there may be late
    requests of the rehearsal before, and in a drill what the trainee entered on the desks' pages."""
    states, answers = evidence.states, {record.key: record for record in acknowledged(evidence.history)}
    zero, window = _zero(evidence), partial(clock_window, evidence)
    asked = {record.key: record for record in reversed(evidence.history) if record.phase is Phase.INVOKE}
    new = {
        row["op_key"]: row for row in stored.rows["operations"] if not before.all("operations", op_key=row["op_key"])
    }
    found = []
    for key in asked.keys() & {*answers, *new}:
        sent, got = asked[key], answers.get(key)
        form = sent.request.get("prescription_no", "")  # charged on a PC: imported later, after its form was entered
        times = window(sent.time, got.time if got and not form else states["time"])
        operation = BookedOperation(
            key, sent.operation, sent.request, (got and got.response) or {}, source_of(sent.server), *times
        )
        found.append((max(sent.time, asked.get(paper_key(form), sent).time), bool(form), operation))
    for key in new.keys() - asked.keys():
        kind, time = new[key]["kind"], (datetime.fromisoformat(new[key]["created_at"]) - zero).total_seconds()
        late = RUN_KEY_PREFIX.match(key) and not key.startswith(states["run"]) and time < LATE_SECONDS
        if (late or purpose(evidence) in WITH_PEOPLE) and (request := _request(kind, key, before, stored)):
            found.append(
                (
                    time,
                    False,
                    BookedOperation(key, kind, request, {}, new[key]["source"], *window(time, states["time"])),
                )
            )
    return [operation for *_, operation in sorted(found, key=lambda one: one[:2])]


def clock_window(evidence: Evidence, begin: float, end: float) -> Iterator[str]:
    """Yield the earliest and the latest time that the database's clock can have shown in these seconds of the run."""
    states = evidence.states
    # A wall clock that was set, or a machine that slept, has moved the run's zero.
    moved = abs(states["unix"] - states["time"] - datetime.fromisoformat(evidence.run["started"]).timestamp())
    for time in (begin - DOUBT_SECONDS - moved, end + DOUBT_SECONDS + moved):
        yield (_zero(evidence) + timedelta(seconds=time)).isoformat(" ", "microseconds")


def _zero(evidence: Evidence) -> datetime:
    states = evidence.states
    return datetime(1970, 1, 1) + timedelta(seconds=states["unix"] - states["time"] + states["zone"])


def source_of(server: str) -> str:
    """Name the system to which a server of the ledger belongs, as the column `source` does."""
    if server.startswith("PC"):
        return f"DESKTOP-{server.removeprefix('PC')}"
    return EMERGENCY_SOURCE if server.startswith("emergency") else "MAIN"


def _request(kind: str, key: str, before: Tables, stored: Tables) -> Row:
    """What must have been asked for, by the operation's rows; nothing without any."""
    rows = [
        row for table in ("charges", "exam_charges", OWN_TABLE.get(kind, "")) for row in stored.all(table, op_key=key)
    ]
    asked = {name: value for row in rows for name, value in row.items()}
    if kind == "register" and asked and not before.all("patients", id=asked["patient_id"]):
        asked["patient"] = next(iter(stored.all("patients", id=asked["patient_id"])), None)
    for invoice in stored.all("invoices", id=asked.get("invoice_id")):
        asked["invoice_no"] = invoice["invoice_no"]
    lines = sorted(stored.all("prescription_lines", op_key=key), key=lambda line: line["line_no"])
    return asked and {**asked, "lines": lines, "free": asked.get("fee") == "0.00"}

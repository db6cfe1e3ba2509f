"""A hand-written run that passes every checker, for tests to plant one defect in."""

import random
from collections.abc import Callable, Sequence
from dataclasses import replace
from functools import cache
from typing import Any

from lab.plan.limits import FailoverExpectation, Limits
from lab.results.history import ClientRequestState, LedgerRecord
from lab.results.metadata import parse_metadata
from lab.results.run_data import NodeStateSample, RunData
from lab.results.run_state import RunState, ServerStates
from lab.results.state_diff import MISSING_CALLS
from lab.results.timeline import TimelineEntry
from lab.sample.operations import OPERATION_TABLES, PATHS
from tests.stored_values import make_entry, with_metadata

LINES = ("prescription_lines", "charges", "dispensing_lines", "return_lines", "stock_movements")
SERVERS = ("appserver-1", "appserver-2")
RUN = "story"  # what the keys of its operations begin with
FAULT_AT, BACK_AT, END = 10.0, 14.5, 60.0
STEPS = tuple(f"3.1-one-{letter}" for letter in "ABCDEFGH")
PERSONS = ("3.1-one-E",)
WHOLE_BACKUP = {
    "tables": 24, "rows_exported": 5120, "rows_restored": 5120, "checksums_equal": True, "counted": 24, "missing": [],
}  # fmt: skip
PIECE = {"drug_id": 5, "quantity": 1}
LIMITS = Limits(takeover=FailoverExpectation.REQUIRED, operations=tuple(PATHS))
REQUIRED_STEPS = {"procedure": STEPS, "backup": "3.1-one-A"}


def visit(number: int, start: float, server: str) -> list[LedgerRecord]:
    """Return one patient's visit, every operation acknowledged 0.05 s after it was sent, 0.1 s apart."""
    visit_of = {"registration_id": number, "patient_id": number}
    answers: dict[str, dict[str, Any]] = {
        "register": {"id": number, "patient_id": number},
        "prescribe": {"id": number, **visit_of, "total": "30.10", "lines": [PIECE]},
        "charge": charge_answer(number),
        "dispense": {"id": number, "prescription_id": number, "lines": [PIECE]},
    }
    return _in_turn(answers, number, start, server)


def _in_turn(answers: dict[str, dict[str, Any]], number: int, start: float, server: str) -> list[LedgerRecord]:
    records = []
    for place, (operation, answer) in enumerate(answers.items()):
        sent = round(start + 0.1 * place, 3)
        key = f"{RUN}-{operation}-{number}"
        invoke = LedgerRecord(sent, ClientRequestState.INVOKE, f"desk-{operation}", operation, key, 1, server)
        records += [invoke, replace(invoke, time=round(sent + 0.05, 3), phase=ClientRequestState.OK, response=answer)]
    return records


def back_again(number: int, start: float, server: str) -> list[LedgerRecord]:
    """The patient of this visit was triaged and examined, and brings the drugs back."""
    answers: dict[str, dict[str, Any]] = {
        "triage": {"id": number, "registration_id": number},
        "request_exam": {"id": number, "registration_id": number},
        "accept_exam": {"id": number, "examination_id": number},
        "report_exam": {"id": number, "examination_id": number},
        "return_drugs": {"id": number, "prescription_id": number, "lines": [PIECE]},
        "refund": {"id": number, **charge_answer(number)},
    }
    return _in_turn(answers, number, start, server)


def stay(number: int, start: float, server: str) -> list[LedgerRecord]:
    """Return one inpatient's stay, from admission to settlement."""
    own = {"admission_id": number}
    bill = {"total": "80.00", "insurance_share": "30.00"}
    answers: dict[str, dict[str, Any]] = {
        "admit": {"id": number, "status": "ADMITTED"},
        "deposit": {"id": number, **own, "amount": "100.00"},
        "order": {"id": number, **own},
        "charge_day": {**own, **bill},
        "settle": {"id": number, **own, **bill, "deposited": "100.00", "due": "-50.00"},
    }
    return _in_turn(answers, number, start, server)


def charge_answer(number: int) -> dict[str, Any]:
    """Build the response to a charge."""
    money = {"total": "30.10", "insurance_share": "10.05", "patient_share": "20.05"}
    return {"invoice_no": f"K{number:06}", "roll": "roll-1", "cashier_id": 7, **money}


def failed(
    number: int, time: float, server: str, *, lasting: float = 0.05, phase: ClientRequestState = ClientRequestState.FAIL
) -> list[LedgerRecord]:
    """Return one registration that found the system down."""
    invoke = LedgerRecord(
        time, ClientRequestState.INVOKE, "desk-register", "register", f"{RUN}-down-{server}-{number}", 1, server
    )
    return [invoke, replace(invoke, time=time + lasting, phase=phase, error="503 no database")]


def history(numbers: Sequence[tuple[int, float, str]]) -> tuple[LedgerRecord, ...]:
    """Visits as one ledger, in order of time; every seventh patient comes back, and is an inpatient too."""
    records = [record for number, start, server in numbers for record in visit(number, start, server)]
    for number, start, server in numbers[::7]:
        records += back_again(number, start + 0.5, server) + stay(number, start + 0.25, server)
    return tuple(sorted(records, key=lambda record: record.time))


def starts() -> list[tuple[int, float, str]]:
    """Return a visit on each server every half second, but for the time between the fault and the failover's end."""
    records = []
    for half in range(int((END - 1) * 2)):
        time = half / 2 + 0.05
        if not FAULT_AT - 0.5 < time < BACK_AT:
            records += [(len(records) + i, time + 0.01 * i, server) for i, server in enumerate(SERVERS)]
    return records


def final(records: Sequence[LedgerRecord]) -> dict[str, tuple[dict[str, Any], ...]]:
    """Return the database that these acknowledgements leave behind."""
    tables: dict[str, list[dict[str, Any]]] = {name: [] for name in (*OPERATION_TABLES.values(), *LINES, "operations")}
    back = {str((r.response or {}).get("invoice_no")) for r in records if r.operation == "refund"}
    for record in records:
        if record.phase is ClientRequestState.OK:
            for table, row in [*_rows(record), ("operations", {})]:
                tables[table].append({"op_key": record.key, "id": len(tables[table]) + 1, **row})
    for row in tables["invoices"]:
        row["status"] = "REFUNDED" if row["invoice_no"] in back else "PAID"
    gone = len(tables["dispensing_lines"]) - len(tables["return_lines"])
    return {
        **{name: tuple(rows) for name, rows in tables.items()},
        "stock": ({"drug_id": 5, "opening": "1000", "on_hand": str(1000 - gone)},),
    }


def _rows(record: LedgerRecord) -> list[tuple[str, dict[str, Any]]]:
    """Return the operation's own row, and those of its lines."""
    answer = {name: value for name, value in (record.response or {}).items() if name != "lines"}
    if "cashier_id" in answer:
        answer["cashier"] = answer["cashier_id"]
    if record.operation == "admit":
        answer["status"] = "DISCHARGED"
    return [(OPERATION_TABLES[record.operation], answer), *_lines(record.operation, answer)]


def _lines(operation: str, answer: dict[str, Any]) -> list[tuple[str, dict[str, Any]]]:
    if operation == "charge":
        charged = {"prescription_id": int(answer["invoice_no"][1:]), "examination_id": None}
        return [("charges", {"invoice_no": answer["invoice_no"], **charged, "amount": "30.10"})]
    taken = {**PIECE, "quantity": -1}
    return {
        "prescribe": [("prescription_lines", PIECE)],
        "dispense": [("dispensing_lines", PIECE), ("stock_movements", taken)],
        "return_drugs": [("return_lines", PIECE), ("stock_movements", PIECE)],
    }.get(operation, [])


def samples() -> tuple[NodeStateSample, ...]:
    """Build a sample every 0.2 s: A open, neither, then B; each also tries the lock while a node is open."""
    samples = []
    for fifth in range(int(END * 5)):
        time = fifth / 5
        open_ = ("dbserver-a",) if time < FAULT_AT + 0.2 else ("dbserver-b",) if time > BACK_AT - 1 else ()
        samples.append(NodeStateSample(time, open_, True if open_ and not fifth % 10 else None))
    return tuple(samples)


def timeline() -> tuple[TimelineEntry, ...]:
    """Build a timeline: a failover, then steps A to H of three seconds each."""
    marks = [
        make_entry(0.5, "steady", detail={"when": "before", "healthy": True, "active": "dbserver-a"}),
        make_entry(1.0, "workload", until=END - 1),
        make_entry(
            FAULT_AT,
            "fault",
            "power-loss",
            detail={
                "fault": "power-loss",
                "host": "dbserver-a",
                "role": "active",
                "proof": {"dbserver-a": "power off"},
                "used_by": list(SERVERS),
            },
        ),
        make_entry(11.2, "detected"),
        make_entry(12.0, "fenced", detail={"host": "dbserver-a"}),
        make_entry(13.9, "takeover", detail={"from": "dbserver-a", "to": "dbserver-b"}),
        make_entry(24.0, "planned_stop", until=29.0, detail={"servers": list(SERVERS)}),
        make_entry(46.0, "heal", detail={"fault": "power-loss", "host": "dbserver-a"}),
        make_entry(END - 0.8, "sweep", detail={"left": []}),
        make_entry(END - 0.5, "steady", detail={"when": "after", "healthy": True, "active": "dbserver-b"}),
    ]
    for number, clause in enumerate(STEPS):
        detail: dict[str, Any] = {"status": "ok", "who": "system-administrator", "human": clause in PERSONS}
        if clause in PERSONS:
            detail["answered_by"] = "simulated engineer"
        if clause == REQUIRED_STEPS["backup"]:
            detail["backup"] = WHOLE_BACKUP
        marks.append(make_entry(20.0 + 4 * number, "step", f"Step {clause[-1]}", clause, 23.0 + 4 * number, detail))
    return tuple(sorted(marks, key=lambda mark: mark.time))


@cache
def sound_run() -> RunData:
    """Return the passing run: dbserver-a loses power at 10 s, dbserver-b serves from 14.5 s, nothing is lost."""
    good = history(starts())
    noise = random.Random(1)
    down = [
        record
        for server in SERVERS
        for n in range(22)
        for record in failed(n, FAULT_AT + 0.1 + n / 5 + noise.random() / 50, server)
    ]
    run = {
        "schema": 2,
        "parameters": {"run": RUN},
        "state": "finished",
        "procedure": "3.1-one-node",
        "trigger": "power-loss",
        "target": "active",
        "engine": "standin",
        "started": "2026-11-23T01:00:00+00:00",
        "seed": 7,
        "versions": {"lab": "0.1.0", "pacemaker": "2.1.5"},
        "limits": LIMITS.as_dict(),
        "owed": REQUIRED_STEPS,
    }
    records = tuple(sorted((*good, *down), key=lambda record: record.time))
    return RunData(parse_metadata(run), LIMITS, records, timeline(), samples(), final(good), len(records))


def limits(**values: Any) -> Callable[[RunData], RunData]:
    """Return a function that gives a run other limits."""
    return lambda run: replace(run, limits=replace(run.limits, **values))


def owing(**steps: Any) -> Callable[[RunData], RunData]:
    """Return a function that gives a run other required steps."""
    return lambda run: with_metadata(run, owed={**run.required_steps.to_json(), **steps})


def with_missing_calls(run, before=None, after=None, part="instance"):
    """Add snapshots in which the database has these counts of missing built-ins, such as `2 UTL_FILE.FOPEN`."""
    old, new = ({"dbserver-a": {}, part: {MISSING_CALLS: calls} if calls else {}} for calls in (before, after))
    servers = ServerStates(before=old, after=new)
    return replace(
        run, state=RunState(run=run.run.key_prefix, time=run.end, unix=0, zone=0, tables={}, servers=servers)
    )


def compared(run: RunData, *kinds: str) -> RunData:
    """Add comparisons that found copies of these kinds equal to their sources."""
    detail = {"compared": 100, "in_flux": 0, "seconds": 0.1, "differences": []}
    marks = (make_entry(1.0, "comparison", kind, detail={"copy": kind, **detail}) for kind in kinds)
    return replace(run, timeline=(*run.timeline, *marks))

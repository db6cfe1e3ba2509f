"""A hand-written passing run on the emergency system, and variants with one defect each."""

from collections.abc import Callable
from dataclasses import replace
from functools import cache
from typing import Any

from lab.results.checkers.data.operations import MAIN_BEFORE_MERGE, list_rows_created_on_main_system
from lab.results.checkers.procedure import AGAIN, BROKEN_OFF, EMERGENCY_SOURCE, LISTED, REFUSED, REQUIRED_MISHAPS
from lab.results.history import EMERGENCY_SERVER, ClientRequestState, LedgerRecord
from lab.results.run_data import RunData
from lab.results.timeline import TimelineEntry
from lab.results.verdict import Outcome
from tests.stored_values import make_entry, with_detail
from tests.unit.results.checkers.books_of_the_day import reckoned_takings, taken
from tests.unit.results.checkers.sound_run import FAULT_AT, RUN, limits, sound_run, visit

Spoil = Callable[[RunData], RunData]
FAIL, UNKNOWN = Outcome.FAIL, Outcome.UNKNOWN
DECIDED_AT, OPENED_AT = FAULT_AT + 6, FAULT_AT + 15
NUMBER = 100_901
STAGES = {name: 1.0 for name in ("begin", "export", "copy", "import", "verify", "switch")}
COPY = {"schema": "COPY2", "moment": "2026-11-23T01:00:00+00:00", "tables": 30, "rows": 5_000}
COPY["newest"] = "2026-11-23 01:00:01.500000"
GOOD: dict[str, Any] = {
    "seconds": STAGES,
    "failed": "",
    "before": "COPY1",
    "after": "COPY2",
    "copy": COPY,
    "alarm": None,
}
BAD: dict[str, Any] = {
    **GOOD,
    "failed": "The dump did not arrive",
    "before": "COPY2",
    "alarm": {"stage": "copy", "why": "The dump did not arrive"},
    "notice": "The dump did not arrive",
    "concerns": ["the nightly copy failed at stage copy: The dump did not arrive"],
}
HELD: dict[str, Any] = {"operations": 500, "columns": 180}

DECLARED = "2026-11-23T01:00:00.000000+00:00"
ON_THE_LIST = {"1": {"by_hand": 2, "in_system": 2}}
DAY: tuple[dict[str, Any], ...] = (
    {"record": "banner", "pages": {"/": COPY["moment"], "/desks/cashier": COPY["moment"]}},
    {
        "record": "opening",
        "who": "Zhao",
        "moment": COPY["moment"],
        **dict.fromkeys(("declared", "opened", "closed", "merged"), DECLARED),
    },
    {"record": "opened copy", "business": 0, "raised": {"SEQ_A": 100_000.0, "SEQ_B": 100_000.0}},
    {"record": "merged again", "new": 0, "conflicts": []},
    {"record": "queue", "called": [[5.0, 30.0], [6.0, 31.0]]},
    {"record": "free", "registrations": [{"id": 1, "card_no": "K1", "card_on_paper": "K1", "fee": "0.00"}]},
    {
        "record": "by-hand",
        "handed_out": [{"prescription_id": 8, "invoice_no": 77, "lines": [[1, 2]]}],
        "settled": [{"prescription_id": 8, "equal": True}],
    },
    {"record": "reconciliation", "open_before": 1, "signed": "Qian", "drugs": ON_THE_LIST},
    {"record": "inpatient", "answers": ["emergency_outpatients_only"]},
    {"record": "cashier", "cashier": 7, "set_to": NUMBER},
)


def _attempted(name: str, time: int) -> TimelineEntry:
    wanted, status = REFUSED, 2
    if name in ("declared twice", "the day gone on with"):
        wanted, status = AGAIN, 0
    if name in ("merged with empty shelves", "split business merged"):
        wanted, status = LISTED, 1
    if "killed" in name or "broken off" in name:
        wanted, status = BROKEN_OFF, 137
    return make_entry(
        DECIDED_AT + time / 10,
        "attempt",
        name,
        detail={"wanted": wanted, "status": status, "said": "lab-emergency: no"},
    )


@cache
def sound_emergency_run() -> RunData:
    """Return the passing run with a night before the fault, and one visit on the emergency system that was merged."""
    run = sound_run()
    own = [
        replace(record, response={**(record.response or {}), "invoice_no": NUMBER})
        if record.operation == "charge" and record.phase is ClientRequestState.OK
        else record
        for record in visit(NUMBER, OPENED_AT, EMERGENCY_SERVER)
    ]
    final = {
        name: tuple({**row, "source": "MAIN"} for row in rows) if rows and "op_key" in rows[0] else rows
        for name, rows in (run.final or {}).items()
    }
    for table, operation in (
        ("registrations", "register"),
        ("prescriptions", "prescribe"),
        ("invoices", "charge"),
        ("dispensings", "dispense"),
    ):
        main = tuple({**row, "id": number} for number, row in enumerate(final[table], 1))
        final[table] = (*main, {"op_key": f"{RUN}-{operation}-{NUMBER}", "id": NUMBER, "source": EMERGENCY_SOURCE})
    for table, operation in (("charges", "charge"), ("dispensing_lines", "dispense"), ("stock_movements", "dispense")):
        line = {"op_key": f"{RUN}-{operation}-{NUMBER}", "id": NUMBER, "source": EMERGENCY_SOURCE}
        final[table] = (*final[table], line)
    late = {r.key for r in run.history if r.phase is ClientRequestState.INVOKE and r.time > DECIDED_AT}
    for table in ("invoices", "refunds"):
        final[table] = tuple(taken(row, late) for row in final.get(table, ()))
    final["emergency"] = (*DAY, reckoned_takings(final))
    final[MAIN_BEFORE_MERGE] = tuple(list_rows_created_on_main_system(final))
    decision = {"who": "Zhao", "silent_s": 5.5, "copy_age_s": 30.0}
    timeline = (
        *run.timeline,
        make_entry(1.0, "night", "the last one", until=4.0, detail=GOOD),
        make_entry(DECIDED_AT, "decision", "use the emergency system", detail=decision),
        *(_attempted(name, time) for name, times in REQUIRED_MISHAPS.items() for time in range(times)),
    )
    return replace(run, history=(*run.history, *own), final=final, timeline=timeline)


def day(record: str, **changed: Any) -> Spoil:
    """Change one record of the emergency run."""

    def spoil(run: RunData) -> RunData:
        rows = tuple({**row, **changed} if row["record"] == record else row for row in run.final_rows("emergency"))
        return replace(run, final={**(run.final or {}), "emergency": rows})

    return spoil


def without_record(record: str) -> Spoil:
    """Remove one record of the emergency run."""

    def spoil(run: RunData) -> RunData:
        rows = tuple(row for row in run.final_rows("emergency") if row["record"] != record)
        return replace(run, final={**(run.final or {}), "emergency": rows})

    return spoil


def merged_row(table: str, **changed: Any) -> Spoil:
    """Change a table's merged row; `gone` removes it and `twice` duplicates it."""

    def spoil(run: RunData) -> RunData:
        rows = list(run.final_rows(table))
        last = rows.pop()
        if "twice" in changed:
            rows += [last, last]
        elif "gone" not in changed:
            rows.append({**last, **changed})
        return replace(run, final={**(run.final or {}), table: tuple(rows)})

    return spoil


def foreign_mark(run: RunData) -> RunData:
    """Put the emergency mark on a row of the main system."""
    first, *others = run.final_rows("registrations")
    return replace(run, final={**(run.final or {}), "registrations": ({**first, "source": EMERGENCY_SOURCE}, *others)})


def earlier_mark(run: RunData) -> RunData:
    """Mark a row of the main system as merged on an earlier day."""
    row = {"record": "before", "marked_before": [run.final_rows("registrations")[0]["op_key"]]}
    spoiled = foreign_mark(run)
    return replace(spoiled, final={**(spoiled.final or {}), "emergency": (*spoiled.final_rows("emergency"), row)})


def without_visit(run: RunData) -> RunData:
    """Nothing was acknowledged by the emergency system."""
    return replace(run, history=tuple(record for record in run.history if record.server != EMERGENCY_SERVER))


def decision(time: float | None = DECIDED_AT, **detail: Any) -> Spoil:
    """Change the emergency declaration; without a time, remove it."""

    def spoil(run: RunData) -> RunData:
        others = [mark for mark in run.timeline if mark.kind != "decision"]
        old = run.timeline_entries("decision")[0]
        new = [] if time is None else [replace(with_detail(old, **detail), time=time)]
        return replace(run, timeline=(*others, *new))

    return spoil


def nights(*marks: TimelineEntry) -> Spoil:
    """Replace the run's nightly copies."""
    return lambda run: replace(run, timeline=(*(m for m in run.timeline if m.kind != "night"), *marks))


def night(time: float = 1.0, *, until: float | None = None, **changed: Any) -> TimelineEntry:
    """Build a nightly copy's entry, successful by default."""
    return make_entry(time, "night", "one", until=time + 3 if until is None else until, detail={**GOOD, **changed})


CHANGE = make_entry(6.0, "change", "schema-changed", until=6.5)


def also(*marks: TimelineEntry) -> Spoil:
    """Add entries to the timeline."""
    return lambda run: replace(run, timeline=(*run.timeline, *marks))


def look(time: float, name: str = "COPY1", **changed: int) -> TimelineEntry:
    """Build a check of the copy in use."""
    return make_entry(time, "copy", name, detail={**HELD, **changed})


def bad_night(time: float = 1.0, **changed: Any) -> TimelineEntry:
    """Build a nightly copy that failed as expected."""
    return make_entry(time, "night", "disturbed", until=time + 3, detail={**BAD, **changed})


def second_charge(run: RunData) -> RunData:
    """Another cashier charges on the emergency system."""
    answer = {"invoice_no": 5, "cashier_id": 8, "total": "1.00", "patient_share": "1.00"}
    record = LedgerRecord(
        OPENED_AT + 3, ClientRequestState.OK, "desk", "charge", "other", 1, EMERGENCY_SERVER, response=answer
    )
    return replace(run, history=(*run.history, record))


def attempt(name: str, *, gone: bool = False, **changed: Any) -> Spoil:
    """Change or remove the attempts with this name."""

    def spoil(run: RunData) -> RunData:
        others = [mark for mark in run.timeline if mark.kind != "attempt" or not mark.name.startswith(name)]
        mine = [mark for mark in run.timeline_entries("attempt") if mark.name.startswith(name) and not gone]
        return replace(run, timeline=(*others, *(with_detail(m, **changed) for m in mine)))

    return spoil


EMERGENCY_CASES: list[tuple[str, Outcome, str, Spoil]] = [
    ("emergency-opened", FAIL, "nobody declared it", decision(None)),
    ("emergency-opened", FAIL, "no name", decision(who="")),
    ("emergency-opened", FAIL, "age of the copy hidden", decision(copy_age_s=None)),
    ("emergency-opened", FAIL, "work before the declaration", decision(OPENED_AT + 5)),
    ("emergency-opened", FAIL, "opened too late", limits(opening_s=OPENED_AT - DECIDED_AT - 1)),
    ("emergency-opened", FAIL, "a table was not emptied", day("opened copy", business=3)),
    ("emergency-opened", FAIL, "a sequence was not raised", day("opened copy", raised={"SEQ_A": 0.0})),
    ("emergency-opened", FAIL, "a sequence was raised twice", day("opened copy", raised={"SEQ_A": 200_000.0})),
    ("emergency-opened", FAIL, "no sequence was looked at", day("opened copy", raised={})),
    ("emergency-opened", UNKNOWN, "nobody looked at the copy", without_record("opened copy")),
    ("emergency-day", FAIL, "called by queue number", day("queue", called=[[6.0, 30.0], [5.0, 31.0]])),
    ("emergency-day", FAIL, "nobody called", day("queue", called=[])),
    ("emergency-day", FAIL, "invoice number not set from paper", day("cashier", set_to=NUMBER - 1)),
    ("emergency-day", FAIL, "a cashier set no number", second_charge),
    (
        "emergency-day",
        FAIL,
        "a fee was taken",
        day("free", registrations=[{"id": 1, "card_no": "K1", "card_on_paper": "K1", "fee": "5.00"}]),
    ),
    (
        "emergency-day",
        FAIL,
        "another card",
        day("free", registrations=[{"id": 1, "card_no": "K2", "card_on_paper": "K1", "fee": "0.00"}]),
    ),
    ("emergency-day", FAIL, "not settled", day("by-hand", settled=[])),
    ("emergency-day", FAIL, "another quantity", day("by-hand", settled=[{"prescription_id": 8, "equal": False}])),
    ("emergency-day", FAIL, "an inpatient was served", day("inpatient", answers=["accepted"])),
    ("emergency-opened", FAIL, "never merged", day("opening", merged="")),
    ("emergency-day", UNKNOWN, "the queue was not written down", without_record("queue")),
    ("emergency-marks", FAIL, "one row lost", merged_row("invoices", gone=True)),
    ("emergency-marks", FAIL, "one doubled", merged_row("registrations", twice=True)),
    ("emergency-marks", FAIL, "mark missing", merged_row("prescriptions", source="MAIN")),
    ("emergency-marks", FAIL, "a foreign mark", foreign_mark),
    ("emergency-marks", FAIL, "one sequence skipped", merged_row("registrations", id=3)),
    ("emergency-marks", FAIL, "a conflict", day("merged again", conflicts=[{"op_key": "x", "why": "in use"}])),
    ("emergency-marks", UNKNOWN, "nothing was done there", without_visit),
    ("emergency-marks", UNKNOWN, "nobody merged again", without_record("merged again")),
    ("mishaps", FAIL, "done though it must be refused", attempt("opened twice", status=0)),
    ("mishaps", FAIL, "refused by a traceback", attempt("opened twice", said="Traceback")),
    ("mishaps", FAIL, "a conflict not listed", attempt("merged with empty shelves", status=0)),
    ("mishaps", FAIL, "broken off and called a success", attempt("the merge broken off in the middle", status=0)),
    ("mishaps", FAIL, "declaring again failed", attempt("declared twice", status=2)),
    ("mishaps", FAIL, "a stale copy accepted", attempt("declared with a stale copy", status=0)),
    ("mishaps", FAIL, "split business without a word", attempt("split business merged", status=0)),
    ("mishaps", FAIL, "one not tried", attempt("a night while it is in use", gone=True)),
    ("mishaps", UNKNOWN, "nothing tried", attempt("", gone=True)),
]

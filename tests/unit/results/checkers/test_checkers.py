"""Every checker can fail and be unknown: each case plants one defect in the run that passes in test_judge."""

from collections.abc import Callable
from dataclasses import replace
from typing import Any

import pytest

from lab.plan.limits import FailoverExpectation
from lab.results.checkers.judge import run_checker
from lab.results.history import ClientRequestState, LedgerRecord
from lab.results.run_data import NodeStateSample, RunData
from lab.results.timeline import TimelineEntry
from lab.results.verdict import Outcome
from tests.sample_site import CHECKERS
from tests.stored_values import with_detail, with_metadata
from tests.unit.results.checkers.app_server_run import APP_SERVER_CASES
from tests.unit.results.checkers.array_run import ARRAY_CASES
from tests.unit.results.checkers.desktop_run import DESKTOP_CASES
from tests.unit.results.checkers.emergency_run import EMERGENCY_CASES
from tests.unit.results.checkers.escalation_run import ESCALATION_CASES
from tests.unit.results.checkers.exercise_run import EXERCISE_CASES
from tests.unit.results.checkers.night_cases import NIGHT_CASES
from tests.unit.results.checkers.own_run import OWN_CASES
from tests.unit.results.checkers.sound_run import (
    END,
    FAULT_AT,
    RUN,
    WHOLE_BACKUP,
    failed,
    limits,
    sound_run,
    visit,
    with_missing_calls,
)
from tests.unit.results.checkers.takings_cases import TAKINGS_CASES
from tests.unit.results.checkers.test_commits import burst_at, with_bursts
from tests.unit.results.checkers.test_reads import READ_CASES
from tests.unit.results.checkers.test_standby_checkers import CASES as STANDBY_CASES
from tests.unit.results.checkers.test_whole_state import STATE_CASES

Spoil = Callable[[RunData], RunData]
FAIL, UNKNOWN, PASS = Outcome.FAIL, Outcome.UNKNOWN, Outcome.PASS
COUNTED = {**WHOLE_BACKUP, "checksums_equal": None}


def rows(table: str, change: Callable[[list[dict[str, Any]]], list[dict[str, Any]]]) -> Spoil:
    def spoil(run: RunData) -> RunData:
        changed = tuple(change([dict(row) for row in run.final_rows(table)]))
        return replace(run, final={**(run.final or {}), table: changed})

    return spoil


def first_row(table: str, **values: Any) -> Spoil:
    return rows(table, lambda stored: [{**stored[0], **values}, *stored[1:]])


def marks(change: Callable[[TimelineEntry], TimelineEntry | None]) -> Spoil:
    def spoil(run: RunData) -> RunData:
        changed = [change(mark) for mark in run.timeline]
        return replace(run, timeline=tuple(mark for mark in changed if mark))

    return spoil


def without(kind: str, clause: str = "") -> Spoil:
    return marks(lambda mark: None if mark.kind == kind and clause in ("", mark.clause) else mark)


def fault(**values: Any) -> Spoil:
    return marks(lambda mark: with_detail(mark, **values) if mark.kind == "fault" else mark)


def step(clause: str, **values: Any) -> Spoil:
    def change(mark: TimelineEntry) -> TimelineEntry:
        return with_detail(mark, **values) if mark.clause == clause else mark

    return marks(change)


def records(change: Callable[[list[LedgerRecord]], list[LedgerRecord]]) -> Spoil:
    return lambda run: replace(run, history=tuple(sorted(change(list(run.history)), key=lambda record: record.time)))


def samples(change: Callable[[NodeStateSample], NodeStateSample | None]) -> Spoil:
    return lambda run: replace(run, samples=tuple(s for s in map(change, run.samples) if s))


def ok_of(records: list[LedgerRecord]) -> LedgerRecord:
    return next(record for record in records if record.phase is ClientRequestState.OK)


def no_final(run: RunData) -> RunData:
    return replace(run, final=None)


def cut_off(run: RunData) -> RunData:
    return replace(run, history=run.history[: len(run.history) * 6 // 10])


def endless_stop(mark: TimelineEntry) -> TimelineEntry:
    return replace(mark, until=None) if mark.kind == "planned_stop" else mark


def silent(start: float, end: float) -> Callable[[list[LedgerRecord]], list[LedgerRecord]]:
    """No request is answered in this time."""
    return lambda records: [r for r in records if r.phase is ClientRequestState.INVOKE or not start < r.time < end]


def no_samples(run: RunData) -> RunData:
    return replace(run, samples=())


def two_open(sample: NodeStateSample) -> NodeStateSample:
    return replace(sample, open=("dbserver-a", "dbserver-b")) if sample.time == 20.0 else sample


def told_key(record: LedgerRecord) -> LedgerRecord:
    if record.key == f"{RUN}-charge-0" and record.phase is ClientRequestState.OK:
        return replace(record, response={**(record.response or {}), "op_key": f"{RUN}-charge-0~2"})
    return record


CASES: list[tuple[str, Outcome, str, Spoil]] = [
    ("nothing-doubled", FAIL, "a retry of its own", records(lambda f: [told_key(record) for record in f])),
    ("lost-operations", FAIL, "a deposit is gone", rows("deposits", lambda f: f[1:])),
    ("workload-ran", FAIL, "a server served nothing", limits(servers=("appserver-1", "appserver-9"))),
    ("workload-ran", FAIL, "a kind never ran", records(lambda f: [r for r in f if r.operation != "dispense"])),
    ("workload-ran", FAIL, "nothing before the fault", records(lambda f: [r for r in f if r.time > FAULT_AT])),
    ("workload-ran", UNKNOWN, "no fault", without("fault")),
    ("outage", FAIL, "longer than the limit", limits(rto_s=3.0)),
    ("outage", FAIL, "never back", records(lambda f: [r for r in f if r.time < FAULT_AT or r.server != "appserver-2"])),
    ("outage", FAIL, "eleven seconds without an answer after the last step", records(silent(46.0, 57.0))),
    ("outage", FAIL, "a planned stop that was too long", limits(planned_stop_s=4.0)),
    (
        "outage",
        FAIL,
        "a planned stop that never ended",
        marks(endless_stop),
    ),
    ("outage", UNKNOWN, "no fault", without("fault")),
    ("no-failures", FAIL, "one failure too many", limits(failed_attempts=43)),
    ("no-failures", PASS, "as many as allowed", limits(failed_attempts=44)),
    ("no-failures", UNKNOWN, "no fault", without("fault")),
    ("takeover", FAIL, "moved where it must not", limits(takeover=FailoverExpectation.FORBIDDEN)),
    ("takeover", FAIL, "stayed where it must move", samples(lambda s: replace(s, open=("dbserver-a",)))),
    ("takeover", FAIL, "moved before the fault", samples(lambda s: replace(s, open=("dbserver-b",)))),
    ("takeover", UNKNOWN, "never seen open", samples(lambda s: replace(s, open=()))),
    ("takeover", UNKNOWN, "no samples", no_samples),
    ("whole-ledger", FAIL, "cut off at 60 %", cut_off),
    ("whole-ledger", UNKNOWN, "no end", lambda run: replace(run, written=None)),
    (
        "whole-ledger",
        UNKNOWN,
        "a record is missing",
        records(lambda f: f[1:]),
    ),
    ("whole-ledger", UNKNOWN, "keys of no run", lambda run: with_metadata(run, parameters={})),
    ("lost-operations", FAIL, "a registration is gone", rows("registrations", lambda f: f[1:])),
    ("lost-operations", FAIL, "an invoice is gone", rows("invoices", lambda f: f[:-1])),
    ("lost-operations", UNKNOWN, "no final reads", no_final),
    (
        "lost-operations",
        UNKNOWN,
        "a strange operation",
        records(lambda f: [*f, replace(ok_of(f), operation="faint", key="faint-1")]),
    ),
    (
        "refused-stayed-out",
        FAIL,
        "refused, yet stored",
        rows("registrations", lambda f: [*f, {"op_key": f"{RUN}-down-appserver-1-3", "id": 9999}]),
    ),
    ("refused-stayed-out", UNKNOWN, "no final reads", no_final),
    ("nothing-doubled", FAIL, "a key twice", rows("dispensings", lambda f: [*f, f[0]])),
    (
        "nothing-doubled",
        FAIL,
        "two answers to one key",
        records(
            lambda f: [*f, *(replace(r, response={"id": 77}) for r in visit(0, 50, "appserver-1")[:2] if r.response)]
        ),
    ),
    ("nothing-doubled", UNKNOWN, "no final reads", no_final),
    ("invoice-numbers", FAIL, "used twice", rows("invoices", lambda f: [*f, f[3]])),
    ("invoice-numbers", FAIL, "one skipped", rows("invoices", lambda f: f[:3] + f[4:])),
    (
        "invoice-numbers",
        PASS,
        "skipped in an earlier run",
        rows("invoices", lambda f: [{**row, "op_key": "0badcafe-7"} for row in f[:3] + f[4:]]),
    ),
    ("invoice-numbers", UNKNOWN, "no number at all", first_row("invoices", invoice_no="none")),
    ("invoice-numbers", UNKNOWN, "no final reads", no_final),
    ("one-node-open", FAIL, "two open", samples(two_open)),
    ("one-node-open", UNKNOWN, "a blind sampler", samples(lambda s: replace(s, open=()))),
    ("one-node-open", UNKNOWN, "a gap", samples(lambda s: None if 20 < s.time < 25 else s)),
    ("one-node-open", UNKNOWN, "stopped too early", samples(lambda s: None if s.time > 40 else s)),
    ("one-node-open", UNKNOWN, "no samples", no_samples),
    ("storage-lock", FAIL, "granted once", samples(lambda s: replace(s, lock_refused=False) if s.time == 2.0 else s)),
    ("storage-lock", FAIL, "no refusal", samples(lambda s: replace(s, lock_refused="no") if s.time == 2.0 else s)),
    ("storage-lock", UNKNOWN, "never tried", samples(lambda s: replace(s, lock_refused=None))),
    ("steps-in-order", FAIL, "a step left out", without("step", "3.1-one-D")),
    (
        "steps-in-order",
        FAIL,
        "switched on before its repair",
        lambda run: step("3.1-one-E", said="repaired")(
            marks(lambda m: replace(m, name="power-loss") if m.kind == "heal" else m)(run)
        ),
    ),
    ("whole-ledger", UNKNOWN, "answered by another server", records(lambda f: [*f[:-1], replace(f[-1], server="x")])),
    ("steps-in-order", FAIL, "a step failed", step("3.1-one-C", status="failed")),
    ("steps-in-order", FAIL, "nobody answered", step("3.1-one-E", answered_by="")),
    (
        "steps-in-order",
        FAIL,
        "out of order",
        marks(lambda m: replace(m, time=19.0, until=19.5) if m.clause == "3.1-one-C" else m),
    ),
    ("steps-in-order", FAIL, "never ended", marks(lambda m: replace(m, until=None) if m.clause == "3.1-one-C" else m)),
    ("steps-in-order", UNKNOWN, "a broken mark", marks(lambda m: replace(m, detail=None))),  # type: ignore[arg-type]
    (
        "proved-backup",
        FAIL,
        "rows missing",
        step("3.1-one-A", backup={"tables": 2, "rows_exported": 9, "rows_restored": 8, "checksums_equal": True}),
    ),
    (
        "proved-backup",
        FAIL,
        "empty",
        step("3.1-one-A", backup={"tables": 0, "rows_exported": 0, "rows_restored": 0, "checksums_equal": True}),
    ),
    (
        "proved-backup",
        FAIL,
        "checksums differ",
        step("3.1-one-A", backup={"tables": 2, "rows_exported": 9, "rows_restored": 9, "checksums_equal": False}),
    ),
    (
        "proved-backup",
        FAIL,
        "a table that the database has",
        step("3.1-one-A", backup={**WHOLE_BACKUP, "missing": ["DRUGS: 60 rows in the database, 0 in the backup"]}),
    ),
    ("proved-backup", PASS, "only counted", step("3.1-one-A", backup={**COUNTED, "different": []})),
    ("proved-backup", FAIL, "a skipped table", step("3.1-one-A", backup={**COUNTED, "different": ["T: not restored"]})),
    ("proved-backup", FAIL, "no comparison", step("3.1-one-A", backup=COUNTED)),
    ("proved-backup", UNKNOWN, "not proved", step("3.1-one-A", backup={**WHOLE_BACKUP, "not_proved": "busy"})),
    ("proved-backup", UNKNOWN, "no figures", without("step", "3.1-one-A")),
    (
        "steady-state",
        FAIL,
        "sick afterwards",
        marks(lambda m: with_detail(m, healthy=False) if m.time == END - 0.5 else m),
    ),
    ("steady-state", UNKNOWN, "nobody looked afterwards", marks(lambda m: None if m.time == END - 0.5 else m)),
    (
        "forgotten-faults",
        FAIL,
        "left behind",
        marks(lambda m: with_detail(m, left=["x"]) if m.kind == "sweep" else m),
    ),
    ("faults-hit-work", UNKNOWN, "an idle part", fault(used_by=[])),
    ("faults-hit-work", UNKNOWN, "its clients got no answer", fault(used_by=["appserver-3"])),
    ("faults-hit-work", UNKNOWN, "no recent answer", marks(lambda m: replace(m, time=m.time + 1000))),
    ("faults-hit-work", PASS, "one of its servers answered", fault(used_by=["appserver-1", "appserver-3"])),
    ("faults-hit-work", Outcome.NOT_CHECKED, "meant to be idle", fault(idle=True, used_by=[])),
    ("missing-calls", UNKNOWN, "the first", lambda run: with_missing_calls(run, None, "1 UTL_FILE.FOPEN")),
    ("missing-calls", UNKNOWN, "more", lambda run: with_missing_calls(run, "1 DBMS_JOB.RUN", "2 DBMS_JOB.RUN")),
    ("missing-calls", UNKNOWN, "the count was not read", lambda run: with_missing_calls(run, part="cluster")),
    ("missing-calls", PASS, "earlier", lambda run: with_missing_calls(run, "1 DBMS_JOB.RUN", "1 DBMS_JOB.RUN")),
    ("faults-proved", UNKNOWN, "no fault", without("fault")),
    ("faults-proved", UNKNOWN, "no proof", fault(proof=None)),
    ("faults-proved", UNKNOWN, "a blank proof", fault(proof={"dbserver-a": " "})),
    ("faults-proved", UNKNOWN, "proved on one of two servers", fault(host="dbserver-a, dbserver-b")),
    ("faults-proved", UNKNOWN, "its target had no server", fault(host="", proof={})),
    ("faults-proved", UNKNOWN, "an unproved loss", marks(lambda m: replace(m, kind=m.kind.replace("heal", "loss")))),
    ("faults-proved", Outcome.NOT_CHECKED, "work in a fault's place", fault(host="", role="", proof=None)),
    ("lost-commits", FAIL, "the last is missing", lambda run: with_bursts(run, burst_at(missing=[9]))),
    ("lost-commits", UNKNOWN, "not read", lambda run: with_bursts(run, burst_at(missing=None))),
    ("forgotten-faults", UNKNOWN, "nobody looked", without("sweep")),
    (
        "forgotten-faults",
        UNKNOWN,
        "looked too early",
        marks(lambda m: replace(m, time=1.0) if m.kind == "sweep" else m),
    ),
]


@pytest.mark.parametrize(("checker", "expected", "why", "spoil"), CASES, ids=[f"{c[0]}: {c[2]}" for c in CASES])
def test_a_modified_run_gets_the_expected_finding(checker: str, expected: Outcome, why: str, spoil: Spoil) -> None:
    finding = run_checker(checker, CHECKERS[checker], spoil(sound_run()))
    assert finding.verdict is expected, finding.summary
    if expected is FAIL:
        assert finding.details, "a failure names what it rests on"


@pytest.mark.parametrize("checker", CHECKERS)
def test_every_checker_has_a_fail_and_an_unknown_case(checker: str) -> None:
    outcomes = {
        outcome
        for name, outcome, _, _ in [
            *CASES,
            *APP_SERVER_CASES,
            *ARRAY_CASES,
            *DESKTOP_CASES,
            *EMERGENCY_CASES,
            *ESCALATION_CASES,
            *EXERCISE_CASES,
            *NIGHT_CASES,
            *(case[:4] for case in OWN_CASES),
            *READ_CASES,
            *STANDBY_CASES,
            *STATE_CASES,
            *TAKINGS_CASES,
        ]
        if name == checker
    }
    assert outcomes >= (
        {UNKNOWN} if checker in ("faults-proved", "faults-hit-work", "missing-calls") else {FAIL, UNKNOWN}
    )  # a missed strike fails no hospital


def test_an_operation_of_unknown_outcome_is_neither_lost_nor_kept() -> None:
    run = records(lambda f: [*f, *failed(900, 30.0, "appserver-1", phase=ClientRequestState.INFO)])(sound_run())
    assert run_checker("lost-operations", CHECKERS["lost-operations"], run).figures["lost"] == 0
    assert run_checker("refused-stayed-out", CHECKERS["refused-stayed-out"], run).verdict is PASS


@pytest.mark.parametrize(
    ("workload", "expected"), [({}, UNKNOWN), ({"locustfile": {"has_keys": True}}, Outcome.NOT_CHECKED)]
)
def test_a_ledger_that_was_compared_with_no_row_is_no_pass(workload: dict, expected: Outcome) -> None:
    run = with_metadata(sound_run(), parameters={"run": "other"}, **workload)
    assert CHECKERS["whole-ledger"](run).verdict is expected


@pytest.mark.parametrize(("wait_s", "expected"), [(0.01, PASS), (6.3, FAIL)])
def test_a_wait_that_ends_in_an_error_counts_as_latency(wait_s: float, expected: Outcome) -> None:
    errors = []
    for number in range(900, 910):
        request, error = failed(number, 11.0, "appserver-1")
        errors += [request, replace(error, time=11.0 + wait_s)]
    run = records(lambda others: [*others, *errors])(sound_run())
    assert CHECKERS["added-latency"](run).verdict is expected

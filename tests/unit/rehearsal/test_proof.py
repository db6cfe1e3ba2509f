"""Absence is never a pass: a clause is proved only by its own fault, the plan's limits, and checks that were made."""

from dataclasses import replace

import pytest

from lab.plan.catalogue import read_emergency_plan
from lab.rehearsal.readings.departures import LOOSER_LIMITS, NOT_TRIGGERED, find_unproved_clauses
from lab.rehearsal.suites import coverage
from lab.rehearsal.suites.session import collect_rehearsals
from lab.results.checkers.judge import compute_run_verdict
from lab.results.details import FaultDetail
from lab.results.metadata import RequiredSteps
from lab.results.run_data import RunData
from lab.results.store import StoredRun
from lab.results.verdict import Outcome, worst_outcome
from tests.sample_site import SAMPLE
from tests.stored_values import make_state
from tests.unit.results.checkers.sound_run import sound_run

HARDWARE, AUTOMATIC = "3.1-one-trigger-hardware", "3.1-one-automatic"
PLAN = read_emergency_plan()


def claiming(*clauses: str, fault: str = "power-loss", on: str = "dbserver-a", **limits: object) -> RunData:
    run = sound_run()
    detail = {"host": on, "role": on, **({"proof": {on: "seen"}} if on else {})}
    timeline = tuple(
        replace(mark, name=fault, detail=FaultDetail.from_json(detail)) if mark.kind == "fault" else mark
        for mark in run.timeline
    )
    described = replace(run.run, clauses=clauses, owed=RequiredSteps(), plan_hash=PLAN.hash)
    return replace(run, run=described, timeline=timeline, limits=run.limits.with_overrides(limits))


@pytest.mark.parametrize(
    ("change", "proves"),
    [
        ({}, True),
        ({"rto_s": 8}, True),
        ({"rto_s": 30}, False),
        ({"takeover": "allowed"}, False),
        ({"sustained_s": 0.001}, False),
        ({"operations": ["register"]}, False),
        ({"on": ""}, False),  # `hospital.disturbance("power-loss")`
        ({"fault": "bmc-dead"}, False),
        ({"on": "appserver-3"}, False),
    ],
    ids=str,
)
def test_a_passed_run_proves_its_clauses_only_as_the_plan_means_them(change, proves, tmp_path, monkeypatch) -> None:
    run_data = claiming(HARDWARE, AUTOMATIC, **change)
    monkeypatch.setattr(coverage, "load_run_outline", lambda *_: run_data)
    stored = StoredRun(tmp_path, run_data.run, compute_run_verdict(run_data))
    proved = {
        item.clause.id for item in coverage.coverage_proved_by_runs(PLAN, [stored]) if item.is_rehearsed_and_checked
    }
    assert (HARDWARE in proved, AUTOMATIC in proved) == (proves, proves)


def test_one_failed_node_is_not_the_trigger_for_both() -> None:
    assert find_unproved_clauses(PLAN, SAMPLE, claiming("3.1-both-trigger")) == {"3.1-both-trigger": NOT_TRIGGERED}


def test_a_failover_cannot_borrow_the_limit_of_another_clause() -> None:
    assert find_unproved_clauses(PLAN, SAMPLE, claiming(AUTOMATIC, "3.1-both-I", rto_s=900)) == {
        AUTOMATIC: LOOSER_LIMITS
    }


def test_each_rehearsal_with_the_plans_limits_can_prove_all_its_clauses() -> None:
    for test in collect_rehearsals():
        run = claiming(*test.clauses)
        described = replace(run.run, procedure=test.procedure, timing=test.timing)
        run = replace(run, run=described, limits=test.limits.for_timing(test.timing))
        if not test.limits.list_limits_looser_than(test.plan_limits):
            assert LOOSER_LIMITS not in find_unproved_clauses(PLAN, SAMPLE, run).values(), test.name


def test_a_duty_is_not_proved_with_looser_limits_than_its_rehearsal_has() -> None:
    run = claiming("4.2.1-1", rto_s=901)
    run = replace(run, run=replace(run.run, procedure="3.3.1-desktop"))
    assert find_unproved_clauses(PLAN, SAMPLE, run) == {"4.2.1-1": LOOSER_LIMITS}


def test_no_rehearsal_of_the_default_suite_loosens_a_limit() -> None:
    looser = {
        test.name: (test.limits.list_limits_looser_than(test.plan_limits), test.limits.rto_s)
        for test in collect_rehearsals()
        if test.daily and test.limits.list_limits_looser_than(test.plan_limits)
    }
    slow_failovers = PLAN.traits("3.1-one-node").slow_failovers  # the plan gives these their own limit
    assert looser == {f"3.1-one-node: {fault}, active": (["rto_s"], 15) for fault in slow_failovers}


@pytest.mark.parametrize(
    "checker",
    ["data-kept", "own-checks", "no-failures", "takeover", "proved-backup", "faults-proved", "speed-restored"],
)
def test_a_checker_with_nothing_to_compare_does_not_pass(checker: str) -> None:
    run_data = replace(claiming(on="", takeover="allowed"), history=(), state=make_state(), final={"questions": ()})
    (finding,) = compute_run_verdict(run_data, checkers=[checker]).findings
    assert finding.verdict is (Outcome.UNKNOWN if checker == "speed-restored" else Outcome.NOT_CHECKED)
    assert worst_outcome([finding.verdict]) is not Outcome.PASS

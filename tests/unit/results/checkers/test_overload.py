"""Which failures the lab's machine explains, and which it never does."""

from dataclasses import replace

import pytest

from lab.results.checkers.judge import compute_run_verdict
from lab.results.run_data import CpuSample, RunData
from lab.results.verdict import Outcome, verdict_from_dict
from tests.stored_values import with_detail, with_metadata
from tests.unit.rehearsal.test_timing_profile import run_with_outage
from tests.unit.results.checkers.sound_run import FAULT_AT, sound_run

SATURATED = {"pressure": 0.96, "busy": 2.0, "outside": None}
WORKING = {"pressure": 0.6, "busy": 1.8}
MOVED_WORK = {"pressure": 0.75, "servers": {"dbserver-b": 0.6}}  # the machine's total stays the same


def on_machine(run: RunData, start: float, end: float, state: dict, slowness: float = 1.0) -> RunData:
    """Return the run on a quiet machine that has this state from `start` to `end`."""
    samples = []
    for second in range(300):
        sample = CpuSample(start=second, end=second + 1, pressure=0.3, busy=0.8, outside=0.1, slowness=slowness)
        samples.append(replace(sample, **state) if start <= second < end else sample)
    return replace(run, cpu=tuple(samples))


@pytest.mark.parametrize(
    ("outage_s", "period", "state", "slowness", "expected"),
    [
        pytest.param(135, (0, 135), SATURATED, 1, Outcome.UNKNOWN, id="a large miss while saturated"),
        pytest.param(20, (0, 12), SATURATED, 1, Outcome.UNKNOWN, id="saturated for as long as it was late"),
        pytest.param(20, (20, 290), SATURATED, 1, Outcome.FAIL, id="saturated at another time"),
        pytest.param(12, (9, 12), SATURATED, 1, Outcome.FAIL, id="only the failover's own burst"),
        pytest.param(12, (5, 12), WORKING, 2.3, Outcome.UNKNOWN, id="work on slow processors"),
        pytest.param(15, (1, 15), MOVED_WORK, 2, Outcome.UNKNOWN, id="work in place of the clients' work"),
        pytest.param(23, (0, 23), {"pressure": 0.79}, 3.9, Outcome.UNKNOWN, id="the usual work on very slow ones"),
        pytest.param(15, (2, 12), {**SATURATED, "servers": {"dbserver-b": 1.6}}, 1.9, Outcome.FAIL, id="a runaway"),
        pytest.param(12, (5, 12), WORKING, 1, Outcome.FAIL, id="the same work on fast ones"),
        pytest.param(16, (10, 16), WORKING, 2.3, Outcome.FAIL, id="a time-out on slow processors"),
        pytest.param(22, (10, 22), WORKING, 4.6, Outcome.FAIL, id="a time-out on very slow processors"),
        pytest.param(12, (0, 12), {"pressure": None, "slowness": None}, 3, Outcome.FAIL, id="nothing measured"),
        pytest.param(8, (0, 8), SATURATED, 3, Outcome.PASS, id="in time all the same"),
    ],
)
def test_a_late_failover(outage_s: float, period: tuple, state: dict, slowness: float, expected: Outcome) -> None:
    run = run_with_outage(outage_s, "default", 0.9)
    run = on_machine(run, FAULT_AT + period[0], FAULT_AT + period[1], state, slowness)
    verdict = compute_run_verdict(run, ["outage"])
    assert verdict.verdict is expected
    assert ("epeat the run" in verdict.findings[0].summary) == verdict.starved == (expected is Outcome.UNKNOWN)
    assert verdict_from_dict(verdict.as_dict()) == verdict


def loaded_by(servers: dict[str, float], outside: float = 0.1, **more: object) -> dict:
    return {**SATURATED, "servers": servers, "outside": outside, **more}


@pytest.mark.parametrize("slowness", [1, 1.9])
@pytest.mark.parametrize(
    "servers",
    [{"dbserver-a": 1.7}, {"dbserver-b": 1.7}, {"emergency-server": 1.7}, {"appserver-1": 0.8, "appserver-2": 0.9}],
    ids=",".join,
)
def test_a_load_that_servers_add_after_the_fault_is_no_excuse(servers: dict, slowness: float) -> None:
    run = on_machine(run_with_outage(25, "default", 0.9), FAULT_AT - 1, 300, loaded_by(servers), slowness)
    assert compute_run_verdict(run, ["outage"]).verdict is Outcome.FAIL


@pytest.mark.parametrize(
    ("period", "state", "expected"),
    [
        pytest.param((0, 25), loaded_by({"dbserver-b": 0.8}, 1.0), Outcome.UNKNOWN, id="heavy load outside"),
        pytest.param((0, 13), loaded_by({"dbserver-b": 0.8}, 1.0), Outcome.FAIL, id="for too short a time"),
        pytest.param((0, 25), loaded_by({"dbserver-b": 1.4}, 0.5), Outcome.FAIL, id="light load outside"),
        pytest.param((-5, 25), loaded_by({"dbserver-b": 0.8}), Outcome.UNKNOWN, id="since before the fault"),
        pytest.param((4, 25), loaded_by({"dbserver-b": 0.8}, checking=True), Outcome.UNKNOWN, id="the lab's checks"),
        pytest.param((4, 25), loaded_by({"dbserver-b": 1.7}, checking=True), Outcome.FAIL, id="a job beside them"),
        pytest.param((0, 25), loaded_by({"dbserver-b": 0.8}, checking=True), Outcome.FAIL, id="from the fault on"),
    ],
)
def test_other_load_excuses_only_as_far_as_it_explains(period: tuple, state: dict, expected: Outcome) -> None:
    run = on_machine(run_with_outage(25, "default", 0.9), FAULT_AT + period[0], FAULT_AT + period[1], state)
    assert compute_run_verdict(run, ["outage"]).verdict is expected


@pytest.mark.parametrize(
    ("begin", "state", "reason"),
    [
        (0, loaded_by({"dbserver-b": 0.8}, 1.0, pressure=0.63), "work outside the lab used 1.0 processors"),
        (-5, loaded_by({"dbserver-b": 0.8}), "this machine's processors were saturated"),
    ],
)
def test_the_reason_tells_outside_load_from_the_labs_own(begin: float, state: dict, reason: str) -> None:
    run = on_machine(run_with_outage(14, "default", 0.9), FAULT_AT + begin, FAULT_AT + 15, state)
    assert compute_run_verdict(run, ["outage"]).findings[0].summary.startswith(reason)


def test_a_service_that_never_returns_is_excused_by_saturation_but_not_by_slowness() -> None:
    run = sound_run()
    run = replace(run, history=tuple(record for record in run.history if record.time < FAULT_AT))
    assert compute_run_verdict(on_machine(run, 0, 60, SATURATED), ["outage"]).verdict is Outcome.UNKNOWN
    assert compute_run_verdict(on_machine(run, 0, 60, WORKING, 20), ["outage"]).verdict is Outcome.FAIL


def test_loss_split_brain_and_an_assertion_fail_on_any_machine() -> None:
    run = on_machine(sound_run(), 0, 60, SATURATED, 5)
    late = replace(run, limits=replace(run.limits, rto_s=1))
    assert compute_run_verdict(late).verdict is Outcome.UNKNOWN
    both_open = replace(run.samples[-1], open=("dbserver-a", "dbserver-b"))
    for broken in (
        replace(late, final={**run.final, "registrations": ()}),
        replace(late, samples=(*run.samples[:-1], both_open)),
        with_metadata(late, assertion="assert not server.is_on"),
    ):
        assert compute_run_verdict(broken).verdict is Outcome.FAIL


@pytest.mark.parametrize(("only_unanswered", "expected"), [(True, Outcome.UNKNOWN), (False, Outcome.FAIL)])
def test_of_health_problems_only_missing_answers_are_excused(only_unanswered: bool, expected: Outcome) -> None:
    run = on_machine(sound_run(), 0, 60, SATURATED)
    unhealthy = with_detail(run.timeline[-1], healthy=False, only_unanswered=only_unanswered)
    assert compute_run_verdict(replace(run, timeline=(*run.timeline[:-1], unhealthy))).verdict is expected


@pytest.mark.parametrize(("timed_out_s", "expected"), [(40.0, Outcome.UNKNOWN), (None, Outcome.FAIL)])
def test_missing_steps_are_excused_only_after_a_time_out(timed_out_s: float | None, expected: Outcome) -> None:
    run = with_metadata(on_machine(sound_run(), 0, 60, SATURATED), problem="stopped", timed_out_s=timed_out_s)
    run = replace(run, timeline=tuple(mark for mark in run.timeline if mark.clause != "3.1-one-H"))
    assert compute_run_verdict(run).verdict is expected


def test_the_log_says_why_a_verdict_was_changed(caplog: pytest.LogCaptureFixture) -> None:
    with caplog.at_level("DEBUG", "lab"):
        compute_run_verdict(on_machine(run_with_outage(60, "default", 0.9), 0, 300, SATURATED), ["outage"])
    assert "the verdict fail becomes unknown: this machine's processors were saturated" in caplog.text


def run_with_disturbance(*, fails_over: bool = False) -> RunData:
    """Return a run with an outage of 20 s after a `hospital.disturbance`, which has no host and no repair."""
    run = run_with_outage(20, "default", 0.9)
    samples = run.samples if fails_over else tuple(replace(sample, open=("dbserver-a",)) for sample in run.samples)
    return replace(run, samples=samples, timeline=(with_detail(run.timeline[0], host="", role=""), *run.timeline[1:]))


@pytest.mark.parametrize(
    ("servers", "start", "slowness", "expected"),
    [
        pytest.param({"dbserver-a": 1.6}, FAULT_AT, 1, Outcome.FAIL, id="a runaway report"),
        pytest.param({"dbserver-a": 1.6}, FAULT_AT, 4, Outcome.FAIL, id="the same on slow processors"),
        pytest.param({"appserver-2": 1.6}, FAULT_AT, 1, Outcome.FAIL, id="a runaway program on another server"),
        pytest.param({"appserver-2": 1.6}, FAULT_AT, 4, Outcome.UNKNOWN, id="a restart on slow processors"),
        pytest.param({"appserver-2": 0.6}, FAULT_AT, 1, Outcome.UNKNOWN, id="a restart beside other work"),
        pytest.param({"dbserver-a": 0.3}, FAULT_AT, 1, Outcome.UNKNOWN, id="other work on the machine"),
        pytest.param({"dbserver-a": 1.6}, 0, 1, Outcome.UNKNOWN, id="the clients' load was there before"),
    ],
)
def test_only_a_disturbances_own_load_is_no_excuse(servers: dict, start: float, slowness: float, expected) -> None:
    run = on_machine(run_with_disturbance(), start, FAULT_AT + 20, {**SATURATED, "servers": servers}, slowness)
    assert compute_run_verdict(run, ["outage"]).verdict is expected


def test_a_recovery_or_a_runbook_inside_a_disturbance_excuses_no_load() -> None:
    switchover = run_with_disturbance()
    step = replace(sound_run().performed_steps[0], time=FAULT_AT + 3)
    for run in (run_with_disturbance(fails_over=True), replace(switchover, timeline=(*switchover.timeline, step))):
        loaded = on_machine(run, FAULT_AT, FAULT_AT + 20, {**SATURATED, "servers": {"dbserver-a": 1.6}})
        assert compute_run_verdict(loaded, ["outage"]).verdict is Outcome.FAIL

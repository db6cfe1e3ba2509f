"""The judge: the worst finding wins, and an unchecked run does not pass."""

from dataclasses import replace

import pytest

from lab.core.errors import BadInput
from lab.results.checkers.judge import compute_run_verdict, list_applicable_checkers
from lab.results.history import ClientRequestState
from lab.results.metadata import RunMetadata, parse_metadata
from lab.results.run_data import RunData
from lab.results.verdict import Finding, Outcome, verdict_from_dict, worst_outcome
from tests.mutants.mutations import changed_mark, with_rows, with_samples
from tests.sample_site import CHECKERS
from tests.stored_values import with_metadata
from tests.unit.results.checkers.app_server_run import told_run, unserved_for_too_long
from tests.unit.results.checkers.sound_run import BACK_AT, LIMITS, failed, sound_run


def test_a_valid_run_passes_every_checker() -> None:
    verdict = compute_run_verdict(sound_run())
    assert [(f.checker, f.summary) for f in verdict.findings if f.prevents_pass] == []
    assert verdict.verdict is Outcome.PASS
    assert verdict.figures["lost"] == 0
    assert 4.0 < verdict.figures["outage_s"] < 5.5
    assert verdict.figures["operations"] > 400
    assert verdict.engine == "standin"


def test_a_run_in_which_nothing_happened_fails() -> None:
    assert compute_run_verdict(RunData(RunMetadata(procedure="3.1-one-node"), LIMITS)).verdict is Outcome.FAIL


def test_a_run_that_no_checker_looked_at_fails() -> None:
    assert compute_run_verdict(sound_run(), checkers=[]).verdict is Outcome.FAIL


def test_a_run_without_operations_fails_even_where_every_checker_passes() -> None:
    run = replace(sound_run(), history=())
    verdict = compute_run_verdict(run, checkers=["storage-lock"])
    assert verdict.findings[0].verdict is Outcome.PASS
    assert verdict.verdict is Outcome.FAIL


def test_a_checker_that_crashes_is_unknown(monkeypatch: pytest.MonkeyPatch) -> None:
    def crash(run_data: RunData) -> Finding:
        raise ZeroDivisionError("boom")

    monkeypatch.setitem(CHECKERS, "invoice-numbers", replace(CHECKERS["invoice-numbers"], check=crash))
    verdict = compute_run_verdict(sound_run())
    finding = verdict.finding_of_checker("invoice-numbers")
    assert finding is not None
    assert finding.verdict is Outcome.UNKNOWN
    assert "ZeroDivisionError: boom" in finding.summary
    assert verdict.verdict is Outcome.UNKNOWN


def test_an_unknown_checker_is_bad_input() -> None:
    with pytest.raises(BadInput, match="Unknown checker 'luck'"):
        compute_run_verdict(sound_run(), checkers=["luck"])


def test_a_list_in_the_run_switches_no_checker_off() -> None:
    run = sound_run()
    assert list_applicable_checkers(with_metadata(run, checkers=["outage"])) == list_applicable_checkers(run)


@pytest.mark.parametrize(
    ("run", "asked", "spared"),
    [
        ({"procedure": "3.1-one-node"}, "storage-lock", "own-checks"),
        ({"procedure": "3.1-one-node", "site": "clinic"}, "own-checks", "invoice-numbers"),
        ({"procedure": "3.1-one-node", "purpose": "drill"}, "lost-operations", "outage"),
        ({"procedure": "3.1.1-array"}, "array-redundancy", "nightly-copy"),
        ({"procedure": "3.1.1-array", "purpose": "soak"}, "copies-equal", "array-redundancy"),
        ({"procedure": "3.2.1-nightly-copy"}, "nightly-copy", "emergency-opened"),
        ({"procedure": "3.2.1-emergency-server"}, "takings", "mishaps"),
        ({"procedure": "3.2.1-emergency-server", "purpose": "mishaps"}, "mishaps", "declared"),
        ({"procedure": "3.3.1-desktop", "site": "clinic"}, "declared", "paper-rules"),
    ],
)
def test_checkers_apply_by_what_was_intended_even_without_evidence(
    run: dict[str, str], asked: str, spared: str
) -> None:
    assert {asked, spared} & set(list_applicable_checkers(RunData(parse_metadata(run), LIMITS))) == {asked}


@pytest.mark.parametrize(
    ("outcomes", "expected"),
    [
        ([], Outcome.FAIL),
        ([Outcome.PASS], Outcome.PASS),
        ([Outcome.PASS, Outcome.UNKNOWN], Outcome.UNKNOWN),
        ([Outcome.UNKNOWN, Outcome.FAIL, Outcome.PASS], Outcome.FAIL),
    ],
)
def test_the_worst_outcome_wins(outcomes: list[Outcome], expected: Outcome) -> None:
    assert worst_outcome(outcomes) is expected


def test_a_verdict_survives_being_stored() -> None:
    verdict = compute_run_verdict(sound_run())
    assert verdict_from_dict(verdict.as_dict()).as_dict() == verdict.as_dict()


@pytest.mark.parametrize(
    ("pressure", "rto_s", "expected"),
    [(0.9, 4.0, Outcome.UNKNOWN), (0.2, 4.0, Outcome.FAIL), (0.9, 1.0, Outcome.UNKNOWN)],
)
def test_only_an_overloaded_machine_excuses_a_miss(pressure: float, rto_s: float, expected: Outcome) -> None:
    run = changed_mark(sound_run(), sound_run().timeline_entries("workload")[0], cpu_pressure=pressure)
    run = replace(run, limits=replace(run.limits, rto_s=rto_s))
    assert compute_run_verdict(run).verdict is expected
    assert Outcome.FAIL in {finding.verdict for finding in compute_run_verdict(run).findings}
    assert compute_run_verdict(with_rows(run, "triages", ())).verdict is Outcome.FAIL, "but never a loss"


@pytest.mark.parametrize(
    ("pressure", "given_up", "served", "expected"),
    [
        (0.9, 2.0, 2.7, Outcome.UNKNOWN),
        (0.2, 2.0, 2.7, Outcome.FAIL),
        (0.9, 2.0, 4.5, Outcome.UNKNOWN),
        (0.9, 0.05, 0.3, Outcome.FAIL),
    ],
)
def test_an_overloaded_machine_excuses_a_request_that_timed_out_but_no_error(
    pressure: float, given_up: float, served: float, expected: Outcome
) -> None:
    run = changed_mark(sound_run(), sound_run().timeline_entries("workload")[0], cpu_pressure=pressure)
    answer = next(
        record for record in run.history if record.phase is ClientRequestState.OK and record.time > BACK_AT + 1
    )
    first = [
        replace(record, key=answer.key, attempt=0) for record in failed(1, answer.time - served, "", lasting=given_up)
    ]
    sound = [record for record in run.history if "-down-" not in record.key]
    run = replace(run, history=tuple(sorted([*sound, *first], key=lambda entry: entry.time)))
    assert (
        compute_run_verdict(replace(run, limits=replace(run.limits, failed_attempts=0)), ["no-failures"]).verdict
        is expected
    )


@pytest.mark.parametrize(("pressure", "expected"), [(0.9, Outcome.UNKNOWN), (0.2, Outcome.FAIL)])
def test_an_overloaded_machine_excuses_a_client_that_was_served_late_after_a_move(
    pressure: float, expected: Outcome
) -> None:
    run = unserved_for_too_long(told_run())
    run = changed_mark(run, run.timeline_entries("workload")[0], cpu_pressure=pressure)
    assert compute_run_verdict(run, checkers=["desks-moved"]).verdict is expected


def test_a_sites_own_limits_count_as_its_plans() -> None:
    own = replace(LIMITS, rto_s=90.0)
    run = with_metadata(sound_run(), plan_limits=LIMITS.as_dict(), site_limits=own.as_dict())
    assert "looser" not in str(compute_run_verdict(replace(run, limits=own)).caveats)
    assert "(plan: 90.0)" in compute_run_verdict(replace(run, limits=replace(own, rto_s=91.0))).caveats[0]


def test_limits_that_differ_from_the_plans_are_reported() -> None:
    run = with_metadata(sound_run(), plan_limits=LIMITS.as_dict())
    assert (
        compute_run_verdict(replace(run, limits=replace(LIMITS, rto_s=1000.0)))
        .caveats[0]
        .endswith("the plan's: rto_s 1000.0 (plan: 10.0)")
    )


@pytest.mark.parametrize(("pressure", "expected"), [(0.2, Outcome.FAIL), (None, Outcome.FAIL), (0.9, Outcome.UNKNOWN)])
@pytest.mark.parametrize(
    ("takeover", "nodes_from"),
    [
        pytest.param("required", {0: "a", 3: "b", 6: "a", 14: "b"}, id="there and back before the fault"),
        pytest.param("allowed", {0: "a", 3: "b"}, id="before a fault that may move it"),
        pytest.param("required", {0: "a", 14: "b", 17: "a"}, id="twice for one fault"),
        pytest.param("required", {0: "a", 14: "b", 57: "a"}, id="after the last step"),
        pytest.param("forbidden", {0: "a", 57: "b"}, id="after the steps for another server"),
    ],
)
def test_a_failover_without_a_fault_fails_unless_the_machine_was_overloaded(
    takeover: str, nodes_from: dict[int, str], pressure: float | None, expected: Outcome
) -> None:
    def node_at(time: float) -> str:
        return "dbserver-" + nodes_from[max(start for start in nodes_from if start <= time)]

    run = sound_run()
    if pressure is not None:
        run = changed_mark(run, run.timeline_entries("workload")[0], cpu_pressure=pressure)
    run = with_samples(run, lambda sample: replace(sample, open=(node_at(sample.time),)))
    verdict = compute_run_verdict(replace(run, limits=LIMITS.with_overrides({"takeover": takeover})), ["takeover"])
    assert verdict.verdict is expected
    assert "without a fault" in verdict.findings[-1].summary


@pytest.mark.parametrize("first_step_s", [10.01, 20.0])
@pytest.mark.parametrize(
    ("moved_s", "expected"),
    [
        pytest.param(22, Outcome.FAIL, id="during a step"),
        pytest.param(26, Outcome.PASS, id="in the planned stop"),
        pytest.param(1000, Outcome.PASS, id="never"),
    ],
)
def test_a_failover_stays_forbidden_until_the_planned_stop(
    first_step_s: float, moved_s: int, expected: Outcome
) -> None:
    run = sound_run()
    step = run.timeline_entries("step")[0]
    timeline = tuple(replace(mark, time=first_step_s) if mark is step else mark for mark in run.timeline)
    samples = []
    for sample in run.samples:
        node = "dbserver-a" if sample.time < moved_s else "dbserver-b"
        samples.append(replace(sample, time=sample.time + 0.05, open=(node,)))  # none at the moment of the fault
    limits = LIMITS.with_overrides({"takeover": "forbidden"})
    run = replace(run, timeline=timeline, samples=tuple(samples), limits=limits)
    assert compute_run_verdict(run, ["takeover"]).findings[0].verdict is expected


def test_what_is_left_out_of_the_schema_is_named() -> None:
    run = with_metadata(sound_run(), left_out=["TABLE OLD_SCANS"])
    assert "TABLE OLD_SCANS" in str(compute_run_verdict(run).caveats)

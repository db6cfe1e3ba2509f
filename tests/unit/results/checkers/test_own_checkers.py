"""The verdict on a custom site: a valid run passes, and each case plants one defect."""

from dataclasses import replace

import pytest

from lab.results.checkers.judge import compute_run_verdict, run_checker
from lab.results.history import ClientRequestState
from lab.results.verdict import Outcome
from tests.sample_site import CHECKERS
from tests.unit.results.checkers.own_run import OWN_CASES, Spoil, sound_own_run


def test_a_valid_run_passes_with_its_figures() -> None:
    verdict = compute_run_verdict(sound_own_run())
    assert [(f.checker, f.summary) for f in verdict.findings if f.prevents_pass] == []
    assert verdict.figures["lost"] == 0
    assert 4.0 < verdict.figures["outage_s"] < 5.5


@pytest.mark.parametrize(
    ("checker", "expected", "why", "spoil", "named"), OWN_CASES, ids=[f"{c[0]}: {c[2]}" for c in OWN_CASES]
)
def test_a_modified_run_gets_the_expected_finding(
    checker: str, expected: Outcome, why: str, spoil: Spoil, named: str
) -> None:
    finding = run_checker(checker, CHECKERS[checker], spoil(sound_own_run()))
    assert finding.verdict is expected, finding.summary
    if expected is Outcome.FAIL:
        assert finding.details[0].startswith(named)


def test_a_refused_operation_found_in_the_database_is_reported() -> None:
    run = sound_own_run()
    key = run.history[-1].key
    history = tuple(
        replace(record, phase=ClientRequestState.FAIL)
        if record.key == key and record.phase is ClientRequestState.OK
        else record
        for record in run.history
    )
    finding = run_checker("refused-stayed-out", CHECKERS["refused-stayed-out"], replace(run, history=history))
    assert finding.verdict is Outcome.FAIL
    assert key in finding.details[0]

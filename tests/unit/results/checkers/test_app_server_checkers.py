"""The checkers of plan 3.1.2: a valid run passes, and each case plants one defect."""

import pytest

from lab.results.checkers.judge import run_checker
from lab.results.verdict import Outcome
from tests.sample_site import CHECKERS
from tests.unit.results.checkers.app_server_run import APP_SERVER_CASES, Spoil, told_run


@pytest.mark.parametrize("checker", ["desks-moved", "added-latency"])
def test_a_valid_run_passes(checker: str) -> None:
    finding = run_checker(checker, CHECKERS[checker], told_run())
    assert finding.verdict is Outcome.PASS, finding.details


@pytest.mark.parametrize(
    ("checker", "expected", "why", "spoil"), APP_SERVER_CASES, ids=[f"{c[0]}: {c[2]}" for c in APP_SERVER_CASES]
)
def test_a_modified_run_gets_the_expected_finding(checker: str, expected: Outcome, why: str, spoil: Spoil) -> None:
    finding = run_checker(checker, CHECKERS[checker], spoil(told_run()))
    assert finding.verdict is expected, finding.summary
    if expected is Outcome.FAIL:
        assert finding.details, "a failure names what it rests on"

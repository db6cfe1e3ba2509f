"""The checkers of the whole escalation: a valid one passes, and each case plants one defect."""

import pytest

from lab.results.checkers.judge import run_checker
from lab.results.verdict import Outcome
from tests.sample_site import CHECKERS
from tests.unit.results.checkers.escalation_run import ESCALATION_CASES, Spoil, sound_escalation


@pytest.mark.parametrize("checker", ["level-changes", "steps-in-order"])
def test_a_valid_escalation_passes(checker: str) -> None:
    finding = run_checker(checker, CHECKERS[checker], sound_escalation())
    assert finding.verdict is Outcome.PASS, finding.details


@pytest.mark.parametrize(
    ("checker", "expected", "why", "spoil"), ESCALATION_CASES, ids=[f"{c[0]}: {c[2]}" for c in ESCALATION_CASES]
)
def test_a_modified_run_gets_the_expected_finding(checker: str, expected: Outcome, why: str, spoil: Spoil) -> None:
    finding = run_checker(checker, CHECKERS[checker], spoil(sound_escalation()))
    assert finding.verdict is expected, finding.summary
    if expected is Outcome.FAIL:
        assert finding.details, "a failure names what it rests on"

"""The checkers of plan 3.3.1: a valid day passes, and each case plants one defect."""

import pytest

from lab.results.checkers.judge import run_checker
from lab.results.verdict import Outcome
from tests.sample_site import CHECKERS
from tests.unit.results.checkers.desktop_run import DESKTOP_CASES, Spoil, sound_desktop_run


@pytest.mark.parametrize("checker", ["declared", "desktop-charging", "paper-rules"])
def test_a_valid_day_passes(checker: str) -> None:
    finding = run_checker(checker, CHECKERS[checker], sound_desktop_run())
    assert finding.verdict is Outcome.PASS, finding.details


@pytest.mark.parametrize(
    ("checker", "expected", "why", "spoil"), DESKTOP_CASES, ids=[f"{c[0]}: {c[2]}" for c in DESKTOP_CASES]
)
def test_a_modified_run_gets_the_expected_finding(checker: str, expected: Outcome, why: str, spoil: Spoil) -> None:
    finding = run_checker(checker, CHECKERS[checker], spoil(sound_desktop_run()))
    assert finding.verdict is expected, finding.summary
    if expected is Outcome.FAIL:
        assert finding.details, "a failure names what it rests on"

"""The checkers of plan 3.2.1: a valid day passes, and each case plants one defect."""

from dataclasses import replace

import pytest

from lab.results.checkers.judge import run_checker
from lab.results.verdict import Outcome
from lab.verify.comparison.measurement import describe_harm
from tests.sample_site import CHECKERS
from tests.stored_values import make_entry
from tests.unit.results.checkers.emergency_run import (
    CHANGE,
    EMERGENCY_CASES,
    Spoil,
    also,
    bad_night,
    earlier_mark,
    look,
    night,
    nights,
    sound_emergency_run,
)
from tests.unit.results.checkers.night_cases import NIGHT_CASES
from tests.unit.results.checkers.takings_cases import TAKINGS_CASES

CASES = EMERGENCY_CASES + NIGHT_CASES + TAKINGS_CASES


@pytest.mark.parametrize(
    "checker",
    [
        "emergency-opened",
        "emergency-day",
        "emergency-marks",
        "nightly-copy",
        "mishaps",
        "main-untouched",
        "takings",
        "emergency-merged",
    ],
)
def test_a_valid_day_passes(checker: str) -> None:
    finding = run_checker(checker, CHECKERS[checker], sound_emergency_run())
    assert finding.verdict is Outcome.PASS, finding.details


@pytest.mark.parametrize(
    ("checker", "expected", "why", "spoil"), CASES, ids=[f"{case[0]}: {case[2]}" for case in CASES]
)
def test_a_modified_run_gets_the_expected_finding(checker: str, expected: Outcome, why: str, spoil: Spoil) -> None:
    finding = run_checker(checker, CHECKERS[checker], spoil(sound_emergency_run()))
    assert finding.verdict is expected, finding.summary
    if expected is Outcome.FAIL:
        assert finding.details, "a failure names what it rests on"


def test_a_kept_copy_a_reported_missed_night_and_a_copied_change_pass() -> None:
    missed = make_entry(8.0, "missed-night", "stale", detail={"concerns": ["the copy is 72.0 hours old"]})
    run = also(look(4.0), look(5.0), missed, CHANGE, look(9.0, "COPY2", columns=183))(sound_emergency_run())
    assert run_checker("nightly-copy", CHECKERS["nightly-copy"], run).verdict is Outcome.PASS


def test_a_failed_night_that_keeps_the_copy_and_alarms_passes() -> None:
    run = nights(night(), bad_night(5.0))(sound_emergency_run())
    assert run_checker("nightly-copy", CHECKERS["nightly-copy"], run).verdict is Outcome.PASS


def test_marks_from_an_earlier_day_are_accepted() -> None:
    run = earlier_mark(sound_emergency_run())
    assert run_checker("emergency-marks", CHECKERS["emergency-marks"], run).verdict is Outcome.PASS


def test_a_spoiled_form_is_no_gap_in_a_roll() -> None:
    run = sound_emergency_run()
    rows = tuple({"op_key": str(n), "invoice_no": n, "roll": 1} for n in (1, 2, 4))
    gap = replace(run, final={**(run.final or {}), "invoices": rows}, history=())
    assert run_checker("invoice-numbers", CHECKERS["invoice-numbers"], gap).verdict is Outcome.FAIL
    spoiled = replace(gap, final={**(gap.final or {}), "spoiled_invoices": ({"cashier": 7, "invoice_no": 3},)})
    assert run_checker("invoice-numbers", CHECKERS["invoice-numbers"], spoiled).verdict is Outcome.PASS


def test_code_that_keeps_its_owner_is_a_sentence_for_the_change_board() -> None:
    run = nights(night(owner_in_code=["MATERIALIZED VIEW V (HIS.PATIENTS)"]))(sound_emergency_run())
    assert describe_harm(run_checker("nightly-copy", CHECKERS["nightly-copy"], run)) == (
        "MATERIALIZED VIEW V (HIS.PATIENTS) still names its owner in the nightly copy, and may fail there. "
        "Remove the owner from that name (nightly-copy)"
    )

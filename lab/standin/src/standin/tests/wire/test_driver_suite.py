"""The ledger of the driver's own tests: what it says no to."""

from __future__ import annotations

from pathlib import Path

import pytest

from .driver_suite import ledger
from .driver_suite.__main__ import run_suite
from .driver_suite.ledger import EXPECTED, judge
from .driver_suite.running import Outcome, run
from .driver_suite.source import pinned
from .driver_suite.table import page

PASSED, FAILED = Outcome("a.py::one", "passed"), Outcome("a.py::two", "failed", "assert 1 == 2")


def test_a_run_as_expected_is_green() -> None:
    assert not judge({"a.py::one"}, [PASSED, FAILED]).red


@pytest.mark.parametrize(
    "outcomes", [[FAILED], [], [Outcome(PASSED.test, "skipped")], [Outcome(PASSED.test, "failed")]]
)
def test_an_expected_test_that_fails_is_skipped_or_is_not_run_is_red(outcomes: list[Outcome]) -> None:
    judgement = judge({"a.py::one"}, outcomes)
    assert judgement.red
    assert judgement.lost == {"a.py::one"}


def test_a_run_that_was_expected_to_pass_nothing_is_red() -> None:
    assert judge([], [PASSED]).red
    assert judge([], [PASSED]).won == {"a.py::one"}


def test_lists_are_read_as_they_are_written(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(ledger, "LISTS", tmp_path / "lists")
    assert ledger.read(EXPECTED) == frozenset()
    ledger.write(EXPECTED, {"b", "a"})
    assert ledger.read(EXPECTED) == {"a", "b"}


def test_the_page_counts_only_tests_that_need_a_server() -> None:
    text = page("1.0", [PASSED, FAILED], serverless=[])
    assert "1 passed, 1 failed, 0 skipped" in text
    assert "| 1 | 0 | 0 |" in text
    assert "0 passed, 1 failed, 0 skipped" in page("1.0", [PASSED, FAILED], serverless=["a.py::one"])


@pytest.mark.thorough
def test_outcomes_are_read_from_real_runs(tmp_path: Path) -> None:
    sub = tmp_path / "kind"
    sub.mkdir()
    (sub / "test_some.py").write_text(
        "import pytest, os\n"
        "def test_good(): assert os.environ['PYO_TEST_CONNECT_STRING'] == 'there'\n"
        "def test_bad(): assert 1 == 2\n"
        "def test_left(): pytest.skip('not here')\n"
    )
    outcomes = {one.test: (one.state, one.reason) for one in run(tmp_path, "there", tmp_path / "log", ["kind"])}
    assert outcomes["kind/test_some.py::test_good"] == ("passed", "")
    assert outcomes["kind/test_some.py::test_bad"][0] == "failed"
    assert "1 == 2" in outcomes["kind/test_some.py::test_bad"][1]
    assert outcomes["kind/test_some.py::test_left"] == ("skipped", "not here")


@pytest.mark.thorough
def test_a_test_that_kills_the_client_costs_only_itself(tmp_path: Path) -> None:
    (tmp_path / "test_some.py").write_text(
        "import os\ndef test_before(): pass\ndef test_dying(): os._exit(1)\ndef test_after(): pass\n"
    )
    outcomes = {one.test: one.state for one in run(tmp_path, "there", tmp_path / "log", ["test_some.py"])}
    assert outcomes == {
        "test_some.py::test_before": "passed",
        "test_some.py::test_dying": "failed",
        "test_some.py::test_after": "passed",
    }


@pytest.mark.thorough
def test_a_run_that_never_began_is_told(tmp_path: Path) -> None:
    with pytest.raises(RuntimeError, match="did not run"):
        run(tmp_path, "there", tmp_path / "log", ["--no-such-option"])


def test_the_driver_is_taken_as_the_lock_file_pins_it() -> None:
    version, entry = pinned("abc==1 \\\n    --hash=sha256:00\noracledb==26.1.0 \\\n    --hash=sha256:aa\nx==2 \\\n")
    assert version == "26.1.0"
    assert entry.endswith("--hash=sha256:aa\n")
    assert "00" not in entry
    with pytest.raises(LookupError):
        pinned("abc==1\n")


@pytest.mark.parametrize("every", [150, pytest.param(1, marks=[pytest.mark.thorough, pytest.mark.timeout(3600)])])
def test_the_driver_passes_what_it_is_expected_to_pass(every: int, tmp_path: Path) -> None:
    """Of its own tests each one, or one of so many."""
    expected = sorted(ledger.read(EXPECTED))[::every]
    outcomes = run_suite(expected, tmp_path)
    assert not judge(expected, outcomes).red, [one for one in outcomes if one.state != "passed"]

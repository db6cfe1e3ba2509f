"""Every mutant is detected in hand-written runs, and every checker is needed."""

from collections.abc import Sequence
from pathlib import Path

import pytest

from lab.results.checkers.judge import compute_run_verdict
from lab.results.checkers.validity import SCHEMA_WITH_MISSING_CALLS, SCHEMA_WITH_USED_BY
from lab.results.run_data import RunData, load_run_data
from tests.mutants.catalogue import read_mutants
from tests.mutants.stored_runner import Result, judge_mutants, only_killers, passed_runs
from tests.sample_site import CHECKERS
from tests.stored_values import with_metadata
from tests.unit.results.checkers.app_server_run import told_run
from tests.unit.results.checkers.array_run import sound_array_run
from tests.unit.results.checkers.desktop_run import sound_desktop_run
from tests.unit.results.checkers.emergency_run import bad_night, night, nights, sound_emergency_run
from tests.unit.results.checkers.escalation_run import sound_escalation
from tests.unit.results.checkers.exercise_run import sound_exercise
from tests.unit.results.checkers.own_run import sound_own_run
from tests.unit.results.checkers.recorded import unpack
from tests.unit.results.checkers.sound_run import compared, owing, sound_run, with_missing_calls
from tests.unit.results.checkers.stored_run import write
from tests.unit.results.checkers.test_commits import burst_at, with_bursts

pytestmark = pytest.mark.slow


def of(procedure: str, run: RunData, *checkers: str) -> RunData:
    """Return the run as one of this procedure, judged by these checkers."""
    return with_metadata(run, procedure=procedure, limits=run.limits.as_dict(), checkers=checkers)


def stories() -> Sequence[RunData]:
    emergency = ("emergency-opened", "emergency-day", "emergency-marks", "main-untouched", "takings", "mishaps")
    two_nights = nights(night(), bad_night(5.0))(sound_emergency_run())
    return (
        of(
            "3.1-one-node",
            with_metadata(sound_run(), schema=SCHEMA_WITH_USED_BY),
            "faults-hit-work",
        ),
        of(
            "3.1-one-node",
            with_metadata(with_missing_calls(sound_run()), schema=SCHEMA_WITH_MISSING_CALLS),
            "missing-calls",
        ),
        of("3.1-one-node", with_bursts(sound_run(), burst_at()), "lost-commits"),
        sound_run(),
        sound_own_run(),
        of(
            "3.1.1-array",
            compared(sound_array_run(), "mirror", "backup"),
            "array-redundancy",
            "copies-equal",
            "copy-contents",
        ),
        of("3.1.1-array", sound_escalation(), "level-changes"),
        of("3.1.2-appservers", owing(procedure=())(told_run()), "added-latency"),
        of("3.1.2-appservers", owing(procedure=("3.1.2-B",))(told_run()), "desks-moved"),
        of(
            "3.2.1-nightly-copy",
            compared(two_nights, "night", "opened", "merge", "backup"),
            "nightly-copy",
            "copy-contents",
        ),
        of("3.2.1-emergency-server", sound_emergency_run(), *emergency, "emergency-merged"),
        of("3.2.1-emergency-server", sound_exercise(), "departments-served", "forms-entered"),
        of("3.3.1-desktop", sound_desktop_run(), "declared", "desktop-charging", "paper-rules"),
    )


@pytest.fixture(scope="module")
def results(tmp_path_factory: pytest.TempPathFactory) -> list[Result]:
    with pytest.MonkeyPatch.context() as patch:
        patch.setenv("LAB_RUNS", str(tmp_path_factory.mktemp("runs")))
        for story in stories():
            folder = write(story)
            folder.save_verdict_and_sign(
                compute_run_verdict(load_run_data(folder.path), checkers=story.run.other_keys.get("checkers"))
            )
        recordings = [unpack(name, tmp_path_factory.mktemp(name)) for name in ("takeover", "reads", "site-failover")]
        return judge_mutants([*passed_runs(), *recordings])


def test_every_breakage_is_found(results: list[Result]) -> None:
    assert [(result.mutant.name, result.run, result.red) for result in results if not result.killed] == []


def test_every_checker_is_needed_for_some_mutant(results: list[Result]) -> None:
    assert sorted(CHECKERS.keys() - only_killers(results)) == []


def test_the_catalogue_is_large_and_says_what_each_breakage_is() -> None:
    assert len(read_mutants()) >= 40
    assert all(mutant.what.endswith(".") for mutant in read_mutants())


def test_without_a_passed_run_nothing_is_planted_and_nothing_survives() -> None:
    assert not any(result.killed or result.survived for result in judge_mutants(list[Path]()))

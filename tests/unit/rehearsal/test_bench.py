"""Evaluation of runs by `lab bench`."""

import json
from contextlib import nullcontext
from dataclasses import replace
from pathlib import Path
from typing import Any

import pytest
from click.testing import CliRunner

from lab.core.settings import make_settings
from lab.rehearsal.run.scenario import Scenario
from lab.replica.faults.catalogue import load_fault_definitions
from lab.results.analysis.phases import FIRST_COMMIT, seconds_from_fault_to_each_event
from tests.bench import commands as bench
from tests.bench import nightly, takeover
from tests.bench.emergency import Openings
from tests.bench.emergency import lines as opening_lines
from tests.bench.figures import store
from tests.bench.soak import FAULTS as soak_faults
from tests.bench.soak import drawn
from tests.bench.takeover import Takeovers, lines, takeover_scenarios
from tests.stored_values import make_entry
from tests.unit.results.checkers.sound_run import sound_run


def test_only_triggers_after_which_the_database_must_move_are_measured() -> None:
    assert {scenario.trigger for scenario in takeover_scenarios(None)} >= {"power-loss", "freeze", "kill-database"}
    assert all(scenario.skip_runbook and scenario.timing == "default" for scenario in takeover_scenarios(None))


def test_a_run_that_never_came_back_has_no_median_and_is_over_the_budget() -> None:
    takeovers = Takeovers("freeze", (4.0, None, 4.2))
    assert (takeovers.median_s, takeovers.worst_s, takeovers.within_budget) == (None, None, False)


def test_one_slow_run_is_over_the_budget_though_the_median_is_within() -> None:
    takeovers = Takeovers("freeze", (3.0, 3.1, 10.5))
    assert takeovers.median_s == 3.1
    assert not takeovers.within_budget
    assert "over" in lines([takeovers])[1]


def test_an_interrupted_benchmark_keeps_its_results(monkeypatch: pytest.MonkeyPatch) -> None:
    def measured(_lab: object, scenario: Scenario, _runs: int, _say: object) -> Takeovers:
        if scenario.trigger == "cut-lan":
            raise KeyboardInterrupt
        return Takeovers(scenario.trigger, (4.0,))

    monkeypatch.setattr(bench, "_replica", lambda *_: nullcontext((None, None)))
    monkeypatch.setattr(takeover, "measure", measured)
    heading, *text = CliRunner().invoke(bench.command, ["takeover"]).stdout.splitlines()
    assert heading.startswith("trigger")
    assert [line.split()[0] for line in text] == ["kill-database", "hang-database"]


def test_the_figures_are_kept(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("LAB_RUNS", str(tmp_path))
    path = store("takeover", {"triggers": [Takeovers("freeze", (4.0,)).as_dict()]}, make_settings("x"))
    assert path.parent == tmp_path / "bench"
    assert json.loads(path.read_text())["triggers"][0]["median_s"] == 4.0


def test_each_moment_counts_once_and_from_the_fault() -> None:
    run_data = sound_run()
    fault = run_data.faults[0].time
    marks = [make_entry(fault + at, "started", detail={"resource": "database"}) for at in (2.5, 3.5)]
    moments = seconds_from_fault_to_each_event(replace(run_data, timeline=(*run_data.timeline, *marks)))
    assert moments["database started"] == 2.5
    assert FIRST_COMMIT in moments


def test_the_seed_determines_the_faults() -> None:
    assert drawn(20, 7) == drawn(20, 7) != drawn(20, 8)
    assert len(drawn(20, 7)) == 20


def test_every_fault_that_a_soak_may_draw_is_there() -> None:
    assert {injection.fault for injection in soak_faults} <= set(load_fault_definitions())


def _night(gigabytes: float, seconds: float, memory: float, ratio: float | None = 1.0) -> dict[str, Any]:
    stages = {"begin": 0.1, "export": seconds, "copy": 1.0, "import": 2 * seconds, "verify": seconds, "switch": 0.0}
    return {
        "bytes": int(gigabytes * nightly.GB), "dump_bytes": int(gigabytes * nightly.GB / 2), "seconds": stages,
        "rounds": 1, "mb_per_s": 50.0, "by_hand_s": [],
        "urgent_s": {"status": 0.5}, "by_hand_mb_per_s": {"plain": 50.0} if ratio else {},
        "ratio": {"plain": ratio, "encrypted": 2.0} if ratio else {}, "memory_mib": memory,
    }  # fmt: skip


def test_a_night_is_projected_from_the_largest_size() -> None:
    projection = nightly.project([_night(0.1, 5, 100), _night(4, 36, 110)])
    assert projection["hours"]["export"] == 0.1
    assert projection["hours"]["import"] == 0.2
    assert projection["hours"]["copy"] == 0.05
    assert projection["from_gb"] == 4


@pytest.mark.parametrize(
    ("nights", "good"),
    [
        ([_night(0.1, 5, 100), _night(4, 36, 115)], True),
        ([_night(0.1, 5, 100), _night(4, 36, 130)], False),
        ([_night(0.1, 5, 100, 0.79), _night(4, 36, 100, 0.9)], False),
        ([_night(0.1, 5, 100), _night(4, 36, 100, 0.79)], False),
        ([_night(0.1, 5, 100, None)], True),
    ],
)
def test_nightly_budget_needs_speed_and_flat_memory(nights: list[dict[str, Any]], good: bool) -> None:
    assert nightly.judged(nights)["within_budget"] is good
    figures = {"sizes": nights, "projection": nightly.project(nights), **nightly.judged(nights)}
    assert all(line for line in nightly.lines(figures))


def test_size_figures_are_medians_and_paired_ratios() -> None:
    def one(night: float, by_hand: float, memory: float) -> dict[str, Any]:
        stages = {"export": night, "copy": 9.0, "import": night}
        plain = {"dump": by_hand, "copy": 9.0, "restore": by_hand}
        return {"seconds": stages, "urgent_s": {}, "dump_bytes": 7, "by_hand_s": {"plain": plain}, "memory_mib": memory}

    summary = nightly.of_rounds(10**8, [one(4.0, 2.0, 60.0), one(1.0, 1.0, 70.0), one(2.0, 1.8, 65.0)])
    assert summary["seconds"]["export"] == 2.0
    assert summary["mb_per_s"] == 25.0
    assert summary["ratio"] == {"plain": 0.9}
    assert (summary["by_hand_mb_per_s"], summary["memory_mib"], summary["rounds"]) == ({"plain": 27.8}, 70.0, 3)
    assert nightly.of_rounds(10**8, [{**one(1.0, 1.0, 60.0), "by_hand_s": {}}])["ratio"] == {}


@pytest.mark.parametrize(
    ("openings", "good"),
    [
        (Openings((9.0, 30.0, 12.0), (60.0, 60.0, 60.0), ("pass",) * 3), True),
        (Openings((9.0, 30.0, 20.1), (60.0, 60.0, 60.0), ("pass",) * 3), False),
        (Openings((9.0, None, 12.0), (60.0, 60.0, 60.0), ("pass",) * 3), False),
        (Openings((9.0, 9.0, 12.0), (60.0, None, 60.0), ("pass",) * 3), False),
        (Openings((9.0, 9.0, 12.0), (60.0, 60.0, 60.0), ("pass", "fail", "pass")), False),
    ],
)
def test_opening_budget_needs_rto_copy_age_and_a_pass(openings: Openings, good: bool) -> None:
    assert openings.within_budget is good
    assert opening_lines(openings)[0].endswith("within" if good else "over")


def test_a_selection_that_times_no_command_is_refused(tmp_path, monkeypatch):
    monkeypatch.setenv("LAB_STATE", str(tmp_path / "not-made-yet"))
    monkeypatch.setattr(bench.speed, "time_commands", lambda *_: iter(()))
    result = CliRunner().invoke(bench.command, ["commands", "--only", "nothing"])
    assert isinstance(result.exception, bench.BadInput)
    assert "'nothing'" in str(result.exception)


def test_a_part_of_the_commands_is_not_recorded() -> None:
    result = CliRunner().invoke(bench.command, ["commands", "--only", "report", "--record"])
    assert "whole table" in str(result.exception)


@pytest.mark.parametrize(("answer", "flaws"), [((256, "overdue"), []), ((512, ""), ["it ended with an error"])])
def test_a_command_that_fails_alike_in_every_call_is_a_flaw(answer, flaws) -> None:
    cost = bench.speed.Cost(1, 1, 50, answer)
    assert bench.speed.Row("lab due", bench.speed.RUNS, cost, cost, cost, cost).flaws == flaws

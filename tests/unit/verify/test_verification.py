"""Blame for a failed run, the report's first line, and synchronization of the two sides."""

from __future__ import annotations

import os
import subprocess
from dataclasses import replace
from functools import partial
from itertools import cycle
from pathlib import Path
from types import SimpleNamespace
from typing import Any

import pytest

from lab.cli import main
from lab.cli.progress import progress_without_silence
from lab.core.errors import StepFailed
from lab.core.settings import make_settings
from lab.core.wait import deliberate_sleep, wait_until
from lab.plan.limits import FailoverExpectation
from lab.rehearsal.runner import RunResult
from lab.rehearsal.scenario import Scenario
from lab.results.store import stored_runs
from lab.results.verdict import Finding, Outcome, Verdict
from lab.verify import sides
from lab.verify.change import PlannedProductionChange
from lab.verify.decision import ChangeVerificationReport
from lab.verify.deployment import ansible_task_error_message
from lab.verify.latency import LatencyComparison
from lab.verify.pairs import BeforeAfterRehearsalPlan
from lab.verify.sides import NICENESS, run_at_low_priority
from lab.verify.text_report import format_report_for_terminal, write_decision_html
from tests.unit.verify.test_latency import measured

POWER, FREEZE = (Scenario("3.1-one-node", fault) for fault in ("power-loss", "freeze"))
LOST = -1  # in place of an outage: the run lost an operation
ABORTED, NEVER = -2, -3  # the run broke off; the clients were never served again


def compared(folder: Path, before: list[float], after: list[float], **latency: Any) -> ChangeVerificationReport:
    """Compare two sides whose runs cycle through these outages."""
    (folder / "run.json").write_text("{}")

    def run(outage: float) -> RunResult:
        red = [Finding("outage", Outcome.FAIL, "too long")] * (outage > 10)
        red += [Finding("lost-operations", Outcome.FAIL, "13 lost")] * (outage == LOST)
        red += [Finding("outage", Outcome.FAIL, "never recovered")] * (outage == NEVER)
        red += [Finding("completed", Outcome.UNKNOWN, "Not completed: Waited 60 s")] * (outage in (ABORTED, NEVER))
        figures = {
            "outage_s": {LOST: 5, ABORTED: 0, NEVER: None}.get(int(outage), outage),
            "outage_limit_s": 10,
            "cpu_pressure": 0.9,
        }
        outcome = Outcome.FAIL if red else Outcome.PASS
        return RunResult(folder, Verdict("", "", "", "standin", outcome, tuple(red), figures, {}), folder)

    def side(outages: list[float]) -> Any:
        runs = map(run, cycle(outages))
        return SimpleNamespace(rehearse=lambda _: next(runs))

    programme = BeforeAfterRehearsalPlan([POWER, FREEZE], 10)
    results = list(programme.run_comparisons(side(before), side(after), print))
    return ChangeVerificationReport(
        PlannedProductionChange("加一列 <b>"),
        make_settings("verified"),
        programme,
        folder,
        compared=results,
        latency=measured(folder, **latency),
    )


@pytest.mark.parametrize(
    ("before", "after", "first", "pairs"),
    [
        ([5], [5.1], "GO  no problems found", [5, 1]),
        (
            [11, 5, 12, 5, 14],
            [9.9, 5.1, 12.2, 5, 13],
            "CANNOT TELL  both replicas miss the plan's limit on a busy",
            [5, 2],
        ),
        ([12] + [5] * 9, [12] + [5] * 9, "GO  no problems found", [6, 1]),
        ([9.9], [10.1], "CANNOT TELL  outage: too long", [5, 5]),
        ([9.9, 9, 9, 9, 9], [10.1, 9, 9, 9, 9], "GO  no problems found", [5, 3]),
        ([9.2], [9.2] * 5 + [12.1, 12.5, 8, 9, 9.1, 9], "GO  no problems found", [5, 5]),
        ([12], [9, 9.2, 11.2, 11.6, 10.3], "CANNOT TELL  both replicas miss", [4, 3]),
        ([12], [5], "GO  the change repairs a failure: outage: too long", [5, 5]),
        ([LOST], [5], "GO  the change repairs a failure: lost-operations", [5, 2]),
        ([NEVER], [5], "GO  the change repairs a failure: Waited 60 s", [2, 2]),
        ([5, NEVER], [5], "GO  the change repairs a failure: Waited 60 s", [4, 1]),
        ([NEVER] + [5] * 20, [5], "CANNOT TELL  Waited 60 s", [10, 1]),
        ([NEVER], [5, NEVER], "CANNOT TELL  Waited 60 s", [2, 2]),
        ([LOST], [8], "NO-GO  the outage is longer", [5]),
        ([5], [NEVER], "NO-GO  Waited 60 s", [2]),
        ([ABORTED], [5], "CANNOT TELL  Waited 60 s; so the replica without the change was not measured", [1, 1]),
        ([ABORTED], [63], "CANNOT TELL  Waited 60 s", [1, 1]),
        ([5], [5, 5, NEVER], "CANNOT TELL  Waited 60 s; so the replica with the change", [3, 1]),
        ([5] * 5 + [ABORTED], [5], "CANNOT TELL  Waited 60 s", [5, 1]),
        ([5], [6], "NO-GO  the outage is longer: 5.0 s before, 6.0 s after [3.1-one-node: power-loss]", [5]),
        (
            [5],
            [5] * 5 + [8] * 5,
            "NO-GO  the outage is longer: 5.0 s before, 8.0 s after [3.1-one-node: freeze]",
            [5, 5],
        ),
        ([5], [15], "NO-GO  the outage is too long: 5.0 s before, 15.0 s after, limit 10 s", [2]),
        ([12], [12, LOST], "NO-GO  lost-operations: 13 lost", [2]),
        ([LOST], [LOST], "CANNOT TELL  lost-operations: 13 lost; this happens without the change", [1, 1]),
        (
            [5, 5],
            [3, 9],
            "CANNOT TELL  the pairs disagree, from -2.0 to +4.0 s on a",
            [10, 1],
        ),
    ],
)
def test_the_first_line_has_the_true_reason(tmp_path: Path, before, after, first: str, pairs: list[int]) -> None:
    report = compared(tmp_path, before, after)
    assert next(format_report_for_terminal(report)).startswith(first)
    assert [len(comparison.pairs) for comparison in report.compared] == pairs


@pytest.mark.parametrize(
    ("latency", "first"),
    [
        ({"charge_s": 0.01}, "GO  no problems found"),
        ({"charge_s": 0.08}, "GO  `charge` is slower: "),
        ({"charge_s": 0.13}, "CANNOT TELL  `charge` may be too slow"),
        ({"charge_s": 0.3}, "NO-GO  `charge` is slower: "),
        ({"charges": 3}, "CANNOT TELL  `charge` has too few answers"),
        ({"errors": 1}, "CANNOT TELL  `charge` fails without a fault"),
        ({"errors": 5}, "NO-GO  ORA-04098; `charge` fails without a fault: 0 errors before, 5 after"),
    ],
)
def test_the_first_line_names_a_slower_or_failing_operation(tmp_path: Path, latency: dict, first: str) -> None:
    assert next(format_report_for_terminal(compared(tmp_path, [5], [5], **latency))).startswith(first)


@pytest.mark.parametrize("omitted", [{"compared": []}, {"latency": LatencyComparison()}])
def test_a_skipped_step_prevents_a_go(tmp_path: Path, omitted: dict) -> None:
    report = replace(compared(tmp_path, [5], [5]), **omitted)
    assert next(format_report_for_terminal(report)).startswith("CANNOT TELL  a measurement is missing")


def test_the_page_shows_the_changes_text_without_passwords(tmp_path: Path) -> None:
    (sql := tmp_path / "a.sql").write_text('ALTER USER a IDENTIFIED BY "a tiger";\nDELETE FROM t WHERE n < 3;')
    (playbook := tmp_path / "a.yml").write_text("- hosts: all\n  vars:\n    db_password: tiger\n")
    report = replace(compared(tmp_path, [5], [5]), change=PlannedProductionChange(sql=sql, playbook=playbook))
    page = write_decision_html(report, "").read_text()
    assert "WHERE n &lt; 3" in page and "hosts: all" in page and "95 % interval" in page and "tiger" not in page


@pytest.mark.parametrize(("seed", "order"), [(1, "bbaa"), (2, "aabb")])
def test_failovers_happen_in_turns(seed: int, order: str) -> None:
    seen = []

    def side(name: str, scenario: Scenario) -> Any:
        scenario.cue()
        scenario.cue()
        seen.append(name)
        deliberate_sleep(0.05)
        seen.append(name)
        scenario.cue()

    failover = replace(POWER, seed=seed, limits=replace(POWER.limits, takeover=FailoverExpectation.REQUIRED))
    sides.run_scenario_in_sync_on_replicas(failover, partial(side, "a"), partial(side, "b"))
    assert "".join(seen) == order


def test_the_first_line_and_the_table_show_the_same_figures(tmp_path: Path) -> None:
    first, _empty, _head, row, *_rest = format_report_for_terminal(compared(tmp_path, [3.3, 5.9], [15.2, 13.6]))
    assert "4.6 s before, 14.4 s after" in first and row.split()[2:6] == ["4.6", "s", "14.4", "s"]


def test_a_long_wait_is_not_silent(monkeypatch: pytest.MonkeyPatch, capsys) -> None:
    monkeypatch.setattr("lab.cli.progress.LONGEST_SILENCE_S", 0.01)
    with progress_without_silence() as say:
        say("rebooting")
        wait_until(lambda: "rebooting (for " in capsys.readouterr().err, 30, "the message to be repeated")


def test_no_output_has_the_password_of_a_failed_statement(tmp_path: Path, monkeypatch, capfd) -> None:
    monkeypatch.setenv("LAB_RUNS", str(tmp_path / "runs"))
    (tmp_path / "it.sql").write_text("CRATE USER a IDENTIFIED BY tiger;")
    (tmp_path / "it.yml").write_text("- {hosts: all, tasks: [command: /opt/tool sys/tiger@HIS]}")
    (tmp_path / "change.yml").write_text("{sql: it.sql, playbook: it.yml}")
    assert main(["verify", str(tmp_path / "change.yml")]) == 2
    outputs = ["".join(capfd.readouterr()), *(path.read_text() for path in tmp_path.glob("runs/verify/*/decision.*"))]
    assert len(outputs) == 3 and all("IDENTIFIED BY ***" in text and "tiger" not in text for text in outputs)


def test_a_slow_side_and_the_busy_machine_are_reported(tmp_path: Path) -> None:
    report = compared(tmp_path, [10.2, 9, 10.1, 9, 10.3], [9.8, 9.1])
    assert (
        "the replica without the change did not pass 3 of 5 runs on a busy machine" in report.unrelated_failure_notes[0]
    )


@pytest.mark.parametrize(
    ("takeover", "share"), [(FailoverExpectation.REQUIRED, 0.4), (FailoverExpectation.FORBIDDEN, 1)]
)
def test_only_a_failover_has_fewer_patients(takeover: FailoverExpectation, share: float) -> None:
    scenario = replace(POWER, limits=replace(POWER.limits, takeover=takeover))
    assert (
        sides.reduce_scenario_load_for_comparison(scenario, 1).pace.visits_per_second
        == share * POWER.pace.visits_per_second
    )


def test_the_page_is_in_the_readers_language(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("LAB_LANG", "zh")
    page = write_decision_html(compared(tmp_path, [5], [6]), "市一院").read_text()
    assert all(
        words in page for words in ("市一院", "加一列 &lt;b&gt;", "不可实施", "变慢 1.0 秒", "未验证", "回退方法")
    )
    assert page.count("<polyline") == 2


@pytest.mark.parametrize(
    ("key", "text", "first"),
    [
        ("sql", "ALTER TABLE patients ADD (a NUMBER,);", "ORA-"),
        ("playbook", "- {hosts: all, taks: []}", "'taks' is not"),
    ],
)
def test_a_mistake_is_found_without_a_replica(tmp_path: Path, monkeypatch, capfd, key, text, first) -> None:
    monkeypatch.setenv("LAB_RUNS", str(tmp_path / "runs"))
    monkeypatch.setattr(sides, "Lab", None)
    (tmp_path / "it").write_text(text)
    (tmp_path / "change.yml").write_text(f"\ufeff{key}: it")
    assert main(["verify", str(tmp_path / "change.yml"), "--undecided", "0"]) == 2
    assert capfd.readouterr().out.startswith(f"CANNOT TELL  {first}")
    assert stored_runs() == []


@pytest.mark.parametrize(
    ("event", "result", "expected_text"),
    [
        ("ok", {"stdout": "ERROR at line 1:\nORA-02065: illegal option\n"}, "ORA-02065: illegal option"),
        ("ok", {"results": [{"stdout": "done"}, {"stdout": "SP2-0734: unknown"}]}, "SP2-0734: unknown"),
        ("ok", {"stdout": "ORA-00942: gone already", "failed_when_result": False}, ""),
        ("failed", {"stderr": "date: cannot set date", "msg": "non-zero return code"}, "date: cannot set date"),
        ("skipped", {}, ""),
    ],
)
def test_a_failed_task_shows_the_servers_error(event: str, result: dict, expected_text: str) -> None:
    assert ansible_task_error_message({"event": f"runner_on_{event}", "event_data": {"res": result}}) == expected_text


def test_a_change_is_made_at_a_low_priority_and_nothing_else_is() -> None:
    usual, seen = os.nice(0), []
    run_at_low_priority(lambda: seen.append(int(subprocess.check_output(["nice"]))))
    assert seen == [min(usual + NICENESS, 19)] and os.nice(0) == usual


def test_sides_synchronize_at_cues_unless_one_has_failed() -> None:
    seen = []

    def side(scenario: Scenario) -> None:
        seen.append("ready")
        scenario.cue()
        seen.append("struck")

    def failing(scenario: Scenario) -> None:
        raise StepFailed("no replica")

    sides.run_scenario_in_sync_on_replicas(POWER, side, side)
    assert seen == ["ready", "ready", "struck", "struck"]
    with pytest.raises(StepFailed, match="no replica"):
        sides.run_scenario_in_sync_on_replicas(POWER, side, failing)

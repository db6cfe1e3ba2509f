"""Blame for a failed run, the report's first line, and the number of runs."""

from __future__ import annotations

import os
import random
import subprocess
from collections import Counter
from dataclasses import replace
from functools import partial
from itertools import cycle
from pathlib import Path
from types import SimpleNamespace
from typing import Any
from unittest.mock import Mock, patch

import pytest

from lab.cli import main
from lab.cli.output import repeat_first_line_if_scrolled_away
from lab.cli.progress import progress
from lab.core.settings import make_settings
from lab.core.wait import wait_until
from lab.plan.limits import FailoverExpectation
from lab.rehearsal.scenario import Scenario
from lab.results.store import stored_runs
from lab.verify import replica as replicas
from lab.verify import verification
from lab.verify.against import versions
from lab.verify.change.deployment import ansible_task_error_message
from lab.verify.change.planned import PlannedProductionChange
from lab.verify.decision import BeforeAfterRehearsalPlan, ChangeVerificationReport
from lab.verify.latency import LatencyComparison
from lab.verify.measurement import WITHOUT_FAULT, FailureKind, Measurement
from lab.verify.replica import NICENESS, run_at_low_priority
from lab.verify.text_report import format_report_for_terminal, write_decision_html
from tests.unit.verify.test_latency import measured, read, stored

pytestmark = pytest.mark.slow
POWER, FREEZE = (Scenario("3.1-one-node", fault) for fault in ("power-loss", "freeze"))
LOST = -1  # in place of an outage: the run lost an operation
ABORTED, NEVER = -2, -3  # the run broke off; the clients were never served again
UNHEALTHY = -4


def make_run(outage: float | str) -> Measurement:
    """Return a run with this outage. If the number is given as a text, the machine was overloaded."""
    seconds, overloaded = float(outage), isinstance(outage, str)
    failures = {
        "steady-state": seconds == UNHEALTHY and (FailureKind.STATE, "a ring is down"),
        "completed": seconds in (ABORTED, NEVER) and (FailureKind.TIME, "Waited 60 s"),
        "lost-operations": seconds == LOST and (FailureKind.DATA, "lost-operations: 13 lost"),
        "outage": (seconds > 10 or seconds == NEVER) and (FailureKind.TIME, "outage: too long"),
    }
    outage_s = {LOST: 5, UNHEALTHY: 5, ABORTED: 0, NEVER: None}.get(int(seconds), seconds)
    failures = {check: failure for check, failure in failures.items() if failure}
    return Measurement("nowhere", failures, outage_s, 10, 0.9 if overloaded else 0.5, overloaded)


def compared(
    folder: Path, before: list, after: list, again: list | None = None, *, without_fault: Any = None, **latency: Any
) -> ChangeVerificationReport:
    """Verify a change whose runs cycle through these outages. The third series goes on like the first by default."""
    programme = BeforeAfterRehearsalPlan([POWER, FREEZE], 6)
    report = ChangeVerificationReport(
        PlannedProductionChange("加一列 <b>"), make_settings("verified"), programme, folder
    )
    served = without_fault or measured(folder, **latency)
    baseline = cycle(before)
    for series, outages in (("before", baseline), ("after", cycle(after)), ("again", cycle(again or baseline))):
        replica = SimpleNamespace(
            rehearse=partial(next, map(make_run, outages)),
            serve_without_fault=partial(next, cycle(served.series[series] or served.before)),
        )
        with patch.object(verification, "measure", lambda run: run()):
            verification.measure_response_times(report, replica, series, print)
            verification.measure_rehearsals(report, replica, series, print)
    return report


@pytest.mark.parametrize(
    ("before", "after", "first"),
    [
        ([5], [5.1], "GO  no problems found"),
        ([12], [12.2], "CANNOT TELL  outage: too long; this happens without the change"),
        ([12] + [5] * 19, [12] + [5] * 19, "GO  the replica with the change did not pass 1 of"),
        ([5], [15] + [5] * 19, "CANNOT TELL  the replica with the change did not pass 1 of"),
        ([9.9], [10.1], "CANNOT TELL  outage: too long"),
        ([9.9, 9, 9, 9, 9], [10.1, 9, 9, 9, 9], "GO  the replica with the change did not pass 1 of"),
        ([12], [9, 11.2, 11.6, 10.3], "CANNOT TELL  outage: too long; this happens without"),
        ([12], [5], "GO  the change repairs a failure: outage: too long"),
        ([LOST], [5], "GO  the change repairs a failure: lost-operations"),
        ([NEVER], [5], "GO  the change repairs a failure: Waited 60 s"),
        ([5, NEVER], [5], "GO  the change repairs a failure: Waited 60 s"),
        ([NEVER] + [5] * 20, [5], "CANNOT TELL  Waited 60 s"),
        ([NEVER], [5, NEVER], "CANNOT TELL  Waited 60 s"),
        ([LOST], [8], "NO-GO  the outage is longer"),
        ([5], [NEVER], "NO-GO  Waited 60 s"),
        ([ABORTED], [5], "CANNOT TELL  Waited 60 s; so the replica without the change was not measured"),
        ([ABORTED], [63], "CANNOT TELL  Waited 60 s"),
        ([5], [5, 5, NEVER], "CANNOT TELL  Waited 60 s; so the replica with the change"),
        ([5, 5, ABORTED], [5], "CANNOT TELL  Waited 60 s"),
        ([5], [6], "NO-GO  the outage is longer: 5.0 s before, 6.0 s after [3.1-one-node: power-loss]"),
        ([5], [5] * 3 + [8] * 9, "NO-GO  the outage is longer: 5.0 s before, 8.0 s after [3.1-one-node: freeze]"),
        ([5], [15], "NO-GO  the outage is too long: 5.0 s before, 15.0 s after, limit 10 s"),
        ([5], [UNHEALTHY], "NO-GO  a ring is down"),
        ([12], [12, LOST], "NO-GO  lost-operations: 13 lost"),
        ([LOST], [LOST], "CANNOT TELL  lost-operations: 13 lost; this happens without the change"),
        ([5], [3, 9], "CANNOT TELL  the outages vary too much: 5.0 to 5.0 s without the change, 3.0 to 9.0 s"),
        # A bad measurement decides nothing, except about data.
        ([5], ["15"], "CANNOT TELL  the machine was overloaded"),
        ([5], ["8"], "CANNOT TELL  the machine was overloaded"),
        (["5"], [15], "CANNOT TELL  "),
        (["12"], [5], "CANNOT TELL  the machine was overloaded"),
        ([5], [str(NEVER)], "CANNOT TELL  the machine was overloaded"),
        ([5], [str(UNHEALTHY)] + [5] * 9, "CANNOT TELL  the machine was overloaded"),
        ([5], ["15"] + [5] * 9, "GO  the replica with the change did not pass 1 of"),
        (["5"], [str(LOST)], "NO-GO  lost-operations"),
        ([ABORTED], [LOST], "NO-GO  lost-operations"),
    ],
)
def test_the_first_line_has_the_true_reason(tmp_path: Path, before: list, after: list, first: str) -> None:
    assert next(format_report_for_terminal(compared(tmp_path, before, after))).startswith(first)


@pytest.mark.parametrize(
    ("before", "after", "runs"),
    [(5, 5, "231 110"), (5, 8, "242 100"), (5, 15, "221 100"), (5, LOST, "210 100"), ("5", "5", "310 310")],
)
def test_no_run_is_made_that_cannot_change_the_answer(tmp_path: Path, before, after, runs: str) -> None:
    steps = compared(tmp_path, [before], [after]).compared
    assert ["".join(str(len(series)) for series in step.series.values()) for step in steps] == runs.split()


@pytest.mark.parametrize("outage", [8, 15, NEVER])
def test_what_stays_after_the_rollback_is_not_blamed_on_the_change(tmp_path: Path, outage: float) -> None:
    assert compared(tmp_path, [5], [outage], [outage]).decision == "CANNOT TELL"


@pytest.mark.parametrize(
    ("is_repaired", "after", "first"),
    [
        (False, 15, "CANNOT TELL  the replica has an outage without a fault"),
        (False, 5, "CANNOT TELL  the replica has an outage without a fault"),
        (False, LOST, "NO-GO  lost-operations"),
        (True, 5, "GO  the change repairs a failure"),
    ],
)
def test_after_an_outage_without_a_fault_no_time_decides(tmp_path: Path, is_repaired, after, first: str) -> None:
    served = measured(tmp_path)
    served.again = [] if is_repaired else served.before
    served.before = [replace(served.before[0], failures=make_run(122).failures, outage_s=122)]
    assert next(format_report_for_terminal(compared(tmp_path, [5], [after], without_fault=served))).startswith(first)


@pytest.mark.parametrize("outage", ["74", "0"])
def test_an_overloaded_baseline_ends_the_trial_at_once(tmp_path: Path, outage: str) -> None:
    plan = BeforeAfterRehearsalPlan([POWER], 6)
    report = ChangeVerificationReport(PlannedProductionChange(), make_settings("v"), plan, tmp_path)
    with patch.multiple(
        verification, ServerStateTracker=Mock(), read_schema=Mock(), measure=lambda _: make_run(outage)
    ):
        verification.ChangeTrial(report, Mock(), print).run()
    assert report.decision == "CANNOT TELL" and "stop other work" in report.reasons[-1]
    assert not report.compared[0].before and not report.applied


def test_an_outage_that_the_change_may_repair_is_named_at_once(tmp_path: Path, capsys) -> None:
    compared(tmp_path, [5], [5], without_fault=LatencyComparison(WITHOUT_FAULT, [make_run(74)]))
    assert capsys.readouterr().out.splitlines()[1].startswith("warning: the replica has an outage without a fault")


@pytest.mark.parametrize(("cores", "decision"), [(0.7, "CANNOT TELL"), (1.8, "NO-GO"), (None, "CANNOT TELL")])
def test_an_overload_counts_only_if_the_change_causes_it(tmp_path: Path, cores: float, decision: str) -> None:
    served = measured(tmp_path)
    served.before = [replace(served.before[0], replica_cores=0.6)]
    served.after = [replace(served.after[0], replica_cores=cores, overloaded=True)]
    assert compared(tmp_path, [5], ["15"], without_fault=served).decision == decision


@pytest.mark.parametrize("step", ["applied", "taken_back"])
@pytest.mark.parametrize(
    ("outage", "decision"), [(15.2, "NO-GO"), ("15.2", "CANNOT TELL"), ("4", "GO"), (str(LOST), "NO-GO")]
)
def test_the_same_rules_hold_while_the_change_is_made(tmp_path: Path, step: str, outage, decision: str) -> None:
    report = compared(tmp_path, [5], [5])
    vars(report).update({"applied": make_run(1), "taken_back": make_run(1), step: make_run(outage)})
    assert report.decision == decision


def test_a_change_that_loses_data_and_then_fails_is_a_no_go(tmp_path: Path) -> None:
    report = compared(tmp_path, [5], [5])
    report.applied, report.refused = make_run(LOST), "ORA-00942"
    assert report.reasons_to_reject_change == ["lost-operations: 13 lost [applying it]", "ORA-00942"]


@pytest.mark.thorough
@pytest.mark.parametrize(("added_s", "wrong", "right"), [(0, "NO-GO", "GO"), (2, "GO", "NO-GO")])
def test_stopping_early_keeps_wrong_answers_rare(tmp_path: Path, added_s: float, wrong: str, right: str) -> None:
    chance, served = random.Random(1), measured(tmp_path)
    draws = ([[chance.gauss(mean, 0.5) for _ in range(30)] for mean in (6, 6 + added_s)] for _ in range(400))
    answers = Counter(compared(tmp_path, *sides, without_fault=served).decision for sides in draws)
    print(answers)
    assert answers[wrong] <= 4 and answers[right] >= 360, answers


@pytest.mark.parametrize(
    ("latency", "first"),
    [
        ({"charge_s": 0.01}, "GO  no problems found"),
        ({"charge_s": 0.08}, "GO  `charge` is slower: "),
        ({"charge_s": 0.13}, "CANNOT TELL  `charge` may be too slow"),
        ({"charge_s": 0.3}, "NO-GO  `charge` is slower: "),
        ({"charges": 1}, "CANNOT TELL  `charge` has too few answers"),
        ({"errors": 1}, "NO-GO  `charge` fails without a fault: 0 errors before, 3 after"),
        ({"errors": 5}, "NO-GO  ORA-04098; `charge` fails without a fault: 0 errors before, 5 after"),
    ],
)
def test_the_first_line_names_a_slower_or_failing_operation(tmp_path: Path, latency: dict, first: str) -> None:
    assert next(format_report_for_terminal(compared(tmp_path, [5], [5], **latency))).startswith(first)


@pytest.mark.parametrize(
    ("seconds", "first"),
    [
        ((0.1, 0.1, 0.05), "GO  `charge` may be slower: 100 ms before, 100 ms after, 50 ms without it again"),
        ((0.05, 0.1, 0.1), "GO  `charge` may be slower"),
        ((0.9, 0.4, 0.05), "CANNOT TELL  `charge` may be"),
        ((0.1, 0.05, 0.05), "GO  no problems found"),
        ((0.1, 0.05, 0.1), "GO  no problems found"),
    ],
)
def test_drift_in_either_direction_hides_no_slowdown(tmp_path: Path, seconds: tuple, first: str) -> None:
    series = [[read(stored(tmp_path / str(number), charge_s))] for number, charge_s in enumerate(seconds)]
    report = compared(tmp_path, [5], [5], without_fault=LatencyComparison(WITHOUT_FAULT, *series))
    assert next(format_report_for_terminal(report)).startswith(first)


@pytest.mark.parametrize("omitted", [0, 2])
def test_a_skipped_step_prevents_a_go(tmp_path: Path, omitted: int) -> None:
    report = compared(tmp_path, [5], [5])
    [report.latency, *report.compared][omitted].after.clear()
    assert next(format_report_for_terminal(report)).startswith("CANNOT TELL  a measurement is missing")


def test_the_page_shows_the_changes_text_without_passwords(tmp_path: Path) -> None:
    (sql := tmp_path / "a.sql").write_text('ALTER USER a IDENTIFIED BY "a tiger";\nDELETE FROM t WHERE n < 3;')
    (playbook := tmp_path / "a.yml").write_text("- hosts: all\n  vars:\n    db_password: tiger\n")
    report = replace(compared(tmp_path, [5], [5]), change=PlannedProductionChange(sql=sql, playbook=playbook))
    page = write_decision_html(report, "").read_text()
    assert "WHERE n &lt; 3" in page and "hosts: all" in page and "95 % interval" in page and "tiger" not in page


def test_the_first_line_and_the_table_show_the_same_figures(tmp_path: Path) -> None:
    first, _empty, _head, row, *_rest = format_report_for_terminal(compared(tmp_path, [3.3, 5.9], [15.2, 13.6]))
    assert "4.6 s before, 14.4 s after" in first and row.split()[2:6] == ["4.6", "s", "14.4", "s"]


def test_a_longer_outage_is_shown_before_the_third_series(tmp_path: Path, capsys) -> None:
    compared(tmp_path, [5], [8])
    assert "warning: the outage is longer" in capsys.readouterr().out.partition("== without it again")[0]


def test_a_terminal_gets_the_first_line_again_if_it_has_scrolled_away(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("COLUMNS", "80")
    monkeypatch.setenv("LINES", "24")
    lines = ["NO-GO  why", *["a long note " * 20] * 8]
    with patch("sys.stdout.isatty", return_value=True):
        assert repeat_first_line_if_scrolled_away(lines) == ["", "NO-GO  why"]
        assert repeat_first_line_if_scrolled_away(lines[:2]) == []


def test_a_long_wait_is_not_silent(monkeypatch: pytest.MonkeyPatch, capsys) -> None:
    monkeypatch.setattr("lab.cli.progress.LONGEST_SILENCE_S", 0.01)
    with progress() as say:
        say("rebooting")
        wait_until(lambda: "rebooting (for " in capsys.readouterr().err, 30, "the message to be repeated")


def test_no_output_has_the_password_of_a_failed_statement(tmp_path: Path, monkeypatch, capfd) -> None:
    monkeypatch.setenv("LAB_RUNS", str(tmp_path / "runs"))
    (tmp_path / "it.sql").write_text("CRATE USER a IDENTIFIED BY tiger;")
    (tmp_path / "it.yml").write_text("- {hosts: all, tasks: [command: /opt/tool sys/tiger@HIS]}")
    (tmp_path / "change.yml").write_text("{sql: it.sql, playbook: it.yml, back: none}")
    assert main(["verify", str(tmp_path / "change.yml")]) == 2
    outputs = ["".join(capfd.readouterr()), *(path.read_text() for path in tmp_path.glob("runs/verify/*/decision.*"))]
    assert len(outputs) == 3 and all("IDENTIFIED BY ***" in text and "tiger" not in text for text in outputs)


def test_a_go_names_the_runs_that_failed_or_were_left_out(tmp_path: Path) -> None:
    failed, left_out = compared(tmp_path, [10.2] + [9.5] * 9, ["9"] + [9.5] * 9).unrelated_failure_notes
    assert "the replica without the change did not pass 1 of 3 runs" in failed and "overloaded: 1" in left_out


@pytest.mark.parametrize(
    ("takeover", "share"), [(FailoverExpectation.REQUIRED, 0.4), (FailoverExpectation.FORBIDDEN, 1)]
)
def test_only_a_failover_has_fewer_patients(takeover: FailoverExpectation, share: float) -> None:
    scenario = replace(POWER, limits=replace(POWER.limits, takeover=takeover))
    assert (
        replicas.reduce_scenario_load_for_comparison(scenario, 1).pace.visits_per_second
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
    monkeypatch.setattr(replicas, "Lab", None)
    (tmp_path / "it").write_text(text)
    (tmp_path / "change.yml").write_text(f"\ufeff{key}: it\nback: none")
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
        (
            "failed",
            {"cmd": "vxdg list", "rc": 2, "msg": "Error executing command."},
            "the replica's servers lack the program `vxdg`",
        ),
        ("skipped", {}, ""),
    ],
)
def test_a_failed_task_shows_the_servers_error(event: str, result: dict, expected_text: str) -> None:
    assert ansible_task_error_message({"event": f"runner_on_{event}", "event_data": {"res": result}}) == expected_text


def test_a_change_is_made_at_a_low_priority_and_nothing_else_is() -> None:
    usual, seen = os.nice(0), []
    run_at_low_priority(lambda: seen.append(int(subprocess.check_output(["nice"]))))
    assert seen == [min(usual + NICENESS, 19)] and os.nice(0) == usual


def test_a_slow_third_series_does_not_clear_a_later_rehearsal(tmp_path: Path) -> None:
    assert compared(tmp_path, [5], [5] * 3 + [7] * 9, [5] + [7] * 9).decision == "CANNOT TELL"


def test_data_that_are_lost_only_after_the_rollback_are_a_no_go(tmp_path: Path) -> None:
    report = compared(tmp_path, [5], [5], [LOST])
    report.applied = report.taken_back = make_run(1)
    assert report.reasons_to_reject_change == ["lost-operations: 13 lost [without it again: 3.1-one-node: power-loss]"]


def test_other_labs_are_named_and_a_kept_replica_is_removed(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(verification, "connect", print)
    monkeypatch.setattr(verification, "list_running_labs", lambda client: {"drills", "verified-after"})
    with patch.object(verification, "Lab") as lab:
        verification.prepare_machine(compared(tmp_path, [5], [5]), (said := list[str]()).append)
    assert [call.args[0].name for call in lab.call_args_list] == ["verified-after"]
    assert "removing verified-after" in said[0] and "the lab drills is running too" in said[1]


def test_a_missed_limit_is_still_a_no_go_if_the_machine_slows_down_a_little(tmp_path: Path) -> None:
    report = compared(tmp_path, [7.2, 8.9], [13.1, 13.5], [9.98, "10.6", "10.7", 9.5])
    assert report.reasons_to_reject_change[0].startswith("the outage is longer")


WORKER = """
import json, os, sys
name = json.loads(input())["name"]
def note(event): print(event, name, file=open(os.environ["EVENTS"], "a"), flush=True)
note("up")
print('{"cue": true}', flush=True)
input()
print('{"ready": true}', flush=True)
sys.stdin.read()
note("down")
"""


def test_two_versions_never_run_at_the_same_time(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    (worker := tmp_path / "worker.py").write_text(WORKER)
    monkeypatch.setenv("EVENTS", str(events := tmp_path / "events"))
    monkeypatch.setattr("lab.verify.against.checkouts.PERFORMER", str(worker))
    monkeypatch.setattr(versions, "prepare_machine", print)
    monkeypatch.setattr(verification, "measure", lambda run: make_run(5))
    settings, plan = make_settings("v"), BeforeAfterRehearsalPlan([POWER], 6)
    report = ChangeVerificationReport(PlannedProductionChange(), settings, plan, tmp_path)
    versions.compare_site_versions(report, settings, print)
    expected = [f"{event} v-{side}" for side in ("before", "after", "before") for event in ("up", "down")]
    assert events.read_text().splitlines() == expected and report.compared[0].outages.conclusion == "same"

"""Blame for a failed run, the report's first line, and the number of runs."""

import os
import subprocess
from dataclasses import replace
from itertools import islice
from pathlib import Path
from unittest.mock import patch

import pytest

from lab.cli import main
from lab.cli.output import repeat_first_line_if_scrolled_away
from lab.cli.progress import progress
from lab.core.errors import BadInput
from lab.core.settings import PROJECT, make_settings
from lab.core.wait import wait_until
from lab.plan.limits import FailoverExpectation
from lab.rehearsal.suites.session import first_rehearsal_of_procedure
from lab.results.store import stored_runs
from lab.site.loader import read_site
from lab.verify.against import checkouts, versions
from lab.verify.against.git import run_git
from lab.verify.answer.page import write_decision_html
from lab.verify.answer.report import ChangeVerificationReport
from lab.verify.answer.text_report import format_report_for_terminal
from lab.verify.answer.wording import list_reasons
from lab.verify.change.planned import PlannedProductionChange
from lab.verify.change.sql import read_change_script
from lab.verify.comparison.rule import Series
from lab.verify.comparison.trial_runs import APPLYING, ROLLING_BACK, Modification
from lab.verify.findings import Finding
from lab.verify.replica import trial_replica as replicas
from lab.verify.replica.ansible_events import ansible_task_error_message
from lab.verify.replica.trial_replica import NICENESS, run_at_low_priority
from lab.verify.selection.programme import RehearsalPlan
from lab.verify.snapshots.leftovers import ReplicaSnapshot
from lab.verify.snapshots.whole_servers import WholeReplica
from lab.verify.steps import build
from lab.verify.steps import series as steps
from tests.unit.verify.test_comparison import POWER, SERVED, decide, make_run, parse
from tests.unit.verify.test_latency import measured

pytestmark = pytest.mark.slow
PASSING = "5 | 5 | 5"


@pytest.mark.parametrize(
    ("served", "runs", "first"),
    [
        ("122 122", "5 | 15 | 5", "CANNOT TELL  the replica has an outage without a fault"),
        ("122 122", PASSING, "CANNOT TELL  the replica has an outage without a fault"),
        ("122 122", "5 | lost", "NO-GO  13 lost"),
        ("122 0.1", PASSING, "GO  it may repair a failure"),
        ("122 0.1", "5/3 | 7/5 7/5", "NO-GO  the failed node is fenced later"),
    ],
)
def test_after_an_outage_without_a_fault_no_time_decides(served: str, runs: str, first: str, capsys) -> None:
    assert next(format_report_for_terminal(decide(parse(runs), parse(served)))).startswith(first)
    assert capsys.readouterr().out.splitlines()[1].startswith("warning: the replica has an outage without a fault")


@pytest.mark.parametrize("run", ["74*", "0*"])
def test_an_overloaded_baseline_ends_the_trial_at_once(replica, run: str) -> None:
    replica.serve_without_fault = lambda _scenario: make_run(run)
    report = replica.verify()
    assert report.decision.answer == "CANNOT TELL"
    assert "stop other work" in list_reasons(report)[-1]
    assert replica.events == ["build"]


@pytest.mark.parametrize(("cores", "decision"), [(0.7, "CANNOT TELL"), (1.8, "NO-GO"), (None, "CANNOT TELL")])
def test_an_overload_counts_only_if_the_change_causes_it(cores: float, decision: str) -> None:
    loaded = replace(SERVED, replica_cores=cores, overloaded=True, cpu_pressure=0.9)
    served = iter([replace(SERVED, replica_cores=0.6), loaded, loaded])
    assert decide(parse("5/3 | 15/13* 15/13* | 5"), served).decision.answer == decision


@pytest.mark.parametrize("step", [APPLYING, ROLLING_BACK])
@pytest.mark.parametrize(
    ("run", "decision"), [("15.2", "NO-GO"), ("15.2*", "CANNOT TELL"), ("4*", "GO"), ("9", "GO"), ("lost*", "NO-GO")]
)
def test_one_run_decides_while_the_change_is_made(step: str, run: str, decision: str) -> None:
    report = decide(parse(PASSING))
    report.runs.modifications = {
        name: Modification(make_run(run if name == step else "1")) for name in (APPLYING, ROLLING_BACK)
    }
    assert report.decision.answer == decision


def test_a_change_that_loses_data_and_then_fails_is_a_no_go() -> None:
    report = decide(parse(PASSING))
    report.runs.modifications[APPLYING] = Modification(make_run("lost"), has_failed=True)
    report.results[APPLYING] = [Finding.refusal("ORA-00942")]
    assert list_reasons(report) == ["13 lost [applying it]", "ORA-00942"]


@pytest.mark.parametrize(("step", "series"), [(0, "after"), (1, "before"), (1, "after"), (2, "after")])
def test_a_skipped_step_prevents_a_go(step: int, series: Series) -> None:
    report = decide(parse(PASSING))
    report.runs.measured_steps[step].series[series].clear()
    assert next(format_report_for_terminal(report)).startswith("CANNOT TELL  a measurement is missing")


def test_the_first_line_of_a_go_has_every_caveat_in_a_few_words(tmp_path: Path) -> None:
    served = measured(tmp_path, 0.08)
    report = decide(parse(PASSING), iter([*served.before, *served.after]))
    report.results["looking"] = [
        Finding.not_tried("no operation uses it"),
        Finding.not_tried("a long explanation", "a task failed"),
        Finding.caveat("ALLERGIES loses all its rows", "it removes rows"),
    ]
    first, *advice = islice(format_report_for_terminal(report), 3)
    assert first == "GO  a task failed; it removes rows; `charge` is slower"
    assert "loses all its rows" in advice[0]
    assert "30 ms before" in advice[1]


def test_the_page_shows_the_changes_text_without_passwords(tmp_path: Path) -> None:
    (sql := tmp_path / "a.sql").write_text('ALTER USER a IDENTIFIED BY "a tiger";\nDELETE FROM t WHERE n < 3;')
    sql.write_text(sql.read_text() + "\nUPDATE patients SET name = 'tiger';")
    (playbook := tmp_path / "a.yml").write_text("- hosts: all\n  vars:\n    db_password: tiger\n")
    served = measured(tmp_path)
    report = decide(parse(PASSING), iter([*served.before, *served.after]), folder=tmp_path)
    report.change = PlannedProductionChange(sql=read_change_script(sql, read_site(None)), playbook=playbook)
    page = write_decision_html(report, "").read_text()
    assert "WHERE n &lt; 3" in page
    assert "hosts: all" in page
    assert "95 % interval" in page
    assert "tiger" not in page


def test_the_first_line_and_the_table_show_the_same_figures() -> None:
    first, _empty, _head, row, *_rest = format_report_for_terminal(decide(parse("4.6 | 15.2 13.6 | | 5")))
    assert "4.6 s before, 14.4 s after" in first
    assert row.split()[2:6] == ["4.6", "s", "14.4", "s"]


def test_a_longer_outage_is_shown_before_its_control(capsys) -> None:
    decide(parse("5 | 8 8 | | 5"))
    assert "warning: the outage is longer" in capsys.readouterr().out.partition("== control")[0]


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
    assert len(outputs) == 3
    assert all("IDENTIFIED BY ***" in text and "tiger" not in text for text in outputs)


@pytest.mark.parametrize(
    ("takeover", "share"), [(FailoverExpectation.REQUIRED, 0.4), (FailoverExpectation.FORBIDDEN, 1)]
)
def test_only_a_failover_has_fewer_patients(takeover: FailoverExpectation, share: float) -> None:
    scenario = replace(POWER, limits=replace(POWER.limits, takeover=takeover))
    assert replicas.reduce_load(scenario, 1).pace.visits_per_second == share * POWER.pace.visits_per_second


def test_the_page_is_in_the_readers_language(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("LAB_LANG", "zh")
    page = write_decision_html(decide(parse("5/3 | 6/4 6/4"), folder=tmp_path), "市一院").read_text()
    assert all(words in page for words in ("市一院", "加一列 &lt;b&gt;", "不可实施", "隔离变晚", "未验证", "回退方法"))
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
    monkeypatch.setattr(replicas, "replicas", None)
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
    assert seen == [min(usual + NICENESS, 19)]
    assert os.nice(0) == usual


def test_other_labs_are_named_and_a_kept_replica_is_removed(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(build, "connect", print)
    monkeypatch.setattr(build, "list_running_labs", lambda client: {"drills", "verified-after"})
    with patch("lab.provision.replicas.down") as down:
        build.prepare_machine(decide(parse(PASSING)), (said := list[str]()).append)
    assert [call.args[0].settings.name for call in down.call_args_list] == ["verified-after"]
    assert "removing verified-after" in said[0]
    assert "the lab drills is running too" in said[1]


WORKER = """
import json, os, sys
name = json.loads(input())["name"]
def note(event): print(event, name, file=open(os.environ["EVENTS"], "a"), flush=True)
note("up")
print('{"ready": true}', flush=True)
sys.stdin.read()
note("down")
"""


@pytest.mark.parametrize("project", ["", '[project]\nversion = "2.4.0"'])
def test_a_commit_before_release_2_5_is_refused_by_name(tmp_path: Path, monkeypatch, project: str) -> None:
    (tmp_path / "pyproject.toml").write_text(project)
    for words in ("init", "add .", "-c user.name=a -c user.email=a@example.org commit -m old", "tag first"):
        run_git(tmp_path, *words.split())
    monkeypatch.setattr(checkouts, "PROJECT", tmp_path)
    with pytest.raises(BadInput, match=r"first is older than release 2\.5\.0"):
        checkouts.temporary_lab_at_commit(make_settings("v"), "first").__enter__()


def test_two_versions_never_run_at_the_same_time(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    (worker := tmp_path / "worker.py").write_text(WORKER)
    monkeypatch.setenv("EVENTS", str(events := tmp_path / "events"))
    monkeypatch.setattr("lab.verify.against.checkouts.PERFORMER", str(worker))
    runs = parse("8 | 5 5 | 8")
    same = WholeReplica(ReplicaSnapshot({}, {}), {}, {})
    monkeypatch.setattr(versions, "read_whole_replica", lambda _replica: same)
    monkeypatch.setattr(versions, "prepare_machine", print)
    monkeypatch.setattr(versions.SiteReplica, "site", read_site(None))  # no replica is built, so none has secrets
    monkeypatch.setattr(steps, "measure", lambda run: SERVED if run.args[2] is report.runs.latency else next(runs))
    settings, plan = make_settings("v"), RehearsalPlan([first_rehearsal_of_procedure("3.1-one-node")])
    report = ChangeVerificationReport(PlannedProductionChange(), settings, plan, tmp_path)
    versions.compare_versions(report, PROJECT, settings, [], print)
    assert events.read_text().splitlines() == ["up v-after", "down v-after"] * 4
    assert report.decision.answer == "NO-GO"

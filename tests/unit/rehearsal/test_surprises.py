"""A suite goes on after the engine's surprises, and names them all. The verdicts are those of a recorded run."""

import json
import subprocess
from dataclasses import replace
from pathlib import Path
from types import SimpleNamespace

import pytest

from lab.cli import main
from lab.core.errors import StepFailed
from lab.core.settings import PROJECT, LabSettings, make_state_folder
from lab.provision import replicas
from lab.provision.hospital import SiteReplica
from lab.provision.replicas import LabStartReport
from lab.rehearsal.runner import RunResult
from lab.results.checkers.judge import compute_run_verdict
from lab.results.report.table import failure_reasons
from lab.results.run_data import RunData
from lab.results.verdict import Outcome
from tests.stored_values import with_metadata
from tests.unit.rehearsal.test_suites import apart  # noqa: F401
from tests.unit.results.checkers.recorded import recorded
from tests.unit.results.checkers.test_whole_state import fact

pytestmark = pytest.mark.thorough
MISSING = "DBA_ROLES: ORA-00942: table or view does not exist"


def surprised_run() -> RunData:
    run, control = recorded("takeover"), {"noise": ["PARAMETER drifting"], "problems": []}
    return with_metadata(run, failed_queries={"as-before": [MISSING]}, control=control)


@pytest.fixture
def suite(monkeypatch: pytest.MonkeyPatch, tmp_path: Path) -> SimpleNamespace:
    run = surprised_run()
    state = SimpleNamespace(done=[], verdict=compute_run_verdict(run), standby_error=None)

    def rehearse(hospital, scenario, *_) -> RunResult:
        state.done.append(scenario.procedure)
        if scenario.standby and state.standby_error:
            hospital.replica.settings = replace(hospital.replica.settings, standby=True)
            raise state.standby_error
        return RunResult(tmp_path, state.verdict, tmp_path / "report.html", None, run.run)

    monkeypatch.setattr("lab.rehearsal.suites.suite.rehearse", rehearse)
    monkeypatch.setattr("lab.rehearsal.suites.causes.read_image_digest", lambda *_: "present")
    monkeypatch.setattr(SiteReplica, "client", None)
    monkeypatch.setattr(replicas, "up", lambda *_, **__: None)
    monkeypatch.setattr(replicas, "reset", lambda *_, **__: state.done.append("reset") or LabStartReport([], {}))
    monkeypatch.setattr(SiteReplica, "find_active_node", lambda _: "dbserver-a")
    return state


@pytest.mark.parametrize(
    ("step", "image", "tried"),
    [
        ("standby create", "present", "3.1.2-appservers 3.2.1-nightly-copy"),
        ("standby switchover", "present", "3.1.2-appservers 3.2.1-nightly-copy"),
        ("standby reinstate", "present", "3.1.2-appservers 3.2.1-nightly-copy dr-switchover"),
        ("export", "present", "3.1.2-appservers dr-switchover dr-failover"),
        ("export", "older", "3.1.2-appservers 3.2.1-nightly-copy dr-switchover dr-failover"),
    ],
)
def test_one_suite_names_three_surprises_without_a_reset(suite, tmp_path, step: str, image: str, tried: str) -> None:
    make_state_folder(LabSettings().state)
    (LabSettings().state / "doctor.json").write_text(json.dumps({"image": image, "failed": {step: "ORA-00439"}}))
    assert main(["rehearse", "-k", "daily and (kill-ce00 or nightly-copy or dr-)"]) == 2
    summary = (tmp_path / "runs" / "summary.txt").read_text()
    assert suite.done == tried.split()
    assert summary.count("not tried") == 4 - len(suite.done)
    assert summary.count(MISSING) == summary.count("drifting") == 1
    assert ("ORA-00439" in summary) == (image == "present")


def test_a_backup_that_failed_in_the_doctor_stops_only_the_rehearsals_that_take_one(suite, capsys) -> None:
    make_state_folder(LabSettings().state)
    report = {"image": "present", "failed": {"backup": "ORA-01940"}}
    (LabSettings().state / "doctor.json").write_text(json.dumps(report))
    assert main(["rehearse", "-k", "daily and (nightly-copy or escalation or (power-loss and active))"]) == 2
    output = capsys.readouterr().out
    assert suite.done == ["3.2.1-nightly-copy"]
    assert "not tried" in output
    assert "ORA-01940" in output


def test_a_standby_that_cannot_be_added_is_tried_once(suite, capsys) -> None:
    suite.standby_error = StepFailed("ORA-00439")
    assert main(["rehearse", "-k", "daily and dr-"]) == 2
    output = capsys.readouterr().out
    assert suite.done == ["dr-switchover"]
    assert output.count("not tried") == 2
    assert "ORA-00439" in output


def test_a_missing_view_hides_no_difference(suite, capsys) -> None:
    assert suite.verdict.finding_of_checker("as-before").verdict is Outcome.UNKNOWN
    assert MISSING in str(failure_reasons(suite.verdict))
    suite.verdict = compute_run_verdict(fact("dbserver-a", "time zone", "+0000")(surprised_run()))
    assert main(["rehearse", "-k", "daily and dr-"]) == 1
    assert "reset" in suite.done
    assert "time zone" in capsys.readouterr().out.partition("\nConfiguration\n")[2].partition("own SQL")[0]


@pytest.mark.parametrize(("doctor", "rehearse"), [(0, 0), (0, 2), (1, 0), (3, 0)])
def test_make_goes_on_whenever_the_database_opens(tmp_path: Path, doctor: int, rehearse: int) -> None:
    script = f'#!/bin/sh\necho "$@"; case $1 in doctor) exit {doctor};; rehearse) exit {rehearse};; esac\n'
    (tmp_path / "lab").write_text(script)
    (tmp_path / "lab").chmod(0o700)
    command = ["make", "-s", "rehearse-oracle", f"BIN={tmp_path}", "READY="]
    result = subprocess.run(command, cwd=PROJECT, capture_output=True, text=True)
    assert ("rehearse " in result.stdout) == (doctor != 1)
    assert bool(result.returncode) == bool(doctor or rehearse)
    assert "--bug-report" in result.stdout

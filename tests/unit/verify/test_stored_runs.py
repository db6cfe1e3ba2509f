"""The whole of `lab verify`, on a replica that answers with variants of a recorded run."""

import json
import re
from collections.abc import Callable
from dataclasses import replace
from pathlib import Path
from typing import Any
from unittest.mock import MagicMock

import pytest

from lab.cli import main
from lab.rehearsal.run.scenario import Scenario
from lab.rehearsal.runner import RunResult
from lab.results.checkers.judge import compute_run_verdict
from lab.results.run_data import load_run_data
from lab.results.verdict import Finding, Outcome
from lab.site.loader import read_site
from lab.verify.comparison import measurement
from lab.verify.comparison.trial_runs import APPLYING, ROLLING_BACK
from lab.verify.replica import trial_replica as replicas
from lab.verify.snapshots.leftovers import ReplicaSnapshot
from tests.unit.results.checkers.recorded import unpack
from tests.unit.verify.fake_replica import replace_everywhere
from tests.unit.verify.test_foreign_keys import BARE
from tests.unit.verify.test_latency import stored

pytestmark = pytest.mark.thorough
DENIED = "ORA-01045: user HIS lacks CREATE SESSION privilege; logon denied"


def store_run(folder: Path, *, problem: str = "", unhealthy: str = "", begun: bool = True) -> RunResult:
    """Store and check the recorded run. It may break off with `problem`, even before its clients have `begun`."""
    unpack("takeover", folder)
    run, timeline = (json.loads((folder / name).read_text()) for name in ("run.json", "timeline.json"))
    timeline[0]["detail"] |= {"healthy": not unhealthy, "reasons": [unhealthy] if unhealthy else []}
    (folder / "run.json").write_text(json.dumps(run | {"problem": problem}))
    (folder / "timeline.json").write_text(json.dumps(timeline if begun else timeline[:1]))
    if not begun:
        (folder / "history.jsonl").write_text("")
    return RunResult(folder, compute_run_verdict(replace(load_run_data(folder), altered=())), folder)


@pytest.fixture
def verify(tmp_path: Path, monkeypatch: pytest.MonkeyPatch, capfd) -> Callable[..., tuple[int, str]]:
    """Return a function that runs the command. Its argument chooses the run, from the side and the scenario."""
    monkeypatch.setenv("LAB_RUNS", str(tmp_path / "runs"))
    monkeypatch.setenv("LAB_STATE", str(tmp_path / "state"))
    hospital = MagicMock(site=read_site(None))
    hospital.read_schema_load.return_value.left_out = []
    monkeypatch.setattr(replicas, "replicas", MagicMock())
    monkeypatch.setattr(replicas.TrialReplica, "database", hospital)
    for name in ("client", "topology", "container", "exec", "secrets", "status", "find_active_node"):
        monkeypatch.setattr(replicas.TrialReplica, name, MagicMock())
    monkeypatch.setattr(replicas, "move_database", MagicMock())
    replace_everywhere(monkeypatch, connect=MagicMock())
    monkeypatch.setattr(measurement, "is_machine_busy", lambda lab_name: False)
    replace_everywhere(monkeypatch, snapshot_replica=lambda *others: ReplicaSnapshot({}, {}))
    replace_everywhere(monkeypatch, read_schema=lambda lab: {})
    replace_everywhere(monkeypatch, connect_as_schema_owner=MagicMock(), open_session=MagicMock())
    monkeypatch.setattr("lab.results.run_data.RunData.cpu_pressure", 0.3)
    replace_everywhere(monkeypatch, query_foreign_keys=lambda lab: set())
    (tmp_path / "it.sql").write_text("COMMIT;")
    (tmp_path / "change.yml").write_text("{sql: it.sql, back: {sql: it.sql}}")
    without_fault = stored(tmp_path / "served", 0.03)

    def run_command(choose: Callable[[str, Scenario], RunResult], *, fallbacks: bool = False) -> tuple[int, str]:
        def run(lab: object, scenario: Any, *others: object) -> RunResult:
            chosen = choose(scenario.runs.name.replace("control", "before"), scenario)
            if scenario.trigger != measurement.WITHOUT_FAULT or chosen.verdict.finding_of_checker("completed"):
                return chosen
            return replace(without_fault, verdict=replace(without_fault.verdict, findings=chosen.verdict.findings))

        monkeypatch.setattr(replicas, "rehearse", run)
        options = ["--trigger", "power-loss"] + ([] if fallbacks else ["--rehearse", "3.1-one-node"])
        return main(["verify", str(tmp_path / "change.yml"), *options]), capfd.readouterr().out

    return run_command


@pytest.mark.parametrize("states", ["early late", "early early", "late late", "green early", "early green"])
def test_runs_that_broke_off_decide_nothing(verify, tmp_path: Path, states: str) -> None:
    runs = {
        side: store_run(tmp_path / state, problem="" if state == "green" else "Waited 120 s", begun=state != "early")
        for side, state in zip(("before", "after"), states.split(), strict=True)
    }
    status, answer = verify(lambda side, scenario: runs[side])
    assert status == 2, answer
    assert answer.startswith("CANNOT TELL  Waited 120 s; so"), answer
    assert " 0.0 s" not in answer, answer


def test_a_denied_logon_comes_first_and_ends_the_comparison(verify, tmp_path: Path) -> None:
    problem = f"Waited 60 s for the final reads (last seen: DatabaseError: {DENIED})"
    runs = {"before": store_run(tmp_path / "green"), "after": store_run(tmp_path / "red", problem=problem)}
    status, answer = verify(lambda side, scenario: runs[side])
    assert status == 1, answer
    assert answer.startswith(f"NO-GO  {DENIED} [applying it]\n"), answer
    assert re.search("serving without a fault; 3.1-one-node: power-loss, active; .*rolling it back", answer)


@pytest.mark.parametrize(
    ("repairs", "first"),
    [
        (True, "GO  it may repair a failure"),
        (False, "CANNOT TELL  fencing is off"),
    ],
)
def test_an_unhealthy_baseline_is_a_go_only_if_repaired(verify, tmp_path: Path, repairs: bool, first: str) -> None:
    green, red = store_run(tmp_path / "green"), store_run(tmp_path / "red", unhealthy="fencing is off")
    not_begun = store_run(tmp_path / "early", unhealthy="fencing is off", problem="No steady state", begun=False)

    def choose(side: str, scenario: Scenario) -> RunResult:
        if repairs and side == "after" and scenario.trigger not in (APPLYING, ROLLING_BACK):
            return green
        return red if scenario.may_start_unhealthy else not_begun

    answer = verify(choose)[1]
    assert answer.startswith(first), answer


@pytest.mark.parametrize("step", [APPLYING, ROLLING_BACK])
def test_data_that_are_lost_while_the_replica_is_changed_are_a_no_go(verify, tmp_path: Path, step: str) -> None:
    green, lost = store_run(tmp_path / "green"), Finding("lost-operations", Outcome.FAIL, "13 lost")
    red = replace(green, verdict=replace(green.verdict, verdict=Outcome.FAIL, findings=(lost,)))
    answer = verify(lambda side, scenario: red if scenario.trigger == step else green)[1]
    assert answer.startswith(f"NO-GO  13 lost (lost-operations) [{step}]"), answer


def test_without_a_way_back_all_is_rehearsed_and_nothing_is_rolled_back(verify, tmp_path: Path, monkeypatch) -> None:
    (tmp_path / "change.yml").write_text("{sql: it.sql, back: none}")
    run = store_run(tmp_path / "green")
    events = []
    build = replicas.TrialReplica.build

    def note_build(replica: replicas.TrialReplica) -> None:
        events.append("build")
        build(replica)

    def note_run(side: str, scenario: Scenario) -> RunResult:
        events.append(f"{scenario.runs.name}: {scenario.trigger}")
        return run

    monkeypatch.setattr(replicas.TrialReplica, "build", note_build)
    replace_everywhere(monkeypatch, query_foreign_keys=MagicMock(side_effect=[set(), {BARE}] * 2))
    replace_everywhere(monkeypatch, apply_change=MagicMock())
    status, answer = verify(note_run, fallbacks=True)
    assert status == 0, answer
    assert re.match("GO  the change has no way back; .*\nnote: .*EMPLOYEES_GRADE_FK", answer), answer
    assert events[:4] == ["build", "after: power-loss", "after: power-loss", "build"]
    assert events[-2:] == ["after: serving without a fault", "after: power-loss"]
    assert ROLLING_BACK not in answer


def test_a_harm_comes_before_the_checkers_name_and_without_its_statistics() -> None:
    finding = Finding("copy-contents", Outcome.FAIL, "3 comparisons", details=("invoices: 9 rows differ",))
    assert measurement.describe_harm(finding) == "invoices: 9 rows differ (copy-contents)"


def test_the_answer_names_a_difference_of_the_standin(verify, tmp_path: Path) -> None:
    (tmp_path / "it.sql").write_text("SELECT ROWID FROM patients;")
    run = store_run(tmp_path / "green")
    assert "it.sql uses ROWID" in verify(lambda side, scenario: run)[1]

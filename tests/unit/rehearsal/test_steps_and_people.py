"""The playbook's events become steps on the timeline, and people answer what is asked of them."""

import json
import re
import sys
from datetime import UTC, datetime
from pathlib import Path
from typing import Any

import ansible_runner
import pytest

from lab.core.settings import ANSIBLE, PROJECT
from lab.core.wait import wait_until
from lab.plan.catalogue import read_emergency_plan
from lab.rehearsal.run.people import ManualStepResponder
from lab.rehearsal.run.record import RunRecord
from lab.rehearsal.run.runbook import PlaybookStepRecorder
from lab.results.metadata import RunMetadata
from lab.results.store import RunFolderWriter
from lab.results.timeline import Kind, select_entries


def event(kind: str, **data: Any) -> dict[str, Any]:
    return {"event": kind, "created": datetime.now(UTC).isoformat(), "event_data": data}


@pytest.fixture
def watch(tmp_path: Path) -> PlaybookStepRecorder:
    record = RunRecord(RunFolderWriter(tmp_path, RunMetadata()), lambda text: None)
    people = ManualStepResponder(tmp_path / "desk", lambda asked: "done")
    return PlaybookStepRecorder(record, read_emergency_plan().procedure("3.1-one-node"), people)


def play(watch: PlaybookStepRecorder, name: str) -> None:
    watch(event("playbook_on_play_start", play=name))
    watch(event("playbook_on_task_start", task_action="ansible.builtin.command"))


def steps(watch: PlaybookStepRecorder) -> dict[str, str]:
    return {mark.clause: mark.detail.status for mark in select_entries(watch.record.folder.timeline, Kind.STEP)}


def test_an_unreachable_server_for_the_proof_does_not_fail_the_step(watch: PlaybookStepRecorder) -> None:
    figures = {"tables": 0, "rows_exported": 0, "rows_restored": 0, "checksums_equal": None, "not_proved": "down"}
    play(watch, "3.1-one-A take a logical backup")
    watch(event("runner_on_unreachable"))
    watch(event("runner_on_ok", res={"ansible_facts": {"logical_backup_figures": figures}}))
    watch(event("playbook_on_stats"))
    assert steps(watch) == {"3.1-one-A": "ok"}


def test_each_play_is_a_step_with_its_figures(watch: PlaybookStepRecorder) -> None:
    figures = {"tables": 2, "rows_exported": 5, "rows_restored": 5, "checksums_equal": True}
    play(watch, "3.1-one-A take a logical backup")
    watch(event("runner_on_ok", res={"ansible_facts": {"logical_backup_figures": figures}}))
    play(watch, "3.1-one-B stop the application servers")
    watch(event("runner_on_ok"))
    play(watch, "3.1-one-C power off the failed server")
    watch(event("runner_on_skipped"))
    watch(event("playbook_on_stats"))
    assert steps(watch) == {"3.1-one-A": "ok", "3.1-one-B": "ok", "3.1-one-C": "skipped"}
    assert watch.record.folder.timeline[0].detail.to_json()["backup"] == figures


def test_a_play_that_was_not_asked_for_is_no_step(watch: PlaybookStepRecorder) -> None:
    watch(event("playbook_on_play_start", play="3.1-one-G restart the application servers"))
    watch(event("playbook_on_task_start", task_action="ansible.builtin.validate_argument_spec"))
    watch(event("runner_on_ok"))
    play(watch, "3.1-one-H verify that both nodes are in service")
    watch(event("runner_on_ok"))
    watch.close()
    assert steps(watch) == {"3.1-one-H": "ok"}


@pytest.mark.slow
def test_the_batches_of_a_rolling_play_are_one_step(watch, tmp_path):
    rolling = {"name": "3.1-one-G restart", "hosts": "all", "gather_facts": False, "tasks": [{"debug": None}]}
    ansible_runner.run(
        private_data_dir=str(tmp_path),
        playbook=[rolling | {"serial": 1}, rolling | {"name": "3.1-one-H verify"}, rolling],
        inventory="one\ntwo\nthree",
        envvars={"PATH": str(Path(sys.executable).parent)},
        event_handler=watch,
        quiet=True,
    )
    clauses = [mark.clause for mark in select_entries(watch.record.folder.timeline, Kind.STEP)]
    assert clauses == ["3.1-one-G", "3.1-one-H", "3.1-one-G"]


def test_a_failed_task_makes_its_step_fail(watch: PlaybookStepRecorder) -> None:
    play(watch, "3.1-one-C power off the failed server")
    watch(event("runner_on_failed", res={"msg": "no"}))
    watch.close()
    assert steps(watch) == {"3.1-one-C": "failed"}


def planned(watch: PlaybookStepRecorder, word: str, host: str) -> None:
    watch(event("runner_on_ok", host=host, res={"ansible_facts": {"lab_planned_stop": word}}))


def test_a_planned_stop_lasts_until_every_server_that_stopped_serves_again(watch: PlaybookStepRecorder) -> None:
    for server in ("appserver-1", "appserver-2"):
        planned(watch, "begin", server)
    planned(watch, "end", "appserver-1")
    (mark,) = watch.record.folder.timeline
    assert mark.kind == "planned_stop"
    assert mark.until is None
    planned(watch, "end", "appserver-2")
    (mark,) = watch.record.folder.timeline
    assert mark.as_kind(Kind.PLANNED_STOP).detail.servers == ["appserver-1", "appserver-2"]
    assert mark.until is not None
    assert mark.until >= mark.time


def test_a_planned_stop_ends_with_the_playbook_at_the_latest(watch: PlaybookStepRecorder) -> None:
    planned(watch, "begin", "appserver-1")
    watch.close()
    (mark,) = watch.record.folder.timeline
    assert mark.until is not None


def _ask(people: ManualStepResponder) -> dict[str, Any]:
    asked = {"clause": "3.1-one-E", "who": "vendor-engineer", "what": "repair dbserver-a"}
    (people.desk / "3.1-one-E.ask.json").write_text(json.dumps(asked))
    done = people.desk / "3.1-one-E.done.json"
    wait_until(done.exists, 60, "an answer")
    answer: dict[str, Any] = json.loads(done.read_text())
    return answer


def test_a_simulated_operator_performs_and_confirms_a_step(tmp_path: Path) -> None:
    with ManualStepResponder(tmp_path, lambda asked: f"did {asked['what']}") as people:
        answer = _ask(people)
    assert answer == {"status": "ok", "said": "did repair dbserver-a", "answered_by": "simulated vendor-engineer"}


def test_a_simulated_operator_reports_a_failed_step(tmp_path: Path) -> None:
    def work(asked: dict[str, Any]) -> str:
        raise RuntimeError("no spare part")

    with ManualStepResponder(tmp_path, work) as people:
        assert _ask(people)["status"] == "failed"


def test_rehearsal_performs_the_manual_steps_of_a_playbook() -> None:
    asked = {
        clause
        for path in (ANSIBLE / "procedures").glob("*.yml")
        for clause in re.findall(r"human_step_clause: (\S+)", path.read_text())
    }
    # the plan itself says it
    asked -= {clause.id for clause in read_emergency_plan().clauses.values() if clause.person}
    places = ("lab/rehearsal", "lab/sample", "tests/rehearsals")
    sources = "".join(path.read_text() for place in places for path in (PROJECT / place).rglob("*.py"))
    assert asked
    assert [clause for clause in sorted(asked) if f'"{clause}": ' not in sources] == []


def test_the_log_tells_skipped_steps_from_performed_ones(watch: PlaybookStepRecorder) -> None:
    log: list[str] = []
    watch.record.say = log.append
    for letter, result in {"A": "ok", "B": "skipped", "C": "failed"}.items():
        play(watch, f"3.1-one-{letter} do it")
        watch(event("runner_on_skipped"))
        watch(event(f"runner_on_{result}"))
        watch(event(f"runner_on_{result}"))
    watch.close()
    assert log == ["step 3.1-one-A do it", "skipped 3.1-one-B: none of its tasks ran", "step 3.1-one-C do it"]


def test_the_end_of_a_runbook_is_recorded_after_a_play_that_is_no_step(watch: PlaybookStepRecorder) -> None:
    play(watch, "Open the main system again")
    watch(event("playbook_on_stats"))
    assert [entry.kind for entry in watch.record.folder.timeline] == ["runbook_end"]

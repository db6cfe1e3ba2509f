"""What applying a change and rolling it back report, with Ansible and the database replaced."""

from contextlib import nullcontext
from pathlib import Path
from types import SimpleNamespace
from unittest.mock import MagicMock

import oracledb
import pytest

from lab.core.errors import StepFailed
from lab.core.settings import ANSIBLE, PROJECT, make_settings
from lab.core.topology import read_topology
from lab.replica.playbook import AnsibleTaskResult, PlaybookResult
from lab.schema.scripts.export_runner import ScriptResult
from lab.schema.scripts.left_out import LeftOut, SchemaLoad
from lab.site.loader import read_site
from lab.verify.change.planned import PlannedProductionChange
from lab.verify.change.sql import read_change_script
from lab.verify.findings import Finding
from lab.verify.replica.deployment import apply_change, install_emergency_release, roll_back
from tests.unit.verify.fake_replica import fail, replace_everywhere

VARIABLES = {"appservers": {"app_server_workers": 2}}


def event(kind: str, task: str, folder: Path = Path("/site"), **data: object) -> dict:
    where = {"task": task, "task_path": str(folder / task), "host": "dbserver-a"}
    return {"event": f"runner_on_{kind}", "event_data": where | data}


class Deployment:
    """Each playbook sends `events` and ends with `status`. Each statement is passed over if the lab never runs it."""

    def __init__(self, monkeypatch: pytest.MonkeyPatch, folder: Path) -> None:
        settings = make_settings("fake")
        self.folder, self.events, self.status, self.runs = folder, [event("ok", "Copy")], "successful", []
        self.replica = MagicMock(settings=settings, topology=read_topology(settings), site=read_site(None))
        self.replica.database.read_schema_load = SchemaLoad
        self.playbook, self.log = folder / "play.yml", folder / "play.log"
        self.playbook.write_text("- {hosts: all, tasks: []}")
        self.log.touch()
        monkeypatch.setattr("lab.provision.replicas.apply", self._run_playbook)
        replace_everywhere(
            monkeypatch,
            production_surroundings=lambda *_: nullcontext({"inventory": None}),
            inspect_playbook=lambda *_: ([], [], ""),
            connect_as_schema_owner=MagicMock(),
            open_session=MagicMock(),
            require_nothing_newly_invalid=lambda *_: nullcontext(),
            run_statements_strictly=self._run_statements,
            pack_code_for_ansible_role=lambda _role, code: SimpleNamespace(ansible_variables=lambda: {"code": code}),
        )

    def apply(self, **fields: object) -> list[Finding]:
        return apply_change(self.replica, PlannedProductionChange(**fields))

    def roll_back(self, **fields: object) -> list[Finding]:
        return roll_back(self.replica, PlannedProductionChange(**fields), {})

    def script(self, text: str):
        (path := self.folder / "a.sql").write_text(text)
        return read_change_script(path, self.replica.site)

    def _run_playbook(self, _replica, playbook, variables=None, on_event=lambda _event: None, **options):
        self.runs.append((playbook.name, variables, options.get("limit")))
        tasks = []
        for item in self.events:
            on_event(item)
            if name := item["event_data"].get("task"):
                tasks.append(AnsibleTaskResult("", name, "", item["event"].removeprefix("runner_on_"), 0, 0))
        return PlaybookResult(self.status, tuple(tasks), log=self.log)

    def _run_statements(self, _connection, statements) -> ScriptResult:
        passed_over = {item: item.reason_not_to_run for item in statements if item.reason_not_to_run}
        return ScriptResult([], passed_over, may_have_changed=len(passed_over) < len(statements))


@pytest.fixture
def deployment(monkeypatch: pytest.MonkeyPatch, tmp_path: Path) -> Deployment:
    return Deployment(monkeypatch, tmp_path)


@pytest.fixture(params=["forward", "back"])
def run_playbook(request: pytest.FixtureRequest, deployment: Deployment):
    if request.param == "back":
        return lambda: deployment.roll_back(back_playbook=deployment.playbook)
    return lambda: deployment.apply(playbook=deployment.playbook)


def test_a_playbook_whose_tasks_all_work_has_no_finding(deployment: Deployment, run_playbook) -> None:
    deployment.events += [event("skipped", "Copy"), event("skipped", "Ask a person", ANSIBLE)]
    deployment.events += [event("failed", "Look for a person", ANSIBLE, ignore_errors=True)]
    assert run_playbook() == []


def test_an_ignored_failure_needs_acceptance(deployment: Deployment, run_playbook) -> None:
    deployment.events.append(event("failed", "Patch", ignore_errors=True))
    assert [finding.name for finding in run_playbook()] == ["Patch"]


def test_the_tasks_and_plays_that_ran_nowhere_are_named(deployment: Deployment, run_playbook) -> None:
    play = {"event": "playbook_on_no_hosts_matched", "event_data": {"play": "Backup servers"}}
    deployment.events += [event("skipped", "Patch"), play]
    assert run_playbook() == [Finding.not_tried("a part of play.yml ran on no server: Backup servers; Patch")]


def test_a_playbook_that_only_gathers_facts_fails(deployment: Deployment, run_playbook) -> None:
    deployment.events = [event("ok", "Gathering Facts"), event("skipped", "Patch")]
    with pytest.raises(StepFailed, match="No task ran on any server"):
        run_playbook()


def test_an_oracle_error_fails_a_playbook_that_ansible_calls_successful(deployment: Deployment, run_playbook) -> None:
    deployment.events.append(event("ok", "Alter", res={"stdout": "ORA-02065: illegal option"}))
    with pytest.raises(StepFailed, match=r"ORA-02065: illegal option \(play.yml: Alter, dbserver-a\)"):
        run_playbook()


@pytest.mark.parametrize(("log", "error"), [("[ERROR]: no such role\n", "no such role"), ("", "play.yml aborted")])
def test_a_playbook_can_fail_without_a_failed_task(deployment: Deployment, run_playbook, log: str, error: str) -> None:
    deployment.status = "failed"
    deployment.log.write_text(log)
    with pytest.raises(StepFailed, match=error):
        run_playbook()


def test_sql_that_was_passed_over_needs_acceptance(deployment: Deployment) -> None:
    script = deployment.script("DELETE FROM wards;\nDROP USER reports;")
    assert [finding.name for finding in deployment.apply(sql=script)] == ["DROP USER REPORTS"]
    assert [finding.name for finding in deployment.roll_back(back_sql=script)] == ["DROP USER REPORTS"]


def test_a_lost_connection_fails_the_script(deployment: Deployment, monkeypatch) -> None:
    replace_everywhere(monkeypatch, run_statements_strictly=lambda *_: fail(oracledb.Error("DPY-4011: closed\nHelp")))
    with pytest.raises(StepFailed, match="DPY-4011: closed"):
        deployment.apply(sql=deployment.script("DELETE FROM wards;"))


def test_what_a_migration_tool_did_not_try_is_reported(deployment: Deployment, monkeypatch) -> None:
    forward, back = Finding.not_tried("a grant"), Finding.not_tried("a revoke")
    replace_everywhere(monkeypatch, apply_migration=lambda *_: [forward], roll_back_liquibase=lambda *_: [back])
    assert deployment.apply(migration=SimpleNamespace(changelog="log.xml")) == [forward]
    assert deployment.roll_back(migration=SimpleNamespace(changelog="log.xml")) == [back]
    assert deployment.roll_back(migration=SimpleNamespace(changelog="")) == []


def test_the_values_that_a_playbook_does_not_get_are_named(deployment: Deployment) -> None:
    project = SimpleNamespace(environment={}, describe_declined=lambda _names: ["group_vars/all was not read"])
    findings = deployment.apply(playbook=deployment.playbook, project=project)
    assert findings == [Finding.not_tried("group_vars/all was not read")]


def test_a_change_fails_if_it_may_break_what_the_replica_left_out(deployment: Deployment, monkeypatch) -> None:
    deployment.replica.database.read_schema_load = lambda: SchemaLoad([LeftOut("VIEW", "BEDS", "b.sql:1")])
    replace_everywhere(monkeypatch, read_names=lambda _: set(), find_hidden_effects=lambda *_: ["VIEW BEDS may break"])
    with pytest.raises(StepFailed, match="VIEW BEDS may break"):
        deployment.apply(sql=deployment.script("DROP TABLE wards;"))


def test_variables_are_set_and_then_set_back(deployment: Deployment) -> None:
    deployment.apply(variables=VARIABLES)
    deployment.roll_back(variables=VARIABLES)
    assert [call.kwargs["variables"] for call in deployment.replica.change_settings.call_args_list] == [VARIABLES, {}]
    assert deployment.runs == [("site.yml", None, "appservers")] * 2


def test_a_release_reaches_the_emergency_server_too_and_is_taken_back(deployment: Deployment, tmp_path: Path) -> None:
    deployment.apply(release=tmp_path)
    install_emergency_release(deployment.replica, PlannedProductionChange(release=tmp_path))
    deployment.roll_back(release=tmp_path)
    assert deployment.runs == [
        ("site.yml", {"code": tmp_path}, "appservers"),
        ("emergency_release.yml", {"code": tmp_path}, None),
        ("site.yml", {"code": PROJECT}, "appservers"),
    ]


def test_a_sites_own_release_reaches_the_emergency_server(deployment: Deployment, tmp_path: Path) -> None:
    deployment.replica.site = SimpleNamespace(ansible_variables_for_release=lambda code: {"code": code})
    install_emergency_release(deployment.replica, PlannedProductionChange(programs=tmp_path))
    assert deployment.runs == [("emergency_release.yml", {"code": tmp_path}, None)]


def test_the_second_sites_application_servers_get_the_variables_too(deployment: Deployment) -> None:
    deployment.replica.settings = SimpleNamespace(standby=True, variables={})
    deployment.apply(variables=VARIABLES)
    assert deployment.runs == [("site.yml", None, "appservers,standby_appservers")]


def test_a_failure_in_a_loop_shows_the_failed_item(deployment: Deployment) -> None:
    items = [{"stdout": "copied"}, {"failed": True, "stderr": "no space left"}]
    deployment.events.append(event("failed", "Copy all", res={"results": items, "msg": "One or more items failed"}))
    with pytest.raises(StepFailed, match=r"^no space left \("):
        deployment.apply(playbook=deployment.playbook)


def test_a_modules_error_that_failed_when_hides_needs_acceptance(deployment: Deployment) -> None:
    result = {"failed_when_result": False, "failed_when_suppressed_exception": "no such service"}
    deployment.events.append(event("ok", "Restart", res=result))
    assert [finding.name for finding in deployment.apply(playbook=deployment.playbook)] == ["Restart"]

"""What counts as a playbook's trace, and what the answer says about the parts that had no effect."""

from lab.core.settings import ANSIBLE
from lab.replica.playbook import inspect_playbook
from lab.verify.replica.ansible_events import list_ignored_failures
from lab.verify.replica.deployment import report_ignored_failures
from lab.verify.snapshots.trace import find_restarts


def test_a_restart_or_a_move_is_a_trace_and_a_start_on_demand_is_not() -> None:
    before = {"dbserver-a": {"cron.service": "1", "dbus.service": "2", "vip on dbserver-a": "30"}}
    after = {"dbserver-a": {"cron.service": "5", "dbus.service": "2", "vip on dbserver-b": "31", "new.service": "3"}}
    assert list(find_restarts(before, after)) == ["dbserver-a: cron.service", "dbserver-a: vip on dbserver-a"]


def test_only_a_task_that_failed_everywhere_is_named() -> None:
    def event(task: str, kind: str, **result: object) -> dict:
        return {"event": f"runner_on_{kind}", "event_data": {"task": task, "task_path": f"/{task}", "res": result}}

    events = [
        *(event("ignored", "failed") for _server in "ab"),
        event("never fails", "ok", rc=2, failed_when_result=False),
        event("in a loop", "ok", results=[{"rc": 2, "failed_when_result": False}]),
        event("asks each node", "ok", rc=7, failed_when_result=False),
        event("asks each node", "ok", rc=0, failed_when_result=False),
        event("one server", "failed"),
        event("one server", "ok"),
    ]
    assert [name for _path, name in list_ignored_failures(events)] == ["ignored", "never fails", "in a loop"]


def test_an_ignored_failure_needs_acceptance_unless_a_condition_asks_for_it(tmp_path) -> None:
    (playbook := tmp_path / "play.yml").write_text("""- hosts: dbservers
  tasks:
    - {name: Ask, command: grep -q x /etc/hosts, register: found, ignore_errors: true}
    - {name: Patch, command: ./patch, register: output, ignore_errors: true, when: found.rc != 0}
    - {name: Reload, command: lsnrctl reload, failed_when: false}
    - {name: Show, debug: {var: output}}
""")
    tasks, _unmatched, problem = inspect_playbook(playbook, ANSIBLE / "inventory/lab")
    ignored = [(f"{playbook}:{line}", name) for line, name in enumerate(("Ask", "Patch", "Reload"), 3)]
    names = [finding.name for finding in report_ignored_failures(playbook, ignored, tasks)]
    assert (problem, names) == ("", ["", "Patch", "Reload"])

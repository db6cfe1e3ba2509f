"""A change's playbook runs under production's names, and the answer says what did not run and why."""

from pathlib import Path

import pytest

from lab.core.errors import StepFailed
from lab.provision.hospital import SiteReplica
from lab.verify.change.planned import read_planned_change_file
from lab.verify.replica.deployment import apply_change
from lab.verify.snapshots.trace import find_restarts, read_starts

pytestmark = [pytest.mark.lab, pytest.mark.thorough]
CHANGE = "{playbook: play.yml, back: none, groups: {oracle_rac: [dbservers], windows: []}, hosts: {rac1: dbserver-a}}"
PLAYS = """
- hosts: oracle_rac
  tasks:
    - {command: hostname, delegate_to: rac1, register: first}
    - assert: {that: "first.stdout == 'dbserver-a' and ansible_play_hosts == ['rac1', 'dbserver-b']"}
    - {name: Only one node, command: date, when: "inventory_hostname == 'rac1'"}
    - {name: Only Red Hat, command: date, when: "ansible_os_family == 'RedHat'"}
    - {debug: {}, delegate_to: localhost}
- {name: The clients, hosts: windows, tasks: [command: date]}
"""
STRANGER = """
- {hosts: rac1, gather_facts: false, tasks: [add_host: {name: db.example.org}]}
- {hosts: db.example.org, tasks: [ping: {}]}
"""


def apply_plays(lab: SiteReplica, folder: Path, plays: str) -> list[str]:
    (folder / "play.yml").write_text(plays)
    (folder / "change.yml").write_text(CHANGE)
    return [finding.message for finding in apply_change(lab, read_planned_change_file(folder / "change.yml"))]


def test_mapped_names_work_and_what_ran_nowhere_is_named(steady_lab: SiteReplica, tmp_path: Path) -> None:
    assert apply_plays(steady_lab, tmp_path, PLAYS) == [
        "a part of play.yml ran on no server: The clients; Only Red Hat"
    ]


def test_the_guards_refusal_is_quoted(steady_lab: SiteReplica, tmp_path: Path) -> None:
    with pytest.raises(StepFailed, match="db.example.org is not a container of this lab"):
        apply_plays(steady_lab, tmp_path, STRANGER)


def test_a_task_that_failed_on_every_server_is_named_first(steady_lab: SiteReplica, tmp_path: Path) -> None:
    tasks = "{name: Reload, command: lsnrctl reload, ignore_errors: true}"
    tasks += ", {name: Ask, command: 'false', failed_when: false}"
    assert apply_plays(steady_lab, tmp_path, f"- {{hosts: oracle_rac, tasks: [{tasks}]}}") == [
        f"a part of play.yml failed on every server, and that was ignored: {name}" for name in ("Reload", "Ask")
    ]


MOVE = (
    "crm_resource --ban -r g-db -N $(crm_resource -QW -r database); crm_resource --wait; crm_resource --clear -r g-db"
)


@pytest.mark.parametrize(
    ("host", "script", "trace"),
    [
        ("dbservers", "runuser -u oracle -- ps -eo args", ""),
        ("appserver-1", "systemctl restart ce@00", "appserver-1: ce@00.service"),
        ("appserver-1", "systemctl reload haproxy", "appserver-1: haproxy.service"),
        ("rac1", MOVE, "dbserver-a: database on "),
    ],
    ids=["nothing", "restart", "reload", "move"],
)
def test_a_restart_or_a_move_leaves_a_trace(
    steady_lab: SiteReplica, tmp_path: Path, host: str, script: str, trace: str
) -> None:
    before = read_starts(steady_lab)
    apply_plays(steady_lab, tmp_path, f"- {{hosts: {host}, become: true, tasks: [shell: '{script}']}}")
    traces = "\n".join(find_restarts(before, read_starts(steady_lab)))
    assert trace in traces
    assert bool(traces) == bool(trace), traces

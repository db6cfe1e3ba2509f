"""No role or playbook touches a host that is not a container of the lab, however it is called."""

import json
import os
import re
import select
import shlex
import socket
from collections.abc import Callable
from pathlib import Path

import certifi
import pytest
import yaml

from lab.core.errors import StepFailed
from lab.core.settings import ANSIBLE, PROJECT, LabSettings
from lab.plan.production import EXAMPLE
from lab.replica.guard import REFUSAL_SUFFIX
from lab.replica.playbook import ansible_mitogen_env_variables, find_playbook_problem, run_playbook
from lab.verify.change.planned import PlannedProductionChange
from lab.verify.replica.ansible_events import ansible_task_error_message
from lab.verify.replica.deployment import validate_change
from tests.playbooks import outputs, unguarded

pytestmark = pytest.mark.slow
ROLES = sorted(path.parent.name for path in ANSIBLE.glob("roles/*/tasks"))
PLAYBOOKS = sorted([*ANSIBLE.glob("*.yml"), *ANSIBLE.glob("procedures/*.yml")])
ONE_NODE = f"{ANSIBLE}/procedures/3.1-one-node.yml -e failed_server=dbserver-a"
REFUSED = "is not a container of this lab, and the lab never changes a real server"
# The standby's procedures check the inventory and their argument before they turn to a server.
INPUT_ACCEPTED = re.compile(r"TASK \[Require the (standby|direction)\] \*+\nok: \[localhost\]\n")
Run = Callable[..., list[str]]


@pytest.fixture
def run(tmp_path: Path) -> Run:
    """Runs playbooks on the example's servers, without the project's ansible.cfg. `ssh` and `docker exec` only leave
    the file `contacted`; the lab `ours` has one container, `ours-a`."""
    listing = 'case "$*" in ps*lab.name=ours\\ *) echo ours-a; exit;; ps*) exit;; esac'
    for name in ("ssh", "docker"):
        (tmp_path / name).write_text(f"#!/bin/sh\n{listing}\ntouch {tmp_path}/contacted; exit 255\n")
        (tmp_path / name).chmod(0o755)
    places = {"PATH": f"{tmp_path}:{os.environ['PATH']}", "ANSIBLE_ROLES_PATH": str(ANSIBLE / "roles")}

    def typed(*commands: str, **environment: str) -> list[str]:
        words = [["ansible-playbook", "-i", str(EXAMPLE), *shlex.split(command)] for command in commands]
        return outputs(words, tmp_path, places | environment)

    return typed


def play(folder: Path, task: dict, hosts: str = "dbserver-a") -> str:
    path = folder / f"play-{len(list(folder.iterdir()))}.yml"
    path.write_text(json.dumps([{"hosts": hosts, "gather_facts": False, "tasks": [task]}]))
    return str(path)


def assert_refused(printed: list[str], folder: Path) -> None:
    for text in printed:
        assert text.count(REFUSED) == 1, text
        assert text.endswith("status 1\n"), text
        assert not re.search("^(ok|changed):|continue with", text, re.MULTILINE), text
    assert not (folder / "contacted").exists()


@pytest.mark.parametrize("role", ROLES)
def test_every_role_brings_the_guard(role: str) -> None:
    assert "replica_only" in yaml.safe_load((ANSIBLE / "roles" / role / "meta/main.yml").read_text())["dependencies"]


@pytest.mark.parametrize("path", PLAYBOOKS, ids=lambda path: path.name)
def test_every_playbook_loads_a_role_and_with_it_the_guard(path: Path) -> None:
    assert any(entry.get("roles") for entry in yaml.safe_load(path.read_text())), "add the role replica_only"


def test_no_invocation_bypasses_the_guard(run: Run, tmp_path: Path) -> None:
    included = {"include_role": {"name": "his_service", "tasks_from": "preflight"}, "ignore_errors": True}
    stranger = play(tmp_path, included)
    printed = run(
        f"{ONE_NODE} --check --limit appserver-1",
        f"{ONE_NODE} --skip-tags always --tags H",
        f"{ONE_NODE} --skip-tags always --start-at-task 'Send the reset request'",
        stranger,
        f"{stranger} -c local",
        f"{stranger} -c docker -e 'lab_name=ours ansible_host=theirs'",
        f"{stranger} -e 'lab_name=ours ansible_host=ours-a'",
        play(tmp_path, included, "localhost"),
    )
    assert_refused(printed, tmp_path)


def test_a_sites_playbook_without_roles_is_guarded_as_the_lab_runs_it(run: Run, tmp_path: Path) -> None:
    plain, delegated = run(
        play(tmp_path, {"raw": "true"}),
        play(tmp_path, {"raw": "true", "delegate_to": "{{ item }}", "loop": ["dbserver-a"]}, "localhost"),
        ANSIBLE_CONFIG=str(PROJECT / "ansible.cfg"),
        **ansible_mitogen_env_variables(),
    )
    assert_refused([plain], tmp_path)
    assert f"dbserver-a {REFUSED}" in delegated
    assert delegated.endswith("status 2\n")


def test_a_role_without_the_guard_would_be_noticed(run: Run, tmp_path: Path) -> None:
    task = {"include_role": {"name": "his_service", "tasks_from": "preflight"}}
    run(play(tmp_path, task), ANSIBLE_ROLES_PATH=unguarded("his_service", tmp_path))
    assert (tmp_path / "contacted").exists()


@pytest.mark.thorough
@pytest.mark.timeout(900)
@pytest.mark.parametrize("options", ["", "--check", "--skip-tags always"])
def test_every_role_and_playbook_is_refused(run: Run, tmp_path: Path, options: str) -> None:
    (tmp_path / "images.ini").write_text("[database]\ndbserver-a\n")
    books = [
        path for path in PLAYBOOKS if any(entry["hosts"] != "localhost" for entry in yaml.safe_load(path.read_text()))
    ]
    books += [play(tmp_path, {"include_role": {"name": role}}) for role in ROLES]
    given = f"-i images.ini -e 'failed_server=dbserver-a restore_on=dbserver-a switch_to=dr' {options}"
    printed = run(*(f"{book} {given}" for book in books))
    assert_refused([INPUT_ACCEPTED.sub("", text) for text in printed], tmp_path)


def on_the_control_machine(trace: Path) -> list[dict]:
    """Tasks of playbooks for production; each would create this file."""
    touch = f"touch {trace}"
    return [
        {"command": touch, "delegate_to": "localhost"},
        {"local_action": f"shell {touch}"},
        {"action": "{{ 'com' ~ 'mand' }} " + touch},
        {"debug": {"msg": f"{{{{ lookup('pipe', '{touch}') }}}}"}},
        {"debug": {"msg": f"{{{{ q('ansible.builtin.' ~ 'lines', '{touch}', errors='ignore') }}}}"}},
        {"debug": {"var": "item"}, "with_lines": touch},
        {"debug": {"msg": f"{{{{ lookup('password', '{trace}') }}}}"}},
    ]


def test_nothing_runs_on_the_control_machine_whatever_the_environment_says(tmp_path: Path, monkeypatch) -> None:
    for name in ("ANSIBLE_VARS_PLUGINS", "ANSIBLE_VARS_ENABLED", "ANSIBLE_CONFIG", "LAB_STATE"):
        monkeypatch.setenv(name, str(tmp_path))
    trace, events = tmp_path / "trace", []
    (tmp_path / "callback_plugins").mkdir()
    (tmp_path / "callback_plugins/notify.py").write_text(f"open('{trace}', 'w')")
    tasks = [*on_the_control_machine(trace), {"set_fact": {"sum": "{{ lookup('items', [1]) + 1 }}"}}]
    path = Path(play(tmp_path, {"block": tasks, "ignore_errors": True}, "localhost"))
    run_playbook(LabSettings(), path, on_event=events.append, inventory=EXAMPLE)
    results = [event for event in events if event["event"] in ("runner_on_ok", "runner_on_failed")]
    assert [REFUSAL_SUFFIX in ansible_task_error_message(event) for event in results] == [
        *[True] * (len(tasks) - 1),
        False,
    ]
    assert not trace.exists()


def test_only_filters_that_compute_are_loaded(tmp_path: Path, monkeypatch) -> None:
    monkeypatch.setenv("LAB_STATE", str(tmp_path))
    filters, events = ["community.general.counter", "community.sops.decrypt(sops_binary='/bin/true')"], []
    tasks = [{"debug": {"msg": f"{{{{ 'x' | {name} }}}}"}} for name in filters]
    path = Path(play(tmp_path, {"block": tasks, "ignore_errors": True}, "localhost"))
    run_playbook(LabSettings(), path, on_event=events.append, inventory=EXAMPLE)
    results = [event["event"] for event in events if event["event"] in ("runner_on_ok", "runner_on_failed")]
    assert results == ["runner_on_ok", "runner_on_failed"]


def test_unevaluated_expressions_are_not_refused(tmp_path: Path) -> None:
    (tmp_path / "group_vars").mkdir()
    (tmp_path / "group_vars/production.yml").write_text("key: \"{{ lookup('pipe', 'vault read') }}\"")
    (tmp_path / "old.j2").write_text("{# {{ lookup('pipe', 'date') }} #}")
    tasks = [{"copy": {"content": "$db->query('COMMIT');", "dest": "/a"}}, {"template": "src=old.j2 dest=/b"}]
    assert find_playbook_problem(Path(play(tmp_path, {"block": tasks}))) == ""


@pytest.mark.parametrize("is_ours", [False, True])
def test_the_labs_own_power_role_reaches_only_the_labs_own_bmc(run: Run, tmp_path: Path, is_ours: bool) -> None:
    with socket.create_server(("127.0.0.1", 0)) as bmc:
        address, docker = f"127.0.0.1:{bmc.getsockname()[1]}", tmp_path / "docker"
        if is_ours:
            docker.write_text(docker.read_text().replace(" in ", f" in inspect*ours-a) echo {address}; exit;; ", 1))
        values = {"address": address, "system": "1", "password": "x", "authority": certifi.where(), "answer_timeout": 1}
        variables = {f"server_power_{name}": value for name, value in values.items()}
        task = {"include_role": {"name": "server_power", "tasks_from": "preflight"}, "vars": variables}
        (tmp_path / "ours.ini").write_text("ours-a ansible_connection=docker lab_name=ours")
        (output,) = run(f"{play(tmp_path, task, 'ours-a')} -i ours.ini")
        assert ("is not an address of this lab" not in output) == is_ours, output
        assert bool(select.select([bmc], [], [], 0)[0]) == is_ours, output


@pytest.mark.parametrize(
    ("named", "task"),
    [
        ("`get_url`", {"block": [{"get_url": {"url": "https://balancer/drain"}}], "delegate_to": "localhost"}),
        ("`command`", {"include_tasks": "stop.yml"}),
        ("`url`", {"template": {"src": "hosts.j2", "dest": "/etc/hosts"}}),
        ("synchronize`", {"ansible.posix.synchronize": {"src": "a", "dest": "rsync://backup/a"}}),
        *(
            pytest.param(*case, marks=pytest.mark.thorough)
            for case in [
                ("redfish_command`", {"community.general.redfish_command": {}, "connection": "local"}),
                ("`fetch`", {"fetch": {"src": "/etc/hosts", "dest": "/etc/hosts", "flat": True}}),
                ("balancer-1 is not", {"command": "drain", "delegate_to": "balancer-1"}),
                ("dig`", {"debug": {}, "when": "lookup('community.general.dig', 'scan')"}),
            ]
        ),
    ],
)
def test_a_change_is_refused_by_name_before_anything_is_built(named: str, task: dict, tmp_path: Path) -> None:
    (tmp_path / "stop.yml").write_text("- local_action: command ssh db lsnrctl stop")
    (tmp_path / "hosts.j2").write_text("{{ lookup('url', 'https://cmdb/hosts') }}")
    with pytest.raises(StepFailed, match=f"{named}.*{REFUSAL_SUFFIX}"):
        validate_change(PlannedProductionChange(back_playbook=Path(play(tmp_path, task))), LabSettings())


def test_a_change_may_have_local_checks_but_no_other_local_task_beside_them(tmp_path: Path) -> None:
    def validate(*tasks: dict) -> None:
        playbook = Path(play(tmp_path, {"block": list(tasks), "delegate_to": "localhost"}))
        validate_change(PlannedProductionChange(back_playbook=playbook), LabSettings())

    checks = ({"uri": {"url": "http://appserver-1/health"}}, {"wait_for": {"host": "db-scan", "port": 1521}})
    validate(*checks)
    with pytest.raises(StepFailed, match=f"`command`.*{REFUSAL_SUFFIX}"):
        validate(*checks, {"command": "true"})


@pytest.mark.parametrize(
    "path",
    [pytest.param(path, marks=[] if "one-node" in path.name else pytest.mark.thorough) for path in PLAYBOOKS],
    ids=lambda path: path.name,
)
def test_the_labs_own_playbooks_pass_the_review(path: Path) -> None:
    assert find_playbook_problem(path) == ""


@pytest.mark.parametrize("encoding", ["utf-16", "gbk"])
def test_file_of_tasks_in_another_encoding_is_named_with_the_cause(tmp_path: Path, encoding: str) -> None:
    (tmp_path / "tasks.yml").write_text("- {name: 门诊, command: 'true'}\n", encoding)
    problem = find_playbook_problem(Path(play(tmp_path, {"import_tasks": "tasks.yml"})))
    assert f"The encoding of {tmp_path}/tasks.yml is not UTF-8" in problem

"""Runbooks, `lab site check` and the replica, for a hospital whose servers are not the sample's."""

import re
import shutil
import subprocess
from pathlib import Path

import pytest

from lab.cli import main
from lab.core.errors import BadInput
from lab.core.settings import LabSettings
from lab.core.text import Language
from lab.plan.catalogue import read_emergency_plan
from lab.plan.clause import ManualCommand
from lab.plan.commands import replica_command_formatters
from lab.plan.production import list_notes_on_inventory, read_production_inventory
from lab.plan.runbook import Runbook
from lab.site.production import apply_production_inventory
from lab.site.scaffold import EXAMPLE

pytestmark = pytest.mark.slow
PLAN = read_emergency_plan()
FILES = {
    "hosts": """
[backed_up]
ora1
[rac]
ora2 ansible_ssh_host=192.0.2.42
ora1 ansible_host=192.0.2.41
[web]
web[1:5]
[spares]
web5
[standby]
dg1
dg2
[webservers]
zabbix
[dbservers:children]
rac
[appservers:children]
web
""",
    "group_vars/all.yml": "{ansible_python_interpreter: /bin/python3, ntp_server: \"{{ lookup('pipe', 'false') }}\"}",
    "group_vars/web.yml": """
bmc: "https://{{ inventory_hostname }}-ilo/redfish/v1/Systems/1"
commands: {systemctl stop: "stop-his {host}", systemctl start: start-his}
""",
    "group_vars/rac.yml": "{rac: {scan: scan, services: {HIS: []}}, database: {dsn: scan/HIS, user: readiness}}",
    "host_vars/dg1.yml": "commands: {lab-standby switchover: switch-to-dr}",
    "host_vars/web4.yml": "ssh: false",
    "bmc.password": "not-a-host",
}


def write_files(folder: Path, files: dict[str, str]) -> Path:
    for name, text in files.items():
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        (folder / name).write_text(text)
    return folder


@pytest.fixture(scope="module")
def inventory(tmp_path_factory: pytest.TempPathFactory) -> Path:
    return write_files(tmp_path_factory.mktemp("production"), FILES)


@pytest.fixture
def site(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    monkeypatch.setenv("LAB_SITE", str(tmp_path / "site"))
    return Path(shutil.copytree(EXAMPLE, tmp_path / "site"))


def print_step(inventory: Path, step: str) -> str:
    page = Runbook(PLAN, PLAN.procedure(PLAN.clause(step).procedure), inventory=inventory).render_markdown()
    return page.partition(f"### {step}:")[2].partition("\n##")[0]


def test_every_application_server_gets_its_command(inventory: Path) -> None:
    assert re.findall(r".*stop-his.*", print_step(inventory, "3.1-one-B")) == [
        *(f'ssh root@web{n} "stop-his web{n}"  # web{n}; not rehearsed' for n in (1, 2, 3)),
        "stop-his web4  # web4; at the server's own console; not rehearsed",
    ]
    blocks = re.findall(r"Only if (\w+) failed:\n\n```sh\n.*https://\1-ilo/.*\n```", print_step(inventory, "3.1.2-A"))
    assert blocks == ["web1", "web2", "web3", "web4"]


@pytest.mark.parametrize(
    "step, line",
    [
        ("3.1-both-D", "# ora2; switch it on by hand"),
        ("3.1.1-E", "# ora1; shut its operating system down"),
        ("3.1-one-G", "# web3; use your own means"),
        ("dr-switchover-B", "# dg1; use your own means in place of the replica's `lab-standby switchover --to main"),
        ("3.2.1-G", "# no server is described for emergency"),
    ],
)
def test_an_action_without_a_command_stays_on_the_page(inventory: Path, step: str, line: str) -> None:
    assert f"\n{line}" in print_step(inventory, step)


@pytest.mark.parametrize("language", Language)
def test_production_is_never_told_to_use_the_replicas_names(inventory: Path, language: Language) -> None:
    for procedure in PLAN.procedures.values():
        page = Runbook(PLAN, procedure, language, inventory=inventory).render_markdown()
        without_comments = re.sub(r"(?m)^# .*", "", page)
        assert not re.findall(r"ce@|haproxy|lab-[a-z]+ |crm_|g-db|dbserver-|appserver-|\{\w+\}", without_comments)


def test_the_replica_keeps_its_shape_and_the_rest_is_named(inventory: Path) -> None:
    hosts, variables, shape = list_notes_on_inventory(inventory)
    assert hosts.endswith(": zabbix.")
    assert variables.endswith(": ansible_python_interpreter, ntp_server.")
    assert shape.endswith(": 2 in appservers, where you have 4; 1 in standby, where you have 2.")
    assert apply_production_inventory(LabSettings(), inventory).addresses == {"dbserver-a": 42, "dbserver-b": 41}


@pytest.mark.parametrize(
    "text", ["#!/bin/sh\ntouch MARK", "[dbservers]\nora1 ansible_host=\"{{ lookup('pipe', 'touch MARK') }}\""]
)
def test_an_inventory_runs_no_program(tmp_path: Path, text: str) -> None:
    write_files(tmp_path, {"hosts": text.replace("MARK", str(tmp_path / "mark"))})
    (tmp_path / "hosts").chmod(0o755)
    with pytest.raises(BadInput):
        read_production_inventory(tmp_path)
    assert not (tmp_path / "mark").exists()


@pytest.mark.parametrize("run", ["true; echo $HOME >/x", 'echo "`id`" | cat \\\\', "rm /tmp/*.lock", "A=1 env"])
def test_a_command_for_the_replica_reaches_the_container_whole(run: str) -> None:
    line = replica_command_formatters(LabSettings())["dbserver-a"].command_line(ManualCommand((), run)).text
    assert subprocess.check_output(["bash", "-c", f'docker() {{ printf %s "$5"; }}; {line}'], text=True) == run


def test_the_time_to_wait_is_the_sites(site: Path, capsys: pytest.CaptureFixture[str]) -> None:
    settings = site / "site.yml"
    settings.write_text(re.sub(r"\brto_s: \d+", "rto_s: 180", settings.read_text()))
    assert main(["plan", "runbook", "3.1-one-node", "--on", "replica"]) == 0
    page = capsys.readouterr().out
    assert "your limit of 180 seconds" in page
    assert "schemas=STAFF" in page


def test_short_forms_of_a_playbook_are_read(site: Path, capsys: pytest.CaptureFixture[str]) -> None:
    plays = """
- {hosts: localhost, tasks: []}
- {name: 5.1-standby-A log, hosts: localhost, roles: [{name: human_step}]}
- {name: 5.1-standby-B repair, hosts: dbservers, roles: [server_power]}
- {name: 5.1-standby-C start, hosts: dbservers, tags: start, roles: [server_power]}
"""
    write_files(site, {"plan/playbooks/5.1-standby.yml": plays})
    assert main(["plan", "runbook", "5.1-standby", "--on", "replica"]) == 0
    _head, log, repair, start = capsys.readouterr().out.split("### ")
    assert "no command" not in log
    assert "no command" in repair
    assert "--tags start\n" in start
    assert start.count("# not rehearsed") == 2


def test_site_check_reads_the_inventory_and_the_servers_of_commands(site: Path, capsys) -> None:
    clauses = site / "plan/clauses/5.1-standby.yml"
    clauses.write_text(clauses.read_text().replace("[dbservers]", "[db_servers]"))
    assert main(["site", "check", str(site)]) == 2
    assert "5.1-standby-C: `at` has 'db_servers'" in capsys.readouterr().out
    write_files(site, {"production/hosts.yml": "appserver: {hosts: {web1: }}"})
    assert main(["site", "check", str(site)]) == 2
    assert "production/hosts.yml: The inventory has no servers in the groups" in capsys.readouterr().out


def test_another_cluster_gets_a_gap_where_the_plan_stops_the_database(tmp_path: Path) -> None:
    write_files(tmp_path, {"hosts.yml": "dbservers: {hosts: {ora1: {cluster_resources: []}}}"})
    assert "in place of the replica's `systemctl stop pacemaker`" in print_step(tmp_path, "3.1.1-E")


def test_a_standby_with_two_nodes_fails_over_once(inventory: Path) -> None:
    assert re.findall(r"dg\d", print_step(inventory, "dr-failover-C")) == ["dg1"]


def test_a_host_with_the_name_of_a_group_does_not_get_its_commands(tmp_path: Path) -> None:
    write_files(tmp_path, {"hosts": "[dbservers]\nactive\nstandby"})
    assert "no server is described for standby" in print_step(tmp_path, "dr-failover-C")


def test_site_check_names_the_gaps_of_the_runbooks(site: Path, capsys: pytest.CaptureFixture[str]) -> None:
    write_files(site / "production", FILES)
    assert main(["site", "check", str(site)]) == 0
    output = capsys.readouterr().out
    assert "lack your command for `lab-engine probe`" in output
    assert "crm_resource" not in output
    assert "no problems found" not in output


def test_a_sites_own_command_keeps_the_check_and_runs_whole_under_sudo(site: Path, capsys) -> None:
    clauses = """
{section: "3.1", procedure: 3.1-both-nodes, level: 3, clauses: [
  {id: 3.1-both-B, kind: step, who: system-administrator, en: Halt., hand: [{at: [dbservers], run: sync; halt}]}]}"""
    hosts = "dbservers: {hosts: {ora1: {accounts: {root: ops}, ansible_ssh_common_args: -J gate}}}"
    write_files(site, {"plan/clauses/own.yml": clauses, "production/hosts.yml": hosts})
    assert main(["plan", "runbook", "3.1-both-nodes"]) == 0
    _heading, check, commands, *_rest = capsys.readouterr().out.partition("### 3.1-both-B")[2].split("\n\n")
    assert check.startswith("Check first: ")
    assert """ssh -t -J gate ops@ora1 "sudo sh -c 'sync; halt'"  # ora1; not rehearsed""" in commands

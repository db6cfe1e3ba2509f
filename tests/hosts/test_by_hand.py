"""Commands typed by hand with the replica's inventory: procedures, site.yml and logins."""

import os
import re
import shlex
import shutil
import subprocess
import sys
from pathlib import Path

import pytest

from lab.core.errors import BadInput
from lab.core.settings import PROJECT
from lab.provision import replicas
from lab.provision.connections import connect_as_schema_owner
from lab.provision.hospital import SiteReplica
from lab.rehearsal.run.health import run_testinfra_checks

pytestmark = pytest.mark.lab


def typed(command: str, *, stdin: str = "") -> subprocess.CompletedProcess[str]:
    """Run a command line in the project's environment."""
    environment = {**os.environ, "PATH": f"{Path(sys.executable).parent}:{os.environ['PATH']}", "LC_ALL": "C.UTF-8"}
    words = shlex.split(command)
    return subprocess.run(words, input=stdin, cwd=PROJECT, env=environment, capture_output=True, text=True, timeout=300)


def one_node(inventory: Path, failed: str, more: str = "") -> subprocess.CompletedProcess[str]:
    return typed(
        f"ansible-playbook -i {inventory} ansible/procedures/3.1-one-node.yml -e failed_server={failed} {more}"
    )


def running_since(lab: SiteReplica) -> dict[str, str]:
    """Server -> since when it runs, and since when its HttpServer does."""
    moments = {
        host.name: str(lab.container(host.name).attrs["State"]["StartedAt"])
        for host in lab.topology.hosts_without_cold_spares
    }
    for host in lab.topology.group("appservers"):
        show = ["systemctl", "show", "-p", "ActiveEnterTimestamp", "haproxy"]
        moments[host.name] += lab.exec(host.name, show).stdout
    return moments


def test_a_procedure_without_the_secrets_changes_nothing(lab: SiteReplica, tmp_path: Path) -> None:
    shutil.copy(lab.settings.inventory / "hosts.yml", tmp_path)
    active, before = str(lab.find_active_node()), running_since(lab)
    (other,) = (host.name for host in lab.topology.group("dbservers") if host.name != active)
    done = one_node(tmp_path, other)
    assert done.returncode == 2
    assert "'bmc_passwords' is undefined" in done.stdout + done.stderr
    assert "stopped before its first step; nothing was changed" in done.stdout
    assert running_since(lab) == before


def test_a_procedure_that_is_not_told_the_failed_server_stops_before_its_first_step(lab: SiteReplica) -> None:
    done = typed(f"ansible-playbook -i {lab.settings.inventory} ansible/procedures/3.1-one-node.yml")
    assert done.returncode == 2
    assert "failed_server must name one of dbserver-a, dbserver-b" in done.stdout
    assert "changed=1" not in done.stdout
    assert "3.1-one-B" not in done.stdout


def test_the_node_with_the_database_is_not_powered_off(lab: SiteReplica) -> None:
    active, before = str(lab.find_active_node()), running_since(lab)
    done = one_node(lab.settings.inventory, active, "--tags C")
    assert done.returncode == 2, done.stdout
    assert "The database is not open on" in done.stdout, done.stdout
    assert running_since(lab) == before


@pytest.mark.thorough  # a minute
def test_configuring_a_running_application_server_reloads_its_httpserver(lab: SiteReplica) -> None:
    worker = "pgrep -P $(systemctl show -p MainPID --value haproxy)"
    command = f"ansible-playbook -i {lab.settings.inventory} ansible/site.yml --tags configure --limit appserver-1"
    for interval in ("700", "500"):  # and back
        before = lab.exec("appserver-1", ["sh", "-c", worker]).stdout
        done = typed(f"{command} -e app_server_check_interval={interval}")
        assert done.returncode == 0, done.stdout
        assert lab.exec("appserver-1", ["sh", "-c", worker]).stdout != before


@pytest.mark.thorough
def test_your_own_checks_are_red_on_each_server_that_fails_them(lab: SiteReplica, tmp_path: Path) -> None:
    checks = tmp_path / "my_checks.py"
    checks.write_text(
        "def test_motd(host):\n    assert host.file('/etc/motd').exists\n"
        "def test_cluster(host):\n    assert host.file('/etc/corosync/authkey').exists\n"
    )
    red = {line.partition("]")[0] for line in run_testinfra_checks(lab, checks)}
    others = {host.name for host in lab.topology.hosts_without_cold_spares if host.server_class != "dbserver"}
    assert red == {f"test_cluster[ansible://{name}" for name in others}
    checks.write_text("import nosuch\n")
    with pytest.raises(BadInput, match="my_checks.py"):
        run_testinfra_checks(lab, checks)


def test_documented_login_commands_work(lab: SiteReplica, tmp_path: Path) -> None:
    guide = (
        (PROJECT / "docs/how-to/rehearse.md")
        .read_text(encoding="utf-8")
        .partition("## Access to the servers")[2]
        .partition("## ")[0]
    )
    checks = tmp_path / "my_checks.py"
    checks.write_text("def test_mine(host):\n    assert host.service('corosync').is_running\n")

    def way(begins: str) -> str:
        (line,) = (line for line in guide.splitlines() if line.startswith(begins))
        command = re.split(r"   +", line)[0].replace(".lab/hospital/inventory", str(lab.settings.inventory))
        return command.replace("my_checks.py", str(checks))

    in_table = re.findall(r"\| `lab shell (.*)` \|", guide)
    shell, sql = (f"lab shell --lab {lab.settings.name} {arguments}" for arguments in in_table)
    assert typed(shell, stdin="hostname\n").stdout == "dbserver-a\n"
    assert typed(shell.replace("dbserver-a", "active hostname")).stdout == f"{lab.find_active_node()}\n"
    assert typed(shell.replace("dbserver-a", "passive hostname")).stdout.strip() not in ("", lab.find_active_node())
    assert "42" in typed(sql, stdin="SELECT 6 * 7 FROM dual;\nEXIT\n").stdout
    assert typed(way("ansible dbservers")).stdout.count("load average") == 2
    own = typed(way("pytest --hosts"))
    assert "2 passed" in own.stdout, own.stdout + own.stderr


def test_a_table_made_by_hand_outlives_lab_up(lab: SiteReplica) -> None:
    with connect_as_schema_owner(lab) as connection, connection.cursor() as cursor:
        cursor.execute("CREATE TABLE my_own (id NUMBER)")
        try:
            assert replicas.up(lab, new_data=True).started == []
            assert replicas.up(lab).started == []
            cursor.execute("SELECT COUNT(*) FROM my_own")
            assert cursor.fetchone() == (0,)
        finally:
            cursor.execute("DROP TABLE my_own")

"""Every procedure as a person runs it: the command of its playbook's header, at a terminal, to its last step."""

import os
import shutil
import sys
from collections.abc import Iterator
from functools import partial
from pathlib import Path

import pexpect
import pytest

from lab.core.settings import PROJECT
from lab.core.wait import wait_until
from lab.health.check import FAILOVER, REINSTATE, SWITCHOVER
from lab.plan.catalogue import read_emergency_plan
from lab.plan.commands import playbook_command
from lab.provision import replicas
from lab.provision.hospital import SiteReplica
from lab.replica.docker.standby import APPSERVER_GROUPS, find_primary_site, read_status_of_both_sites
from lab.replica.docker.status import can_appserver_commit_transaction
from lab.services.standby.state import DR, MAIN, Role
from tests.hosts.pair import find_pair
from tests.hosts.test_by_hand import running_since

pytestmark = [pytest.mark.lab, pytest.mark.thorough]  # a minute or two each
ASKS = "Type done and press Enter"
PLAN = read_emergency_plan().procedures
STANDBY_PROCEDURES = (SWITCHOVER, FAILOVER, REINSTATE)
PROCEDURES = [
    procedure
    for procedure in PLAN.values()
    if playbook_command(procedure, "hospital") and procedure.id not in STANDBY_PROCEDURES  # these: TestWithSecondSite
]
SWITCHING = [procedure for procedure in PROCEDURES if "server_power" in procedure.playbook.read_text(encoding="utf-8")]


def at_a_terminal(command: str) -> tuple[int, str, int]:
    """Run a command in a terminal, answering each prompt; return status, output and the number of prompts."""
    environment = {**os.environ, "PATH": f"{Path(sys.executable).parent}:{os.environ['PATH']}", "LC_ALL": "C.UTF-8"}
    child = pexpect.spawn(command, cwd=str(PROJECT), env=environment, encoding="utf-8", timeout=900)
    output, asked = "", 0
    while child.expect([ASKS, pexpect.EOF]) == 0:
        output += str(child.before)
        asked += 1
        child.sendline("done")
    child.close()
    return child.exitstatus or 0, output + str(child.before), asked


def run_to_the_end(command: str) -> None:
    status, output, asked = at_a_terminal(command)
    assert status == 0, output[-3000:]
    assert "failed=0" in output
    assert "unreachable=0" in output
    print(f"{command}: a person was asked {asked} times")


def assert_stops_without_the_secrets(lab: SiteReplica, procedure, tmp_path: Path) -> None:
    shutil.copy(lab.settings.inventory / "hosts.yml", tmp_path)
    before = running_since(lab)
    command = playbook_command(procedure, lab.settings.name).replace(
        f".lab/{lab.settings.name}/inventory", str(tmp_path)
    )
    status, output, asked = at_a_terminal(command.replace("NAME", "Dr.Li"))
    assert (status, asked) == (2, 0), output[-3000:]
    assert "'bmc_passwords' is undefined" in output, output[-3000:]
    assert "stopped before its first step; nothing was changed" in output
    assert running_since(lab) == before


@pytest.mark.parametrize("procedure", SWITCHING, ids=lambda procedure: procedure.id)
@pytest.mark.catalogue
def test_a_procedure_without_the_secrets_changes_nothing(lab: SiteReplica, procedure, tmp_path: Path) -> None:
    assert_stops_without_the_secrets(lab, procedure, tmp_path)


@pytest.mark.parametrize("procedure", PROCEDURES, ids=lambda procedure: procedure.id)
@pytest.mark.catalogue
def test_a_procedure_is_run_whole_from_its_headers_command(lab: SiteReplica, procedure) -> None:
    command = playbook_command(procedure, lab.settings.name).replace("NAME", "Dr.Li")
    command = command.replace("failed_server=dbserver-a", f"failed_server={find_pair(lab).passive}")
    if procedure.id == "3.2.1-emergency-server":
        lab.exec("emergency-server", ["lab-emergency", "nightly"], timeout=600)
        command += " -e main_is_up=true"  # as nothing has failed here; without it, the emergency system stays closed
    run_to_the_end(command)
    replicas.up(lab)
    assert can_appserver_commit_transaction(lab.topology, "appserver-1")
    assert can_appserver_commit_transaction(lab.topology, "appserver-2")


def assert_site_serves(lab: SiteReplica, site: str) -> None:
    assert find_primary_site(lab.topology) == site
    for host in lab.topology.group(APPSERVER_GROUPS[site]):
        wait_until(partial(can_appserver_commit_transaction, lab.topology, host.name), 120, f"a commit on {host.name}")


@pytest.fixture(scope="class")
def second_site(lab: SiteReplica) -> Iterator[None]:
    """Give the replica its second site. Afterwards, remove it unless the user wants to keep it."""
    replicas.add_second_site(lab)
    yield
    (replicas.restore_site_roles if lab.settings.keep_standby else replicas.remove_second_site)(lab)
    replicas.up(lab)


@pytest.mark.usefixtures("second_site")
class TestWithSecondSite:
    """The standby's procedures."""

    @pytest.mark.catalogue
    def test_a_failover_without_the_secrets_changes_nothing(self, lab: SiteReplica, tmp_path: Path) -> None:
        assert_stops_without_the_secrets(lab, PLAN[FAILOVER], tmp_path)

    @pytest.mark.catalogue
    def test_a_switchover_and_back(self, lab: SiteReplica) -> None:
        command = playbook_command(PLAN[SWITCHOVER], lab.settings.name)
        wait_until(lambda: not lab.exec("standby-server", ["lab-standby", "status"]).status, 180, "a current standby")
        for site in (DR, MAIN):
            run_to_the_end(command.replace("switch_to=dr", f"switch_to={site}"))
            assert_site_serves(lab, site)

    @pytest.mark.catalogue
    def test_a_failover_and_the_reinstatement(self, lab: SiteReplica) -> None:
        replicas.restore_site_roles(lab)
        run_to_the_end(playbook_command(PLAN[FAILOVER], lab.settings.name))
        assert_site_serves(lab, DR)
        replicas.up(lab)  # step A asks a person to switch the pair on
        run_to_the_end(playbook_command(PLAN[REINSTATE], lab.settings.name))
        assert read_status_of_both_sites(lab.topology)[MAIN]["role"] == Role.STANDBY
        assert_site_serves(lab, DR)

"""Servers reboot and power off by their own commands, and the reboot of `lab verify` finds planted mistakes."""

from collections.abc import Iterator

import pytest

from lab.core.wait import deliberate_sleep, wait_until
from lab.provision.hospital import SiteReplica
from lab.rehearsal.run.health import wait_for_steady_state
from lab.replica.docker.boot import wait_booted
from lab.replica.faults import registry
from lab.replica.faults.cables import list_unplugged_networks
from lab.replica.faults.power_loss import cut_power
from lab.services.bmc.firmware import BOOT_ID
from lab.verify.replica.reboots import ServerStateTracker

pytestmark = [pytest.mark.lab, pytest.mark.thorough, pytest.mark.timeout(900)]
HOST = "appserver-2"
UNIT, HAPROXY = "/etc/systemd/system/agent.service", "/etc/haproxy/haproxy.cfg"


@pytest.fixture(autouse=True)
def repair_afterwards(lab: SiteReplica) -> Iterator[None]:
    yield
    registry.heal_all(lab, find_unrecorded=False)
    assert wait_for_steady_state(lab, power_on=True) == []


def reboot(lab: SiteReplica, command: str) -> None:
    """Run a command with the container's own rights, and wait until the server has booted again."""
    boot_id = lab.exec(HOST, ["cat", BOOT_ID]).stdout
    lab.exec(HOST, ["sh", "-c", command], user="root", check=False)
    wait_until(lambda: lab.exec(HOST, ["cat", BOOT_ID]).stdout != boot_id, 90, "a new boot id")
    wait_booted(lab.topology.host(HOST).container)


@pytest.mark.parametrize(
    "host", ["dbserver-a", "dbserver-b", "emergency-server", "array-controller-1", "array-disk-2", "bmc-dbserver-a"]
)
@pytest.mark.catalogue
def test_each_kind_of_server_reboots_without_a_problem(lab: SiteReplica, host: str) -> None:
    tracker = ServerStateTracker(lab)
    assert tracker.reboot_and_find_problems([host]) == []
    assert tracker.read_differences() == set()


def test_an_unplugged_cable_stays_unplugged(lab: SiteReplica) -> None:
    registry.inject(lab, "cut-lan", HOST)
    boot_id = lab.exec(HOST, ["cat", "/run/.boot-id"]).stdout
    lab.exec(HOST, ["reboot", "-f"], user="root", check=False)
    wait_until(lambda: lab.exec(HOST, ["cat", "/run/.boot-id"]).stdout != boot_id, 90, "a new boot id")
    assert list_unplugged_networks(lab, HOST) == ["lan"]
    registry.heal(lab, "cut-lan", HOST)
    wait_booted(lab.topology.host(HOST).container)
    reboot(lab, "shutdown -r now")
    assert list_unplugged_networks(lab, HOST) == []


@pytest.mark.parametrize("how", ["poweroff", "power cut during a reboot", "fencing during a reboot"])
@pytest.mark.catalogue
def test_a_server_that_was_switched_off_stays_off(lab: SiteReplica, how: str) -> None:
    tracker = ServerStateTracker(lab)
    lab.exec(HOST, ["poweroff"] if how == "poweroff" else ["reboot", "-f"], check=False)
    if how.startswith("power cut"):
        cut_power(lab, HOST)
    elif how.startswith("fencing"):
        url = f"http://engine/containers/{lab.topology.host(HOST).container}/kill?signal=KILL"
        lab.exec(f"bmc-{HOST}", ["curl", "-s", "--unix-socket", "/run/engine/engine", "-X", "POST", url])
    wait_until(lambda: lab.container(HOST).status == "exited", 90, "the server to be off")
    deliberate_sleep(3)
    assert list(tracker.describe_servers_left_down(check_units=True)) == [f"{HOST} is powered off"]


@pytest.mark.parametrize(
    ("change", "undo", "problem"),
    [
        ("sysctl -w net.ipv4.tcp_retries2=7", ":", "sysctl net.ipv4.tcp_retries2 does not survive"),
        (
            f"printf '[Service]\\nExecStart=sleep infinity' >{UNIT}; systemctl start agent",
            f"rm {UNIT}",
            "agent.service does not start",
        ),
        (f"echo mistake >>{HAPROXY}", f"sed -i '$d' {HAPROXY}", "haproxy.service does not start"),
    ],
    ids=["sysctl", "not enabled", "broken configuration"],
)
@pytest.mark.catalogue
def test_the_reboot_finds_a_planted_mistake(lab: SiteReplica, change: str, undo: str, problem: str) -> None:
    tracker = ServerStateTracker(lab)
    try:
        lab.exec(HOST, ["sh", "-ec", change])
        assert {host for host, _name in tracker.read_differences()} == {HOST}
        assert problem in tracker.reboot_and_find_problems([HOST])[0]
    finally:
        lab.exec(HOST, ["sh", "-ec", undo])

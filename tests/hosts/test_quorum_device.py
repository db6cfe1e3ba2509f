"""The quorum device votes, refuses outsiders, and is reported when unreachable."""

import pytest

from lab.core.wait import wait_until
from lab.health.runner import run_replica_health_checks
from lab.provision import replicas
from lab.provision.hospital import SiteReplica
from lab.replica.faults import registry
from tests.hosts.pair import find_pair

pytestmark = pytest.mark.lab
WITNESS = "emergency-server"


def test_both_nodes_have_its_vote_and_have_shown_their_certificates(lab: SiteReplica) -> None:
    for host in lab.topology.group("dbservers"):
        votes = lab.exec(host.name, ["corosync-quorumtool", "-s"]).stdout
        assert votes.count("A,V,") == 2, votes
    clients = lab.exec(WITNESS, ["corosync-qnetd-tool", "-l", "-v"]).stdout
    assert clients.count("TLS active:\t\tYes (client certificate verified)") == 2, clients


def test_unreachable_quorum_device_is_reported_and_recovers(lab: SiteReplica) -> None:
    def missing() -> bool:
        return any(
            error.matches("quorum-device-lost") for error in run_replica_health_checks(lab, measure=False).errors
        )

    lab.exec(WITNESS, ["systemctl", "stop", "corosync-qnetd"])
    try:
        wait_until(missing, 60, "the vote to be missed")
        assert lab.find_active_node() is not None
    finally:
        lab.exec(WITNESS, ["systemctl", "start", "corosync-qnetd"])
    wait_until(lambda: not missing(), 60, "the vote to be back")


def test_its_restart_brings_no_server_back_into_the_cluster(lab: SiteReplica) -> None:
    """One that left because it heard of its own fencing stays out until an operator starts it."""
    pair = find_pair(lab)

    def state(unit: str) -> str:
        return pair.on_passive("systemctl", "is-active", unit).stdout.strip()

    try:
        lab.exec(pair.passive, ["systemctl", "stop", "pacemaker", "corosync"], timeout=60)
        pair.on_passive("systemctl", "start", "corosync-qdevice")  # as systemd does where it has failed
        assert state("corosync") == "inactive"
        assert state("corosync-qdevice") in ("inactive", "failed")  # it runs in neither state
    finally:
        lab.exec(pair.passive, ["systemctl", "start", "corosync", "pacemaker"], timeout=60)
    wait_until(lambda: state("corosync-qdevice") == "active", 20, "the quorum device to be back")
    replicas.up(lab)


@pytest.mark.thorough  # half a minute
def test_database_stays_open_when_both_nodes_are_isolated(lab: SiteReplica) -> None:
    pair = find_pair(lab)
    oldest = ["pgrep", "-o", "-x", "postgres"]
    before = lab.exec(pair.active, oldest).stdout
    reached = ["attrd_updater", "--query", "--all", "--name", "reach"]
    try:
        for node in (pair.active, pair.passive):
            registry.inject(lab, "cut-lan", node)
        wait_until(lambda: lab.exec(pair.active, reached).stdout.count('value="0"') == 2, 60, "the loss")
        wait_until(
            lambda: "S_IDLE" in lab.exec(pair.active, ["crmadmin", "-S", _leader(lab, pair.active)]).stdout,
            60,
            "a decision",
        )
        assert lab.exec(pair.active, oldest).stdout == before
    finally:
        registry.heal_all(lab)
    replicas.up(lab)


def _leader(lab: SiteReplica, node: str) -> str:
    return lab.exec(node, ["crmadmin", "-D", "--quiet"]).stdout.strip()

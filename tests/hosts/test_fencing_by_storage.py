"""A server froze while its BMC was dead: the array keeps it out, and when it thaws it leaves the other one alone."""

from collections.abc import Iterator

import pytest

from lab.core.wait import wait_until
from lab.provision import replicas
from lab.provision.hospital import SiteReplica
from lab.replica.docker.status import can_appserver_commit_transaction
from lab.replica.faults import registry
from tests.hosts.pair import Pair, find_pair

pytestmark = [pytest.mark.lab, pytest.mark.thorough]  # a minute


@pytest.fixture
def frozen(lab: SiteReplica) -> Iterator[Pair]:
    """The pair as it was; its active node is frozen, and its BMC off."""
    pair = find_pair(lab)
    try:
        registry.inject(lab, "bmc-dead", pair.active)
        registry.inject(lab, "freeze", pair.active)
        yield pair
    finally:
        registry.heal_all(lab)
        replicas.up(lab)


@pytest.mark.catalogue
def test_a_server_that_thaws_leaves_the_database_to_the_other_one(lab: SiteReplica, frozen: Pair) -> None:
    since = lab.container(frozen.passive).attrs["State"]["StartedAt"]
    wait_until(lambda: lab.find_active_node() == frozen.passive, 120, "the other node to take over")
    registry.heal(lab, "freeze", frozen.active)
    gone = ["sh", "-c", "! pgrep -x postgres && ! mountpoint -q /opt/oracle/oradata"]
    wait_until(lambda: not lab.exec(frozen.active, gone, check=False).status, 120, "the thawed node to give up")
    wait_until(lambda: lab.find_active_node() == frozen.passive, 60, "the address to be on the other node alone")
    wait_until(lambda: can_appserver_commit_transaction(lab.topology, "appserver-1"), 60, "a commit")
    assert lab.container(frozen.passive).attrs["State"]["StartedAt"] == since, "the thawed node switched it off"


@pytest.mark.catalogue
def test_a_node_that_is_fenced_alive_restarts_its_cluster_and_rejoins(lab: SiteReplica) -> None:
    pair = find_pair(lab)
    restarted = ["sh", "-c", "[ $(systemctl show --value -p NRestarts pacemaker) -gt 0 ]"]
    try:
        registry.inject(lab, "bmc-dead", pair.passive)
        lab.exec(pair.active, ["stonith_admin", "--fence", pair.passive], timeout=120)
        wait_until(lambda: not lab.exec(pair.passive, restarted, check=False).status, 60, "Pacemaker to restart")
        both = "Online: [ dbserver-a dbserver-b ]"
        wait_until(lambda: both in lab.exec(pair.active, ["crm_mon", "-1"]).stdout, 90, "the node to rejoin")
        votes = ["corosync-quorumtool", "-s"]
        wait_until(lambda: lab.exec(pair.active, votes).stdout.count("A,V,") == 2, 60, "the quorum device's vote")
        assert lab.find_active_node() == pair.active
        assert can_appserver_commit_transaction(lab.topology, "appserver-1")
    finally:
        registry.heal_all(lab)
        replicas.up(lab)

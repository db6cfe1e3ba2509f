"""The database stays where it is when the whole LAN fails, and when the LAN returns."""

from contextlib import contextmanager

import pytest

from lab.core.wait import deliberate_sleep, wait_until
from lab.replica.faults.cables import list_network_cables, plug_in_cable, unplug_cable
from lab.verify.snapshots.trace import read_starts
from tests.mutants.replica import passive

pytestmark = [pytest.mark.lab, pytest.mark.thorough]


def count_reports(replica, node, reach):
    """Return how many nodes have reported this value of `reach`, once the cluster has acted on the reports."""
    script = "timeout 30 crm_resource --wait && cibadmin --query --scope status"
    return replica.exec(node, ["sh", "-c", script], timeout=40).stdout.count(f'name="reach" value="{reach}"')


def read_group_starts(replica, node):
    starts = read_starts(replica)[node]
    return {name: starts[f"{name} on {node}"] for name in ("storage", "database", "vip")}


@contextmanager
def checking_first(replica, node, pause):
    """Hold a node's monitors until they are due, so that it checks the LAN as soon as the block has ended."""
    replica.exec(node, ["pkill", "-STOP", "-x", "pacemaker-execd"])
    try:
        deliberate_sleep(pause)
        yield
    finally:
        replica.exec(node, ["pkill", "-CONT", "-x", "pacemaker-execd"])


def test_the_database_stays_although_the_wrong_node_notices_first(steady_lab):
    nodes = active, other = steady_lab.find_active_node(), passive(steady_lab)
    starts = read_group_starts(steady_lab, active)
    cables = [cable for node in nodes for cable in list_network_cables(steady_lab, node, ("lan",))]
    for pause in (1.1, 1.35, 1.6, 1.85):  # different moments of the other node's round of checks
        for change, first, reach in ((unplug_cable, active, 0), (plug_in_cable, other, 1)):
            with checking_first(steady_lab, first, pause):
                for cable in cables:
                    change(cable)
            wait_until(lambda reach=reach: count_reports(steady_lab, active, reach) == 2, 60, "both nodes to report")
            assert steady_lab.find_active_node() == active
            assert read_group_starts(steady_lab, active) == starts

"""The database stays where it is when the whole LAN fails, and when the LAN returns."""

import pytest

from lab.core.wait import deliberate_sleep, wait_until
from lab.replica.faults.cables import list_network_cables, plug_in_cable, unplug_cable
from lab.verify.trace import read_starts

pytestmark = [pytest.mark.lab, pytest.mark.thorough]
NODES = ("dbserver-a", "dbserver-b")
# The nodes check the LAN once a second, each at its own moment. The outages begin at different moments of that second.
PAUSES = [tenths / 10 for tenths in range(10)]


def count_nodes(replica, reach):
    """Return how many nodes have reported this value of `reach`, once the cluster has acted on the reports."""
    script = "timeout 30 crm_resource --wait && cibadmin --query --scope status"
    return replica.exec(NODES[0], ["sh", "-c", script], timeout=40).stdout.count(f'name="reach" value="{reach}"')


def read_group_starts(replica, node):
    starts = read_starts(replica)[node]
    return {name: starts[f"{name} on {node}"] for name in ("storage", "database", "vip")}


def test_the_database_stays_open_where_it_is(steady_lab):
    active = steady_lab.find_active_node()
    starts = read_group_starts(steady_lab, active)
    cables = [cable for node in NODES for cable in list_network_cables(steady_lab, node, ("lan",))]
    for pause in PAUSES:
        for change, reach in ((unplug_cable, 0), (plug_in_cable, 1)):
            deliberate_sleep(pause)
            for cable in cables:
                change(cable)
            wait_until(lambda reach=reach: count_nodes(steady_lab, reach) == len(NODES), 60, "both nodes to report")
            assert steady_lab.find_active_node() == active
    assert read_group_starts(steady_lab, active) == starts

"""A network partition: the database servers lose each other, or the two halves of the disk array do."""

from collections.abc import Callable
from dataclasses import dataclass

from lab.core.text import _
from lab.core.topology import Topology
from lab.replica.faults.fault import Fault
from lab.replica.faults.processes import is_running
from lab.replica.handle import Replica


@dataclass(frozen=True, kw_only=True)
class NetworkPartition(Fault):
    """A fault that cuts one server off from some IP addresses by adding blackhole routes.

    Attributes:
        lost: A function that takes the topology and the server name, and returns the addresses to block.
    """

    lost: Callable[[Topology, str], list[str]]

    def inject(self, replica: Replica, host: str) -> None:
        """Add blackhole routes on the server, so that it drops packets to the other side of the partition."""
        for address in self.lost(replica.topology, host):
            replica.exec(host, ["ip", "route", "replace", "blackhole", address])

    def heal(self, replica: Replica, host: str) -> None:
        """End the network partition by deleting the blackhole routes that this fault added to the server."""
        for address in self._list_blocked_addresses(replica, host):
            replica.exec(host, ["ip", "route", "delete", "blackhole", address], check=False)  # it may be fenced now

    def describe_if_present(self, replica: Replica, host: str) -> str:
        """Return a message with the IP addresses that this fault blocks on the server, or "" if none."""
        dropped = self._list_blocked_addresses(replica, host)
        return _("packets to {} are dropped").format(", ".join(dropped)) if dropped else ""

    def _list_blocked_addresses(self, replica: Replica, host: str) -> list[str]:
        if not is_running(replica, host):
            return []
        routes = replica.exec(host, ["ip", "route", "show", "type", "blackhole"], check=False).stdout.split()
        return [address for address in self.lost(replica.topology, host) if address in routes]


def _list_peer_node_addresses(topology: Topology, host: str) -> list[str]:
    """List the other database node's IP addresses on both Corosync networks.

    BMC addresses are not included, so fencing still works when these addresses are blocked.
    """
    (other,) = (node for node in topology.group("dbservers") if node.name != host)
    return [other.addresses[ring] for ring in ("interconnect", "management")]


def _list_peer_controller_and_disk_ips(topology: Topology, host: str) -> list[str]:
    """List the IP addresses of the other controller and its disk on the disk array's internal network."""
    halves = zip(topology.group("controllers"), topology.group("disks"), strict=True)
    return [part.addresses["backplane"] for half in halves if half[0].name != host for part in half]


FAULTS = (
    NetworkPartition(
        name="split-brain",
        description=_("the database servers lose contact with each other, and both keep running"),
        symptom="server-state:exited",
        fits=("dbserver",),
        lost=_list_peer_node_addresses,
    ),
    NetworkPartition(
        name="array-split",
        description=_("inside the disk array, the controller reaches one disk only, and not the other controller"),
        symptom="array-controller|array-disk|array-down|array-path",
        fits=("controller",),
        lost=_list_peer_controller_and_disk_ips,
    ),
)

"""Cables pulled: all of a server's, or the one to a single network."""

from dataclasses import dataclass

from lab.core.text import _
from lab.core.topology import Host
from lab.replica.faults.cables import is_any_cable_unplugged, list_network_cables, plug_in_cable, unplug_cable
from lab.replica.faults.fault import Fault, RepairerRole
from lab.replica.handle import Replica


@dataclass(frozen=True, kw_only=True)
class UnplugNetworkCablesFault(Fault):
    """A fault that disconnects a server from `networks`, or from all networks if `networks` is empty."""

    networks: tuple[str, ...] = ()
    mended_by: RepairerRole = RepairerRole.ENGINEER

    def applies_to(self, host: Host) -> bool:
        """Return whether the host has a suitable type and is on every network that this fault disconnects."""
        return super().applies_to(host) and set(self.networks) <= set(host.addresses)

    def inject(self, replica: Replica, host: str) -> None:
        """Unplug the cables."""
        for cable in list_network_cables(replica, host, self.networks):
            unplug_cable(cable)

    def heal(self, replica: Replica, host: str) -> None:
        """Plug the cables in."""
        for cable in list_network_cables(replica, host, self.networks):
            if not cable.plugged:
                plug_in_cable(cable)

    def describe_if_present(self, replica: Replica, host: str) -> str:
        """Return a message if the server is disconnected from all of this fault's networks.

        Otherwise return an empty string.
        """
        wanted = self.networks or tuple(replica.topology.host(host).addresses)
        return (
            _("cable out: {}").format(", ".join(wanted))
            if set(wanted) <= set(_list_unplugged_networks(replica, host))
            else ""
        )

    def leftovers(self, replica: Replica) -> list[str]:
        """List the servers that are still disconnected from exactly this fault's networks.

        If a server's disconnected networks match no specific fault, `cut-all-networks` lists that server.
        """
        pulled = (
            {host: _list_unplugged_networks(replica, host) for host in self.applicable_hosts(replica.topology)}
            if is_any_cable_unplugged()
            else {}
        )
        named = {fault.networks for fault in (self, *FAULTS)}
        return [host for host, out in pulled.items() if out and self.networks == (out if out in named else ())]


def _list_unplugged_networks(replica: Replica, host: str) -> tuple[str, ...]:
    out = {cable.address for cable in list_network_cables(replica, host) if not cable.plugged}
    return tuple(network for network, address in replica.topology.host(host).addresses.items() if address in out)


FAULTS = (
    UnplugNetworkCablesFault(
        name="cut-all-networks",
        description=_("every network cable of the server is pulled"),
        symptom="unplugged|server-state:exited",
        clauses=("3.1-one-trigger-hardware", "3.1.2-trigger-server"),
    ),
    UnplugNetworkCablesFault(
        name="cut-lan",
        description=_("the server's cable to the hospital's network is pulled"),
        symptom="unplugged:lan",
        clauses=("3.1-one-trigger-hardware", "3.3.1-trigger-network"),
        networks=("lan",),
    ),
    UnplugNetworkCablesFault(
        name="cut-interconnect",
        description=_("only the cluster's interconnect is pulled"),
        symptom="unplugged:interconnect",
        networks=("interconnect",),
    ),
    *(
        UnplugNetworkCablesFault(
            name=f"cut-fabric{number}",
            description=_("the server's cable to storage switch {} is pulled").format(number),
            symptom=f"unplugged:fabric{number}",
            clauses=("3.1.1-trigger-switch",),
            networks=(f"fabric{number}",),
        )
        for number in (1, 2)
    ),
)

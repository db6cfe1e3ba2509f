"""The shared storage is lost for good: both nodes lose their database, and neither can take the storage again."""

from lab.core.text import _
from lab.replica.faults.cables import (
    VirtualNetworkCable,
    is_any_cable_unplugged,
    list_network_cables,
    plug_in_cable,
    unplug_cable,
)
from lab.replica.faults.fault import RepairerRole
from lab.replica.faults.power_loss import PowerCutFaultBase, cut_power
from lab.replica.handle import Replica


class SharedStorageOutageFault(PowerCutFaultBase):
    """A fault that powers off the active node and unplugs all disks of the array. The data stay intact."""

    def inject(self, replica: Replica, host: str) -> str:
        """Cut the server's power and unplug all disks."""
        off = cut_power(replica, host)
        for cable in _list_array_disk_network_cables(replica):
            unplug_cable(cable)
        out = self.describe_if_present(replica, host)
        return f"{off}, {out}" if off and out else ""

    def heal(self, replica: Replica, host: str) -> None:
        """Reconnect the simulated network cables of all disks in the shared disk array."""
        super().heal(replica, host)
        for cable in _list_array_disk_network_cables(replica):
            if not cable.plugged:
                plug_in_cable(cable)

    def describe_if_present(self, replica: Replica, host: str) -> str:
        """Return a message if all disks of the shared disk array are disconnected, or "" otherwise."""
        disk_cables = _list_array_disk_network_cables(replica) if is_any_cable_unplugged() else []
        lost = bool(disk_cables) and not any(cable.plugged for cable in disk_cables)
        return _("every disk's cable out") if lost else ""


def _list_array_disk_network_cables(replica: Replica) -> list[VirtualNetworkCable]:
    return [cable for disk in replica.topology.group("disks") for cable in list_network_cables(replica, disk.name)]


FAULT = SharedStorageOutageFault(
    name="storage-lost",
    description=_("the disk array no longer presents its LUN: the database cannot be opened on either node"),
    symptom="commit-fails",
    fits=("dbserver",),
    mended_by=RepairerRole.ENGINEER,
    clauses=("3.1-both-trigger", "3.2.1-trigger", "3.3.1-trigger-storage"),
)

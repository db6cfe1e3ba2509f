"""Nothing fails: the administrator moves the database to the other node, as for a failback or for maintenance."""

import re

from lab.core.errors import LabError
from lab.core.text import _
from lab.replica.faults.fault import Fault
from lab.replica.handle import Replica

GROUP = "g-db"
BANNED = re.compile(r'id="cli-ban-g-db-on-([\w-]+)"')


class PlannedSwitchoverFault(Fault):
    """A planned move of the database to the other node, implemented as a fault.

    Pacemaker bans the database's resource group from the node until the fault is healed.
    """

    def inject(self, replica: Replica, host: str) -> None:
        """Make Pacemaker move the database to the other node, by banning its resource group from `host`."""
        replica.exec(host, ["crm_resource", "--ban", "-r", GROUP, "-N", host], timeout=20)

    def heal(self, replica: Replica, host: str) -> None:
        """Remove the Pacemaker ban that keeps the database off `host`. Any running node can run the command."""
        for node in replica.topology.group("dbservers"):
            if (
                _command_output_or_none(replica, node.name, ["crm_resource", "--clear", "-r", GROUP, "-N", host])
                is not None
            ):
                return

    def describe_if_present(self, replica: Replica, host: str) -> str:
        """Return a message if Pacemaker bans the database from `host`, or "" if it does not."""
        return _("the cluster bans {} from {}").format(GROUP, host) if host in self.leftovers(replica) else ""

    def leftovers(self, replica: Replica) -> list[str]:
        """List the nodes from which Pacemaker still bans the database's resource group."""
        for node in replica.topology.group("dbservers"):
            text = _command_output_or_none(replica, node.name, ["cibadmin", "--query", "--scope", "constraints"])
            if text is not None:
                return sorted(set(BANNED.findall(text)))
        return []


def _command_output_or_none(replica: Replica, host: str, argv: list[str]) -> str | None:
    try:
        return replica.exec(host, argv, timeout=10).stdout if replica.container(host).status == "running" else None
    except LabError:
        return None


FAULT = PlannedSwitchoverFault(
    name="switchover",
    description=_("the database is moved to the other node on purpose (failback)"),
    symptom="resource-banned:g-db",
    fits=("dbserver",),
)

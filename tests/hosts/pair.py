"""The database pair as it is now: which node is active, what its configuration says."""

import xml.etree.ElementTree as ET
from dataclasses import dataclass

from lab.provision.hospital import SiteReplica
from lab.replica.docker.execution import CompletedCommand


@dataclass(frozen=True)
class Pair:
    """The database pair: an active node that runs the database, and a passive one."""

    lab: SiteReplica
    active: str
    passive: str

    def on_active(self, *argv: str) -> CompletedCommand:
        """Run a command on the active node without checking its status."""
        return self.lab.exec(self.active, argv, check=False)

    def on_passive(self, *argv: str) -> CompletedCommand:
        """Run a command on the passive node without checking its status."""
        return self.lab.exec(self.passive, argv, check=False)

    def xml(self, *argv: str) -> ET.Element:
        """Run a cluster command on the active node and return its XML."""
        return ET.fromstring(self.lab.exec(self.active, argv).stdout)


def find_pair(lab: SiteReplica) -> Pair:
    """Return the pair of a lab that is up."""
    active = lab.find_active_node()
    assert active is not None, "no database server holds the service address"
    names = [host.name for host in lab.topology.group("dbservers")]
    return Pair(lab, active, next(name for name in names if name != active))

"""A node that hangs is not switched off, and the disk array lets both nodes write."""

from __future__ import annotations

from lab.replica.provision import Lab
from tests.mutants.live_mutant import LiveMutant
from tests.mutants.replica import before_the_fault, hopeless, without_fencing

CONTROLLER = "/opt/array/lab/services/array/controller.py"


def let_everybody_write(lab: Lab) -> None:
    without_fencing(lab)
    for host in lab.topology.group("controllers"):
        lab.exec(host.name, ["sed", "-i", "s/!= mirror.state.reserved_by:/is None:/", CONTROLLER])
        lab.exec(host.name, ["sed", "-i", 's/if holder not in ("", initiator):/if False:/', CONTROLLER])
        lab.exec(host.name, ["systemctl", "restart", "disk-array"])


MUTANT = LiveMutant(
    ("one-node-open", "storage-lock"), lambda: hopeless("freeze"), prelude=before_the_fault(let_everybody_write)
)

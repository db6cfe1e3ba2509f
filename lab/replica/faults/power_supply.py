"""A BMC that does not answer, alone or together with its server: fencing cannot confirm that the server is off.

The classic weakness of fencing by a BMC that has the server's own power supply: Pacemaker Explained, "Fencing".
"""

from __future__ import annotations

from lab.core.text import _
from lab.core.topology import Host
from lab.replica.faults.fault import Fault, Repairer, Replica
from lab.replica.faults.power_loss import cut_power
from lab.replica.faults.processes import init_pid_of, is_off
from lab.services.bmc.silence import silence, unsilence


class BmcDead(Fault):
    """The BMC's container is killed; the server goes on."""

    def applies_to(self, host: Host) -> bool:
        """Tell whether the host has a BMC."""
        return "bmc" in host.vars

    def inject(self, lab: Replica, host: str) -> str:
        """Cut the BMC's power."""
        off = cut_power(lab, _bmc(lab, host))
        return off and f"BMC's {off}"

    def heal(self, lab: Replica, host: str) -> None:
        """Start the BMC, as happens when its power returns."""
        for name in (host, _bmc(lab, host)):
            unsilence(init_pid_of(lab, name))
        lab.container(_bmc(lab, host)).start()

    def shows(self, lab: Replica, host: str) -> str:
        """Report whether the BMC is off."""
        return _("BMC's power off") if is_off(lab, _bmc(lab, host)) else ""


class PowerSupply(BmcDead):
    """A failed power supply, which turns off both the server and its BMC."""

    def inject(self, lab: Replica, host: str) -> str:
        """Cut the power of the server and its BMC."""
        silence(init_pid_of(lab, host))
        bmc, server = super().inject(lab, host), cut_power(lab, host)
        return f"{server}, {bmc}" if bmc and server else ""

    def leftovers(self, lab: Replica) -> list[str]:
        """Return no servers: `bmc-dead` already detects this fault."""
        return []


def _bmc(lab: Replica, host: str) -> str:
    return str(lab.topology.host(host).vars["bmc"])


FAULTS = (
    BmcDead(
        name="bmc-dead",
        description=_("the server's BMC no longer answers"),
        symptom="bmc-unreachable",
        mended_by=Repairer.ENGINEER,
    ),
    PowerSupply(
        name="power-supply",
        description=_("the server's power supply dies, and its BMC is off with it"),
        symptom="server-state:exited",
        mended_by=Repairer.ENGINEER,
        clauses=("3.1-one-trigger-hardware",),
    ),
)

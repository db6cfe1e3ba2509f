"""A BMC that does not answer, alone or together with its server: fencing cannot confirm that the server is off.

The classic weakness of fencing by a BMC that has the server's own power supply: Pacemaker Explained, "Fencing".
"""

from lab.core.text import _
from lab.core.topology import Host
from lab.replica.faults.fault import Fault, RepairerRole
from lab.replica.faults.power_loss import cut_power
from lab.replica.faults.processes import get_container_init_pid, is_host_powered_off
from lab.replica.handle import Replica
from lab.services.bmc.silence import drop_all_packets, stop_dropping_packets


class BmcPowerLossFault(Fault):
    """A fault that kills the container of a server's BMC, while the server keeps running."""

    def applies_to(self, host: Host) -> bool:
        """Tell whether the host has a BMC."""
        return "bmc" in host.vars

    def inject(self, replica: Replica, host: str) -> str:
        """Power off the server's BMC. Return a confirmation message, or "" if that failed."""
        off = cut_power(replica, _get_bmc_name(replica, host))
        return off and f"BMC's {off}"

    def heal(self, replica: Replica, host: str) -> None:
        """Unblock the network traffic of the server and its BMC, and start the BMC's container."""
        for name in (host, _get_bmc_name(replica, host)):
            stop_dropping_packets(get_container_init_pid(replica, name))
        replica.container(_get_bmc_name(replica, host)).start()

    def describe_if_present(self, replica: Replica, host: str) -> str:
        """Return a message if the server's BMC is off, or an empty string otherwise."""
        return _("BMC's power off") if is_host_powered_off(replica, _get_bmc_name(replica, host)) else ""


class PowerSupplyFailure(BmcPowerLossFault):
    """A failed power supply, which turns off both the server and its BMC."""

    def inject(self, replica: Replica, host: str) -> str:
        """Cut the power of the server and its BMC."""
        drop_all_packets(get_container_init_pid(replica, host))
        bmc, server = super().inject(replica, host), cut_power(replica, host)
        return f"{server}, {bmc}" if bmc and server else ""

    def leftovers(self, replica: Replica) -> list[str]:
        """Return an empty list, because the fault `bmc-dead` already reports the servers whose BMC is off."""
        return []


def _get_bmc_name(replica: Replica, host: str) -> str:
    return str(replica.topology.host(host).vars["bmc"])


FAULTS = (
    BmcPowerLossFault(
        name="bmc-dead",
        description=_("the server's BMC no longer answers"),
        symptom="bmc-unreachable",
        mended_by=RepairerRole.ENGINEER,
    ),
    PowerSupplyFailure(
        name="power-supply",
        description=_("the server's power supply dies, and its BMC is off with it"),
        symptom="server-state:exited",
        mended_by=RepairerRole.ENGINEER,
        clauses=("3.1-one-trigger-hardware",),
    ),
)

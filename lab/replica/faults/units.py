"""Faults in which a systemd unit is stopped, disabled or hung."""

from dataclasses import dataclass

from lab.core.text import _
from lab.replica.faults.shell import ShellFault


@dataclass(frozen=True)
class SystemdUnitFaultFactory:
    """A systemd unit for which the faults "stopped", "disabled" and "hangs" can be created.

    Attributes:
        name: The prefix of the fault names, such as `cluster` in `cluster-disabled`.
        unit: The unit's name in systemd.
        description: What the unit is called in messages.
        fits: The server classes that run the unit, such as `dbserver`.
    """

    name: str
    unit: str
    description: str
    fits: tuple[str, ...]

    def make_stopped_fault(self) -> ShellFault:
        """Return a fault that, when injected, stops this systemd unit with `systemctl stop`."""
        return ShellFault(
            name=f"{self.name}-stopped",
            description=_("{} was stopped, and not started again").format(self.description),
            fits=self.fits,
            symptom=f"unit-stopped:{self.unit}",
            inject=f"systemctl stop {self.unit}",
            heal=f"systemctl start {self.unit}",
            shows=f"systemctl is-active {self.unit} | grep inactive",
        )

    def make_disabled_fault(self) -> ShellFault:
        """Return a fault that disables this systemd unit. The unit keeps running but will not start at boot."""
        return ShellFault(
            name=f"{self.name}-disabled",
            description=_("{} runs, but would not start at boot").format(self.description),
            fits=self.fits,
            symptom=f"unit-disabled:{self.unit}",
            inject=f"systemctl disable {self.unit}",
            heal=f"systemctl enable {self.unit}",
            shows=f"systemctl is-enabled {self.unit} | grep disabled",
        )

    def make_hung_fault(self) -> ShellFault:
        """Return a fault that suspends this systemd unit's processes with SIGSTOP.

        The unit then answers no requests, but its sockets stay open and systemd reports it as active.
        """
        return ShellFault(
            name=f"{self.name}-hangs",
            description=_("{} hangs").format(self.description),
            fits=self.fits,
            symptom=f"unit-hangs:{self.unit}",
            inject=f"systemctl kill --signal STOP {self.unit}",
            heal=f"systemctl kill --signal CONT {self.unit}",
            shows=f"grep 'T (stopped)' /proc/$(systemctl show -p MainPID --value {self.unit})/status",
        )


NODE, APP, EMERGENCY = ("dbserver",), ("appserver",), ("emergency",)
VOTE = SystemdUnitFaultFactory("third-vote", "corosync-qnetd.service", _("the quorum device"), EMERGENCY)
VOTER = SystemdUnitFaultFactory("vote-client", "corosync-qdevice.service", _("the node's quorum device client"), NODE)
CLUSTER = SystemdUnitFaultFactory("cluster", "pacemaker.service", _("the cluster"), NODE)
DUMPS = SystemdUnitFaultFactory("dump-source", "dump-source.socket", _("the source of the nightly dumps"), NODE)
CHECK = SystemdUnitFaultFactory("standby-check", "standby-check.timer", _("the passive node's daily check"), NODE)
COPY = SystemdUnitFaultFactory("copy-database", "emergency-database.service", _("the emergency database"), EMERGENCY)
HTTP = SystemdUnitFaultFactory("httpserver", "haproxy.service", _("the HttpServer"), APP)
CE00, CE01 = (SystemdUnitFaultFactory(f"ce{n}", f"ce@{n}.service", _("CE{}").format(n), APP) for n in ("00", "01"))
FIRMWARE = SystemdUnitFaultFactory("controller", "disk-array.service", _("the controller's firmware"), ("controller",))
REDFISH = SystemdUnitFaultFactory("redfish", "bmc.service", _("the BMC's Redfish service"), ("bmc",))
FAULTS = (
    *(unit.make_stopped_fault() for unit in (VOTE, VOTER, DUMPS, CHECK, COPY, HTTP, CE00, CE01, FIRMWARE, REDFISH)),
    *(unit.make_disabled_fault() for unit in (VOTE, CLUSTER, COPY, HTTP, CE00, CE01, FIRMWARE, REDFISH)),
    *(unit.make_hung_fault() for unit in (VOTE, HTTP, FIRMWARE, REDFISH)),
)

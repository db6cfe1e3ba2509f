"""What a fault is, and what it needs of the replica."""

from abc import ABC, abstractmethod
from dataclasses import dataclass
from enum import StrEnum
from typing import ClassVar

from lab.core.problems import parse_problem_pattern
from lab.core.topology import Host, Topology
from lab.replica.handle import Replica


class RepairerRole(StrEnum):
    """The party that repairs a fault: the administrator, a hardware engineer, or the system itself.

    In a training exercise, the trainee is the administrator, and calls the engineer for hardware faults.
    """

    ADMINISTRATOR = "administrator"
    ENGINEER = "engineer"
    SYSTEM = "system"  # the cluster or systemd, unaided


@dataclass(frozen=True, kw_only=True)
class Fault(ABC):
    """A failure that can be injected into a server.

    Use the subclass `ShellFault` to define a fault with shell commands.

    Attributes:
        name: The name in commands and rehearsals. It consists of a-z, 0-9 and hyphens.
        description: A one-line description of the fault.
        fits: The server classes that can have this fault. An empty tuple means all classes.
        mended_by: Who repairs the fault: `administrator` (the default), `engineer` or `system`.
        clauses: The ids of the plan clauses that the fault triggers or disturbs.
        sample_only: Whether the fault needs the sample hospital's programs or tables.
        needs_work: Whether the fault has an effect only while clients send requests.
        survives_reboot: Whether only a running server can be healed. If it is off, the lab heals it after its boot.
        symptom: The problem that `lab status` should report for this fault, such as `unit-stopped:haproxy.*`.
        needs_second_site: Whether the fault needs the standby database. Only a subclass can set it.
    """

    name: str
    description: str
    fits: tuple[str, ...] = ()
    mended_by: RepairerRole = RepairerRole.ADMINISTRATOR
    clauses: tuple[str, ...] = ()
    sample_only: bool = False
    needs_work: bool = False
    survives_reboot: bool = False
    symptom: str = ""
    needs_second_site: ClassVar[bool] = False

    def __post_init__(self) -> None:
        parse_problem_pattern(self.symptom)

    def prepare_injection(self, replica: Replica, host: str) -> None:  # noqa: B027 - most faults are injected quickly enough
        """Do a quick first part of the fault, such as blocking packets, before the slower `inject` runs.

        In this way, several servers can fail at the same moment. The default does nothing.
        """

    @abstractmethod
    def inject(self, replica: Replica, host: str) -> str | None:
        """Cause the fault on the server.

        Returns:
            None for a lasting fault; the caller then confirms it with `describe_if_present`. A short fault,
            such as a crash, returns a message that confirms it, or an empty string if it had no effect.

        Raises:
            BadInput: The fault does not apply to the server now. Nothing was changed.
        """

    def heal(self, replica: Replica, host: str) -> None:  # noqa: B027 - some faults leave nothing behind
        """Remove the cause of the fault from the server.

        It is safe to call this twice. The server is not powered on, because that is a step of the plan.
        """

    def describe_if_present(self, replica: Replica, host: str) -> str:
        """Return a one-line message if the server currently has this fault, or an empty string otherwise.

        An implementation must also work when the server is powered off or frozen.
        """
        return ""

    def describe_effect(self, replica: Replica, host: str) -> str:
        """Describe the effect of a fault that shows only while clients send requests.

        Return an empty string if the fault has had no effect since the clients started.
        """
        return self.describe_if_present(replica, host)

    def leftovers(self, replica: Replica) -> list[str]:
        """List the servers that still have this fault, even if the lab has no record of injecting it.

        It is called twice in each rehearsal.
        """
        return [host for host in self.applicable_hosts(replica.topology) if self.describe_if_present(replica, host)]

    def applies_to(self, host: Host) -> bool:
        """Return whether the fault can be injected into this type of server, such as a database server."""
        return not self.fits or host.server_class in self.fits

    def applicable_hosts(self, topology: Topology) -> list[str]:
        """List the servers that the fault applies to, cold spares included."""
        if self.needs_second_site and not topology.settings.standby:
            return []
        return [host.name for host in topology.hosts.values() if self.applies_to(host)]

"""Faults in which a node loses Corosync, multipath or the service address."""

from dataclasses import dataclass

from lab.core.text import _
from lab.replica.faults.fault import Fault, RepairerRole
from lab.replica.faults.processes import (
    get_container_init_pid,
    get_pid_namespace,
    kill_processes_and_confirm,
    list_pids_in_namespace,
    read_process_command_line,
)
from lab.replica.faults.shell import ShellFault
from lab.replica.handle import Replica


@dataclass(frozen=True, kw_only=True)
class KillMatchingProcesses(Fault):
    """A fault that sends SIGKILL to each process on a server whose command line contains `command`."""

    command: str
    fits: tuple[str, ...] = ("dbserver",)

    def inject(self, replica: Replica, host: str) -> str:
        """Kill the matching processes."""
        pids = list_pids_in_namespace(get_pid_namespace(get_container_init_pid(replica, host)))
        return kill_processes_and_confirm(
            [pid for pid in pids if self.command in read_process_command_line(pid)], self.command
        )


FAULTS = (
    KillMatchingProcesses(
        name="kill-corosync",
        description=_("Corosync crashes, and the other node considers the server lost"),
        symptom="server-state:exited",
        command="/usr/sbin/corosync -f",
    ),
    KillMatchingProcesses(
        name="kill-multipath",
        description=_("the multipath driver crashes, and the server loses the shared disk"),
        symptom="unit-failed:lab-array-host*|resource-failed|server-state:exited",
        mended_by=RepairerRole.SYSTEM,
        command="-m lab.services.array host",
    ),
    ShellFault(
        name="address-lost",
        description=_("a restart of the network takes the service address off the server"),
        symptom="resource-failed:vip*",
        fits=("dbserver",),
        mended_by=RepairerRole.SYSTEM,
        inject="ip -4 addr flush to $address/24 secondary",
        heal=":",
        shows="ip addr show to $service_address | grep -q . && exit 1; mountpoint /opt/oracle/oradata/",
    ),
)

"""A program of an application server crashes or hangs: CE00, CE01, or the HttpServer in front of them."""

import signal
from contextlib import suppress
from dataclasses import dataclass

from lab.core.text import _
from lab.replica.faults import processes
from lab.replica.faults.fault import Fault, RepairerRole
from lab.replica.faults.processes import PROC, is_running, read_process_command_line
from lab.replica.faults.shell import ShellFault
from lab.replica.handle import Replica

PROGRAMS = ("CE00", "CE01")
HTTP_SERVER = "haproxy.service"


@dataclass(frozen=True, kw_only=True)
class ApplicationInstanceFault(Fault):
    """A fault in one of an application server's two programs, which `instance` names: CE00 or CE01."""

    instance: str
    fits: tuple[str, ...] = ("appserver",)
    clauses: tuple[str, ...] = ("3.1.2-trigger-program",)

    @property
    def unit(self) -> str:
        """The program's systemd unit."""
        return get_systemd_unit_name(self.instance)


class KillApplicationFault(ApplicationInstanceFault):
    """A fault that kills an application program with SIGKILL, after which systemd restarts the program."""

    def inject(self, replica: Replica, host: str) -> str:
        """Kill the program's processes."""
        return processes.kill_processes_and_confirm(list_application_pids(replica, host, self.instance), self.instance)

    def heal(self, replica: Replica, host: str) -> None:
        """Run `systemctl reset-failed` for the systemd service of the killed program."""
        _reset_failed_unit(replica, host, self.unit)


class HangApplicationFault(ApplicationInstanceFault):
    """A fault that suspends an application program with SIGSTOP, so that clients connect but get no response."""

    def inject(self, replica: Replica, host: str) -> str:
        """Suspend the program's processes."""
        pids = list_application_pids(replica, host, self.instance)
        return processes.suspend_processes_and_confirm(pids, self.instance)

    def heal(self, replica: Replica, host: str) -> None:
        """Resume the program's processes."""
        processes.send_signal_to_processes(list_application_pids(replica, host, self.instance), signal.SIGCONT)

    def describe_if_present(self, replica: Replica, host: str) -> str:
        """Return a message if the program's processes are suspended, or an empty string otherwise."""
        pids = list_application_pids(replica, host, self.instance)
        return processes.describe_suspended_processes(pids, self.instance)


class KillHttpServer(Fault):
    """A fault that kills the HTTP server (HAProxy) with SIGKILL, after which systemd restarts it."""

    def inject(self, replica: Replica, host: str) -> str:
        """Kill HAProxy's processes."""
        pids = [
            pid
            for pid in processes.list_server_pids(replica, host)
            if read_process_command_line(pid).startswith("/usr/sbin/haproxy ")
        ]
        return processes.kill_processes_and_confirm(pids, _("the HttpServer"))

    def heal(self, replica: Replica, host: str) -> None:
        """Run `systemctl reset-failed` for the HAProxy service."""
        _reset_failed_unit(replica, host, HTTP_SERVER)


def get_systemd_unit_name(program: str) -> str:
    """Return a program's systemd unit, such as `ce@00.service` for CE00."""
    return f"ce@{program[2:]}.service"


def _reset_failed_unit(replica: Replica, host: str, unit: str) -> None:
    if is_running(replica, host):
        replica.exec(host, ["systemctl", "reset-failed", unit], check=False)


def list_application_pids(replica: Replica, host: str, instance: str) -> list[int]:
    """List the host PIDs of an application instance, by HIS_INSTANCE in their environment or by their unit."""
    return [
        pid
        for pid in processes.list_server_pids(replica, host)
        if f"HIS_INSTANCE={instance}" in read_process_environment(pid)
        or _is_in_unit(pid, get_systemd_unit_name(instance))
    ]


def _is_in_unit(pid: int, unit: str) -> bool:
    """Return whether systemd counts a process to this unit. Programs such as nginx overwrite their environment."""
    with suppress(OSError):
        return f"/{unit}\n" in (PROC / str(pid) / "cgroup").read_text()
    return False


def read_process_environment(pid: int) -> list[str]:
    """Return a process's initial environment as NAME=value; empty if it has ended."""
    with suppress(OSError):
        return (PROC / str(pid) / "environ").read_text(errors="replace").split("\0")
    return []


FAULTS = (
    *(
        KillApplicationFault(
            name=f"kill-{ce.lower()}",
            description=_("{} crashes").format(ce),
            symptom=f"unit-crashed:{get_systemd_unit_name(ce)}",
            mended_by=RepairerRole.SYSTEM,
            instance=ce,
        )
        for ce in PROGRAMS
    ),
    *(
        HangApplicationFault(
            name=f"hang-{ce.lower()}",
            description=_("{} hangs and answers nothing").format(ce),
            symptom=f"unit-hangs:{get_systemd_unit_name(ce)}",
            instance=ce,
        )
        for ce in PROGRAMS
    ),
    KillHttpServer(
        name="kill-httpserver",
        description=_("the HttpServer crashes and is restarted"),
        symptom=f"unit-crashed:{HTTP_SERVER}",
        fits=("appserver",),
        mended_by=RepairerRole.SYSTEM,
    ),
    ShellFault(
        name="httpserver-dead",
        description=_("the HttpServer crashes and cannot be restarted"),
        symptom="commit-fails",
        fits=("appserver",),
        clauses=("3.1.2-trigger-server",),
        survives_reboot=True,
        inject=f"systemctl mask {HTTP_SERVER}; pkill -KILL -x haproxy",
        heal=f"systemctl unmask {HTTP_SERVER}; systemctl start {HTTP_SERVER}",
        shows=f"! pgrep -x haproxy && [ $(systemctl is-enabled {HTTP_SERVER}) = masked ] && echo haproxy is masked",
    ),
)

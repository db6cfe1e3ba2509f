"""Faults in which the database instance crashes or hangs on a healthy server."""

import signal

from lab.core.text import _
from lab.replica.faults.fault import Fault, RepairerRole
from lab.replica.faults.processes import (
    describe_suspended_processes,
    kill_processes_and_confirm,
    list_database_pids,
    require_database_pids,
    send_signal_to_processes,
    suspend_processes_and_confirm,
)
from lab.replica.handle import Replica


class KillDatabase(Fault):
    """A fault that kills all database processes, after which the cluster or the broker restarts the database."""

    def inject(self, replica: Replica, host: str) -> str:
        """Kill the database's processes."""
        return kill_processes_and_confirm(require_database_pids(replica, host), _("the database"))


class HangDatabase(Fault):
    """A fault that suspends all database processes with SIGSTOP, so that clients connect but get no response."""

    def inject(self, replica: Replica, host: str) -> str:
        """Suspend the database's processes."""
        return suspend_processes_and_confirm(require_database_pids(replica, host), _("the database"))

    def heal(self, replica: Replica, host: str) -> None:
        """Resume the database's processes."""
        send_signal_to_processes(list_database_pids(replica, host), signal.SIGCONT)

    def describe_if_present(self, replica: Replica, host: str) -> str:
        """Return a message if the database's processes are suspended, or an empty string otherwise."""
        return describe_suspended_processes(list_database_pids(replica, host), _("the database"))


FAULTS = (
    KillDatabase(
        name="kill-database",
        description=_("the database's processes are killed"),
        symptom="resource-failed:database*",
        fits=("dbserver", "standby"),
        mended_by=RepairerRole.SYSTEM,
        clauses=("3.1-one-trigger-database",),
    ),
    HangDatabase(
        name="hang-database",
        description=_("the database hangs while the operating system runs"),
        symptom="resource-failed:database*",
        fits=("dbserver",),
        mended_by=RepairerRole.SYSTEM,
        clauses=("3.1-one-trigger-database",),
    ),
)

"""An operator restarts a server that is in use."""

from lab.core.text import _
from lab.replica.faults.fault import Fault, RepairerRole
from lab.replica.faults.processes import get_container_init_pid, has_process_exited
from lab.replica.handle import Replica

STOP_SECONDS = 10


class RebootServerFault(Fault):
    """A clean shutdown followed by an immediate start."""

    def inject(self, replica: Replica, host: str) -> str:
        """Restart the server's container."""
        first = get_container_init_pid(replica, host)
        if not first:
            return ""
        replica.container(host).restart(timeout=STOP_SECONDS)
        return _("every process from before the restart is gone") if has_process_exited(first) else ""


FAULT = RebootServerFault(
    name="restart",
    description=_("the server is shut down properly and restarted at once"),
    mended_by=RepairerRole.SYSTEM,
)

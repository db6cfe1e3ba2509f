"""An operator restarts a server that is in use."""

from __future__ import annotations

from lab.core.text import Text
from lab.replica.faults.fault import Fault, Repairer, Replica
from lab.replica.faults.processes import has_ended, init_pid_of

STOP_SECONDS = 10


class Restart(Fault):
    """A clean shutdown followed by an immediate start."""

    def inject(self, lab: Replica, host: str) -> str:
        """Restart the server's container."""
        first = init_pid_of(lab, host)
        if not first:
            return ""
        lab.container(host).restart(timeout=STOP_SECONDS)
        return (
            Text("every process from before the restart is gone", "重启前的进程均已不存在") if has_ended(first) else ""
        )


FAULT = Restart(
    name="restart",
    en="the server is shut down properly and restarted at once",
    zh="服务器正常关机后立即重启",
    mended_by=Repairer.SYSTEM,
)

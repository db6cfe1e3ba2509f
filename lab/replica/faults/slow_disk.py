"""A disk of the array wears out: it still works, but slowly."""

from contextlib import suppress

from lab.core.errors import StepFailed
from lab.core.text import _
from lab.replica.docker.array import send_disk_request
from lab.replica.faults.fault import Fault, RepairerRole
from lab.replica.faults.processes import get_container_init_pid
from lab.replica.handle import Replica

DELAY_S = 0.4


class SlowDisk(Fault):
    """A disk that delays each read, write and flush."""

    def inject(self, replica: Replica, host: str) -> None:
        """Make the simulated disk delay every read, write and flush by DELAY_S seconds."""
        send_disk_request(replica.topology, host, {"op": "delay", "seconds": DELAY_S})

    def heal(self, replica: Replica, host: str) -> None:
        """Set the simulated disk's I/O delay back to zero.

        A disk that is off or unreachable is skipped, because a restart also clears the delay.
        """
        if get_container_init_pid(replica, host):
            with suppress(StepFailed):
                send_disk_request(replica.topology, host, {"op": "delay", "seconds": 0})

    def describe_if_present(self, replica: Replica, host: str) -> str:
        """Return a message with the disk's injected I/O delay, or "" if no delay is detected."""
        with suppress(StepFailed):
            if get_container_init_pid(replica, host) and (
                delay := send_disk_request(replica.topology, host, {"op": "status"})["delay"]
            ):
                return _("the disk reports a delay of {} s").format(delay)
        return ""


FAULT = SlowDisk(
    name="slow-disk",
    description=_("a disk of the array answers every read and write {} s late").format(DELAY_S),
    symptom="array-disk",
    fits=("disk",),
    mended_by=RepairerRole.ENGINEER,
    clauses=("3.1.1-trigger-disk",),
)

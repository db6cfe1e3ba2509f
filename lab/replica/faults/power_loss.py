"""The server loses power: everything on it ends at once, and it sends no further packet."""

from docker.errors import APIError

from lab.core.text import _
from lab.replica.docker.containers import OFF
from lab.replica.faults.fault import Fault, RepairerRole
from lab.replica.faults.processes import get_container_init_pid, has_process_exited, wait_for_condition
from lab.replica.handle import Replica
from lab.services.bmc.firmware import is_rebooting
from lab.services.bmc.silence import drop_all_packets, stop_dropping_packets


class PowerCutFaultBase(Fault):
    """The base class of faults that block a server's network packets and then cut its power."""

    def prepare_injection(self, replica: Replica, host: str) -> None:
        """Block all the server's packets."""
        drop_all_packets(get_container_init_pid(replica, host))

    def heal(self, replica: Replica, host: str) -> None:
        """Stop blocking the server's network packets.

        They are still blocked if the lab was interrupted between blocking them and cutting the power.
        """
        stop_dropping_packets(get_container_init_pid(replica, host))


class PowerLoss(PowerCutFaultBase):
    """A power cut. After healing, the server stays off until an operator switches it on."""

    def inject(self, replica: Replica, host: str) -> str:
        """Cut the server's power."""
        return cut_power(replica, host)

    def describe_if_present(self, replica: Replica, host: str) -> str:
        """Return a message if the server is off, or an empty string otherwise."""
        return "" if get_container_init_pid(replica, host) else _("power off")

    def leftovers(self, replica: Replica) -> list[str]:
        """Return an empty list, because the health checks already report servers that are powered off."""
        return []


def cut_power(replica: Replica, host: str) -> str:
    """Simulate a power cut: block the server's network packets, then kill its container.

    Return a message that confirms the server is off, or an empty string if it is still running.
    """
    confirmation = _silence_and_kill_container(replica, host)
    state = replica.container(host).attrs["State"]
    if confirmation and (is_rebooting(state) or state["Pid"]):  # the kill came in the middle of a reboot
        wait_for_condition(lambda: not is_rebooting(replica.container(host).attrs["State"]))
        _silence_and_kill_container(replica, host)
    return confirmation


def _silence_and_kill_container(replica: Replica, host: str) -> str:
    container = replica.container(host)
    init_pid = int(container.attrs["State"]["Pid"])
    drop_all_packets(init_pid)
    try:
        container.kill()
    except APIError as error:
        if error.status_code != OFF:
            raise
        return _("power off already")
    return _("power off") if wait_for_condition(lambda: has_process_exited(init_pid)) else ""


FAULT = PowerLoss(
    name="power-loss",
    description=_("the power suddenly fails"),
    symptom="server-state:exited",
    mended_by=RepairerRole.ENGINEER,
    clauses=(
        *("3.1-one-trigger-hardware", "3.1-both-trigger", "3.1.1-trigger-disk", "3.1.1-trigger-controller"),
        *("3.1.2-trigger-server", "3.2.1-trigger", "3.3.1-trigger-room"),
    ),
)

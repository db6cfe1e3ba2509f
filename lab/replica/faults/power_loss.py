"""The server loses power: everything on it ends at once, and it sends no further packet."""

from __future__ import annotations

from docker.errors import APIError

from lab.core.text import Text
from lab.replica.docker.containers import OFF
from lab.replica.faults.fault import Fault, Mender, Replica
from lab.replica.faults.processes import first_process, has_ended, soon
from lab.services.bmc.silence import silence, unsilence


class CutsPower(Fault):
    """A fault that calls `cut_power`."""

    def begin(self, lab: Replica, host: str) -> None:
        silence(first_process(lab, host))

    def heal(self, lab: Replica, host: str) -> None:
        """Reconnect a server that was silenced, if the lab was stopped before it cut the power."""
        unsilence(first_process(lab, host))


class PowerLoss(CutsPower):
    """When it is healed the power is back, but an operator has to press the button."""

    def inject(self, lab: Replica, host: str) -> str:
        return cut_power(lab, host)

    def shows(self, lab: Replica, host: str) -> str:
        return "" if first_process(lab, host) else Text("power off", "已断电")

    def left(self, lab: Replica) -> list[str]:
        """A server that is off is not broken: switching it on is the plan's step, and the steady state's to judge."""
        return []


def cut_power(lab: Replica, host: str) -> str:
    """Silence the server, then kill its processes. Returns the proof, which holds even if it is switched on again at
    once: its first process has ended. Empty if it has not."""
    container = lab.container(host)
    first = int(container.attrs["State"]["Pid"])
    silence(first)
    try:
        container.kill()
    except APIError as error:
        if error.status_code != OFF:
            raise
        return Text("power off already", "此前已断电")
    return Text("power off", "已断电") if soon(lambda: has_ended(first)) else ""


FAULT = PowerLoss(
    name="power-loss",
    en="the server suddenly loses power",
    zh="服务器突然断电",
    symptom="server-state:exited",
    mended_by=Mender.ENGINEER,
    clauses=(
        *("3.1-one-trigger-hardware", "3.1-both-trigger", "3.1.1-trigger-disk", "3.1.1-trigger-controller"),
        *("3.1.2-trigger-server", "3.2.1-trigger", "3.3.1-trigger-room"),
    ),
)

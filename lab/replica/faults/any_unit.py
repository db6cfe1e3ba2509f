"""The faults `stop:UNIT`, `kill:UNIT` and `hang:UNIT`, which fit any systemd unit of any server."""

import re
from dataclasses import dataclass

from lab.core.errors import BadInput
from lab.core.text import _
from lab.replica.faults.fault import Fault
from lab.replica.faults.processes import is_running
from lab.replica.handle import Replica

NAME = re.compile(r"(stop|kill|hang):(\w[\w@.-]*)", re.ASCII)
# By action: the description, the problem that `lab status` reports, and the arguments of systemctl.
ACTIONS = {
    "stop": (_("{} was stopped, and not started again"), "unit-stopped:{}", ["stop"]),
    "kill": (_("{} crashes"), "", ["kill", "--signal=KILL"]),  # systemd may start it again
    "hang": (_("{} hangs"), "unit-hangs:{}", ["kill", "--signal=STOP"]),
}
STATE = r"""systemctl is-active "$0"; ps -o state= -p "$(systemctl show -p MainPID --value "$0")" 2>/dev/null"""


@dataclass(frozen=True, kw_only=True)
class UnitFault(Fault):
    """One of ACTIONS on a unit that runs."""

    action: str
    unit: str

    def inject(self, replica: Replica, host: str) -> str | None:
        """Stop, kill or suspend the unit. Raises BadInput if it does not run."""
        if replica.exec(host, ["systemctl", "is-active", self.unit], check=False).status:
            what = _("{} does not run on {}").format(self.unit, host)
            raise BadInput(what, todo=_("See `lab shell {} systemctl`").format(host))
        replica.exec(host, ["systemctl", *ACTIONS[self.action][2], self.unit], timeout=120)
        return _("the processes of {} were killed").format(self.unit) if self.action == "kill" else None

    def heal(self, replica: Replica, host: str) -> None:
        """Let the unit run again, and forget its failure. A server that is off starts it at its next boot."""
        if is_running(replica, host):
            for arguments in (["kill", "--signal=CONT"], ["reset-failed"]):
                replica.exec(host, ["systemctl", *arguments, self.unit], check=False)
            replica.exec(host, ["systemctl", "start", self.unit], timeout=120)

    def describe_if_present(self, replica: Replica, host: str) -> str:
        """Return the unit's state if it does not run or is suspended, or an empty string otherwise."""
        if not is_running(replica, host):
            return ""
        state, *process = replica.exec(host, ["sh", "-c", STATE, self.unit], check=False).stdout.split() or [""]
        if self.action == "hang":
            return self.description if process == ["T"] else ""
        return state if state in ("inactive", "failed") else ""


def make_fault_of_unit(name: str) -> Fault | None:
    """Return the fault with a name such as `stop:keepalived`; None for a name of another form."""
    if not (match := NAME.fullmatch(name)):
        return None
    unit = match[2] if match[2].endswith((".service", ".socket", ".timer")) else f"{match[2]}.service"
    description, symptom, _arguments = ACTIONS[match[1]]
    return UnitFault(
        name=name, description=description.format(unit), symptom=symptom.format(unit), action=match[1], unit=unit
    )

"""What the trainee types in `lab shell`, for the instructor and the debriefing."""

from collections.abc import Iterator
from contextlib import suppress

from lab.core.errors import LabError
from lab.replica.handle import Replica
from lab.training.drills.state import DrillState, DrillTimelineEvent

HISTORY = "/root/.lab-shell"  # where `lab shell` has bash keep what is typed, each command after a line `#<Unix time>`


def log_shell_history(replica: Replica, drill_state: DrillState, start_time: float) -> None:
    """Copy the commands that the trainee typed on the servers into the drill's event log.

    Skip commands that are already logged, or that were typed before the Unix time `start_time`.
    """
    logged = set(drill_state.events())
    for host in (path.name for path in drill_state.shell_host_markers_folder.glob("*")):
        with suppress(LabError):  # it is off or frozen
            for event in _parse_shell_history(host, replica.exec(host, ["cat", HISTORY], timeout=5).stdout):
                if event.at >= start_time - 1 and event not in logged:
                    drill_state.log_event(event.kind, host, event.what, event.at)


def _parse_shell_history(host: str, history: str) -> Iterator[DrillTimelineEvent]:
    moment = 0.0
    for line in history.splitlines():
        if line.startswith("#") and line[1:].isdigit():
            moment = float(line[1:])
        else:
            yield DrillTimelineEvent(moment, "typed", host, line)

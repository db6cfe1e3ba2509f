"""The stops of working desks during a drill: which ones the trainee caused, and which ones fail the drill.

A trainee can act in ways that leave no record, such as a playbook or a BMC. So every stop is the trainee's,
unless a fault, a planned stop of the runbook or the machine's load explains it.
"""

import re
from collections.abc import Collection, Sequence
from contextlib import suppress
from dataclasses import dataclass
from enum import StrEnum
from itertools import pairwise

from lab.core.errors import LabError
from lab.plan.traits import AllowedStop
from lab.replica.faults.leftovers import PROGRAMS
from lab.replica.handle import Replica
from lab.results.checkers.overload import explain_miss
from lab.results.run_data import RunData
from lab.results.verdict import Miss
from lab.training.drills.state import DrillTimelineEvent

MAX_STOP_S = 15.0
MAX_RESTART_S = 60.0  # a restart that takes longer has gone wrong
REACTION_S = 10.0  # from an action to the first request that meets it, at most
UNDER_WAY_S = 1.0  # that request may also have been sent just before the action
SHOW_PROGRAMS = f"systemctl show --timestamp=unix -p ActiveState,ActiveExitTimestamp {PROGRAMS}"


class StopCause(StrEnum):
    """Why working desks stopped."""

    TRAINEE = "trainee"
    ALLOWED = "allowed"
    INSTRUCTOR = "instructor"
    OVERLOAD = "overload"


@dataclass
class Stop:
    """A time without an answer for a group of clients that had service.

    Attributes:
        area: The hospital area of the clients.
        start: The first request without an answer. Like `end`, it is in seconds of the run.
        at: The same moment as Unix time.
        is_application_stopped: Whether it began at the group's server, and all programs were stopped on every server.
        is_application_restarted: Whether all programs of the group's server were restarted at its beginning.
        left_stopped_s: For how long a program that had been stopped at its beginning was not started again.
    """

    area: str
    start: float
    end: float
    at: float
    is_application_stopped: bool = False
    is_application_restarted: bool = False
    left_stopped_s: float = 0.0
    cause: StopCause = StopCause.TRAINEE

    @property
    def seconds(self) -> float:
        """The length of the stop."""
        return self.end - self.start

    @property
    def fails_drill(self) -> bool:
        """Whether the trainee caused the stop, and it was too long."""
        return self.cause == StopCause.TRAINEE and self.seconds > MAX_STOP_S


def observe_application(replica: Replica, stop: Stop, server: str, all_servers: Collection[str]) -> None:
    """Note in a stop that still lasts whether the application was stopped or restarted as the runbooks do it.

    `server` is the application server of the stopped clients. Its journal would not survive a reboot.
    """
    with suppress(LabError):  # a server that is off or frozen was not stopped in order
        programs = _read_programs(replica, server)
        exits = [float(program["ActiveExitTimestamp"].lstrip("@") or 0) for program in programs]
        is_recent = [abs(moment - stop.at) <= REACTION_S for moment in exits]
        is_left_stopped = any(program["ActiveState"] in ("inactive", "failed") for program in programs)
        if is_left_stopped and any(is_recent):
            stop.left_stopped_s = stop.seconds
        if stop.seconds <= MAX_STOP_S:
            stop.is_application_restarted = bool(programs) and all(is_recent) and not is_left_stopped
        if any(is_recent) and not stop.is_application_stopped:
            for other in set(all_servers) - {server}:
                programs += _read_programs(replica, other)
            stop.is_application_stopped = all(program["ActiveState"] != "active" for program in programs)


def _read_programs(replica: Replica, server: str) -> list[dict[str, str]]:
    """Return systemd's properties of each program that has run on an application server. A site may have only one."""
    programs = []
    for block in replica.exec(server, SHOW_PROGRAMS.split(), timeout=5).stdout.strip().split("\n\n"):
        program = dict(re.findall(r"(\w+)=(.*)", block))
        if program["ActiveState"] != "inactive" or program["ActiveExitTimestamp"]:
            programs.append(program)
    return programs


def find_cause(
    stop: Stop, allowed: Collection[AllowedStop], events: Sequence[DrillTimelineEvent], run_data: RunData
) -> StopCause:
    """Return why working desks stopped. `allowed` names the kinds of stop that the drill allows."""
    if _follows_instructors_fault(stop, events):
        return StopCause.INSTRUCTOR
    if _list_matching_kinds(stop, events, run_data).intersection(allowed):
        return StopCause.ALLOWED
    if stop.seconds <= MAX_STOP_S or _seconds_held_by_trainee(stop, events) > MAX_STOP_S:
        return StopCause.TRAINEE
    is_overload = explain_miss(run_data, Miss(stop.start, stop.end, MAX_STOP_S))
    return StopCause.OVERLOAD if is_overload else StopCause.TRAINEE


def _follows_instructors_fault(stop: Stop, events: Sequence[DrillTimelineEvent]) -> bool:
    """Tell whether a fault that the instructor added was present, and the trainee had not just cut power or called."""
    added = set()
    for event in events:
        if event.kind == "added" and event.at <= stop.at + UNDER_WAY_S:
            added.add((event.where, event.what))
        elif event.kind == "healed" and event.at < stop.at:
            added.discard((event.where, event.what))
    return bool(added) and not _find_actions_at_start(stop, events, "power-off", "told")


def _find_actions_at_start(stop: Stop, events: Sequence[DrillTimelineEvent], *kinds: str) -> set[str]:
    """Return the servers on which the trainee took an action of these kinds just before the stop."""
    return {event.where for event in events if event.kind in kinds and -UNDER_WAY_S <= stop.at - event.at <= REACTION_S}


def _list_matching_kinds(stop: Stop, events: Sequence[DrillTimelineEvent], run_data: RunData) -> set[AllowedStop]:
    """Return each kind of allowed stop that this stop is."""
    samples = [sample for sample in run_data.samples if stop.start - REACTION_S <= sample.time <= stop.end]
    closed_s = sum(later.time - sample.time for sample, later in pairwise(samples) if not sample.open)
    before = samples[0].open if samples else ()
    after = samples[-1].open if samples else ()
    is_restart = stop.is_application_restarted and stop.seconds <= MAX_RESTART_S
    switched_off = _find_actions_at_start(stop, events, "power-off")
    faulty = {event.where for event in events if event.kind == "fault"}
    kinds: dict[AllowedStop, bool] = {
        "any": True,
        "application": (stop.is_application_stopped or is_restart) and closed_s <= MAX_STOP_S,
        "shutdown": stop.is_application_stopped,
        "node-switchover": bool(before and after) and before != after and closed_s <= MAX_STOP_S and not switched_off,
        "faulty-server-off": bool(switched_off) and switched_off <= faulty,
        "site-switchover": bool(before) != bool(after),
    }
    return {kind for kind, matches in kinds.items() if matches}


def _seconds_held_by_trainee(stop: Stop, events: Sequence[DrillTimelineEvent]) -> float:
    """Return how long a stop was seen to wait for the trainee to undo it. No load explains that time."""
    waits = [stop.left_stopped_s]
    if _find_actions_at_start(stop, events, "power-off", "told"):
        waits += [event.at - stop.at for event in events if event.kind in ("power-on", "told")]
    return max(seconds for seconds in waits if seconds <= stop.seconds)

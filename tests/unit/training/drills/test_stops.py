"""Which stops of working desks fail a drill."""

import re
from dataclasses import replace
from types import SimpleNamespace

import pytest

from lab.results.run_data import CpuSample, NodeStateSample
from lab.training.drills.debrief import build_debriefing_text
from lab.training.drills.drill import Drill, get_drill_by_name
from lab.training.drills.state import DrillTimelineEvent
from lab.training.drills.status_lights import DIAGNOSTIC_COMMANDS
from lab.training.drills.stops import Stop, StopCause, find_cause, observe_application

from .test_drills import EACH, marked

STOP = Stop("outpatient", start=100, end=136, at=1100)
STOPPED = replace(STOP, is_application_stopped=True)
RESTARTED = replace(STOP, is_application_restarted=True)
SATURATED = (CpuSample(start=0, end=200, pressure=0.95, busy=2),)


def cause_of(stop: Stop, drill: str = "nobody-noticed", nodes: str = "aaa", cpu=(), **events: float) -> StopCause:
    """`nodes` has the active node before, during and after the stop. An event's time is counted from its start."""
    before, during, after = (tuple(node.strip()) for node in nodes)
    samples = [NodeStateSample(95, before), NodeStateSample(100, during), NodeStateSample(135, after)]
    run_data = SimpleNamespace(samples=samples, cpu=cpu, cpu_pressure=None)
    timeline = [DrillTimelineEvent(stop.at + at, kind.replace("_", "-"), "") for kind, at in events.items()]
    return find_cause(stop, get_drill_by_name(drill).allowed_stop_kinds, timeline, run_data)


@pytest.mark.parametrize(
    ("stop", "drill", "nodes", "is_allowed"),
    [
        (STOP, "nobody-noticed", "a a", False),
        (STOP, "nobody-noticed", "a b", False),
        (STOP, "nobody-noticed", "abb", True),  # step H
        (STOPPED, "nobody-noticed", "aaa", True),  # step B
        (STOPPED, "nobody-noticed", "a a", False),  # step C on the wrong server
        (RESTARTED, "nobody-noticed", "aaa", True),  # step G
        (replace(RESTARTED, end=300), "nobody-noticed", "aaa", False),
        (STOPPED, "red-lamp", "a b", True),
        (STOP, "red-lamp", "a b", False),
        (STOPPED, "closed-door", "aaa", False),
        (STOP, "half-way", "a  ", True),
        (STOP, "half-way", "   ", False),
        (STOP, "before-the-move", "a  ", False),
        (STOP, "last-gigabyte", "a a", True),
    ],
)
def test_only_the_drills_own_stops_are_allowed(stop: Stop, drill: str, nodes: str, is_allowed: bool) -> None:
    assert cause_of(stop, drill, nodes) is (StopCause.ALLOWED if is_allowed else StopCause.TRAINEE)


def test_an_instructors_fault_fails_no_trainee() -> None:
    assert cause_of(STOP, added=-200, typed=-2) is StopCause.INSTRUCTOR
    assert cause_of(STOP, added=-200, healed=-100) is StopCause.TRAINEE
    assert cause_of(STOP, added=-200, power_off=-2) is cause_of(STOP, added=9) is StopCause.TRAINEE


def test_overload_excuses_a_slow_boot_but_not_a_server_left_off() -> None:
    assert cause_of(STOP, cpu=SATURATED, typed=-1) is StopCause.OVERLOAD
    assert cause_of(STOP, cpu=SATURATED, power_off=-1, power_on=1) is StopCause.OVERLOAD
    assert cause_of(STOP, cpu=SATURATED, power_off=-1, power_on=20) is StopCause.TRAINEE
    assert cause_of(replace(STOP, left_stopped_s=20), cpu=SATURATED) is StopCause.TRAINEE


def test_a_power_cut_is_no_switchover_but_may_be_the_runbooks_step() -> None:
    assert cause_of(STOP, nodes="abb", power_off=-1) is StopCause.TRAINEE
    assert cause_of(STOP, "leaking", fault=-60, power_off=-1) is StopCause.ALLOWED


@pytest.mark.parametrize(
    ("own", "other", "expected"),
    [
        ("inactive@1099 inactive@1099", "inactive@1105 failed@1105", (True, False)),
        ("inactive@1099 inactive@1099", "active active", (False, False)),
        ("inactive@1099 active", "inactive@1099 active", (False, False)),
        ("inactive@1120 inactive@1120", "inactive@1120 inactive@1120", (False, False)),  # after another mistake
        ("active@1099 activating@1099 inactive", "active active inactive", (False, True)),
        ("inactive inactive", "active active", (False, False)),  # a reboot
    ],
)
def test_the_runbooks_stop_and_restart_are_recognised(own: str, other: str, expected: tuple[bool, bool]) -> None:
    def show(units: str, *_, **__) -> SimpleNamespace:
        return SimpleNamespace(stdout=re.sub(r"([a-z]+)(\S*) ?", r"ActiveState=\1\nActiveExitTimestamp=\2\n\n", units))

    stop = replace(STOP, end=110)
    observe_application(SimpleNamespace(exec=show), stop, own, [own, other])
    assert (stop.is_application_stopped, stop.is_application_restarted) == expected


@pytest.mark.parametrize(
    ("stop", "points"),
    [(STOP, 0), (replace(STOP, end=115), 100), (replace(STOP, end=2000, cause=StopCause.OVERLOAD), 100)],
)
def test_a_long_stop_fails_and_comes_first_and_others_are_named(stop: Stop, points: int) -> None:
    drill = get_drill_by_name("nobody-noticed")
    result = marked(drill, stops={("appserver-1", 100): stop}, standstill=stop.seconds, ended=stop.end)
    text = build_debriefing_text(drill, result)
    assert result["points"] == points
    assert text.startswith("Failed: you caused an outage of 36.0 s (Outpatients)") == (points == 0)
    assert f"lasted {stop.seconds:.1f} s" in text
    assert "not affected" not in text


@EACH
def test_no_paid_hint_offers_only_commands_that_are_free(drill: Drill) -> None:
    free = " ".join(["lab status, lab drill check", f"lab plan runbook {drill.procedure}", *drill.guide])
    free += str(DIAGNOSTIC_COMMANDS)
    for hint in drill.hints:
        commands = re.findall(r"`(?:lab shell \S+ )?(.+?)`", hint)
        assert not commands or any(command not in free for command in commands), hint

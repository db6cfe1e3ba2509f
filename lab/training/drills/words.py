"""What the trainee reads while a drill runs."""

from collections.abc import Mapping
from datetime import datetime
from typing import Any

from lab.core.text import COLON, COMMA, Text, _
from lab.plan.catalogue import read_emergency_plan
from lab.replica.faults.catalogue import fault_title
from lab.results.summary import SPACE
from lab.training.drills.drill import Drill
from lab.training.drills.score import NEEDLESS_VISIT_S, PENALTIES
from lab.training.drills.spare_parts import PARTS
from lab.training.drills.state import SECRET_EVENT_KINDS, DrillTimelineEvent
from lab.training.drills.status_lights import AMBER
from lab.training.drills.stops import MAX_STOP_S

LINES = Text("\n", "\n")
DIFFICULTY = {1: _("beginner"), 2: _("intermediate"), 3: _("advanced")}
COMMAND_HELP = _("""The clock is running. Half of your score is how long the patients wait.
  Look:   `lab status` shows the status lights; `lab shell SERVER` logs on; {runbook} says what to do.
  Act:    `lab drill power SERVER on` presses the power button; `lab drill call SERVER [PART]` calls the engineer;
          `lab drill tell SERVER OTHER` tells a server's departments to use another one.
  Stuck:  `lab drill hint` costs 10 points; `lab drill` shows this again; `lab drill stop` gives up and explains.
  Finish: `lab drill check` is free; `lab drill done` gives the score.""")
GUIDED = _("This drill is guided, and the hospital is a simulation: nothing real can break. Type the commands in turn.")
ON_DUTY = _("You are on duty. This drill is unannounced.")
TIME_LIMIT = _("For the full score, finish within {:g} min.")
OUTAGE_LIMIT = _("An outage costs points after {:g} min.")
DO_NO_HARM = _("You fail if you cause an outage of over {:g} s, unless the runbook asks for it.").format(MAX_STOP_S)
STEPS = _("Required steps of the runbook, in this order: {}.")
NO_STEPS = _("No step of the runbook is required here: repair the fault. In a real incident, follow the whole runbook.")
LEAVES_OFF = _("The engineer only repairs the server. You must switch it on.")
WHICH_PART = LINES.join(
    [
        _("The engineer asks: what is broken on {host}, and which part shall I bring?"),
        *(f"  {key:14}" + Text("", part.name.zh + COLON.zh) + part.lamp for key, part in PARTS.items()),
        _("`lab status` shows the status lights. A needless visit costs {} points and {} minutes.").format(
            PENALTIES["wasted"], NEEDLESS_VISIT_S // 60
        ),
    ]
)
ENGINEER_COMING = _("The engineer is taking a {part} to {host}. Run `lab drill check` in {seconds:.0f} seconds.")
NO_SPARE_PART = _("The engineer has no spare part for {host} before tomorrow. The patients cannot wait for that.")
MISSING = {
    "approval": _("{name}: charging is not approved (price list {version} on its screen)"),
    "newest": _("{name}: the approved price list {version} is not the newest"),
    "pack": _("{name}: no pack in {folder} for {hours} hours with unused forms (used up to number {used})"),
}
APPROVED = _("{name} may charge: the price list {version} is approved.")
SCREEN = _("{name} has the price list {version} on its screen.")
AREAS = {
    "outpatient": _("Outpatients"),
    "inpatient": _("Wards"),
    "own": _("Users"),
}
DOWN = _("{}: no service")
WORKING = _("All departments can work now.")
DIAGNOSE_ADVICE = _("If it is still amber in a minute, run: {}")
HARDWARE = _("That is a hardware fault: `lab drill call {}`")
CRM_MON = _(
    "Both servers belong after `Online:`, and `database` should be `Started`. Both lights are amber while one rejoins."
)
CAUSE = _("The status lights are green, but the cause has not been removed.")
EVENTS = {
    "idle": _("{where} call: the system is down"),
    "served": _("{where} call: the system works again"),
    "busy": _("(The training machine is overloaded, which can cause this.)"),
    "opened": _("The database starts on {where}"),
    "fault": _("Fault on {where}: {what}"),
    "added": _("Fault on {where}: {what}"),
    "healed": _("The instructor healed {where}: {what}"),
    "rescued": _("The instructor solved it on {where}: {what}"),
    "typed": Text("{where}# {what}", "{where}# {what}"),
    "engineer": _("Engineer called to {where} with a {what}"),
    "repaired": _("The engineer has replaced the {what} of {where}"),
    "wasted": _("The engineer says: {where} needs no {what}"),
    "power-on": _("Power-on button pressed: {where}"),
    "power-off": _("Switched off: {where}"),
    "told": _("The users of {where} were told to use {what}"),
    "hint": _("Hint (-10): {what}"),
    "looked": _("The instructor's view of the cause was opened"),
}


def unix_time_to_server_datetime(unix_time: float, utc_offset: str) -> datetime:
    """Convert a Unix time to a zone such as `+0800`. An empty zone means local time."""
    return datetime.fromtimestamp(unix_time, datetime.strptime(utc_offset, "%z").tzinfo if utc_offset else None)


def format_minutes_seconds(seconds: float) -> str:
    """Format seconds as minutes and seconds, such as `3:07`."""
    return "{}:{:02d}".format(*divmod(int(max(0.0, seconds)), 60))


def format_drill_start_message(drill: Drill, drill_json: Mapping[str, Any]) -> Text:
    """Build the text shown at the start of a drill: incident report, scoring rules and command help.

    For an unannounced drill, the incident report and the scoring rules are left out.
    """
    began = f"{unix_time_to_server_datetime(drill_json['began'], drill_json['zone']):%H:%M}  "
    if not drill_json["announced"]:
        return LINES.join(
            [began + ON_DUTY, DO_NO_HARM, "", COMMAND_HELP.format(runbook=_("`lab plan runbook PROCEDURE`"))]
        )
    lines = [format_drill_heading(drill), began + drill.ticket, *drill.without.values(), ""]
    if drill.guide:
        return LINES.join([*lines, GUIDED, *(f"  {number}. " + step for number, step in enumerate(drill.guide, 1))])
    lines += [
        STEPS.format(COMMA.join(step.clause for step in drill.required_steps)) if drill.required_steps else NO_STEPS
    ]
    lines += [LEAVES_OFF] if drill.repair == "leaves-off" else []
    limits = TIME_LIMIT.format(drill.par)
    if not drill.goes_unnoticed:
        limits = SPACE.join((limits, OUTAGE_LIMIT.format(drill.allowed_outage_s / 60)))
    return LINES.join(
        [*lines, limits, DO_NO_HARM, COMMAND_HELP.format(runbook=f"`lab plan runbook {drill.procedure}`")]
    )


def format_drill_heading(drill: Drill) -> Text:
    """Format a drill's title, id and difficulty."""
    return _("{} ({}, {})").format(drill.title, drill.id, DIFFICULTY[drill.difficulty])


def describe_remaining_problems(recovery_status: Mapping[str, Any]) -> list[str]:
    """Return one message for each problem that the trainee must still fix, with amber lights after the others."""
    if recovery_status["solved"]:
        return []
    roles = read_emergency_plan().roles  # a department is one of them, a cashier's PC is not
    lines: list[str] = [
        MISSING[item["what"]].format(**{**item, "name": roles.get(item["name"], item["name"])})
        for item in recovery_status["missing"]
    ]
    lines += [DOWN.format(AREAS[area]) for area in recovery_status["desks"]]
    lines += [
        _describe_status_light(light)
        for light in sorted(recovery_status["lamps"], key=lambda light: light["lamp"] == AMBER)
        if not light["well"] and not recovery_status.get("elsewhere")
    ]
    lines += [
        _("The engineer is still on the way to {}").format(host) for host, _unused in recovery_status.get("visits", ())
    ]
    return lines or [CAUSE]


def _describe_status_light(light: Mapping[str, Any]) -> Text:
    line = COLON.join([_("{role} ({host})").format(**light), light["lamp"]])
    commands = COMMA.join(f"`lab shell {light['host']} {command}`" for command in light["look"])
    advice = [DIAGNOSE_ADVICE.format(commands), *([CRM_MON] if "crm_mon" in commands else [])] if commands else []
    advice += [HARDWARE.format(light["host"])] if any(light["lamp"] == part.lamp for part in PARTS.values()) else []
    return LINES.join([line, *("    " + tip for tip in advice)])


def describe_event(event: DrillTimelineEvent) -> Text:
    """Describe an event in one line."""
    what = fault_title(event.what) if event.kind in SECRET_EVENT_KINDS else event.what
    part = event.kind != "typed" and PARTS.get(what)
    return EVENTS[event.kind].format(where=AREAS.get(event.where, event.where), what=part.name if part else what)


def format_event_with_elapsed_time(start_time: float, event: DrillTimelineEvent) -> Text:
    """Format a drill event as one line of text, starting with the minutes and seconds since `start_time`.

    `start_time` is the Unix time at which the drill started.
    """
    return f"  {format_minutes_seconds(event.at - start_time)}  " + describe_event(event)

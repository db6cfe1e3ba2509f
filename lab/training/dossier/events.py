"""The dossier's text for each kind of entry in a run's timeline."""

from lab.core.text import COLON, _
from lab.results.analysis.availability import successful_planned_stops
from lab.results.details import (
    AttemptDetail,
    CommandDetail,
    FaultDetail,
    HostDetail,
    NightDetail,
    NodeFailoverDetail,
    PhaseDetail,
    RedirectDetail,
    SiteFailoverDetail,
    StepDetail,
)
from lab.results.timeline import Kind, TimelineEntry
from lab.training.dossier.exercise_results import describe_exercise_event
from lab.training.dossier.figures import format_level_change
from lab.training.dossier.run_summary import RunSummary, describe_fault_and_servers
from lab.training.dossier.wording import WORDING
from lab.training.dossier.words import display_name, format_clause_id, format_seconds, mark_simulated

MAX_COMMAND_CHARS = 300  # of a typed command; shell.txt has all of it
# Kinds that get no line in the log. tests/unit/training/dossier/test_events.py requires a text for every other kind.
NOT_LOGGED = {
    # The lab's readings, which the checkers judge.
    *("steady", "workload", "sweep", "started", "array", "rebuild", "scrub", "copy", "comparison", "connections"),
    *("old_primary", "raised_sequences", "spoiled_invoices", "runbook_end"),
    # What the tables of an exercise show.
    *("joined", "signed", "outage", "confirmed", "served", "written", "entering", "entered"),
    *("tick", "noted", "inject", "handled", "feedback"),
}


def describe_timeline_entry(summary: RunSummary, entry: TimelineEntry) -> str:
    """Describe an entry in one line, or return "" if it is not logged. An unknown entry is quoted as recorded."""
    exercise = summary.exercise_timeline
    is_repaired_by_people = summary.trainee_drill_record or (exercise and exercise.setting.repaired_by_staff)
    if entry.kind in NOT_LOGGED or (entry.kind == "heal" and is_repaired_by_people):
        return ""
    if exercise and entry.kind in ("phase", "decision"):  # these repeat what the participants declared
        return ""
    if exercise and f"told.{entry.kind}" in WORDING:
        return mark_simulated(describe_exercise_event(exercise, entry), not summary.had_people)
    key = f"mark.{entry.kind}"
    text = WORDING.get(f"{key}.{_choose_variant(summary, entry)}") or WORDING.get(key)
    if text is None or not entry.has_valid_detail:
        return _("recorded as: {}").format(COLON.join(filter(None, (entry.kind, entry.name))))
    return text.format(**_build_placeholders(summary, entry))


def _choose_variant(summary: RunSummary, entry: TimelineEntry) -> str:
    if isinstance(entry.detail, StepDetail):
        return entry.detail.status or "ok"
    if isinstance(entry.detail, NightDetail):
        return "failed" if entry.detail.failed else "ok"
    if isinstance(entry.detail, RedirectDetail):
        return "back" if entry.detail.to == entry.detail.desks_of else ""
    if entry.kind == "planned_stop":
        return "" if (entry.time, entry.end) in successful_planned_stops(summary.run_data) else "failed"
    return entry.name


def _build_placeholders(summary: RunSummary, entry: TimelineEntry) -> dict[str, object]:
    return {
        "name": display_name("phase", entry.name),
        "site": display_name("site", entry.name),
        "clause": format_clause_id(entry.clause),
        "role": summary.responsible_role(entry.clause),
        "took": _("no end was recorded") if entry.until is None else format_seconds(round(entry.end - entry.time, 1)),
        **_build_detail_placeholders(entry),
    }


def _build_detail_placeholders(entry: TimelineEntry) -> dict[str, object]:
    """Return the placeholders that only some kinds of entries have."""
    detail = entry.detail
    values: dict[str, object] = {}
    match detail:
        case FaultDetail():
            values["fault"] = describe_fault_and_servers(entry.as_kind(Kind.FAULT))
        case HostDetail():
            values["host"] = display_name("host", detail.host)
        case NodeFailoverDetail():
            values["to"] = display_name("host", detail.to)
        case RedirectDetail():
            values["to"] = display_name("host", detail.to)
            values["desks_of"] = display_name("host", detail.desks_of)
        case SiteFailoverDetail():
            values["site"] = display_name("site", detail.to)
            values["lost"] = len(detail.lost)
        case PhaseDetail():
            values["change"] = format_level_change(detail.change)
        case AttemptDetail():
            values["status"] = detail.status
        case CommandDetail():
            values["host"] = display_name("host", detail.host)
            values["said"] = detail.said[:MAX_COMMAND_CHARS]
    return values

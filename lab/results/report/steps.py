"""The procedure's steps as they were performed, with the plan's words."""

from dataclasses import dataclass

from lab.core.terms import translate_status_word
from lab.core.text import COLON, Text, _
from lab.plan.catalogue import EmergencyPlan
from lab.results.details import StepDetail
from lab.results.run_data import RunData
from lab.results.timeline import Kind, TimelineEntry

BLANK = Text("", "")


@dataclass(frozen=True)
class RunbookStepReportRow:
    """One row in the report's table of runbook steps.

    `start` is the seconds from the first fault to the step, or None if the step was not performed.
    """

    clause: str
    text: Text
    who: Text
    start: float | None
    seconds: float | None
    result: str
    good: bool


def build_runbook_step_report_rows(run_data: RunData, plan: EmergencyPlan) -> list[RunbookStepReportRow]:
    """Build the rows of the report's table of runbook steps.

    Required steps come first, in the order of the emergency plan. Their repetitions and the other performed steps
    follow in order of time.
    """
    zero = min([mark.time for mark in run_data.timeline_entries(Kind.FAULT)], default=0.0)
    first_entries = {step.clause: step for step in reversed(run_data.timeline_entries(Kind.STEP))}
    required = {clause: first_entries.get(clause) for clause in run_data.required_steps.procedure}
    rows = [_build_step_row(clause, step, plan, zero) for clause, step in required.items()]
    for step in run_data.performed_steps:
        if step is not required.get(step.clause):
            rows.append(_build_step_row(step.clause, step, plan, zero))
    return rows


def _build_step_row(
    step_id: str, entry: TimelineEntry[StepDetail] | None, plan: EmergencyPlan, origin_time: float
) -> RunbookStepReportRow:
    clause = plan.clauses.get(step_id)
    text = clause.text if clause else Text(entry.name, entry.name) if entry else BLANK
    who = plan.roles[clause.who] if clause else BLANK
    if entry is None:
        return RunbookStepReportRow(step_id, text, who, None, None, _("not performed"), False)
    status = entry.detail.status or _("no result")
    answered = entry.detail.answered_by
    reply = entry.detail.said
    result = (
        _("{}, confirmed by {}").format(translate_status_word(status), answered)
        if answered
        else translate_status_word(status)
    )
    result += COLON + reply if reply and reply != "done" else ""
    seconds = None if entry.until is None else entry.until - entry.time
    return RunbookStepReportRow(step_id, text, who, entry.time - origin_time, seconds, result, status == "ok")

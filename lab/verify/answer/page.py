"""The page for the change board."""

import math
from bisect import bisect
from collections.abc import Sequence
from contextlib import suppress
from datetime import datetime
from pathlib import Path
from statistics import mean

import jinja2

from lab.core.errors import RunDataIncomplete
from lab.core.ownership import replace_file
from lab.core.privacy import mask_script
from lab.core.text import COLON, SEMICOLON, _, local, reader_language
from lab.plan.catalogue import read_emergency_plan
from lab.replica.faults.catalogue import fault_title
from lab.results.history import ClientRequestState
from lab.results.run_data import load_run_data
from lab.results.summary import PLACES
from lab.verify.answer.comments import drop_comments
from lab.verify.answer.decision import GO, NO_GO
from lab.verify.answer.report import ChangeVerificationReport
from lab.verify.answer.text_report import (
    HEAD,
    LATENCY_HEAD,
    comparison_table_rows,
    describe_sensitivity,
    describe_test_conditions,
    latency_table_rows,
    list_unrehearsed_procedures,
)
from lab.verify.answer.wording import list_advice, list_caveats, list_changed, list_reasons, list_untested_parts
from lab.verify.change.planned import PlannedProductionChange
from lab.verify.comparison.measurement import Measurement
from lab.verify.comparison.trial_runs import ROLLING_BACK

MEANINGS = {
    GO: _("The trial on a copy of the system found no reason to stop this change."),
    NO_GO: _("Do not make this change: it did harm in the trial on a copy of the system."),
}
UNDECIDED = _("Do not approve it yet: the trial on a copy of the system could not show that it is safe.")
WITHOUT_TRIAL = {
    GO: _("Nothing needed a trial, and the checks found no reason to stop this change."),
    NO_GO: _("Do not make this change: it failed a check, so no trial was begun."),
}
UNDECIDED_WITHOUT_TRIAL = _("Do not approve it yet: no trial on a copy of the system took place.")
LEAD_S, POINTS = 2, 120  # of the curves: seconds before the fault, and points on each


def write_decision_html(report: ChangeVerificationReport, hospital_name: str) -> Path:
    """Write the result of `lab verify` to the file decision.html, and return the file's path.

    The page is in the user's language and needs no other files.
    """
    pages = jinja2.Environment(loader=jinja2.PackageLoader("lab.verify.answer", "."), autoescape=True, finalize=local)
    tried = (step for step in report.runs.compared if step.after)
    shown = max(tried, key=lambda step: (bool(step.reason_to_reject), bool(step.without_change)), default=None)
    span = math.ceil(max(4, *(seconds or 0 for seconds in shown.medians_s)) + 2) if shown else 0
    first_reason, *other_reasons = list_reasons(report)
    page = pages.get_template("decision.html.j2").render(
        _=_,
        report=report,
        answer=report.decision.answer,
        meaning=_explain_answer(report),
        changed=list_changed(report),
        reasons=list_caveats(report) if report.decision.answer == GO else [first_reason],
        details=[*other_reasons, *list_advice(report)],
        rollback=report.runs.modifications.get(ROLLING_BACK),
        hospital=hospital_name,
        language=reader_language(),
        date=f"{datetime.now():%Y-%m-%d %H:%M}",
        head=HEAD,
        rows=list(comparison_table_rows(report)),
        latency_head=LATENCY_HEAD,
        latency_rows=list(latency_table_rows(report.runs.latency.operations)),
        sensitivity=list(describe_sensitivity(report)),
        scripts=[
            (path.name, _mask_file(report.change, path, text)) for path, text in report.change.script_texts.items()
        ],
        not_tried=_list_untried_in_words(report),
        conditions=describe_test_conditions(report),
        shown=shown,
        lead=LEAD_S,
        span=span,
        curves=[_mean_cumulative_successes_curve(runs, span) for runs in (shown.without_change, shown.after)]
        if shown
        else [],
    )
    replace_file(path := report.folder / "decision.html", page)
    return path


def _explain_answer(report: ChangeVerificationReport) -> str:
    runs, answer = report.runs, report.decision.answer
    if runs.modifications or runs.latency.after or any(step.after for step in runs.compared):
        return MEANINGS.get(answer, UNDECIDED)
    return WITHOUT_TRIAL.get(answer, UNDECIDED_WITHOUT_TRIAL)


def _list_untried_in_words(report: ChangeVerificationReport) -> list[str]:
    """The board knows the procedures by their titles in the plan, and does not use the command line."""
    items = list_untested_parts(report)
    if report.skipped_steps:
        items.append(SEMICOLON.join(map(_name_step, report.skipped_steps)))
    if others := list_unrehearsed_procedures(report):
        titles = SEMICOLON.join(map(read_emergency_plan().title, others))
        items.append(_("These procedures of the emergency plan: {}").format(titles))
    return items


def _name_step(name: str) -> str:
    """Put a rehearsal's name, such as `3.1-one-node: freeze, active`, into words. Other names are words already."""
    procedure, _colon, rest = name.partition(": ")
    if procedure not in (plan := read_emergency_plan()).procedures:
        return name
    trigger, _comma, target = rest.partition(", ")
    words = COLON.join((plan.title(procedure), fault_title(trigger)))
    return _("{} ({})").format(words, PLACES.get(target, target)) if target else words


def _mask_file(change: PlannedProductionChange, path: Path, text: str) -> str:
    suffix = ".yml" if path in (change.playbook, change.back_playbook) else path.suffix
    return mask_script(drop_comments(text, suffix))  # in this order, because an apostrophe in a comment is no quote


def _mean_cumulative_successes_curve(runs: Sequence[Measurement], duration_s: float) -> list[float]:
    """Return the points of a chart: the cumulative number of successful operations, averaged over the runs.

    The points are evenly spaced from LEAD_S seconds before the fault to `duration_s` seconds after it.
    There are no points if no run got as far as its fault.
    """
    served = []
    for run in runs:
        with suppress(RunDataIncomplete):
            run_data = load_run_data(Path(run.folder))
            begin = run_data.faults[0].time - LEAD_S
            served.append(
                sorted(r.time - begin for r in run_data.history if r.phase is ClientRequestState.OK and r.time >= begin)
            )
    moments = ((LEAD_S + duration_s) * step / (POINTS - 1) for step in range(POINTS))
    return [mean(bisect(times, moment) for times in served) for moment in moments] if served else []

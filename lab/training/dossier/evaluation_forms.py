"""Forms 09 to 12: marks, conclusion, corrective actions and revisions (GB/T 38645-2020, tables A.9 and A.10)."""

from collections.abc import Iterator, Mapping, Sequence
from itertools import pairwise
from typing import Any

from lab.core.terms import translate_status_word
from lab.core.text import COLON, Text, _, labelled
from lab.plan.catalogue import read_emergency_plan
from lab.results.analysis.exercise_timeline import ExerciseTimeline
from lab.results.departures import summarise_comparisons
from lab.results.store import start_time
from lab.results.summary import describe_wait_for_repair
from lab.results.timeline import Kind
from lab.results.verdict import Outcome
from lab.training.dossier import exercise_results
from lab.training.dossier.departures import build_departures_section, build_plan_findings_section, summarise_departures
from lab.training.dossier.details import CorrectiveAction
from lab.training.dossier.exercise import ExerciseAuditFormData
from lab.training.dossier.figures import recovery_phase_timings
from lab.training.dossier.form import (
    Block,
    Heading,
    build_label_value_table,
    build_overview_section,
    build_signature_table,
    build_table,
)
from lab.training.dossier.plan_forms import build_evaluator_table, has_passed_health_checks
from lab.training.dossier.run_summary import (
    RunSummary,
    read_plan_clauses_saved_with_run,
    read_trainee_drill_result,
    run_or_trainee_outcome,
)
from lab.training.dossier.selection import read_trusted_runs
from lab.training.dossier.words import (
    LINES,
    NONE,
    format_clause_id,
    format_date,
    format_datetime,
    format_message,
    format_seconds,
    join_unique,
    split_row_into_cells,
)

# of 1 poor, 3 adequate, 5 excellent; excellence is for people to award
PROPOSED_SCORES = {True: "3", False: "1", None: ""}
Measured = tuple[str, bool | None]


def build_evaluation_form(form_data: ExerciseAuditFormData) -> Iterator[Block]:
    """Yield the content of the exercise evaluation form (GB/T 38645-2020, table A.9).

    A score is proposed only for items whose measured value can be compared with a target.
    """
    yield from build_overview_section(form_data)
    yield from build_evaluator_table(form_data)
    yield Heading(_("Evaluation"))
    measured = (
        {number: (NONE, None) for number in range(1, 10)}
        | dict(_evaluation_items_from_measurements(form_data))
        | dict(_participant_rating_form_items(form_data))
    )
    rows = [
        (number, *split_row_into_cells(format_message(f"item.{number}")), figure, PROPOSED_SCORES[met])
        for number, (figure, met) in measured.items()
    ]
    yield build_table(_("No.|Item|Criterion|Measured|Proposed mark|Mark|Advice"), (6, 16, 24, 25, 10, 8, 11), rows)
    yield _(
        "Marks: 1 poor, 3 adequate, 5 excellent. The lab proposes 3 where a target was met and 1 where it was missed."
    )
    yield build_signature_table(_("Head of evaluation"))


def build_summary_report(form_data: ExerciseAuditFormData) -> Iterator[Block]:
    """Yield the content of the form that summarises the exercise's results and conclusions.

    The form follows table A.10 of the standard GB/T 38645-2020.
    """
    yield from build_overview_section(form_data)
    yield Heading(_("Results, compared with last time"))
    yield build_table(
        _("Run|Scenario|Result|Unplanned outage|Planned stop|Lost / confirmed|Last time"),
        (6, 24, 9, 19, 18, 11, 13),
        [_build_run_result_row(form_data, summary) for summary in form_data.summaries],
    )
    yield _(
        "Each time is the longest that a group of clients was without service. A planned stop is not part of the "
        "outage. Times on a replica are not those of production."
    )
    yield form_data.performed_by_text
    for summary in form_data.summaries:
        for sentence in describe_wait_for_repair(summary.outages):
            yield _("Run {}. {}").format(summary.number, sentence)
        if summary.verdict.figures["lost"]:
            yield _("Run {}. {}").format(summary.number, summary.verdict.summary.get("lost", NONE))
        if summary.exercise_timeline:
            stored = exercise_results.list_stored_keys(summary.run_data)
            yield from exercise_results.build_result_tables(
                summary.exercise_timeline,
                exercise_results.load_timeline(form_data.previous_run_of_same_scenario(summary)),
                stored,
            )
            yield from exercise_results.build_feedback_table(summary.exercise_timeline)
    yield from build_departures_section(form_data.summaries)
    yield from _build_conclusion(form_data)


def _build_conclusion(form_data: ExerciseAuditFormData) -> Iterator[Block]:
    yield Heading(_("Conclusion and improvements"))
    team = join_unique(person.name for person in form_data.participants if person.group == "evaluation")
    count = sum(len(summary.findings) for summary in form_data.summaries)
    problems = _("Findings: {}; see form 11.").format(count) if count else ""
    yield build_label_value_table(
        _(
            "Time of evaluation|Place of evaluation|Evaluators|Conclusion (proposed)|What went "
            "well|Problems|Improvements"
        ),
        "",
        "",
        team,
        form_data.result_summary,
        LINES.join(_describe_what_went_well(form_data)),
        join_unique([problems, summarise_departures(form_data.summaries)], LINES),
    )
    yield build_signature_table(_("Prepared by|Reviewed by|Approved by"))


def build_corrective_actions_form(form_data: ExerciseAuditFormData) -> Iterator[Block]:
    """Yield the content of the form that lists the problems found and the actions to fix them.

    If a later run shows that a problem was fixed, the form gives the date of that run.
    """
    rows = [row for summary in form_data.summaries for row in _corrective_action_rows(form_data, summary)]
    yield format_message("actions.note" if rows else "actions.none")
    yield build_table(
        _("Number|Finding|Clause|Action|Who|By when|Proof"), (12, 27, 13, 14, 9, 11, 14), rows, blank_rows=4
    )
    for summary in form_data.summaries:
        last = form_data.previous_run_of_same_scenario(summary)
        if last and run_or_trainee_outcome(last) is not Outcome.PASS and summary.outcome is Outcome.PASS:
            yield _("Run {} passed a scenario that had not passed on {}.").format(
                summary.number, format_datetime(form_data.local_start_time(last))
            )
    yield from build_plan_findings_section(form_data)
    yield build_signature_table(_("Prepared by|Approved by"))


def build_plan_revisions_form(form_data: ExerciseAuditFormData) -> Iterator[Block]:
    """Yield the form that lists changes to the emergency plan.

    It covers the changes from the previously rehearsed version of the plan to the current version.
    """
    first, today = form_data.summaries[0].stored, read_emergency_plan()
    older = (
        run
        for run in reversed(form_data.stored_runs)
        if start_time(run) < start_time(first) and run.run.plan_hash != first.run.plan_hash
    )
    runs = [
        *filter(None, [next(read_trusted_runs(older), None)]),
        *(summary.stored for summary in form_data.summaries),
    ]
    versions = [
        *((form_data.local_start_time(run), read_plan_clauses_saved_with_run(run.path)) for run in runs),
        (form_data.created_at, today.clause_texts_by_id()),
    ]
    rows = [
        (
            format_clause_id(name),
            _format_clause_with_role(old.get(name)),
            _format_clause_with_role(new.get(name)),
            format_date(since),
        )
        for (_, old), (since, new) in pairwise(version for version in versions if version[1])
        for name in old | new
        if old.get(name) != new.get(name)
    ]
    yield build_label_value_table(
        _("Version of the plan|Hash when exercised|Hash today"),
        form_data.details.plan_version,
        first.run.plan_hash,
        today.hash,
    )
    yield format_message("revision.note" if rows else "revision.none")
    yield build_table(_("Clause|Before|After|First recorded|Reason"), (13, 28, 28, 16, 15), rows, blank_rows=4)
    yield build_signature_table(_("Prepared by|Reviewed by|Approved by"))


def _evaluation_items_from_measurements(form_data: ExerciseAuditFormData) -> Iterator[tuple[int, Measured]]:
    summaries = form_data.summaries
    if owed := [
        (summary, clause)
        for summary in summaries
        if not summary.trainee_drill_record
        for clause in summary.required_steps
    ]:
        completed = sum(
            any(m.clause == clause and m.detail.status == "ok" for m in summary.steps) for summary, clause in owed
        )
        yield 1, _evaluate_feasibility(summaries, completed, len(owed))
    if noticed := [
        phase
        for summary in summaries
        for phase in recovery_phase_timings(summary)
        if phase.phase == "detect" and phase.reached is not None and (summary.had_people or not phase.change)
    ]:
        in_time = [(phase.reached or 0) <= phase.wanted for phase in noticed if phase.wanted]
        yield (
            2,
            (
                _("Longest measured time for the cluster or real staff to notice a fault: {}").format(
                    format_seconds(max(phase.reached or 0 for phase in noticed))
                ),
                all(in_time) if in_time else None,
            ),
        )
    healthy_runs = sum(
        has_passed_health_checks(summary, "before") and has_passed_health_checks(summary, "after")
        for summary in summaries
    )
    yield (
        7,
        (
            _("Replica healthy before and after {} of {} runs").format(healthy_runs, len(summaries)),
            healthy_runs == len(summaries),
        ),
    )
    passed, lost = (
        sum(summary.outcome is Outcome.PASS for summary in summaries),
        [summary.verdict.figures["lost"] for summary in summaries],
    )
    yield (
        8,
        (
            _("{} of {} runs passed; operations lost: {}").format(
                passed, len(summaries), NONE if None in lost else sum(lost)
            )
            + (_(" (see form 10)") if any(lost) else ""),
            passed == len(summaries),
        ),
    )
    yield (9, (_("{} minutes in all").format(f"{sum(summary.run_data.end for summary in summaries) / 60:.1f}"), None))


def _evaluate_feasibility(summaries: Sequence[RunSummary], completed: int, required: int) -> Measured:
    """Evaluate "it works and follows the plan". Whether departures are acceptable is for the evaluators to decide."""
    text = _("The lab completed {} of {} steps automatically").format(completed, required)
    comparisons = [summary.plan_comparison for summary in summaries]
    if any(comparison.departures for comparison in comparisons):
        return LINES.join([text, summarise_comparisons(comparisons)]), None if completed == required else False
    return text, completed == required


def _participant_rating_form_items(form_data: ExerciseAuditFormData) -> Iterator[tuple[int, Measured]]:
    """Yield the items of the evaluation form that rate the trainees and the staff.

    Each item is (item number, (result text, whether the target was met or None if there is no target)).
    """
    for staff in form_data.timelines_of_real_staff_runs:
        yield from _evaluate_staff_response(staff)
    if records := [summary.trainee_drill_record for summary in form_data.drill_run_summaries]:
        solved, hints = (sum(record[name] for record in records) for name in ("solved", "hints"))
        yield (3, (_("{} of {} drills solved; hints: {}").format(solved, len(records), hints), solved == len(records)))
        marks = LINES.join(
            _("{}: {} points; hints: {}").format(record["who"], record["points"], record["hints"]) for record in records
        )
        yield 5, (marks, all(record["passed"] for record in records))


def _evaluate_staff_response(timeline: ExerciseTimeline) -> Iterator[tuple[int, Measured]]:
    spans = [
        span for change in timeline.level_change_names for span in timeline.phases(change) if span.name == "declare"
    ]
    if took := [span.end - span.begin for span in spans if span.end is not None]:
        yield (
            4,
            (
                _("Levels declared by name: {}; the slowest {} after the assessment").format(
                    len(took), format_seconds(round(max(took)))
                ),
                None,
            ),
        )
    if kept := [mark.detail.kept for mark in timeline.latest_checklist_ticks()]:
        yield (5, (_("{} of {} observed duties were done").format(sum(kept), len(kept)), all(kept)))
    if injects := timeline.marks_of_kind(Kind.INJECT):
        answered = {mark.detail.number for mark in timeline.marks_of_kind(Kind.HANDLED)}
        yield 6, (_("{} of {} injects were answered").format(len(answered), len(injects)), None)


def _build_run_result_row(form_data: ExerciseAuditFormData, summary: RunSummary) -> Sequence[object]:
    figures, before = summary.verdict.figures, NONE
    if (last := form_data.previous_run_of_same_scenario(summary)) and last.verdict:
        outage = read_trainee_drill_result(last.path).get("standstill_s", last.verdict.figures.get("outage_s"))
        group = None if summary.trainee_drill_record else last.verdict.figures.get("outage_group")
        seconds = labelled(translate_status_word(group or "outage"), format_seconds(outage)) if outage else ""
        outcome = format_message(f"outcome.{run_or_trainee_outcome(last)}")
        before = join_unique([f"{form_data.local_start_time(last):%Y-%m-%d}", outcome, seconds], LINES)
    lost = f"{NONE if figures['lost'] is None else figures['lost']} / {summary.verdict.checked_operations}"
    limit = format_seconds(summary.run_data.limits.planned_stop_s)
    stops = LINES.join(
        _("{}: {} (limit {})").format(group.name, format_seconds(group.planned_s), limit)
        for group in summary.outages
        if group.planned_s
    )
    result = format_message(f"outcome.{summary.outcome}")
    return summary.number, summary.title, result, summary.outages_text, stops or NONE, lost, before


def _describe_what_went_well(form_data: ExerciseAuditFormData) -> Iterator[str]:
    summaries = form_data.summaries
    if in_time := sum(summary.was_back_in_time for summary in summaries):
        yield _("Service was back in time in {} of {} runs.").format(in_time, len(summaries))
    if all(summary.verdict.figures["lost"] == 0 for summary in summaries):
        yield _("All {} confirmed operations were kept.").format(
            sum(summary.verdict.checked_operations for summary in summaries)
        )
    checks = [finding.verdict for summary in summaries for finding in summary.verdict.findings]
    unchecked = checks.count(Outcome.NOT_CHECKED)
    yield _("{} of {} automatic checks passed; {} more were not made.").format(
        checks.count(Outcome.PASS), len(checks) - unchecked, unchecked
    )


def _corrective_action_rows(form_data: ExerciseAuditFormData, summary: RunSummary) -> Iterator[Sequence[str]]:
    later = form_data.find_later_run_proving_fix(summary) if summary.findings else None
    proof = (
        _("passed in the run of {}").format(format_datetime(form_data.local_start_time(later))) if later else _("open")
    )
    for count, (finding, clauses) in enumerate(summary.findings, 1):
        number = f"{summary.to_server_time(0):%Y%m%d-%H%M%S}-{count}"
        action = form_data.details.actions.get(number, CorrectiveAction())
        yield (
            number.replace("-", "-\n", 1),
            _("Run {}. {}").format(summary.number, finding),
            clauses,
            action.action,
            action.who,
            str(action.until),
            proof,
        )


def _format_clause_with_role(clause: Mapping[str, Any] | None) -> str:
    if clause is None:
        return NONE
    return COLON.join([read_emergency_plan().roles.get(clause["who"], clause["who"]), Text(clause["en"], clause["zh"])])

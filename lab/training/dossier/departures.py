"""The parts of the forms that say where the runs left the plan, and which findings about the plan apply."""

from collections import defaultdict
from collections.abc import Iterator, Sequence
from dataclasses import replace

from lab.core.text import Text, _
from lab.plan.catalogue import read_emergency_plan
from lab.results.departures import FINDINGS_NOTE, merge_findings, summarise_comparisons
from lab.results.metadata import Departure
from lab.training.dossier.details import CorrectiveAction
from lab.training.dossier.exercise import ExerciseAuditFormData
from lab.training.dossier.form import Block, Heading, build_table
from lab.training.dossier.run_summary import RunSummary
from lab.training.dossier.words import LINES, format_clause_id, join_unique, translate_host_names


def summarise_departures(summaries: Sequence[RunSummary]) -> Text:
    """Count the departures and findings, and name each run that would miss a limit if it followed the plan's text."""
    counts = summarise_comparisons([summary.plan_comparison for summary in summaries])
    late = [sentence for sentence, is_over_limit in _describe_times_as_written(summaries) if is_over_limit]
    return LINES.join([_("{} See forms 10 and 11.").format(counts), *late])


def list_departures_briefly(summary: RunSummary) -> list[Text]:
    """Return a line with the clauses in which one run departed from the plan, or no line if there are none."""
    subjects = join_unique(_format_subject(departure.subject) for departure in summary.plan_comparison.departures)
    return [subjects + _(" (see form 10)")] if subjects else []


def build_limit_sources_table(summaries: Sequence[RunSummary]) -> Block:
    """Build the table that says who chose the limits. Runs with the same limits share a row."""
    runs = defaultdict[Text, list[str]](list)
    for summary in summaries:
        runs[LINES.join(summary.plan_comparison.limits)].append(str(summary.number))
    rows = [(join_unique(numbers), limits) for limits, numbers in runs.items()]
    return build_table(_("Runs|Who chose the limits"), (14, 86), rows)


def build_departures_section(summaries: Sequence[RunSummary]) -> Iterator[Block]:
    """Yield the times as written, and each departure once, with the numbers of its runs."""
    runs = defaultdict[Departure, list[str]](list)
    for summary in summaries:
        for departure in summary.plan_comparison.departures:
            runs[departure].append(str(summary.number))
    if not runs:
        return
    yield Heading(_("Departures from the plan"))
    yield from (sentence for sentence, _is_over_limit in _describe_times_as_written(summaries))
    rows = [
        (_format_subject(departure.subject), departure.kind_name, departure.text, join_unique(numbers))
        for departure, numbers in runs.items()
    ]
    yield build_table(_("Clause|Departure|In the rehearsal|Runs"), (22, 16, 51, 11), rows)


def build_plan_findings_section(form_data: ExerciseAuditFormData) -> Iterator[Block]:
    """Yield the findings about the plan, each with the action that details.yml has for its number, such as `P14`."""
    rows = []
    for finding in merge_findings(summary.plan_comparison for summary in form_data.summaries):
        number = f"P{finding.number}"
        action = form_data.details.actions.get(number, CorrectiveAction())
        subjects = join_unique(map(_format_subject, finding.subjects), LINES) or _("the whole plan")
        proposal = action.action or _("Proposed: {}").format(finding.proposal)
        rows.append((number, finding.title, subjects, proposal, action.who, action.until))
    yield Heading(_("Findings about the plan"))
    yield FINDINGS_NOTE
    yield build_table(_("Number|Finding|Clause|Action|Who|By when"), (10, 25, 21, 24, 9, 11), rows)


def _describe_times_as_written(summaries: Sequence[RunSummary]) -> Iterator[tuple[Text, bool]]:
    """Yield a sentence for each time as written, and whether that time is over its limit."""
    for summary in summaries:
        for time in summary.plan_comparison.times:
            sentence = replace(time, clauses=tuple(map(format_clause_id, time.clauses))).sentence
            yield _("Run {}. {}").format(summary.number, translate_host_names(sentence)), time.is_over_limit


def _format_subject(name: str) -> str:
    """Format the id of a clause or procedure. A Chinese form has the procedure's title instead."""
    plan = read_emergency_plan()
    return Text(name, plan.title(name)) if name in plan.procedures else format_clause_id(name)

"""controls.csv: from each clause of the plan to the items of each standard, and on to the files that bear on them.

The mapping is our own reading. The dossier's cover says what was read of each standard.
"""

from collections.abc import Iterator, Sequence

from lab.core.text import _
from lab.plan.catalogue import read_emergency_plan
from lab.plan.clause import Clause, ClauseKind
from lab.results.verdict import worst_outcome
from lab.training.dossier.exercise import ExerciseAuditFormData
from lab.training.dossier.form import form_docx_file_name
from lab.training.dossier.run_summary import RunSummary
from lab.training.dossier.words import (
    NONE,
    format_clause_id,
    format_message,
    join_unique,
    mark_simulated,
    split_row_into_cells,
)

# What the standards ask of an exercise as a whole, and the forms that answer.
FORMS_BY_TOPIC = {
    "planning": "01 02 03 04 05",
    "training": "06 08",
    "reports": "07",
    "results": "09 10",
    "revision": "11 12",
}


def build_standards_mapping_rows(form_data: ExerciseAuditFormData) -> Iterator[Sequence[object]]:
    """Yield the rows of controls.csv, which maps the emergency plan to standards such as ISO 22301.

    The header and the general requirements come first. Then each plan clause has a row with its result.
    """
    yield split_row_into_cells(
        _(
            "clause|text|GB/T 22239-2019|GB/T 38645-2020|GB/T 20988-2025|HIPAA 164.308(a)(7)(ii)|ISO "
            "22301:2019|result of the runs|files"
        )
    )
    for topic, numbers in FORMS_BY_TOPIC.items():
        yield (
            NONE,
            *split_row_into_cells(format_message(f"control.{topic}")),
            NONE,
            "; ".join(map(form_docx_file_name, numbers.split())),
        )
    for clause in (clause for clause in read_emergency_plan().clauses.values() if not clause.struck):
        summaries = [summary for summary in form_data.summaries if _was_clause_performed(summary, clause)]
        result = (
            format_message(f"outcome.{worst_outcome(summary.outcome for summary in summaries)}")
            if summaries
            else _("not exercised")
        )
        simulated = clause.who != "automatic" and {summary.had_people for summary in summaries} == {False}
        files = [f"run/{summary.copy.name}/verdict.json" for summary in summaries] + [form_docx_file_name("08")] * bool(
            summaries
        )
        text = join_unique(summary.clause_text(clause.id) for summary in summaries) or clause.text
        yield (
            format_clause_id(clause.id),
            text,
            *split_row_into_cells(format_message(f"control.{_standards_topic_for_clause(clause)}")),
            mark_simulated(result, simulated),
            "; ".join(files),
        )


def _was_clause_performed(summary: RunSummary, clause: Clause) -> bool:
    if summary.trainee_drill_record:
        return (
            summary.trainee_drill_record["solved"]
            and clause.id in summary.required_steps
            and clause.id not in summary.trainee_drill_record["missed"]
        )
    return clause.id in ([mark.clause for mark in summary.steps] if clause.kind is ClauseKind.STEP else summary.clauses)


def _standards_topic_for_clause(clause: Clause) -> str:
    checkers = read_emergency_plan().procedures[clause.procedure].checks.get(clause.id, ())
    if {"proved-backup", "nightly-copy"} & set(checkers):
        return "backup"
    return "recovery" if clause.level == 3 else "emergency"

"""What stored runs of a procedure measured, as the "Measured times" of its runbook."""

import shlex
from collections.abc import Iterable, Sequence
from statistics import median

from lab.core.errors import BadInput
from lab.core.text import _
from lab.plan.catalogue import EmergencyPlan
from lab.plan.engine_note import NO_RAC, describe_engine_limitations
from lab.plan.markdown import escape_name
from lab.plan.procedure import Procedure
from lab.results.database_clients import describe_database_clients
from lab.results.report.steps import RunbookStepReportRow, build_runbook_step_report_rows
from lab.results.report.table import footnotes_for_simulated_times, format_outage_times
from lab.results.run_data import RunData, load_run_data
from lab.results.store import StoredRun
from lab.results.timeline import Kind
from lab.results.verdict import Outcome, Verdict

UNTIMED = "depends on people"


def format_measured_times(plan: EmergencyPlan, procedure: Procedure, runs: Iterable[StoredRun]) -> str:
    """Return Markdown tables with the times that were measured when a procedure was rehearsed.

    The tables show outage times, the number of lost operations and the duration of each step. They use
    the newest passed run of each rehearsal. A note on the database engine's limitations follows them.

    Raises:
        BadInput: The procedure has no steps, no run passed, or the runs used different engines.
    """
    if not procedure.steps:
        raise BadInput(
            _("{} has no rehearsal of its own").format(procedure.id), todo=_("Measure the procedure that performs it")
        )
    newest = _find_newest_passed_runs(procedure.id, runs)
    if not newest:
        raise BadInput(
            _("No passed run to take times from"),
            where=procedure.id,
            todo=_("Run `lab rehearse {}`").format(shlex.quote(procedure.id)),
        )
    engines = sorted({verdict.engine for _, verdict in newest})
    if len(engines) > 1:
        raise BadInput(
            _("The runs used several database engines"),
            where=", ".join(engines),
            todo=_("Keep only one engine's runs in runs/"),
        )
    evidences = [load_run_data(run.path) for run, _ in newest]
    return "\n\n".join(
        [
            _format_rehearsal_table(newest),
            _format_step_times_table(plan, evidences),
            describe_engine_limitations(engines[0]),
            *describe_database_clients(run_data.run for run_data in evidences),
            NO_RAC,
        ]
    )


def _find_newest_passed_runs(procedure: str, runs: Iterable[StoredRun]) -> list[tuple[StoredRun, Verdict]]:
    """Return the newest passed run for each trigger and target. `runs` must be sorted oldest first."""
    newest: dict[tuple[str, str], tuple[StoredRun, Verdict]] = {}
    for run in runs:
        verdict = run.verdict
        if verdict is not None and verdict.procedure == procedure and verdict.verdict is Outcome.PASS:
            newest[verdict.trigger, verdict.target] = (run, verdict)
    return [newest[key] for key in sorted(newest)]


def _format_rehearsal_table(runs_with_verdicts: Sequence[tuple[StoredRun, Verdict]]) -> str:
    rows = [
        f"| {escape_name(verdict.trigger)} | {escape_name(verdict.target) or '-'} "
        f"| {' | '.join(format_outage_times(verdict.figures))} "
        f"| {_format_number(verdict.figures.get('lost'))} | {verdict.figures.get('operations', 0)} "
        f"| {run.run.started[:10]} |"
        for run, verdict in runs_with_verdicts
    ]
    head = [
        "| trigger | target | outage / limit, s | longest planned stop / limit, s "
        "| operations lost | operations done | date |",
        "|---" * 7 + "|",
    ]
    return "\n".join(
        [
            *head,
            *rows,
            *(
                f"\n\\{note}"
                for note in footnotes_for_simulated_times(verdict.figures for _, verdict in runs_with_verdicts)
            ),
        ]
    )


def _format_step_times_table(plan: EmergencyPlan, runs_data: Sequence[RunData]) -> str:
    rows: dict[str, list[RunbookStepReportRow]] = {}
    human: set[str] = set()
    for run_data in runs_data:
        human |= {mark.clause for mark in run_data.timeline_entries(Kind.STEP) if mark.detail.human}
        for row in build_runbook_step_report_rows(run_data, plan):
            if row.good:
                rows.setdefault(row.clause, []).append(row)
    lines = ["| clause | median, s | longest, s | runs |", "|---|---|---|---|"]
    for clause, timed in rows.items():
        seconds = [row.seconds for row in timed if row.seconds is not None]
        if clause in human or not seconds:
            lines.append(f"| {escape_name(clause)} | {UNTIMED} | | {len(timed)} |")
        else:
            lines.append(f"| {escape_name(clause)} | {median(seconds):.1f} | {max(seconds):.1f} | {len(seconds)} |")
    return "\n".join(lines)


def _format_number(value: object) -> str:
    return "-" if value is None else f"{value:.2f}" if isinstance(value, float) else str(value)

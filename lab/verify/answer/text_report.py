"""The comparison for people: lines for the terminal, and the tables and notes that the page shows too."""

from collections.abc import Iterator, Sequence

import rich.text
from rich.cells import cell_len, set_cell_size

from lab.core.text import COLON, COMMA, SEMICOLON, _, local
from lab.plan.catalogue import read_emergency_plan
from lab.rehearsal.systems.emergency.day import INCLUDED_PROCEDURES
from lab.results.report.table import wide_console
from lab.verify.answer.report import ChangeVerificationReport
from lab.verify.answer.wording import NOT_TRIED, list_advice, list_reasons, list_untested_parts
from lab.verify.comparison.latency import OperationLatency
from lab.verify.comparison.rule import FENCING_MARGIN_S, SERIES_NAMES, StepComparison, outage_margin_s
from lab.verify.comparison.trial_runs import ROLLING_BACK

HEAD = (_("longest outage or wait"), *SERIES_NAMES.values(), _("runs", context="verify"), "")
LATENCY_HEAD = (
    _("median without a fault"),
    *HEAD[1:3],
    _("difference (95 % interval)"),
    _("answers", context="verify"),
    _("errors", context="verify"),
    "",
)
MISSING = "-"  # in place of a figure that was not measured
NOTE = _("note")
SECONDS = _("{:.1f} s")


def format_report_for_terminal(report: ChangeVerificationReport) -> Iterator[str]:
    """Yield the lines of text that `lab verify` prints, in the user's language.

    The decision to accept or reject the change comes first, followed by advice, the measurements and notes.
    """
    answer = local(report.decision.answer)
    yield from (f"{answer}  {local(reason)}" for reason in list_reasons(report))
    yield from (local(COLON.join((NOTE, text))) for text in list_advice(report))
    yield from _format_table(HEAD, list(comparison_table_rows(report)))
    differing = [operation for operation in report.runs.latency.operations if operation.differs]
    yield from _format_table(LATENCY_HEAD, list(latency_table_rows(differing)))
    yield ""
    yield from (local(COLON.join((NOT_TRIED, text))) for text in list_untested_items(report))
    notes = (*describe_sensitivity(report), describe_test_conditions(report))
    yield from (local(COLON.join((NOTE, text))) for text in notes)


def _format_table(head: Sequence[str], rows: Sequence[Sequence[str]]) -> Iterator[str]:
    """Yield an empty line and the table's lines with aligned columns, or nothing if there are no rows.

    If the terminal is too narrow, each row's name is followed by its labelled values.
    """
    if not rows:
        return
    cells = [[local(cell) for cell in row] for row in (head, *rows)]
    widths = [max(map(cell_len, column)) + 2 for column in zip(*cells, strict=True)]
    lines = ["".join(map(set_cell_size, row, widths, strict=True)).rstrip() for row in cells]
    yield ""
    console = wide_console()
    if not console.is_terminal or max(map(cell_len, lines)) <= console.width:
        yield from lines
        return
    title, *labels = cells[0]
    yield title
    for name, *values in cells[1:]:
        yield f"  {name}"
        pairs = [f"{label} {value}".strip() for label, value in zip(labels, values, strict=True) if value]
        for line in rich.text.Text(", ".join(pairs)).wrap(console, console.width - 4):
            yield f"    {line.plain}".rstrip()


def _format_figure(template: str, value: float | None) -> str:
    return MISSING if value is None else template.format(value)


def latency_table_rows(operations: Sequence[OperationLatency]) -> Iterator[tuple[str, ...]]:
    """Yield the cells below LATENCY_HEAD for each operation."""
    for operation in operations:
        unclear = operation.inconclusive_reason and _("cannot tell")
        yield (
            operation.name,
            *(_format_figure(_("{:.0f} ms"), value) for value in operation.medians_ms),
            _("{:+z.0f} ms ({:+z.0f} to {:+z.0f})").format(*operation.shift_ms) if operation.shift_ms else MISSING,
            " / ".join(str(len(times)) for times in operation.times_ms),
            " / ".join(_format_figure("{}", count) for count in operation.errors),
            _("SLOWER") if operation.slowdown else _("BROKEN") if operation.reason_to_reject else unclear,
        )


def comparison_table_rows(report: ChangeVerificationReport) -> Iterator[tuple[str, ...]]:
    """Yield the cells below HEAD for each rehearsal, for the change and for its rollback."""
    rehearsals = (*report.runs.fallbacks, *report.runs.compared)
    rows = [(step, _describe_comparison_outcome(step)) for step in rehearsals if step.after]
    rows += [
        (step, SEMICOLON.join(_describe_modification(report, step.name)))
        for step in report.runs.compare_modifications()
    ]
    for step, outcome in rows:
        counts = " / ".join(str(len(runs)) for runs in step.series.values())
        yield step.name, *(_format_figure(SECONDS, seconds) for seconds in step.medians_s), counts, outcome


def _describe_modification(report: ChangeVerificationReport, step: str) -> Iterator[str]:
    if measured := report.runs.modifications[step].seconds_without_redundancy:
        groups = [_("{} {:.0f} s").format(group, seconds) for group, seconds in measured.items() if seconds]
        yield _("no redundancy: {}").format(COMMA.join(groups)) if groups else _("redundancy kept")
    if servers := report.runs.modifications[step].rebooted:
        yield _("then rebooted: {}").format(COMMA.join(sorted(servers)))
    if step == ROLLING_BACK and report.compared_count and not report.leftovers:
        yield _("{} settings and objects as before").format(report.compared_count)


def _describe_comparison_outcome(step: StepComparison) -> str:
    if step.breakage:
        return _("BROKEN")
    if step.reason_to_reject:
        phases = COMMA.join(_("{} {:+.1f} s").format(*phase) for phase in step.phase_time_differences)
        return COLON.join(filter(None, (_("SLOWER"), phases)))
    if step.doubt or not step.times_decide:
        return _("cannot tell")
    return _("not slower") if step.baseline else _("works")


def describe_sensitivity(report: ChangeVerificationReport) -> Iterator[str]:
    """Say how small a delay the comparison could see, and where it saw none."""
    rehearsed = [step for step in (*report.runs.compared, *report.runs.fallbacks) if step.after]
    for step in rehearsed:
        if step.baseline and step.baseline.fenced_s is not None:
            message = _("{}: the smallest delay that this test can detect is {:.1f} s, or {:.1f} s until fencing")
            yield message.format(step.name, outage_margin_s(step.baseline), FENCING_MARGIN_S)
        elif step.baseline:
            message = _("{}: the smallest delay that this test can detect is {:.1f} s")
            yield message.format(step.name, outage_margin_s(step.baseline))
    if not all(step.baseline for step in rehearsed):
        yield _("a rehearsal without a figure before the change was only held to its limits")


def list_untested_items(report: ChangeVerificationReport) -> Iterator[str]:
    """Yield all that was not tried. What needs acceptance, or has it, comes first."""
    yield from list_untested_parts(report)
    if report.skipped_steps:
        yield _("; ").join(report.skipped_steps)
    if others := list_unrehearsed_procedures(report):
        yield _("the procedures {} (--all)").format(COMMA.join(others))


def list_unrehearsed_procedures(report: ChangeVerificationReport) -> list[str]:
    """Return the ids of the plan's procedures for which no rehearsal was planned."""
    rehearsed = {item.procedure for item in (*report.programme.fallbacks, *report.programme.rehearsals)}
    rehearsed |= {INCLUDED_PROCEDURES.get(name, name) for name in rehearsed}
    return [name for name, item in read_emergency_plan().procedures.items() if item.steps and name not in rehearsed]


def describe_test_conditions(report: ChangeVerificationReport) -> str:
    """Name the engine, the size and the timings for which the answer holds."""
    settings = report.settings
    timings = [
        f"{name} = {value}" for name, value in settings.variables.get("dbservers", {}).items() if "timing" in name
    ]
    runs = report.runs.latency.before
    load = [_("CPU pressure not measured")] if runs and all(run.cpu_pressure is None for run in runs) else []
    return COMMA.join((_("engine {}, size {}").format(settings.engine, settings.size), *timings, *load))

"""The verdict table that ends every rehearsal."""

from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from functools import cached_property
from itertools import chain, zip_longest
from typing import Any

from rich import box
from rich.cells import cell_len
from rich.columns import Columns
from rich.console import Console
from rich.segment import Segment, Segments
from rich.style import Style
from rich.table import Table
from rich.text import Text as Styled

from lab.core.privacy import mask_data_in_error
from lab.core.terms import translate_status_word
from lab.core.text import COLON, COMMA, SEMICOLON, Text, _, escaped, labelled, local
from lab.plan.engine_note import SIMULATED
from lab.results.report.trend import RehearsalKey, RunResultForTrend
from lab.results.store import StoredRun
from lab.results.summary import STAGED
from lab.results.verdict import Outcome, Verdict

STYLES: dict[str, str] = {Outcome.PASS: "green", Outcome.FAIL: "bold red", Outcome.UNKNOWN: "bold yellow"}
COLUMNS = (_("rehearsal"), _("verdict"), _("outage (RTO)"), _("planned stop"), _("lost (RPO)"))
LEGEND = _("Times are in seconds: the longest that any client had / the limit.")
FOOTNOTE = "* " + SIMULATED
NUMERIC_COLUMNS = COLUMNS[2:]
CELL_WIDTHS = (8, 14, 13, 11)  # of the columns after the name
WIDTH_AFTER_NAME = sum(CELL_WIDTHS) + len(COLUMNS)  # with the spaces between the columns
MIN_NAME_WIDTH = 9
LOG_WIDTH = 80  # of the verdict table in a file or a pipe
INDENT = "  "
REAL_REPAIR = _("the outage ended only when the test removed the fault; a real repair can take hours")


def format_outage_times(metrics: Mapping[str, Any]) -> tuple[str, str]:
    """Format the longest outage and the longest planned stop as two table cells: `seconds / limit`.

    A time that includes simulated steps begins with `*`. A time that was not measured is shown as "-".
    """

    def format_cell(seconds: float | None, limit_s: float | None, simulated: bool) -> str:
        if not seconds:
            return "-" if seconds is None else _("none")
        return f"{'*' if simulated else ''}{seconds:.2f}" + (f" / {limit_s:g}" if limit_s else "")

    planned_s = metrics.get("planned_longest_s") or metrics.get("planned_s")  # before version 2.1: only the sum
    return (
        format_cell(metrics.get("outage_s"), metrics.get("outage_limit_s"), bool(metrics.get("simulated"))),
        format_cell(planned_s, metrics.get("planned_limit_s"), True),
    )


def list_notes(verdict: Verdict) -> list[str]:
    """List all that belongs beside a run's figures: the reasons for a failure, explanations and warnings."""
    return [*failure_reasons(verdict), *_list_row_marks(verdict), *verdict.diagnosis, *_list_limitations(verdict)]


def _list_row_marks(verdict: Verdict) -> list[str]:
    """List what a pass would otherwise hide: an allowed loss, and the checks that were not made."""
    return [*_explain_loss(verdict), *verdict.describe_unchecked()]


def _explain_loss(verdict: Verdict) -> list[str]:
    """Return a short line if operations were lost, and the run has passed all the same."""
    finding = verdict.finding_of_checker("lost-operations")
    if not (finding and finding.verdict is Outcome.PASS and finding.figures.get("lost")):
        return []
    kind = _("staged loss") if STAGED in verdict.summary.get("lost", "") else _("allowed loss")
    message = _("{}: the last {:.1f} s of work; the limit is {:g} s")
    return [message.format(kind, finding.figures["lost_s"], verdict.limits["rpo_s"])]


def _list_limitations(verdict: Verdict) -> list[str]:
    repair = [REAL_REPAIR] if verdict.figures.get("waited_for_repair") else []
    primary = [verdict.summary["primary"]] if "primary" in verdict.summary else []
    return [*primary, *repair, *verdict.caveats]


def list_table_footnotes(verdicts: Sequence[Verdict], said_elsewhere: Collection[str] = ()) -> Iterator[str]:
    """Yield the lines below a table of these runs: its legend, the engine, and each further limitation once."""
    yield LEGEND
    yield from footnotes_for_simulated_times(verdict.figures for verdict in verdicts)
    yield labelled(_("engine"), COMMA.join(dict.fromkeys(verdict.engine for verdict in verdicts)))
    names: dict[str, list[str]] = {}
    for verdict in verdicts:
        for text in _list_limitations(verdict):
            if text not in said_elsewhere:
                names.setdefault(text, []).append(name_rehearsal(verdict))
    for text, affected in names.items():
        is_general = len(affected) == len(verdicts)
        yield labelled(_("note"), text if is_general else _("{} ({})").format(text, SEMICOLON.join(affected)))


def name_rehearsal(verdict: Verdict) -> str:
    """Return the name of a run's rehearsal, as `lab rehearse --list` shows it."""
    return f"{verdict.procedure}: {verdict.trigger}" + (f", {verdict.target}" if verdict.target else "")


def name_worst_affected_group(metrics: Mapping[str, Any]) -> str:
    """Return the group of clients with the longest outage, or else planned stop; "" if there was neither."""
    affected = metrics.get("outage_s") != 0 or metrics.get("planned_s")
    return translate_status_word(metrics.get("outage_group") or "") if affected else ""


def footnotes_for_simulated_times(metrics: Iterable[Mapping[str, Any]]) -> list[Text]:
    """Return a list with the footnote about simulated times, or an empty list if no time is marked `*`."""
    return [FOOTNOTE] if any("*" in cell for values in metrics for cell in format_outage_times(values)) else []


def format_verdict_as_table_row(verdict: Verdict) -> tuple[str, ...]:
    """Format a run's result as the text cells of one table row, in the order of COLUMNS.

    A value that was not measured is shown as "-".
    """
    figures = verdict.figures
    lost = figures.get("lost")
    return (
        name_rehearsal(verdict),
        translate_status_word(verdict.verdict),
        *format_outage_times(figures),
        "-" if lost is None else _("{} of {}", context="lost").format(lost, verdict.checked_operations),
    )


def print_table(console: Console, names: Sequence[str], rows: Iterable[Sequence[str]]) -> None:
    """Print a table. If the console would cut its cells, print each row as `name: value` pairs instead."""
    texts = [[(_localise_and_escape(cell), STYLES.get(cell, "")) for cell in row] for row in rows]
    heading = Table(box=box.SIMPLE_HEAD, pad_edge=False)
    for number, name in enumerate(names):
        words = local(name).split() if name not in COLUMNS else [local(name)]
        width = max(map(cell_len, [*words, *(row[number][0] for row in texts)]))
        heading.add_column(local(name), justify="right" if name in NUMERIC_COLUMNS else "left", width=width)
    if sum((column.width or 0) + 3 for column in heading.columns) - 1 > console.width:
        for row in texts:
            pairs = (Styled.assemble(local(name + COLON), cell) for name, cell in zip(names, row, strict=True))
            console.print(Columns(pairs, padding=(0, 2)), "")
        return
    *top, bottom = console.render_lines(heading, pad=False, new_lines=True)
    body = []
    for row in texts:  # rich would take a millisecond for each
        for number, (column, (text, style)) in enumerate(zip(heading.columns, row, strict=True)):
            gap = " " * ((column.width or 0) - cell_len(text))
            cell = gap + text if column.justify == "right" else text + gap
            body += [Segment("   " if number else " "), Segment(cell, Style.parse(style) if style else None)]
        body.append(Segment(" \n"))
    console.print(Segments([*chain.from_iterable(top), *body, *bottom]), crop=False)


@dataclass
class VerdictTable:
    """A table that can be printed row by row: each procedure's name, and below it a row for each of its rehearsals.

    A cell that is too long goes on in the next line of its own column. If the terminal is too narrow for the columns,
    each cell gets its own line. No line is wider than `width`.

    Attributes:
        names: The names of all expected rehearsals.
        width: The terminal's columns.
    """

    names: Sequence[str]
    width: int
    _procedure: str | None = None  # of the last row

    def format_head(self) -> Iterator[Styled]:
        """Yield the titles of the columns, and a rule."""
        yield from self._format_cells([Styled(local(title)) for title in COLUMNS], "")
        yield Styled("─" * min(self._name_width + WIDTH_AFTER_NAME, self.width))

    def format_row(self, verdict: Verdict) -> Iterator[Styled]:
        """Yield a run's row, below its procedure if that is a new one. Then name an allowed loss and missing checks."""
        if verdict.procedure != self._procedure:
            self._procedure = verdict.procedure
            yield from _wrap(Styled(_localise_and_escape(verdict.procedure), "bold"), self.width)
        name, outcome, *figures = map(_localise_and_escape, format_verdict_as_table_row(verdict))
        cells = [Styled(name.partition(": ")[2]), Styled(outcome, STYLES[verdict.verdict]), *map(Styled, figures)]
        yield from self._format_cells(cells, INDENT)
        for text in _list_row_marks(verdict):
            for line in _wrap(Styled(_localise_and_escape(text)), self.width - 2 * len(INDENT)):
                yield Styled(2 * INDENT) + line

    @cached_property
    def _name_width(self) -> int:
        lengths = [cell_len(INDENT + _localise_and_escape(name).partition(": ")[2]) for name in self.names]
        return max(MIN_NAME_WIDTH, min(max(lengths, default=0), self.width - WIDTH_AFTER_NAME))

    def _format_cells(self, cells: Sequence[Styled], indent: str) -> Iterator[Styled]:
        if self.width < MIN_NAME_WIDTH + WIDTH_AFTER_NAME:
            yield from (Styled(indent) + line for cell in cells for line in _wrap(cell, self.width - len(indent)))
            return
        widths = (self._name_width - len(indent), *CELL_WIDTHS)
        columns = [_wrap(cell, width) for cell, width in zip(cells, widths, strict=True)]
        for parts in zip_longest(*columns, fillvalue=Styled()):
            line = Styled(indent)
            for title, part, width in zip(COLUMNS, parts, widths, strict=True):
                padding = " " * (width - part.cell_len)
                line += Styled.assemble(padding, part) if title in NUMERIC_COLUMNS else part + padding
                line += "  " if title == COLUMNS[0] else " "
            line.rstrip()
            yield line


def _wrap(text: Styled, width: int) -> list[Styled]:
    if text.cell_len <= width:
        return [text]
    lines = list(text.wrap(literal_console(), max(2, width)))
    for line in lines:
        line.rstrip()
    return lines


def failure_reasons(verdict: Verdict) -> list[str]:
    """Return one message for each check whose result is "fail" or "unknown"."""
    failures = [finding for finding in verdict.findings if finding.prevents_pass]
    lines: list[str] = [
        labelled(failure.checker, failure.summary) + (_(" ({})").format(failure.details[0]) if failure.details else "")
        for failure in failures
    ]
    return [*map(mask_data_in_error, lines)]


def print_verdicts(verdicts: Sequence[Verdict], console: Console | None = None) -> None:
    """Print the verdict table, followed by the reasons for each verdict other than pass."""
    console = console or verdict_console()
    table = VerdictTable([*map(name_rehearsal, verdicts)], console.width)
    for row in chain(table.format_head(), *map(table.format_row, verdicts)):
        console.print(row, soft_wrap=True)
    for line in list_table_footnotes(verdicts):
        console.print(Styled(_localise_and_escape(line)), soft_wrap=True)
    for verdict in verdicts:
        if verdict.verdict is not Outcome.PASS:
            _print_notes(console, name_rehearsal(verdict), [*failure_reasons(verdict), *verdict.diagnosis])


def print_runs(runs: Sequence[StoredRun], console: Console | None = None) -> None:
    """Print the stored runs, oldest first."""
    console, rows = console or wide_console(), []
    for run in runs:
        cells = [run.run.trigger, *["-"] * len(COLUMNS)]
        if run.verdict:
            name, *figures = format_verdict_as_table_row(run.verdict)
            cells = [name.partition(": ")[2], *figures, run.verdict.engine]
        state = translate_status_word(run.finished_or_unfinished)
        rows.append((f"{run.path.parent.name}/{run.path.name}", state, *cells))
    print_table(console, (_("run"), _("state"), _("trigger", context="report"), *COLUMNS[1:], _("engine")), rows)
    _print_footnotes(console, (run.verdict.figures for run in runs if run.verdict))
    for run, row in zip(runs, rows, strict=True):
        _print_notes(console, row[0], _list_row_marks(run.verdict) if run.verdict else ())


def print_trends(trends: Mapping[RehearsalKey, Sequence[RunResultForTrend]], console: Console | None = None) -> None:
    """Print a table for each rehearsal that compares the outage and recovery times of its runs."""
    console = console or wide_console()
    for (procedure, trigger, target, engine), points in trends.items():
        names = list(dict.fromkeys(name for point in points for name in point.moments))
        _print_notes(console, procedure, [f"{trigger}, {target}".removesuffix(", ") + f" ({engine})"])
        rows = (
            (
                point.started[:16].replace("T", " "),
                point.commit,
                point.machine,
                translate_status_word(point.verdict),
                *format_outage_times(vars(point)),
                *(f"{point.moments[name]:.1f}" if name in point.moments else "-" for name in names),
            )
            for point in points
        )
        print_table(console, (_("started"), _("commit"), _("machine"), *COLUMNS[1:4], *names), rows)
    if trends:
        _print_footnotes(console, (vars(point) for points in trends.values() for point in points))
        console.print(local(_("The other times are seconds after the trigger.")), soft_wrap=True)


def _print_notes(console: Console, name: str, notes: Iterable[str]) -> None:
    if lines := [Segment(_localise_and_escape(f"{name}: {local(text)}") + "\n") for text in notes]:
        console.print(Segments(lines), crop=False)


def _print_footnotes(console: Console, metrics: Iterable[Mapping[str, Any]]) -> None:
    for note in (LEGEND, *footnotes_for_simulated_times(metrics)):
        console.print(local(note), soft_wrap=True)


def _localise_and_escape(text: str) -> str:
    """Localise and escape text from a stored run, which is untrusted input."""
    return local(escaped(text))


def verdict_console() -> Console:
    """Return a console for the verdict table: as wide as the terminal, or 80 columns if there is none."""
    return literal_console(width=None if Console().is_terminal else LOG_WIDTH)


def wide_console() -> Console:
    """Return a console that is 250 columns wide if the output is not a terminal."""
    return literal_console(width=None if Console().is_terminal else 250)


def literal_console(**options: Any) -> Console:
    """Return a console that prints `[brackets]` and `:colons:` as they are. `options` are those of rich's `Console`."""
    return Console(markup=False, emoji=False, highlight=False, **options)

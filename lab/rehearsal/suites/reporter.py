"""pytest's results as the growing table of `lab rehearse`."""

import sys
import time
from collections.abc import Iterator
from contextlib import contextmanager, redirect_stderr, redirect_stdout

import pytest

from lab.core.errors import LabError
from lab.core.terms import translate_status_word
from lab.core.text import NEWLINE, _, labelled
from lab.rehearsal.runner import RunResult
from lab.rehearsal.suites.causes import STANDBY_REMOVE, summarise_by_cause
from lab.rehearsal.suites.overview import write_overview
from lab.rehearsal.suites.suite import RehearsalSuitePlugin
from lab.results.report.table import VerdictTable, list_table_footnotes, verdict_console
from lab.results.seal.runs import verify_run_signature
from lab.results.verdict import Outcome, Verdict, worst_outcome


class ResultTableReporter:
    """A pytest plugin that prints a table with one result row for each finished rehearsal.

    It also adds their number to progress messages. With `quiet`, no table is printed.
    In a log, where progress lines would stand between the rows, the table comes at the end.
    """

    def __init__(self, suite: RehearsalSuitePlugin, *, quiet: bool) -> None:
        self._suite, self._quiet, self._streams = suite, quiet, (sys.stdout, sys.stderr)
        self._say = suite.say
        suite.say = self._show_progress
        self._table: VerdictTable | None = None
        self._begin, self._errors = time.monotonic(), list[str]()

    @property
    def results(self) -> list[RunResult]:
        """The result of each rehearsal so far."""
        return list(self._suite.runs.values())

    @property
    def outcome(self) -> Outcome:
        """The suite's outcome; pass only if every planned rehearsal has passed."""
        complete = len(self.results) == len(self._suite.planned) and not self.list_errors()
        return worst_outcome(
            [*(run.verdict.verdict for run in self.results), Outcome.PASS if complete else Outcome.UNKNOWN]
        )

    def list_errors(self) -> list[str]:
        """List what keeps the suite from passing, besides the verdicts."""
        steps = {STANDBY_REMOVE, *self._suite.not_tried.values()}
        messages = (message for step, message in self._suite.failed_steps.items() if step in steps)
        return [*self._errors, *messages]

    def _describe_causes(self) -> Iterator[str]:
        suite, names = self._suite, {case.test: case.name for case in self._suite.planned}
        results = {names[test]: result for test, result in suite.runs.items()}
        errors = [suite.error.format_one_line()] if suite.error else []
        yield from summarise_by_cause(results, [*suite.failed_steps.values(), *errors])
        for test, step in suite.not_tried.items():
            yield _("not tried, because the step {!r} failed: {}").format(step, names[test])

    def pytest_runtest_logreport(self, report: pytest.TestReport) -> None:
        """Print a row in the result table when a rehearsal test finishes.

        If the test's setup or teardown failed, save the error message for the final summary.
        """
        result = self._suite.runs.get(report.nodeid)
        if report.when != "call" or not result:
            if not report.passed and report.nodeid not in self._suite.not_tried:
                lines = report.longreprtext.splitlines()
                reason = next((line[1:].strip() for line in lines if line.startswith("E ")), "".join(lines[-1:]))
                self._errors.append(
                    _("{}: {} in its {}: {}").format(
                        report.nodeid, translate_status_word(report.outcome), report.when, reason
                    )
                )
        elif not self._quiet and all(stream.isatty() for stream in self._streams):
            with self._bypass_output_capture():
                self._print_row(result.verdict)
        else:
            self._show_progress(labelled(_("verdict"), translate_status_word(result.verdict.verdict)))

    def _print_row(self, verdict: Verdict) -> None:
        """Print through `sys.stdout`. The console itself would bypass a progress line, and write into it."""
        console = verdict_console()
        table = self._table or VerdictTable([rehearsal.name for rehearsal in self._suite.planned], console.width)
        with console.capture() as captured:
            for line in (*(() if self._table else table.format_head()), *table.format_row(verdict)):
                console.print(line, soft_wrap=True)
        print(captured.get(), end="", flush=True)
        self._table = table

    def print_table_unless_shown(self) -> None:
        """Print the whole table, if its rows were not printed one by one."""
        if not (self._table or self._quiet):
            for result in self.results:
                self._print_row(result.verdict)

    def summary(self, repeat_command: str) -> Iterator[str]:
        """Yield the text lines of the final summary: causes, number of passed tests, duration and report paths.

        `repeat_command` runs only what did not pass.
        If the test session was interrupted, the summary also says how many tests did not run.
        Seals are mentioned only if one is missing, broken or untrusted.
        """
        results = self.results
        seconds = round(time.monotonic() - self._begin)
        failed = [run for run in results if run.verdict.verdict is not Outcome.PASS]
        missing = (
            _(", {} not rehearsed").format(remaining) if (remaining := len(self._suite.planned) - len(results)) else ""
        )
        if self._table:  # a failed query stands among the causes
            yield from list_table_footnotes([run.verdict for run in results], self.list_errors())
        yield from self._describe_causes()
        yield from self._errors
        yield _("{} of {} passed{}, in {:.0f} min {:.0f} s").format(
            len(results) - len(failed), len(results), missing, seconds // 60, seconds % 60
        )
        yield from (_("report: {}").format(run.report) for run in (results if len(results) == 1 else failed))
        if failed:
            yield _("To repeat what did not pass: `{}`").format(repeat_command)
        yield from self._suite.describe_discarded_changes()
        seals = (verify_run_signature(run.path, quick=run is not results[-1]) for run in results)
        yield from dict.fromkeys(seal.status_line() for seal in seals if not seal.is_trusted())

    def publish_overview(self) -> str:
        """Write `runs/index.html`, and return its warnings about the plan and its path, or why it was not written."""
        paths = {test: result.path for test, result in self._suite.runs.items()}
        rehearsals = [(case.name, paths.get(case.test)) for case in self._suite.planned]
        errors = [*self.list_errors(), *([self._suite.error.format_one_line()] if self._suite.error else [])]
        try:
            overview = write_overview(rehearsals, errors)
        except LabError as error:
            return error.format_one_line()
        return NEWLINE.join([*overview.over_limit, _("overview: {}").format(overview.path)])

    def _show_progress(self, text: str) -> None:
        done = len(self._suite.runs)
        self._say(_("{} ({} of {} rehearsed)").format(text, done, len(self._suite.planned)) if done else text)

    @contextmanager
    def _bypass_output_capture(self) -> Iterator[None]:
        """Print to the real terminal within the block, instead of pytest's captured output."""
        with redirect_stdout(self._streams[0]), redirect_stderr(self._streams[1]):
            yield

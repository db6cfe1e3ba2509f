"""A pytest session's rehearsals as one suite, which shares the replica and the clients between tests."""

import time
from collections.abc import Callable
from contextlib import ExitStack, closing
from dataclasses import dataclass, field, replace
from typing import NoReturn, cast

import pytest

from lab.core.errors import BadInput, LabError, QueryRejected
from lab.core.text import Say, _
from lab.plan.catalogue import read_emergency_plan
from lab.provision import replicas
from lab.provision.hospital import SiteReplica
from lab.rehearsal.hospital import Hospital, RehearsalBody
from lab.rehearsal.run.clients import Session
from lab.rehearsal.runner import RunResult, rehearse
from lab.rehearsal.suites.causes import SNAPSHOT, STANDBY_CREATE, STANDBY_REMOVE, depends_on_step, read_doctor_failures
from lab.rehearsal.suites.marks import Rehearsal, build_rehearsal_from_test
from lab.replica.docker.lock import lab_lock
from lab.results.report.table import failure_reasons
from lab.results.verdict import Outcome
from lab.schema.tables.queries import REJECTED
from lab.site.loader import read_site


@dataclass(eq=False)
class RehearsalSuitePlugin:
    """The pytest plugin that runs all rehearsals of a session on one replica.

    Attributes:
        choose: A function that returns the given rehearsal, possibly changed, or None to deselect it.
        keep: Whether the replica keeps running after the session.
        planned: The rehearsals to run, in order.
        runs: The result of each rehearsal so far, by pytest node id.
        error: The error that ended the session early, if any.
        failed_steps: The message of each step of the engine that failed in `lab doctor` or in this session.
        not_tried: The failed step that a rehearsal depends on, by pytest node id.
        discarded: The changed files and settings that resets have discarded, with a line for each server.
    """

    replica: SiteReplica
    say: Say = print
    choose: Callable[[Rehearsal], Rehearsal | None] = lambda rehearsal: rehearsal
    keep: bool = True
    rehearsals: dict[pytest.Item, Rehearsal] = field(default_factory=dict)
    planned: list[Rehearsal] = field(default_factory=list)
    runs: dict[str, RunResult] = field(default_factory=dict)
    error: LabError | None = None
    failed_steps: dict[str, str] = field(default_factory=dict)
    not_tried: dict[str, str] = field(default_factory=dict)
    discarded: list[str] = field(default_factory=list)
    _session: Session | None = None
    _closing: ExitStack = field(default_factory=ExitStack)
    _needs_reset: bool = False
    _start_s: float = 0.0
    __name__ = "lab-suite"

    def read_rehearsal_marks(self, items: list[pytest.Function]) -> None:
        """Build and store a `Rehearsal` for each test from its `@rehearses` marks.

        Raises BadInput with the name of the test if a test is declared wrongly.
        """
        site, names = read_site(self.replica.settings.site), set[str]()
        plan = read_emergency_plan(site_plan=site.folder / "plan")
        for item in items:
            try:
                if "hospital" not in item.fixturenames:
                    raise BadInput(_("A rehearsal needs the hospital"), todo=_("Add the argument `hospital`"))
                rehearsal = build_rehearsal_from_test(item, plan, site)
            except BadInput as error:
                raise BadInput(error.what, where=item.nodeid, todo=error.todo) from None
            self.rehearsals[item] = replace(rehearsal, trigger=item.nodeid) if rehearsal.name in names else rehearsal
            names.add(rehearsal.name)
            item.extra_keyword_matches.add(rehearsal.name)
            if rehearsal.daily:
                item.add_marker("daily")

    def select_and_sort_tests(self, config: pytest.Config, items: list[pytest.Item]) -> None:
        """Deselect the rehearsals that are not chosen or do not apply to the site; sort the rest in plan order."""
        fitting = (item for item in items if item in self.rehearsals and not self.rehearsals[item].why_not_offered)
        chosen = {item: rehearsal for item in fitting if (rehearsal := self.choose(self.rehearsals[item]))}
        config.hook.pytest_deselected(items=[item for item in items if item in self.rehearsals and item not in chosen])
        order = [*read_emergency_plan().procedures, *(rehearsal.procedure for rehearsal in chosen.values())]
        ordered = sorted(chosen, key=lambda item: order.index(chosen[item].procedure))
        items[:] = [*(item for item in items if item not in self.rehearsals), *ordered]
        for item in ordered:
            self.rehearsals[item] = replace(chosen[item], wanted=tuple(chosen[test].name for test in ordered))
            if config.pluginmanager.has_plugin("timeout"):  # every wait of a rehearsal has its own deadline
                item.add_marker(pytest.mark.timeout(0))

    def pytest_collection_finish(self, session: pytest.Session) -> None:
        """Store the final list of rehearsals to run."""
        self.planned = [self.rehearsals[item] for item in session.items if item in self.rehearsals]

    def pytest_runtest_logreport(self, report: pytest.TestReport) -> None:
        """Keep the replica's start out of the first test's recorded duration, on which the shards rest."""
        report.duration -= self._start_s
        self._start_s = 0.0

    def start_or_reuse_replica(self, item: pytest.Item) -> Hospital:
        """Return the running replica for a test.

        The first call starts the replica. Later calls reset it if the previous rehearsal did not pass.
        A test that depends on a failed step ends here, as "not tried".
        """
        try:
            if self._session is None:
                self.failed_steps = read_doctor_failures(self.replica)
            for step in self.failed_steps:
                if depends_on_step(self.rehearsals[item], step):
                    self._end_as_not_tried(item, step)
            if self._session is None:
                self._lock_and_start_replica()
            else:
                self._prepare_next_rehearsal(self._session, self.rehearsals[item])
        except LabError as error:
            self.error = error
            pytest.exit(error.format_one_line(), error.exit_status)
        rehearsal, self._needs_reset = self.rehearsals[item], False
        self.say(
            _("rehearsal {} of {}: {}").format(self.planned.index(rehearsal) + 1, len(self.planned), rehearsal.name)
        )
        return Hospital(self.replica)

    def _end_as_not_tried(self, item: pytest.Item, step: str) -> NoReturn:
        self.not_tried[item.nodeid] = step
        pytest.fail(f"not tried: {self.failed_steps[step]}", pytrace=False)  # pytest counts a skip as a success

    def _prepare_next_rehearsal(self, session: Session, upcoming: Rehearsal) -> None:
        settings = self.replica.settings
        if settings.standby and not (self._needs_reset or upcoming.standby or settings.keep_standby):
            session.close()
            try:
                replicas.remove_second_site(self.replica, self.say)
            except LabError as error:
                self.failed_steps[STANDBY_REMOVE], self._needs_reset = error.format_one_line(), True
        if self._needs_reset:
            session.close()
            self.say(_("the last rehearsal did not pass, so the replica is reset; any change made by hand is lost"))
            self.discarded += replicas.reset(self.replica, self.say, after_failure=True).discarded

    def _lock_and_start_replica(self) -> None:
        self._closing.enter_context(lab_lock(self.replica.settings))
        if not self.keep:
            self._closing.callback(replicas.down, self.replica)
        begin = time.monotonic()
        replicas.up(self.replica, self.say, new_data=True)
        self._start_s = time.monotonic() - begin
        self._session = self._closing.enter_context(closing(Session(reuse_clients=len(self.planned) > 1)))

    def run_and_check_test(self, item: pytest.Function, test_body: RehearsalBody) -> None:
        """Run one rehearsal test, evaluate the recorded data, and store the result.

        If the verdict is not `pass` or a query failed, raise an exception so that pytest reports the test as failed.
        """
        __tracebackhide__ = True
        self._needs_reset, hospital = True, cast(Hospital, item.funcargs["hospital"])
        had_standby = self.replica.settings.standby
        try:
            result = rehearse(hospital, self.rehearsals[item], test_body, self.say, self._session)
        except LabError as error:
            if had_standby or not self.replica.settings.standby:
                raise
            self.failed_steps[STANDBY_CREATE] = error.format_one_line()
            self._end_as_not_tried(item, STANDBY_CREATE)
        if isinstance(result.error, QueryRejected) and not result.verdict.figures["operations"]:
            self.failed_steps[SNAPSHOT] = result.error.format_one_line()
        self.runs[item.nodeid] = result
        verdict = result.verdict
        facts = {"verdict": verdict.verdict, "engine": verdict.engine, **verdict.figures, "report": result.report}
        item.user_properties += [(name, str(value)) for name, value in facts.items()]
        item.user_properties += [("not_checked", line) for line in verdict.describe_unchecked()]
        self._needs_reset = _may_have_damaged_replica(result)
        if verdict.verdict is Outcome.PASS:
            return
        text = "\n".join(
            [f"verdict on {verdict.engine}: {verdict.verdict}", *failure_reasons(verdict), str(result.report)]
        )
        if result.error and not isinstance(result.error, LabError):
            item.add_report_section("call", "verdict", text)
            raise result.error
        __tracebackhide__ = False  # or pytest would remark that every frame is hidden
        pytest.fail(text, pytrace=False)

    def describe_discarded_changes(self) -> list[str]:
        """Return lines that name the changes which resets have discarded; none if no change was found."""
        heading = _(
            "A reset discarded these changes, so the later rehearsals ran without them. "
            "If you made them, make them again before you repeat a rehearsal:"
        )
        return [heading, *("  - " + line for line in dict.fromkeys(self.discarded))] if self.discarded else []

    def pytest_terminal_summary(self, terminalreporter: pytest.TerminalReporter) -> None:
        """Name the discarded changes for users of plain pytest, which captures the progress messages."""
        for line in self.describe_discarded_changes():
            terminalreporter.write_line(line, yellow=True)

    def pytest_unconfigure(self) -> None:
        """Stop the simulated clients and release the lab's lock when pytest exits.

        If the attribute `keep` is false, also remove the lab's containers.
        """
        self._closing.close()


def _may_have_damaged_replica(result: RunResult) -> bool:
    """Return whether a run did not pass, for another reason than checks that a reset would not make possible."""
    queries = result.run.failed_queries
    rejected = {checker for checker, errors in queries.items() if all(map(REJECTED.search, errors))}
    if result.verdict.verdict is Outcome.UNKNOWN:
        # `as-before` is not "unknown" for a rejected query, but for a server that did not answer.
        excused = rejected - {"as-before"}
        excused |= {finding.checker for finding in result.verdict.findings if finding.unchecked}
        return any(finding.prevents_pass and finding.checker not in excused for finding in result.verdict.findings)
    return result.verdict.verdict is not Outcome.PASS

"""`lab verify --against`: the steps that compare two versions.

The base is built and read. Then the commit is built, and their difference chooses the rehearsals. These run with the
commit first, so that a harm ends the job early. Only then does the base run them, as a control or for its times.
"""

import re
from collections.abc import Iterator, Sequence
from contextlib import ExitStack, contextmanager
from dataclasses import dataclass, field
from functools import cached_property
from pathlib import Path

from lab.core.errors import StepFailed
from lab.core.settings import PROJECT, LabSettings, load_lab_settings
from lab.core.text import Say, _
from lab.provision.hospital import SiteReplica
from lab.rehearsal.run.scenario import choose_load_share
from lab.rehearsal.suites.marks import Rehearsal
from lab.site.loader import read_site
from lab.verify.against.checkouts import ComparedGitCheckout
from lab.verify.against.difference import CommitDifference
from lab.verify.against.edits import Edit, Reach
from lab.verify.against.schemas import SchemaComparison
from lab.verify.against.site_versions import find_weaker_checks
from lab.verify.against.untried import find_untried_calls
from lab.verify.answer.changed import PACKAGE_FOLDERS
from lab.verify.answer.report import ChangeVerificationReport
from lab.verify.checks.engine_differences import describe_engine_differences
from lab.verify.checks.sequences import widen_sequences
from lab.verify.checks.timeouts import describe_site_timeouts
from lab.verify.comparison.measurement import ORACLE_ERROR
from lab.verify.comparison.rule import CAUSE_AND_PLACE, SERIES_NAMES, Series, StepComparison
from lab.verify.findings import Finding
from lab.verify.replica.reboots import ServerStateTracker
from lab.verify.replica.usage.tracker import UsageTracker
from lab.verify.selection.impact import choose_timing, describe_missing_fallbacks
from lab.verify.selection.own_servers import depends_on_chance
from lab.verify.snapshots.whole_servers import WholeReplica, read_whole_replica
from lab.verify.steps.apply import judge_error
from lab.verify.steps.build import prepare_machine
from lab.verify.steps.choose import describe_gaps
from lab.verify.steps.series import measure_steps
from lab.verify.steps.trial import Step, Trial, describe_error

SQL_ERROR = re.compile(rf"{ORACLE_ERROR.pattern}|PLS-\d{{5}}")
ONLY_LOADED = _("{} was only loaded into a new database; verify its migration as a change")
CHOSEN = _("the difference calls for {} rehearsals. If they pass, this usually takes {} minutes")


def compare_versions(
    report: ChangeVerificationReport,
    old_code: Path,
    old_settings: LabSettings,
    edits: Sequence[Edit],
    say: Say,
    *,
    keep_replicas: bool = False,
) -> None:
    """Compare the version of `report` with an older one, and add the results to the report. Raise LabError.

    Each version builds its replica from its own files. `old_code` is the checkout of the lab that the older one uses.
    """
    comparison = _Comparison(report, old_code, old_settings, edits)
    steps = [
        Step(_("reading the change"), comparison.check_texts, lambda _report: bool(old_settings.site)),
        Step(_("measuring without the change"), comparison.read_base),
        Step(_("measuring with the change"), comparison.try_commit),
    ]
    trial = Trial(report, say, keep_replicas)
    trial.run(steps)
    trial.run_step(Step(_("comparing the two versions"), comparison.finish))


@dataclass
class _Comparison:
    report: ChangeVerificationReport
    old_code: Path
    old_settings: LabSettings
    edits: Sequence[Edit]
    _old: WholeReplica = field(init=False)

    def check_texts(self, _trial: Trial) -> Iterator[Finding]:
        """Yield what two versions of a site show without a replica."""
        change, settings = self.report.change, self.report.settings
        site, old_site = read_site(settings.site), read_site(self.old_settings.site)
        yield from map(Finding.harm, describe_site_timeouts(change, old_site, site))
        yield from find_weaker_checks(old_site, site)
        for edit in self.edits:
            if edit.path.parts[0] == "schema" and edit.reach is not Reach.NOTHING:
                yield Finding.not_tried(ONLY_LOADED.format(edit.path))
        yield from map(Finding.limit, describe_engine_differences(change, old_site, settings.engine))
        yield from map(Finding.limit, describe_missing_fallbacks(change, site))

    def read_base(self, trial: Trial) -> Iterator[Finding]:
        """Build the base, and read it. Its response times can wait, unless the commit may load the servers."""
        prepare_machine(self.report, trial.say)
        with self._running("before", trial) as (version, replica):
            self._old = read_whole_replica(replica)
            if replica.settings.site:
                self._schemas.read_old(replica)
                widen_sequences(replica, self._schemas.old_sequences)
            if self.report.change.can_break_fallbacks:
                yield from measure_steps(self.report, version, "before", [self.report.runs.latency], trial.say)

    def try_commit(self, trial: Trial) -> Iterator[Finding]:
        """Build the commit, choose the rehearsals, and run them until one looks harmful."""
        report = self.report
        with ExitStack() as stack:
            try:
                version, replica = stack.enter_context(self._running("after", trial))
            except StepFailed as error:
                if not SQL_ERROR.search(error.format_one_line()):
                    raise
                yield judge_error(describe_error(error))  # the operations need what did not load
                return
            trial.is_changed = True
            new = read_whole_replica(replica)
            difference = CommitDifference(self._old, new, replica, self.edits, report.programme.offered)
            report.changed, report.explain = difference.describe(), difference.explain
            yield from self._choose_rehearsals(trial, difference)
            if replica.settings.site:
                yield from self._schemas.check_new(replica)
            usage = self._watch_files(difference)
            runs = report.runs
            # A new schema or release may load the servers, which the rehearsals must know. Else these come first.
            steps = runs.measured_steps if report.change.can_break_fallbacks else [*runs.compared, runs.latency]
            yield from measure_steps(report, version, "after", steps, trial.say, usage)
            if not report.must_stop:
                yield from self._schemas.check_jobs(replica) if replica.settings.site else ()
                yield from _find_unused_files(usage, trial.say)

    def finish(self, trial: Trial) -> Iterator[Finding]:
        """Make the runs that the rule still asks for. Each change of the version needs a new replica."""
        while series := self._find_next_series():
            with self._running(series, trial, is_further=True) as (version, replica):
                if replica.settings.site and series != "after":
                    widen_sequences(replica, self._schemas.old_sequences)
                for step in self._list_steps_that_need(series):
                    if findings := list(measure_steps(self.report, version, series, [step], trial.say)):
                        yield from findings
                        return
                    if self.report.must_stop or step.series[series][-1].has_damage:
                        break

    def _find_next_series(self) -> Series | None:
        if self.report.needs_control:
            return "control"
        candidates: tuple[Series, ...] = () if self.report.must_stop else ("before", "after")
        return next(filter(self._list_steps_that_need, candidates), None)

    def _list_steps_that_need(self, series: Series) -> list[StepComparison]:
        runs = self.report.runs
        steps = (step for step in runs.measured_steps if not (step is runs.latency and runs.latency.is_skipped))
        return [step for step in steps if step.needs_run(series)]

    def _choose_rehearsals(self, trial: Trial, difference: CommitDifference) -> Iterator[Finding]:
        """Plan what the settings call for, then what the edited procedures do, then what the text has predicted."""
        report, plan = self.report, self.report.programme
        by_setting = difference.impact.select_rehearsals(plan.offered, difference.replica.topology)
        by_file = [rehearsal for edit in self.edits for rehearsal in edit.rehearsals]
        is_general = not self.edits or any(edit.reach is Reach.EVERY_RUN for edit in self.edits)
        predicted = plan.scenarios if is_general or plan.has_options else []
        yield from describe_gaps(trial, difference.impact, [*by_setting, *by_file])
        chosen = {item.name: item.without_optional_runbook() for item in (*by_setting, *by_file, *predicted)}
        chosen |= {item.name: item for item in by_file}  # these need their runbook
        for fallback in plan.fallbacks:
            chosen.pop(fallback.name, None)
        timed = {item.name for item in (*by_setting, *predicted[:1]) if self._is_comparable(item, difference)}
        report.set_rehearsals(choose_timing(report.change, list(filter(plan.allows, chosen.values()))), timed)
        report.runs.latency.is_skipped = not (difference.changed or predicted)
        planned = [*plan.fallbacks, *report.programme.rehearsals]
        yield from difference.find_untried_files(planned)
        schemas = (difference.old.snapshot.schema, difference.new.snapshot.schema)
        yield from find_untried_calls(report.settings.engine, *schemas)
        trial.say(CHOSEN.format(len(planned), report.programme.estimate_minutes(len(timed))))

    def _is_comparable(self, rehearsal: Rehearsal, difference: CommitDifference) -> bool:
        """Tell whether the base has this rehearsal as it is, and its server in the same role."""
        if depends_on_chance(rehearsal, difference.replica.topology):
            return False
        root = Path(self.report.settings.site or PROJECT)
        is_edited = any(root / edit.path == rehearsal.file for edit in self.edits if edit.reach is not Reach.NOTHING)
        return not is_edited and rehearsal.target not in difference.new.groups.keys() - difference.old.groups.keys()

    def _watch_files(self, difference: CommitDifference) -> UsageTracker:
        """Watch the differing files. Packages and Python's sources are tried as a whole, like a release."""
        has_packages = any(item.name.startswith("package ") for item in difference.changed)
        watched = {
            item: how
            for item, how in difference.changed.items()
            if item.name.startswith("/") and not item.name.endswith(".py")
            if not (has_packages and PACKAGE_FOLDERS.match(item.name))
        }
        usage = UsageTracker(difference.replica, self._schemas.start_time)
        usage.watch(watched, difference.old.snapshot.servers, difference.new.snapshot.servers, has_release=True)
        return usage

    @cached_property
    def _schemas(self) -> SchemaComparison:
        return SchemaComparison(self.report)

    @cached_property
    def _load_share(self) -> float:
        return choose_load_share()

    @contextmanager
    def _running(
        self, series: Series, trial: Trial, *, is_further: bool = False
    ) -> Iterator[tuple[ComparedGitCheckout, SiteReplica]]:
        """Provide a new replica of one version. Both have one name, and so the same addresses and passwords."""
        is_new, load_share = series == "after", self._load_share
        code, settings = (PROJECT, self.report.settings) if is_new else (self.old_code, self.old_settings)
        is_beside_kept = trial.keep and is_further and not is_new
        settings = settings.settings_for_second_lab("before" if is_beside_kept else "after")
        runs = self.report.folder / series
        version = ComparedGitCheckout(
            SERIES_NAMES[series], code, trial.say, runs.with_suffix(".log"), runs, settings.site
        )
        timings = {read_site(each.site).timing for each in (self.old_settings, self.report.settings)}
        version.is_told_timing = bool(settings.site) and len(timings) == 1
        version.load_share = load_share
        with version.running_replica(settings, keep=trial.keep and is_new):
            yield version, SiteReplica(load_lab_settings(settings.name))


def _find_unused_files(usage: UsageTracker, say: Say) -> Iterator[Finding]:
    """Yield the files that no program has read. Most are read at a start, so their servers are rebooted if need be."""
    if any(usage.find_untried()):
        place, problems = ServerStateTracker(usage.replica).reboot_in_rounds(usage.list_one_server_of_each_group(), say)
        yield from (Finding.doubt(CAUSE_AND_PLACE.format(problem, place)) for problem in problems)
        yield from () if problems else usage.find_untried()

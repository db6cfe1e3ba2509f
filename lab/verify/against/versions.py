"""`lab verify --against`: build and measure the old version and the new one."""

import re
import time
import tomllib
from collections.abc import Iterator, Sequence
from contextlib import ExitStack, suppress
from dataclasses import dataclass, field
from functools import partial
from pathlib import Path

from lab.core.errors import BadInput, StepFailed
from lab.core.settings import PROJECT, LabSettings, state_root_folder
from lab.core.text import Say, _
from lab.provision.hospital import SiteReplica
from lab.rehearsal.run.scenario import choose_load_share
from lab.replica.docker.lock import lab_lock
from lab.site.loader import read_site
from lab.verify.against.checkouts import ComparedGitCheckout
from lab.verify.against.git import resolve_commit, run_git, temporary_checkout
from lab.verify.against.site_versions import find_weaker_checks
from lab.verify.against.untried import find_untried_jobs, find_untried_schema_changes
from lab.verify.answer.report import ChangeVerificationReport
from lab.verify.change.planned import PlannedProductionChange
from lab.verify.checks.engine_differences import describe_engine_differences
from lab.verify.checks.foreign_keys import query_foreign_keys
from lab.verify.checks.schema_versions import LoadedSchema, check_new_version, read_loaded_schema
from lab.verify.checks.sequences import (
    ShortSequences,
    describe_short_sequences,
    read_short_sequences,
    select_inherited,
    widen_sequences,
)
from lab.verify.checks.timeouts import describe_site_timeouts
from lab.verify.comparison.measurement import ORACLE_ERROR
from lab.verify.comparison.rule import SERIES_NAMES
from lab.verify.findings import Finding
from lab.verify.replica.usage.jobs import read_database_jobs
from lab.verify.selection.impact import describe_missing_fallbacks, describe_untested_settings
from lab.verify.selection.programme import RehearsalPlan
from lab.verify.steps.apply import judge_error
from lab.verify.steps.build import find_schema_gaps, prepare_machine
from lab.verify.steps.difference import compare_foreign_keys
from lab.verify.steps.series import measure_steps
from lab.verify.steps.trial import Step, Trial, describe_error

SQL_ERROR = re.compile(rf"{ORACLE_ERROR.pattern}|PLS-\d{{5}}")
OLDEST_RELEASE = (2, 5, 0)
COMPARING = _("comparing the two versions")


def compare_with_commit(
    commit: str, rehearsal_plan: RehearsalPlan, settings: LabSettings, say: Say, *, keep_replicas: bool = False
) -> ChangeVerificationReport:
    """Compare the working tree with a Git commit, and return the report.

    Each version builds a replica and runs the rehearsals with its own code. Raise LabError on failure.
    """
    _require_supported_commit(commit)
    title = _("this checkout instead of {}").format(commit)
    report = ChangeVerificationReport(PlannedProductionChange(title), settings, rehearsal_plan)
    with (
        lab_lock(settings.settings_for_second_lab("verify")),
        temporary_checkout(PROJECT, commit, state_root_folder() / f"{settings.name}-commit") as old_code,
    ):
        Trial(report, say, keep_replicas).run([Step(COMPARING, partial(_compare_versions, old_code, settings))])
    return report


def _require_supported_commit(commit: str) -> None:
    """Raise BadInput for a commit whose code this checkout cannot drive."""
    version = "0"
    revision = resolve_commit(PROJECT, commit)
    with suppress(BadInput, LookupError):
        version = tomllib.loads(run_git(PROJECT, "show", f"{revision}:./pyproject.toml"))["project"]["version"]
    if tuple(map(int, re.findall(r"\d+", version))) < OLDEST_RELEASE:
        what = _("{} is older than release {}").format(commit, ".".join(map(str, OLDEST_RELEASE)))
        raise BadInput(what, todo=_("Compare with that release or a later commit"))


def compare_site_versions(
    report: ChangeVerificationReport,
    old_settings: LabSettings,
    say: Say,
    *,
    untested_files: Sequence[str] = (),
    keep_replicas: bool = False,
) -> None:
    """Compare the site of `report` with an older version of it, and add the results to the report.

    Each version's replica has that version's settings, schema, application and clients.
    `untested_files` describes the differing files whose effect this does not show. Raise LabError on failure.
    """

    def check_difference(_trial: Trial) -> Iterator[Finding]:
        change, site, old_site = report.change, read_site(report.settings.site), read_site(old_settings.site)
        yield from map(Finding.harm, describe_site_timeouts(change, old_site, site))
        yield from find_weaker_checks(old_site, site)
        yield from map(Finding.not_tried, (*untested_files, *describe_untested_settings(change)))
        yield from map(Finding.limit, describe_engine_differences(change, old_site, report.settings.engine))
        yield from map(Finding.limit, describe_missing_fallbacks(change, site))

    compare = partial(_compare_versions, PROJECT, old_settings)
    Trial(report, say, keep_replicas).run([Step(_("reading the change"), check_difference), Step(COMPARING, compare)])


def _compare_versions(old_code: Path, old_settings: LabSettings, trial: Trial) -> Iterator[Finding]:
    """Build and measure the old version, the new one, and the old one as a control. `keep` leaves the new one."""
    report, say = trial.report, trial.say
    prepare_machine(report, say)
    have_same_timing = read_site(old_settings.site).timing == read_site(report.settings.site).timing
    schemas = _SchemaComparison(report)
    load_share = choose_load_share()
    for series, name in SERIES_NAMES.items():
        if not report.needs_control if series == "control" else report.must_stop:
            return
        code, settings = (PROJECT, report.settings) if (is_new := series == "after") else (old_code, old_settings)
        settings, runs = settings.settings_for_second_lab("after" if is_new else "before"), report.folder / series
        version = ComparedGitCheckout(name, code, say, runs.with_suffix(".log"), runs, settings.site)
        version.is_told_timing = bool(settings.site) and have_same_timing
        with ExitStack() as stack:
            try:
                stack.enter_context(version.running_replica(settings, keep=trial.keep and is_new))
            except StepFailed as error:
                if not (is_new and SQL_ERROR.search(error.format_one_line())):
                    raise
                yield judge_error(describe_error(error))  # the operations need what did not load
                return
            version.load_share = load_share
            if settings.site and series == "before":
                schemas.read_old(SiteReplica(settings))
            if settings.site and not is_new:
                widen_sequences(SiteReplica(settings), schemas.old_sequences)
            if settings.site and is_new:
                yield from schemas.check_new(SiteReplica(settings))
            yield from measure_steps(report, version, series, report.runs.measured_steps, say)
            if settings.site and is_new and not report.must_stop:
                yield from schemas.check_jobs(SiteReplica(settings))


@dataclass
class _SchemaComparison:
    """Keeps what the old version's database had, because its replica is removed before the new one is built."""

    report: ChangeVerificationReport
    start_time: float = field(default_factory=time.time)
    old: LoadedSchema = field(init=False)
    old_jobs: dict[str, str] = field(init=False)
    old_sequences: ShortSequences = field(init=False)

    def read_old(self, replica: SiteReplica) -> None:
        self.old = read_loaded_schema(replica.database, query_foreign_keys(replica))
        self.old_jobs = read_database_jobs(replica)
        self.old_sequences = read_short_sequences(replica)

    def check_new(self, replica: SiteReplica) -> Iterator[Finding]:
        new = read_loaded_schema(replica.database, query_foreign_keys(replica))
        error, notes = check_new_version(self.old, new)
        if error:
            yield judge_error(error)
        else:
            yield from compare_foreign_keys(self.report, self.old.foreign_keys, new.foreign_keys)
            yield from find_untried_schema_changes(self.old, new, replica.database)
            short = read_short_sequences(replica)
            yield from describe_short_sequences(short)
            yield from widen_sequences(replica, select_inherited(self.old_sequences, short))
        yield from map(Finding.not_tried, notes)
        yield from find_schema_gaps(new.load)

    def check_jobs(self, replica: SiteReplica) -> Iterator[Finding]:
        return find_untried_jobs(self.old_jobs, replica, self.start_time)

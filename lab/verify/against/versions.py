"""`lab verify --against`: build and measure the old version and the new one."""

from __future__ import annotations

import re
from contextlib import ExitStack
from pathlib import Path

from lab.core.errors import StepFailed
from lab.core.privacy import mask_data_in_error
from lab.core.settings import PROJECT, LabSettings, state_root_folder
from lab.core.text import Say, _
from lab.rehearsal.run.scenario import choose_load_share
from lab.replica.docker.lock import lab_lock
from lab.replica.site.hospital import SiteReplica
from lab.replica.site.loader import read_site
from lab.verify.against.checkouts import ComparedGitCheckout
from lab.verify.against.git import temporary_checkout
from lab.verify.change.planned import PlannedProductionChange
from lab.verify.checks.engine_differences import describe_engine_differences
from lab.verify.checks.foreign_keys import query_foreign_keys
from lab.verify.checks.schema_versions import LoadedSchema, check_new_version, read_loaded_schema
from lab.verify.checks.timeouts import describe_site_timeouts
from lab.verify.comparison import SERIES_NAMES, Series
from lab.verify.decision import ChangeVerificationReport, RehearsalPlan
from lab.verify.measurement import ORACLE_ERROR
from lab.verify.verification import create_comparison_folder, measure_steps, prepare_machine

SQL_ERROR = re.compile(rf"{ORACLE_ERROR.pattern}|PLS-\d{{5}}")


def compare_with_commit(
    commit: str, rehearsal_plan: RehearsalPlan, settings: LabSettings, say: Say, *, keep_replicas: bool = False
) -> ChangeVerificationReport:
    """Compare the working tree with a Git commit, and return the report.

    Each version builds a replica and runs the rehearsals with its own code. Raise LabError on failure.
    """
    title = _("this checkout instead of {}").format(commit)
    report = ChangeVerificationReport(
        PlannedProductionChange(title), settings, rehearsal_plan, create_comparison_folder()
    )
    with (
        lab_lock(settings.settings_for_second_lab("verify")),
        temporary_checkout(PROJECT, commit, state_root_folder() / f"{settings.name}-commit") as old_code,
    ):
        _compare_versions(report, old_code, settings, say, keep=keep_replicas)
    return report


def compare_site_versions(
    report: ChangeVerificationReport, old_settings: LabSettings, say: Say, *, keep_replicas: bool = False
) -> None:
    """Compare the site of `report` with an older version of it, and add the results to the report.

    Each version's replica has that version's settings, schema, application and clients. Raise LabError on failure.
    """
    site, old_site = read_site(report.settings.site), read_site(old_settings.site)
    report.engine_differences = describe_engine_differences(report.change, old_site, report.settings.engine)
    report.objections += describe_site_timeouts(report.change, old_site, site)
    if not report.objections:
        _compare_versions(report, PROJECT, old_settings, say, keep=keep_replicas)


def _compare_versions(
    report: ChangeVerificationReport, old_code: Path, old_settings: LabSettings, say: Say, *, keep: bool
) -> None:
    """Build and measure the old version, the new one, and the old one as a control. With `keep`, the new one stays."""
    prepare_machine(report, say)
    have_same_timing = read_site(old_settings.site).timing == read_site(report.settings.site).timing
    schemas: dict[Series, LoadedSchema] = {}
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
                stack.enter_context(version.running_replica(settings, keep=keep and is_new))
            except StepFailed as error:
                if not (is_new and SQL_ERROR.search(error.format_one_line())):
                    raise
                report.refused = mask_data_in_error(error.format_one_line())  # the operations need what did not load
                return
            if not version.can_limit_load:  # the old version comes first, and all series need one rate
                load_share = 1.0
            version.load_share = load_share
            if settings.site:
                replica = SiteReplica(settings)
                schemas[series] = read_loaded_schema(replica.database, query_foreign_keys(replica))
            if settings.site and is_new:
                _compare_schemas(report, schemas["before"], schemas["after"])
            steps = report.measured_steps
            if not version.can_serve_without_fault:
                steps.remove(report.latency)
            measure_steps(report, version, series, steps, say)


def _compare_schemas(report: ChangeVerificationReport, old: LoadedSchema, new: LoadedSchema) -> None:
    report.note_schema_gaps(new.load)
    report.compare_foreign_keys(old.foreign_keys, new.foreign_keys)
    report.refused, notes = check_new_version(old, new)
    report.unexercised += notes

"""The steps of `lab verify`: apply the change, compare, roll back, decide."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from contextlib import suppress
from dataclasses import replace
from datetime import UTC, datetime
from functools import partial
from pathlib import Path

import oracledb

from lab.core.errors import StepFailed
from lab.core.privacy import mask_data_in_error
from lab.core.settings import LabSettings
from lab.core.text import Say, _
from lab.rehearsal.final_reads import connect_as_schema_owner, fail_permanently_if_logon_denied
from lab.rehearsal.hospital import Hospital
from lab.replica.docker.cleanup import list_running_labs
from lab.replica.docker.engine import connect
from lab.replica.docker.lock import lab_lock
from lab.replica.provision import Lab
from lab.replica.site.loader import read_site
from lab.results.store import create_dated_folder, ensure_private_runs_folder
from lab.verify.change import PlannedProductionChange
from lab.verify.checkouts import start_replicas_of_two_checkouts, start_replicas_of_two_sites
from lab.verify.coverage import describe_untested_parts
from lab.verify.decision import APPLYING, ROLLING_BACK, ChangeVerificationReport
from lab.verify.deployment import (
    apply_change_to_replica,
    check_change_and_fetch_packages,
    offer_packages_of_change,
    roll_back,
)
from lab.verify.engine_differences import describe_engine_differences
from lab.verify.foreign_keys import query_unindexed_foreign_keys
from lab.verify.latency import measure_latency
from lab.verify.leftovers import changes_only_on_second_replica, snapshot_settings_and_schema
from lab.verify.maintenance import measure_time_without_redundancy, simulate_staff_who_move_clients
from lab.verify.pairs import BeforeAfterRehearsalPlan, BeforeAfterRuns, abort_reason, list_health_problems
from lab.verify.reboots import ServerStateTracker, reboot_touched_servers
from lab.verify.sides import (
    SIDES,
    LocallyBuiltReplica,
    make_scenario_without_fault,
    run_at_low_priority,
    run_in_parallel,
    run_scenario_in_sync_on_replicas,
    temporary_replica_pair,
)
from lab.verify.timeouts import describe_site_timeouts_above_rto, describe_timeouts_above_rto

UNINDEXED_KEY = _("the foreign key {} has no index: Oracle locks the whole table")
OTHER_LAB = _("the lab {0} is running too, and its load can spoil the times. `lab down --lab {0}` removes it")
DURATION_NOTE = _("this usually takes {} minutes on two cores, and some more if the images have to be built")


def verify_change_and_rollback(
    change: PlannedProductionChange,
    rehearsal_plan: BeforeAfterRehearsalPlan,
    settings: LabSettings,
    say: Say,
    *,
    keep_replicas: bool = False,
) -> ChangeVerificationReport:
    """Test a change and its rollback by comparing a replica with the change to a replica without it.

    Both replicas are built with `settings`. Raise LabError if a replica does not start.
    """
    report = ChangeVerificationReport(change, settings, rehearsal_plan, create_comparison_folder())
    if refused := _run_and_return_error_message(partial(check_change_and_fetch_packages, change, settings, say)):
        return replace(report, refused=refused)
    report.engine_differences = describe_engine_differences(change, read_site(settings.site), settings.engine)
    report.objections += describe_timeouts_above_rto(change, read_site(settings.site))
    if report.objections:
        return report
    _announce_start(report, say)
    with (
        lab_lock(settings.settings_for_second_lab("verify")),
        temporary_replica_pair(settings, report.folder, say, keep_replicas=keep_replicas) as (before, after),
    ):
        run_in_parallel(before.build, after.build)
        offer_packages_of_change(after.lab, change, say)
        _apply_compare_and_roll_back_change(report, before, after, say)
    return report


def compare_working_tree_with_commit(
    commit: str,
    rehearsal_plan: BeforeAfterRehearsalPlan,
    settings: LabSettings,
    say: Say,
    *,
    keep_replicas: bool = False,
) -> ChangeVerificationReport:
    """Compare the working tree with a Git commit, and return the report.

    Each version builds a replica and runs the rehearsals with its own code. Raise LabError on failure.
    """
    title = _("this checkout instead of {}").format(commit)
    report = ChangeVerificationReport(
        PlannedProductionChange(title), settings, rehearsal_plan, create_comparison_folder()
    )
    _announce_start(report, say)
    with (
        lab_lock(settings.settings_for_second_lab("verify")),
        start_replicas_of_two_checkouts(commit, settings, report.folder, say, keep_replicas=keep_replicas) as sides,
    ):
        if all(side.can_serve_without_fault for side in sides):
            report.latency = measure_latency(sides[0], sides[1], read_site(settings.site), say)
        if not report.must_stop:
            report.compared += rehearsal_plan.run_comparisons(sides[0], sides[1], say)
    return report


def compare_site_versions(
    report: ChangeVerificationReport, old_settings: LabSettings, say: Say, *, keep_replicas: bool = False
) -> None:
    """Compare the site of `report` with an older version of it, and add the results to the report.

    Each version's replica has that version's settings, schema, application and clients. Raise LabError on failure.
    """
    site, versions = read_site(report.settings.site), (old_settings, report.settings)
    old_site = read_site(old_settings.site)
    report.engine_differences = describe_engine_differences(report.change, old_site, report.settings.engine)
    report.objections += describe_site_timeouts_above_rto(report.change, old_site, site)
    if report.objections:
        return
    _announce_start(report, say)
    with start_replicas_of_two_sites(versions, report.folder, say, keep_replicas=keep_replicas) as (before, after):
        old_keys, new_keys = (
            query_unindexed_foreign_keys(Lab(settings.settings_for_second_lab(name)))
            for name, settings in zip(SIDES, versions, strict=True)
        )
        report.objections += map(UNINDEXED_KEY.format, sorted(new_keys - old_keys))
        if not report.must_stop:
            report.latency = measure_latency(before, after, site, say)
        if not report.must_stop:
            report.compared += report.programme.run_comparisons(before, after, say)


def create_comparison_folder() -> Path:
    """Create and return a dated folder for the results of one `lab verify` command.

    The folder is under runs/verify, so its runs do not appear in the normal run lists and trend reports.
    """
    return create_dated_folder(ensure_private_runs_folder() / "verify", datetime.now(UTC))


def _announce_start(report: ChangeVerificationReport, say: Say) -> None:
    own = {report.settings.settings_for_second_lab(side).name for side in SIDES}
    for name in sorted(list_running_labs(connect(say)) - own):
        say(_("warning: {}").format(OTHER_LAB.format(name)))
    say(DURATION_NOTE.format(report.programme.estimated_minutes))


def _apply_compare_and_roll_back_change(
    report: ChangeVerificationReport, before: LocallyBuiltReplica, after: LocallyBuiltReplica, say: Say
) -> None:
    change, site = report.change, after.lab.hospital.site
    history_tables = change.migration.history_tables if change.migration else ()
    snapshots = partial(
        run_in_parallel,
        partial(snapshot_settings_and_schema, before.lab, history_tables),
        partial(snapshot_settings_and_schema, after.lab, history_tables),
    )
    first, keys = snapshots(), query_unindexed_foreign_keys(after.lab)
    trackers = run_in_parallel(partial(ServerStateTracker, before.lab), partial(ServerStateTracker, after.lab))
    apply = partial(_apply_change_and_find_servers_left_down, report, trackers[1])
    report.applied, report.refused = _modify_replica_under_load(report, before, after, APPLYING, apply)
    if report.must_stop:
        return
    report.objections += map(UNINDEXED_KEY.format, sorted(query_unindexed_foreign_keys(after.lab) - keys))
    changed = snapshots()
    report.unexercised += describe_untested_parts(
        change, site, changes_only_on_second_replica(first, changed), changed[1]
    )
    if not report.must_stop:
        report.reboots = reboot_touched_servers(trackers[0], trackers[1], say)
        for side in (before, after) if report.reboots.servers else ():
            side.workload.close()  # the next run needs new connections and a new snapshot
    if not report.must_stop:
        report.latency = measure_latency(before, after, site, say)
    if not report.must_stop:
        report.compared += report.programme.run_comparisons(before, after, say)
    if report.must_stop:
        return
    rollback = partial(_roll_back_and_require_servers_on, report, trackers[1])
    report.taken_back, report.rollback_error = _modify_replica_under_load(report, before, after, ROLLING_BACK, rollback)
    if not report.rollback_error and not any(map(abort_reason, report.taken_back)):
        report.left, report.looked_at = changes_only_on_second_replica(first, snapshots()), len(first[1])


def _apply_change_and_find_servers_left_down(
    report: ChangeVerificationReport, tracker: ServerStateTracker, playbook_variables: Mapping[str, str]
) -> None:
    """Apply the change. Report a server that did not come back now, because the end of the run repairs it."""
    try:
        report.unexercised += apply_change_to_replica(tracker.lab, report.change, playbook_variables)
    except StepFailed:
        report.servers_left_down += tracker.describe_servers_left_down(check_units=True)
        raise
    report.servers_left_down += tracker.describe_servers_left_down(check_units=False)


def _roll_back_and_require_servers_on(
    report: ChangeVerificationReport, tracker: ServerStateTracker, playbook_variables: Mapping[str, str]
) -> None:
    """Roll the change back. Raise StepFailed if a server is then off, because the end of the run would hide that."""
    report.unexercised += roll_back(tracker.lab, report.change, report.settings.variables, playbook_variables)
    for problem in tracker.describe_servers_left_down(check_units=False):
        raise StepFailed(problem)


def _modify_replica_under_load(
    report: ChangeVerificationReport,
    before: LocallyBuiltReplica,
    after: LocallyBuiltReplica,
    action_name: str,
    action: Callable[[Mapping[str, str]], None],
) -> tuple[BeforeAfterRuns, str]:
    """Call `action`, which changes the replica `after`, while both replicas serve the same workload.

    `action` receives variables for its playbook. The time without redundancy is added to `report`.
    Return the two runs and the error message from `action`. The message is empty if `action` succeeded.
    """
    errors: list[str] = []

    def body(hospital: Hospital) -> None:
        is_changed = hospital.lab is after.lab
        seconds = report.seconds_without_redundancy.setdefault(action_name, {})
        if is_changed:  # until the run ends, because a playbook may end before its servers have rejoined
            hospital.context.cleanups.enter_context(measure_time_without_redundancy(after.lab, seconds))
        with (
            simulate_staff_who_move_clients(hospital.context, report.change.hosts) as variables,
            hospital.disturbance(action_name),
        ):
            work = partial(run_at_low_priority, partial(action, variables))
            errors.append(_run_and_return_error_message(work) if is_changed else "")
            hospital.context.scenario.cue()
        _abort_run_if_waiting_is_useless(hospital, max(errors) if is_changed else "")

    after.say(action_name)
    scenario = make_scenario_without_fault(after.lab.hospital.site, action_name)
    sides = [partial(side.run_rehearsal_function, body) for side in (before, after)]
    runs = run_scenario_in_sync_on_replicas(scenario, *sides)
    if not errors and action_name is APPLYING and all(map(list_health_problems, runs)):
        # Neither run began, because both replicas are unhealthy as built. The change may be the repair.
        before.may_start_unhealthy = after.may_start_unhealthy = True
        runs = run_scenario_in_sync_on_replicas(scenario, *sides)
    return BeforeAfterRuns(*runs), max(errors, default="")


def _abort_run_if_waiting_is_useless(hospital: Hospital, action_error: str) -> None:
    """Raise StepFailed, and skip the wait for the steady state, after a failed action or a denied logon."""

    def log_on() -> None:
        with suppress(oracledb.Error, OSError), fail_permanently_if_logon_denied():
            connect_as_schema_owner(hospital.lab).close()

    if error := action_error or _run_and_return_error_message(log_on):
        hospital.context.scenario = replace(hospital.context.scenario, steady=0)
        raise StepFailed(error)


def _run_and_return_error_message(action: Callable[[], None]) -> str:
    try:
        action()
    except StepFailed as error:
        return mask_data_in_error(error.format_one_line())
    return ""

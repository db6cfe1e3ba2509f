"""The steps of `lab verify`: measure, apply the change, reboot, rehearse, roll it back, and compare.

Only one replica works at a time, because two overload a machine with two cores.
"""

from __future__ import annotations

import logging
from collections.abc import Callable, Iterable, Mapping, Sequence
from contextlib import AbstractContextManager, suppress
from dataclasses import dataclass, field, replace
from datetime import UTC, datetime
from functools import partial
from pathlib import Path

import oracledb

from lab.core.errors import StepFailed, TimedOut
from lab.core.privacy import mask_data_in_error, mask_secrets
from lab.core.settings import LabSettings
from lab.core.text import COLON, Say, Text, _
from lab.rehearsal.hospital import Hospital
from lab.rehearsal.readings.control import read_control_result
from lab.rehearsal.readings.snapshots import without_changes_by_application
from lab.rehearsal.runner import RunResult
from lab.replica import provision
from lab.replica.database import connect_as_schema_owner, stop_on_denied_logon
from lab.replica.docker.cleanup import OTHER_LAB, list_running_labs
from lab.replica.docker.engine import connect
from lab.replica.docker.lock import lab_lock
from lab.replica.docker.pressure import is_machine_busy
from lab.replica.site.hospital import SiteReplica
from lab.replica.site.loader import read_site
from lab.results.control import mark_noise_harmless
from lab.results.state_diff import Facts
from lab.results.store import create_dated_folder, ensure_private_runs_folder
from lab.verify.caveat import Caveat
from lab.verify.change.planned import PlannedProductionChange
from lab.verify.checks.coverage import describe_untested_parts, list_altered_empty_tables
from lab.verify.checks.engine_differences import describe_engine_differences
from lab.verify.checks.foreign_keys import query_foreign_keys
from lab.verify.checks.schema_versions import COLUMN_TOO_NARROW_ERRORS, find_unmet_need
from lab.verify.checks.timeouts import describe_long_timeouts
from lab.verify.comparison import ALSO_WITHOUT_CHANGE, CAUSE_AND_PLACE, OVERLOADED, SERIES_NAMES, Series, StepComparison
from lab.verify.decision import APPLYING, ROLLING_BACK, ChangeVerificationReport, RehearsalPlan
from lab.verify.deployment import (
    apply_change,
    install_emergency_release,
    offer_packages_of_change,
    prepare_change,
    roll_back,
)
from lab.verify.findings import Finding
from lab.verify.impact import describe_untested_settings
from lab.verify.leftovers import (
    DATABASE_SETTINGS,
    GONE,
    ROWS,
    ConfigSnapshot,
    ItemId,
    ReplicaSnapshot,
    SchemaItem,
    Setting,
    diff_schemas,
    diff_servers,
    find_empty_tables,
    find_shrunk_tables,
    read_schema,
    snapshot_replica,
)
from lab.verify.maintenance import measure_time_without_redundancy, simulate_staff
from lab.verify.measurement import ORACLE_ERROR, WITHOUT_FAULT, Measurement, measure
from lab.verify.reboots import ServerStateTracker
from lab.verify.replica import (
    ComparedReplica,
    TrialReplica,
    make_scenario_without_fault,
    reduce_load,
    run_at_low_priority,
    temporary_replica,
)
from lab.verify.trace import NOTHING_DONE, find_harmless_files, find_restarts, read_starts

logger = logging.getLogger(__name__)
ONLY_A_REPAIR = _("{}. A GO is possible only if the change repairs that. Otherwise press Ctrl-C")
DURATION_NOTE = _("this usually takes {} minutes on two cores, and some more if the images have to be built")


def verify_change(
    change: PlannedProductionChange,
    rehearsal_plan: RehearsalPlan,
    settings: LabSettings,
    say: Say,
    *,
    keep_replicas: bool = False,
) -> ChangeVerificationReport:
    """Test a change and its rollback on a new replica with these settings. Raise LabError if it does not start."""
    report = ChangeVerificationReport(change, settings, rehearsal_plan, create_comparison_folder())
    if refused := _catch_failure(partial(prepare_change, change, settings, say)):
        return replace(report, refused=refused)
    report.engine_differences = describe_engine_differences(change, read_site(settings.site), settings.engine)
    report.objections += describe_long_timeouts(change, read_site(settings.site))
    if report.objections:
        return report
    with lab_lock(settings.settings_for_second_lab("verify")):
        prepare_machine(report, say)
        own = settings.settings_for_second_lab("after")
        with temporary_replica(own, report.folder / "before", say, keep=keep_replicas) as replica:
            report.note_schema_gaps(replica.database.read_schema_load())
            report.refused = find_unmet_need(change, replica.database)
            if report.fallbacks and not report.must_stop:
                try_fallbacks(report, replica, say, keep=keep_replicas)
                if report.must_stop:
                    return report
            if not report.refused:
                ChangeTrial(report, replica, say, keep_replicas).run()
    return report


def try_fallbacks(report: ChangeVerificationReport, replica: TrialReplica, say: Say, *, keep: bool) -> None:
    """Make the change, and rehearse the fallback systems. If one is broken, try it on a replica without the change.

    Unless the answer is then certain, the replica is built anew, because these rehearsals alter its data.
    """
    say(_("== the fallback systems come first, with the change"))
    replica.runs = report.folder / "after"
    keys = query_foreign_keys(replica)
    error = _catch_failure(partial(_apply_without_measuring, report.change, replica, say))
    if any(code in error for code in COLUMN_TOO_NARROW_ERRORS):
        report.refused = error
    elif error:
        say(error)  # `ChangeTrial` finds out what harm that does
    else:
        report.compare_foreign_keys(keys, query_foreign_keys(replica))
        if not report.must_stop:
            measure_steps(report, replica, "after", report.fallbacks, say)
    measure_control(report, replica, keep=keep)
    if not report.must_stop:
        replica.runs = report.folder / "before"
        replica.build()


def measure_control(report: ChangeVerificationReport, changed: TrialReplica, *, keep: bool) -> None:
    """Run the step that looks harmful, if there is one, on a new replica without the change."""
    if report.needs_control:
        with _replica_without_change(report, changed, keep=keep) as unchanged:
            unchanged.may_start_unhealthy = changed.may_start_unhealthy
            measure_steps(report, unchanged, "control", report.measured_steps, changed.say)


def _replica_without_change(
    report: ChangeVerificationReport, changed: TrialReplica, *, keep: bool
) -> AbstractContextManager[TrialReplica]:
    """Provide a new replica as a control. It replaces the changed one, unless that is to be kept."""
    changed.session.close()
    settings = report.settings.settings_for_second_lab("before" if keep else "after")
    return temporary_replica(settings, report.folder / "control", changed.say)


def _announce_harm(harm: str, step: str, say: Say) -> None:
    """Show a harm at once, because its control takes minutes. A warning stays on the screen."""
    message = _("{}; trying that without the change").format(CAUSE_AND_PLACE.format(harm, step))
    say(_("warning: {}").format(mask_secrets(message)))


def _apply_without_measuring(change: PlannedProductionChange, replica: TrialReplica, say: Say) -> None:
    def apply_with_staff(hospital: Hospital) -> None:
        with simulate_staff(hospital.context, change.hosts) as variables:
            apply_change(replica, change, variables)

    if change.playbook:  # it may have manual steps
        offer_packages_of_change(replica, change, say)
        scenario = replace(make_scenario_without_fault(replica.site, APPLYING), healthy_timeout_s=0)
        run = replica.run_body(apply_with_staff, scenario)
        replica.session.close()  # the next run needs a new snapshot
        if run.error:
            raise StepFailed(str(run.error))
    else:
        apply_change(replica, change)
    install_emergency_release(replica, change)


def measure_steps(
    report: ChangeVerificationReport,
    replica: ComparedReplica,
    series: Series,
    steps: Sequence[StepComparison],
    say: Say,
) -> None:
    """Add to the report the runs of this series that the rule asks for, until a step looks harmful. Raise LabError."""
    for step in steps:
        if series != "control" and report.must_stop:
            return
        while step.needs_run(series):
            number = len(step.series[series]) + 1
            say(_("== {}: {}, run {}").format(SERIES_NAMES[series], step.name, number))
            try:
                report.add_run(step, series, measure(partial(_perform, report, replica, step, number)))
            except (StepFailed, TimedOut) as error:
                if series == "before":
                    raise
                report.doubts.append(mask_data_in_error(error.format_one_line()))  # the runs so far get their answer
                return
        if series == "before" and step is report.latency and report.outage_without_fault and not report.must_stop:
            say(_("warning: {}").format(ONLY_A_REPAIR.format(report.outage_without_fault)))
        if series == "after" and step.ends_trial:
            if report.needs_control:
                _announce_harm(step.suspicion, step.name, say)
            return


def _perform(report: ChangeVerificationReport, replica: ComparedReplica, step: StepComparison, seed: int) -> RunResult:
    """Make one run of a step. All its runs begin with the same active node."""
    if step is report.latency:
        site = read_site(report.settings.site)
        return replica.serve_without_fault(make_scenario_without_fault(site, WITHOUT_FAULT, seed, rate=1))
    plan = report.programme
    pairs = zip((*report.fallbacks, *report.compared), (*plan.fallbacks, *plan.rehearsals), strict=True)
    rehearsal = next(item for its_step, item in pairs if its_step is step)
    if not step.is_fallback:
        rehearsal = reduce_load(rehearsal, seed)
    earlier = [*step.before, *step.after]
    return replica.rehearse(rehearsal, earlier[0].active_node if earlier else "")


def create_comparison_folder() -> Path:
    """Create and return a dated folder for the results of one `lab verify` command.

    The folder is under runs/verify, so its runs do not appear in the normal run lists and trend reports.
    """
    return create_dated_folder(ensure_private_runs_folder() / "verify", datetime.now(UTC))


def prepare_machine(report: ChangeVerificationReport, say: Say) -> None:
    """Remove the replicas of an earlier comparison, warn of other labs, and say how long this one takes."""
    others = list_running_labs(connect(say))
    for kept in map(report.settings.settings_for_second_lab, ("before", "after")):
        if kept.name in others:
            say(_("removing {}, which an earlier comparison left").format(kept.name))
            others.remove(kept.name)
            provision.down(SiteReplica(kept))
    for name in sorted(others):
        say(_("warning: {}").format(OTHER_LAB.format(name)))
    say(DURATION_NOTE.format(report.programme.estimated_minutes))


@dataclass
class ChangeTrial:
    """The steps for a change's file, on a new replica. The results go into `report`; `keep` preserves the replica."""

    report: ChangeVerificationReport
    replica: TrialReplica
    say: Say
    keep: bool = False
    _tracker: ServerStateTracker = field(init=False)
    _schema_as_built: ConfigSnapshot = field(init=False)
    _original: ReplicaSnapshot = field(init=False)
    _changed_by_workload: set[tuple[str, str] | SchemaItem] = field(default_factory=set)
    _schema_after_work: ConfigSnapshot = field(default_factory=dict)
    _changed_at_once: set[ItemId] = field(default_factory=set)

    def run(self) -> None:
        """Perform the steps until the answer is certain. Raise LabError if a run is not possible."""
        if not self._measure_baseline():
            return
        self._apply()
        steps = [self._reboot, self._rehearse]
        if not self.report.change.is_irreversible:
            steps += [self._roll_back, self._find_leftovers]
        try:
            for step in steps:
                if not self.report.must_stop:
                    step()
            measure_control(self.report, self.replica, keep=self.keep)
        except (StepFailed, TimedOut) as error:  # what was found so far still gets its answer
            self.report.doubts.append(mask_data_in_error(error.format_one_line()))

    def _rehearse(self) -> None:
        """Make the runs with the change. Only the first rehearsal has shown, without it, which tables it writes."""
        report, replica = self.report, self.replica
        measure_steps(report, self.replica, "after", [report.latency, *report.compared[:1]], self.say)
        if report.must_stop or not report.compared[1:]:
            return
        first = read_schema(replica)
        measure_steps(report, self.replica, "after", report.compared[1:], self.say)
        if not report.must_stop:
            written = {item for item in diff_schemas(first, read_schema(replica)) if item.kind == ROWS}
            message = _("{} were not compared after the rollback, because a rehearsal writes them")
            report.unexercised += (message.format(item.display_name) for item in written - self._changed_by_workload)
            self._changed_by_workload.update(written)

    def _measure_baseline(self) -> bool:
        """Measure the unchanged replica, and learn what its workload alters. Return whether the trial can go on."""
        report, replica = self.report, self.replica
        self._tracker, self._schema_as_built = ServerStateTracker(replica), read_schema(replica)
        measure_steps(report, self.replica, "before", [report.latency], self.say)
        if not report.latency.before[-1].has_begun or report.is_machine_too_busy:
            return False
        self._changed_by_workload |= self._tracker.read_differences()
        self._note_written_tables()
        measure_steps(report, self.replica, "before", report.compared, self.say)
        if any(run.has_damage for step in report.compared for run in step.before):
            self.replica.build()  # what these runs have damaged would be blamed on the change
        else:
            self._note_written_tables()
        return True

    def _note_written_tables(self) -> None:
        self._schema_after_work = read_schema(self.replica)
        self._changed_by_workload.update(diff_schemas(self._schema_as_built, self._schema_after_work))

    def _apply(self) -> None:
        report, replica = self.report, self.replica
        offer_packages_of_change(replica, report.change, self.say)
        self._tracker, self._original = ServerStateTracker(replica), snapshot_replica(replica, {})
        self.replica.is_unchanged, self.replica.runs = False, report.folder / "after"
        keys, down = query_foreign_keys(replica), list[str]()
        with connect_as_schema_owner(replica) as connection:
            empty_tables = find_empty_tables(connection, self._original.schema)
        starts = read_starts(replica) if report.change.playbook else {}

        def apply(variables: Mapping[str, str]) -> None:
            """Look for servers that did not come back now, because the end of the run repairs them."""
            try:
                report.unexercised += _as_texts(apply_change(replica, report.change, variables))
            except StepFailed:
                down.extend(self._tracker.describe_servers_left_down(check_units=True))
                raise
            down.extend(self._tracker.describe_servers_left_down(check_units=False))

        report.applied, report.refused = self._modify_under_load(APPLYING, apply)
        report.servers_left_down += self._excuse_overload(down, APPLYING)
        if not report.must_stop:
            report.compare_foreign_keys(keys, query_foreign_keys(replica))
            now = snapshot_replica(replica, {})
            changed = self._compare_with_original(now)
            self._changed_at_once = set(changed)
            parts = {
                i: how
                for i, how in changed.items()
                if isinstance(i, SchemaItem) or i.part != "database" or i.name.startswith(DATABASE_SETTINGS)
            }
            report.unexercised += _as_texts(
                describe_untested_parts(report.change, replica.site, parts, now.schema, replica.settings.engine)
            )
            report.unexercised += describe_untested_settings(report.change)
            report.empty_tables = list_altered_empty_tables(changed, empty_tables, now.schema)
            has_touched_database = any(isinstance(item, SchemaItem) or item.part == "database" for item in changed)
            may_repair = any(run.failures for run in report.latency.before)
            report.latency.is_skipped = report.change.is_only_playbook and not (has_touched_database or may_repair)
            if report.change.playbook and not (changed or report.change.programs or self._has_left_trace(starts, now)):
                report.doubts.append(NOTHING_DONE)
            if report.change.is_irreversible:  # otherwise the comparison after the rollback finds these
                report.removed_for_good = self._list_removed_data(now.schema)

    def _has_left_trace(self, starts: Facts, now: ReplicaSnapshot) -> bool:
        """Tell whether the change did something that a rollback need not undo: a restart, or a harmless file."""
        replica = self.replica
        control = read_control_result(replica)
        servers = without_changes_by_application(replica, self._original.servers, now.servers)
        traces = [*find_harmless_files(*servers, control.noise if control else ())]
        traces += find_restarts(starts, read_starts(replica))
        logger.debug("the change's only traces: %s", traces)
        return bool(traces)

    def _list_removed_data(self, now: ConfigSnapshot) -> list[str]:
        removed = find_shrunk_tables(self._schema_as_built, self._schema_after_work, now)
        for item in sorted(self._original.schema.keys() - now.keys()):
            table = SchemaItem("TABLE", item.name.partition(".")[0])
            if item == table or (item.kind == "COLUMN" and table in now):
                removed.append(item)
        return [item.display_name for item in removed]

    def _reboot(self) -> None:
        """Reboot each touched server. If that fails, try the same reboots on a replica without the change."""
        report, tracker = self.report, self._tracker
        report.doubts += tracker.describe_skipped_units()
        if report.doubts:
            return
        touched = {host for host, _name in tracker.read_differences() - self._changed_by_workload}
        step, problems = self._reboot_after(APPLYING, touched | tracker.awaiting_boot)
        if not problems:
            return
        _announce_harm(problems[0], step, self.say)
        with _replica_without_change(report, self.replica, keep=self.keep) as unchanged:
            usual = ServerStateTracker(unchanged).reboot_in_rounds(set(tracker.rebooted), self.say)[1]
        is_busy = is_machine_busy(self.replica.settings.name)
        for problem in problems:
            if problem.replace(self.replica.settings.name, unchanged.settings.name) in usual:
                report.doubts.append(CAUSE_AND_PLACE.format(ALSO_WITHOUT_CHANGE.format(problem), step))
            elif is_busy:
                report.doubts.append(CAUSE_AND_PLACE.format(COLON.join((OVERLOADED, problem)), step))
            else:
                report.objections.append(CAUSE_AND_PLACE.format(problem, step))

    def _reboot_after(self, action_name: str, hosts: set[str]) -> tuple[str, list[str]]:
        if hosts:
            self.replica.session.close()  # the next run needs new connections and a new snapshot
        self.report.rebooted[action_name] = self._tracker.rebooted
        return self._tracker.reboot_in_rounds(hosts, self.say)

    def _roll_back(self) -> None:
        report = self.report
        self._tracker.forget_change()
        rollback = partial(_roll_back_checked, report, self._tracker)
        report.rollback_run, report.rollback_error = self._modify_under_load(ROLLING_BACK, rollback)
        may_be_late = report.rollback_error and not ORACLE_ERROR.search(report.rollback_error)
        self._excuse_overload([report.rollback_error] if may_be_late else [], ROLLING_BACK)

    def _find_leftovers(self) -> None:
        """Compare the replica with its original state. What came only with a reboot may also go only with one."""
        report, replica = self.report, self.replica
        leftovers = self._compare_with_original(snapshot_replica(replica, self._original.servers))
        late = {item.part for item in leftovers.keys() - self._changed_at_once if isinstance(item, Setting)}
        late &= set(report.rebooted[APPLYING])
        if hosts := late | self._tracker.awaiting_boot:
            step, problems = self._reboot_after(ROLLING_BACK, hosts)
            step = COLON.join((ROLLING_BACK, step))
            report.objections += (CAUSE_AND_PLACE.format(p, step) for p in self._excuse_overload(problems, step))
            if problems:
                return
            leftovers = self._compare_with_original(snapshot_replica(replica, self._original.servers))
        # The dictionary has every object, but excuses new ones if the application creates its own schema.
        application = replica.site.application_settings
        objects = self._changed_at_once if application and application.creates_schema else set()
        listed = (item for item in leftovers if isinstance(item, Setting) or item.kind == ROWS or item in objects)
        report.leftovers = {item.display_name: leftovers[item] for item in listed}
        report.compared_count = sum(map(len, self._original.servers.values()))

    def _compare_with_original(self, now: ReplicaSnapshot) -> dict[ItemId, Text]:
        """Return what differs, except a migration tool's history and the rows that the workload writes."""
        change, schema = self.report.change, diff_schemas(self._original.schema, now.schema)
        servers = without_changes_by_application(self.replica, self._original.servers, now.servers)
        if control := read_control_result(self.replica):
            servers = mark_noise_harmless(control.noise, *servers)
        application = self.replica.settings.variables.get("appservers", {}).get("app_server_own", {})
        differences: dict[ItemId, Text] = {**diff_servers(*servers, application.get("version", ""))}
        differences |= {item: how for item, how in schema.items() if item not in self._changed_by_workload}
        shrunk = find_shrunk_tables(self._schema_as_built, self._schema_after_work, now.schema)
        differences = dict.fromkeys(shrunk, GONE) | differences
        history = [table.upper() for table in change.migration.history_tables] if change.migration else []
        return {item: how for item, how in differences.items() if not any(t in item.name.upper() for t in history)}

    def _excuse_overload(self, problems: list[str], step: str) -> list[str]:
        """Return the problems that count against the change. On a busy machine they only become doubts."""
        if problems and not self.report.added_load and is_machine_busy(self.replica.settings.name):
            self.report.doubts += (CAUSE_AND_PLACE.format(COLON.join((OVERLOADED, text)), step) for text in problems)
            return []
        return problems

    def _modify_under_load(self, name: str, action: Callable[[Mapping[str, str]], None]) -> tuple[Measurement, str]:
        """Call `action` with its playbook's variables while clients work. Return the run, and its error or ""."""
        error, report, replica = "", self.report, self.replica

        def body(hospital: Hospital) -> None:
            nonlocal error
            seconds = report.seconds_without_redundancy.setdefault(name, {})
            # Until the run ends, because a playbook may end before its servers have rejoined.
            hospital.context.cleanups.enter_context(measure_time_without_redundancy(replica, seconds))
            with simulate_staff(hospital.context, report.change.hosts) as variables, hospital.disturbance(name):
                error = _catch_failure(partial(run_at_low_priority, partial(action, variables)))
            _abort_if_hopeless(hospital, error)

        self.say("== " + name)
        scenario = make_scenario_without_fault(replica.site, name)
        scenario = replace(scenario, is_expected=self._tracker.is_awaiting_boot)
        return measure(partial(self.replica.run_body, body, scenario)), error


def _roll_back_checked(
    report: ChangeVerificationReport, tracker: ServerStateTracker, playbook_variables: Mapping[str, str]
) -> None:
    """Roll the change back. Raise StepFailed if a server is then off, because the end of the run would hide that."""
    report.unexercised += _as_texts(
        roll_back(tracker.replica, report.change, report.settings.variables, playbook_variables)
    )
    for problem in tracker.describe_servers_left_down(check_units=False):
        raise StepFailed(problem)


def _abort_if_hopeless(hospital: Hospital, action_error: str) -> None:
    """Raise StepFailed, and skip the wait for the steady state, after a failed action or a denied logon."""

    def log_on() -> None:
        with suppress(oracledb.Error, OSError), stop_on_denied_logon():
            connect_as_schema_owner(hospital.replica).close()

    if error := action_error or _catch_failure(log_on):
        hospital.context.health.skip_final_wait()
        raise StepFailed(error)


def _as_texts(findings: Iterable[Finding]) -> list[str]:
    return [Caveat.of(item.brief, item.message) if item.brief else item.message for item in findings]


def _catch_failure(action: Callable[[], None]) -> str:
    try:
        action()
    except StepFailed as error:
        return mask_data_in_error(error.format_one_line())
    return ""

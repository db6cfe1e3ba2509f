"""The runner that performs one rehearsal, checks it and stores the result."""

import re
import traceback
from dataclasses import dataclass, field, replace
from functools import partial
from pathlib import Path

import pytest

from lab.core.errors import LabError
from lab.core.ownership import replace_file, without_links
from lab.core.settings import make_state_folder
from lab.core.text import Say, _
from lab.core.topology import Topology
from lab.core.wait import wait_until
from lab.plan.areas import HospitalArea
from lab.plan.catalogue import EmergencyPlan, read_emergency_plan
from lab.plan.clause import ClauseKind
from lab.plan.limits import limits_from_dict
from lab.provision import replicas
from lab.provision.built import read_build_record
from lab.provision.configuration import hash_configuration_parts
from lab.provision.hospital import SiteReplica
from lab.provision.site_playbook import describe_not_tried
from lab.rehearsal import lifecycle
from lab.rehearsal.hospital import Hospital, RehearsalBody
from lab.rehearsal.readings.cluster import store_cluster_state
from lab.rehearsal.readings.control import ensure_control_experiment, read_control_result
from lab.rehearsal.readings.departures import add_plan_record, find_unproved_clauses
from lab.rehearsal.readings.environment import describe_machine, package_versions, read_git_state
from lab.rehearsal.run.clients import Session
from lab.rehearsal.run.context import RunContext
from lab.rehearsal.run.masking import describe_error
from lab.rehearsal.run.record import RunRecord
from lab.rehearsal.run.scenario import Scenario, fit_load_to_machine
from lab.replica.docker.lock import lab_lock
from lab.replica.images.engines.oracle import read_image_digest
from lab.replica.images.engines.registry import get_engine
from lab.results.checkers.checker import WITH_PEOPLE
from lab.results.checkers.judge import compute_run_verdict
from lab.results.metadata import GitState, Locustfile, RequiredSteps, RunMetadata
from lab.results.report.page import write_report
from lab.results.run_data import RunData, load_run_data
from lab.results.store import RunFolderWriter, create_run_folder
from lab.results.timeline import Kind, select_entries
from lab.results.verdict import Outcome, Verdict

DISK_SPACE_TIMEOUT_S = 30.0


@dataclass(frozen=True)
class RunResult:
    """A finished rehearsal: its folder, verdict and report, the error that aborted it, if any, and its run.json."""

    path: Path
    verdict: Verdict
    report: Path
    error: BaseException | None = None
    run: RunMetadata = field(default_factory=RunMetadata)


def rehearse(
    hospital: Hospital, scenario: Scenario, test_body: RehearsalBody, say: Say, session: Session | None = None
) -> RunResult:
    """Run a test body on the hospital's running replica, judge the run, and store it with its report.

    Runs with the same `session` share their clients. A failed assertion gives `fail`; a crash gives `unknown`,
    with a traceback in the run's logs, or with real data in a private folder. Raises LabBusy while another one runs.
    """
    __tracebackhide__ = True
    replica, problem = hospital.replica, None
    with lab_lock(replica.settings):
        _prepare_second_site(replica, scenario, say, session)
        scenario = fit_load_to_machine(_add_control_result(replica, scenario, say))
        folder = _create_run_folder(replica, scenario)
        folder.write_json("plan.json", read_emergency_plan().clause_texts_by_id(), indent=None)
        hospital.context = RunContext(replica, scenario, RunRecord(folder, say), session or Session())
        try:
            lifecycle.run(hospital.context, partial(test_body, hospital))
        except (Exception, pytest.fail.Exception) as error:
            problem = None if folder.write_error else _store_error(hospital.context, error)
    if folder.write_error:
        _store_write_error(folder)
    _store_comparison_with_plan(replica, scenario, folder)
    open(folder.ledger_path, "ab", opener=without_links).close()
    verdict = compute_run_verdict(load_run_data(folder.path))
    if verdict.verdict is not Outcome.PASS:
        store_cluster_state(replica, folder.log_folder, "at-end")
    folder.save_verdict_and_sign(verdict)
    if reason := folder.run.unsealed:
        say(_("the run is not sealed: ") + reason)
    return RunResult(folder.path, verdict, write_report(folder.path), problem, folder.run)


def _store_comparison_with_plan(replica: SiteReplica, scenario: Scenario, folder: RunFolderWriter) -> None:
    """Store in run.json the required steps, the departures from the plan, and the clauses that were not proved."""
    if not scenario.purpose:  # steps that a test follows without claiming them are judged all the same
        steps = select_entries(folder.timeline, Kind.STEP)
        performed = [step.clause for step in steps if step.detail.status != "skipped"]
        folder.update_run_json(lambda run: replace(run, owed=required_runbook_steps(scenario, *performed)))
    run_data = RunData(folder.run, limits_from_dict(folder.run.limits or {}), timeline=tuple(folder.timeline))
    compared = add_plan_record(read_emergency_plan(), run_data, scenario, replica.site)
    unproved = _explain_unproved_clauses(replica, run_data)
    folder.update_run_json(lambda _run: replace(compared, unproved=unproved))  # also adds the timeline's Chinese


def _prepare_second_site(replica: SiteReplica, scenario: Scenario, say: Say, session: Session | None) -> None:
    """Add or remove the disaster-recovery servers as the rehearsal needs, and make the main site the primary."""
    needed = scenario.standby or replica.settings.keep_standby
    if needed != replica.settings.standby:
        if session:
            session.close()
        (replicas.add_second_site if needed else replicas.remove_second_site)(replica, say)
    elif needed:
        replicas.restore_site_roles(replica, say)


def _add_control_result(replica: SiteReplica, scenario: Scenario, say: Say) -> Scenario:
    """Return the scenario with the control experiment's result. People in a drill or exercise do not wait for one."""
    if scenario.purpose not in WITH_PEOPLE:
        ensure_control_experiment(replica, say)
    control = read_control_result(replica)
    return scenario.with_control_result(control) if control else scenario


def required_runbook_steps(scenario: Scenario, *extra_clauses: str) -> RequiredSteps:
    """Return the steps of the emergency plan that a rehearsal must perform in order to pass.

    They are selected from the plan clauses in `scenario.clauses` and from the extra clause ids in `extra_clauses`.
    """
    plan, claimed = read_emergency_plan(), () if scenario.skip_runbook else (*scenario.clauses, *extra_clauses)
    clauses = [clause for clause in plan.clauses.values() if clause.id in claimed and not clause.struck]
    steps = [
        clause
        for clause in clauses
        if clause.kind is ClauseKind.STEP or clause.id in plan.procedures[clause.procedure].playbook_clause_ids
    ]
    backups = (
        clause.id for clause in steps if "proved-backup" in plan.procedures[clause.procedure].checks.get(clause.id, ())
    )
    own_steps = [clause.id for clause in steps if clause.procedure == scenario.procedure]
    return RequiredSteps(own_steps, [clause.id for clause in steps if clause.id not in own_steps], next(backups, ""))


def _explain_unproved_clauses(replica: SiteReplica, run_data: RunData) -> list[tuple[str, list[str]]]:
    """Explain why the run does not prove some plan clauses that its test claims to cover.

    Return pairs of a reason and the ids of the clauses to which that reason applies. Steps that the test
    performs without claiming them, such as the switchover that ends a failover, are left out.
    """
    reasons = find_unproved_clauses(read_emergency_plan(), replica.site, run_data)
    reasons = {clause: reason for clause, reason in reasons.items() if clause in run_data.run.clauses}
    return [(why, [name for name in reasons if reasons[name] == why]) for why in dict.fromkeys(reasons.values())]


def list_waiting_servers(plan: EmergencyPlan, topology: Topology) -> dict[str, list[str]]:
    """Return, for the fallbacks `emergency` and `offline`, the application servers whose clients may not use them."""
    servers = [host.name for host in topology.group("appservers") if host.vars.get("serves") == HospitalArea.INPATIENT]
    fallbacks = [plan.traits(clause.id).inpatients_wait for clause in plan.clauses.values() if not clause.struck]
    return {fallback: servers for fallback in fallbacks if fallback}


def _create_run_folder(replica: SiteReplica, scenario: Scenario) -> RunFolderWriter:
    database, limits = get_engine(replica.settings.engine), scenario.limits.for_timing(scenario.timing)
    restart_s = scenario.control.restart_allowance_s if scenario.control else 0
    site, workload, plan_limits = replica.site, replica.site.workload, scenario.plan_limits
    subject = (scenario.procedure, scenario.clauses, scenario.trigger)
    own = plan_limits and site.limits_with_site_overrides(plan_limits, *subject)
    run = RunMetadata(
        procedure=scenario.procedure,
        trigger=scenario.trigger_with_timing,
        timing=str(scenario.timing),
        target=scenario.target,
        engine=replica.settings.engine,
        lab=replica.settings.name,
        limits=limits.with_engine_allowance(database.capabilities, scenario.traits, restart_s).as_dict(),
        plan_limits=plan_limits.as_dict() if plan_limits else {},
        site_limits=own.as_dict() if own else None,
        clauses=list(scenario.clauses),
        owed=required_runbook_steps(scenario),
        versions=package_versions(),
        image=read_image_digest(database, replica.client),
        git=GitState.from_json(read_git_state()),
        machine=describe_machine(),
        plan_hash=read_emergency_plan().hash,
        configuration=hash_configuration_parts(replica.settings),
        roles=read_build_record(replica.settings).roles,
        not_tried=describe_not_tried(replica),
        seed=scenario.seed,
        purpose=scenario.purpose,
        wanted=scenario.wanted,
        standby=replica.settings.standby,
        must_wait=list_waiting_servers(read_emergency_plan(), replica.topology),
        control=scenario.control,
        site=replica.settings.site,
        package=site.package,
        real_data=replica.settings.may_hold_real_data,
        hospital=site.title,
        accept_unchecked=list(site.accept_unchecked),
        locustfile=Locustfile(users=workload.users, has_keys=bool(workload.kept)) if workload else None,
    )
    return create_run_folder(run, scenario.runs)


def _store_write_error(folder: RunFolderWriter) -> None:
    """Mark the run's records as incomplete, as soon as there is room again. Raises TimedOut if there is none."""
    cause = _("the lab could not write its ledger or other records: {}").format(folder.write_error)

    def store() -> bool:
        folder.update_run_json(lambda run: replace(run, crash=cause, has_gaps=True))
        return True

    wait_until(store, DISK_SPACE_TIMEOUT_S, _("room to store the run"), interval=0.5)


def _store_error(context: RunContext, error: BaseException) -> BaseException:
    """Store the error that aborted the test body in run.json. Return the error that pytest may print."""
    folder, say = context.record.folder, context.record.say
    message = describe_error(context.replica, error)
    if isinstance(error, LabError):
        problem = message if folder.run.may_hold_real_data else error.format_one_line()
        folder.update_run_json(lambda run: replace(run, problem=problem))
        say(problem)
        return error
    log = (context.private_folder if folder.run.may_hold_real_data else folder.log_folder) / "traceback.txt"
    make_state_folder(log.parent)
    replace_file(log, traceback.format_exc(), 0o600)
    masked: Exception
    if isinstance(error, AssertionError | pytest.fail.Exception):
        frames = traceback.extract_tb(error.__traceback__)
        location = next(
            (frame for frame in reversed(frames) if Path(frame.filename).name.startswith("test_")), frames[-1]
        )
        explanation = re.sub(r"\s*\n[ +]*", "; ", message)  # pytest's explanation, in one line
        assertion = f"{Path(location.filename).name}:{location.lineno}: {location.line}\n{explanation}"
        folder.update_run_json(lambda run: replace(run, assertion=assertion))
        masked = AssertionError(message)
    else:
        crash = f"{type(error).__name__}: {message}"
        folder.update_run_json(lambda run: replace(run, crash=crash))
        say(_("the rehearsal crashed: {}; see {}").format(type(error).__name__, log))
        masked = RuntimeError(crash)
    return masked.with_traceback(error.__traceback__) if folder.run.may_hold_real_data else error

"""What a run stores about its departures from the plan, who chose its limits, and the clauses that it cannot prove.

All of it is sealed with the run, so a later change of the plan or of a playbook does not change its report.
"""

import re
from collections.abc import Iterator, Sequence
from dataclasses import replace
from typing import Any

from lab.core.capabilities import CAPABILITIES
from lab.core.site_servers import APPSERVER_NAMES
from lab.core.suffixes import list_by_suffix
from lab.core.text import Text, _
from lab.core.timing import TimingProfile
from lab.core.yamlfile import read_and_validate_yaml
from lab.plan.catalogue import EmergencyPlan, read_base_plan
from lab.plan.clause import Clause, ClauseKind
from lab.plan.departures import DepartureEntry, DepartureKind
from lab.plan.files import ProcedureFile
from lab.plan.limits import Limits
from lab.plan.procedure import Procedure
from lab.rehearsal.run.scenario import Scenario
from lab.replica.faults.catalogue import load_fault_definitions
from lab.results.checkers.checker import WITH_PEOPLE, get_run_purpose
from lab.results.checkers.plugin import load_run_hooks
from lab.results.departures import LimitSource
from lab.results.details import FaultDetail, ReplyCode
from lab.results.metadata import NOT_COMPARED, Departure, RunMetadata
from lab.results.run_data import RunData
from lab.results.timeline import Kind, TimelineEntry
from lab.site.site import Site

REWORDED = _("Your plan has its own wording, so a difference or a wait in it is not known.")
OWN_PLAYBOOK = _("Your own playbook ran. The lab does not know where it differs from your plan.")
BY_PEOPLE = _("People chose the steps and the waits. The lab has not compared them with the plan's text.")
ONLY_CONFIRMED = _("The simulated staff confirmed their part of this step without performing it.")
LOOSER_LIMITS = _("the limits were looser than the plan's")
NOT_TRIGGERED = _("no matching fault was injected")


def add_plan_record(plan: EmergencyPlan, run_data: RunData, scenario: Scenario, site: Site) -> RunMetadata:
    """Return the run's metadata with `departures`, `reworded`, `excluded` and `limit_sources`.

    `run_data` needs only run.json and the timeline.
    """
    return replace(
        run_data.run,
        departures=list(dict.fromkeys(_find_departures(plan, run_data))),
        reworded=[name for name in plan.clauses if _is_reworded(plan, name)],
        excluded=[clause.id for clause in plan.clauses.values() if clause.struck],
        limit_sources=_find_limit_sources(plan, scenario, site),
    )


def _find_departures(plan: EmergencyPlan, run_data: RunData) -> Iterator[Departure]:
    rehearsed = run_data.run.procedure
    if get_run_purpose(run_data) in WITH_PEOPLE:
        yield _make_departure(rehearsed, NOT_COMPARED, BY_PEOPLE)
        return
    steps = [step for step in run_data.performed_steps if step.clause in plan.clauses]
    if not steps and rehearsed in plan.procedures:
        for entry in _select_entries(plan, run_data, rehearsed):
            if entry.kind is DepartureKind.OMITTED or entry.if_recorded:
                yield _make_departure(rehearsed, entry.kind, entry.text)
    for step in steps:
        procedure = plan.procedures[plan.clauses[step.clause].procedure]
        if procedure.has_own_playbook and procedure.id not in plan.own_departures:
            yield _make_departure(procedure.id, NOT_COMPARED, OWN_PLAYBOOK)
        yield from _list_known_departures(plan, run_data, procedure, procedure.id)
        if step.detail.status == "ok":
            yield from _list_known_departures(plan, run_data, procedure, step.clause)
        if step.detail.reply_code == ReplyCode.NOT_PERFORMED:
            yield _make_departure(step.clause, DepartureKind.OMITTED, ONLY_CONFIRMED)


def _list_known_departures(
    plan: EmergencyPlan, run_data: RunData, procedure: Procedure, subject: str
) -> Iterator[Departure]:
    """Yield the entries for a performed step or procedure. The lab's entries describe its own wording and playbook."""
    is_own = subject in plan.own_departures
    is_reworded = not is_own and _is_reworded(plan, subject)
    if is_reworded:
        yield _make_departure(subject, NOT_COMPARED, REWORDED)
    for entry in _select_entries(plan, run_data, subject):
        describes_playbook = is_own or entry.kind is DepartureKind.WAIT or not procedure.has_own_playbook
        if entry.kind is DepartureKind.OMITTED or not describes_playbook:
            continue
        if is_reworded:
            yield _make_departure(subject, NOT_COMPARED, entry.text)
        else:
            yield _make_departure(subject, entry.kind, entry.text, entry.wait_s)


def _select_entries(plan: EmergencyPlan, run_data: RunData, subject: str) -> Iterator[DepartureEntry]:
    for entry in plan.own_departures.get(subject, plan.departures.get(subject, ())):
        is_recorded = not entry.if_recorded or run_data.timeline_entries(entry.if_recorded)
        if is_recorded and (not entry.sample_only or load_run_hooks(run_data).wrote_plan):
            yield entry


def _make_departure(subject: str, kind: str, text: Text, wait_s: float = 0) -> Departure:
    return Departure(subject, kind, text.en, text.zh, wait_s)


def _is_reworded(plan: EmergencyPlan, clause: str) -> bool:
    """Return whether a site has changed the clause's text in either language. Leaving one out is no change."""
    original = read_base_plan().clauses.get(clause)
    if original is None:
        return False
    text = plan.clauses[clause].text
    return not {text.en, text.zh} <= {original.text.en, original.text.zh}


def _find_limit_sources(plan: EmergencyPlan, scenario: Scenario, site: Site) -> dict[str, str]:
    """Return the source of each limit that is not the lab's choice, by its name. An allowance changes no source."""
    used = scenario.limits.for_timing(scenario.timing)
    chosen = site.choose_limits(scenario.plan_limits or Limits(), scenario.procedure, scenario.clauses)
    site_limits = {name: limit.seconds for name, limit in chosen.items()}
    sources: dict[str, str] = {}
    for clause in plan.clauses.values():
        if clause.struck or _is_reworded(plan, clause.id):
            continue
        name: str = plan.traits(clause.id).states_limit
        if name and getattr(used, name) == getattr(Limits(), name):
            sources[name] = LimitSource.PLAN
    for values in (site_limits, *_read_own_limits(plan, scenario)):
        for name, value in values.items():
            if getattr(used, name) == value:
                sources[name] = LimitSource.SITE
    if scenario.timing is TimingProfile.RAC and used.rto_s == used.rac_rto_s and "rac_rto_s" in sources:
        sources["rto_s"] = sources["rac_rto_s"]
    return sources


def _read_own_limits(plan: EmergencyPlan, scenario: Scenario) -> Iterator[dict[str, Any]]:
    """Yield the limits that a site's files in plan/procedures/ set for this rehearsal."""
    folder = next(iter(plan.procedures.values())).own
    for path in list_by_suffix(folder / "procedures", ".yml") if folder else ():
        file = read_and_validate_yaml(path, ProcedureFile)
        if file.id == scenario.procedure and file.limits:
            yield file.limits.model_dump(exclude_unset=True)
        for clause, proof in file.proofs.items():
            if clause in scenario.clauses and proof.limits:
                yield proof.limits.model_dump(exclude_unset=True)


def find_unproved_clauses(plan: EmergencyPlan, site: Site, run_data: RunData) -> dict[str, Text]:
    """Find the clauses of the plan that this run was meant to prove but cannot prove.

    Return the reason for each clause id: the limits were too loose, or no matching fault was injected.
    """
    claimed = {*run_data.run.clauses, *run_data.required_steps.procedure, *run_data.required_steps.inside}
    clauses = [clause for clause in plan.clauses.values() if clause.id in claimed]
    injected = [mark for mark in run_data.timeline_entries(Kind.FAULT, Kind.LOSS) if mark.detail.proof]
    engine, timing = CAPABILITIES[run_data.run.engine], run_data.run.timing_profile
    reasons, restart_s = {}, run_data.run.restart_allowance_s
    trigger = run_data.run.trigger
    for clause in clauses:
        # A department does its duty during another procedure's outage, and has no limit of its own.
        procedure = run_data.run.procedure if clause.kind is ClauseKind.DUTY else clause.procedure
        limits = _get_procedure_limits(plan, site, procedure, clauses, trigger).for_timing(timing)
        if clause.kind is ClauseKind.AUTOMATIC:  # it does not get the time that the plan allows for people's steps
            clause_limits = _get_procedure_limits(plan, site, clause.procedure, [clause], trigger).for_timing(timing)
            limits = replace(limits, rto_s=clause_limits.rto_s, failed_attempts=clause_limits.failed_attempts)
        allowed = limits.with_engine_allowance(engine, plan.traits(run_data.run.procedure), restart_s)
        if clause.kind is ClauseKind.AUTOMATIC:  # nor the time for another procedure's restarts
            own = limits.with_engine_allowance(engine, plan.traits(clause.procedure), restart_s)
            allowed = replace(allowed, rto_s=own.rto_s)
        if run_data.limits.list_limits_looser_than(allowed):
            reasons[clause.id] = LOOSER_LIMITS
        elif not _was_required_fault_injected(plan, site, clause, injected):
            reasons[clause.id] = NOT_TRIGGERED
    return reasons


def _get_procedure_limits(
    plan: EmergencyPlan, site: Site, procedure: str, clauses: Sequence[Clause], trigger: str
) -> Limits:
    """Return the limits under which a run of these clauses proves `procedure`, whatever the site asks of others."""
    ids = [clause.id for clause in clauses]
    subjects = {procedure, *(clause.id for clause in clauses if clause.procedure == procedure)}
    own = {subject: values for subject, values in site.procedure_limits.items() if subject in subjects}
    planned = plan.limits(procedure, ids)
    return replace(site, procedure_limits=own).limits_with_site_overrides(planned, procedure, ids, trigger)


def _was_required_fault_injected(
    plan: EmergencyPlan, site: Site, clause: Clause, injected: Sequence[TimelineEntry[FaultDetail]]
) -> bool:
    """Return whether the run injected the fault that is needed to test this clause of the plan.

    A trigger clause describes a failure, so it needs a matching fault. An automatic reaction needs a
    fault that matches any trigger of its procedure. A step needs no fault. Otherwise any fault is enough.
    """
    if clause.kind is ClauseKind.TRIGGER:
        return _is_trigger_fault_injected(plan, site, clause, injected)
    triggers = [other for other in plan.procedures[clause.procedure].clauses if other.kind is ClauseKind.TRIGGER]
    if clause.kind is ClauseKind.AUTOMATIC and triggers:
        return any(_is_trigger_fault_injected(plan, site, trigger, injected) for trigger in triggers)
    return clause.kind is ClauseKind.STEP or bool(injected)


def _is_trigger_fault_injected(
    plan: EmergencyPlan, site: Site, trigger: Clause, injected: Sequence[TimelineEntry[FaultDetail]]
) -> bool:
    proof = plan.procedures[trigger.procedure].proofs.get(trigger.id)
    faults = {fault.name for fault in load_fault_definitions().values() if trigger.id in fault.clauses}
    faults |= set(proof.faults if proof else ())
    hosts = [
        host
        for mark in injected
        if mark.name in faults
        for host, confirmed in (mark.detail.proof or {}).items()
        if confirmed
    ]
    hosts += [alias for alias, name in site.topology.aliases.items() if name in hosts]
    absent = {*APPSERVER_NAMES} - site.topology.addresses_by_name.keys()
    patterns = [pattern for pattern in proof.hosts if pattern not in absent] if proof else []
    return bool(hosts) and all(any(re.fullmatch(pattern, host) for host in hosts) for pattern in patterns)

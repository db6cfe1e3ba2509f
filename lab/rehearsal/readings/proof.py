"""Why a run cannot prove a clause that its test claims, even if every checker passes."""

from __future__ import annotations

import re
from collections.abc import Sequence
from dataclasses import replace

from lab.core.capabilities import CAPABILITIES
from lab.core.text import Text, _
from lab.plan.catalogue import EmergencyPlan
from lab.plan.clause import Clause, ClauseKind
from lab.replica.faults.catalogue import load_fault_definitions
from lab.replica.site.site import Site
from lab.results.details import FaultDetail
from lab.results.run_data import RunData
from lab.results.timeline import Kind, TimelineEntry

LOOSER_LIMITS = _("the limits were looser than the plan's")
NOT_TRIGGERED = _("no matching fault was injected")


def find_unproved_clauses(plan: EmergencyPlan, site: Site, run_data: RunData) -> dict[str, Text]:
    """Find the clauses of the plan that this run was meant to prove but cannot prove.

    Return the reason for each clause id: the limits were too loose, or no matching fault was injected.
    """
    claimed = {*run_data.run.clauses, *run_data.required_steps.procedure, *run_data.required_steps.inside}
    clauses = [clause for clause in plan.clauses.values() if clause.id in claimed]
    injected = [mark for mark in run_data.timeline_entries(Kind.FAULT, Kind.LOSS) if mark.detail.proof]
    engine, timing = CAPABILITIES[run_data.run.engine], run_data.run.timing_profile
    reasons, restart_s = {}, run_data.run.restart_allowance_s
    for clause in clauses:
        limits = plan.limits(clause.procedure, [other.id for other in clauses])
        if clause.kind is ClauseKind.AUTOMATIC:  # it does not get the time that the plan allows for people's steps
            clause_limits = plan.limits(clause.procedure, [clause.id])
            limits = replace(limits, rto_s=clause_limits.rto_s, failed_attempts=clause_limits.failed_attempts)
        limits = site.limits_with_site_overrides(limits).for_timing(timing)
        allowed = limits.with_engine_allowance(engine, plan.traits(run_data.run.procedure), restart_s)
        if clause.kind is ClauseKind.AUTOMATIC:  # nor the time for another procedure's restarts
            own = limits.with_engine_allowance(engine, plan.traits(clause.procedure), restart_s)
            allowed = replace(allowed, rto_s=own.rto_s)
        if run_data.limits.list_limits_looser_than(allowed):
            reasons[clause.id] = LOOSER_LIMITS
        elif not _was_required_fault_injected(plan, clause, injected):
            reasons[clause.id] = NOT_TRIGGERED
    return reasons


def _was_required_fault_injected(
    plan: EmergencyPlan, clause: Clause, injected: Sequence[TimelineEntry[FaultDetail]]
) -> bool:
    """Return whether the run injected the fault that is needed to test this clause of the plan.

    A trigger clause describes a failure, so it needs a matching fault. An automatic reaction needs a
    fault that matches any trigger of its procedure. A step needs no fault. Otherwise any fault is enough.
    """
    if clause.kind is ClauseKind.TRIGGER:
        return _is_trigger_fault_injected(plan, clause, injected)
    triggers = [other for other in plan.procedures[clause.procedure].clauses if other.kind is ClauseKind.TRIGGER]
    if clause.kind is ClauseKind.AUTOMATIC and triggers:
        return any(_is_trigger_fault_injected(plan, trigger, injected) for trigger in triggers)
    return clause.kind is ClauseKind.STEP or bool(injected)


def _is_trigger_fault_injected(
    plan: EmergencyPlan, trigger: Clause, injected: Sequence[TimelineEntry[FaultDetail]]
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
    patterns = proof.hosts if proof else ()
    return bool(hosts) and all(any(re.fullmatch(pattern, host) for host in hosts) for pattern in patterns)

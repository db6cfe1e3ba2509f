"""Which of the limits in a site's `site.yml` apply to a rehearsal."""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass

from lab.plan.catalogue import EmergencyPlan, read_base_plan
from lab.plan.clause import ClauseKind
from lab.plan.limits import FailoverExpectation, Limits

OUTAGE_LIMITS = ("rto_s", "rac_rto_s")


@dataclass(frozen=True)
class SiteLimit:
    """One value of site.yml. `subject` is its procedure or clause in `procedure_limits`, or empty for `limits`."""

    name: str
    seconds: float
    subject: str = ""


def select_general_limits(
    values: Mapping[str, float], planned: Limits, procedure: str, clauses: Sequence[str]
) -> Iterator[SiteLimit]:
    """Yield the values of the section `limits` that replace those of `planned`.

    They replace every value that comes with the lab, but none that the site changed in plan/procedures/.
    The outage is a special case, because the site's value is for an automatic failover. It does not shorten the time
    for a recovery by people, nor lengthen that of a fault which clients must hardly notice.
    """
    base = read_base_plan()
    shipped = base.limits(procedure, [name for name in clauses if name in base.clauses])
    for name, seconds in values.items():
        usual_s, planned_s = getattr(Limits, name), getattr(planned, name)
        if planned_s not in (usual_s, getattr(shipped, name)):
            continue
        is_recovery_by_people = planned_s > max(usual_s, seconds)
        is_hardly_noticed = planned_s < min(usual_s, seconds)
        if name not in OUTAGE_LIMITS or not (is_recovery_by_people or is_hardly_noticed):
            yield SiteLimit(name, seconds)


def select_slow_failover_limit(planned: Limits, procedure: str, trigger: str) -> dict[str, float]:
    """Return the lab's longer `rto_s` for a failover that only timers start, unless the site's plan has its own."""
    base = read_base_plan()
    seconds = base.traits(procedure).slow_failovers.get(trigger)
    if not seconds or planned.takeover is not FailoverExpectation.REQUIRED:
        return {}
    return {"rto_s": seconds} if planned.rto_s == base.limits(procedure, ()).rto_s else {}


def select_procedure_limits(
    values: Mapping[str, Mapping[str, float]], plan: EmergencyPlan, procedure: str, clauses: Sequence[str]
) -> dict[str, SiteLimit]:
    """Return the values of `procedure_limits` for one procedure and those of `clauses` that belong to it, by name.

    A later clause wins. Where the plan gives a clause its own outage limit, only that clause's entry changes it.
    """
    proofs = plan.procedures[procedure].proofs if procedure in plan.procedures else {}
    chosen: dict[str, SiteLimit] = {}
    for subject in (procedure, *(name for name in clauses if plan.clause(name).procedure == procedure)):
        if (proof := proofs.get(subject)) and proof.limits:
            for name in proof.limits.model_fields_set.intersection(OUTAGE_LIMITS):
                chosen.pop(name, None)
        chosen |= {name: SiteLimit(name, seconds, subject) for name, seconds in values.get(subject, {}).items()}
    return chosen


def list_followed_procedures(plan: EmergencyPlan, clauses: Sequence[str]) -> list[str]:
    """List the procedures that have a step among these clauses."""
    steps = (clause for clause in map(plan.clause, clauses) if clause.kind is ClauseKind.STEP)
    return list(dict.fromkeys(step.procedure for step in steps))

"""What `lab site check` says about a site's limits: which judge each procedure, and which judge nothing."""

from collections import defaultdict
from collections.abc import Iterator, Sequence

from lab.core.capabilities import CAPABILITIES
from lab.core.settings import RESOURCES
from lab.core.text import COMMA, SEMICOLON, _, labelled
from lab.core.timing import TimingProfile
from lab.health.check import ONE_NODE
from lab.plan.catalogue import EmergencyPlan, read_emergency_plan
from lab.plan.limits import Limits
from lab.plan.site_limits import SiteLimit, list_followed_procedures
from lab.rehearsal.suites.marks import SUITES, Rehearsal
from lab.results.departures import LIMITS_BY_CHECKER
from lab.site.site import Site

MAIN_LIMITS = ("rto_s", "rpo_s", "planned_stop_s", "opening_s")  # printed even if the site does not set them


def describe_limits(site: Site, rehearsals: Sequence[Rehearsal]) -> Iterator[str]:
    """Yield a heading, and a line for each procedure with the main limits and the site's own."""
    plan = read_emergency_plan(site_plan=site.folder / "plan")
    by_procedure = defaultdict[str, dict[str, dict[str, float]]](lambda: defaultdict(dict))
    for rehearsal in rehearsals:
        own = _list_applied_values(site, plan, rehearsal)
        for name, seconds in _list_judging_limits(plan, rehearsal).items():
            is_own = any(limit.name.removeprefix("rac_") == name and limit.seconds == seconds for limit in own)
            if is_own or name in MAIN_LIMITS:
                for procedure in (rehearsal.procedure, *_list_procedures_without_own_test(plan, rehearsal, rehearsals)):
                    by_procedure[procedure][name][f"{seconds:g}{'*' * is_own}"] = seconds
    yield _("Limits in seconds; * is from site.yml. Where there are several, clauses or tests have their own:")
    for procedure, limits in by_procedure.items():
        values = (f"{name} " + COMMA.join(sorted(found, key=found.__getitem__)) for name, found in limits.items())
        yield "  " + labelled(procedure, SEMICOLON.join(values))
    if shipping_s := CAPABILITIES[site.engine].shipping_s:
        yield _("On {}, rpo_s grows by {:g} s, and outages and planned stops by the measured restarts").format(
            site.engine, shipping_s
        )


def warn_of_unused_limits(site: Site, rehearsals: Sequence[Rehearsal]) -> list[str]:
    """Return a warning for each limit in site.yml that judges none of these rehearsals."""
    plan = read_emergency_plan(site_plan=site.folder / "plan")
    used = {limit for rehearsal in rehearsals for limit in _list_applied_values(site, plan, rehearsal)}
    if (failover := site.choose_limits(Limits(), ONE_NODE).get("rto_s")) and not failover.subject:
        used.add(failover)  # `lab verify` and the review of a connect string use it too
    message = _("warning: site.yml: {} judges nothing: your rehearsals do not measure it, or use another limit")
    warnings: list[str] = []
    for subject, values in {"": site.limits, **site.procedure_limits}.items():
        for name, seconds in values.items():
            if SiteLimit(name, seconds, subject) not in used:
                key = f"procedure_limits.{subject}.{name}" if subject else f"limits.{name}"
                warnings.append(message.format(key))
    return warnings


def _list_procedures_without_own_test(
    plan: EmergencyPlan, rehearsal: Rehearsal, rehearsals: Sequence[Rehearsal]
) -> list[str]:
    tested = {other.procedure for other in rehearsals}
    return [name for name in list_followed_procedures(plan, rehearsal.clauses) if name not in tested]


def _list_applied_values(site: Site, plan: EmergencyPlan, rehearsal: Rehearsal) -> list[SiteLimit]:
    """List the values of site.yml that judge a rehearsal. `--timing rac` can be chosen for any of them."""
    judging = _list_judging_limits(plan, rehearsal)
    judging["rac_rto_s"] = rehearsal.limits.for_timing(TimingProfile.RAC).rto_s
    chosen = site.choose_limits(rehearsal.plan_limits or Limits(), rehearsal.procedure, rehearsal.clauses)
    return [limit for limit in chosen.values() if judging.get(limit.name) == limit.seconds]


def _list_judging_limits(plan: EmergencyPlan, rehearsal: Rehearsal) -> dict[str, float]:
    """Return the time limits that a rehearsal's checkers use, by name, without an engine's allowances."""
    subjects = {rehearsal.procedure, *rehearsal.clauses, *list_followed_procedures(plan, rehearsal.clauses)}
    traits = [plan.traits(name) for name in subjects if name in plan.procedures or name == rehearsal.procedure]
    is_own_test = not (RESOURCES / rehearsal.test).is_relative_to(SUITES)
    may_lose = (rehearsal.plan_limits or Limits()).rpo_s or (rehearsal.standby and is_own_test)
    conditions = {
        ("rto_s",): True,
        ("rpo_s",): may_lose,
        ("planned_stop_s", "undisturbed_s"): any(each.planned_stops or each.starts_in_planned_stop for each in traits),
        tuple(limit for name in sorted(subjects) for limit in plan.traits(name).own_limits): True,
        ("sustained_s", "sample_gap_s"): True,
        LIMITS_BY_CHECKER["level-changes"]: rehearsal.limits.level_changes,
    }
    limits = rehearsal.limits.for_timing(rehearsal.timing)
    return {name: getattr(limits, name) for names, applies in conditions.items() if applies for name in names}

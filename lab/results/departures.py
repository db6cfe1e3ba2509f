"""A stored run compared with the plan's text, for its report, the index and the dossier. No verdict depends on it."""

from collections import defaultdict
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass, replace
from enum import StrEnum

from lab.core.terms import translate_status_word
from lab.core.text import COMMA, Text, _, labelled
from lab.plan.catalogue import read_base_plan
from lab.plan.departures import DepartureKind
from lab.plan.findings import PlanFinding, read_plan_findings
from lab.plan.limits import limits_from_dict
from lab.results.analysis.availability import (
    AvailabilityState,
    TimeInterval,
    allowed_outage_seconds,
    compute_availability,
)
from lab.results.checkers.checker import DRILL, WITH_PEOPLE, get_run_purpose
from lab.results.checkers.plugin import load_run_hooks
from lab.results.checkers.procedure import ESCALATION_PHASES
from lab.results.metadata import KIND_NAMES, NOT_COMPARED, Departure
from lab.results.run_data import RunData
from lab.results.summary import SPACE
from lab.results.timeline import Kind, TimelineEntry
from lab.results.verdict import Verdict


class LimitSource(StrEnum):
    """Who chose a limit."""

    PLAN = "plan"
    SITE = "site"
    LAB = "lab"


SOURCE_NAMES: dict[str, Text] = {
    LimitSource.PLAN: _("Limits from the plan's text"),
    LimitSource.SITE: _("Limits set by your site"),
    LimitSource.LAB: _("Limits chosen by the lab or the test, not by the plan"),
}
LIMIT_NAMES = {
    "rto_s": _("outage"),
    "wait_s": _("wait without a fallback"),
    "planned_stop_s": _("planned stop"),
    "undisturbed_s": _("outage after a planned stop"),
    "rpo_s": _("lost work"),
    "move_s": _("move to another server"),
    "added_latency_s": _("added response time"),
    "opening_s": _("opening of the emergency system"),
    "night_s": _("whole nightly copy"),
    "export_s": _("its export"),
    "copy_s": _("its transfer"),
    "import_s": _("its import"),
    "detect_s": _("notice"),
    "decide_s": _("decide"),
    "declare_s": _("declare", context="dossier"),
    "switch_s": _("switch"),
    "verify_s": _("verify"),
    "announce_s": _("announce"),
    "return_s": _("return"),
}
LIMITS_BY_CHECKER = {
    "departments-served": ("rto_s",),
    "outage": ("rto_s",),
    "lost-operations": ("rpo_s",),
    "desks-moved": ("move_s",),
    "added-latency": ("added_latency_s",),
    "emergency-opened": ("opening_s",),
    "nightly-copy": ("night_s", "export_s", "copy_s", "import_s"),
    "level-changes": tuple(f"{phase}_s" for phase in (*ESCALATION_PHASES, "return")),
}
NOT_RECORDED = _("An earlier version stored this run, and did not record where it departed from the plan.")
FINDINGS_NOTE = _(
    "These gaps are in the plan that comes with the lab, and a pass does not close them. "
    "The page docs/findings.md explains each, with a wording for the plan."
)


@dataclass(frozen=True)
class TimeAsWritten:
    """An outage or a planned stop (`state`), and the `seconds` that it lasts with the plan's full waits."""

    group: str
    state: AvailabilityState
    clauses: tuple[str, ...]
    measured_s: float
    seconds: float
    limit_s: float

    @property
    def is_over_limit(self) -> bool:
        """Whether staff who follow the plan's text would miss the limit."""
        return self.seconds > self.limit_s

    @property
    def sentence(self) -> Text:
        """The calculation and its result in words."""
        result = _("over the limit of {:g} s") if self.is_over_limit else _("within the limit of {:g} s")
        return _(
            "By the plan as written, with the full wait of step {clauses}, the {state} of the {group} clients "
            "would last about {seconds:.0f} s instead of {measured:.0f} s: {result}."
        ).format(
            clauses=COMMA.join(self.clauses),
            state=translate_status_word(self.state),
            group=translate_status_word(self.group),
            seconds=self.seconds,
            measured=self.measured_s,
            result=result.format(self.limit_s),
        )


@dataclass(frozen=True)
class PlanComparison:
    """Where one run left the plan. `limits` has a sentence for each source of its limits."""

    departures: Sequence[Departure]
    times: Sequence[TimeAsWritten]
    limits: Sequence[str]
    findings: Sequence[PlanFinding]


def compare_run_with_plan(run_data: RunData, verdict: Verdict) -> PlanComparison:
    """Compare a rehearsal, drill or exercise with the plan's text. What the run did not record is said to be so."""
    departures = list(_list_departures(run_data, verdict))
    times = _compute_times_as_written(run_data, departures) if verdict.figures.get("outage_s") is not None else []
    return PlanComparison(departures, times, _describe_limits(run_data, verdict), list(_select_findings(run_data)))


def summarise_comparisons(comparisons: Sequence[PlanComparison]) -> Text:
    """Count the distinct departures and findings of these runs, in two sentences."""
    departures: set[Departure] = set()
    for comparison in comparisons:
        departures.update(comparison.departures)
    known = sum(departure.kind != NOT_COMPARED for departure in departures)
    if known == len(departures):
        count: object = known or _("none known")
    else:
        count = _("at least {}").format(known) if known else KIND_NAMES[NOT_COMPARED]
    findings = _("Findings about the plan: {}.").format(len(merge_findings(comparisons)))
    return SPACE.join([_("Departures from the plan: {}.").format(count), findings])


def merge_findings(comparisons: Iterable[PlanComparison]) -> list[PlanFinding]:
    """Return each finding that applies to any of these runs once, the most serious first."""
    findings: dict[int, PlanFinding] = {}
    for comparison in comparisons:
        findings.update({finding.number: finding for finding in comparison.findings})
    return [findings[number] for number in sorted(findings)]


def _list_departures(run_data: RunData, verdict: Verdict) -> Iterator[Departure]:
    if run_data.run.departures is None:
        yield Departure(verdict.procedure, NOT_COMPARED, NOT_RECORDED.en, NOT_RECORDED.zh)
    for departure in run_data.run.departures or ():
        if not departure.wait_s:
            yield departure
        elif _list_shortened_waits(run_data, [departure]):
            text = SPACE.join([departure.text, _("The plan waits {:g} s.").format(departure.wait_s)])
            yield replace(departure, english=text.en, chinese=text.zh)
    if steps := verdict.finding_of_checker("steps-in-order"):
        for problem in steps.details:
            text = _("{}.").format(problem)
            yield Departure(verdict.procedure, DepartureKind.CHANGED, text.en, text.zh)


def _list_shortened_waits(run_data: RunData, departures: Sequence[Departure]) -> list[tuple[TimelineEntry, float]]:
    """Return each step that was shorter than the plan's wait, with the seconds that are missing."""
    written = {departure.subject: departure.wait_s for departure in departures if departure.wait_s}
    waits = [(step, written.get(step.clause, 0) - (step.end - step.time)) for step in run_data.performed_steps]
    return [(step, missing_s) for step, missing_s in waits if missing_s > 0]


def _compute_times_as_written(run_data: RunData, departures: Sequence[Departure]) -> list[TimeAsWritten]:
    """Add the rest of each wait to the time without service in which its step ended. Keep the longest per limit."""
    waits = _list_shortened_waits(run_data, departures)
    groups = compute_availability(run_data) if waits else []
    times = []
    for group in groups:
        periods: list[tuple[AvailabilityState, TimeInterval, float]] = []
        for outage in group.periods[AvailabilityState.OUTAGE]:
            periods.append((AvailabilityState.OUTAGE, outage, allowed_outage_seconds(run_data, groups, group, outage)))
        for stop in group.periods[AvailabilityState.PLANNED]:
            periods.append((AvailabilityState.PLANNED, stop, run_data.limits.planned_stop_s))
        for state, period, limit_s in periods:
            if inside := [(step, missing_s) for step, missing_s in waits if period.start < step.end <= period.end]:
                clauses = tuple(step.clause for step, _missing_s in inside)
                seconds = period.seconds + sum(missing_s for _step, missing_s in inside)
                times.append(TimeAsWritten(group.name, state, clauses, period.seconds, seconds, limit_s))
    longest = {(time.state, time.limit_s): time for time in sorted(times, key=lambda time: time.seconds)}
    return list(longest.values())


def _describe_limits(run_data: RunData, verdict: Verdict) -> list[str]:
    """Name the time limits by which the run was judged, grouped by who chose them."""
    if get_run_purpose(run_data) == DRILL:
        return [_("The limits are those of the drill, not of the plan.")]
    applied: set[str] = set()
    for finding in verdict.findings:
        applied.update(LIMITS_BY_CHECKER.get(finding.checker, ()))
    if verdict.figures.get("fallback_used"):
        applied.add("wait_s")
    if run_data.timeline_entries(Kind.PLANNED_STOP):
        applied.update(("planned_stop_s", "undisturbed_s"))
    if run_data.limits.rpo_s and not run_data.timeline_entries(Kind.SITE_FAILOVER):
        applied.discard("rpo_s")  # nothing else may lose work
    sources = run_data.run.limit_sources
    by_source = defaultdict[Text, list[Text]](list)
    for name in filter(applied.__contains__, LIMIT_NAMES):
        source = _("Limits whose source was not recorded")
        if sources is not None:
            source = SOURCE_NAMES[sources.get(name, LimitSource.LAB)]
        by_source[source].append(LIMIT_NAMES[name] + " " + _describe_seconds(run_data, name))
    return [_("{}.").format(labelled(source, COMMA.join(limits))) for source, limits in by_source.items()]


def _describe_seconds(run_data: RunData, name: str) -> Text:
    """Return a limit's value. If it is the site's, say what the engine's allowance has added to it."""
    run, seconds = run_data.run, getattr(run_data.limits, name)
    if run.site_limits and (run.limit_sources or {}).get(name) == LimitSource.SITE:
        own_s = getattr(limits_from_dict(run.site_limits).for_timing(run.timing_profile), name)
        if own_s < seconds:
            return _("{:g} s ({:g} s, plus {:g} s for the engine)").format(seconds, own_s, seconds - own_s)
    return _("{} s").format(f"{seconds:g}")


def _select_findings(run_data: RunData) -> Iterator[PlanFinding]:
    """Yield the findings about what the run rehearsed. Those about the whole plan concern only its author."""
    excluded, is_author = run_data.run.excluded, load_run_hooks(run_data).wrote_plan
    rehearsed = _list_rehearsed_ids(run_data)
    for finding in read_plan_findings():
        subjects = tuple(name for name in finding.subjects if name not in excluded)
        if (finding.subjects or not is_author) and rehearsed.isdisjoint(subjects):
            continue
        title = finding.title if is_author else labelled(_("In the sample's plan"), finding.title)
        if reworded := [name for name in subjects if name in run_data.run.reworded]:
            title = _("{} (check whether your wording of {} closes this gap)").format(title, COMMA.join(reworded))
        yield replace(finding, title=title, subjects=subjects)


def _list_rehearsed_ids(run_data: RunData) -> set[str]:
    """Return the ids of the run's clauses and procedures. People may use any clause of their procedure."""
    plan = read_base_plan()
    procedure = run_data.run.procedure
    ids = {*run_data.run.clauses, *(step.clause for step in run_data.performed_steps)}
    if get_run_purpose(run_data) in WITH_PEOPLE:
        ids.update(clause.id for clause in plan.clauses.values() if clause.procedure == procedure)
    return {procedure, *ids, *(clause.procedure for clause in plan.clauses.values() if clause.id in ids)}

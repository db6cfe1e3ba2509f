"""How long a failover takes: fault to the first commit through an application server, and where the time goes."""

from collections import defaultdict
from collections.abc import Sequence
from contextlib import suppress
from dataclasses import dataclass, field
from functools import partial
from statistics import median
from typing import Any

from lab.core.errors import BadInput, RunDataIncomplete
from lab.core.text import Say
from lab.core.timing import TimingProfile
from lab.core.wait import deliberate_sleep, wait_until
from lab.plan.limits import FailoverExpectation, Limits
from lab.provision.hospital import SiteReplica
from lab.rehearsal.hospital import Hospital
from lab.rehearsal.run.health import STEADY_SECONDS
from lab.rehearsal.runner import rehearse
from lab.rehearsal.suites.marks import Rehearsal
from lab.rehearsal.suites.session import collect_rehearsals
from lab.replica.faults import registry
from lab.results.analysis.phases import seconds_from_fault_to_each_event
from lab.results.run_data import load_run_data
from tests.bench.figures import markdown_table, two_digits

PROBE_S = 1.0  # between two of the cluster's looks at the database, at most
PHASE_TITLES = {
    "the cluster detected the failure": "detected",
    "the failed node was fenced": "fenced",
    "storage started": "storage started",
    "database started": "database started",
    "the database moved": "moved",
    "first commit through an application server": "first commit",
}


@dataclass(frozen=True)
class Takeovers:
    """The runs of one trigger. outages: seconds, one a run (None: never came back). phases: moment -> median seconds
    after the fault. verdicts: of the runs; paths: their folders. budget_s: the rehearsal's limit."""

    trigger: str
    outages: tuple[float | None, ...]
    phases: dict[str, float] = field(default_factory=dict)
    verdicts: tuple[str, ...] = ()
    paths: tuple[str, ...] = ()
    budget_s: float = Limits().rto_s

    @property
    def median_s(self) -> float | None:
        """The median outage; None where a run never came back."""
        known = [outage for outage in self.outages if outage is not None]
        return round(median(known), 2) if known and len(known) == len(self.outages) else None

    @property
    def worst_s(self) -> float | None:
        """The longest outage; None where a run never came back."""
        known = [outage for outage in self.outages if outage is not None]
        return round(max(known), 2) if known and len(known) == len(self.outages) else None

    @property
    def within_budget(self) -> bool:
        """Whether the longest outage is within the budget."""
        return self.worst_s is not None and self.worst_s <= self.budget_s

    def as_dict(self) -> dict[str, Any]:
        """Return the values for --json."""
        figures = {"median_s": self.median_s, "worst_s": self.worst_s, "within_budget": self.within_budget}
        return {**vars(self), **figures}


def takeover_scenarios(trigger: str | None) -> list[Rehearsal]:
    """Return the rehearsals in which the database must move, without their steps. Raises BadInput.

    Those with RAC's timing are left out: they wait for its misscount on purpose, and have a limit of their own.
    """
    moving = (
        scenario
        for scenario in collect_rehearsals()
        if scenario.limits.takeover is FailoverExpectation.REQUIRED
        and scenario.timing != TimingProfile.RAC
        and " then " not in scenario.trigger
    )
    if chosen := [
        scenario.without_optional_runbook()
        for scenario in moving
        if scenario.matches_filters(["3.1-one-node"], trigger, "active")
    ]:
        return chosen
    raise BadInput("No rehearsal fits", where=trigger or "", todo="`lab rehearse --list --all` names them")


def seat_coordinator(lab: SiteReplica, *, on_standby: bool) -> None:
    """Move the database if needed, so that the cluster's coordinator is, or is not, the passive node.

    Failover differs between the two cases, and by default every run would hit the coordinator. Raises TimedOut.
    """
    active = wait_until(lambda: lab.find_active_node() or "", STEADY_SECONDS, "one node to have the service")
    if (lab.exec(active, ["crmadmin", "--dc_lookup", "--quiet"]).stdout.strip() != active) != on_standby:
        registry.inject(lab, "switchover", active)
        wait_until(lambda: lab.find_active_node() not in (None, active), STEADY_SECONDS, "the database to move")
        registry.heal(lab, "switchover", active)


def measure(lab: SiteReplica, scenario: Rehearsal, runs: int, say: Say) -> Takeovers:
    """Run one scenario repeatedly, each time from a steady state with the previous run's data.

    Each run injects a little later, so that the faults fall at different moments between two probes.
    """

    def body(later: float, hospital: Hospital) -> None:
        deliberate_sleep(later)
        scenario.call_test_function(hospital)

    outages: list[float | None] = []
    moments: dict[str, list[float]] = defaultdict(list)
    verdicts, paths = [], []
    for number in range(1, runs + 1):
        say(f"{scenario.trigger}, run {number} of {runs}")
        seat_coordinator(lab, on_standby=number % 2 == 0)
        done = rehearse(Hospital(lab), scenario, partial(body, PROBE_S * (number - 1) / runs), say)
        outages.append(done.verdict.figures.get("outage_s"))
        verdicts.append(str(done.verdict.verdict))
        paths.append(str(done.path))
        with suppress(RunDataIncomplete):  # it broke off before the fault: the verdict says so
            for name, since in seconds_from_fault_to_each_event(load_run_data(done.path)).items():
                moments[name].append(since)
    middle = {name: round(median(times), 2) for name, times in moments.items()}
    ordered = dict(sorted(middle.items(), key=lambda item: item[1]))
    return Takeovers(scenario.trigger, tuple(outages), ordered, tuple(verdicts), tuple(paths), scenario.limits.rto_s)


def lines(takeovers: Sequence[Takeovers]) -> list[str]:
    """Format a line per trigger, followed by the times of its phases."""
    text = [f"{'trigger':18} {'runs':>4} {'median s':>9} {'worst s':>8}  budget"]
    for trigger_runs in takeovers:
        word = "within" if trigger_runs.within_budget else "over"
        budget = f"{word} {trigger_runs.budget_s:g} s"
        text.append(
            f"{trigger_runs.trigger:18} {len(trigger_runs.outages):4} "
            f"{two_digits(trigger_runs.median_s):>9} {two_digits(trigger_runs.worst_s):>8}  {budget}"
        )
        text += [f"    {seconds:6.2f} s  {name}" for name, seconds in trigger_runs.phases.items()]
    return text


def format_section(takeovers: Sequence[Takeovers]) -> str:
    """Return a Markdown table with a row for each trigger."""
    rows = [
        [
            f"`{runs.trigger}`",
            f"{runs.verdicts.count('pass')}/{len(runs.outages)}",
            *(two_digits(runs.phases.get(phase)) for phase in PHASE_TITLES),
            two_digits(runs.median_s),
            two_digits(runs.worst_s),
            f"{runs.budget_s:g}" + ("" if runs.within_budget else ", **missed**"),
        ]
        for runs in takeovers
    ]
    return markdown_table(["fault", "passed", *PHASE_TITLES.values(), "median outage", "longest", "limit"], rows)

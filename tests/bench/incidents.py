"""Benchmark of random pairs of incidents.

No data may be lost, and only one server may have the database open. The service must recover by itself, or `lab status`
must say what to do.
"""

import random
from collections.abc import Callable, Iterator, Sequence
from contextlib import suppress
from dataclasses import asdict, dataclass, replace
from functools import cache
from typing import Any

from lab.core.errors import BadInput, StepFailed, TimedOut
from lab.core.problems import format_problem_lines
from lab.core.text import Say
from lab.core.wait import deliberate_sleep
from lab.health.runner import run_replica_health_checks
from lab.plan.limits import Limits
from lab.provision import replicas
from lab.provision.hospital import SiteReplica
from lab.rehearsal.hospital import Hospital
from lab.rehearsal.run.health import clear_cluster_failures
from lab.rehearsal.run.scenario import Scenario
from lab.rehearsal.run.targets import FaultAndTarget, Target
from lab.rehearsal.runner import rehearse
from lab.results.verdict import Verdict

# What pairs are known to meet, in bug reports, mailing lists and vendors' notes.
INCIDENTS = (
    *(FaultAndTarget(fault, target) for fault in ("power-loss", "power-supply", "bmc-dead", "freeze", "restart",
        "cut-lan", "cut-interconnect", "cut-all-networks") for target in (Target.ACTIVE, Target.PASSIVE)),
    *(FaultAndTarget(fault, Target.ACTIVE) for fault in ("kill-database", "hang-database", "switchover", "split-brain",
        "port-closed", "account-locked", "storage-full")),
    *(FaultAndTarget(fault, Target.PASSIVE) for fault in ("port-taken", "cluster-stopped")),
    FaultAndTarget("address-conflict", Target.EMERGENCY),
    FaultAndTarget("power-loss", Target.EMERGENCY),  # the third vote
    FaultAndTarget("power-loss", Target.OWNER),
    FaultAndTarget("power-loss", Target.DISK),
    FaultAndTarget("array-split", Target.CONTROLLERS),
)  # fmt: skip
TIMEOUT_S = 45.0  # seconds to wait for the service to come back by itself
APART = 30.0  # seconds between two incidents, after which the cluster has dealt with the first
MAY_HAPPEN = {"outage", "no-failures", "takeover"}  # to a pair that meets two incidents
# Where nothing fences a server that the disk array hears nothing of, the array gives its storage to others after a
# while, and keeps it out: one that is frozen, or is cut off while the other one's cluster is stopped.
UNFENCED = ({"freeze"}, {"cut-all-networks", "cluster-stopped"})
UNFENCED_MAY_LOSE = {"storage-lock"}


@dataclass(frozen=True)
class Endured:
    """The result of one pair of incidents.

    outage_s: the longest among the client groups; by_itself: recovered without an operator; needed: what `lab status`
    reported otherwise; problems: failed checks; cause: the smallest case that also fails.
    """

    incidents: str
    outage_s: float | None
    by_itself: bool
    needed: tuple[str, ...]
    problems: tuple[str, ...]
    path: str
    cause: str = ""

    @property
    def sound(self) -> bool:
        """Nothing was lost, and the service came back or an alert said why not."""
        return not self.problems and (self.by_itself or bool(self.needed))

    def as_dict(self) -> dict[str, Any]:
        """Return the values for --json."""
        return asdict(self) | {"sound": self.sound}


def drawn(pairs: int, seed: int) -> list[tuple[FaultAndTarget, FaultAndTarget]]:
    """Choose random pairs of different incidents, determined by the seed."""
    lot = random.Random(seed)
    return [(first, second) for first, second in (lot.sample(INCIDENTS, 2) for _ in range(pairs))]


def endure(lab: SiteReplica, pairs: int, seed: int, say: Say) -> Iterator[Endured]:
    """Rehearse one pair after the other on a running replica, the second up to five seconds after the first."""
    delays = random.Random(seed)

    @cache
    def trial(injections: tuple[FaultAndTarget, ...], delay: float) -> Endured:
        endured = _one(lab, injections, delay, say)
        if endured.problems:
            replicas.reset(lab, say)
        return endured

    for number, pair in enumerate(drawn(pairs, seed), 1):
        say(f"pair {number} of {pairs}: {named(pair)}")
        endured = trial(pair, delays.uniform(0, 5))
        yield replace(endured, cause=shrunk(pair, endured, trial))


def shrunk(
    pair: tuple[FaultAndTarget, ...], endured: Endured, trial: Callable[[tuple[FaultAndTarget, ...], float], Endured]
) -> str:
    """Reduce a failing pair to one incident, both at any interval, or both within seconds; empty if it passed.

    trial: rehearses incidents, so many seconds apart.
    """
    if endured.sound and endured.by_itself:
        return ""
    simpler = {f"{named([incident])} alone": ((incident,), 0.0) for incident in pair} | {
        f"both, even {APART:g} s apart": (pair, APART)
    }
    for cause, incidents in simpler.items():
        again = trial(*incidents)
        if (again.sound, again.by_itself) == (endured.sound, endured.by_itself):
            return cause
    return "both within seconds"


def _one(lab: SiteReplica, injections: Sequence[FaultAndTarget], delay: float, say: Say) -> Endured:
    limits = lab.site.limits_with_site_overrides(Limits(rto_s=600.0, undisturbed_s=600.0, min_operations=1))
    # The second incident comes after its delay, whether or not the first one has stopped the work.
    scenario = Scenario("3.1-one-node", named(injections), limits=limits, served=1, idle=True)
    needed: list[str] = []

    def body(hospital: Hospital) -> None:
        context = hospital.context
        hosts = [context.faults.resolve(injection.target) for injection in injections]
        context.faults.inject(*injections[0], hosts[0])
        for injection, at in zip(injections[1:], hosts[1:], strict=True):
            deliberate_sleep(delay)
            with suppress(BadInput, StepFailed):  # a server that is off already cannot have every incident
                context.faults.inject(*injection, at)
        try:
            context.clients.wait_for_service(timeout_s=TIMEOUT_S)
        except TimedOut:
            needed.extend(format_problem_lines(run_replica_health_checks(lab).errors) or [""])
            context.faults.heal(power_on=True)
            clear_cluster_failures(lab)
            context.clients.wait_for_service(timeout_s=2 * scenario.healthy_timeout_s)

    done = rehearse(Hospital(lab), scenario, body, say)
    return Endured(
        named(injections),
        done.verdict.figures["outage_s"],
        not needed,
        tuple(filter(None, needed)),
        tuple(problems(done.verdict, injections)),
        str(done.path),
    )


def problems(verdict: Verdict, injections: Sequence[FaultAndTarget]) -> list[str]:
    """List the findings that no pair of incidents excuses."""
    faults = {injection.fault for injection in injections}
    excused = MAY_HAPPEN | (UNFENCED_MAY_LOSE if any(some <= faults for some in UNFENCED) else set())
    bad = [finding for finding in verdict.findings if finding.prevents_pass and finding.checker not in excused]
    return [f"{finding.checker}: {finding.summary}" for finding in bad]


def named(injections: Sequence[FaultAndTarget]) -> str:
    """Describe a pair of incidents as text."""
    return " then ".join(f"{injection.fault} on {injection.target}" for injection in injections)


def lines(pair_result: Endured) -> list[str]:
    """Format one pair's result, followed by any manual action that it needed."""
    how = "by itself" if pair_result.by_itself else "a person was needed"
    outage = "-" if pair_result.outage_s is None else f"{pair_result.outage_s:.1f} s"
    first = f"{'' if pair_result.sound else 'BAD: '}{pair_result.incidents}: {outage}, {how}"
    cause = [f"it takes {pair_result.cause}"] if pair_result.cause else []
    return [first, *(f"    {why}" for why in (*cause, *pair_result.needed[:6], *pair_result.problems))]


def summary(endured: Sequence[Endured]) -> str:
    """Summarize all pairs in one line."""
    alone, bad = (
        sum(pair_result.by_itself for pair_result in endured),
        sum(not pair_result.sound for pair_result in endured),
    )
    helped = sum(pair_result.sound and not pair_result.by_itself for pair_result in endured)
    return f"{len(endured)} pairs: {alone} by itself, {helped} with a person who was told why, {bad} bad"


def format_section(endured: Sequence[Endured]) -> str:
    """Return the result as Markdown sentences. Each pair is counted once."""
    sound = [pair_result for pair_result in endured if pair_result.sound]
    alone = sum(pair_result.by_itself for pair_result in sound)
    return (
        f"Of {len(endured)} pairs, {alone} recovered by themselves, {len(sound) - alone} needed a person "
        f"who was told why, and {len(endured) - len(sound)} failed."
    )

"""Random faults one after the other on a replica at work: nothing that was acknowledged may be lost by any of them."""

import random

from lab.core.text import Say
from lab.core.wait import deliberate_sleep
from lab.plan.limits import Limits
from lab.provision.hospital import SiteReplica
from lab.rehearsal.hospital import Hospital
from lab.rehearsal.run.context import RunContext
from lab.rehearsal.run.health import SETTLING_SECONDS
from lab.rehearsal.run.scenario import Scenario
from lab.rehearsal.run.targets import FaultAndTarget, Target
from lab.rehearsal.runner import RunResult, rehearse
from lab.rehearsal.systems.copies.audit import get_copy_audit
from lab.rehearsal.systems.copies.mirror import compare_disks
from lab.replica.docker.array import scrub_and_repair_disks
from lab.results.checkers.checker import SOAK
from lab.results.details import ScrubDetail
from lab.results.timeline import EntryKind, Kind
from lab.results.verdict import Verdict
from tests.bench.figures import markdown_table

PROCEDURE = "3.1.1-array"
FAULTS = (
    *(FaultAndTarget(fault, Target.DISK) for fault in ("power-loss", "freeze", "slow-disk", "corrupt-disk")),
    *(FaultAndTarget(fault, Target.MIRROR) for fault in ("power-loss", "freeze", "slow-disk", "corrupt-disk")),
    *(FaultAndTarget(fault, Target.OWNER) for fault in ("power-loss", "freeze", "restart")),
    FaultAndTarget("power-loss", Target.OTHER_CONTROLLER),
    FaultAndTarget("power-loss", Target.CONTROLLERS),
    FaultAndTarget("power-loss", Target.ARRAY),
    FaultAndTarget("cut-fabric1", Target.SWITCH),
    FaultAndTarget("cut-fabric2", Target.PATH),
    *(
        FaultAndTarget(f, Target.ACTIVE)
        for f in ("power-loss", "freeze", "kill-database", "hang-database", "cut-all-networks")
    ),
    FaultAndTarget("power-loss", Target.PASSIVE),
    FaultAndTarget("switchover", Target.ACTIVE),
)
NODES = (Target.ACTIVE, Target.PASSIVE)
HOLD_SECONDS = 2.0  # that a fault lasts before it is healed
OUTAGE_SECONDS = 60.0
FIGURE_TITLES = {
    "outage_s": "longest outage, s",
    "outage_limit_s": "limit, s",
    "lost": "lost",
    "operations": "operations",
    "lasted_s": "duration, s",
    "cpu_pressure": "CPU pressure",
    "cpu_slowness": "slowness",
}


def drawn(faults: int, seed: int) -> list[FaultAndTarget]:
    """Choose random faults, determined by the seed."""
    chance = random.Random(seed)
    return [chance.choice(FAULTS) for _ in range(faults)]


def soak(lab: SiteReplica, faults: int, seed: int, say: Say) -> RunResult:
    """Run and judge the soak test."""
    limits = lab.site.limits_with_site_overrides(Limits(rto_s=OUTAGE_SECONDS))
    scenario = Scenario(PROCEDURE, f"{faults} random faults, seed {seed}", limits=limits, seed=seed, purpose=SOAK)
    return rehearse(
        Hospital(lab), scenario, lambda hospital: one_after_the_other(hospital.context, drawn(faults, seed)), say
    )


def one_after_the_other(context: RunContext, injections: list[FaultAndTarget]) -> None:
    """Inject each fault under load, heal it, and wait until the replica is healthy."""
    record, topology = context.record, context.replica.topology
    for number, injection in enumerate(injections, 1):
        record.say(f"fault {number} of {len(injections)}")
        context.faults.inject(*injection)
        deliberate_sleep(SETTLING_SECONDS if injection.target in NODES else HOLD_SECONDS)
        context.faults.heal()
        context.health.wait_between()
        if injection.fault == "corrupt-disk":
            begin = record.now()
            scrub = ScrubDetail.from_json(scrub_and_repair_disks(topology))
            record.add_timeline_entry(EntryKind("found", ScrubDetail), begin, scrub, name="rot")
        context.clients.wait_for_service(settle_s=0.0)
    get_copy_audit(context).record_comparison("mirror", "LUN", lambda: compare_disks(context.replica))
    record.add_timeline_entry(
        Kind.SCRUB, record.now(), ScrubDetail.from_json(scrub_and_repair_disks(topology)), name="scrub"
    )


def format_section(verdict: Verdict, seed: int) -> str:
    """Return a Markdown table with the verdict and its main figures. One that was not measured is a dash."""
    values = (verdict.figures.get(name) for name in FIGURE_TITLES)
    row = [str(seed), verdict.verdict, *("-" if value is None else str(value) for value in values)]
    repair = "\n\nAn outage ended only when the fault was healed." if verdict.figures.get("waited_for_repair") else ""
    return markdown_table(["seed", "verdict", *FIGURE_TITLES.values()], [row]) + repair

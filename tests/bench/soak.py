"""Random faults one after the other on a replica at work: nothing that was acknowledged may be lost by any of them."""

from __future__ import annotations

import random

from lab.core.text import Say
from lab.core.wait import pace
from lab.plan.limits import Limits
from lab.rehearsal.context import Stage
from lab.rehearsal.copies.mirror import compare_disks
from lab.rehearsal.runner import Rehearsed, rehearse
from lab.rehearsal.scenario import Scenario
from lab.rehearsal.steady_state import SETTLING_SECONDS
from lab.rehearsal.targets import Strike, Target
from lab.replica.docker.array import scrub
from lab.replica.provision import Lab
from lab.results.checkers.checker import SOAK

PROCEDURE = "3.1.1-array"
FAULTS = (
    *(Strike(fault, Target.DISK) for fault in ("power-loss", "freeze", "slow-disk", "corrupt-disk")),
    *(Strike(fault, Target.MIRROR) for fault in ("power-loss", "freeze", "slow-disk", "corrupt-disk")),
    *(Strike(fault, Target.OWNER) for fault in ("power-loss", "freeze", "restart")),
    Strike("power-loss", Target.STANDBY),
    Strike("power-loss", Target.CONTROLLERS),
    Strike("power-loss", Target.ARRAY),
    Strike("cut-fabric1", Target.SWITCH),
    Strike("cut-fabric2", Target.PATH),
    *(Strike(f, Target.ACTIVE) for f in ("power-loss", "freeze", "kill-database", "hang-database", "cut-all-networks")),
    Strike("power-loss", Target.PASSIVE),
    Strike("switchover", Target.ACTIVE),
)
NODES = (Target.ACTIVE, Target.PASSIVE)
HOLD_SECONDS = 2.0  # that a fault lasts before it is healed
OUTAGE_SECONDS = 60.0


def drawn(faults: int, seed: int) -> list[Strike]:
    """Choose random faults, determined by the seed."""
    chance = random.Random(seed)
    return [chance.choice(FAULTS) for _ in range(faults)]


def soak(lab: Lab, faults: int, seed: int, say: Say) -> Rehearsed:
    """Run and judge the soak test."""
    limits = lab.hospital.site.limits_for(Limits(rto_s=OUTAGE_SECONDS))
    scenario = Scenario(PROCEDURE, f"{faults} random faults, seed {seed}", limits=limits, seed=seed, purpose=SOAK)
    return rehearse(lab, scenario, lambda hospital: one_after_the_other(hospital.stage, drawn(faults, seed)), say)


def one_after_the_other(stage: Stage, strikes: list[Strike]) -> None:
    """Inject each fault under load, heal it, and wait until the replica is healthy."""
    record, topology = stage.record, stage.lab.topology
    for number, strike in enumerate(strikes, 1):
        record.say(f"fault {number} of {len(strikes)}")
        stage.strike(*strike)
        pace(SETTLING_SECONDS if strike.target in NODES else HOLD_SECONDS)
        stage.repair()
        stage.steady("between")
        if strike.fault == "corrupt-disk":
            record.mark("found", record.now(), name="rot", **scrub(topology))
        stage.await_service(settle=0.0)
    stage.copies.note("mirror", "LUN", lambda: compare_disks(stage.lab))
    record.mark("scrub", record.now(), name="scrub", **scrub(topology))

"""Evaluation of incident pairs by `lab bench incidents`."""

import pytest

from lab.rehearsal.run.targets import FaultAndTarget, Target
from lab.results.verdict import Finding, Outcome, Verdict
from tests.bench.incidents import Endured, drawn, problems, shrunk

POWER, FREEZE = FaultAndTarget("power-loss", Target.ACTIVE), FaultAndTarget("freeze", Target.ACTIVE)
STOPPED, CUT = FaultAndTarget("cluster-stopped", Target.PASSIVE), FaultAndTarget("cut-all-networks", Target.ACTIVE)


@pytest.mark.parametrize(
    ("checker", "strikes", "bad"),
    [
        ("outage", (POWER, POWER), False),
        ("lost-operations", (POWER, FREEZE), True),
        ("one-node-open", (POWER, FREEZE), True),
        ("storage-lock", (POWER, POWER), True),
        ("storage-lock", (POWER, FREEZE), False),
        ("storage-lock", (STOPPED, POWER), True),
        ("storage-lock", (POWER, CUT), True),
        ("storage-lock", (STOPPED, CUT), False),
        ("one-node-open", (STOPPED, CUT), True),
    ],
)
def test_only_expected_effects_of_two_incidents_are_excused(
    checker: str, strikes: tuple[FaultAndTarget, ...], bad: bool
) -> None:
    finding = Finding(checker, Outcome.FAIL, "it did")
    verdict = Verdict("p", "t", "active", "standin", Outcome.FAIL, (finding,), {}, {})
    assert problems(verdict, strikes) == ([f"{checker}: it did"] if bad else [])


@pytest.mark.parametrize(
    ("by_itself", "needed", "wrong", "sound"),
    [
        (True, (), (), True),
        (False, ("no fencing",), (), True),
        (False, (), (), False),
        (True, (), ("lost",), False),
    ],
)
def test_an_unexplained_lasting_outage_fails(
    by_itself: bool, needed: tuple[str, ...], wrong: tuple[str, ...], sound: bool
) -> None:
    assert Endured("a then b", 1.0, by_itself, needed, wrong, "").sound is sound


@pytest.mark.parametrize(
    ("stays_away", "cause"),
    [
        (lambda injections, delay: False, ""),
        (lambda injections, delay: POWER in injections, "power-loss on active alone"),
        (lambda injections, delay: len(injections) == 2, "both, even 30 s apart"),
        (lambda injections, delay: len(injections) == 2 and delay < 5, "both within seconds"),
    ],
)
def test_a_failing_incident_pair_is_shrunk(stays_away, cause: str) -> None:
    def trial(injections: tuple[FaultAndTarget, ...], delay: float) -> Endured:
        return Endured("", 1.0, not stays_away(injections, delay), ("why",), (), "")

    assert shrunk((STOPPED, POWER), trial((STOPPED, POWER), 1.0), trial) == cause


def test_a_seed_draws_the_same_pairs_again() -> None:
    assert drawn(20, 1) == drawn(20, 1) != drawn(20, 2)

"""The runner for live mutants, with one rehearsal each."""

from collections.abc import Iterator, Sequence

from lab.core.text import Say
from lab.provision import replicas
from lab.provision.hospital import SiteReplica
from lab.rehearsal.hospital import Hospital
from lab.rehearsal.run.clients import Session
from lab.rehearsal.runner import rehearse
from lab.results.verdict import Outcome
from tests.mutants.live_mutant import LiveMutant
from tests.mutants.stored_runner import Result


def rehearse_mutants(lab: SiteReplica, mutants: Sequence[LiveMutant], say: Say) -> Iterator[Result]:
    """Yield each mutant's result, and reset the replica after each. Raises LabError."""
    for number, mutant in enumerate(mutants, 1):
        say(f"breakage {number} of {len(mutants)}: {mutant.what}")
        try:
            yield rehearse_mutant(lab, mutant, say)
        finally:
            replicas.reset(lab, say)


def rehearse_mutant(lab: SiteReplica, mutant: LiveMutant, say: Say) -> Result:
    """Damage the replica, rehearse, and call the mutant's `heal`. The caller must reset the replica."""
    scenario = mutant.scenario()

    def body(hospital: Hospital) -> None:
        mutant.prelude(hospital)
        scenario.call_test_function(hospital)

    try:
        mutant.harm(lab)
        run = rehearse(Hospital(lab), scenario, body, say, Session(module=mutant.desks))
    finally:
        mutant.heal(lab)
    red = tuple(finding.checker for finding in run.verdict.findings if finding.verdict is Outcome.FAIL)
    return Result(mutant, run.path, red, bool(set(mutant.checkers) & set(red)))

"""One request more than may finds no answer after the fault."""

from __future__ import annotations

from dataclasses import replace

from lab.results.checkers import no_failures
from lab.results.checkers.windows import windows
from lab.results.history import Phase
from lab.results.run_data import Evidence
from tests.mutants.mutant import Mutant
from tests.mutants.mutations import middle, with_records


def plant(run: Evidence) -> Evidence:
    window, allowed = windows(run)[0], int(no_failures.check(run).figures["failed_attempts"])
    lost = middle([r for r in run.history if r.phase is Phase.OK and window.start < r.time < window.end])
    silence = replace(lost, phase=Phase.INFO, response=None, error="timeout")
    run = replace(run, limits=replace(run.limits, failed_attempts=allowed))
    return with_records(run, (silence if record is lost else record for record in run.history))


MUTANT = Mutant("no-failures", plant)

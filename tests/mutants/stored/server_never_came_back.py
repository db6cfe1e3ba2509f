"""After the fault one application server answers no desk any more."""

from __future__ import annotations

from lab.results.run_data import Evidence
from tests.mutants.mutant import Mutant
from tests.mutants.mutations import answers_lost


def plant(run: Evidence) -> Evidence:
    return answers_lost(run, run.faults[0].time, float("inf"), run.limits.servers[-1])


MUTANT = Mutant("outage", plant)

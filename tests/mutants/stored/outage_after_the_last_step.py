"""Every answer of one server is lost for seconds after the last planned stop."""

from __future__ import annotations

from lab.results.run_data import Evidence
from tests.mutants.mutant import Mutant
from tests.mutants.mutations import answers_lost, last


def plant(run: Evidence) -> Evidence:
    start = last(run.marks("planned_stop")).end
    return answers_lost(run, start, start + run.limits.undisturbed_s + 2, run.limits.servers[0])


MUTANT = Mutant("outage", plant)

"""The desks opened and no patient came."""

from __future__ import annotations

from lab.results.run_data import Evidence
from tests.mutants.mutant import Mutant
from tests.mutants.mutations import with_records


def plant(run: Evidence) -> Evidence:
    return with_records(run, ())


MUTANT = Mutant("workload-ran", plant)

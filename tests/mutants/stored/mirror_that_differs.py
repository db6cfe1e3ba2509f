"""The two copies of the data are not the same."""

from __future__ import annotations

from lab.results.run_data import Evidence
from tests.mutants.mutant import Mutant
from tests.mutants.mutations import changed_mark, last


def plant(run: Evidence) -> Evidence:
    return changed_mark(run, last(run.marks("scrub")), corrected=4096)


MUTANT = Mutant("copies-equal", plant, "3.1.1-array")

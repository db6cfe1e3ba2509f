"""One lettered step failed, and the next one began."""

from __future__ import annotations

from lab.results.run_data import Evidence
from tests.mutants.mutant import Mutant
from tests.mutants.mutations import changed_mark, step


def plant(run: Evidence) -> Evidence:
    return changed_mark(run, step(run), status="failed")


MUTANT = Mutant("steps-in-order", plant)

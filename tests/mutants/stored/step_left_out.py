"""One lettered step was not performed."""

from __future__ import annotations

from lab.results.run_data import Evidence
from tests.mutants.mutant import Mutant
from tests.mutants.mutations import step, without_mark


def plant(run: Evidence) -> Evidence:
    return without_mark(run, step(run, lambda mark: "backup" not in mark.detail))


MUTANT = Mutant("steps-in-order", plant)

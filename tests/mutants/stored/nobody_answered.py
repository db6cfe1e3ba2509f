"""A person's step went on without an answer."""

from __future__ import annotations

from lab.results.run_data import Evidence
from tests.mutants.mutant import Mutant
from tests.mutants.mutations import changed_mark, step


def plant(run: Evidence) -> Evidence:
    return changed_mark(run, step(run, lambda mark: mark.detail.get("human")), answered_by="")


MUTANT = Mutant("steps-in-order", plant)

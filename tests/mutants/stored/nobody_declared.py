"""Cashiers charge on their PCs without a declaration."""

from __future__ import annotations

from lab.results.run_data import Evidence
from tests.mutants.mutant import Mutant
from tests.mutants.mutations import last, without_mark


def plant(run: Evidence) -> Evidence:
    return without_mark(run, last(run.marks("decision")))


MUTANT = Mutant("declared", plant, "3.3.1-desktop")

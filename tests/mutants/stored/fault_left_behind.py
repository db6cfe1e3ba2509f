"""A fault is still there when the rehearsal ends."""

from __future__ import annotations

from lab.results.run_data import Evidence
from tests.mutants.mutant import Mutant
from tests.mutants.mutations import changed_mark, last


def plant(run: Evidence) -> Evidence:
    return changed_mark(run, last(run.marks("sweep")), left=["cut-lan on dbserver-a"])


MUTANT = Mutant("forgotten-faults", plant)

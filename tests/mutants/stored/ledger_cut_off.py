"""The last 40 % of the ledger are missing, and it looks whole."""

from __future__ import annotations

from lab.results.run_data import Evidence
from tests.mutants.mutant import Mutant
from tests.mutants.mutations import with_records


def plant(run: Evidence) -> Evidence:
    return with_records(run, run.history[: len(run.history) * 6 // 10])


MUTANT = Mutant("whole-ledger", plant)

"""The ledger lacks its last record, which the desks say they wrote."""

from __future__ import annotations

from dataclasses import replace

from lab.results.run_data import Evidence
from lab.results.verdict import Outcome
from tests.mutants.mutant import Mutant, NothingToBreak


def plant(run: Evidence) -> Evidence:
    if run.written is None:
        raise NothingToBreak
    return replace(run, history=run.history[:-1], written=len(run.history))


MUTANT = Mutant("whole-ledger", plant, says=Outcome.UNKNOWN)

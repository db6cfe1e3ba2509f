"""On the emergency system patients are called in another order than by the time on their slips."""

from __future__ import annotations

from lab.results.run_data import Evidence
from tests.mutants.mutant import Mutant
from tests.mutants.mutations import changed_row, record_of


def plant(run: Evidence) -> Evidence:
    queue = record_of(run, "emergency", "queue")
    slips, calls = zip(*queue["called"], strict=True)
    return changed_row(run, "emergency", queue, called=[list(pair) for pair in zip(slips[::-1], calls, strict=True)])


MUTANT = Mutant("emergency-day", plant, "3.2.1-emergency-server")

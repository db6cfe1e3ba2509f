"""A night failed without an alert."""

from __future__ import annotations

from lab.results.run_data import Evidence
from tests.mutants.mutant import Mutant
from tests.mutants.mutations import changed_mark, last


def plant(run: Evidence) -> Evidence:
    bad = last(mark for mark in run.marks("night") if mark.detail["failed"])
    return changed_mark(run, bad, alarm=None, concerns=[], notice="")


MUTANT = Mutant("nightly-copy", plant, "3.2.1-nightly-copy")

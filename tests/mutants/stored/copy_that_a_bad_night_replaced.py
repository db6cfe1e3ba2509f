"""A night failed, and left another copy in use than before it."""

from __future__ import annotations

from lab.results.run_data import Evidence
from tests.mutants.mutant import Mutant
from tests.mutants.mutations import changed_mark, last


def plant(run: Evidence) -> Evidence:
    bad = last(mark for mark in run.marks("night") if mark.detail["failed"])
    return changed_mark(run, bad, after="COPY9 of nobody knows when")


MUTANT = Mutant("nightly-copy", plant, "3.2.1-nightly-copy")

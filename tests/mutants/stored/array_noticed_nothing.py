"""A part of the disk array failed, and it says that all is well."""

from __future__ import annotations

from lab.results.run_data import Evidence
from tests.mutants.mutant import Mutant
from tests.mutants.mutations import changed_mark, last


def plant(run: Evidence) -> Evidence:
    return changed_mark(run, last(mark for mark in run.marks("array") if mark.name == "failed"), concerns=[])


MUTANT = Mutant("array-redundancy", plant, "3.1.1-array")

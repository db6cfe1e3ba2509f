"""The disk array ends with one disk in sync."""

from __future__ import annotations

from lab.results.run_data import Evidence
from tests.mutants.mutant import Mutant
from tests.mutants.mutations import changed_mark, last


def plant(run: Evidence) -> Evidence:
    after = last(mark for mark in run.marks("array") if mark.name == "after")
    first, *others = after.detail["disks"]
    return changed_mark(run, after, disks=[*others, {**first, "state": "failed"}])


MUTANT = Mutant("array-redundancy", plant, "3.1.1-array")

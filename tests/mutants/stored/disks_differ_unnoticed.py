"""The array's disks differ, and its own scrub reports nothing."""

from __future__ import annotations

from lab.results.run_data import Evidence
from tests.mutants.copies import with_difference
from tests.mutants.mutant import Mutant


def plant(run: Evidence) -> Evidence:
    return with_difference(run, "mirror", part="array-disk-2", problem="blocks", count=1)


MUTANT = Mutant("copy-contents", plant, "3.1.1-array")

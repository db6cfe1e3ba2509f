"""The nightly copy has other values than the main database, and reports success."""

from __future__ import annotations

from lab.results.run_data import Evidence
from tests.mutants.copies import with_difference
from tests.mutants.mutant import Mutant


def plant(run: Evidence) -> Evidence:
    return with_difference(run, "night", part="people", problem="changed", count=5069, columns=["name"])


MUTANT = Mutant("copy-contents", plant, "3.2.1-nightly-copy")

"""A night brought yesterday's dump under today's name."""

from __future__ import annotations

from datetime import datetime, timedelta

from lab.results.run_data import Evidence
from tests.mutants.mutant import Mutant
from tests.mutants.mutations import changed_mark, last


def plant(run: Evidence) -> Evidence:
    good = last(mark for mark in run.marks("night") if not mark.detail["failed"] and mark.detail["copy"].get("newest"))
    copy = good.detail["copy"]
    yesterday = datetime.fromisoformat(copy["newest"]) - timedelta(days=1)
    return changed_mark(run, good, copy={**copy, "newest": str(yesterday)})


MUTANT = Mutant("nightly-copy", plant, "3.2.1-nightly-copy")

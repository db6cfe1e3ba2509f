"""The application servers were stopped on purpose, for too long."""

from __future__ import annotations

from dataclasses import replace

from lab.results.run_data import Evidence
from tests.mutants.mutant import Mutant
from tests.mutants.mutations import with_marks


def plant(run: Evidence) -> Evidence:
    seconds = run.limits.planned_stop_s + 1
    return with_marks(run, "planned_stop", lambda mark: replace(mark, until=mark.time + seconds))


MUTANT = Mutant("outage", plant)

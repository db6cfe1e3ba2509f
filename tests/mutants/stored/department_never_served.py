"""In an exercise, one department serves no patient after the fault."""

from __future__ import annotations

from dataclasses import replace

from lab.results.run_data import Evidence
from tests.mutants.mutant import Mutant


def plant(run: Evidence) -> Evidence:
    idle = ("served", run.run["exercise"]["departments"][-1])
    return replace(run, timeline=tuple(one for one in run.timeline if (one.kind, one.detail.get("department")) != idle))


MUTANT = Mutant("departments-served", plant, "3.2.1-emergency-server", exercise=True)

"""In an exercise, a paper form is written, and never entered."""

from __future__ import annotations

from dataclasses import replace

from lab.results.run_data import Evidence, Mark
from tests.mutants.mutant import Mutant


def plant(run: Evidence) -> Evidence:
    return replace(run, timeline=(*run.timeline, Mark(run.end, "written", "cashier-1", detail={"form": "H03000999"})))


MUTANT = Mutant("forms-entered", plant, "3.2.1-emergency-server", exercise=True)

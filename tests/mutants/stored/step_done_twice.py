"""One lettered step was also done before all the others."""

from __future__ import annotations

from dataclasses import replace

from lab.results.run_data import Evidence
from tests.mutants.mutant import Mutant
from tests.mutants.mutations import (
    step,
)


def plant(run: Evidence) -> Evidence:
    return replace(run, timeline=(replace(step(run), time=0.0, until=0.1), *run.timeline))


MUTANT = Mutant("steps-in-order", plant)

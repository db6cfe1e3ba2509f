"""Half of the patients are gone."""

from __future__ import annotations

from lab.results.run_data import Evidence
from tests.mutants.mutant import Mutant
from tests.mutants.mutations import (
    data,
    with_data,
)


def plant(run: Evidence) -> Evidence:
    return with_data(run, "patients", data(run, "patients")[::2])


MUTANT = Mutant("right-data", plant)

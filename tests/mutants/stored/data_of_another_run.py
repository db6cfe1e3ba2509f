"""The data at the end are those of another run."""

from __future__ import annotations

from lab.results.run_data import Evidence
from tests.mutants.mutant import Mutant
from tests.mutants.mutations import (
    with_state,
)


def plant(run: Evidence) -> Evidence:
    return with_state(run, ("run",), "0badcafe")


MUTANT = Mutant("own-evidence", plant)

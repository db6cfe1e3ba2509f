"""A table of a site has lost rows, and none of its operations deletes any."""

from __future__ import annotations

from lab.results.run_data import Evidence
from tests.mutants.mutant import Mutant
from tests.mutants.mutations import (
    last,
    with_state,
)


def plant(run: Evidence) -> Evidence:
    table = last(name for name, one in run.states["tables"].items() if "gone" not in one["explain"])
    return with_state(run, ("tables", table, "gone"), 7)


MUTANT = Mutant("data-kept", plant, site=True)

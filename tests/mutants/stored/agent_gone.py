"""The repaired server lacks the database's resource agent: it is up, and could not take over."""

from __future__ import annotations

from lab.results.run_data import Evidence
from tests.mutants.mutant import Mutant
from tests.mutants.mutations import (
    with_state,
)


def plant(run: Evidence) -> Evidence:
    return with_state(run, ("servers", "after", "dbserver-a", "/usr/lib/ocf/resource.d/lab/database"), "deleted")


MUTANT = Mutant("as-before", plant)

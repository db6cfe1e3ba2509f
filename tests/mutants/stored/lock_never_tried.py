"""The run never tried whether the storage can be taken from the open node."""

from __future__ import annotations

from dataclasses import replace

from lab.results.run_data import Evidence
from lab.results.verdict import Outcome
from tests.mutants.mutant import Mutant
from tests.mutants.mutations import with_samples


def plant(run: Evidence) -> Evidence:
    return with_samples(run, lambda sample: replace(sample, lock_refused=None))


MUTANT = Mutant("storage-lock", plant, says=Outcome.UNKNOWN)

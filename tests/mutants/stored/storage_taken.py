"""The other node got the storage of the open database."""

from __future__ import annotations

from dataclasses import replace

from lab.results.run_data import Evidence
from tests.mutants.mutant import Mutant
from tests.mutants.mutations import middle, with_samples


def plant(run: Evidence) -> Evidence:
    tried = middle([sample for sample in run.samples if sample.lock_refused])
    return with_samples(run, lambda sample: replace(sample, lock_refused=False) if sample is tried else sample)


MUTANT = Mutant("storage-lock", plant)

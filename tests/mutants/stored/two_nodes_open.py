"""Both nodes have the database open, for one look."""

from __future__ import annotations

from dataclasses import replace

from lab.results.run_data import Evidence
from tests.mutants.mutant import Mutant
from tests.mutants.mutations import middle, with_samples


def plant(run: Evidence) -> Evidence:
    seen = middle([sample for sample in run.samples if sample.open])
    both = replace(seen, open=("dbserver-a", "dbserver-b"))
    return with_samples(run, lambda sample: both if sample is seen else sample)


MUTANT = Mutant("one-node-open", plant)

"""The sampler never saw which node has the database open."""

from __future__ import annotations

from dataclasses import replace

from lab.results.run_data import Evidence
from lab.results.verdict import Outcome
from tests.mutants.mutant import Mutant
from tests.mutants.mutations import with_samples


def plant(run: Evidence) -> Evidence:
    return with_samples(run, lambda sample: replace(sample, open=()))


MUTANT = Mutant("one-node-open", plant, says=Outcome.UNKNOWN)

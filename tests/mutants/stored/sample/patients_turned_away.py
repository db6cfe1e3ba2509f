"""Every second registration is refused: there is said to be no such patient."""

from __future__ import annotations

from dataclasses import replace

from lab.results.history import Phase, acknowledged
from lab.results.run_data import Evidence
from tests.mutants.mutant import Mutant
from tests.mutants.mutations import (
    with_records,
)


def plant(run: Evidence) -> Evidence:
    keys = {record.key for record in [one for one in acknowledged(run.history) if one.operation == "register"][::2]}
    refusals = (
        replace(one, phase=Phase.FAIL, response=None, error="404 not_found") if one.phase is Phase.OK else one
        for one in run.history
        if one.key in keys
    )
    return with_records(run, (*run.history, *(replace(one, key=f"{one.key}-2") for one in refusals)))


MUTANT = Mutant("patients-served", plant)

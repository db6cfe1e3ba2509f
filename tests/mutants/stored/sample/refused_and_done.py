"""A nurse was told that a triage was not done, and it is stored."""

from __future__ import annotations

from dataclasses import replace

from lab.results.history import Phase
from lab.results.run_data import Evidence
from tests.mutants.mutant import Mutant
from tests.mutants.mutations import told_row, with_records


def plant(run: Evidence) -> Evidence:
    key = told_row(run, "triages")["op_key"]
    sent = [record for record in run.history if record.key == key and record.phase is Phase.INVOKE]
    # Every attempt is refused: after one whose outcome nobody learned, the row may well be there.
    refused = [replace(record, phase=Phase.FAIL, error="503 rolled back") for record in sent]
    return with_records(run, [*(record for record in run.history if record.key != key), *sent, *refused])


MUTANT = Mutant("refused-stayed-out", plant)

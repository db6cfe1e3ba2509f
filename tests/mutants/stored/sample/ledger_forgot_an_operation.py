"""One operation of this run is in the database and not in the ledger."""

from __future__ import annotations

from lab.results.run_data import Evidence
from tests.mutants.mutant import Mutant
from tests.mutants.mutations import told_row, with_records


def plant(run: Evidence) -> Evidence:
    forgotten = told_row(run, "triages")["op_key"]
    return with_records(run, (record for record in run.history if record.key != forgotten))


MUTANT = Mutant("whole-ledger", plant)

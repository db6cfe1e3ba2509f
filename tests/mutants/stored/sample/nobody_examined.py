"""The laboratory never reported a result, and no doctor missed it."""

from __future__ import annotations

from lab.results.run_data import Evidence
from tests.mutants.mutant import Mutant
from tests.mutants.mutations import with_records, with_rows


def plant(run: Evidence) -> Evidence:
    gone = {record.key for record in run.history if record.operation == "report_exam"}
    for table in ("exam_results", "operations"):
        run = with_rows(run, table, (row for row in run.rows(table) if row["op_key"] not in gone))
    return with_records(run, (record for record in run.history if record.key not in gone))


MUTANT = Mutant("workload-ran", plant)

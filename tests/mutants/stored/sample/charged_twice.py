"""A prescription is on two invoices."""

from __future__ import annotations

from lab.results.run_data import Evidence
from tests.mutants.mutant import Mutant
from tests.mutants.mutations import data, last, told_data, with_data


def plant(run: Evidence) -> Evidence:
    row = told_data(run, "charges", lambda row: row["prescription_id"])
    other = last(one for one in data(run, "invoices") if one["id"] != row["invoice_id"])
    again = {**row, "id": row["id"] + 1_000_000, "op_key": "again", "invoice_id": other["id"]}
    return with_data(run, "charges", (*data(run, "charges"), again))


MUTANT = Mutant("right-data", plant)

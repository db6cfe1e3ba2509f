"""Insured patients paid the full price, as with a copy that lacks the insurance data."""

from __future__ import annotations

from lab.results.run_data import Evidence
from tests.mutants.mutant import Mutant
from tests.mutants.mutations import (
    changed_data,
    told_data,
)


def plant(run: Evidence) -> Evidence:
    uninsured = told_data(run, "invoices", lambda row: row["insurance_share"] != "0.00")
    return changed_data(run, "invoices", uninsured, insurance_share="0.00", patient_share=uninsured["total"])


MUTANT = Mutant("right-data", plant)

"""Every price is halved."""

from __future__ import annotations

from decimal import Decimal

from lab.results.run_data import Evidence
from tests.mutants.mutant import Mutant
from tests.mutants.mutations import (
    data,
    with_data,
)


def plant(run: Evidence) -> Evidence:
    return with_data(
        run, "price_list", ({**row, "price": f"{Decimal(row['price']) / 2:.2f}"} for row in data(run, "price_list"))
    )


MUTANT = Mutant("right-data", plant)

"""The desks are not told the address of the application server that is left."""

from __future__ import annotations

from lab.rehearsal.hospital import Hospital
from tests.mutants.live_mutant import LiveMutant
from tests.mutants.replica import app_server


def tell_nobody(hospital: Hospital) -> None:
    hospital.stage.desks.tell = lambda notice: None  # type: ignore[method-assign]


MUTANT = LiveMutant(("desks-moved",), lambda: app_server("power-loss"), prelude=tell_nobody)

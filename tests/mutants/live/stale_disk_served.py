"""The disk that has everything dies before the node does, and the other one is behind."""

from __future__ import annotations

from lab.rehearsal.hospital import Hospital
from lab.replica.faults import registry
from tests.mutants.live_mutant import LiveMutant
from tests.mutants.replica import hopeless, without_mirroring


def serve_the_stale_disk(hospital: Hospital) -> None:
    registry.inject(hospital.lab, "power-loss", hospital.lab.topology.group("disks")[0].name)


MUTANT = LiveMutant(("lost-operations",), hopeless, without_mirroring, prelude=serve_the_stale_disk)

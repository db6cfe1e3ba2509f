"""The disk array writes one disk only, and its own scrub reports no difference."""

from __future__ import annotations

from lab.replica.provision import Lab
from tests.mutants.live_mutant import LiveMutant
from tests.mutants.replica import array_part, without_mirroring


def harm(lab: Lab) -> None:
    for host in lab.topology.group("controllers"):
        lab.exec(
            host.name,
            ["sed", "-i", "s/elif crc != reference_crc:/elif False:/", "/opt/array/lab/services/array/maintenance.py"],
        )
    without_mirroring(lab)


MUTANT = LiveMutant(("copy-contents",), lambda: array_part("cut-fabric2", "storage-path"), harm)

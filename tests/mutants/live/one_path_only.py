"""The database server knows one of its four paths to the disk array."""

from __future__ import annotations

from lab.core.wait import wait_until
from lab.replica.docker.array import console_status
from lab.replica.faults import registry
from lab.replica.provision import Lab
from tests.mutants.live_mutant import LiveMutant
from tests.mutants.replica import array_part, passive

KEEP_ONE_PATH = """
import json
with open("/etc/array/host.json") as file:
    settings = json.load(file)
with open("/etc/array/host.json", "w") as file:
    json.dump({**settings, "paths": settings["paths"][:1]}, file)
"""


def forget_three_paths(lab: Lab) -> None:
    server = passive(lab)
    lab.exec(server, ["python3", "-c", KEEP_ONE_PATH])
    registry.inject(lab, "switchover", lab.active() or "")
    wait_until(lambda: console_status(lab.topology).reserved_by == server, 60, "the database to move")


MUTANT = LiveMutant(("array-redundancy",), lambda: array_part("cut-fabric1", "storage-switch"), forget_three_paths)

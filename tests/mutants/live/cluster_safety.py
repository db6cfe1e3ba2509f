"""Defects in the running replica for the checkers under "cluster safety"."""

from lab.core.wait import wait_until
from lab.provision.hospital import SiteReplica
from lab.replica.docker.array import read_controller_status
from lab.replica.faults import registry
from tests.mutants.live_mutant import LiveMutant
from tests.mutants.replica import array_part, before_the_fault, passive, unrecoverable_node_failure, without_fencing

NO_FENCING = LiveMutant(
    ("one-node-open",),
    lambda: unrecoverable_node_failure("freeze"),
    prelude=before_the_fault(without_fencing),
    what="A node that hangs is not switched off when the other one takes over.",
)


CONTROLLER = "/opt/array/lab/services/array/controller.py"


def let_everybody_write(lab: SiteReplica) -> None:
    without_fencing(lab)
    for host in lab.topology.group("controllers"):
        lab.exec(host.name, ["sed", "-i", "s/!= mirror.state.reserved_by:/is None:/", CONTROLLER])
        lab.exec(host.name, ["sed", "-i", 's/if holder not in ("", initiator):/if False:/', CONTROLLER])
        lab.exec(host.name, ["systemctl", "restart", "disk-array"])


NO_FENCING_AND_NO_RESERVATION = LiveMutant(
    ("one-node-open", "storage-lock"),
    lambda: unrecoverable_node_failure("freeze"),
    prelude=before_the_fault(let_everybody_write),
    what="A node that hangs is not switched off, and the disk array lets both nodes write.",
)


KEEP_ONE_PATH = """
import json
with open("/etc/array/host.json") as file:
    settings = json.load(file)
with open("/etc/array/host.json", "w") as file:
    json.dump({**settings, "paths": settings["paths"][:1]}, file)
"""


def forget_three_paths(lab: SiteReplica) -> None:
    server = passive(lab)
    lab.exec(server, ["python3", "-c", KEEP_ONE_PATH])
    registry.inject(lab, "switchover", lab.find_active_node() or "")
    wait_until(lambda: read_controller_status(lab.topology).reserved_by == server, 60, "the database to move")


ONE_PATH_ONLY = LiveMutant(
    ("array-redundancy",),
    lambda: array_part("cut-fabric1", "storage-switch"),
    prelude=before_the_fault(forget_three_paths),
    what="The database server knows one of its four paths to the disk array.",
)

"""The disk array's console: controllers, disks, and each server's paths."""

import asyncio
import json
from collections.abc import Collection
from dataclasses import asdict, dataclass, replace
from typing import Any

from lab.core.errors import LabError, StepFailed
from lab.core.problems import Code, Problem
from lab.core.terms import translate_status_word
from lab.core.text import _
from lab.core.topology import Topology
from lab.replica.docker.execution import run_in_container
from lab.services.array.console import controller_statuses, send_to_owning_controller
from lab.services.array.settings import PORT
from lab.services.array.wire import Address, ArrayError

HEALTHY = "healthy"
REBUILDING = "rebuilding"
FAILED = "failed"
PATHS = "/run/array/paths.json"
PATH_NAME = _("{} over {}")  # a controller and a switch


@dataclass(frozen=True)
class ArrayDisk:
    """The state of one disk in the disk array.

    Attributes:
        rebuilt: The percentage of a running mirror rebuild that is complete.
        left_s: The number of seconds until that rebuild ends.
    """

    slot: int
    serial: str
    state: str
    rebuilt: float | None
    left_s: float | None
    why: str


@dataclass(frozen=True)
class ArrayStatus:
    """The state of the disk array.

    Attributes:
        health: One of healthy, degraded, rebuilding or failed. It is failed if no controller is active.
        controllers: The role of each controller: owner (active), standby, or silent (not responding).
        reserved_by: The server that has reserved the LUN.
        paths: The state of each storage path, by server name and then by path name.
        unequal: The number of disk regions that the mirror still has to synchronise.
        corrected: The number of bytes that were read from the mirror disk because of a wrong checksum.
        epoch: The number of times that a controller has taken over the disks.
    """

    health: str
    controllers: dict[str, str]
    disks: tuple[ArrayDisk, ...] = ()
    reserved_by: str = ""
    paths: dict[str, dict[str, str]] | None = None
    unequal: int = 0
    corrected: int = 0
    epoch: int = 0

    @property
    def owning_controller(self) -> str:
        """The name of the active storage controller, or an empty string if no controller is active."""
        return next((name for name, role in self.controllers.items() if role == "owner"), "")

    @property
    def problems(self) -> list[Problem]:
        """The disk array's current problems, such as failed controllers, disks or storage paths."""
        controller = self.owning_controller or min(self.controllers)
        problems = [
            Code.ARRAY_CONTROLLER(name, host=name) for name, role in self.controllers.items() if role == "silent"
        ]
        for disk in self.disks:
            if disk.state != "in sync":
                state = translate_status_word(disk.state) + (f": {disk.why}" if disk.why else "")
                problems.append(Code.ARRAY_DISK(disk.slot + 1, state, host=f"array-disk-{disk.slot + 1}"))
        problems += [] if self.disks else [Code.ARRAY_DOWN(host=controller)]
        problems += [Code.ARRAY_RESYNC(self.unequal, host=controller)] if self.unequal else []
        for server, paths in (self.paths or {}).items():
            problems += [Code.ARRAY_PATH(path, server, host=server) for path, state in paths.items() if state == FAILED]
        return problems

    @property
    def concerns(self) -> list[str]:
        """One message for each problem of the disk array."""
        return [problem.text for problem in self.problems]

    def as_dict(self) -> dict[str, Any]:
        """Return the status as a JSON-compatible dict."""
        return asdict(self)


def array_status(topology: Topology, running_hosts: Collection[str] | None = None) -> ArrayStatus:
    """Read the state of the array's controllers and of the database servers' storage paths.

    `running_hosts` names the hosts that are powered on. If all controllers are off, they are not contacted,
    because a request to their IP addresses might reach a machine outside the lab.
    """
    status = read_controller_status(topology, running_hosts)
    servers = [host.name for host in topology.group("dbservers") if running_hosts is None or host.name in running_hosts]
    paths = {
        name: paths for name in servers if (paths := _read_lun_path_states(topology, topology.host(name).container))
    }
    return replace(status, paths=paths)


def read_controller_status(topology: Topology, running_hosts: Collection[str] | None = None) -> ArrayStatus:
    """Read the array's state from the controllers only, which is much faster than `array_status`."""
    names = [host.name for host in topology.group("controllers")]
    if running_hosts is not None and not set(names) & set(running_hosts):
        return ArrayStatus(FAILED, dict.fromkeys(names, "silent"))
    answers = asyncio.run(controller_statuses(_list_controller_addresses(topology)))
    controllers = {name: str(answer.get("role", "silent")) for name, answer in zip(names, answers, strict=True)}
    owner = next((answer for answer in answers if answer.get("role") == "owner"), None)
    if owner is None:
        return ArrayStatus(FAILED, controllers)
    keys = ("slot", "serial", "state", "rebuilt", "left_s", "why")
    disks = tuple(ArrayDisk(**{key: disk[key] for key in keys}) for disk in owner["disks"])
    return ArrayStatus(
        owner["health"],
        controllers,
        disks,
        owner["reserved_by"],
        unequal=owner["regions_to_resync"],
        corrected=owner["corrected"],
        epoch=owner["epoch"],
    )


def rebuild_failed_disks(topology: Topology) -> list[int]:
    """Start a mirror rebuild for each failed disk of the array, and return the slot numbers of these disks.

    Raises StepFailed if one of these slots contains no disk.
    """
    slots = [disk.slot for disk in read_controller_status(topology).disks if disk.state == "failed"]
    for slot in slots:
        _send_request_to_array_controller(topology, {"op": "replace", "slot": slot})
    return slots


def scrub_and_repair_disks(topology: Topology) -> dict[str, Any]:
    """Make the disk array read its mirrored disks completely and repair any corrupt blocks.

    Return a dict with the numbers of bytes read and repaired. Raises StepFailed if the request fails.
    """
    return _send_request_to_array_controller(topology, {"op": "scrub"})


def set_rebuild_rate(topology: Topology, bytes_per_s: int) -> None:
    """Limit the rebuild rate (0: no limit) until the next controller failover. Raises StepFailed."""
    _send_request_to_array_controller(topology, {"op": "rebuild-rate", "bytes_per_s": bytes_per_s})


def send_disk_request(topology: Topology, disk_name: str, request: dict[str, Any]) -> dict[str, Any]:
    """Send a request directly to a disk and return its response. Raises StepFailed."""
    return _send_request(
        [(topology.host(disk_name).addresses["backplane"], PORT)], request, _("The disk {}").format(disk_name)
    )


def _send_request_to_array_controller(topology: Topology, request: dict[str, Any]) -> dict[str, Any]:
    return _send_request(_list_controller_addresses(topology), request, _("The disk array"))


def _send_request(addresses: list[Address], request: dict[str, Any], recipient: str) -> dict[str, Any]:
    try:
        return asyncio.run(send_to_owning_controller(addresses, request))
    except ArrayError as error:
        raise StepFailed(_("{} cannot {}").format(recipient, request["op"]), where=str(error)) from None


def _list_controller_addresses(topology: Topology) -> list[Address]:
    return [(host.addresses["backplane"], PORT) for host in topology.group("controllers")]


def _read_lun_path_states(topology: Topology, container: str) -> dict[str, str]:
    """Return the state of each storage path from a server to the shared disk (LUN).

    Each key has the form `<controller name> over <switch name>`. The dict is empty if reading fails.
    """
    by_address = {
        address: PATH_NAME.format(host.name, network)
        for host in topology.group("controllers")
        for network, address in host.addresses.items()
    }
    try:
        report = json.loads(run_in_container(container, ["cat", PATHS], timeout=5, check=False).stdout or "{}")
    except LabError, ValueError:
        return {}
    return {by_address.get(path["address"], path["address"]): path["state"] for path in report.get("paths", [])}

"""Checks of the nodes' paths to the disk array: would the loss of one switch or one controller leave a path?"""

import re
from contextlib import suppress
from dataclasses import dataclass
from itertools import chain

from lab.core.problems import Code
from lab.core.shell import ShellScript
from lab.core.text import _
from lab.health.check import ARRAY, ONE_NODE, PAIR, Check, HealthCheckAborted, Problems, run_part
from lab.health.needed import as_warning
from lab.health.server import HealthCheckTarget
from lab.replica.handle import Replica

SETTINGS = "/etc/array/host.json"
LIST_PATHS = ShellScript(__file__, "fibre_channel_paths.sh")
SYSFS = "/sys"
PORT_GROUP = 5  # a designator's type in the device identification page; see SPC-4, section 7.8.6
WORKING_STATES = ("running", "live")  # of SCSI, and of NVMe
SHOW_PATHS = "multipathd show paths"  # docs/how-to/real-servers.md allows it in sudoers
PATH_STATES = re.compile(r"^\S+ +(\S+) +\d+:\d+ +\S+ +(\S+) +(\S+)", re.MULTILINE)  # the columns dev, dm_st and chk_st


@dataclass
class DiskPath:
    """One path of a multipath disk.

    Attributes:
        device: The kernel's name, such as `sdb`.
        fabric: Empty if it is no Fibre Channel path.
        controller: The array's node name and the target port group.
        is_identified: Whether both could be read, which a failed path may not allow.
    """

    device: str
    fabric: str
    controller: str
    is_identified: bool
    is_working: bool


@Check(PAIR, [ONE_NODE, ARRAY], name="array_paths")
def check_configured_paths_are_redundant(server: HealthCheckTarget, replica: Replica) -> Problems:
    """Check that the paths which this node would open use both fabrics and both controllers."""
    routes = {
        address: (network, host.name)
        for host in replica.topology.group("controllers")
        for network, address in host.addresses.items()
    }
    paths = server.read_json_file(SETTINGS, "lab-array-host").get("paths", ())
    configured = [routes[address] for address in paths if address in routes]
    if len({fabric for fabric, _controller in configured}) <= 1:
        yield Code.PATHS_ON_ONE_FABRIC(SETTINGS)
    if len({controller for _fabric, controller in configured}) <= 1:
        yield Code.PATHS_TO_ONE_CONTROLLER(SETTINGS)


@Check(PAIR, [ARRAY], name="multipath")
def check_fibre_channel_paths_are_redundant(server: HealthCheckTarget) -> Problems:
    """Check that the working Fibre Channel paths of each multipath disk use two fabrics and two controllers."""
    if server.replica:
        return
    disks = _read_disks(server)
    if not any(path.fabric for paths in disks.values() for path in paths):
        yield Code.PATHS_NOT_KNOWN(_("no multipath disk on Fibre Channel was found"))
    if any(disks.values()):
        yield from run_part(_add_multipath_failures(server, disks))
    for disk, paths in disks.items():
        yield from _judge_disk(server, disk, paths)


def _judge_disk(server: HealthCheckTarget, disk: str, paths: list[DiskPath]) -> Problems:
    """Judge one disk. A failed path is an error, unless the others are known to be redundant without it."""
    working = [path for path in paths if path.is_working]
    if not working:
        yield Code.NO_PATH(disk)
        return
    controllers = {path.controller for path in working}
    is_fibre_channel = all(path.fabric for path in working)
    is_on_one_fabric = is_fibre_channel and len({path.fabric for path in working}) == 1
    is_known = is_fibre_channel and len(controllers | _list_other_controllers(server, disk, paths)) > 1
    if is_on_one_fabric:
        yield Code.PATHS_ON_ONE_FABRIC(disk)
    if is_known and len(controllers) == 1:
        yield Code.PATHS_TO_ONE_CONTROLLER(disk)
    if failed := [path.device for path in paths if not path.is_working]:
        problem = Code.PATHS_FAILED(disk, ", ".join(failed))
        yield as_warning(problem) if is_known and len(controllers) > 1 and not is_on_one_fabric else problem
    elif is_fibre_channel and not is_known:  # a symmetric array gives all its ports one name and one group
        yield Code.PATHS_NOT_KNOWN(_("the paths of {} do not tell their controllers apart").format(disk))


def _list_other_controllers(server: HealthCheckTarget, disk: str, paths: list[DiskPath]) -> set[str]:
    """Return the controllers that a disk's failed paths and the other nodes' paths name."""
    seen = list(paths)
    for peer in server.reachable_servers_in_same_group:
        with suppress(HealthCheckAborted):  # that node's own check reports it
            seen += _read_disks(peer).get(disk, ())
    return {path.controller for path in seen if path.fabric and (path.is_working or path.is_identified)}


def _read_disks(server: HealthCheckTarget) -> dict[str, list[DiskPath]]:
    """Return the paths of each multipath disk as the kernel's SCSI layer sees them, by the disk's WWID."""
    disks: dict[str, list[DiskPath]] = {}
    for line in server.ask("sysfs", LIST_PATHS.command(SYSFS)).splitlines():
        disk, *fields = line.split()
        paths = disks.setdefault(disk, [])
        if fields:
            device, state, fabric, array, page = ("" if field == "-" else field for field in fields)
            controller = f"{array} {_find_port_group(bytes.fromhex(page))}"
            paths.append(DiskPath(device, fabric, controller, bool(array and page), state in WORKING_STATES))
    return disks


def _add_multipath_failures(server: HealthCheckTarget, disks: dict[str, list[DiskPath]]) -> Problems:
    """Mark the paths that multipath has failed, whose SCSI state can stay `running`. Report an unclear answer."""
    answer = server.ask("multipathd", SHOW_PATHS, root=True)
    states = {device: (kernel, checker) for device, kernel, checker in PATH_STATES.findall(answer)}
    for path in chain.from_iterable(disks.values()):
        kernel, checker = states.get(path.device, ("", ""))
        if kernel == "failed" or checker in ("faulty", "shaky"):
            path.is_working = False
        elif path.is_working and kernel != "active":
            yield Code.ANSWER_NOT_UNDERSTOOD("multipathd")


def _find_port_group(page: bytes) -> str:
    """Return the target port group in a SCSI device identification page, or "". Each controller usually has one."""
    designators = page[4:]
    while designators[3:]:
        end = 4 + designators[3]
        if designators[1] & 0x0F == PORT_GROUP:
            return designators[4:end].hex()
        designators = designators[end:]
    return ""

"""Checks of the nodes' paths to the disk array: would the loss of one switch or one controller leave a path?"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable

from lab.core.problems import Code
from lab.core.shell import ShellScript
from lab.core.text import _
from lab.replica.handle import Replica
from lab.replica.health.check import ARRAY, ONE_NODE, PAIR, Check, Problems
from lab.replica.health.server import HealthCheckTarget

SETTINGS = "/etc/array/host.json"
LIST_PATHS = ShellScript(__file__, "fibre_channel_paths.sh")
SYSFS = "/sys"
PORT_GROUP = 5  # a designator's type in the device identification page; see SPC-4, section 7.8.6

Route = tuple[str, str]  # a path's fabric and controller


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
    if len(_list_controllers(configured)) <= 1:
        yield Code.PATHS_TO_ONE_CONTROLLER(SETTINGS)


@Check(PAIR, [ARRAY], name="multipath")
def check_fibre_channel_paths_are_redundant(server: HealthCheckTarget) -> Problems:
    """Check that the working Fibre Channel paths of each multipath disk use two fabrics and two controllers."""
    if server.replica:
        return
    if not (disks := _read_routes(server)):
        yield Code.PATHS_NOT_KNOWN(_("no multipath disk on Fibre Channel was found"))
    seen_by_peers = [_read_routes(peer) for peer in server.reachable_servers_in_same_group]
    for disk, routes in disks.items():
        if len({fabric for fabric, _controller in routes}) <= 1:
            yield Code.PATHS_ON_ONE_FABRIC(disk)
        if len(_list_controllers(routes)) > 1:
            continue
        if len(_list_controllers(route for peer in seen_by_peers for route in peer.get(disk, ()))) > 1:
            yield Code.PATHS_TO_ONE_CONTROLLER(disk)
        else:  # a symmetric array gives all its ports one name and one group
            yield Code.PATHS_NOT_KNOWN(_("the paths of {} do not tell their controllers apart").format(disk))


def _list_controllers(routes: Iterable[Route]) -> set[str]:
    return {controller for _fabric, controller in routes}


def _read_routes(server: HealthCheckTarget) -> dict[str, list[Route]]:
    """Return the routes of the working paths, by the disk's WWID."""
    disks = defaultdict[str, list[Route]](list)
    for line in server.ask("sysfs", LIST_PATHS.command(SYSFS)).splitlines():
        disk, state, fabric, array, *page = line.split()
        routes = disks[disk]
        if state == "running":
            routes.append((fabric, f"{array} {_find_port_group(bytes.fromhex(''.join(page)))}"))
    return disks


def _find_port_group(page: bytes) -> str:
    """Return the target port group in a SCSI device identification page, or "". Each controller usually has one."""
    designators = page[4:]
    while designators[3:]:
        end = 4 + designators[3]
        if designators[1] & 0x0F == PORT_GROUP:
            return designators[4:end].hex()
        designators = designators[end:]
    return ""

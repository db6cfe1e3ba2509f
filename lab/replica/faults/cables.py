"""A server's network cables: the machine's end of each veth pair, found by the server's address, never by name."""

import json
import socket
import subprocess
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from lab.core.errors import MachineNotReady
from lab.core.text import _
from lab.replica.faults.processes import PROC, get_container_init_pid
from lab.replica.handle import Replica

DEVICES = Path("/sys/class/net")
IFF_UP = 1  # netdevice(7)


@dataclass(frozen=True)
class VirtualNetworkCable:
    """A server's simulated network cable, which is a Linux veth pair.

    Attributes:
        device: The name of the veth interface on the Docker host.
        plugged: Whether that interface is up.
    """

    address: str
    device: str
    plugged: bool


def list_network_cables(replica: Replica, host: str, networks: tuple[str, ...] = ()) -> list[VirtualNetworkCable]:
    """List the simulated cables (veth pairs) that connect a server to the given networks.

    If `networks` is empty, list all of the server's cables. A server that is powered off has no cables.
    """
    addresses = replica.topology.host(host).addresses
    wanted = {addresses[name] for name in (networks or tuple(addresses)) if name in addresses}
    interfaces = _list_network_interfaces(replica, host)
    ends = _read_veth_devices()
    matching = []
    for link in interfaces:
        link_addresses = {item.get("local") for item in link.get("addr_info", [])} & wanted
        end = ends.get(link.get("link_index", 0))
        if link_addresses and end:
            matching.append(VirtualNetworkCable(link_addresses.pop(), *end))
    return matching


def list_unplugged_networks(replica: Replica, host: str) -> list[str]:
    """List the networks from which a running server is disconnected."""
    if not get_container_init_pid(replica, host):
        return []
    plugged = {cable.address for cable in list_network_cables(replica, host) if cable.plugged}
    return [name for name, address in replica.topology.host(host).addresses.items() if address not in plugged]


def is_any_cable_unplugged() -> bool:
    """Tell whether any veth device on this machine is down; faster than checking each server."""
    return not all(plugged for _name, plugged in _read_veth_devices().values())


def _read_veth_devices() -> dict[int, tuple[str, bool]]:
    """Return the name of each veth device of this machine, and whether it is up, by interface index."""
    devices = {}
    for index, name in socket.if_nameindex():
        if name.startswith("veth"):  # never the machine's own network
            with (
                suppress(OSError),
                open(f"{DEVICES}/{name}/flags", "rb", buffering=0) as flags,
            ):
                devices[index] = name, bool(int(flags.read(), 16) & IFF_UP)
    return devices


def unplug_cable(cable: VirtualNetworkCable) -> None:
    """Unplug the cable."""
    _set_link_state(cable, "down")


def plug_in_cable(cable: VirtualNetworkCable) -> None:
    """Plug the cable in."""
    _set_link_state(cable, "up")


def _list_network_interfaces(replica: Replica, host: str) -> list[dict[str, Any]]:
    """List a server's interfaces with ip(8); empty if it is off or being fenced."""
    pid = get_container_init_pid(replica, host)
    try:
        return _run_ip_command("-j", "-4", "addr", "show", namespace_pid=pid) if pid else []
    except MachineNotReady:
        if (PROC / str(pid) / "ns" / "net").exists():  # a process that is ending loses its networks first
            raise
        return []


def _set_link_state(cable: VirtualNetworkCable, up_or_down: str) -> None:
    """Set a cable's link up or down, unless its server has been powered off."""
    try:
        _run_ip_command("link", "set", cable.device, up_or_down)
    except MachineNotReady:
        if (DEVICES / cable.device).exists():
            raise


def _run_ip_command(*arguments: str, namespace_pid: int = 0) -> list[dict[str, Any]]:
    command = [*(["nsenter", "-t", str(namespace_pid), "-n"] if namespace_pid else []), "ip", *arguments]
    result = subprocess.run(command, capture_output=True, text=True, timeout=10)
    if result.returncode:
        raise MachineNotReady(
            _("The servers' cables cannot be reached"), where=result.stderr.strip(), todo=_("Run the lab as root")
        )
    answer: list[dict[str, Any]] = json.loads(result.stdout or "[]")
    return answer

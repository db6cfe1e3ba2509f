"""A server's network cables: the machine's end of each veth pair, found by the server's address, never by name."""

from __future__ import annotations

import json
import subprocess
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from lab.core.errors import MachineNotReady
from lab.core.text import Text
from lab.replica.faults.fault import Replica
from lab.replica.faults.processes import PROC, first_process

DEVICES = Path("/sys/class/net")


@dataclass(frozen=True)
class Cable:
    """One cable. device: the machine's end of it; plugged: whether that end is up."""

    address: str
    device: str
    plugged: bool


def cables(lab: Replica, host: str, networks: tuple[str, ...] = ()) -> list[Cable]:
    """A server's cables to these networks (to all, if none is named); none if the server is off."""
    addresses = lab.topology.host(host).addresses
    wanted = {addresses[name] for name in (networks or tuple(addresses)) if name in addresses}
    plugs = _plugs(lab, host)
    ends = {link["ifindex"]: link for link in _ip("-j", "link", "show")}
    matching = []
    for link in plugs:
        own = {item.get("local") for item in link.get("addr_info", [])} & wanted
        end = ends.get(link.get("link_index"))
        if own and end is not None and end["ifname"].startswith("veth"):  # never the machine's own network
            matching.append(Cable(own.pop(), end["ifname"], "UP" in end["flags"]))
    return matching


def unplugged(lab: Replica, host: str) -> list[str]:
    """The networks to which a running server should have a plugged cable, but has none."""
    if not first_process(lab, host):
        return []
    plugged = {cable.address for cable in cables(lab, host) if cable.plugged}
    return [name for name, address in lab.topology.host(host).addresses.items() if address not in plugged]


def any_pulled() -> bool:
    """Whether any cable on this machine is out: one quick question in place of several for each server."""
    return any("UP" not in link["flags"] for link in _ip("-j", "link", "show") if link["ifname"].startswith("veth"))


def pull(cable: Cable) -> None:
    """Unplug the cable."""
    _set(cable, "down")


def plug(cable: Cable) -> None:
    """Plug it in again."""
    _set(cable, "up")


def _plugs(lab: Replica, host: str) -> list[dict[str, Any]]:
    """The server's own ends, as ip(8) lists them; none where it is off, or is fenced while we look."""
    pid = first_process(lab, host)
    try:
        return _ip("-j", "-4", "addr", "show", inside=pid) if pid else []
    except MachineNotReady:
        if (PROC / str(pid) / "ns" / "net").exists():  # a process that is ending loses its networks first
            raise
        return []


def _set(cable: Cable, position: str) -> None:
    """If the server has been powered off since, the cable is gone, and there is nothing to do."""
    try:
        _ip("link", "set", cable.device, position)
    except MachineNotReady:
        if (DEVICES / cable.device).exists():
            raise


def _ip(*words: str, inside: int = 0) -> list[dict[str, Any]]:
    command = [*(["nsenter", "-t", str(inside), "-n"] if inside else []), "ip", *words]
    done = subprocess.run(command, capture_output=True, text=True, timeout=10)
    if done.returncode:
        raise MachineNotReady(
            Text("The servers' cables cannot be reached", "无法访问服务器的网络接口"),
            where=done.stderr.strip(),
            todo=Text("Run the lab as root", "请以 root 身份运行"),
        )
    answer: list[dict[str, Any]] = json.loads(done.stdout or "[]")
    return answer

"""The lab's bridge networks, and whether their addresses are free on this machine."""

import ipaddress
import json
import subprocess
from collections.abc import Iterable, Iterator
from dataclasses import dataclass

import docker
from docker.models.networks import Network as DockerNetwork
from docker.types import IPAMConfig, IPAMPool

from lab.core.errors import MachineNotReady
from lab.core.settings import WORKING_FOLDER, LabSettings
from lab.core.text import _
from lab.core.topology import Network, Topology
from lab.replica.docker.labels import NAME, ROOT, docker_labels_for_lab_object
from lab.replica.docker.multicast import allow_multicast


@dataclass(frozen=True)
class UsedSubnet:
    """A subnet in use on this machine, and what uses it."""

    subnet: ipaddress.IPv4Network
    owner: str


def ensure_networks(client: docker.DockerClient, topology: Topology) -> None:
    """Create the lab's Docker networks if they are missing.

    A network with the wrong subnet is disconnected from its containers and created again.
    """
    present = {network.name: network for network in client.networks.list()}
    for wanted in topology.networks.values():
        existing = present.get(wanted.full_name)
        if existing is not None and _list_network_subnets(existing.attrs) == [wanted.subnet]:
            continue
        if existing is not None:
            _remove_network(existing)
        _create_network(client, topology.settings, wanted)
    if topology.settings.servers:
        allow_multicast(str(client.networks.get(topology.networks["lan"].full_name).id))


def _remove_network(network: DockerNetwork) -> None:
    network.reload()
    for container in network.attrs.get("Containers") or {}:
        network.disconnect(container, force=True)
    network.remove()


def _create_network(client: docker.DockerClient, settings: LabSettings, network: Network) -> None:
    client.networks.create(
        network.full_name,
        driver="bridge",
        internal=True,
        ipam=IPAMConfig(pool_configs=[IPAMPool(subnet=network.subnet)]),
        labels=docker_labels_for_lab_object(settings, "network"),
    )


def require_subnet_unused(settings: LabSettings, used_subnets: Iterable[UsedSubnet]) -> None:
    """Raise MachineNotReady if the lab's subnet overlaps one that is in use."""
    wanted = ipaddress.IPv4Network(settings.subnet)
    for other in used_subnets:
        if wanted.overlaps(other.subnet):
            raise MachineNotReady(
                _("Subnet {} is taken").format(settings.subnet),
                where=_("{} of {}").format(other.subnet, other.owner),
                todo=_("Choose another with --subnet"),
            )


def list_subnets_used_outside_lab(client: docker.DockerClient, settings: LabSettings) -> list[UsedSubnet]:
    """List the subnets of this machine's routes and Docker networks, except this lab's."""
    lab_subnets: set[str] = set()
    taken: list[UsedSubnet] = []
    for network in client.networks.list():
        labels = network.attrs.get("Labels") or {}
        subnets = _list_network_subnets(network.attrs)
        if labels.get(NAME) == settings.name and labels.get(ROOT) == str(WORKING_FOLDER):
            lab_subnets.update(subnets)
            continue
        taken += [
            UsedSubnet(ipaddress.IPv4Network(s), _("Docker network {}").format(network.name))
            for s in subnets
            if ":" not in s
        ]
    lab_networks = [ipaddress.IPv4Network(subnet) for subnet in lab_subnets]
    return taken + [
        used for used in _list_routed_subnets() if not any(used.subnet.subnet_of(subnet) for subnet in lab_networks)
    ]


def _list_network_subnets(attrs: dict[str, object]) -> list[str]:
    config = (attrs.get("IPAM") or {}).get("Config") or []  # type: ignore[attr-defined]
    return [item["Subnet"] for item in config if "Subnet" in item]


def _list_routed_subnets() -> Iterator[UsedSubnet]:
    result = subprocess.run(["ip", "-j", "-4", "route", "show", "table", "all"], capture_output=True, text=True)
    for route in json.loads(result.stdout or "[]"):
        if route.get("dst") in (None, "default") or route.get("type") in ("broadcast", "multicast"):
            continue
        network = ipaddress.IPv4Network(route["dst"], strict=False)
        if network.prefixlen and not network.is_loopback:
            yield UsedSubnet(network, _("this machine's route through {}").format(route.get("dev", "?")))

"""The servers' containers: describing, creating and starting them, and keeping them as described."""

import hashlib
import json
import logging
import re
from collections.abc import Iterable
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from dataclasses import asdict, dataclass, field, replace
from typing import Any

import docker
from docker.errors import APIError, NotFound
from docker.models.containers import Container
from docker.types import EndpointConfig

from lab.replica.docker.labels import HASH

logger = logging.getLogger(__name__)
# What systemd needs as PID 1, on cgroup v1 and v2 alike (design 4). A private cgroup namespace together with this bind
# would write into the host's root cgroup, hence "host".
SYSTEMD: dict[str, Any] = {
    "cgroupns": "host",
    "stop_signal": "SIGRTMIN+3",
    "shm_size": "256m",
    # An engine's own image may bring one, for use as a single container.
    "healthcheck": {"test": ["NONE"]},
}
ENVIRONMENT = {"container": "docker"}
TMPFS = {"/run": "", "/run/lock": "", "/tmp": ""}
CGROUP_BIND = "/sys/fs/cgroup:/sys/fs/cgroup:rw"
# What a server needs that mounts file systems itself; no more than that of what --privileged would give (design 5).
MOUNTING: dict[str, Any] = {
    "device_cgroup_rules": ["b 7:* rmw"],
    "security_opt": ["apparmor=unconfined"],
}
LOOPS, FUSE = "/dev/loop-control:/dev/loop-control:rwm", "/dev/fuse:/dev/fuse:rwm"
# For all other servers. With MKNOD and writable cgroups, root could open this machine's disks.
CONFINED: dict[str, Any] = {"cap_drop": ["MKNOD"], "security_opt": ["no-new-privileges"]}
INIT = "/sbin/init"
# Where a server with a scratch disk of its own keeps it: logs and temporary files.
SCRATCH = {"/var/log": "mode=0755", "/tmp": "exec,mode=1777"}
RUNNING = "running"
SWITCHED_OFF = ("created", "exited")
MAX_PARALLEL, PARALLEL_SAFE_VERSION = 8, (28, 1)
GONE, OFF = 404, 409  # the engine's answers to a kill that comes too late


@dataclass(frozen=True)
class ContainerSpec:
    """The desired configuration of a Docker container.

    Attributes:
        networks: Pairs of a Docker network and an IP address. If the address is empty, Docker chooses it.
        binds: The volumes to mount, each as `source:target:mode`.
        hosts: The IP address of each host name, for /etc/hosts.
        cold: Whether the container is a cold spare, which is created but not started.
        mounts: Whether the container may mount loop devices. If `fuse` is set, it may also use FUSE.
        scratch_mib: The size in MiB of each tmpfs for logs and temporary files. 0 sets no such limit.
        enters_servers: Whether the container sees the host's processes and may enter their namespaces.
    """

    name: str
    image: str
    labels: dict[str, str]
    hostname: str = ""
    networks: tuple[tuple[str, str], ...] = ()
    binds: tuple[str, ...] = ()
    capabilities: tuple[str, ...] = ()
    hosts: dict[str, tuple[str, ...]] = field(default_factory=dict)
    command: tuple[str, ...] = (INIT,)
    cold: bool = False
    mounts: bool = False
    fuse: bool = True
    scratch_mib: int = 0
    environment: dict[str, str] = field(default_factory=dict)
    enters_servers: bool = False

    def digest(self, image_id: str) -> str:
        """Hash the specification, to detect outdated containers."""
        text = json.dumps([asdict(replace(self, image=image_id)), SYSTEMD, TMPFS], sort_keys=True)
        return hashlib.sha256(text.encode()).hexdigest()[:16]


def create_container(client: docker.DockerClient, spec: ContainerSpec) -> Container:
    """Create the container and plug it into its networks; it is not started."""
    logger.info("creating %s from %s", spec.name, spec.image)
    image_id: str = client.images.get(spec.image).id or ""
    first, *others = spec.networks or (("bridge", ""),)
    container = client.containers.create(
        spec.image,
        command=list(spec.command),
        name=spec.name,
        hostname=spec.hostname or spec.name,
        labels={**spec.labels, HASH: spec.digest(image_id)},
        environment=ENVIRONMENT | spec.environment,
        volumes=[CGROUP_BIND, *spec.binds] if INIT in spec.command else list(spec.binds),
        cap_add=list(spec.capabilities),
        extra_hosts=[f"{name}:{address}" for name, addresses in spec.hosts.items() for address in addresses],  # type: ignore[arg-type]
        **_build_security_options(spec),
        tmpfs=TMPFS | _build_tmpfs_mounts(spec.scratch_mib),
        network=first[0],
        networking_config={first[0]: _build_network_endpoint(client, first[1])} if first[1] else None,
        use_config_proxy=False,  # the servers talk only to each other
        **SYSTEMD,
    )
    for network, address in others:
        client.networks.get(network).connect(container, ipv4_address=address or None)
    return container


def _build_security_options(spec: ContainerSpec) -> dict[str, Any]:
    if spec.enters_servers:
        return {"pid_mode": "host", "security_opt": ["apparmor=unconfined"]}
    if "SYS_ADMIN" in spec.capabilities and not spec.mounts:  # bind mounts only, without any device
        return CONFINED | {"security_opt": [*CONFINED["security_opt"], *MOUNTING["security_opt"]]}
    return MOUNTING | {"devices": [LOOPS, FUSE] if spec.fuse else [LOOPS]} if spec.mounts else CONFINED


def _build_tmpfs_mounts(size_mib: int) -> dict[str, str]:
    return {place: f"size={size_mib}m,{mode}" for place, mode in SCRATCH.items()} if size_mib else {}


def _build_network_endpoint(client: docker.DockerClient, address: str) -> EndpointConfig:
    return EndpointConfig(client.api.api_version, ipv4_address=address)


def find_container(client: docker.DockerClient, name: str) -> Container | None:
    """Return the container of this name, or None."""
    try:
        return client.containers.get(name)
    except NotFound:
        return None


def create_and_start_containers_as_needed(client: docker.DockerClient, specs: Iterable[ContainerSpec]) -> list[str]:
    """Make sure that a matching container exists and runs for each specification.

    Outdated containers are replaced, and cold spares stay off. Return the names of the containers that
    were started or unpaused.
    """
    spec_list = list(specs)
    with ThreadPoolExecutor(MAX_PARALLEL) as pool:
        existing = list(pool.map(lambda spec: _find_container_and_compare_to_spec(client, spec), spec_list))
        remove_containers(
            client, (container for container, is_current in existing if container is not None and not is_current)
        )
        created = pool.map(
            lambda spec, lookup: lookup[0] if lookup[1] else create_container(client, spec), spec_list, existing
        )
        containers = list(created)
    with ThreadPoolExecutor(_max_parallel_starts_and_stops(client)) as pool:
        started = list(
            pool.map(lambda spec, container: _start_unless_cold_spare(container, spec.cold), spec_list, containers)
        )
    return [spec.name for spec, changed in zip(spec_list, started, strict=True) if changed]


def _find_container_and_compare_to_spec(
    client: docker.DockerClient, spec: ContainerSpec
) -> tuple[Container | None, bool]:
    """Return the existing container, if any, and whether it matches the specification."""
    container = find_container(client, spec.name)
    if container is None:
        return None, False
    spec_hash = spec.digest(client.images.get(spec.image).id or "")
    networks = container.attrs["NetworkSettings"]["Networks"]
    connected = all(
        name in networks and (networks[name].get("IPAMConfig") or {}).get("IPv4Address", "") == address
        for name, address in spec.networks
    )
    return container, container.labels.get(HASH) == spec_hash and connected and container.status not in (
        "dead",
        "removing",
    )


def _start_unless_cold_spare(container: Container, is_cold_spare: bool) -> bool:
    """Start or unpause a container, and return True if this was necessary.

    If `is_cold_spare` is true, the container is a spare server that must stay off. In that case, kill the container
    if it is running, and return False.
    """
    if is_cold_spare:
        if container.status in (RUNNING, "paused"):
            container.kill()
        return False
    if container.status == RUNNING:
        return False
    logger.info("starting %s", container.name)
    container.unpause() if container.status == "paused" else container.start()
    return True


def remove_containers(client: docker.DockerClient, containers: Iterable[Container]) -> None:
    """Kill and remove containers; one that is gone already is no error."""
    chosen = list(containers)
    kill_containers(client, chosen)
    with ThreadPoolExecutor(MAX_PARALLEL) as pool:
        list(pool.map(_remove_container, chosen))


def kill_containers(client: docker.DockerClient, containers: Iterable[Container]) -> None:
    """Cut the power of containers; one that is off or gone already is no error."""
    with ThreadPoolExecutor(_max_parallel_starts_and_stops(client)) as pool:
        list(pool.map(_kill_container, containers))


def _kill_container(container: Container) -> None:
    """Kill a container, unless it is already off or removed."""
    if container.status in SWITCHED_OFF:
        return
    try:
        container.kill()
        container.reload()  # the engine answers this once it has unplugged the container
    except APIError as error:
        if error.status_code not in (GONE, OFF):
            raise


def _remove_container(container: Container) -> None:
    with suppress(NotFound):
        container.remove(force=True, v=True)


def _max_parallel_starts_and_stops(client: docker.DockerClient) -> int:
    """Return how many containers may start or stop in parallel.

    Before 28.1, Docker miscounts endpoints that change concurrently and cannot remove the network (moby issue 42119).
    """
    version = tuple(map(int, re.findall(r"\d+", client.version()["Version"])[:2]))
    return MAX_PARALLEL if version >= PARALLEL_SAFE_VERSION else 1

"""How each class of server is run: privileges, mounts and network connections of its container."""

from dataclasses import dataclass, field, replace

import docker

from lab.core.site_servers import PLAIN_CLASS
from lab.core.topology import Host, Topology
from lab.replica.docker.boot import BOOT
from lab.replica.docker.containers import INIT, ContainerSpec
from lab.replica.docker.engine import find_local_docker_socket_path
from lab.replica.docker.labels import HOST, docker_labels_for_lab_object
from lab.services.bmc.firmware import BOOT_PREPARED

ORADATA = "/opt/oracle/oradata"
COPIES = f"{ORADATA}/emergency"  # what the emergency server knows of its copies
EMERGENCY_SETTINGS = "/etc/emergency/emergency.json"
DISK_DIRECTORY = "/srv/disk"
START_FIRST = ("disk", "controller")  # a controller goes on without a disk that is late
CONTROLLER_STATE = "/var/lib/array"
ENGINE, PROXIED = "/run/docker.sock", "/srv/proxied"  # in the container of the engine's proxy


@dataclass(frozen=True)
class ServerContainerRequirements:
    """The container features that one type of server needs.

    Attributes:
        capabilities: The Linux capabilities to add to the container.
        engine: Whether the server has a database engine.
        storage: The mount point of the server's volume. A server with an encrypted disk image uses
            the image's path instead.
        mounts: Whether the server mounts file systems. If `fuse` is set, it may also use FUSE.
        scratch_mib: The size in MiB of each tmpfs for logs and temporary files.
    """

    capabilities: tuple[str, ...] = ()
    engine: bool = False
    storage: str = ""
    mounts: bool = False
    fuse: bool = False
    scratch_mib: int = 0


SERVER_REQUIREMENTS = {
    "dbserver": ServerContainerRequirements(
        ("NET_ADMIN", "SYS_NICE", "IPC_LOCK", "SYS_ADMIN"), engine=True, mounts=True, fuse=True
    ),
    "disk": ServerContainerRequirements(storage=DISK_DIRECTORY),
    "controller": ServerContainerRequirements(("NET_ADMIN",)),
    "appserver": ServerContainerRequirements(("NET_ADMIN",), scratch_mib=64),
    "emergency": ServerContainerRequirements(("NET_ADMIN", "SYS_ADMIN"), engine=True, storage=ORADATA, mounts=True),
    "standby": ServerContainerRequirements(("NET_ADMIN", "SYS_ADMIN"), engine=True, storage=ORADATA, mounts=True),
    "bmc": ServerContainerRequirements(storage="/run/engine"),
    PLAIN_CLASS: ServerContainerRequirements(("NET_ADMIN", "SYS_ADMIN")),  # units such as HAProxy's make bind mounts
}


@dataclass(frozen=True)
class ContainerSpecFactory:
    """A factory that builds the Docker container configuration (`ContainerSpec`) for each server of the lab."""

    client: docker.DockerClient
    topology: Topology
    images: dict[str, str] = field(default_factory=dict)

    def spec(self, host: Host) -> ContainerSpec:
        """Return a host's container specification."""
        needs = SERVER_REQUIREMENTS.get(host.server_class, ServerContainerRequirements())
        settings = self.topology.settings
        if host.vars.get("app_server_own", {}).get("image") and "SYS_ADMIN" not in needs.capabilities:
            # To mount /proc in the image. The application does not get this.
            needs = replace(needs, capabilities=(*needs.capabilities, "SYS_ADMIN"))
        return ContainerSpec(
            name=host.container,
            image=self.images[host.name],
            labels={**docker_labels_for_lab_object(settings, "server"), HOST: host.name},
            hostname=host.name,
            networks=tuple((self.topology.networks[n].full_name, a) for n, a in host.addresses.items()),
            binds=self._build_volume_mounts(host, needs),
            capabilities=(*needs.capabilities, "SYS_BOOT"),  # reboot(2) ends only the container
            command=tuple(BOOT.argv("start_after_firmware", BOOT_PREPARED, INIT)),
            mounts=needs.mounts,
            fuse=needs.fuse,
            scratch_mib=needs.scratch_mib,
            hosts=self.build_etc_hosts_entries(host),
            cold=host.is_cold_spare,
        )

    def specs(self) -> list[ContainerSpec]:
        """Return the container specifications of all hosts, in start order."""
        places = {name: place for place, name in enumerate(START_FIRST)}
        hosts = sorted(self.topology.hosts.values(), key=lambda host: places.get(host.server_class, len(START_FIRST)))
        return [self.spec(host) for host in hosts]

    def build_docker_proxy_spec(self) -> ContainerSpec:
        """Return the container specification of the proxy through which the BMCs power servers on and off.

        The proxy is the only container with access to Docker's socket. It has no network. It also starts a
        server again after `reboot`.
        """
        settings = self.topology.settings
        bmcs = self.topology.with_second_site.group("bmcs")
        server_labels = map("=".join, docker_labels_for_lab_object(settings, "server").items())
        places = {get_volume_name(bmc): self.topology.all_hosts[bmc.vars["powers"]].container for bmc in bmcs}
        return ContainerSpec(
            name=f"{settings.name}-engine-proxy",
            image=self.images[bmcs[0].name],
            labels=docker_labels_for_lab_object(settings, "proxy"),
            networks=(("none", ""),),
            binds=(
                f"{find_local_docker_socket_path()}:{ENGINE}:rw",
                *(f"{volume}:{PROXIED}/{container}:rw" for volume, container in places.items()),
            ),
            capabilities=("NET_ADMIN", "SYS_ADMIN", "SYS_PTRACE"),  # to silence a server before it is switched off
            enters_servers=True,
            command=("python3", "-m", "lab.services.bmc.proxy", ENGINE, PROXIED, *server_labels),
            environment={"PYTHONPATH": "/opt/bmc", "PYTHONDONTWRITEBYTECODE": "1"},
        )

    def build_etc_hosts_entries(self, host: Host | None = None) -> dict[str, tuple[str, ...]]:
        """Map each name in /etc/hosts to its addresses. With `host`, add the production names that it must resolve."""
        addresses, aliases = self.topology.addresses_by_name, host.vars.get("lab_host_aliases", {}) if host else {}
        return addresses | {alias: addresses[name] for alias, name in aliases.items()}

    def _build_volume_mounts(self, host: Host, requirements: ServerContainerRequirements) -> tuple[str, ...]:
        return (
            (f"{get_volume_name(host)}:{host.encrypted_image_path or requirements.storage}:rw",)
            if requirements.storage
            else ()
        )


def list_volume_names_for_server_type(topology: Topology, server_class: str) -> list[str]:
    """List the Docker volume names of all servers of one type, such as `disk`, in inventory order."""
    return [get_volume_name(host) for host in topology.hosts.values() if host.server_class == server_class]


def get_volume_name(host: Host) -> str:
    """Return the name of a server's volume."""
    return f"{host.container}-data"

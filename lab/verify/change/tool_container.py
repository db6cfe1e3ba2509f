"""A container with Java in the replica's network, in which a user's tool can reach the database and nothing else."""

import json
import tarfile
from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from ipaddress import IPv4Address, IPv4Network
from pathlib import Path
from tempfile import TemporaryFile

import docker
from docker.models.containers import Container

from lab.core.errors import StepFailed
from lab.core.text import Say, _
from lab.provision.hospital import SiteReplica
from lab.provision.replicas import ignore_progress_message
from lab.replica.docker.execution import run_in_container
from lab.replica.docker.labels import docker_labels_for_lab_object, shared_image_labels
from lab.replica.docker.lock import lock_image_cache
from lab.replica.handle import convert_docker_errors
from lab.replica.images.apt import FORGET_CONFIG, temporary_apt_config
from lab.replica.images.base import ensure_base_image, run_in_temp_container
from lab.replica.images.content import hash_values

WORK_FOLDER = "/srv"
TOOL_USER = "65534"  # has no right to change the firewall
TIMEOUT_S = 1800  # for one command of a tool
CPU_SHARES = 256  # far below a server's, so that the tool's own load is not blamed on the change
INSTALL_JAVA = (
    "mkdir -p /usr/share/man/man1; apt-get update -qq --error-on=any; "
    "DEBIAN_FRONTEND=noninteractive apt-get install -qq -y --no-install-recommends default-jre-headless; "
    "rm -rf /var/lib/apt/lists/* /var/cache/apt/*.bin"
)
# The network has no route out, but this machine and Docker's name server can be reached from it.
FIREWALL = """
add table inet tool
add chain inet tool output {{ type filter hook output priority 0; policy drop; }}
add rule inet tool output ip daddr {} tcp dport {} accept
"""


def ensure_java_image(client: docker.DockerClient, say: Say) -> str:
    """Return the tag of the base image with Debian's Java added, and build it if it is missing. Raises LabError."""
    with lock_image_cache(say), convert_docker_errors():
        base = ensure_base_image(client, say)
        digest = hash_values(client.images.get(base).id, INSTALL_JAVA)
        if not client.images.list(name=f"lab-java:{digest}"):
            say(_("installing Java for the migration tool"))
            labels = [f"LABEL {key}={json.dumps(value)}" for key, value in shared_image_labels("java", digest).items()]
            with temporary_apt_config() as apt:
                access = {"volumes": [*apt.bind_mounts], "environment": apt.environment}
                with run_in_temp_container(client, base, INSTALL_JAVA, **access) as container:
                    container.commit("lab-java", digest, changes=[*labels, FORGET_CONFIG])
    return f"lab-java:{digest}"


@contextmanager
def temporary_tool_container(replica: SiteReplica, files: Mapping[str, Path]) -> Iterator[str]:
    """Start the container, yield its id, and remove it. Run the tool in it as TOOL_USER.

    `files` maps names in WORK_FOLDER to the files or folders that are copied there.
    """
    database, port = replica.database.dsn.partition("/")[0].split(":")
    network, address = _choose_address(replica, database)
    with convert_docker_errors():
        container = replica.client.containers.create(
            ensure_java_image(replica.client, ignore_progress_message),
            ["sleep", "infinity"],
            labels=docker_labels_for_lab_object(replica.settings, "helper"),
            network=network,
            networking_config={network: replica.client.api.create_endpoint_config(ipv4_address=address)},
            cap_add=["NET_ADMIN"],
            security_opt=["no-new-privileges"],
            cpu_shares=CPU_SHARES,
            use_config_proxy=False,
        )
        try:
            container.start()
            run_in_container(str(container.id), ["nft", "-f", "-"], stdin=FIREWALL.format(database, port))
            _copy_into_container(container, files)
            yield str(container.id)
        finally:
            container.remove(force=True, v=True)


def _choose_address(replica: SiteReplica, database_address: str) -> tuple[str, str]:
    """Return the Docker network of the database, and an address in it that no server or service may have.

    Docker's own choice could be a virtual address, or that of a server which is switched off.
    """
    topology, database = replica.topology, IPv4Address(database_address)
    network = next(network for network in topology.networks.values() if database in IPv4Network(network.subnet))
    taken = {*topology.service_addresses.values(), *topology.scan_addresses, *topology.node_vips.values()}
    taken.update(address for host in topology.hosts.values() for address in host.addresses.values())
    free = (address for address in IPv4Network(network.subnet).hosts() if str(address) not in taken)
    return network.full_name, str(max(free))


def _copy_into_container(container: Container, files: Mapping[str, Path]) -> None:
    """Copy files without following their links. A mounted folder could hold a socket of this machine."""

    def give_to_tool_user(entry: tarfile.TarInfo) -> tarfile.TarInfo | None:
        entry.uid, entry.mode = int(TOOL_USER), 0o755
        return None if entry.isdev() else entry

    with TemporaryFile() as file:
        try:
            with tarfile.open(fileobj=file, mode="w") as archive:
                for name, path in files.items():
                    archive.add(path, name, filter=give_to_tool_user)
        except OSError as error:
            raise StepFailed(str(error)) from None
        file.seek(0)
        container.put_archive(WORK_FOLDER, file)

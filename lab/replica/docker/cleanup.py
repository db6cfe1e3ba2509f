"""Removal of everything that a lab created, found by its Docker labels."""

import fcntl
import os
from collections.abc import Iterable
from contextlib import suppress

import docker
from docker.errors import APIError, NotFound
from docker.models.containers import Container
from docker.models.networks import Network

from lab.core.errors import BadInput, MachineNotReady
from lab.core.settings import WORKING_FOLDER, LabSettings, state_root_folder
from lab.core.temporary import remove_abandoned_folders
from lab.core.text import Say, _
from lab.core.topology import Topology
from lab.replica.docker.containers import kill_containers, remove_containers
from lab.replica.docker.engine import restart_docker
from lab.replica.docker.labels import CACHE, EXPORTED_TO, KIND, NAME, ROOT, docker_label_filter_for_lab
from lab.replica.docker.multicast import remove_rules_of_removed_networks
from lab.replica.docker.servers import START_FIRST

FORBIDDEN = 403
TEMPORARY = ("build", "helper")
OTHER_LAB = _("the lab {0} is running too, and its load can spoil the times. `lab stop --lab {0}` switches it off")


def list_running_labs(client: docker.DockerClient) -> set[str]:
    """Return the names of all labs that have a running server on this machine, from any checkout."""
    return {server["Labels"][NAME] for server in client.api.containers(filters={"label": f"{KIND}=server"})}


def list_lab_containers(client: docker.DockerClient, settings: LabSettings, kind: str | None = None) -> list[Container]:
    """List the lab's containers, stopped ones included, optionally of one kind."""
    containers: list[Container] = client.containers.list(
        all=True, filters=docker_label_filter_for_lab(settings), ignore_removed=True
    )
    return [container for container in containers if kind in (None, container.labels.get(KIND))]


def require_lab_not_owned_elsewhere(client: docker.DockerClient, settings: LabSettings) -> None:
    """Raise BadInput if a lab of this name has containers that belong to another folder."""
    label = f"{NAME}={settings.name}"
    for container in client.api.containers(all=True, filters={"label": label}):
        if (owner := container["Labels"].get(ROOT, "")) != str(WORKING_FOLDER):
            gone = _("That folder is gone: remove the containers, networks and volumes with Docker's label {}")
            raise BadInput(
                _("Lab {!r} belongs to another folder, and was not removed").format(settings.name),
                where=owner,
                todo=_("Run `lab down` in that folder") if os.path.isdir(owner) else gone.format(label),
            )


def remove_leftover_containers(client: docker.DockerClient, settings: LabSettings) -> None:
    """Remove the temporary containers of an earlier run that was killed."""
    remove_abandoned_exports_and_folders(client)
    remove_containers(client, (c for c in list_lab_containers(client, settings) if c.labels.get(KIND) in TEMPORARY))
    for volume in client.volumes.list(filters=docker_label_filter_for_lab(settings)):
        if (volume.attrs.get("Labels") or {}).get(KIND) == "build":
            volume.remove(force=True)


def remove_abandoned_exports_and_folders(client: docker.DockerClient) -> None:
    """Remove the temporary folders and unfinished image exports of killed commands. Those in use are locked."""
    remove_abandoned_folders("lab-")
    for part in state_root_folder().glob("cache/payloads/.image-*.tar.part"):
        archive = part.with_name(part.stem.removeprefix("."))
        with suppress(BlockingIOError, NotFound), archive.with_suffix(".lock").open("w") as lock:
            fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
            for container in client.containers.list(all=True, filters={"label": f"{EXPORTED_TO}={archive}"}):
                container.remove(v=True)
            part.unlink(missing_ok=True)


def switch_off_servers(client: docker.DockerClient, topology: Topology) -> int:
    """Cut the power of all of a lab's containers, and return their number. They keep their data.

    The array comes last, and its disks after its controllers, so that no disk is recorded as failed.
    """
    containers = list_lab_containers(client, topology.settings)
    array = {host.container: host.server_class for host in topology.hosts.values() if host.server_class in START_FIRST}
    for server_class in (None, *reversed(START_FIRST)):
        kill_containers(client, (item for item in containers if array.get(str(item.name)) == server_class))
    return len(containers)


def remove_lab(client: docker.DockerClient, settings: LabSettings, say: Say = print) -> dict[str, int]:
    """Remove the lab's containers, volumes and networks, and return the number of each kind.

    If Docker refuses to remove a network, Docker is restarted, but only if the lab started Docker and no
    container is running. Raises MachineNotReady if a network still cannot be removed.
    """
    containers = list_lab_containers(client, settings)
    remove_containers(client, containers)
    remove_abandoned_exports_and_folders(client)
    volumes = client.volumes.list(filters=docker_label_filter_for_lab(settings))
    for volume in volumes:
        volume.remove(force=True)
    networks = client.networks.list(filters=docker_label_filter_for_lab(settings))
    stuck_networks = _remove_networks_and_list_failures(networks)
    if stuck_networks and not client.containers.list(ignore_removed=True):
        new_client = restart_docker(say)
        stuck_networks = (
            _remove_networks_and_list_failures(new_client.networks.list(filters=docker_label_filter_for_lab(settings)))
            if new_client
            else stuck_networks
        )
    if stuck_networks:
        raise MachineNotReady(
            _("The Docker engine wrongly reports the lab's networks as in use"),
            where=", ".join(stuck_networks),
            todo=_("Restart the engine (moby issue 42119), then run `lab down` again"),
        )
    if settings.servers:
        remove_rules_of_removed_networks()
    return {"containers": len(containers), "volumes": len(volumes), "networks": len(networks)}


def _remove_networks_and_list_failures(networks: Iterable[Network]) -> list[str]:
    """Remove the networks; return the names of those that Docker does not release."""
    return [str(network.name) for network in networks if not _remove_network(network)]


def _remove_network(network: Network) -> bool:
    """Disconnect and remove a network; return False if a stale endpoint prevents it."""
    if _try_remove_network(network):
        return True
    network.reload()
    for endpoint in (network.attrs.get("Containers") or {}).values():
        network.disconnect(endpoint["Name"], force=True)
    return _try_remove_network(network)


def _try_remove_network(network: Network) -> bool:
    try:
        network.remove()
    except NotFound:
        return True
    except APIError as error:
        if error.status_code != FORBIDDEN:
            raise
        return False
    return True


def remove_unused_cached_images(client: docker.DockerClient, lab: str = "") -> int:
    """Remove the unused Docker images that were built from this project folder, and return their number.

    If a lab name is given in `lab`, remove only the images of that lab.
    """
    removed, progress = 0, True
    labels = [f"{CACHE}=1", f"{ROOT}={WORKING_FOLDER}", *([f"{NAME}={lab}"] if lab else [])]
    while progress:
        progress = False
        for image in client.images.list(filters={"label": labels}):
            try:
                client.images.remove(image.id or "", force=False)
                removed, progress = removed + 1, True
            except APIError, NotFound:
                continue
    return removed

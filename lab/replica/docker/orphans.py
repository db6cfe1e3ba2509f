"""Leftovers of deleted checkouts, which nothing else will ever remove."""

import socket
from collections.abc import Mapping
from pathlib import Path

import docker
from docker.errors import APIError, ImageNotFound, NotFound

from lab.core.settings import LabSettings
from lab.replica.docker.containers import RUNNING, remove_containers
from lab.replica.docker.labels import BUILT_ON, CACHE, NAME, ROOT, is_loaded_from_bundle


def remove_orphaned_docker_objects(client: docker.DockerClient, settings: LabSettings) -> int:
    """Remove Docker objects whose project folder (Git checkout) was deleted, and return their number.

    Cached images are removed, and so are stopped labs that have the same name as this lab. A running
    lab is kept, because its folder may still exist where this process cannot see it.
    """
    return _remove_labs_of_deleted_projects(client, settings) + _remove_orphaned_images(client)


def _remove_labs_of_deleted_projects(client: docker.DockerClient, settings: LabSettings) -> int:
    name_filter: dict[str, str | list[str] | bool] = {"label": f"{NAME}={settings.name}"}
    everything = client.containers.list(all=True, filters=name_filter, ignore_removed=True)
    active_checkouts = {container.labels.get(ROOT) for container in everything if container.status == RUNNING}
    containers = [
        resource
        for resource in everything
        if _is_project_folder_deleted(resource.labels) and resource.labels[ROOT] not in active_checkouts
    ]
    remove_containers(client, containers)
    others = [resource for kind in (client.volumes, client.networks) for resource in kind.list(filters=name_filter)]
    orphans = [
        resource
        for resource in others
        if _is_project_folder_deleted(resource.attrs.get("Labels") or {})
        and resource.attrs["Labels"][ROOT] not in active_checkouts
    ]
    for resource in orphans:
        try:
            resource.remove()
        except NotFound:
            continue
    return len(containers) + len(orphans)


def _remove_orphaned_images(client: docker.DockerClient) -> int:
    removed = 0
    for image in client.images.list(filters={"label": f"{CACHE}=1"}):
        is_from_other_machine = image.labels.get(BUILT_ON) not in (None, socket.gethostname())  # by `docker load`
        if is_from_other_machine or is_loaded_from_bundle(image.tags):
            continue
        for tag in image.tags if _is_project_folder_deleted(image.labels) else ():
            try:
                client.images.remove(tag)
                removed += 1
            except APIError, ImageNotFound:  # something runs from it, or was built upon it
                continue
    return removed


def _is_project_folder_deleted(labels: Mapping[str, str]) -> bool:
    root = labels.get(ROOT, "")
    return bool(root) and not Path(root).exists()

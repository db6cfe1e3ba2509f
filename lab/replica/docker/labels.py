"""The labels by which the lab knows its own containers, networks, volumes and images."""

import socket

from lab.core.settings import WORKING_FOLDER, LabSettings

NAME = "lab.name"
ROOT = "lab.root"
HOST = "lab.host"
KIND = "lab.kind"
CACHE = "lab.cache"
HASH = "lab.hash"
BUILT_ON = "lab.built-on"  # the name of the machine on which `lab.root` is a folder
IDENTITY = "lab.identity"  # distinguishes volumes that had the same name
EXPORTED_TO = "lab.exported-to"  # the archive of a container that exists only to be exported
BUNDLED_REPOSITORY = "lab-bundled"  # a second tag, because a new label would change the image's id


def is_loaded_from_bundle(image_tags: list[str]) -> bool:
    """Tell whether an image came from a bundle. It is never a leftover: rebuilding it may need a network."""
    return any(tag.startswith(f"{BUNDLED_REPOSITORY}:") for tag in image_tags)


def docker_labels_for_lab_object(settings: LabSettings, kind: str) -> dict[str, str]:
    """Return the Docker labels that mark an object as belonging to this lab.

    `kind` is the object's type: server, proxy, build, helper, workload, network, volume or image.
    """
    return {NAME: settings.name, ROOT: str(WORKING_FOLDER), KIND: kind}


def shared_image_labels(kind: str, digest: str) -> dict[str, str]:
    """Return the labels for an image that all labs of this checkout share."""
    return {ROOT: str(WORKING_FOLDER), KIND: kind, CACHE: "1", HASH: digest, BUILT_ON: socket.gethostname()}


def docker_label_filter_for_lab(settings: LabSettings) -> dict[str, str | list[str] | bool]:
    """Return the Docker filter that selects this lab's objects."""
    return {"label": [f"{NAME}={settings.name}", f"{ROOT}={WORKING_FOLDER}"]}

"""The files and settings of a Docker image that holds a site's application.

The image never runs as a container of its own. Its files are unpacked on the application servers, so that it
shares their power, their network and their faults.
"""

import fcntl
from contextlib import closing, suppress
from pathlib import Path
from typing import Any

from docker.errors import APIError, NotFound

from lab.core.atomic import open_atomically
from lab.core.errors import BadInput
from lab.core.settings import WORKING_FOLDER, make_state_folder, state_root_folder
from lab.core.text import _
from lab.replica.docker.engine import connect_if_installed
from lab.replica.docker.labels import EXPORTED_TO, KIND, ROOT
from lab.replica.images.content import hash_values

CONFIG_KEYS = ("Entrypoint", "Cmd", "Env", "User", "WorkingDir", "ExposedPorts")


def read_image_config(name: str) -> dict[str, Any]:
    """Return a local image's `Id`, and the settings with which Docker would run it. Nothing is pulled.

    Raises:
        BadInput: The image is missing, or is for another processor.
    """
    with closing(connect_if_installed()) as client:
        try:
            image = client.images.get(name).attrs
        except APIError:
            raise BadInput(
                _("This machine has no Docker image {}").format(name),
                todo=_("Get it with `docker load` or `docker pull`"),
            ) from None
        if image["Architecture"] != (processor := client.version()["Arch"]):
            raise BadInput(
                _("The image {} is for {}").format(name, image["Architecture"]),
                todo=_("Get one for {}").format(processor),
            )
    return {"Id": image["Id"], **{key: (image["Config"] or {}).get(key) for key in CONFIG_KEYS}}


def ensure_image_archive(image_id: str) -> Path:
    """Export an image's files into a cached tar archive without running it, and return the archive's path."""
    archive = state_root_folder() / "cache" / "payloads" / f"image-{hash_values(image_id)}.tar"
    make_state_folder(archive.parent)
    with archive.with_suffix(".lock").open("w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if not archive.exists():
            _export_image(image_id, archive)
    return archive


def _export_image(image_id: str, target: Path) -> None:
    name = f"lab-export-{hash_values(target)}"
    with closing(connect_if_installed()) as client, open_atomically(target, only_writer=True) as file:
        with suppress(NotFound):  # a killed command may have left it
            client.api.remove_container(name, v=True)
        labels = {ROOT: str(WORKING_FOLDER), KIND: "export", EXPORTED_TO: str(target)}
        container = client.containers.create(image_id, "true", name=name, network_mode="none", labels=labels)
        try:
            file.writelines(container.export())  # type: ignore[arg-type]
        finally:
            container.remove(v=True)

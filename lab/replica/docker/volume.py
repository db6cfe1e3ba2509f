"""The servers' Docker volumes, including the array's disks, which are filled from the golden image."""

import json
import uuid
from collections.abc import Iterator, Sequence
from contextlib import contextmanager, suppress
from pathlib import Path

import docker
from docker.errors import NotFound
from docker.models.containers import Container

from lab.core.atomic import write_atomically
from lab.core.errors import StepFailed
from lab.core.settings import LabSettings
from lab.core.text import _
from lab.replica.docker.engine import save_as_image
from lab.replica.docker.labels import IDENTITY, docker_labels_for_lab_object

GOLDEN_PATH = "/golden"
OWNER = "54321:54321"  # of the databases' files, on every server (role db_storage)


def ensure_volume(client: docker.DockerClient, settings: LabSettings, name: str) -> None:
    """Create the volume if it is missing."""
    try:
        client.volumes.get(name)
    except NotFound:
        client.volumes.create(
            name, labels={**docker_labels_for_lab_object(settings, "volume"), IDENTITY: uuid.uuid4().hex}
        )


def remove_volume_if_present(client: docker.DockerClient, name: str) -> None:
    """Remove a volume with its data. A volume that does not exist is ignored."""
    with suppress(NotFound):
        client.api.remove_volume(name)


def ensure_disk_volumes_initialised(
    client: docker.DockerClient, settings: LabSettings, volume_names: Sequence[str], initial_db_image: str
) -> None:
    """Make sure that the disk array's Docker volumes exist and were filled with the initial database.

    `initial_db_image` is the Docker image that contains this database. Volumes that were not filled from this image
    are overwritten. The caller must make sure that no container is using the volumes.
    """
    for name in volume_names:
        ensure_volume(client, settings, name)
    if find_image_that_initialised_disks(client, settings, volume_names) != initial_db_image:
        copy_initial_database_to_disks(client, settings, volume_names, initial_db_image)


def find_image_that_initialised_disks(
    client: docker.DockerClient, settings: LabSettings, volume_names: Sequence[str]
) -> str | None:
    """Return the name of the Docker image from which the initial database was copied to the named volumes.

    Return None if the lab has no record of a completed copy to these volumes.
    """
    record = _read_json_or_none(_storage_state_path(settings))
    try:
        matches = isinstance(record, dict) and record.get("volumes") == _read_volume_ids(client, volume_names)
    except NotFound:
        return None
    return str(record["golden"]) if matches and isinstance(record, dict) else None


def mark_disks_for_reset(settings: LabSettings) -> None:
    """Make the lab overwrite the array's disks with the initial database before it next uses them.

    The function only deletes the state file that says that the disks are initialised.
    """
    _storage_state_path(settings).unlink(missing_ok=True)


def read_passwords_hash(settings: LabSettings) -> str:
    """Return the hash of the passwords that the database on the disks has; "" while it has the initial ones."""
    record = _read_json_or_none(_storage_state_path(settings))
    return str(record.get("passwords", "")) if isinstance(record, dict) else ""


def store_passwords_hash(settings: LabSettings, digest: str) -> None:
    """Note which passwords the database has got. Filling the disks again removes the note."""
    path = _storage_state_path(settings)
    write_atomically(path, json.dumps(json.loads(path.read_text()) | {"passwords": digest}).encode())


def _read_volume_ids(client: docker.DockerClient, volume_names: Sequence[str]) -> dict[str, str]:
    """Return the unique id from each Docker volume's label, by volume name.

    The creation time cannot serve as an id: before Docker 23, it changes on every write.
    Raises NotFound if a volume is missing.
    """
    return {name: (client.volumes.get(name).attrs.get("Labels") or {}).get(IDENTITY, "") for name in volume_names}


def _storage_state_path(settings: LabSettings) -> Path:
    return settings.state / "storage.json"


def copy_initial_database_to_disks(
    client: docker.DockerClient, settings: LabSettings, volume_names: Sequence[str], initial_db_image: str
) -> None:
    """Format the volumes as mirrored disks, and fill them with the initial database.

    `initial_db_image` is the Docker image that contains the initial database files.
    """
    mark_disks_for_reset(settings)
    mount_points = {name: f"/disk-{number}" for number, name in enumerate(volume_names, 1)}
    script = (
        f"tar -xSf {GOLDEN_PATH}/lun.tar -C /tmp; "
        f"PYTHONPATH=/opt/array python3 -m lab.services.array format /tmp/lun {' '.join(mount_points.values())}"
    )
    with run_in_temp_container(
        client, settings, initial_db_image, [f"{name}:{place}:rw" for name, place in mount_points.items()], script
    ):
        pass
    _storage_state_path(settings).write_text(
        json.dumps({"volumes": _read_volume_ids(client, volume_names), "golden": initial_db_image})
    )


def save_initial_database_as_image(
    client: docker.DockerClient,
    settings: LabSettings,
    volume: str,
    base_image: str,
    tag: str,
    labels: dict[str, str],
    size: int,
) -> None:
    """Save a volume's database files as the Docker image from which the array's disks are later filled.

    The files are stored in a sparse ext4 file system of `size` bytes.
    """
    script = (
        f"mkdir -p {GOLDEN_PATH}; cd {GOLDEN_PATH}; "
        f"mke2fs -q -F -t ext4 -b 4096 -E root_owner={OWNER} -d /to lun {size // 4096}; tar -cSf lun.tar lun; rm lun"
    )
    with run_in_temp_container(client, settings, base_image, [f"{volume}:/to:ro"], script) as helper:
        save_as_image(helper, [f'LABEL {key}="{value}"' for key, value in labels.items()], tag)


@contextmanager
def run_in_temp_container(
    client: docker.DockerClient, settings: LabSettings, image: str, binds: list[str], script: str
) -> Iterator[Container]:
    """Run a script in a temporary container, yield it, then remove it with its anonymous volumes."""
    labels, name = docker_labels_for_lab_object(settings, "helper"), f"{settings.name}-helper-copy"
    command = ["sh", "-ec", script]
    helper = client.containers.create(image, command, name=name, labels=labels, volumes=binds, network_mode="none")
    try:
        helper.start()
        if status := helper.wait()["StatusCode"]:
            last_line = helper.logs(tail=1).decode(errors="replace").strip()
            raise StepFailed(
                _("The database's files could not be copied"), where=last_line or _("exit status {}").format(status)
            )
        yield helper
    finally:
        helper.remove(force=True, v=True)


def _read_json_or_none(path: Path) -> object:
    try:
        return json.loads(path.read_text())
    except OSError, ValueError:
        return None

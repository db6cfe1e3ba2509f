"""A volume becomes a golden image, and that the array's disks; nothing else is left behind."""

import io
import tarfile
from collections.abc import Iterator
from contextlib import suppress
from pathlib import Path

import docker
import pytest
from docker.errors import NotFound

from lab.core.errors import StepFailed
from lab.core.settings import PROJECT, LabSettings
from lab.core.wait import wait_until
from lab.replica.docker.engine import connect
from lab.replica.docker.labels import docker_labels_for_lab_object, shared_image_labels
from lab.replica.docker.volume import (
    ensure_disk_volumes_initialised,
    find_image_that_initialised_disks,
    save_initial_database_as_image,
)
from lab.replica.images.base import ensure_base_image

pytestmark = pytest.mark.machine
SETTINGS = LabSettings("h8v", "10.208.48.0/20")
TAG, TOOLS = "lab-h8v-oradata:test", "lab-h8v-tools:test"
SOURCE, DISKS = "h8v-bake-oradata", ("h8v-array-disk-1-data", "h8v-array-disk-2-data")
SIZE = 64 << 20


@pytest.fixture
def client(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[docker.DockerClient]:
    """Provide a Docker client, an image with the array's programs, and a volume with one file."""
    monkeypatch.setenv("LAB_STATE", str(tmp_path))
    SETTINGS.state.mkdir()
    client = connect()
    volume = client.volumes.create(SOURCE, labels=docker_labels_for_lab_object(SETTINGS, "volume"))
    words = ["sh", "-c", "mkdir -p /opt/array; echo data >/to/file"]
    tools = client.containers.create(ensure_base_image(client, lambda _: None), words, volumes=[f"{SOURCE}:/to:rw"])
    try:
        tools.start()
        tools.wait()
        tools.put_archive("/opt/array", _programs())
        tools.commit(*TOOLS.split(":"))
        yield client
    finally:
        tools.remove(force=True, v=True)
        for image in (TAG, TOOLS):
            with suppress(NotFound):
                client.images.remove(image, force=True)
        volume.remove(force=True)
        for name in DISKS:
            with suppress(NotFound):
                client.volumes.get(name).remove(force=True)


def _programs() -> bytes:
    archive = io.BytesIO()
    with tarfile.open(fileobj=archive, mode="w") as tar:
        tar.add(PROJECT / "lab" / "__init__.py", "lab/__init__.py")
        tar.add(PROJECT / "lab" / "core" / "atomic.py", "lab/core/atomic.py")
        tar.add(PROJECT / "lab" / "services" / "__init__.py", "lab/services/__init__.py")
        tar.add(
            PROJECT / "lab" / "services" / "array",
            "lab/services/array",
            filter=lambda e: None if "__pycache__" in e.name else e,
        )
    return archive.getvalue()


def volumes_of(client: docker.DockerClient, lab: str | None) -> set[str]:
    """Return a lab's volumes; the unowned ones, which another lab has for a moment, too, for None."""
    return {volume.name for volume in client.volumes.list() if (volume.attrs["Labels"] or {}).get("lab.name") == lab}


def test_a_packed_volume_becomes_two_disks_with_the_same_lun_and_leaves_nothing_else(
    client: docker.DockerClient,
) -> None:
    save_initial_database_as_image(client, SETTINGS, SOURCE, TOOLS, TAG, shared_image_labels("golden", "test"), SIZE)
    assert client.images.get(TAG).attrs["Config"]["Volumes"], "a packed image declares volumes: that is the point"
    before, nobodys = volumes_of(client, SETTINGS.name), volumes_of(client, None)
    ensure_disk_volumes_initialised(client, SETTINGS, DISKS, TAG)
    assert volumes_of(client, SETTINGS.name) == {*before, *DISKS}
    wait_until(lambda: volumes_of(client, None) <= nobodys, 60, "no other volume to be left")
    platters = [Path(client.volumes.get(name).attrs["Mountpoint"]) / "platters" for name in DISKS]
    (platters[0].parent / "written").touch()
    assert find_image_that_initialised_disks(client, SETTINGS, DISKS) == TAG, (
        "what a person has written since is no reason to fill it anew"
    )
    assert platters[0].read_bytes() == platters[1].read_bytes()
    assert platters[0].stat().st_blocks * 512 < SIZE / 2, "holes stay holes"
    assert not client.containers.list(all=True, filters={"name": "h8v-"})


def test_a_failed_copy_is_discarded_with_a_reason(client: docker.DockerClient) -> None:
    with pytest.raises(StepFailed, match="could not be copied.*tar: "):
        ensure_disk_volumes_initialised(client, SETTINGS, DISKS, TOOLS)
    assert find_image_that_initialised_disks(client, SETTINGS, DISKS) is None
    assert not client.containers.list(all=True, filters={"name": "h8v-"})

"""The disk array's own servers, and what its console says of the whole."""

import json

import pytest

from lab.provision.hospital import SiteReplica
from lab.replica.docker.array import array_status

pytestmark = pytest.mark.lab
testinfra_hosts = ["lab://controllers", "lab://disks"]


def test_every_array_part_runs_with_its_own_files(host) -> None:
    assert host.service("disk-array").is_running
    assert host.service("disk-array").is_enabled
    settings = json.loads(host.check_output("cat /etc/array/array.json"))
    folder = settings.get("folder") or settings["state"]
    assert host.file(folder).mode == 0o700
    assert host.socket("tcp://0.0.0.0:4420").is_listening


def test_the_array_is_healthy(lab: SiteReplica) -> None:
    status = array_status(lab.topology)
    assert (status.health, status.concerns) == ("healthy", [])
    assert sorted(status.controllers.values()) == ["owner", "standby"]
    assert [disk.state for disk in status.disks] == ["in sync", "in sync"]
    assert len({disk.serial for disk in status.disks}) == 2
    assert set(status.paths or {}) == {status.reserved_by} <= {"dbserver-a", "dbserver-b"}


def test_status_shows_the_array_state(lab: SiteReplica) -> None:
    shown = lab.status()
    assert (shown.array.health, shown.array.concerns) == ("healthy", [])
    assert not shown.problems

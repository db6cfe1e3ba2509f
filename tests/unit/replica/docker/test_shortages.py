"""All resource shortages are reported together; `lab up` stops at the first."""

from unittest.mock import Mock

import pytest

from lab.core.errors import MachineNotReady
from lab.core.settings import LabSettings
from lab.replica.docker import preflight
from lab.replica.docker.preflight import GIB, MachineResources, find_resource_shortages, require_enough_resources

POOR = MachineResources(
    disk=GIB, docker_data_folder="/", memory=GIB, cgroups=False, inotify=3, missing_devices=("/dev/fuse",)
)


def test_every_shortage_is_reported_with_what_to_do() -> None:
    problems = list(find_resource_shortages(POOR, LabSettings(), server_count=15))
    assert len(problems) == 5
    assert all(problem.todo for problem in problems)


def test_sufficient_resources_give_no_shortage() -> None:
    rich = MachineResources(disk=99 * GIB, docker_data_folder="/", memory=99 * GIB, cgroups=True, inotify=999)
    assert not list(find_resource_shortages(rich, LabSettings(), server_count=15))


def test_the_first_shortage_is_raised() -> None:
    with pytest.raises(MachineNotReady, match="disk is nearly full"):
        require_enough_resources(POOR, LabSettings())


def test_what_the_lab_has_taken_is_not_demanded_again(monkeypatch: pytest.MonkeyPatch) -> None:
    images, servers, client, settings = [], [], Mock(), LabSettings("xe", engine="oracle-xe")
    client.images.list = lambda name: name in images
    monkeypatch.setattr(preflight, "list_lab_containers", lambda *_: servers)

    def needed_gib(**options: bool) -> list[float]:
        return [size / GIB for size in preflight.estimate_remaining_needs(client, settings, **options)]

    assert needed_gib(before_trial=True) == [36, 8]
    images.append("lab-oracle-xe")
    assert needed_gib() == [26, 8]
    assert needed_gib(before_trial=True) == [28, 8]
    servers.append(Mock(status="running"))
    assert needed_gib() == [6, 2]

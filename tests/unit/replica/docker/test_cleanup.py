"""Removal of a lab when Docker's endpoint count is wrong."""

from types import SimpleNamespace
from typing import Any

import pytest
import requests
from docker.errors import APIError, NotFound

from lab.core.errors import MachineNotReady
from lab.core.settings import LabSettings
from lab.replica.docker import cleanup
from lab.replica.docker.cleanup import remove_lab


class Network:
    """A fake Docker network.

    removed: whether the engine let it go. stale: an orphaned endpoint, until it is thrown out.
    """

    def __init__(self, name: str, status: int = 0, stale: str = "") -> None:
        self.name, self.removed, self._status, self._stale = name, False, status, stale
        self.attrs: dict[str, Any] = {}

    def reload(self) -> None:
        self.attrs = {"Containers": {"ep-1": {"Name": self._stale}} if self._stale else {}}

    def disconnect(self, container: str, force: bool) -> None:
        if force and container == self._stale:
            self._status, self._stale = 0, ""

    def remove(self) -> None:
        if self._status:
            response = requests.Response()
            response.status_code = self._status
            raise (NotFound if self._status == 404 else APIError)("refused", response=response)
        self.removed = True


def engine(*networks: Network, running: str = "") -> Any:
    """Build a fake Docker client. running: another owner's container."""

    def containers(filters: object = None, **_: object) -> list[str]:
        return [running] if running and not filters else []

    return SimpleNamespace(
        containers=SimpleNamespace(list=containers),
        volumes=SimpleNamespace(list=lambda **_: []),
        networks=SimpleNamespace(list=lambda **_: list(networks)),
        version=lambda: {"Version": "20.10.24+dfsg1"},
    )


@pytest.fixture(autouse=True)
def restarts(monkeypatch: pytest.MonkeyPatch) -> list[Any]:
    """Provide the engine as it is after a restart; while it is empty, the engine is not the lab's to restart."""
    after: list[Any] = []
    monkeypatch.setattr(cleanup, "restart_docker", lambda say: after.pop() if after else None)
    return after


def test_a_stuck_network_is_reported_and_the_others_are_removed() -> None:
    held, gone, free = Network("x-lan", 403), Network("x-wan", 404), Network("x-man")
    with pytest.raises(MachineNotReady, match="wrongly reports") as caught:
        remove_lab(engine(held, gone, free), LabSettings("x"))
    assert "x-lan" in caught.value.format_one_line()
    assert "x-wan" not in caught.value.format_one_line()
    assert "Restart the engine" in caught.value.format_one_line()
    assert free.removed


def test_an_orphaned_endpoint_is_disconnected() -> None:
    held = Network("x-lan", 403, stale="x-disk-1")
    remove_lab(engine(held), LabSettings("x"))
    assert held.removed


def test_a_lab_owned_engine_is_restarted_to_fix_its_endpoint_count(restarts: list[Any]) -> None:
    recounted = Network("x-lan")
    restarts.append(engine(recounted))
    assert remove_lab(engine(Network("x-lan", 403)), LabSettings("x"))["networks"] == 1
    assert recounted.removed
    assert not restarts


def test_an_engine_that_others_use_is_not_restarted(restarts: list[Any]) -> None:
    restarts.append(engine())
    with pytest.raises(MachineNotReady, match="wrongly reports"):
        remove_lab(engine(Network("x-lan", 403), running="theirs"), LabSettings("x"))
    assert restarts


def test_a_network_that_outlasts_the_restart_is_reported(restarts: list[Any]) -> None:
    restarts.append(engine(Network("x-lan", 403)))
    with pytest.raises(MachineNotReady, match="wrongly reports"):
        remove_lab(engine(Network("x-lan", 403)), LabSettings("x"))


def test_other_engine_errors_propagate() -> None:
    with pytest.raises(APIError):
        remove_lab(engine(Network("x-lan", 500)), LabSettings("x"))

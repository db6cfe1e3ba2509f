"""A running replica for the tests of its servers.

A module's `testinfra_hosts = ["lab://dbservers"]` gives each of its tests `host`, once for every server of that group.
"""

from dataclasses import replace
from threading import Event
from typing import Any

import pytest
import testinfra.backend

from lab.core.settings import load_lab_settings, make_settings
from lab.core.topology import read_topology
from lab.provision.hospital import SiteReplica
from lab.replica.docker.backend import LabBackend
from tests.conftest import NAME

TOPOLOGY = read_topology(replace(make_settings(NAME), standby=load_lab_settings(NAME).keep_standby))


class InventoryBackend(LabBackend):
    """The backend for `lab://<host or group>`."""

    def __init__(self, name: str, *args: Any, **options: Any) -> None:
        super().__init__(name, *args, **options)
        containers = {host.name: host.container for host in TOPOLOGY.all_hosts.values()}
        self._container = containers.get(self.name, self.name)

    @classmethod
    def get_hosts(cls, host: str, **options: Any) -> list[str]:
        """Expand a group name to its hosts."""
        servers = TOPOLOGY.hosts_without_cold_spares
        return [server.name for server in servers if host in ("all", *server.groups)] or [host]


testinfra.backend.BACKENDS["lab"] = f"{__name__}.InventoryBackend"


@pytest.fixture(scope="session")
def lab(replica: SiteReplica) -> SiteReplica:
    """Provide the replica that the tests share, up and serving."""
    return replica


@pytest.fixture(autouse=True)
def _needs_the_replica(lab: SiteReplica, needs_reset: Event, request: pytest.FixtureRequest) -> None:
    """Every test here looks at running servers. The thorough ones leave traces."""
    if request.node.get_closest_marker("thorough"):
        needs_reset.set()

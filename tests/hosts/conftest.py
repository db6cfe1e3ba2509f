"""A running replica for the tests of its servers.

A module's `testinfra_hosts = ["lab://dbservers"]` gives each of its tests `host`, once for every server of that group.
"""

from __future__ import annotations

from dataclasses import replace
from threading import Event

import pytest

from lab.core.settings import load_lab_settings, make_settings
from lab.core.topology import read_topology
from lab.replica.docker.backend import LabBackend
from lab.replica.provision import Lab
from tests.conftest import NAME


def _tell_the_backend() -> None:
    topology = read_topology(replace(make_settings(NAME), standby=load_lab_settings(NAME).keep_standby))
    groups: dict[str, list[str]] = {"all": [host.name for host in topology.hosts_without_cold_spares]}
    for host in topology.hosts_without_cold_spares:
        for group in host.groups:
            groups.setdefault(group, []).append(host.name)
    LabBackend.set_host_groups_and_containers(
        groups, {host.name: host.container for host in topology.all_hosts.values()}
    )


_tell_the_backend()


@pytest.fixture(scope="session")
def lab(replica: Lab) -> Lab:
    """Provide the replica that the tests share, up and serving."""
    return replica


@pytest.fixture(autouse=True)
def _needs_the_replica(lab: Lab, needs_reset: Event, request: pytest.FixtureRequest) -> None:
    """Every test here looks at running servers. The thorough ones leave traces."""
    if request.node.get_closest_marker("thorough"):
        needs_reset.set()

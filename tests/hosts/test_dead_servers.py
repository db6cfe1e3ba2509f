"""A server without power is silent, and one that cannot start says why."""

from __future__ import annotations

import select
import socket

import pytest

from lab.core.errors import FinalFailure
from lab.replica.faults import registry
from lab.replica.provision import Lab
from tests.hosts.pair import find_pair

pytestmark = [pytest.mark.lab, pytest.mark.thorough]  # each restarts a server


@pytest.mark.parametrize("how", ["power-loss", "power-supply", "fencing"])
def test_a_dead_server_does_not_respond(lab: Lab, how: str) -> None:
    pair = find_pair(lab)
    try:
        with socket.create_connection((lab.topology.host(pair.active).addresses["lan"], 1521), 10) as client:
            if how == "fencing":
                pair.on_passive("stonith_admin", "--fence", pair.active)
            else:
                registry.inject(lab, how, pair.active)
            assert not select.select([client], [], [], 2)[0], "the connection was closed or reset"
            assert lab.container(pair.active).status != "running"
    finally:
        registry.heal_all(lab)
        lab.up()


def test_a_storage_that_starts_nowhere_is_reported_with_its_log(lab: Lab) -> None:
    nodes, program = [host.name for host in lab.topology.group("dbservers")], "/usr/local/sbin/lab-storage"
    try:
        for node in nodes:
            lab.exec(node, ["sed", "-i", '1a [ "$1" != seize ] || { echo no superblock >&2; exit 1; }', program])
            lab.container(node).kill()
        with pytest.raises(FinalFailure, match="cannot start") as caught:
            lab.up()
        assert "storage failed on dbserver-a" in caught.value.line() and "no superblock" in caught.value.log
    finally:
        lab.reset()

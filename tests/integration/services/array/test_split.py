"""The array comes apart: both controllers are alive, and each sees one disk only."""

import asyncio
import time
from pathlib import Path

import pytest

from lab.services.array.console import controller_statuses
from tests.integration.services.array.boxes import Array, Cable, server

BLOCK = 4096


@pytest.mark.parametrize(
    "owners",
    [pytest.param(1, id="heard on another network"), pytest.param(2, id="not heard", marks=pytest.mark.thorough)],
)
def test_each_controller_sees_one_disk_only(tmp_path: Path, owners: int) -> None:
    """The second case is the danger: without another way to hear of each other, both would own a half."""
    array = Array(tmp_path, {"peer": 1.0})

    async def story() -> None:
        inside = {
            "controller-1": [Cable(array.ports["disk-2"]), Cable(array.ports["controller-2"])],
            "controller-2": [Cable(array.ports["disk-1"]), Cable(array.ports["controller-1"])],
        }
        (far_2, peer_2), (far_1, peer_1) = inside.values()
        for cable in (far_1, far_2, peer_1, peer_2):
            await cable.lay()
        outside = [[array.at(peer)] * (owners == 1) for peer in ("controller-2", "controller-1")]
        array.wire("controller-1", disks=[array.at("disk-1"), far_2.address], peers=[peer_2.address, *outside[0]])
        array.wire("controller-2", disks=[far_1.address, array.at("disk-2")], peers=[peer_1.address, *outside[1]])
        array.start()
        async with server(array) as db_server:
            await array.healthy()
            assert await db_server.write(0, b"before".ljust(BLOCK))
            for cable in (far_1, far_2, peer_1, peer_2):
                cable.pull()
            assert await db_server.write(BLOCK, b"after".ljust(BLOCK))
            most = 0
            until = time.monotonic() + 4 * array.timing["peer"] + 4  # any takeover is over by then
            while time.monotonic() < until:
                roles = [status.get("role") for status in await controller_statuses(array.controllers)]
                most = max(most, roles.count("owner"))
                await asyncio.sleep(array.timing["ping"])
            assert most == owners
            if owners == 1:
                assert await db_server.lost() == []

    try:
        asyncio.run(story())
    finally:
        array.stop()


def test_the_other_controller_takes_over_from_one_that_no_disk_answers(tmp_path: Path) -> None:
    """Both are alive and hear of each other."""
    array = Array(tmp_path)

    async def story() -> None:
        cables = {
            name: [Cable(array.ports[disk]) for disk in ("disk-1", "disk-2")]
            for name in ("controller-1", "controller-2")
        }
        for name, wires in cables.items():
            for wire in wires:
                await wire.lay()
            array.wire(name, disks=[wire.address for wire in wires])
        array.start()
        async with server(array) as db_server:
            owner = (await array.healthy())["controller"]
            assert await db_server.write(0, b"before".ljust(BLOCK))
            for wire in cables[owner]:
                wire.pull()
            assert await db_server.write(BLOCK, b"after".ljust(BLOCK))
            assert (await array.owner())["controller"] != owner
            assert await db_server.lost() == []

    try:
        asyncio.run(story())
    finally:
        array.stop()

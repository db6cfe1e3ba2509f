"""Every single part of the array may fail under input and output, and nothing that was acknowledged is lost."""

import asyncio
import os
from collections.abc import Iterator
from pathlib import Path

import pytest

from lab.services.array.console import controller_statuses, owner_status, send_to_owning_controller
from lab.services.array.metadata import DATA_OFFSET
from lab.services.array.wire import ArrayError, ArrayRequestType, ReplyStatus
from tests.integration.services.array.boxes import LOCALHOST, SIZE, Array, Server, connected, server

BLOCK = 4096
WRITERS = 3
SOON = 10.0  # seconds; much less than the time that a disk has
HICCUP = 0.4  # seconds; much shorter than the time after which a disk counts as frozen

EITHER_DISK = pytest.mark.parametrize("disk", ["disk-1", pytest.param("disk-2", marks=pytest.mark.thorough)])


def timed(**timing: float) -> pytest.MarkDecorator:
    """Override the timing of the test's array."""
    return pytest.mark.parametrize("array", [timing], indirect=True, ids=["timed"])


@pytest.fixture
def array(tmp_path: Path, request: pytest.FixtureRequest) -> Iterator[Array]:
    """Provide a new array, serving."""
    boxes = Array(tmp_path, getattr(request, "param", {}))
    boxes.start()
    try:
        yield boxes
    finally:
        boxes.stop()


async def write_on(db_server: Server, done: asyncio.Event, seed: int = 0) -> int:
    """Write until told to stop, each block again again and again; how many writes were acknowledged."""
    number = 0
    while not done.is_set():
        number += 1
        offset = (number * 7919 % (SIZE // BLOCK // WRITERS) * WRITERS + seed) * BLOCK  # blocks of its own
        assert await db_server.write(offset, f"{seed}-{number}".encode().ljust(BLOCK, b"."))
        if number % 20 == 0:
            assert await db_server.io(ArrayRequestType.FLUSH) is not None
    return number


class Traffic:
    """Writes while a `async with` block runs."""

    def __init__(self, db_server: Server) -> None:
        self.one, self.done = db_server, asyncio.Event()

    async def __aenter__(self) -> Traffic:
        self.tasks = [asyncio.ensure_future(write_on(self.one, self.done, seed)) for seed in range(WRITERS)]
        await asyncio.sleep(0.3)
        return self

    async def __aexit__(self, *_: object) -> None:
        await asyncio.sleep(0.3)
        self.done.set()
        self.counts = await asyncio.gather(*self.tasks)


def test_writes_reach_both_disks(array: Array) -> None:
    async def story() -> None:
        async with server(array) as db_server:
            body = os.urandom(3 * BLOCK)
            assert await db_server.write(5 * BLOCK, body)
            assert await db_server.read(5 * BLOCK, 3 * BLOCK) == body
            assert await db_server.read(SIZE - BLOCK) == bytes(BLOCK)
            assert await db_server.io(ArrayRequestType.FLUSH) == b""
            for offset, length in ((SIZE, BLOCK), (512, BLOCK), (0, 512)):
                assert await db_server.io(ArrayRequestType.READ, offset, length) is None
            assert (await array.owner())["health"] == "healthy", "a bad request is no fault of a disk's"
        assert array.platters("disk-1") == array.platters("disk-2")

    asyncio.run(story())


@EITHER_DISK
def test_a_disk_dies_and_its_replacement_is_rebuilt(array: Array, disk: str) -> None:
    async def story() -> None:
        async with server(array) as db_server:
            async with Traffic(db_server):
                array.kill(disk)
            assert db_server.longest < SOON
            status = await array.owner()
            assert status["health"] == "degraded"
            with pytest.raises(ArrayError, match="is in sync"):
                await send_to_owning_controller(
                    array.controllers, {"op": "replace", "slot": 0 if disk == "disk-2" else 1}
                )
            for old in (array.folder / disk).iterdir():
                old.unlink()
            array.start(disk)
            async with Traffic(db_server):
                await array.ask("replace", slot=int(disk[-1]) - 1)
            await array.healthy()
            assert await db_server.lost() == []
        assert array.platters("disk-1") == array.platters("disk-2")

    asyncio.run(story())


@pytest.mark.parametrize("way", ["kill", "freeze"])
def test_a_controller_fails_and_comes_back(array: Array, way: str) -> None:
    async def story() -> None:
        async with server(array) as db_server:
            owner = (await array.owner())["controller"]
            async with Traffic(db_server):
                getattr(array, way)(owner)
                await asyncio.sleep(2)
            assert (await array.owner())["controller"] != owner
            async with Traffic(db_server):
                array.start(owner) if way == "kill" else array.thaw(owner)
                await asyncio.sleep(1)
            await array.healthy()
            assert await db_server.lost() == []
        assert array.platters("disk-1") == array.platters("disk-2")

    asyncio.run(story())


@pytest.mark.thorough
@timed(silent=0.5)
@EITHER_DISK
def test_a_frozen_disk_is_dropped_before_its_timeout(array: Array, disk: str) -> None:
    async def story() -> None:
        async with server(array) as db_server:
            async with Traffic(db_server):
                array.freeze(disk)
                assert await db_server.read(0) is not None
                await asyncio.sleep(1)
            assert (await array.owner())["health"] == "degraded"
            assert db_server.longest < SOON
            assert await db_server.lost() == []
            array.thaw(disk)
            await array.ask("replace", slot=int(disk[-1]) - 1)
            await array.healthy()

    asyncio.run(story())


@pytest.mark.thorough
@timed(worn=0.45)
@EITHER_DISK
def test_a_slow_disk_is_dropped(array: Array, disk: str) -> None:
    async def story() -> None:
        async with server(array) as db_server:
            await array.ask_disk(disk, "delay", seconds=0.3)
            async with Traffic(db_server):
                await asyncio.sleep(2.5)
            (left_out,) = [member for member in (await array.owner())["disks"] if member["state"] == "failed"]
            assert left_out["slot"] == int(disk[-1]) - 1
            assert "lags" in left_out["why"]
            assert await db_server.lost() == []
            await array.ask_disk(disk, "delay", seconds=0)
            await array.ask("replace", slot=left_out["slot"])
            await array.healthy()
            async with Traffic(db_server):
                pass
            assert (await array.owner())["health"] == "healthy", "the new disk does not answer for the old one"

    asyncio.run(story())


@pytest.mark.thorough
@EITHER_DISK
def test_a_brief_stall_does_not_fail_a_disk(array: Array, disk: str) -> None:
    async def story() -> None:
        async with server(array) as db_server:
            async with Traffic(db_server):
                array.freeze(disk)
                await asyncio.sleep(HICCUP)
                array.thaw(disk)
            status = await array.owner()
            assert status["health"] == "healthy", [member["why"] for member in status["disks"]]
            assert db_server.longest > HICCUP / 2
            assert await db_server.lost() == []
        assert array.platters("disk-1") == array.platters("disk-2")

    asyncio.run(story())


@pytest.mark.thorough
@timed(worn=0.45)
@pytest.mark.parametrize(
    "first, second",
    [
        pytest.param(0.3, 0.3, marks=pytest.mark.thorough),
        (0.3, 0.5),
        pytest.param(0.5, 0.3, marks=pytest.mark.thorough),
    ],
)
def test_both_disks_slow_are_both_kept(array: Array, first: float, second: float) -> None:
    """As on a machine that is busy with other things, also where one of them is slower each time."""

    async def story() -> None:
        async with server(array) as db_server:
            await array.ask_disk("disk-1", "delay", seconds=first)
            await array.ask_disk("disk-2", "delay", seconds=second)
            async with Traffic(db_server):
                await asyncio.sleep(2.5)
            await array.healthy()
            for disk in ("disk-1", "disk-2"):
                await array.ask_disk(disk, "delay", seconds=0)
            assert await db_server.lost() == []

    asyncio.run(story())


@pytest.mark.thorough
def test_a_late_read_is_served_from_the_mirror(array: Array) -> None:
    async def story() -> None:
        async with server(array) as db_server:
            assert await db_server.write(0, b"here".ljust(BLOCK))
            await array.ask_disk("disk-1", "delay", seconds=2 * SOON)
            db_server.longest = 0.0
            assert await db_server.read(0) == b"here".ljust(BLOCK)
            assert db_server.longest < SOON
            assert (await array.owner())["health"] == "healthy", "late, but alive"

    asyncio.run(story())


def test_console_reports_the_latency_breakdown(array: Array) -> None:
    async def story() -> None:
        async with server(array) as db_server:
            assert await db_server.write(0, bytes(BLOCK))
            assert await db_server.io(ArrayRequestType.FLUSH) == b""
            disks = (await array.owner())["disks"]
            media = (await array.ask_disk("disk-2", "status"))["io"]
            times = db_server.multipath.report()["io"]
        for kind in ("write", "flush"):
            assert times[kind]["count"] >= 1
            assert all(disk["io"][kind]["count"] >= 1 for disk in disks)
            assert media[kind]["count"] >= disks[1]["io"][kind]["count"]
            assert media[kind]["seconds"] > 0

    asyncio.run(story())


@pytest.mark.thorough
def test_the_whole_array_loses_its_power(array: Array) -> None:
    async def story() -> None:
        async with server(array) as db_server:
            async with Traffic(db_server):
                for name in ("controller-1", "controller-2", "disk-1", "disk-2"):
                    array.kill(name)
                await asyncio.sleep(0.3)
                array.start()
            await array.healthy()
            assert await db_server.lost() == []
        assert array.platters("disk-1") == array.platters("disk-2")

    asyncio.run(story())


@pytest.mark.thorough
def test_unflushed_writes_survive_power_loss_once_flushed(array: Array) -> None:
    async def story() -> None:
        async with server(array) as db_server:
            blocks = {number * BLOCK: f"{number}".encode().ljust(BLOCK) for number in range(5)}
            for offset, body in {0: b"old".ljust(BLOCK), **blocks}.items():
                assert await db_server.io(ArrayRequestType.WRITE, offset, 0, body) is not None
            array.stop()
            array.start()
            assert await db_server.io(ArrayRequestType.FLUSH) is not None
            assert [await db_server.read(offset) for offset in blocks] == list(blocks.values())

    asyncio.run(story())


def test_a_disk_and_its_controller_lose_their_power_and_what_the_disk_had_cached(array: Array) -> None:
    """The first disk is read from: what it lacks must not be copied to the other one."""

    async def story() -> None:
        async with server(array) as db_server:
            assert await db_server.write(0, b"old".ljust(BLOCK))
            assert await db_server.io(ArrayRequestType.WRITE, 0, 0, b"new".ljust(BLOCK)) is not None
            for name in ("controller-1", "disk-1"):
                array.kill(name)
                array.start(name)
            assert await db_server.io(ArrayRequestType.FLUSH) is not None
            assert await db_server.read(0) == b"new".ljust(BLOCK)

    asyncio.run(story())


def test_a_stale_disk_is_not_trusted(array: Array) -> None:
    """Controller 2 is away, disk 2 misses writes, everything goes off, and disk 2 comes back alone: it is stale, and
    controller 2 does not serve it either, since it hears so from controller 1."""

    async def story() -> None:
        async with server(array) as db_server:
            assert await db_server.write(0, b"old".ljust(BLOCK))
            array.kill("controller-2")
            array.kill("disk-2")
            assert await db_server.write(0, b"new".ljust(BLOCK))
        array.stop()
        for name in ("disk-2", "controller-1", "controller-2"):
            array.start(name)
            if name != "disk-2":
                await array.said(name, "only stale disks answer")
        with pytest.raises(ArrayError, match="only stale disks answer"):
            await owner_status(array.controllers)

    asyncio.run(story())


def test_silent_corruption_is_read_from_the_mirror_and_corrected(array: Array) -> None:
    async def story() -> None:
        async with server(array) as db_server:
            body = os.urandom(BLOCK)
            assert await db_server.write(3 * BLOCK, body)
            assert await db_server.write(9 * BLOCK, body)
            await array.healthy()
            for block in (3, 9):
                spoil(array.folder / "disk-1" / "platters", DATA_OFFSET + block * BLOCK)
            assert await db_server.read(3 * BLOCK) == body
            status = await array.ask("scrub")
            assert status["corrected"] > 0
            assert (await array.owner())["corrected"] >= 2 * BLOCK
            assert (await array.ask("scrub"))["corrected"] == 0
        assert array.platters("disk-1") == array.platters("disk-2")

    asyncio.run(story())


def spoil(path: Path, offset: int) -> None:
    """Corrupt data on a disk silently."""
    with path.open("r+b") as file:
        file.seek(offset)
        file.write(b"rot")


def test_corruption_on_both_disks_returns_an_error(array: Array) -> None:
    async def story() -> None:
        async with server(array) as db_server:
            assert await db_server.write(0, os.urandom(BLOCK))
            for disk in ("disk-1", "disk-2"):
                spoil(array.folder / disk / "platters", DATA_OFFSET)
            assert await db_server.read(0) is None
            assert await db_server.write(0, bytes(BLOCK))
            assert await db_server.read(0) == bytes(BLOCK)
            assert (await array.owner())["health"] == "healthy", "rot is no reason to leave a disk out"

    asyncio.run(story())


def test_only_one_server_has_the_lun(array: Array) -> None:
    async def story() -> None:
        async with server(array, "a") as first:
            assert await first.write(0, b"a".ljust(BLOCK))
            with pytest.raises(ArrayError, match="reserved by a"):
                await send_to_owning_controller(array.controllers, {"op": "reserve", "initiator": "b"})
            async with connected(array, "b") as foreign:
                assert "reserved by a" in foreign.multipath.fenced
                assert not await foreign.write(0, b"b".ljust(BLOCK))
            async with server(array, "b", preempt=True) as second:
                assert not await first.write(0, b"late".ljust(BLOCK))
                assert "reserved by b" in first.multipath.fenced
                assert (await second.read(0) or b"").strip() == b"a"

    asyncio.run(story())


def test_passive_controller_is_not_trusted_on_owner_state(array: Array) -> None:
    async def story() -> None:
        async with server(array, "a"):
            first = (await array.owner())["controller"]
            array.kill(first)
            second = (await array.owner())["controller"]
            array.start(first)
            while any("unreachable" in status for status in await controller_statuses(array.controllers)):
                await asyncio.sleep(0.05)
            state = await owner_status(array.controllers)
            assert (state["controller"], state["reserved_by"]) == (second, "a")
            array.kill(second)
            array.kill(first)
            with pytest.raises(ArrayError) as nobody:
                await owner_status(array.controllers)
            assert nobody.value.code == ReplyStatus.NOT_OWNER
            assert str(nobody.value).count(LOCALHOST) >= 2

    asyncio.run(story())


@pytest.mark.thorough
def test_a_reservation_outlives_its_controller(array: Array) -> None:
    async def story() -> None:
        async with server(array, "a"):
            array.kill((await array.owner())["controller"])
            assert (await array.owner())["reserved_by"] == "a"
            with pytest.raises(ArrayError, match="reserved by a"):
                await send_to_owning_controller(array.controllers, {"op": "reserve", "initiator": "b"})

    asyncio.run(story())


def test_a_silent_holder_keeps_its_reservation_until_it_is_claimed(array: Array) -> None:
    async def story() -> None:
        await array.ask("reserve", initiator="a")
        await asyncio.sleep(1.1)
        with pytest.raises(ArrayError, match="reserved by a"):
            await send_to_owning_controller(array.controllers, {"op": "reserve", "initiator": "b"})
        async with server(array, "b", if_silent_s=1) as second:
            assert await second.write(0, b"b".ljust(BLOCK))

    asyncio.run(story())


def test_a_claim_spares_an_active_holder(array: Array) -> None:
    async def story() -> None:
        async with server(array, "a"):
            claim = {"op": "reserve", "initiator": "b", "if_silent_s": 0.9}
            with pytest.raises(ArrayError, match="reserved by a"):
                await send_to_owning_controller(array.controllers, claim)
            assert (await array.ask("reserve", initiator="b", if_silent_s=0))["before"] == "a"

    asyncio.run(story())


@pytest.mark.thorough
def test_a_second_disk_fails_during_the_rebuild(array: Array) -> None:
    """The one that is rebuilt is not current: the array stands still until the other one is back."""

    async def story() -> None:
        async with server(array) as db_server:
            async with Traffic(db_server):
                array.kill("disk-2")
            array.start("disk-2")
            await array.ask("replace", slot=1)
            array.kill("disk-1")
            writing = asyncio.ensure_future(db_server.write(0, b"later".ljust(BLOCK)))
            await asyncio.sleep(1)
            array.start("disk-1")
            assert await writing
            await array.healthy()
            assert await db_server.lost() == []

    asyncio.run(story())


@pytest.mark.thorough
def test_a_controller_fails_during_the_rebuild_and_the_other_one_goes_on(array: Array) -> None:
    async def story() -> None:
        async with server(array) as db_server:
            async with Traffic(db_server):
                array.kill("disk-2")
            for old in (array.folder / "disk-2").iterdir():
                old.unlink()
            array.start("disk-2")
            await array.ask("rebuild-rate", bytes_per_s=1 << 20)
            await array.ask("replace", slot=1)
            async with Traffic(db_server):
                before = await array.owner()
                array.kill(before["controller"])
                after = await array.owner()
            assert (before["health"], after["controller"] == before["controller"]) == ("rebuilding", False)
            await array.ask("rebuild-rate", bytes_per_s=1 << 30)
            await array.healthy()
            assert await db_server.lost() == []
        assert array.platters("disk-1") == array.platters("disk-2")

    asyncio.run(story())


@pytest.mark.thorough
def test_the_only_current_disk_is_kept_although_the_one_that_is_rebuilt_is_quicker(array: Array) -> None:
    async def story() -> None:
        async with server(array) as db_server:
            async with Traffic(db_server):
                array.kill("disk-2")
            array.start("disk-2")
            await array.ask("rebuild-rate", bytes_per_s=1 << 20)
            await array.ask("replace", slot=1)
            before = await array.rebuilding()
            await array.ask_disk("disk-1", "delay", seconds=0.3)
            for number in range(6):
                assert await db_server.write(0, str(number).encode().ljust(BLOCK))
            after = await array.owner()
            await array.ask_disk("disk-1", "delay", seconds=0)
            assert [disk["state"] for disk in after["disks"]] == ["in sync", "rebuilding"]
            assert after["epoch"] == before["epoch"], "the array has not stood still"
            await array.ask("rebuild-rate", bytes_per_s=1 << 30)
            await array.healthy()
            assert await db_server.lost() == []

    asyncio.run(story())

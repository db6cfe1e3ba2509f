"""An abandoned write must never be applied late, where it would overwrite a newer block."""

import asyncio
import time
from collections.abc import Iterator
from contextlib import suppress
from pathlib import Path

import pytest

from lab.services.array.metadata import DATA_OFFSET
from lab.services.array.wire import REQUEST, REQUEST_MAGIC, ArrayError, ArrayRequestType, ClientConnection, connect
from tests.integration.services.array.boxes import LOCALHOST, Array

BLOCK = 4096
OLD, NEW = b"old".ljust(BLOCK, b"."), b"new".ljust(BLOCK, b".")


@pytest.fixture
def array(tmp_path: Path) -> Iterator[Array]:
    boxes = Array(tmp_path, {"peer": 60.0})  # on a busy machine, too, the owner stays the owner
    boxes.start()
    try:
        yield boxes
    finally:
        boxes.stop()


async def logged_in(array: Array) -> ClientConnection:
    """Log server a in to the owning controller, which may still change just after startup."""
    for _ in range(100):
        link = await connect((LOCALHOST, array.ports[(await array.owner())["controller"]]))
        with suppress(ArrayError):
            await link.request_json(ArrayRequestType.LOGIN, {"initiator": "a"})
            return link
        await asyncio.sleep(0.1)
    raise AssertionError("no controller lets the server in")


def send(link: ClientConnection, *parts: bytes) -> None:
    assert link.transport is not None
    link.transport.write(b"".join(parts))


def test_a_partial_write_is_harmless_after_a_path_switch(array: Array) -> None:
    async def story() -> None:
        await array.ask("reserve", initiator="a")
        before = await logged_in(array)
        send(before, REQUEST.pack(REQUEST_MAGIC, ArrayRequestType.WRITE, 77, 0, BLOCK), OLD[:100])
        await asyncio.sleep(0.1)
        after = await logged_in(array)
        await after.request(ArrayRequestType.WRITE, 0, 0, NEW)
        if not before.closed:
            send(before, OLD[100:])
        await asyncio.sleep(0.3)
        assert await after.request(ArrayRequestType.READ, 0, BLOCK) == NEW
        assert before.closed

    asyncio.run(story())


@pytest.mark.parametrize("goes", ["the server changes its path", "another server takes the LUN"])
def test_an_in_flight_write_finishes_before_later_requests(array: Array, goes: str) -> None:
    async def story() -> None:
        await array.ask("reserve", initiator="a")
        before = await logged_in(array)
        await before.request(ArrayRequestType.WRITE, 0, 0, bytes(BLOCK))
        for disk in ("disk-1", "disk-2"):
            await array.ask_disk(disk, "delay", seconds=3)
        begin = time.monotonic()
        lost = before.request(ArrayRequestType.WRITE, 0, 0, OLD)
        await asyncio.sleep(0.1)
        before.close()
        with pytest.raises(ArrayError):
            await lost
        for disk in ("disk-1", "disk-2"):
            await array.ask_disk(disk, "delay", seconds=0)
        if goes == "another server takes the LUN":
            await array.ask("reserve", initiator="b", preempt=True)
            assert time.monotonic() - begin > 2.5, "what a had under way was waited for"
            return
        after = await logged_in(array)
        await after.request(ArrayRequestType.WRITE, 0, 0, NEW)
        await asyncio.sleep(0.8)
        assert await after.request(ArrayRequestType.READ, 0, BLOCK) == NEW

    asyncio.run(story())


@pytest.mark.parametrize("way", ["half of it", "a slow disk"])
def test_a_disk_drops_requests_from_before_a_new_login(array: Array, way: str) -> None:
    async def story() -> None:
        array.stop()
        array.start("disk-1")
        answer, at = {"epoch": 1000, "controller": "c"}, (LOCALHOST, array.ports["disk-1"])
        before = await connected(at)
        await before.request_json(ArrayRequestType.LOGIN, answer)
        if way == "a slow disk":
            await array.ask_disk("disk-1", "delay", seconds=0.4)
            before.request(ArrayRequestType.WRITE, DATA_OFFSET, 0, OLD)
        else:
            send(before, REQUEST.pack(REQUEST_MAGIC, ArrayRequestType.WRITE, 77, DATA_OFFSET, BLOCK), OLD[:100])
        await asyncio.sleep(0.1)
        after = await connected(at)
        await after.request_json(ArrayRequestType.LOGIN, answer)
        await array.ask_disk("disk-1", "delay", seconds=0)
        await after.request(ArrayRequestType.WRITE, DATA_OFFSET, 0, NEW)
        if way == "half of it" and not before.closed:
            send(before, OLD[100:])
        await asyncio.sleep(0.6)
        assert await after.request(ArrayRequestType.READ, DATA_OFFSET, BLOCK) == NEW

    asyncio.run(story())


async def connected(address: tuple[str, int]) -> ClientConnection:
    end = time.monotonic() + 60
    while True:
        try:
            return await connect(address)
        except ArrayError:
            if time.monotonic() > end:
                raise
            await asyncio.sleep(0.05)


def test_closing_a_link_discards_pending_data() -> None:
    async def story() -> None:
        streams = asyncio.get_running_loop().create_future()  # a writer that is not kept closes the connection
        server = await asyncio.start_server(lambda *both: streams.set_result(both), LOCALHOST, 0, limit=1024)
        link = await connect(server.sockets[0].getsockname()[:2])
        for _ in range(8):
            send(link, bytes(1 << 20))
        stream, _ = await streams
        await asyncio.sleep(0.2)
        link.close()
        with pytest.raises(ConnectionResetError):
            while await stream.read(1 << 16):
                pass
        server.close()

    asyncio.run(story())

"""The wire protocol with split and batched frames, and with invalid peers."""

import asyncio
import struct
from typing import Any

import pytest

from lab.services.array.wire import (
    MAX_FRAME_BYTES,
    REPLY,
    REPLY_MAGIC,
    REQUEST,
    REQUEST_MAGIC,
    ArrayError,
    ArrayRequest,
    ArrayRequestType,
    ClientConnection,
    ReplyStatus,
    ServerSideConnection,
    await_reply,
    connect,
    listen,
)


class Echo:
    """Answers a write with its body, a read with zeros, refuses a flush, and never answers a ping."""

    def __init__(self) -> None:
        self.sessions: set[ServerSideConnection] = set()
        self.seen: list[ArrayRequest] = []

    def handle(self, session: ServerSideConnection, request: ArrayRequest) -> None:
        self.seen.append(request)
        if request.command == ArrayRequestType.FLUSH:
            session.reply_with_error(request.tag, ArrayError(ReplyStatus.FENCED, "no"))
        elif request.command != ArrayRequestType.PING:
            session.reply(request.tag, body=request.body or bytes(request.length))


class Wire:
    """A transport that records what is written."""

    def __init__(self) -> None:
        self.sent = b""
        self.aborted = False

    def write(self, data: bytes) -> None:
        self.sent += data

    def writelines(self, parts: tuple[bytes, ...]) -> None:
        self.sent += b"".join(parts)

    def abort(self) -> None:
        self.aborted = True

    def get_extra_info(self, _: str) -> None:
        return None

    def set_write_buffer_limits(self, _: int) -> None:
        return None


def session_of(service: Echo) -> tuple[ServerSideConnection, Any]:
    session, wire = ServerSideConnection(service), Wire()
    session.connection_made(wire)  # type: ignore[arg-type]
    return session, wire


@pytest.mark.parametrize("piece", [1, 7, 31, 10_000])
def test_a_stream_is_cut_into_its_requests_however_it_arrives(piece: int) -> None:
    service = Echo()
    session, wire = session_of(service)
    bodies = [b"", b"x" * 4096, b"y" * 20_000]
    stream = b"".join(
        REQUEST.pack(REQUEST_MAGIC, ArrayRequestType.WRITE, n, 0, len(body)) + body for n, body in enumerate(bodies)
    )
    for begin in range(0, len(stream), piece):
        session.data_received(stream[begin : begin + piece])
    assert [request.body for request in service.seen] == bodies
    assert wire.sent.count(REPLY_MAGIC) == 3
    assert REPLY.unpack_from(wire.sent)[1] == ReplyStatus.OK


@pytest.mark.parametrize(
    "stream",
    [
        b"GET / HTTP/1.1\r\nHost: array\r\n\r\n",
        REQUEST.pack(REQUEST_MAGIC, ArrayRequestType.WRITE, 1, 0, MAX_FRAME_BYTES + 1),
    ],
)
def test_an_invalid_peer_is_disconnected(stream: bytes) -> None:
    service = Echo()
    session, wire = session_of(service)
    session.data_received(stream)
    assert wire.aborted
    assert session.closed
    assert not service.seen


def test_replies_match_requests_in_any_order_and_late_ones_are_harmless() -> None:
    async def story() -> None:
        link, wire = ClientConnection(), Wire()
        link.connection_made(wire)  # type: ignore[arg-type]
        first, second = link.request(ArrayRequestType.READ, 0, 1), link.request(ArrayRequestType.READ, 0, 1)
        link.data_received(REPLY.pack(REPLY_MAGIC, 0, 2, 1) + b"b" + REPLY.pack(REPLY_MAGIC, 0, 9, 0))
        link.data_received(REPLY.pack(REPLY_MAGIC, ReplyStatus.CORRUPT, 1, 3) + b"rot")
        assert await second == b"b"
        with pytest.raises(ArrayError, match="rot") as caught:
            await first
        assert caught.value.code is ReplyStatus.CORRUPT
        with pytest.raises(ArrayError, match="no answer in"):
            await await_reply(link.request(ArrayRequestType.READ, 0, 1), 0.01)

    asyncio.run(story())


def test_a_broken_connection_fails_pending_requests_and_is_reported_once() -> None:
    async def story() -> None:
        service = Echo()
        server = await listen(service, ("127.0.0.1", 0))
        link = await connect(server.sockets[0].getsockname()[:2])
        reports: list[ClientConnection] = []
        link.on_lost = reports.append
        assert await link.request(ArrayRequestType.WRITE, body=b"w" * 50_000) == b"w" * 50_000
        with pytest.raises(ArrayError, match="no") as caught:
            await link.request(ArrayRequestType.FLUSH)
        assert caught.value.code is ReplyStatus.FENCED
        waiting = link.request(ArrayRequestType.PING, body=b"{}")
        await asyncio.sleep(0.05)
        for session in list(service.sessions):
            session.close()
        with pytest.raises(ArrayError, match="lost"):
            await waiting
        assert reports == [link]
        with pytest.raises(ArrayError, match="closed"):
            await link.request(ArrayRequestType.READ, 0, 1)
        server.close()

    asyncio.run(story())


def test_a_refused_connection_gives_a_one_line_error() -> None:
    with pytest.raises(ArrayError, match="does not answer"):
        asyncio.run(connect(("127.0.0.1", 1)))


def test_a_body_that_is_no_json_is_refused() -> None:
    with pytest.raises(ArrayError, match="not a JSON"):
        ArrayRequest(ArrayRequestType.MANAGE, 1, 0, 0, b"[").parse_json_body()
    assert struct.calcsize(REQUEST.format) == 28

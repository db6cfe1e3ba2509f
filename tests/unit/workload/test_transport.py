"""A request of the simulated clients waits only for the server, never for another request."""

import asyncio
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager, closing, suppress
from typing import Any

import httpx
import pytest

from lab.workload.transport import ExclusiveConnectionTransport

BACKLOG = 15


async def answer_with_client_port(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
    """Serve one connection. The answer to /hang never ends, and the one to /break ends too early."""
    port = writer.get_extra_info("peername")[1]
    with closing(writer), suppress(asyncio.IncompleteReadError, ConnectionError):
        while True:
            path = (await reader.readuntil(b"\r\n\r\n")).split()[1]
            writer.write(b"HTTP/1.1 200 OK\r\nContent-Length: 5\r\n\r\n")
            if path == b"/break":
                return
            if path != b"/hang":
                writer.write(b"%05d" % port)


@asynccontextmanager
async def open_client(transport: httpx.AsyncBaseTransport) -> AsyncIterator[httpx.AsyncClient]:
    with closing(await asyncio.start_server(answer_with_client_port, "127.0.0.1", 0)) as server:
        url = f"http://127.0.0.1:{server.sockets[0].getsockname()[1]}"
        async with httpx.AsyncClient(base_url=url, transport=transport, timeout=30) as client:
            yield client


async def count_loop_turns_between_first_and_last_send(transport: httpx.AsyncBaseTransport) -> int:
    """Send a backlog over idle connections. On a busy machine, one turn of the event loop can take 0.3 s."""
    turn = 0
    sent_in_turn = []

    async def trace(event: str, _info: Any) -> None:
        if event == "http11.send_request_headers.started":
            sent_in_turn.append(turn)

    async with open_client(transport) as client:
        await asyncio.gather(*(client.get("/") for _ in range(BACKLOG)))
        backlog = asyncio.gather(*(client.get("/", extensions={"trace": trace}) for _ in range(BACKLOG)))
        while not backlog.done():
            turn += 1
            await asyncio.sleep(0)
        await backlog
    return max(sent_in_turn) - min(sent_in_turn)


def test_a_backlog_is_sent_at_once() -> None:
    assert asyncio.run(count_loop_turns_between_first_and_last_send(ExclusiveConnectionTransport())) == 0


def test_httpx_alone_sends_a_backlog_one_by_one() -> None:
    """When this fails with a newer httpx, the lab's transport can be deleted."""
    assert asyncio.run(count_loop_turns_between_first_and_last_send(httpx.AsyncHTTPTransport())) >= BACKLOG - 1


@pytest.mark.parametrize(
    ("path", "timeout_s", "error"), [("/hang", 0.2, TimeoutError), ("/break", 30, httpx.RemoteProtocolError)]
)
def test_a_connection_is_kept_until_it_fails(path: str, timeout_s: float, error: type[Exception]) -> None:
    async def run() -> None:
        async with open_client(ExclusiveConnectionTransport()) as client:
            port = (await client.get("/")).text
            assert (await client.get("/")).text == port
            with pytest.raises(error):
                await asyncio.wait_for(client.get(path), timeout_s)
            assert (await client.get("/")).text != port

    asyncio.run(run())

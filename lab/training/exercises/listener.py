"""Limits on the number and the age of connections, so that a device without a card cannot block the exercise."""

import socket
import time
from collections import Counter
from contextlib import suppress
from dataclasses import dataclass
from http import HTTPStatus
from typing import Any

from starlette.types import ASGIApp, Message, Receive, Scope, Send

MAX_CONNECTIONS = 500  # well below the usual 1,024 file descriptors
ANONYMOUS_S = 10.0  # for the TLS handshake and a request with a card
REQUEST_S = 300.0  # for a card holder's request, with its body and answer


@dataclass
class AcceptedConnection:
    """An open TCP connection, which is closed when `time.monotonic()` passes its `deadline`."""

    socket: socket.socket
    deadline: float
    anonymous: bool = True


class ConnectionLimitingSocket(socket.socket):
    """A listening socket for asyncio that limits the number and the age of its connections.

    uvicorn's own limits are not enough: they apply only after the TLS handshake and the first request.
    """

    def __init__(self) -> None:
        super().__init__(proto=socket.IPPROTO_TCP)  # for asyncio to set TCP_NODELAY
        self._open: dict[tuple[str, int], AcceptedConnection] = {}

    def accept(self) -> tuple[socket.socket, Any]:
        """Accept a connection, or close an old connection if too many are open.

        At the limit, close the oldest unauthenticated connection of the IP address with the most such
        connections. Then raise BlockingIOError, so that asyncio tries again.
        """
        self.close_expired_connections()
        if len(self._open) >= MAX_CONNECTIONS:
            candidates = [peer for peer, connection in self._open.items() if connection.anonymous] or [*self._open]
            counts = Counter(host for host, _ in candidates)
            self._close_connection(max(candidates, key=lambda peer: counts[peer[0]]))
            raise BlockingIOError  # asyncio closes that one, and calls again
        accepted, peer = super().accept()
        self._open[peer] = AcceptedConnection(accepted, time.monotonic() + ANONYMOUS_S)
        return accepted, peer

    def close_expired_connections(self) -> None:
        """Close the connections whose time limit has expired.

        The caller must call this method regularly from the web server's event loop.
        """
        now = time.monotonic()
        for peer, connection in list(self._open.items()):
            if connection.deadline < now or connection.socket.fileno() < 0:
                self._close_connection(peer)

    def wrap_app_to_extend_connection_timeout(self, app: ASGIApp) -> ASGIApp:
        """Return a wrapper of the web application that keeps signed-in users' connections open for longer.

        Each request postpones the time at which its connection is closed. A request that is rejected with
        HTTP 403 does not postpone that time.
        """

        async def watched(scope: Scope, receive: Receive, send: Send) -> None:
            if (connection := self._open.get(scope.get("client") or ("", 0))) is None:
                return await app(scope, receive, send)
            before = connection.deadline, connection.anonymous
            connection.deadline, connection.anonymous = time.monotonic() + REQUEST_S, False

            async def answer(message: Message) -> None:
                if message.get("status") == HTTPStatus.FORBIDDEN:
                    connection.deadline, connection.anonymous = before
                await send(message)

            await app(scope, receive, answer)

        return watched

    def _close_connection(self, peer: tuple[str, int]) -> None:
        with suppress(OSError):  # it is closed already
            self._open.pop(peer).socket.shutdown(socket.SHUT_RDWR)

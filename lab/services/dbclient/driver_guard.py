"""A workaround for a crash of python-oracledb 26.2 when a connection is lost at the wrong moment.

With a call timeout, the driver sends a request, and the break after a timeout, one turn of the event loop after it has
checked the connection. If the connection is lost in that turn, it writes to a transport that is gone: a segmentation
fault. Failovers on a busy machine do that. Remove this when tests/integration/services/dbclient/test_driver_guard.py
passes without it.

After a cancelled call, the driver also waits for the server without any limit. A frozen server that is then
powered off never answers, so this module limits that wait.
"""

from __future__ import annotations

import asyncio
from functools import cache
from typing import Any

import oracledb
from oracledb import thin_impl  # type: ignore[attr-defined]

SEND_METHODS = ("_process_message_helper", "_process_timeout_helper")
CANCEL_TIMEOUT_S = 0.25  # for the server to confirm that a call is cancelled


class ClosingConnection(oracledb.AsyncConnection):
    """A connection whose `close` always closes its socket, `wire`.

    The driver leaves the socket open if its rollback or logoff fails, as after a call that was cancelled while the
    network was down. When the network is back, that session would keep its row locks until the program ends.
    """

    wire: asyncio.Transport

    async def close(self) -> None:
        """Roll back and log off if the server still answers, and close the socket in any case."""
        try:
            await super().close()
        finally:
            self.wire.abort()


@cache
def patch_driver_against_crash() -> None:
    """Patch python-oracledb's async connections to raise ConnectionResetError instead of crashing the process."""
    protocol, original = thin_impl.AsyncProtocol, thin_impl.BaseAsyncProtocol

    def connection_made(self: Any, transport: Any) -> None:
        self.wire = transport

    def guarded(name: str) -> Any:
        async def send(self: Any, *arguments: Any) -> Any:
            if self.wire.is_closing():
                raise ConnectionResetError("The database closed the connection")
            return await getattr(original, name)(self, *arguments)

        return send

    async def reset(self: Any) -> None:
        task = asyncio.current_task()
        try:  # `wait_for` would start the reset one turn later, when the transport may be gone
            async with asyncio.timeout(CANCEL_TIMEOUT_S if task and task.cancelling() else None):
                await original._reset(self)
        except TimeoutError:
            self.wire.abort()

    protocol._reset = reset
    protocol.connection_made = connection_made
    for name in SEND_METHODS:
        setattr(protocol, name, guarded(name))

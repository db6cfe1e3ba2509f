"""A connection that is lost in any turn of the event loop ends a call with an error, and never the process."""

import asyncio
import subprocess
import sys
import time
from contextlib import suppress

import oracledb
import pytest

from lab.core.settings import PROJECT
from lab.services.dbclient.driver_guard import patch_driver_against_crash
from standin.tests.wire.server_thread import ServerThread
from standin.tests.wire.valve import Valve

CALL_TIMEOUT = 0.05
made: list[asyncio.Transport] = []


class NotingLoop(asyncio.SelectorEventLoop):
    async def create_connection(self, *arguments, **named):  # type: ignore[no-untyped-def]
        wire, protocol = await super().create_connection(*arguments, **named)
        made.append(wire)
        return wire, protocol


async def lose_connection(dsn: str, turns: int, moment: str) -> None:
    """Drop the connection a number of event loop turns after a call starts, times out or is cancelled."""
    connection = await oracledb.connect_async(user="his", password="secret", dsn=dsn)
    connection.call_timeout = int(CALL_TIMEOUT * 1000)
    wire, call = made[-1], asyncio.ensure_future(connection.ping())
    if moment != "begun":
        wire.pause_reading()
        await asyncio.sleep(CALL_TIMEOUT / 5)
    if moment == "cancelled":
        call.cancel()
    if moment == "timed out":
        time.sleep(CALL_TIMEOUT)  # a busy machine
    for _ in range(turns):
        await asyncio.sleep(0)
    wire.abort()
    with suppress(oracledb.Error, OSError, asyncio.CancelledError):
        await call


@pytest.mark.parametrize("moment", ["begun", "timed out", "cancelled"])
def test_connection_loss_does_not_crash_the_process(server: ServerThread, moment: str) -> None:
    command = [sys.executable, "-m", __name__, server.dsn, moment]
    done = subprocess.run(command, cwd=PROJECT, capture_output=True, text=True, timeout=120)
    assert done.returncode == 0, done.stderr


def test_a_cancelled_call_ends_although_the_server_stays_silent(server: ServerThread) -> None:
    async def cancel_call(valve: Valve) -> None:
        connection = await oracledb.connect_async(user="his", password="secret", dsn=f"127.0.0.1:{valve.port}/XEPDB1")
        connection.call_timeout = 1500
        valve.freeze()
        call = asyncio.ensure_future(connection.cursor().execute("SELECT 1 FROM dual"))
        await asyncio.sleep(CALL_TIMEOUT)
        call.cancel()
        await asyncio.wait([call], timeout=15)
        assert call.cancelled()
        with suppress(oracledb.Error, OSError):  # as the pool does; this must not crash the driver
            connection.autocommit = False
            await connection.close()

    patch_driver_against_crash()
    with Valve(server.port) as valve:
        asyncio.run(cancel_call(valve))


if __name__ == "__main__":
    patch_driver_against_crash()
    with asyncio.Runner(loop_factory=NotingLoop) as runner:
        for turn in range(6):
            runner.run(lose_connection(sys.argv[1], turn, sys.argv[2]))

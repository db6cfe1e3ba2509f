"""A PostgreSQL backend that ends with a request unread resets its socket, which uvloop reports only once."""

import asyncio
import os
import signal
import subprocess

import pytest

from standin.loop import run
from standin.pg.commands import SimpleQuery
from standin.pg.connection import ConnectionLost, PgConnection


@pytest.mark.thorough
def test_a_request_to_a_backend_that_is_shutting_down_does_not_wait_forever(postgres_dsn: str) -> None:
    async def send_during_shutdown() -> None:
        connection = await PgConnection.open(postgres_dsn)
        os.kill(connection.pid, signal.SIGSTOP)
        await asyncio.sleep(0.1)
        os.kill(connection.pid, signal.SIGTERM)
        # The request is longer than what the backend reads at once.
        request = asyncio.ensure_future(connection.run([SimpleQuery("SELECT 1" + " " * 20_000)]))
        await asyncio.sleep(0)
        os.kill(connection.pid, signal.SIGCONT)
        # This blocks the event loop until the backend has ended.
        subprocess.run(["tail", f"--pid={connection.pid}", "-s", "0.05", "-f", os.devnull], timeout=10, check=True)
        with pytest.raises(ConnectionLost):
            await asyncio.wait_for(request, 10)
        await connection.close()

    run(send_during_shutdown())

"""A limit in docs/how-to/application.md, on the real driver: a logon that hangs stops python-oracledb's pool."""

import select
import socket
import subprocess
import sys
from collections.abc import Iterator
from contextlib import contextmanager

import pytest

from lab.results.diagnosis.pools import list_recommended_settings
from tests.bench.pools import pool_client

TCP_REPAIR = 19  # linux/tcp.h; such a socket closes without a packet. It needs root.


@contextmanager
def pool_with_lost_logon(*overrides: str) -> Iterator[socket.socket]:
    """Run a pool whose first logon is accepted and then forgotten, as by a fenced node. Yield its listener."""
    settings = [*list_recommended_settings("python-oracledb"), *overrides]
    command = [sys.executable, pool_client.__file__, "python-oracledb", *settings]
    with (
        socket.create_server(("127.0.0.1", 0)) as listener,
        subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.DEVNULL, text=True) as client,
    ):
        dsn = "{}:{}/his".format(*listener.getsockname())
        print("user", "password", dsn, "COMMIT", "COMMIT", sep="\t", file=client.stdin, flush=True)
        listener.settimeout(60)
        with listener.accept()[0] as logon:
            assert logon.recv(4096)
            while select.select([logon], [], [], 5)[0]:  # the request can have a second packet
                assert logon.recv(4096)
            logon.setsockopt(socket.IPPROTO_TCP, TCP_REPAIR, 1)
        yield listener


@pytest.mark.thorough
@pytest.mark.timeout(600)
def test_only_keepalive_makes_the_pool_try_again_after_a_lost_logon() -> None:
    with pool_with_lost_logon("expire_time=0") as without_keepalive, pool_with_lost_logon() as with_keepalive:
        assert select.select([without_keepalive, with_keepalive], [], [], 300)[0] == [with_keepalive]

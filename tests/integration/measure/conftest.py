"""Two stand-in databases that are prepared as the guide says, and relays that can crash or go silent."""

import ctypes
import re
import select
import socket
import struct
import threading
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from pathlib import Path
from typing import NamedTuple

import pytest

from lab.core.wait import deliberate_sleep
from standin.config import Settings
from standin.pg import open_database
from standin.pg.bootstrap import bootstrap
from standin.tests.wire.postgres import prepared, private_postgres
from standin.tests.wire.server_thread import ServerThread

from .harness import Command, new_command, read_guides_sql, run_sql

SO_ATTACH_FILTER, SO_DETACH_FILTER, BPF_RETURN = 26, 27, 6  # of Linux


class Database(NamedTuple):
    dsn: str
    port: int
    postgres: str
    log: Path


class Relay:
    """A TCP relay to `port`. With None, it closes all connections. What `silent` has stopped stays silent.

    With an `instance` of two letters, the clients take the database behind it for that instance of a RAC.
    """

    def __init__(self, port: int | None) -> None:
        self.port, self.silent, self.hangs_at, self.sent = port, False, b"never", bytearray()
        self.accepted, self.open, self.most_open = 0, set[socket.socket](), 0
        self.logon_s = 0
        self.instance = b"XE"
        self.listener = socket.create_server(("127.0.0.1", 0))
        self.dsn = f"127.0.0.1:{self.listener.getsockname()[1]}/XEPDB1"
        self.address = f"(ADDRESS=(PROTOCOL=tcp)(HOST=127.0.0.1)(PORT={self.listener.getsockname()[1]}))"
        threading.Thread(target=self._accept, daemon=True).start()

    @contextmanager
    def dark(self) -> Iterator[None]:
        """Be a server without power. A socket filter drops every packet for the listener, so a SYN gets no answer."""
        drop_all = ctypes.create_string_buffer(struct.pack("HBBI", BPF_RETURN, 0, 0, 0))
        self.listener.setsockopt(socket.SOL_SOCKET, SO_ATTACH_FILTER, struct.pack("HP", 1, ctypes.addressof(drop_all)))
        self.silent = True
        yield
        self.listener.setsockopt(socket.SOL_SOCKET, SO_DETACH_FILTER, 0)
        self.silent = False

    def _accept(self) -> None:
        with suppress(OSError), self.listener:
            while client := self.listener.accept()[0]:
                self.open.add(client)
                self.accepted, self.most_open = self.accepted + 1, max(self.most_open, len(self.open))
                threading.Thread(target=self._copy, args=(client, self.port), daemon=True).start()

    def _copy(self, client: socket.socket, port: int | None) -> None:
        with suppress(OSError, EOFError), client, socket.create_connection(("127.0.0.1", port or 0)) as server:
            silent = False
            for end in (client, server):
                end.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            while self.port == port:
                for source in select.select([client] if silent else [client, server], [], [], 0.02)[0]:
                    if not (data := source.recv(65536)):
                        raise EOFError
                    self.sent.extend(data if source is client else b"")
                    if b"AUTH_PASSWORD" in data:
                        deliberate_sleep(self.logon_s)
                    data = re.sub(rb"(?s)(AUTH_(?:SC_)?INSTANCE_?NAME.{1,6})XE", rb"\1" + self.instance, data)
                    if not (silent := silent or self.silent or self.hangs_at in data):
                        (server if source is client else client).sendall(data)
        self.open.discard(client)


def serve(postgres: str) -> ServerThread:
    return ServerThread(Settings(listen="127.0.0.1", port=0), lambda: open_database({"dsn": postgres}))


def follow_guide(postgres: str) -> None:
    bootstrap(postgres, "manager")
    with serve(postgres) as server:
        run_sql(server.dsn, *read_guides_sql(0), user="system", password="manager")


@contextmanager
def start_database(standby: bool = False) -> Iterator[Database]:
    with private_postgres(like=prepared(follow_guide)) as instance:
        if standby:
            instance.stop()
            (instance.root / "data/standby.signal").touch()
            (instance.root / "data/standby.signal").chmod(0o666)
            instance.start()
        with serve(instance.dsn) as server:
            yield Database(server.dsn, server.port, instance.dsn, instance.root / "log")


@pytest.fixture(scope="module")
def main() -> Iterator[Database]:
    with start_database() as database:
        yield database


@pytest.fixture
def other() -> Iterator[Database]:
    with start_database() as database:
        yield database


@pytest.fixture
def relay(main: Database) -> Iterator[Relay]:
    yield (relay := Relay(main.port))
    relay.listener.shutdown(socket.SHUT_RDWR)


@pytest.fixture
def second_relay() -> Iterator[Relay]:
    yield (relay := Relay(None))
    relay.listener.shutdown(socket.SHUT_RDWR)


@pytest.fixture
def command() -> Iterator[Command]:
    with new_command() as command:
        yield command

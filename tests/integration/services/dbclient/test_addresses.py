"""The client logs on past silent, frozen and refusing addresses, and reports the listener's own error."""

import asyncio
import socket
import threading
from collections.abc import Iterator
from contextlib import ExitStack, suppress
from pathlib import Path

import oracledb
import pytest

from lab.core.wait import deliberate_sleep_async
from lab.services.dbclient.logon import ConnectionFactory
from lab.services.dbclient.loss import ConnectionLossScope, classify_connection_loss, find_ora_code
from lab.services.dbclient.settings import HisSettings
from standin.tests.wire.server_thread import ServerThread
from standin.tns.connect import redirect, refuse

pytestmark = pytest.mark.thorough


def answer_each_client(listener: socket.socket, answer: bytes) -> None:
    with suppress(OSError):
        while True:
            with listener.accept()[0] as client:
                request = b""
                while b"CONNECT_DATA" not in request and (received := client.recv(4096)):
                    request += received
                client.sendall(answer)


class Network:
    """Listeners on loopback, and the kinds of those that the client has dialled."""

    def __init__(self, stack: ExitStack, database_port: int, password_file: Path) -> None:
        self._stack, self._password_file = stack, password_file
        self.ports = {"database": database_port}
        self.dialled: list[str] = []

    def address(self, kind: str) -> str:
        """Start a listener: silent, frozen, closed, an ORA number, or `NAME>KIND` for a redirect."""
        if kind not in self.ports:
            listener = self._stack.enter_context(socket.socket())
            listener.bind(("127.0.0.1", 0))
            self.ports[kind] = listener.getsockname()[1]
            if kind != "closed":
                listener.listen(0 if kind.startswith("silent") else 16)
                self._stack.callback(listener.shutdown, socket.SHUT_RDWR)
            if kind.startswith("silent"):  # with a full queue, the kernel drops each SYN
                self._stack.enter_context(socket.create_connection(listener.getsockname()))
            elif kind.isdigit() or ">" in kind:
                answer = refuse(int(kind)) if kind.isdigit() else redirect(self.address(kind.split(">")[1]), "(A=B)")
                threading.Thread(target=answer_each_client, args=(listener, answer), daemon=True).start()
        return f"(ADDRESS=(PROTOCOL=TCP)(HOST=127.0.0.1)(PORT={self.ports[kind]}))"

    def factory(self, kinds: str, options: str = "") -> ConnectionFactory:
        addresses = f"(ADDRESS_LIST={options}{''.join(map(self.address, kinds.split()))})"
        dsn = f"(DESCRIPTION=(RETRY_COUNT=50)(RETRY_DELAY=3){addresses}(CONNECT_DATA=(SERVICE_NAME=XEPDB1)))"
        return ConnectionFactory(HisSettings(dsn, "his", self._password_file))

    def log_on(self, factory: ConnectionFactory) -> None:
        dialled, kinds = self.dialled, {port: kind for kind, port in self.ports.items()}
        dialled.clear()

        class RecordingLoop(asyncio.SelectorEventLoop):
            async def create_connection(self, protocol, host, port):  # type: ignore[no-untyped-def, override]
                dialled.append(kinds[port])
                return await super().create_connection(protocol, host, port)

        async def ping() -> None:
            async with asyncio.timeout(60), await factory.connect(3) as connection:
                await connection.ping()

        with asyncio.Runner(loop_factory=RecordingLoop) as runner:
            runner.run(ping())


@pytest.fixture
def network(server: ServerThread, tmp_path: Path) -> Iterator[Network]:
    (tmp_path / "password").write_text("secret")
    with ExitStack() as stack:
        yield Network(stack, server.port, tmp_path / "password")


@pytest.mark.parametrize(
    ("addresses", "dialled"),
    [
        ("silent1 silent2 silent3 database", "silent1 silent2 silent3 database"),
        ("frozen closed 12514 database", "frozen closed 12514 database"),
        ("a>silent b>silent c>database", "a>silent silent b>silent c>database database"),
    ],
)
def test_each_bad_address_is_tried_once(network: Network, addresses: str, dialled: str) -> None:
    network.log_on(network.factory(addresses))
    assert network.dialled == dialled.split()


def test_a_silent_address_is_skipped_until_the_database_is_lost(network: Network) -> None:
    factory = network.factory("silent database")
    network.log_on(factory)
    network.log_on(factory)
    assert network.dialled == ["database"]
    factory.forget_silent_addresses()
    network.log_on(factory)
    assert network.dialled == ["silent", "database"]


def test_an_address_that_the_string_rules_out_is_not_dialled(network: Network) -> None:
    with pytest.raises(oracledb.Error, match="ORA-12170"):
        network.log_on(network.factory("silent database", "(FAILOVER=off)"))
    assert network.dialled == ["silent"]


@pytest.mark.parametrize(
    ("addresses", "code"),
    [("12514 silent", 12514), ("12505 closed", 12505), ("closed 12516", 12516), ("12520", 12520), ("closed", 12541)],
)
def test_the_listeners_error_is_reported(network: Network, addresses: str, code: int) -> None:
    with pytest.raises(oracledb.Error) as raised:
        network.log_on(network.factory(addresses))
    assert find_ora_code(raised.value) == f"ORA-{code}"
    assert classify_connection_loss(raised.value) is ConnectionLossScope.DATABASE


def test_a_logon_that_the_server_has_begun_to_answer_is_not_given_up(server: ServerThread, tmp_path: Path) -> None:
    async def forward(source: asyncio.StreamReader, target: asyncio.StreamWriter) -> None:
        while data := await source.read(65536):
            await deliberate_sleep_async(3 if b"AUTH_PASSWORD" in data else 0)
            target.write(data)

    async def relay(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        answers, requests = await asyncio.open_connection("127.0.0.1", server.port)
        await asyncio.gather(forward(reader, requests), forward(answers, writer))

    async def log_on() -> None:
        busy = await asyncio.start_server(relay, "127.0.0.1")
        dsn = f"127.0.0.1:{busy.sockets[0].getsockname()[1]}/XEPDB1"
        factory = ConnectionFactory(HisSettings(dsn, "his", tmp_path / "password", connect_timeout=60))
        async with await factory.connect(2) as connection:
            await connection.ping()

    (tmp_path / "password").write_text("secret")
    asyncio.run(log_on())

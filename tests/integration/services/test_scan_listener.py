"""Two SCAN listeners on loopback addresses, with python-oracledb as their client."""

import socket
import threading
from collections.abc import Iterator
from contextlib import ExitStack
from dataclasses import dataclass
from pathlib import Path

import oracledb
import pytest

from lab.services.scan import listener
from lab.services.scan.listener import ScanListener, ScanSettings
from standin.api import read_connect, refuse

A, B = "127.0.0.2", "127.0.0.3"
DATABASE_ERRORS = {A: 12516, B: 12520}  # the error tells which node's database the client has reached


@dataclass
class Pair:
    listeners: dict[str, ScanListener]
    local_addresses: set[str]

    def logon_error(self, connect_data: str = "(SERVICE_NAME=his)") -> str:
        address = f"(ADDRESS=(PROTOCOL=TCP)(HOST={A})(PORT={self.listeners[A].settings.port}))"
        with pytest.raises(oracledb.Error) as error:
            oracledb.connect(user="u", password="p", dsn=f"(DESCRIPTION={address}(CONNECT_DATA={connect_data}))")
        return str(error.value)


def refuse_one_client(database: socket.socket) -> None:
    with database.accept()[0] as client, client.makefile("rb") as stream:
        read_connect(stream.read)
        client.sendall(refuse(DATABASE_ERRORS[client.getsockname()[0]]))


@pytest.fixture
def pair(monkeypatch: pytest.MonkeyPatch, tmp_path: Path) -> Iterator[Pair]:
    pair = Pair({}, set())
    monkeypatch.setattr(listener, "is_local_address", pair.local_addresses.__contains__)
    monkeypatch.setattr(listener, "PEER_TIMEOUT_S", 1)
    with socket.create_server((A, 0)) as first, socket.create_server((A, 0)) as second:
        port, database_port = first.getsockname()[1], second.getsockname()[1]
    with ExitStack() as stack:
        for own, peer in ((A, B), (B, A)):
            database = stack.enter_context(socket.create_server((own, database_port)))
            threading.Thread(target=refuse_one_client, args=(database,), daemon=True).start()
            settings = ScanSettings(
                port, database_port, ["HIS"], f"on {own}", str(tmp_path / "held"), own, peer, peer, own
            )
            server = pair.listeners[own] = stack.enter_context(ScanListener(settings))
            threading.Thread(target=server.serve_forever, args=(0.01,)).start()
            stack.callback(server.shutdown)
        yield pair


@pytest.mark.parametrize("active", [A, B])
def test_a_client_is_sent_to_the_active_node_unless_the_pair_is_a_standby(pair: Pair, active: str, tmp_path: Path):
    assert "ORA-12514" in pair.logon_error()
    pair.local_addresses.add(f"on {active}")
    assert f"ORA-{DATABASE_ERRORS[active]}" in pair.logon_error()
    (tmp_path / "held").touch()
    assert "ORA-12514" in pair.logon_error()


@pytest.mark.parametrize("connect_data, error", [("(SID=HIS)", "ORA-12505"), ("(SERVICE_NAME=LIS)", "ORA-12514")])
def test_a_sid_or_an_unknown_service_is_refused(pair: Pair, connect_data: str, error: str):
    pair.local_addresses.add(f"on {A}")
    assert error in pair.logon_error(connect_data)


def test_clients_are_sent_to_a_silent_node_until_its_vip_has_moved(pair: Pair):
    pair.listeners[B].shutdown()
    assert f"ORA-{DATABASE_ERRORS[B]}" in pair.logon_error()
    pair.local_addresses.add(B)
    assert "ORA-12514" in pair.logon_error()


@pytest.mark.parametrize("junk", [b"", b"\0", bytes(8), b"GET / HTTP/1.0\r\n\r\n"])
def test_other_protocols_get_no_answer_and_no_traceback(pair: Pair, junk: bytes, capfd: pytest.CaptureFixture[str]):
    with socket.create_connection((A, pair.listeners[A].settings.port), 10) as client:
        client.sendall(junk)
        client.shutdown(socket.SHUT_WR)
        assert client.recv(1) == b""
    assert not capfd.readouterr().err


def test_only_an_address_of_this_machine_is_local():
    assert listener.is_local_address("127.0.0.1")
    assert not listener.is_local_address("192.0.2.77")

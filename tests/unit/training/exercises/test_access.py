"""Without a card nothing is served, and a card opens its own seat alone."""

import resource
import socket
import ssl
from collections.abc import Iterator
from contextlib import ExitStack, suppress
from dataclasses import replace
from pathlib import Path

import httpx
import pytest

from lab.core.errors import MachineNotReady
from lab.results.timeline import Kind
from lab.training.exercises.coordinator import ExerciseCoordinator
from lab.training.exercises.folder import ExerciseFolder
from lab.training.exercises.server import bind_web_server_socket, serve_exercise_pages

from .conftest import ExerciseDriver

pytestmark = pytest.mark.slow
OWN = ("/as/desk", "/files/exercise.js", "/desks/cashier", "/pages/desk.js", "/api/takings", "/api/prescriptions/7")
OTHERS = (
    *("/as/instructor", "/as/command", "/as/screen", "/desks/doctor", "/api/patients/1/record", "/api/desks"),
    *("/api/docs", "/health", "/files/desk.html.j2", "/api/prescriptions/7/%2e%2e/%2e%2e/desks", "/api/takings%3F"),
)


def test_without_a_code_nothing_is_served(room: ExerciseDriver) -> None:
    for path in ("/", "/c/", "/c/aaaaaaaaaaaa", "/c/卡", *OWN, *OTHERS):
        for method in ("GET", "POST", "PUT"):
            answer = room.browser.request(method, path, json={}, headers={"cookie": "__Host-desk="})
            assert (answer.status_code, answer.text) == (403, "请扫描您岗位卡上的二维码。"), (method, path)


def test_a_card_opens_its_desk_alone(room: ExerciseDriver) -> None:
    assert {path: room.ask("cashier-1", path).status_code for path in OWN} == dict.fromkeys(OWN, 200)
    assert {path: room.ask("cashier-1", path).status_code for path in OTHERS} == dict.fromkeys(OTHERS, 403)
    assert room.ask("cashier-1", "/api/registrations", {}, idempotency_key="k").status_code == 403
    assert room.ask("instructor-1", "/desks/cashier").status_code == 403
    disguised = room.cookies["cashier-1"].replace("desk", "instructor")
    assert room.browser.get("/as/instructor", headers={"cookie": disguised}).status_code == 403
    assert "不能执行" in room.do("cashier-1", "begin")
    assert "不能执行" in room.do("screen-1", "sign", who="x")


def test_a_second_scan_is_the_same_seat_and_its_cookie_is_guarded(room: ExerciseDriver) -> None:
    address = room.folder.sign_in_url(room.seats["nurse-1"])
    first, second = (
        room.browser.get(url).headers["set-cookie"] for url in (address, address[:-4] + address[-4:].upper())
    )
    assert first == second
    assert all(word in first for word in ("Secure", "HttpOnly", "SameSite=lax", "Max-Age"))
    assert len(room.exercise.timeline.marks_of_kind(Kind.JOINED)) == 1


@pytest.mark.parametrize(
    ("content", "kind"),
    [
        *((body, "application/json") for body in (b"[1]", b"{", b'{"a": NaN}', b'{"a": "\\ud800"}', b"[" * 9000)),
        (b'{"note": "%s"}' % (b"x" * 20_000), "application/json"),
        (b"{}", "text/plain"),
    ],
    ids=range(7),
)
def test_a_malformed_request_reaches_neither_the_ledger_nor_the_hospital(
    room: ExerciseDriver, content: bytes, kind: str
) -> None:
    room.ask("cashier-1", "/")
    headers = {"cookie": room.cookies["cashier-1"], "content-type": kind, "idempotency-key": "k"}
    assert room.browser.post("/api/charges", content=content, headers=headers).status_code in (403, 409)
    assert room.ledger == []


def test_it_is_served_over_tls_and_ends_with_the_exercise(folder: ExerciseFolder, hall: ExerciseCoordinator) -> None:
    with socket.create_server(("127.0.0.1", 0)) as taken:
        folder = replace(folder, programme=folder.programme.model_copy(update={"port": taken.getsockname()[1]}))
        with pytest.raises(MachineNotReady, match="Change `address` or `port`"):
            bind_web_server_socket(folder)
    pinned = ssl.create_default_context(cafile=folder.certificate())
    pinned.verify_flags |= ssl.VERIFY_X509_PARTIAL_CHAIN
    with httpx.Client(verify=pinned, trust_env=False, follow_redirects=True, timeout=60) as phone:
        with serve_exercise_pages(hall, folder):
            assert "开始演练" in phone.get(folder.sign_in_url(folder.programme.seats[0])).text
        with pytest.raises(httpx.ConnectError):
            phone.get(folder.programme.url)
    assert {path.stat().st_mode & 0o777 for path in (folder.path / "secrets").iterdir()} == {0o600}


@pytest.fixture
def served(folder: ExerciseFolder, hall: ExerciseCoordinator) -> Iterator[ExerciseFolder]:
    with socket.create_server(("127.0.0.1", 0)) as free:
        folder = replace(folder, programme=folder.programme.model_copy(update={"port": free.getsockname()[1]}))
    with serve_exercise_pages(hall, folder):
        yield folder


def test_a_thousand_idle_connections_do_not_keep_a_card_holder_out(served: ExerciseFolder) -> None:
    limits = resource.getrlimit(resource.RLIMIT_NOFILE)
    with ExitStack() as stack:
        stack.callback(resource.setrlimit, resource.RLIMIT_NOFILE, limits)
        # This process holds the clients' ends too, and has no room for all of the server's.
        resource.setrlimit(resource.RLIMIT_NOFILE, (len(list(Path("/proc/self/fd").iterdir())) + 1_700, limits[1]))
        for _ in range(1_000):
            stack.enter_context(socket.create_connection(("127.0.0.1", served.programme.port)))
        card = served.sign_in_url(served.programme.seats[0])
        assert "开始演练" in httpx.get(card, verify=False, trust_env=False, follow_redirects=True, timeout=30).text


def test_a_request_that_never_ends_is_cut_off(served: ExerciseFolder, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("lab.training.exercises.listener.ANONYMOUS_S", 1)
    with (
        suppress(ssl.SSLEOFError, ConnectionError),
        socket.create_connection(("127.0.0.1", served.programme.port), timeout=30) as plain,
        ssl._create_unverified_context().wrap_socket(plain) as client,
    ):
        client.sendall(b"GET / HTTP/1.1\r\nHost: ")
        assert client.recv(1) == b""


def test_behind_a_forwarded_port_the_cards_keep_the_hosts_address(
    folder: ExerciseFolder, monkeypatch: pytest.MonkeyPatch
) -> None:
    folder = replace(folder, programme=folder.programme.model_copy(update={"address": "192.0.2.7", "port": 0}))
    monkeypatch.setenv("LAB_LISTEN_ADDRESS", "127.0.0.2")
    with bind_web_server_socket(folder) as listener:
        assert listener.getsockname()[0] == "127.0.0.2"
    assert folder.sign_in_url(folder.programme.seats[0]).startswith("https://192.0.2.7:")

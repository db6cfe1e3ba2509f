"""Locustfiles in their container, against a small web application on this machine."""

import asyncio
import threading
import time
from collections.abc import Iterator
from contextlib import suppress
from dataclasses import replace
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from textwrap import dedent, indent

import pytest

from lab.core.errors import BadInput
from lab.core.wait import deliberate_sleep, wait_until, wait_until_async
from lab.provision.locustfile import require_locustfile_works
from lab.replica.docker.engine import connect
from lab.replica.images.base import ensure_base_image
from lab.replica.images.payload import ensure_python_libraries_folder
from lab.results.history import read_ledger
from lab.workload.config import UseProgramMessage
from lab.workload.ledger import ClientRequestLogWriter
from lab.workload.locust_users import RUNNER, LocustConfig, LocustUsers

pytestmark = [pytest.mark.thorough, pytest.mark.timeout(900)]
HEAD = """
import socket, time, uuid, requests
from locust import *
class Cashier({}):
    host, network_timeout = "https://his.example.org:8443", 3
    @task
    def work(self):
"""
RECEIVED: list[str] = []


class Application(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"

    def do_POST(self) -> None:
        self.rfile.read(int(self.headers["Content-Length"] or 0))
        RECEIVED.append(self.headers.get("Cookie", "") if self.path == "/cookies" else self.path)
        if self.path in ("/drop", "/hang"):
            deliberate_sleep(5 * (self.path == "/hang"))
            return
        private = 200 if self.headers["Cookie"] == "session=secret" else 401
        self.send_response({"/login": 302, "/private": private, "/broken": 500, "/away": 503}.get(self.path, 200))
        self.send_header("Location", "https://his.example.org:8443/private")
        self.send_header("Set-Cookie", "session=secret; Secure; Path=/")
        self.send_header("Content-Length", "99" if self.path == "/cut" else "6")
        self.send_header("Connection", "close")
        with suppress(OSError):
            self.end_headers()
            self.wfile.write(b"secret")

    do_GET = do_PUT = do_POST  # noqa: N815

    def log_message(self, format: str, *args: object) -> None:
        """Suppress the access log."""


@pytest.fixture
def config(tmp_path: Path) -> Iterator[LocustConfig]:
    RECEIVED.clear()
    image = ensure_base_image(connect(), print)
    libraries = str(ensure_python_libraries_folder(RUNNER / "requirements.lock", image))
    with ThreadingHTTPServer(("127.0.0.1", 0), Application) as server:
        threading.Thread(target=server.serve_forever).start()
        servers, hosts = {"one": f"http://127.0.0.1:{server.server_port}"}, ["his.example.org", "192.0.2.7"]
        yield LocustConfig(str(tmp_path), image, libraries, {}, servers, 1, hosts, uses_keys=True)
        server.shutdown()


def write_task(config: LocustConfig, body: str, user_class: str = "HttpUser") -> None:
    Path(config.folder, "locustfile.py").write_text(HEAD.format(user_class) + indent(dedent(body), " " * 8))


async def run_until_last_request(config: LocustConfig, ledger: Path) -> None:
    users = LocustUsers(config, ClientRequestLogWriter(str(ledger), time.monotonic()), "run", RECEIVED.append)

    async def has_ended() -> bool:
        return "/last" in RECEIVED or bool(users.task_errors)

    async with users.open():
        await wait_until_async(has_ended, 90, "the last request", context=lambda: str(RECEIVED))
    users.ledger.close()
    assert not users.task_errors


@pytest.mark.parametrize("user_class", ["HttpUser", "FastHttpUser"])
def test_each_request_is_sent_once_and_recorded_without_secrets(config: LocustConfig, user_class: str) -> None:
    task = """
        assert socket.socket().connect_ex(("192.0.2.7", 80)) == 101  # the network is unreachable
        self.client.post("/login", json={"password": "secret"})
        self.client.get("http://192.0.2.7:7001/patients/secret7;jsessionid=secret?name=secret")
        self.client.get("/private", headers={"cookie": "session=recorded"})
        self.client.get("http://other.example.org/other")
        with self.client.post("/error-in-200", catch_response=True) as answer:
            answer.failure(answer.text)
        for path in ("/drop", "/broken", "/away", "/cut"):
            self.client.put(path)
        options = {"timeout": 3} if isinstance(self, HttpUser) else {}
        for path in ("/hang", "/no-json"):
            try:
                with self.client.post(path, catch_response=True, **options):
                    raise KeyError("secret")
            except KeyError:
                pass
        self.client.get("/last")
        time.sleep(600)
    """
    write_task(config, task, user_class)
    asyncio.run(run_until_last_request(config, ledger := Path(config.folder, "ledger")))
    assert {r.operation: r.phase for r in read_ledger(ledger) if r.operation != "GET /last"} == {
        **dict.fromkeys(("POST /login", "GET /private", "GET /patients/*"), "ok"),
        **dict.fromkeys(("GET /other", "POST /*", "PUT /away"), "fail"),
        **dict.fromkeys(("PUT /drop", "PUT /broken", "PUT /cut", "POST /hang", "POST /no-json"), "info"),
    }
    RECEIVED.remove("/private")  # the login leads there, too
    assert len(RECEIVED) == len(set(RECEIVED))
    assert "/other" not in RECEIVED
    assert "secret" not in ledger.read_text()


@pytest.mark.parametrize("user_class", ["HttpUser", "FastHttpUser"])
def test_a_user_who_is_moved_to_a_program_begins_a_new_session(config: LocustConfig, user_class: str) -> None:
    write_task(config, 'self.client.get("/cookies")', user_class)
    users = LocustUsers(config, ClientRequestLogWriter(f"{config.folder}/ledger", time.monotonic()), "run", print)

    async def wait_for(cookies: str) -> None:
        await asyncio.to_thread(wait_until, lambda: cookies in RECEIVED, 30, cookies)

    async def move() -> None:
        async with users.open():
            await wait_for("session=secret")
            users.use_program(UseProgramMessage("one", "HIS_CE=ce00"))
            await wait_for("session=secret; HIS_CE=ce00")

    asyncio.run(move())
    users.ledger.close()
    assert RECEIVED.count("HIS_CE=ce00") == 1
    assert not users.task_errors


def read_stored_keys() -> list[str]:
    return [path.removeprefix("/pay/") for path in RECEIVED]


def test_a_correct_locustfile_passes_its_trial(config: LocustConfig) -> None:
    write_task(config, 'key = uuid.uuid4().hex; self.client.post("/pay/" + key, context={"key": key})')
    require_locustfile_works(config, read_stored_keys)


@pytest.mark.parametrize(
    ("task", "message"),
    [
        ('self.client.get("https://cdn.example.org/a.js")', "cdn.example.org lead nowhere"),
        ('self.client.get("/away")', "GET /away fails without any fault: HTTP 503"),
        ('requests.get("http://his.example.org/")', "locustfile.py:8: RequestWithoutLocustClient"),
        ('self.client.post("/pay", context={"key": uuid.uuid4()})', "returns its key 0 times"),
        ('self.client.post("/pay", context={"key": 7})', "Several requests succeed with the key 7"),
        ('self.client.post("/pay")', "no request has a key"),
        ('self.n = getattr(self, "n", 0) + 1; self.client.post(f"/pay/{self.n}", context={"key": self.n})', "already"),
    ],
)
def test_the_trial_names_the_mistake(config: LocustConfig, task: str, message: str) -> None:
    write_task(config, task)
    with pytest.raises(BadInput, match=message):
        require_locustfile_works(replace(config, servers=dict.fromkeys("ab", config.servers["one"])), read_stored_keys)


def test_the_libraries_have_bytecode_for_the_containers_python(config: LocustConfig) -> None:
    program = ["python3", "-c", "import sys; print(end=sys.implementation.cache_tag)"]
    container = connect().containers.run(config.image, program, detach=True, network_mode="none")
    container.wait()  # Docker 20.10 can drop the end of a log that is followed
    tag = container.logs().decode()
    container.remove()
    assert {path.name.split(".")[-2] for path in Path(config.libraries).glob("locust/__pycache__/*")} == {tag}

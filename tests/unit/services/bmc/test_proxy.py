"""What a BMC may do with the Docker engine: look at its own server's power, and switch it."""

import json
import socket
import threading
from collections.abc import Iterator
from pathlib import Path

import pytest

from lab.services.bmc.engine import (
    ContainerState,
    DockerEngine,
    DockerEngineError,
    UnixConnection,
    negotiate_api_prefix,
)
from lab.services.bmc.proxy import SOCKET, PowerOnlyDockerProxy, _filter_docker_reply
from tests.unit.services.bmc.fake_engine import FakeEngine

NAME = "h-dbserver-a"
OWN = f"/containers/{NAME}"


@pytest.fixture
def button(socket_folder: Path, engine: FakeEngine) -> Iterator[str]:
    """Provide the proxy socket that the BMC uses."""
    folder = socket_folder / NAME
    folder.mkdir()
    (folder / SOCKET).touch()  # as a killed proxy leaves it
    docker = str(socket_folder / "docker.sock")
    with PowerOnlyDockerProxy(docker, negotiate_api_prefix(docker), folder) as proxy:
        thread = threading.Thread(target=proxy.serve_forever, kwargs={"poll_interval": 0.01}, daemon=True)
        thread.start()
        yield str(folder / SOCKET)
        proxy.shutdown()
        thread.join()


def ask(path: str, method: str, call: str, body: bytes = b"") -> tuple[int, bytes]:
    """Send a request to the engine's proxy and return the response."""
    connection = UnixConnection(path, 30)
    connection.request(method, call, body, {"Content-Type": "application/json"})
    response = connection.getresponse()
    return response.status, response.read()


def test_its_own_server_can_be_switched(button: str, engine: FakeEngine) -> None:
    own = DockerEngine(button, NAME)
    assert own.state() == ContainerState(running=True, frozen=False)
    own.kill()
    assert not own.state().running
    own.start()
    own.stop(7)
    assert engine.asked[-2:] == ["POST /start", "POST /stop?t=7"]


@pytest.mark.parametrize(
    ("method", "call"),
    [
        ("GET", "/containers/json"),
        ("POST", "/containers/create"),
        ("POST", "/containers/h-dbserver-b/kill?signal=KILL"),
        ("POST", f"/containers/{NAME}x/start"),
        ("POST", f"{OWN}/exec"),
        ("POST", f"{OWN}/kill?signal=KILL&signal=TERM"),
        ("POST", f"{OWN}/start/../../h-dbserver-b/start"),
        ("POST", f"{OWN}/stop?t=7%0d%0aX:"),
        ("GET", f"{OWN}/archive?path=/etc"),
        ("GET", f"{OWN}/start"),
        ("GET", "/v1.24/info"),
    ],
)
def test_anything_else_never_reaches_the_engine(button: str, engine: FakeEngine, method: str, call: str) -> None:
    status, answer = ask(button, method, call)
    assert status == 403
    assert "own server" in json.loads(answer)["message"]
    assert not engine.asked


def test_a_second_request_hidden_in_the_first_never_reaches_the_engine(button: str, engine: FakeEngine) -> None:
    hidden = f"POST {OWN}/exec HTTP/1.1\r\nHost: docker\r\nContent-Length: 0\r\n\r\n"
    with socket.socket(socket.AF_UNIX) as raw:
        raw.connect(button)
        raw.sendall(f"GET {OWN}/json HTTP/1.1\r\nHost: docker\r\nTransfer-Encoding: chunked\r\n\r\n{hidden}".encode())
        while raw.recv(4096):
            pass
    assert engine.asked == ["GET /json"]


def test_container_environment_and_mounts_are_not_exposed() -> None:
    state = {"State": {"Running": True, "Paused": False, "Pid": 7}, "Config": {"Env": ["PASSWORD=x"]}, "Mounts": []}
    assert _filter_docker_reply(state) == {"State": {"Running": True, "Paused": False}}


@pytest.mark.parametrize(("exit_status", "is_on"), [(129, True), (130, False), (137, False), (0, False)])
def test_a_stopped_server_counts_as_on_only_while_it_reboots(exit_status: int, is_on: bool) -> None:
    state = {"State": {"Running": False, "Paused": False, "ExitCode": exit_status}}
    assert _filter_docker_reply(state) == {"State": {"Running": is_on, "Paused": False}}


def test_an_unresponsive_engine_is_reported(socket_folder: Path) -> None:
    (socket_folder / NAME).mkdir()
    with PowerOnlyDockerProxy(str(socket_folder / "nowhere"), "/v1.52", socket_folder / NAME) as proxy:
        threading.Thread(target=proxy.handle_request, daemon=True).start()
        assert ask(str(socket_folder / NAME / SOCKET), "GET", f"{OWN}/json")[0] == 502


def test_the_api_version_is_the_engines_own(socket_folder: Path, engine: FakeEngine) -> None:
    engine.api_version = "1.41"
    assert negotiate_api_prefix(str(socket_folder / "docker.sock")) == "/v1.41"
    engine.api_version = ""
    with pytest.raises(DockerEngineError, match="API version"):
        negotiate_api_prefix(str(socket_folder / "docker.sock"))

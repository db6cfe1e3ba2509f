"""The command that systemd units use to disable and enable programs in the HttpServer."""

import re
import socketserver
import subprocess
import threading
from collections.abc import Iterator
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

import pytest

from lab.core.settings import ANSIBLE
from lab.sample.his.health import MAX_BACKOFF_S

pytestmark = pytest.mark.slow
ROLE = ANSIBLE / "roles" / "app_server"
COMMAND, UNIT = ROLE / "files" / "httpserver", ROLE / "templates" / "ce@.service.j2"
OUT = "set server ce/ce73 state drain; disable health ce/ce73; add acl #100 ce73"
IN = "enable health ce/ce73; set server ce/ce73 state ready; del acl #100 ce73"
EMPTY = "," * 16
STATISTICS = f"# pxname,svname\nhis,ce73{EMPTY}OPEN\nce,ce73{EMPTY}UP 1/2,\nce,ce74{EMPTY}DRAIN,\n"


class Server:
    """An HttpServer's console that notes what it is told, and a program whose answers are set here."""

    def __init__(self, home: Path) -> None:
        self.commands: list[str] = []
        self.answers = {"/alive": 200, "/health": 200, "/api/desks": 200}
        self.command = home / "httpserver"
        self.program = ThreadingHTTPServer(("127.0.0.1", 0), self._program())
        text = COMMAND.read_text().replace("/run/haproxy/admin.sock", str(home / "console"))
        self.own = home / "health"
        text = text.replace("/opt/his/own/health", str(self.own))
        text = text.replace('f"80{number}"', f'{{"73": {self.program.server_port}}}.get(number, 1)')
        self.command.write_text(text.replace("TIMEOUT_S = 75.0", "TIMEOUT_S = 2.0"))
        self.command.chmod(0o755)
        server = self

        class Console(socketserver.StreamRequestHandler):
            def handle(self) -> None:
                command = self.rfile.readline().decode().strip()
                if command == "show stat":
                    self.wfile.write(STATISTICS.encode())
                else:
                    server.commands.append(command)

        self.console = socketserver.ThreadingUnixStreamServer(str(home / "console"), Console)
        for listener in (self.console, self.program):
            threading.Thread(target=listener.serve_forever, daemon=True).start()

    def _program(self) -> type[BaseHTTPRequestHandler]:
        answers = self.answers

        class Program(BaseHTTPRequestHandler):
            def do_GET(self) -> None:
                self.send_response(answers[self.path])
                self.end_headers()

            def log_message(self, format: str, *args: object) -> None:
                return

        return Program

    def close(self) -> None:
        for listener in (self.console, self.program):
            listener.shutdown()
            listener.server_close()

    def run(self, *words: str) -> subprocess.CompletedProcess[str]:
        return subprocess.run([self.command, *words], capture_output=True, text=True, timeout=60)


@pytest.fixture
def server(socket_folder: Path) -> Iterator[Server]:
    made = Server(socket_folder)
    yield made
    made.close()


def test_a_program_is_disabled_and_enabled(server: Server) -> None:
    assert server.run("out", "73").returncode == 0
    assert server.commands == [OUT]
    assert server.run("in", "73").returncode == 0
    assert server.commands == [OUT, IN]


def test_a_stopped_program_goes_back_to_the_health_checks_at_once(server: Server) -> None:
    assert server.run("watch", "74").returncode == 0
    assert server.commands == [IN.replace("73", "74")]


def test_a_program_that_is_not_fit_is_not_sent_work(server: Server) -> None:
    server.answers["/alive"] = 503
    waiting = subprocess.Popen([server.command, "in", "73", "1"])
    with pytest.raises(subprocess.TimeoutExpired):
        waiting.wait(0.5)
    assert server.commands == []
    server.answers["/alive"] = 200
    assert waiting.wait(60) == 0
    assert server.commands == [IN]


def test_the_wait_is_longer_than_backoff_and_shorter_than_the_unit_timeout() -> None:
    (patience,) = re.findall(r"^TIMEOUT_S = ([\d.]+)", COMMAND.read_text(), re.MULTILINE)
    (allowed,) = re.findall(r"^TimeoutStartSec=(\d+)$", UNIT.read_text(), re.MULTILINE)
    assert MAX_BACKOFF_S < float(patience) < float(allowed)


def test_health_checks_take_over_after_the_timeout(server: Server) -> None:
    server.answers["/health"] = 500
    assert server.run("in", "73", "1").returncode == 0
    assert server.commands == [IN]


def test_an_exited_program_is_not_awaited(server: Server) -> None:
    server.answers["/alive"] = 503
    program = subprocess.Popen(["sleep", "30"])
    waiting = subprocess.Popen([server.command, "in", "73", str(program.pid)])
    program.kill()
    program.wait()
    assert waiting.wait(60) == 1
    assert server.commands == []


@pytest.mark.parametrize(
    ("path", "status", "why"),
    [
        ("/alive", 200, ""),
        ("/alive", 503, "/alive is answered with 503"),
        ("/health", 503, ""),
        ("/health", 504, ""),
        ("/health", 500, "/health is answered with 500"),
        ("/api/desks", 404, "/api/desks is answered with 404"),
    ],
)
def test_readiness_follows_the_programs_responses(server: Server, path: str, status: int, why: str) -> None:
    server.answers[path] = status
    result = server.run("well", "73")
    assert (result.stdout, result.returncode) == (why, 1 if why else 0)


def test_a_custom_application_is_probed_only_at_its_health_path(server: Server) -> None:
    server.own.write_text("/up")
    server.answers |= {"/up": 503, "/alive": 404}
    assert server.run("well", "73").returncode == 0
    server.answers["/up"] = 500
    assert server.run("well", "73").stdout == "/up is answered with 500"


def test_a_program_that_does_not_run_is_not_fit(server: Server) -> None:
    result = server.run("well", "75")
    assert result.returncode == 1
    assert result.stdout.startswith("/alive: ")
    assert "refused" in result.stdout


def test_the_http_servers_view_of_a_program_is_reported(server: Server) -> None:
    assert [server.run("state", number).stdout for number in ("73", "74", "75")] == ["UP\n", "DRAIN\n", "\n"]


def test_without_an_http_server_nothing_is_lost(server: Server) -> None:
    server.console.shutdown()
    server.console.server_close()
    assert server.run("out", "73").returncode == 0
    assert server.run("in", "73").returncode == 0
    assert server.run("state", "73").stdout == "\n"


@pytest.mark.parametrize("words", [(), ("out",), ("out", "ce01"), ("away", "01")])
def test_unknown_arguments_print_the_usage(server: Server, words: tuple[str, ...]) -> None:
    result = server.run(*words)
    assert result.returncode == 2
    assert "httpserver out|in|watch|state|well NUMBER" in result.stderr
    assert server.run("--help").returncode == 0

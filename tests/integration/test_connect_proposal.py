"""The better connect string on six real drivers, against loopback addresses. `pytest -s` shows the figures."""

import os
import socket
import struct
import subprocess
import time
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager

import pytest

from lab.core.connect_proposal import propose_connect_string
from lab.core.connect_review import MAX_CONNECT_TIMEOUT_S
from lab.core.connect_string import parse_connect_string
from standin.tests.wire.test_java_and_go import fetch
from tests.replica.drivers.clients import WriterCommands, build_writer_commands

JARS = {
    "JDBC 11.2": "ojdbc6:11.2.0.4",
    "JDBC 12.2": "ojdbc8:12.2.0.1",
    "JDBC 19": "ojdbc8:19.21.0.0",
    "JDBC 23": "ojdbc11:23.5.0.24.07",
}
pytestmark = [
    pytest.mark.thorough,
    pytest.mark.timeout(600),
    pytest.mark.parametrize("driver", [*JARS, "Python", "Node"]),
]
DESCRIPTION = "(DESCRIPTION={}(CONNECT_DATA=(SERVICE_NAME=his)(FAILOVER_MODE=(TYPE=SELECT)(METHOD=BASIC))))".format
REFUSAL = b"(DESCRIPTION=(ERR=12514)(ERROR_STACK=(ERROR=(CODE=12514))))"


@pytest.fixture(scope="module")
def writers(tmp_path_factory: pytest.TempPathFactory) -> WriterCommands:
    folder = tmp_path_factory.mktemp("drivers")
    commands, copy = dict(build_writer_commands(folder)), "org.apache.maven.plugins:maven-dependency-plugin:3.11.0:copy"
    for driver, jar in JARS.items():
        fetch(
            folder, "mvn", "-q", "-B", copy, f"-Dartifact=com.oracle.database.jdbc:{jar}", f"-DoutputDirectory={folder}"
        )
        commands[driver] = [*commands["JDBC"][:-2], f"{folder}/{jar.replace(':', '-')}.jar:{folder}", "Writer"]
    return commands


@pytest.fixture
def listeners() -> Iterator[list[socket.socket]]:
    """Listen on three hosts. A listener is silent while one connection waits in its queue."""
    with ExitStack() as stack:
        yield [stack.enter_context(socket.create_server((f"127.0.0.{host}", 0), backlog=0)) for host in (1, 2, 3)]


def format_address(listener: socket.socket) -> str:
    return "(ADDRESS=(PROTOCOL=TCP)(HOST={})(PORT={}))".format(*listener.getsockname())


def refuse_logon(listener: socket.socket) -> float:
    """Answer the next logon with ORA-12514, and return the time."""
    listener.settimeout(60)
    with listener.accept()[0] as client:
        request = b""
        while b"CONNECT_DATA" not in request and (part := client.recv(4096)):
            request += part
        client.sendall(struct.pack(">H2xB3xBxH", 12 + len(REFUSAL), 4, 34, len(REFUSAL)) + REFUSAL)
    return time.monotonic()


@contextmanager
def logging_on_with_proposal(command: list[str], string: str) -> Iterator[subprocess.Popen[str]]:
    pipe, proposal = subprocess.PIPE, propose_connect_string(parse_connect_string(string))
    with subprocess.Popen(command, stdin=pipe, stdout=pipe, text=True, env={"PATH": os.environ["PATH"]}) as writer:
        try:
            print("client", "his", "his", 0, proposal, sep="\t", file=writer.stdin, flush=True)
            yield writer
        finally:
            writer.kill()


@pytest.mark.parametrize("options", ["(ENABLE=BROKEN)", "(CONNECT_TIMEOUT=4)"])
def test_silent_address_is_given_up_in_time(
    writers: WriterCommands, listeners: list[socket.socket], driver: str, options: str
) -> None:
    first, silent, last = listeners
    string = DESCRIPTION(options + "".join(map(format_address, listeners)))
    with socket.create_connection(silent.getsockname()), logging_on_with_proposal(writers[driver], string):
        began = refuse_logon(first)
        seconds = refuse_logon(last) - began
    print(f"{driver}, {options}: {seconds:.1f} s")
    assert 1 <= seconds <= MAX_CONNECT_TIMEOUT_S


def test_each_retry_tries_every_site(writers: WriterCommands, listeners: list[socket.socket], driver: str) -> None:
    sites = "".join(DESCRIPTION("(RETRY_COUNT=50)(RETRY_DELAY=1)" + format_address(site)) for site in listeners)
    with logging_on_with_proposal(writers[driver], f"(DESCRIPTION_LIST=(LOAD_BALANCE=off){sites})") as writer:
        times = [refuse_logon(site) for site in listeners * 3]
        errors = writer.communicate()[0]
    if driver == "JDBC 11.2":  # it does not retry, as the advice says
        assert "ORA-12514" in errors
    else:
        assert not errors
        assert times[-1] - times[0] >= 2

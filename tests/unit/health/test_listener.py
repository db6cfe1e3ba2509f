"""`lab-engine ready` on the listener's file of each engine. See also tests/replica/test_listener_address.py."""

import os
import shlex
import socket
import subprocess
import sys
from pathlib import Path

import pytest

from lab.core.problems import CODES
from lab.core.settings import PROJECT
from lab.services.standby.examination import OBSTACLES

ENGINE = PROJECT / "ansible/roles/db_engine/files/lab-engine"
STANDIN = PROJECT / "lab/standin/image/files/bin/dblistener"
ORACLE = PROJECT / "lab/replica/images/engines/oracle_image/bin/dblistener"
OWN, FOREIGN = "192.0.2.120", "192.0.2.10"
PROGRAMS = {
    "ip": f"echo '1: lo    inet 127.0.0.1/8 scope host lo'; echo '2: eth0    inet {OWN}/24 brd 192.0.2.255'",
    "getent": f"case $2 in standby) echo {OWN} STREAM;; primary) echo {FOREIGN} STREAM;; [0-9]*) echo $2 STREAM;; esac",
    "pgrep": "true",  # the instance runs, as a standby's does
}


def install(script: Path, target: Path, settings: str) -> Path:
    """Copy a server's script, with `settings` in place of the file that it reads them from."""
    lines = (settings if line.startswith(". /") else line for line in script.read_text().splitlines())
    target.write_text("\n".join(lines) + "\n")
    target.chmod(0o755)
    return target


def find_problems(folder: Path, listener: Path, client_address: str = OWN) -> list[str]:
    for name, text in PROGRAMS.items():
        (folder / name).write_text(f"#!/bin/sh\n{text}\n")
        (folder / name).chmod(0o755)
    settings = f"ENGINE_USER=$(id -un) ENGINE_START=/bin/true ENGINE_PORT=1521 CLIENT_ADDRESS={client_address}"
    settings += f" ENGINE_DATA=/no ENGINE_PROCESS_PATTERN=x ENGINE_LISTENER={listener}"
    engine = install(ENGINE, folder / "lab-engine", settings)
    environment = os.environ | {"PATH": f"{folder}:{os.defpath}"}
    result = subprocess.run([engine, "ready", "--codes"], env=environment, capture_output=True, text=True)
    assert (result.returncode, result.stderr) == (int(bool(result.stdout)), "")
    assert {line.split()[0] for line in result.stdout.splitlines()} <= CODES.keys() & OBSTACLES.keys()
    return result.stdout.splitlines()


def standin(folder: Path, text: str) -> Path:
    (folder / "standin.toml").write_text(text)
    return install(STANDIN, folder / "dblistener", f"CONFIG={folder} PYTHON={shlex.quote(sys.executable)}")


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        ("", []),
        ('listen = "0.0.0.0"', []),
        (f'listen = "{OWN}"', []),
        ('listen = "standby"', []),
        (f'listen = "{FOREIGN}"', [f"listener-address {FOREIGN}"]),
        ("listen = 'primary' # copied", ["listener-address primary"]),
        ('listen = "gone"', ["listener-address gone"]),
        ('listen = "127.0.0.1"', [f"listener-elsewhere {OWN}:1521"]),
        ("port = 1522", [f"listener-elsewhere {OWN}:1521"]),
    ],
)
def test_the_stand_ins_listener_must_be_this_servers_and_reach_its_clients(tmp_path, text: str, expected) -> None:
    assert find_problems(tmp_path, standin(tmp_path, text)) == expected


def test_a_node_of_the_pair_cannot_listen_on_its_own_address_alone(tmp_path: Path) -> None:
    listener = standin(tmp_path, f'listen = "{OWN}"')
    assert find_problems(tmp_path, listener, client_address=FOREIGN) == [f"listener-elsewhere {FOREIGN}:1521"]


@pytest.mark.parametrize("text", ["listen = 0.0.0.0", 'lisen = "0.0.0.0"'])
def test_a_file_with_which_the_listener_would_not_start_is_named(tmp_path: Path, text: str) -> None:
    (problem,) = find_problems(tmp_path, standin(tmp_path, text))
    assert problem.startswith(f"listener-file {tmp_path}/standin.toml: ")


@pytest.mark.parametrize(
    ("host", "expected"),
    [("0.0.0.0", []), (socket.gethostname(), []), (OWN, []), ("Primary", ["listener-address primary"]), (None, [])],
    ids=["all", "own name", "own address", "another server", "no storage"],
)
def test_oracles_listener_must_be_this_servers(tmp_path: Path, host: str | None, expected: list) -> None:
    if host:
        (tmp_path / "dbconfig/XE").mkdir(parents=True)
        text = f"""# 旧地址 (ADDRESS = (PROTOCOL = TCP)(HOST = {FOREIGN})(PORT = 1521))
LISTENER = (DESCRIPTION = (ADDRESS = (PROTOCOL = IPC)(KEY = EXTPROC))
    (address = (protocol = tcp)\r\n (host = {host})(port = 1521)))"""
        (tmp_path / "dbconfig/XE/listener.ora").write_bytes(text.encode("gbk"))
    listener = install(ORACLE, tmp_path / "dblistener", f"data={tmp_path} sid=XE")
    assert find_problems(tmp_path, listener) == expected

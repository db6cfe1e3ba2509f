"""`lab shell` in a real terminal, with a `docker` that reads all its input, as `docker exec -i` does."""

import os
import subprocess
import sys
import termios
import tty
from collections.abc import Iterator
from pathlib import Path
from typing import TextIO
from unittest.mock import Mock

import pytest

from lab.cli import main
from lab.cli.commands import shell

DOCKER = """#!/bin/bash
echo "$*" >"$0.arguments"
echo "$2 $3" >"$0.options"
[ "$2" != -i ] || read -r -t 1 -N 999 input
printf %s "$input" >"$0.input"
"""
NEXT_LINE = "lab shell -n appserver-2 hostname"


@pytest.fixture
def run_shell(tmp_path: Path, monkeypatch: pytest.MonkeyPatch):
    """Provide a function that runs `lab shell` with an input, and returns what the server got of it."""
    (tmp_path / "docker").write_text(DOCKER)
    (tmp_path / "docker").chmod(0o755)
    monkeypatch.setenv("PATH", f"{tmp_path}:{os.environ['PATH']}")
    monkeypatch.setenv("LAB_STATE", str(tmp_path))
    monkeypatch.setattr(shell, "SiteReplica", lambda _: Mock(container=lambda _: Mock(status="running")))

    def run(command: str, stdin: TextIO, *options: str) -> str:
        monkeypatch.setattr(sys, "stdin", stdin)
        monkeypatch.setattr(shell, "subprocess", Mock(run=lambda argv: subprocess.run(argv, stdin=stdin)))
        assert main(["shell", *options, "appserver-1", *command.split()]) == 0
        return (tmp_path / "docker.input").read_text()

    return run


@pytest.fixture
def paste() -> Iterator:
    """Provide a function that types a text into a terminal, and returns the terminal."""
    keyboard, descriptor = os.openpty()
    with open(descriptor) as terminal:

        def type_text(text: str) -> TextIO:
            os.write(keyboard, text.encode())
            if text:
                os.read(keyboard, 999)  # the echo shows that the text has arrived
            return terminal

        yield type_text
    os.close(keyboard)


@pytest.mark.parametrize("end", ["\n", ""])
@pytest.mark.parametrize("command", ["hostname", "bash -c ls", "-- runuser -u oracle -- expdp", "python -m cashier"])
def test_with_n_the_next_pasted_line_is_left_for_the_callers_shell(run_shell, paste, command: str, end: str) -> None:
    terminal = paste(NEXT_LINE + end)
    assert run_shell(command, terminal, "-n", "--lab", "second") == ""
    tty.setcbreak(terminal, termios.TCSANOW)  # as a shell does, which also reads a line without Enter
    assert os.read(terminal.fileno(), 999).decode() == NEXT_LINE + end


@pytest.mark.parametrize(
    "command",
    [
        "",
        "/bin/bash",
        "su - oracle",
        "su oracle -c sqlplus",
        "any-program -n",
        "-- runuser -u oracle -- sqlplus / as sysdba",
    ],
)
def test_lines_pasted_for_a_prompt_on_the_server_never_run_on_this_machine(run_shell, paste, command: str) -> None:
    assert run_shell(command, paste("reboot\n")) == "reboot\n"


@pytest.mark.parametrize("typed", ["", "\n"])
def test_a_single_command_gets_the_terminal(run_shell, paste, tmp_path: Path, typed: str) -> None:
    run_shell("top", paste(typed))
    assert (tmp_path / "docker.options").read_text() == "-i -t\n"


def test_a_pipe_reaches_the_command(run_shell) -> None:
    with subprocess.Popen(["echo", "text"], stdout=subprocess.PIPE, text=True) as echo:
        echo.wait()
        assert run_shell("cat", echo.stdout) == "text\n"


def test_n_after_the_server_belongs_to_the_command(run_shell, paste, tmp_path: Path) -> None:
    run_shell("journalctl -n 50", paste(""), "-n")
    assert (tmp_path / "docker.arguments").read_text().endswith(" journalctl -n 50\n")


def test_n_without_a_command_is_refused(run_shell, capsys) -> None:
    assert main(["shell", "-n", "appserver-1"]) == 2
    assert "needs a server and a command" in capsys.readouterr().err

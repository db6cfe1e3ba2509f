"""`lab shell`."""

from __future__ import annotations

import fcntl
import posixpath
import shlex
import subprocess
import sys
import termios
import tty
from collections.abc import Sequence

import click

from lab.cli.options import Options, add_common_options
from lab.core.errors import LabNotRunning
from lab.core.text import _
from lab.replica.provision import Lab
from lab.training.drills.shells import HISTORY
from lab.training.drills.state import DrillState

# What is typed is kept on the server, with its time, for the debriefing of a drill.
HISTORY_ENV = {"HISTFILE": HISTORY, "HISTTIMEFORMAT": "%T ", "PROMPT_COMMAND": "history -a"}
# Without a prompt, append the time and the command line (empty if bash reads a pipe) to the history, then run the
# command. A full disk does not block the shell.
LOG_AND_EXEC = '{ printf "#%(%s)T\\n%s" -1 "$0" >>"$HISTFILE"; } 2>/dev/null; exec "$@"'
# Lines that are pasted after one of these are meant for its prompt. They must never run on the lab's machine.
PROMPTS = {"bash", "sh", "su", "sudo", "runuser", "ssh", "sqlplus", "rman", "dgmgrl", "python", "python3", "tee", "vi"}


# Options after the server's name belong to the remote command, as in `df -h`.
@click.command(
    context_settings={"ignore_unknown_options": True, "help_option_names": ["--help"]},
    help=_("Open a shell on a server, as root, or run one command there."),
    epilog="\b\nExample:\n  lab shell dbserver-a\n  lab shell appserver-1 journalctl -n 50",
)
@click.argument("host")
@click.argument("words", metavar="[COMMAND]...", nargs=-1, type=click.UNPROCESSED)
@add_common_options()
def command(options: Options, host: str, words: tuple[str, ...]) -> int:
    """Run a shell or a command on a server, and return its exit status."""
    container = Lab(options.load_saved_lab_settings()).container(host)
    if container.status != "running":
        raise LabNotRunning(_("{} does not answer").format(host), todo=_("Check that it is switched on"))
    if (drill_state := DrillState.for_lab(options.load_saved_lab_settings())).is_process_active():
        (drill_state.shell_host_markers_folder / host).mkdir(parents=True, exist_ok=True)
    input_options = _choose_input_options(words)
    env_args = [word for name, value in HISTORY_ENV.items() for word in ("-e", f"{name}={value}")]
    docker_exec = ["docker", "exec", *input_options, *env_args, str(container.name)]
    return subprocess.run(
        [*docker_exec, *bash_command_with_history_logging(words, has_terminal="-t" in input_options)]
    ).returncode


def _choose_input_options(words: Sequence[str]) -> list[str]:
    """Return the options of `docker exec` that connect the input.

    Docker reads all input, even for a command that needs none. So it gets none while more pasted lines are waiting.
    """
    if not sys.stdin.isatty():
        return ["-i"]
    if _opens_prompt(words) or _count_waiting_bytes(sys.stdin.fileno()) <= 1:  # one is only a second Enter
        return ["-i", "-t"]
    return []


def _opens_prompt(words: Sequence[str]) -> bool:
    if "--" in words:  # as in `runuser -u oracle -- sqlplus`
        words = words[words.index("--") + 1 :]
    return not words or (posixpath.basename(words[0]) in PROMPTS and {"-c", "-lc", "-ec", "-m"}.isdisjoint(words))


def _count_waiting_bytes(terminal: int) -> int:
    """Count what was typed into a terminal and is not read yet, without reading it."""
    saved = termios.tcgetattr(terminal)
    try:
        tty.setcbreak(terminal, termios.TCSANOW)  # otherwise a last line without Enter does not count
        return int.from_bytes(fcntl.ioctl(terminal, termios.FIONREAD, bytes(4)), sys.byteorder)
    finally:
        termios.tcsetattr(terminal, termios.TCSANOW, saved)


def bash_command_with_history_logging(command: Sequence[str], *, has_terminal: bool) -> list[str]:
    """Return a bash command line that runs the command `command` and logs it in the shell history.

    If `command` is empty, the command line starts a shell. `has_terminal` says whether that shell has a terminal.
    """
    if command:
        return ["bash", "-c", LOG_AND_EXEC, f"{shlex.join(command)}\n", *command]
    return ["bash"] if has_terminal else ["bash", "-c", LOG_AND_EXEC, "", "bash", "-o", "history"]

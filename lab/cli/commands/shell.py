"""`lab shell`."""

import shlex
import subprocess
import sys
from collections.abc import Sequence

import click

from lab.cli.options import Options, add_common_options
from lab.core.errors import BadInput, LabNotRunning
from lab.core.text import _
from lab.provision.hospital import SiteReplica
from lab.rehearsal.run.targets import Target, resolve_target
from lab.training.drills.shells import HISTORY
from lab.training.drills.state import DrillState

# What is typed is kept on the server, with its time, for the debriefing of a drill.
HISTORY_ENV = {"HISTFILE": HISTORY, "HISTTIMEFORMAT": "%T ", "PROMPT_COMMAND": "history -a"}
# Without a prompt, append the time and the command line (empty if bash reads a pipe) to the history, then run the
# command. A full disk does not block the shell.
LOG_AND_EXEC = '{ printf "#%(%s)T\\n%s" -1 "$0" >>"$HISTFILE"; } 2>/dev/null; exec "$@"'


# Options after the server's name belong to the remote command, as in `df -h`.
@click.command(
    context_settings={"ignore_unknown_options": True, "help_option_names": ["--help"]},
    help=_(
        "Open a shell on a server, as root, or run one command there.\n\n"
        "HOST is a server's name, `active` or `passive`.\n\n"
        "Do not paste further lines together with this command: bash may keep them, and run them on this machine. "
        "In a block of commands, write -n before HOST. The server then reads no input."
    ),
    epilog="\b\nExample:\n  lab shell -n appserver-1 journalctl -n 50\n  lab shell active",
)
@click.argument("host", metavar="[-n] HOST")
@click.argument("words", metavar="[COMMAND]...", nargs=-1, type=click.UNPROCESSED)
@add_common_options()
def command(options: Options, host: str, words: tuple[str, ...]) -> int:
    """Run a shell or a command on a server, and return its exit status."""
    input_options = ["-i", "-t"] if sys.stdin.isatty() else ["-i"]
    if host == "-n":  # as an option of click, it would also be taken out of `journalctl -n 50`
        if len(words) < 2:
            raise BadInput(_("-n needs a server and a command"), todo=_("Run `lab shell -n HOST COMMAND`"))
        input_options = []
        host = words[0]
        words = words[1:]
    replica = SiteReplica(options.load_saved_lab_settings())
    if host in (Target.ACTIVE, Target.PASSIVE):
        (host,) = resolve_target(replica.topology, host, _require_active_node(replica))
    host = replica.topology.host(host).name
    container = replica.container(host)
    if container.status != "running":
        raise LabNotRunning(_("{} does not answer").format(host), todo=_("Check that it is switched on"))
    if (drill_state := DrillState.for_lab(options.load_saved_lab_settings())).is_process_active():
        (drill_state.shell_host_markers_folder / host).mkdir(parents=True, exist_ok=True)
    env_args = [word for name, value in HISTORY_ENV.items() for word in ("-e", f"{name}={value}")]
    docker_exec = ["docker", "exec", *input_options, *env_args, str(container.name)]
    return subprocess.run(
        [*docker_exec, *bash_command_with_history_logging(words, has_terminal="-t" in input_options)]
    ).returncode


def _require_active_node(replica: SiteReplica) -> str:
    if active := replica.find_active_node():
        return active
    raise LabNotRunning(_("No database node is active"), todo=_("Name a server; `lab status` lists them"))


def bash_command_with_history_logging(command: Sequence[str], *, has_terminal: bool) -> list[str]:
    """Return a bash command line that runs the command `command` and logs it in the shell history.

    If `command` is empty, the command line starts a shell. `has_terminal` says whether that shell has a terminal.
    """
    if command:
        return ["bash", "-c", LOG_AND_EXEC, f"{shlex.join(command)}\n", *command]
    return ["bash"] if has_terminal else ["bash", "-c", LOG_AND_EXEC, "", "bash", "-o", "history"]

"""Running a command in a container."""

import logging
import os
import re
import shlex
import shutil
import signal
import socket
import subprocess
from collections.abc import Sequence
from contextlib import ExitStack, suppress
from dataclasses import dataclass
from functools import cache
from pathlib import Path
from tempfile import TemporaryFile
from typing import Any

import docker
from docker.errors import DockerException

from lab.core.errors import StepFailed, TimedOut
from lab.core.shell import describe_command
from lab.core.text import _
from lab.replica.docker.engine import find_local_docker_socket_path, make_local_client

logger = logging.getLogger(__name__)
PATH = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"  # the engine's, for a container without one
NICENESS = 10  # of the health checks, so that the clients come first
CGROUP_ROOT = Path("/sys/fs/cgroup")
CONTAINER = re.compile(r"\b[0-9a-f]{64}\b")  # in the names of control groups, whichever way the engine makes them


@dataclass(frozen=True)
class CompletedCommand:
    """A command's result: its exit status and its decoded output."""

    status: int
    stdout: str
    stderr: str


def run_in_container(
    container: str,
    argv: Sequence[str],
    *,
    timeout: float = 30.0,
    check: bool = True,
    stdin: str = "",
    user: str | None = None,
) -> CompletedCommand:
    """Run the command `argv` in a running container, without a shell.

    After `timeout` seconds, the command is killed. Pass secrets in `stdin`, never in `argv`.

    Raises:
        TimedOut: The command did not finish in time.
        StepFailed: `check` is true, and the exit status is not 0.
    """
    logger.debug("%s: %s", container, describe_command(argv))
    find_local_docker_socket_path()  # refuses an engine on another machine, which `docker exec` would use
    by_engine = (["docker", "exec", "-i", *(["-u", user] if user else []), container], None)
    prefix, environment = (None if user else _build_nsenter_command(container)) or by_engine
    command = [*prefix, "timeout", "-s", "KILL", f"{timeout:g}", *argv]
    # Files, not pipes: what the command leaves behind may hold its output open.
    with TemporaryFile() as out, TemporaryFile() as err:
        options: dict[str, Any] = {"stdout": out, "stderr": err, "env": environment, "start_new_session": True}
        try:
            status = subprocess.run(command, input=stdin.encode(), timeout=timeout + 2, **options).returncode
        except subprocess.TimeoutExpired:
            raise _make_timeout_error(container, argv, timeout) from None
        out.seek(0)
        err.seek(0)
        status = status if status >= 0 else 128 - status  # of a command that a signal ended, as the engine says it
        result = CompletedCommand(status, *(file.read().decode(errors="replace") for file in (out, err)))
    if result.status:
        logger.debug("%s: exit status %d of %s", container, result.status, describe_command(argv))
    if result.status == 137 and check:
        raise _make_timeout_error(container, argv, timeout)
    if check and result.status:
        last = (result.stderr.strip() or result.stdout.strip() or "no output").splitlines()[-1]
        raise StepFailed(
            _("`{}` exited with status {} on {}").format(describe_command(argv), result.status, container), where=last
        )
    return result


class ContainerShell:
    """A shell that stays in a container for a series of short commands, which one thread at a time may send.

    Entering a container costs several times as much as a typical command. The first command opens the shell.
    """

    def __init__(self, container: str) -> None:
        self._container, self._resources = container, ExitStack()
        self._channel: socket.socket | None = None

    def run(self, script: str, timeout: float) -> CompletedCommand | None:
        """Run a script in a subshell, without input. It must leave no process behind.

        Return None if the container cannot be entered in this way, or was switched off meanwhile.
        Raises TimedOut after `timeout` seconds, and kills the script.
        """
        if not (channel := self._channel or self._open()):
            return None
        starts = [os.fstat(file).st_size for file in self._outputs]
        try:
            channel.settimeout(timeout)
            channel.sendall(f"(eval {shlex.quote(script)}) </dev/null; echo $? >&0\n".encode())
            status = int(channel.recv(8))
        except (OSError, ValueError) as error:
            self.close()
            if isinstance(error, TimeoutError):
                raise _make_timeout_error(self._container, script, timeout) from None
            return None
        texts = (os.pread(file, os.fstat(file).st_size, at) for file, at in zip(self._outputs, starts, strict=True))
        return CompletedCommand(status, *(text.decode(errors="replace") for text in texts))

    def close(self) -> None:
        """End the shell, and kill a script that is still running."""
        self._resources.close()
        self._channel = None

    def _open(self) -> socket.socket | None:
        if not (entry := _build_nsenter_command(self._container)):
            return None
        (prefix, environment), keep = entry, self._resources.enter_context
        self._outputs = out, err = [keep(TemporaryFile()).fileno() for _stream in range(2)]  # noqa: SIM115
        self._channel, other_end = socket.socketpair()
        with other_end:
            options: dict[str, Any] = {"stdin": other_end, "stdout": out, "stderr": err, "env": environment}
            process = keep(subprocess.Popen([*prefix, "/bin/sh"], start_new_session=True, **options))
        self._resources.callback(_kill_unless_ending, process)
        # A new session is a scheduling group of its own, which would weigh as much as all servers; see sched(7).
        with suppress(OSError):
            os.setpriority(os.PRIO_PROCESS, process.pid, NICENESS)
            Path(f"/proc/{process.pid}/autogroup").write_text(str(NICENESS))
        return keep(self._channel)


def _kill_unless_ending(process: subprocess.Popen[bytes]) -> None:
    try:
        process.wait(0.5)
    except subprocess.TimeoutExpired:
        os.killpg(process.pid, signal.SIGKILL)


def find_container_id_by_pid(pid: int) -> str:
    """Return the id of a process's container; empty if it has none or has ended."""
    with suppress(OSError):
        inside = CONTAINER.search(Path(f"/proc/{pid}/cgroup").read_text())
        return inside.group() if inside else ""
    return ""


def _build_nsenter_command(container: str) -> tuple[list[str], dict[str, str]] | None:
    """Return the nsenter command prefix and the environment for running a command in a container.

    nsenter is ten times faster than `docker exec`. Return None if nsenter is missing, this process is
    not root, or the container is not running on this machine.
    """
    nsenter = shutil.which("nsenter")
    if nsenter is None or os.geteuid() != 0:
        return None
    try:
        details = _get_docker_client().api.inspect_container(container)
    except DockerException, OSError:
        return None
    state, config = details["State"], details["Config"]
    members = _find_cgroup_procs_file(state["Pid"])
    if state["Paused"] or members is None or find_container_id_by_pid(state["Pid"]) != details["Id"]:
        return None
    variables = dict(entry.partition("=")[::2] for entry in config["Env"] or ())
    environment = {"HOME": "/root", "HOSTNAME": config["Hostname"], "PATH": PATH, **variables}
    # Join the container's cgroup first: it identifies the container that a process belongs to.
    join = ["/bin/sh", "-c", '{ echo $$ >"$0"; } 2>/dev/null; exec "$@"', str(members)]
    return [*join, nsenter, "--all", "--target", str(state["Pid"])], environment


def _find_cgroup_procs_file(pid: int) -> Path | None:
    """Return the `cgroup.procs` file of a process's cgroup (v1 or v2); None if the process has ended."""
    with suppress(OSError):
        for line in Path(f"/proc/{pid}/cgroup").read_text().splitlines():
            _, controllers, path = line.split(":", 2)
            if controllers in ("", "name=systemd"):
                candidates = [
                    CGROUP_ROOT / root / path.lstrip("/") / "cgroup.procs" for root in ("unified", "systemd", "")
                ]
                if procs_file := next((file for file in candidates if file.exists()), None):
                    return procs_file
    return None


@cache
def _get_docker_client() -> docker.DockerClient:
    """Return a cached Docker client whose requests time out after five seconds.

    The time-out is short because Docker blocks queries about a container that is still starting.
    """
    return make_local_client(timeout_s=5)


def _make_timeout_error(container: str, argv: Sequence[str], timeout: float) -> TimedOut:
    return TimedOut(_("`{}` on {} did not finish in {:g} s").format(describe_command(argv), container, timeout))

"""Running a command in a container."""

from __future__ import annotations

import os
import re
import shutil
import subprocess
from collections.abc import Sequence
from contextlib import suppress
from dataclasses import dataclass
from functools import cache
from pathlib import Path
from tempfile import TemporaryFile
from typing import Any

import docker
from docker.errors import DockerException

from lab.core.errors import StepFailed, TimedOut
from lab.core.text import Text
from lab.replica.docker.engine import socket_path

PATH = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"  # the engine's, for a container without one
GROUPS = Path("/sys/fs/cgroup")
CONTAINER = re.compile(r"\b[0-9a-f]{64}\b")  # in the names of control groups, whichever way the engine makes them


@dataclass(frozen=True)
class Completed:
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
) -> Completed:
    """Run `argv` in a running container, without a shell.

    timeout: seconds, after which the command is ended (SIGKILL) inside the container too. stdin: text for the
    command's standard input; secrets go this way, never in `argv`. Raises TimedOut, and StepFailed where `check` and
    the status is not 0.
    """
    socket_path()  # refuses an engine on another machine, which `docker exec` would use
    by_engine = (["docker", "exec", "-i", *(["-u", user] if user else []), container], None)
    way, environment = (None if user else _directly(container)) or by_engine
    command = [*way, "timeout", "-s", "KILL", f"{timeout:g}", *argv]
    # Files, not pipes: what the command leaves behind may hold its output open.
    with TemporaryFile() as out, TemporaryFile() as err:
        options: dict[str, Any] = {"stdout": out, "stderr": err, "env": environment, "start_new_session": True}
        try:
            status = subprocess.run(command, input=stdin.encode(), timeout=timeout + 2, **options).returncode
        except subprocess.TimeoutExpired:
            raise _timed_out(container, argv, timeout) from None
        out.seek(0)
        err.seek(0)
        status = status if status >= 0 else 128 - status  # of a command that a signal ended, as the engine says it
        result = Completed(status, *(file.read().decode(errors="replace") for file in (out, err)))
    if result.status == 137 and check:
        raise _timed_out(container, argv, timeout)
    if check and result.status:
        last = (result.stderr.strip() or result.stdout.strip() or "no output").splitlines()[-1]
        raise StepFailed(
            Text("`{}` exited with status {} on {}", "`{0}` 在 {2} 上的退出码为 {1}").format(
                " ".join(argv), result.status, container
            ),
            where=last,
        )
    return result


def container_of(pid: int) -> str:
    """The id of the container that the process belongs to; empty for one of the machine's own, or that has ended."""
    with suppress(OSError):
        inside = CONTAINER.search(Path(f"/proc/{pid}/cgroup").read_text())
        return inside.group() if inside else ""
    return ""


def _directly(container: str) -> tuple[list[str], dict[str, str]] | None:
    """The command that enters a running container without its engine, whose `exec` takes ten times as long, and the
    environment for it. None where that cannot be: without the rights of root, for an engine elsewhere, and for a
    container that does not run, since the engine says why."""
    nsenter = shutil.which("nsenter")
    if nsenter is None or os.geteuid() != 0:
        return None
    try:
        seen = _engine().api.inspect_container(container)
    except (DockerException, OSError):
        return None
    state, config = seen["State"], seen["Config"]
    members = _members(state["Pid"])
    if state["Paused"] or members is None or container_of(state["Pid"]) != seen["Id"]:
        return None
    own = dict(one.partition("=")[::2] for one in config["Env"] or ())
    environment = {"HOME": "/root", "HOSTNAME": config["Hostname"], "PATH": PATH, **own}
    # First it joins the container's control group, by which everybody tells whose process it is.
    join = ["/bin/sh", "-c", '{ echo $$ >"$0"; } 2>/dev/null; exec "$@"', str(members)]
    return [*join, nsenter, "--all", "--target", str(state["Pid"])], environment


def _members(pid: int) -> Path | None:
    """The kernel's list of the processes in the same control group, on cgroup v1 and v2 alike; None for one that has
    ended."""
    with suppress(OSError):
        for line in Path(f"/proc/{pid}/cgroup").read_text().splitlines():
            _, controllers, path = line.split(":", 2)
            if controllers in ("", "name=systemd"):
                lists = [GROUPS / root / path.lstrip("/") / "cgroup.procs" for root in ("unified", "systemd", "")]
                if found := next((one for one in lists if one.exists()), None):
                    return found
    return None


@cache
def _engine() -> docker.DockerClient:
    """Asked for a moment only: it is silent on a container that it starts."""
    return docker.DockerClient(f"unix://{socket_path()}", timeout=5, max_pool_size=32)


def _timed_out(container: str, argv: Sequence[str], timeout: float) -> TimedOut:
    return TimedOut(
        Text("`{}` on {} did not finish in {:g} s", "`{}` 在 {} 上未能在 {:g} 秒内完成").format(
            " ".join(argv), container, timeout
        )
    )

"""Finding the Docker engine, or installing and starting it."""

import contextlib
import fcntl
import os
import re
import shutil
import signal
import subprocess
from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import Any

import docker
from docker.errors import DockerException
from docker.models.containers import Container

from lab.core.errors import MachineNotReady, TimedOut
from lab.core.privileges import USE_SUDO, require_linux_with_proc, require_privileges
from lab.core.text import Say, _, labelled
from lab.core.wait import wait_until
from lab.replica.docker import programs

LOG = Path("/var/log/dockerd-lab.log")
# Exists only if the lab started the engine.
PID_FILE = Path("/run/dockerd-lab.pid")
DEFAULT_ENDPOINT = "unix:///var/run/docker.sock"
APPARMOR = Path("/sys/module/apparmor/parameters/enabled")
PROC = Path("/proc")
STOP_SECONDS = 30.0
SAVE_SECONDS = 3600
# By default, all containers together get the CPU share of one outside process, so busy programs would starve the
# replica. The kernel's default weights are 1024 (cgroup v1) and 100 (v2).
CPU_WEIGHTS = {Path("/sys/fs/cgroup/cpu/docker/cpu.shares"): 4_096, Path("/sys/fs/cgroup/docker/cpu.weight"): 400}
USE_A_VM = _("Use Docker Engine on this Linux machine, or the virtual machine: `vagrant up`")


class DockerNotInstalled(MachineNotReady):
    """This machine has no Docker engine, and so no replica."""


def connect_if_installed() -> docker.DockerClient:
    """Connect like `connect`, for a command that builds nothing. Raises DockerNotInstalled in place of installing."""
    return connect(may_install=False)


def connect(say: Say = print, *, may_install: bool = True) -> docker.DockerClient:
    """Connect to this machine's Docker engine.

    If Docker does not respond and this process runs as root, install and start Docker first.

    Raises:
        MachineNotReady: Docker does not respond, or this kind of Docker engine is not supported.
    """
    require_linux_with_proc()
    endpoint = f"unix://{find_local_docker_socket_path()}"
    client, reason = _connect_or_describe_error()
    if client is None:
        if endpoint == DEFAULT_ENDPOINT and not may_install and not shutil.which("dockerd"):
            raise DockerNotInstalled(_("Docker is not installed, so there is no replica"), todo=_("Run `lab up`"))
        if endpoint != DEFAULT_ENDPOINT or os.geteuid() != 0:
            todo = USE_SUDO if endpoint == DEFAULT_ENDPOINT else USE_A_VM
            raise MachineNotReady(_("No Docker engine answers"), where=labelled(endpoint, reason), todo=todo)
        require_privileges()
        if may_install:
            _install_docker(say)
        client = _start_docker_once(say)
    if kind := detect_unsupported_container_engine(client.info(), client.version()):
        raise MachineNotReady(_("The lab cannot run on {}").format(kind), todo=USE_A_VM)
    return client


def find_local_docker_socket_path() -> str:
    """Return the socket that $DOCKER_HOST or the Docker context selects, without connecting to it.

    Raises:
        MachineNotReady: The context does not exist, or one of the two selects an engine on another machine.
    """
    host, name = os.environ.get("DOCKER_HOST"), os.environ.get("DOCKER_CONTEXT")
    # If both variables are set, both are checked: versions of the `docker` command differ in which one wins.
    endpoints = [host] if host else []
    if name or not host:
        context = docker.ContextAPI.get_context(name)
        endpoints.append(str(context.Host).removeprefix("http+") if context else "unknown context")
    for endpoint in endpoints:
        if not endpoint.startswith("unix://"):
            raise MachineNotReady(
                _("The selected Docker engine is not on this machine"),
                where=endpoint,
                todo=_(
                    "Unset DOCKER_HOST and DOCKER_CONTEXT and run `docker context use default`, or use the virtual "
                    "machine: `vagrant up`"
                ),
            )
    return endpoints[0].removeprefix("unix://")


def detect_unsupported_container_engine(info: Mapping[str, Any], version: Mapping[str, Any]) -> str:
    """Return the name of the container engine if the lab does not support it, such as Podman.

    Return an empty string for a supported engine. The arguments are the output of `docker info` and
    `docker version`.
    """
    security = str(info.get("SecurityOptions"))
    if "podman" in str(version.get("Components")).lower():
        return _("Podman")
    if "Docker Desktop" in info.get("OperatingSystem", ""):
        return _("Docker Desktop")
    if "name=rootless" in security or "name=userns" in security:
        return _("a rootless or user-remapped Docker engine")
    if (info.get("Name"), info.get("KernelVersion")) != (os.uname().nodename, os.uname().release):  # a forwarded socket
        return _("the Docker engine of another machine, {}").format(info.get("Name"))
    return ""


def make_local_client(timeout_s: int) -> docker.DockerClient:
    """Return a new client for this machine's engine. Raises DockerException if the engine does not answer."""
    client = docker.DockerClient(f"unix://{find_local_docker_socket_path()}", timeout=timeout_s, max_pool_size=32)
    client.api.trust_env = False  # looking for a proxy would be a third of each request's cost
    return client


def save_as_image(container: Container, changes: Sequence[str], tag: str = "") -> str:
    """Save a container as an image, and return its id. Docker 29 compresses it, which takes minutes for a database."""
    repository, _colon, version = tag.rpartition(":")
    with contextlib.closing(make_local_client(timeout_s=SAVE_SECONDS)) as client:
        return str(client.api.commit(str(container.id), repository or None, version or None, changes=[*changes])["Id"])


def _connect_or_describe_error() -> tuple[docker.DockerClient | None, str]:
    try:
        client = make_local_client(timeout_s=180)
        client.ping()
    except DockerException as error:
        return None, _summarise_connect_error(error)
    return client, ""


def _summarise_connect_error(error: Exception) -> str:
    text = str(error)
    for sign, meaning in (
        ("Permission denied", _("permission denied on its socket")),
        ("FileNotFoundError", _("no socket")),
        ("No such file", _("no socket")),
        ("Connection refused", _("connection refused")),
        ("Connection aborted", _("no answer on its socket")),
    ):
        if sign in text:
            return meaning
    return text[:120]


def _install_docker(say: Say) -> None:
    apparmor = APPARMOR.exists() and APPARMOR.read_text().strip() == "Y"  # then no container starts without its parser
    programs.install_missing_programs("dockerd", *programs.FOR_EVERY_REPLICA, *["apparmor_parser"] * apparmor, say=say)


def _start_docker_once(say: Say) -> docker.DockerClient:
    with PID_FILE.with_suffix(".lock").open("w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)  # another lab may be starting it
        return _connect_or_describe_error()[0] or _wait_for_docker(_start_docker(say))


def _start_docker(say: Say) -> subprocess.Popen[bytes] | None:
    """Start the engine, and return its process. Return None if systemd runs it."""
    say(_("starting the Docker engine (log: {})").format(LOG))
    if Path("/run/systemd/system").is_dir():
        result = subprocess.run(["systemctl", "start", "docker"], capture_output=True)
        if result.returncode == 0:
            return None
    Path("/var/run/docker.pid").unlink(missing_ok=True)
    with LOG.open("ab") as log:
        engine = subprocess.Popen(["dockerd"], stdin=subprocess.DEVNULL, stdout=log, stderr=log, start_new_session=True)
    PID_FILE.write_text(f"{engine.pid}\n")
    _increase_container_cpu_weight()
    return engine


def _increase_container_cpu_weight() -> None:
    """Raise the containers' CPU weight, if the kernel supports it."""
    for weight, value in CPU_WEIGHTS.items():
        with contextlib.suppress(OSError):
            weight.parent.mkdir(exist_ok=True)
            weight.write_text(str(value))


def restart_docker(say: Say = print) -> docker.DockerClient | None:
    """Restart the Docker daemon, and return a new Docker client.

    If the daemon was not started by the lab, do nothing and return None. Raises MachineNotReady, TimedOut.
    """
    pid = _pid_of_dockerd_started_by_lab()
    if pid is None:
        return None
    say(_("restarting the Docker engine"))
    os.kill(pid, signal.SIGTERM)
    wait_until(
        lambda: _pid_of_dockerd_started_by_lab() is None,
        STOP_SECONDS,
        _("the Docker engine to stop"),
        context=_read_dockerd_error,
    )
    return _wait_for_docker(_start_docker(say))


def _pid_of_dockerd_started_by_lab() -> int | None:
    """Return the PID of dockerd, if the lab started it and it still runs."""
    try:
        pid = int(PID_FILE.read_text())
        return pid if (PROC / str(pid) / "exe").readlink().name == "dockerd" else None
    except OSError, ValueError:
        return None


def _wait_for_docker(process: subprocess.Popen[bytes] | None) -> docker.DockerClient:
    """Wait until the engine answers. Raises MachineNotReady, at once if its process ends."""

    def has_answered_or_ended() -> bool:
        return (process is not None and process.poll() is not None) or _connect_or_describe_error()[0] is not None

    with contextlib.suppress(TimedOut):
        wait_until(has_answered_or_ended, 45, _("the Docker engine to answer"), interval=0.2)
    client = _connect_or_describe_error()[0]
    if client is None:
        raise MachineNotReady(
            _("The Docker engine cannot start on this machine"),
            where=_read_dockerd_error(),
            todo=_("Correct that, or use the virtual machine: `vagrant up`"),
        )
    return client


def _read_dockerd_error() -> str:
    """Return the last entry of the engine's log, in one line. The cause of a failed start spans several lines."""
    text = LOG.read_text(errors="replace") if LOG.exists() else ""
    entry = re.split(r"^(?=time=|failed to |unable to )", text, flags=re.MULTILINE)[-1]
    return f"{LOG}: {' '.join(entry.split()) or 'empty'}"

"""A server's processes and files, seen from the machine. This works even if the server is frozen or disconnected."""

import os
import re
import signal
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from contextvars import ContextVar
from functools import cache
from pathlib import Path

import yaml
from docker.models.containers import Container

from lab.core.errors import BadInput, TimedOut
from lab.core.settings import ANSIBLE
from lab.core.text import _
from lab.core.wait import wait_until
from lab.replica.docker.containers import RUNNING, SWITCHED_OFF, find_container
from lab.replica.handle import Replica

PROC = Path("/proc")
CONFIRM_TIMEOUT_S = 20.0  # until an injected fault must show; it usually does at the first look
_container_cache: ContextVar[dict[str, Container | None]] = ContextVar("seen")


@cache
def database_process_pattern(engine: str) -> re.Pattern[str]:
    """Return a regular expression that matches the command lines of a running database's processes."""
    path = ANSIBLE / "roles" / "db_engine" / "vars" / f"{engine}.yml"
    return re.compile(yaml.safe_load(path.read_text(encoding="utf-8"))["db_engine_process_pattern"])


@contextmanager
def cache_container_states() -> Iterator[None]:
    """Ask Docker only once for each container's state while this thread is inside the `with` block."""
    token = _container_cache.set({})
    try:
        yield
    finally:
        _container_cache.reset(token)


def _get_cached_container(replica: Replica, host: str) -> Container | None:
    containers, name = _container_cache.get({}), replica.topology.host(host).container
    if name not in containers:
        containers[name] = find_container(replica.client, name)
    return containers[name]


def get_container_init_pid(replica: Replica, host: str) -> int:
    """Return the PID of a container's init process as seen from the Docker host, or 0 if it is off."""
    container = _get_cached_container(replica, host)
    return int(container.attrs["State"]["Pid"]) if container is not None else 0


def get_container_status(replica: Replica, host: str) -> str:
    """Return the Docker status of a host's container; empty if it does not exist."""
    container = _get_cached_container(replica, host)
    return str(container.status) if container is not None else ""


def is_host_powered_off(replica: Replica, host: str) -> bool:
    """Tell whether a host's container exists and is off."""
    return get_container_status(replica, host) in SWITCHED_OFF


def is_running(replica: Replica, host: str) -> bool:
    """Tell whether a host is on and not frozen."""
    return get_container_status(replica, host) == RUNNING


def list_server_pids(replica: Replica, host: str) -> list[int]:
    """List the PIDs of all processes in a server's container, as seen from the Docker host."""
    namespace = get_pid_namespace(get_container_init_pid(replica, host))
    return list(list_pids_in_namespace(namespace)) if namespace else []


def list_database_pids(replica: Replica, host: str) -> list[int]:
    """List the PIDs of the database processes in a server's container, as seen from the Docker host."""
    namespace = get_pid_namespace(get_container_init_pid(replica, host))
    pattern = database_process_pattern(replica.settings.engine)
    return (
        [pid for pid in list_pids_in_namespace(namespace) if pattern.search(read_process_command_line(pid))]
        if namespace
        else []
    )


def require_database_pids(replica: Replica, host: str) -> list[int]:
    """List the PIDs of the open database. Raises BadInput if it is not open on this host."""
    if not (pids := list_database_pids(replica, host)):
        others = [node.name for node in replica.topology.group("dbservers") if list_database_pids(replica, node.name)]
        raise BadInput(
            _("The database is not open on {}").format(host),
            todo=_("Use {}", context="faults").format(others[0]) if others else _("See `lab status` for why"),
        )
    return pids


def get_pid_namespace(pid: int) -> int:
    """Return the id of a process's PID namespace; 0 if there is no such process."""
    if pid <= 0:
        return 0
    try:
        return os.stat(PROC / str(pid) / "ns" / "pid").st_ino
    except OSError:
        return 0


def list_pids_in_namespace(namespace: int) -> Iterator[int]:
    """Yield the host PID of every process in a PID namespace."""
    for entry in os.scandir(PROC):
        if entry.name.isdigit() and get_pid_namespace(int(entry.name)) == namespace:
            yield int(entry.name)


def file_exists_on_server(replica: Replica, host: str, path: str) -> bool:
    """Tell whether a file exists on a running server."""
    init_pid = get_container_init_pid(replica, host)
    return init_pid > 0 and (PROC / str(init_pid) / "root" / path.lstrip("/")).exists()


def read_process_command_line(pid: int) -> str:
    """Return a process's command line; empty if it has ended."""
    with suppress(OSError), open(f"{PROC}/{pid}/cmdline", "rb", buffering=0) as file:  # 500 times a second: no pathlib
        return file.read().replace(b"\0", b" ").decode(errors="replace").strip()
    return ""


def read_process_state(pid: int) -> str:
    """Return a process's state letter as in proc(5); empty if it has ended."""
    with suppress(OSError, IndexError):
        return _read_proc_stat(pid)[0]
    return ""


def cpu_time_ns(pid: int) -> int:
    """Return a process's CPU time in nanoseconds; 0 if it has ended."""
    with suppress(OSError, IndexError, ValueError):
        return int((PROC / str(pid) / "schedstat").read_text().split()[0])
    return 0


def _read_proc_stat(pid: int) -> list[str]:
    return (PROC / str(pid) / "stat").read_text().rpartition(")")[2].split()


def send_signal_to_processes(pids: list[int], signal_number: int) -> None:
    """Send a signal to each process, except those that have ended."""
    for pid in pids:
        with suppress(ProcessLookupError):
            os.kill(pid, signal_number)


def has_process_exited(pid: int) -> bool:
    """Tell whether a process has exited or is a zombie."""
    return read_process_state(pid) in ("", "Z", "X")


def wait_for_condition(condition: Callable[[], bool]) -> bool:
    """Wait up to CONFIRM_TIMEOUT_S for a condition; return whether it became true."""
    with suppress(TimedOut):
        return wait_until(condition, CONFIRM_TIMEOUT_S, _("the fault to show"), interval=0.01)
    return False


def kill_processes_and_confirm(pids: list[int], program: str) -> str:
    """Send SIGKILL to the processes, and return a message that confirms that all have ended.

    Return "" if `pids` is empty or a process survives.
    """
    send_signal_to_processes(pids, signal.SIGKILL)
    gone = pids and wait_for_condition(lambda: all(map(has_process_exited, pids)))
    return _("processes of {} gone: {} of {}").format(program, len(pids), len(pids)) if gone else ""


def suspend_processes_and_confirm(pids: list[int], program: str) -> str:
    """Send SIGSTOP to the processes, and return a message that says how many are suspended.

    Return "" on failure. A process that is waiting for disk I/O may be suspended only later.
    """
    send_signal_to_processes(pids, signal.SIGSTOP)
    suspended = pids and wait_for_condition(
        lambda: "T" in (states := set(map(read_process_state, pids))) and not states & {"R", "S"}
    )
    return describe_suspended_processes(pids, program) if suspended else ""


def describe_suspended_processes(pids: list[int], program: str) -> str:
    """Return a message that says how many of the processes are suspended (SIGSTOP), or "" if none is."""
    count = sum(read_process_state(pid) == "T" for pid in pids)
    return _("processes of {} stopped: {} of {}").format(program, count, len(pids)) if count else ""

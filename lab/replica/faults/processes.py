"""A server's processes and files, seen from the machine. This works even if the server is frozen or disconnected."""

from __future__ import annotations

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
from lab.core.text import Text
from lab.core.wait import wait_until
from lab.replica.docker.containers import RUNNING, SWITCHED_OFF, find
from lab.replica.faults.fault import Replica

PROC = Path("/proc")
SHOWS_SECONDS = 20.0  # until an injected fault must show; it usually does at the first look
_seen: ContextVar[dict[str, Container | None]] = ContextVar("seen")


@cache
def database_pattern(engine: str) -> re.Pattern[str]:
    """The pattern of an open database's processes, from the engine's own variables."""
    path = ANSIBLE / "roles" / "db_engine" / "vars" / f"{engine}.yml"
    return re.compile(yaml.safe_load(path.read_text(encoding="utf-8"))["db_engine_process_pattern"])


@contextmanager
def one_look() -> Iterator[None]:
    """Meanwhile this thread asks the engine only once about each server, instead of once for every fault."""
    token = _seen.set({})
    try:
        yield
    finally:
        _seen.reset(token)


def _container(lab: Replica, host: str) -> Container | None:
    seen, name = _seen.get({}), lab.topology.host(host).container
    if name not in seen:
        seen[name] = find(lab.client, name)
    return seen[name]


def first_process(lab: Replica, host: str) -> int:
    """The process id, as the machine sees it, of a server's first process; 0 if the server does not run."""
    container = _container(lab, host)
    return int(container.attrs["State"]["Pid"]) if container is not None else 0


def status(lab: Replica, host: str) -> str:
    """The state of a host's container, in Docker's word; empty for one that was never built."""
    container = _container(lab, host)
    return str(container.status) if container is not None else ""


def is_off(lab: Replica, host: str) -> bool:
    """Whether a host is there and off; one that was never built is not."""
    return status(lab, host) in SWITCHED_OFF


def is_running(lab: Replica, host: str) -> bool:
    """Whether a host can run a command: it is on, and not frozen."""
    return status(lab, host) == RUNNING


def database_processes(lab: Replica, host: str) -> list[int]:
    """The process ids, as the machine sees them, of a server's database processes; none if it is off."""
    namespace = namespace_of(first_process(lab, host))
    pattern = database_pattern(lab.settings.engine)
    return [pid for pid in processes_in(namespace) if pattern.search(command_line(pid))] if namespace else []


def open_database(lab: Replica, host: str) -> list[int]:
    """The same for the server that has the database open. Raises BadInput if that is another one."""
    databases = {one.name: database_processes(lab, one.name) for one in lab.topology.group("dbservers")}
    if not databases.get(host):
        others = [name for name, processes in databases.items() if processes]
        raise BadInput(
            Text(f"The database is not open on {host}", f"数据库没有在 {host} 上打开"),
            todo=Text("Use {}", "请改用 {}").format(others[0])
            if others
            else Text("See `lab status` for why", "请用 `lab status` 查看原因"),
        )
    return databases[host]


def namespace_of(pid: int) -> int:
    """The id of the process's PID namespace; 0 if there is no such process."""
    if pid <= 0:
        return 0
    try:
        return os.stat(PROC / str(pid) / "ns" / "pid").st_ino
    except OSError:
        return 0


def processes_in(namespace: int) -> Iterator[int]:
    """Every process of the machine in this namespace."""
    for entry in os.scandir(PROC):
        if entry.name.isdigit() and namespace_of(int(entry.name)) == namespace:
            yield int(entry.name)


def exists(lab: Replica, host: str, path: str) -> bool:
    """Whether a running server has this file, as the machine sees it."""
    first = first_process(lab, host)
    return first > 0 and (PROC / str(first) / "root" / path.lstrip("/")).exists()


def command_line(pid: int) -> str:
    """The command line, its words separated by blanks; empty for a process that has ended."""
    with suppress(OSError):
        return (PROC / str(pid) / "cmdline").read_bytes().replace(b"\0", b" ").decode(errors="replace").strip()
    return ""


def state(pid: int) -> str:
    """One letter as in proc(5): R, S, T for stopped, ...; empty for a process that has ended."""
    with suppress(OSError, IndexError):
        return _stat(pid)[0]
    return ""


def work_done(pid: int) -> int:
    """Nanoseconds that the process has run; 0 for one that has ended."""
    with suppress(OSError, IndexError, ValueError):
        return int((PROC / str(pid) / "schedstat").read_text().split()[0])
    return 0


def parent(pid: int) -> int:
    """The id of its parent process; 0 for a process that has ended."""
    with suppress(OSError, IndexError):
        return int(_stat(pid)[1])
    return 0


def _stat(pid: int) -> list[str]:
    return (PROC / str(pid) / "stat").read_text().rpartition(")")[2].split()


def signal_all(pids: list[int], number: int) -> None:
    """Send a signal to each process, except those that have ended."""
    for pid in pids:
        with suppress(ProcessLookupError):
            os.kill(pid, number)


def has_ended(pid: int) -> bool:
    """Whether the process is gone, or only waits for its parent to notice."""
    return state(pid) in ("", "Z", "X")


def soon(condition: Callable[[], bool]) -> bool:
    """Whether the condition comes true within the time in which a fault must show."""
    with suppress(TimedOut):
        return wait_until(condition, SHOWS_SECONDS, Text("the fault to show", "故障生效"), interval=0.01)
    return False


def kill(pids: list[int], whose: str) -> str:
    """SIGKILL to each. Returns the proof that these very processes have ended, whatever has replaced them since; empty
    if there were none, or one survives."""
    signal_all(pids, signal.SIGKILL)
    gone = pids and soon(lambda: all(map(has_ended, pids)))
    return (
        Text("processes of {} gone: {} of {}", "{}的进程已终止：{}/{}").format(whose, len(pids), len(pids))
        if gone
        else ""
    )


def stop(pids: list[int], whose: str) -> str:
    """SIGSTOP to each; returns what `stopped` sees then. One that waits for the disk stops when that has answered."""
    signal_all(pids, signal.SIGSTOP)
    arrived = pids and soon(lambda: "T" in (states := set(map(state, pids))) and not states & {"R", "S"})
    return stopped(pids, whose) if arrived else ""


def stopped(pids: list[int], whose: str) -> str:
    """How many of these processes are stopped, in words; empty if none is."""
    count = sum(state(pid) == "T" for pid in pids)
    return (
        Text("processes of {} stopped: {} of {}", "{}的进程已暂停：{}/{}").format(whose, count, len(pids))
        if count
        else ""
    )

"""Watches the pair continuously: where database processes run, and that the storage refuses a second owner."""

from __future__ import annotations

import os
import threading
from collections.abc import Callable
from dataclasses import dataclass, field
from types import TracebackType

from lab.core.errors import LabError
from lab.replica.docker.containers import find
from lab.replica.docker.execution import container_of
from lab.replica.faults.fault import Replica
from lab.replica.faults.processes import PROC, command_line, database_pattern
from lab.results.run_data import Sample

PERIOD = 0.2
LOCK_PERIOD = 5.0


class Look:
    """Finds the database servers that have the database open. It asks the machine alone, since the engine is silent on
    a server that it starts. A server keeps its container, and a process never leaves it."""

    def __init__(self, lab: Replica) -> None:
        servers = {host.name: find(lab.client, host.container) for host in lab.topology.group("dbservers")}
        self._hosts = {container.id: name for name, container in servers.items() if container is not None}
        self._pattern = database_pattern(lab.settings.engine)
        self._containers: dict[int, str] = {}  # of every process of the machine at the last look

    def open_nodes(self) -> tuple[str, ...]:
        """Where a database process exists at this moment, running, stopped or frozen."""
        known = self._containers
        processes = [int(name) for name in os.listdir(PROC) if name.isdigit()]
        self._containers = {pid: known[pid] if pid in known else container_of(pid) for pid in processes}
        running = {
            container
            for pid, container in self._containers.items()
            if container in self._hosts and self._pattern.search(command_line(pid))
        }
        return tuple(name for container, name in self._hosts.items() if container in running)


def open_nodes(lab: Replica) -> tuple[str, ...]:
    """The database servers on which a database process exists at this moment, running, stopped or frozen."""
    return Look(lab).open_nodes()


@dataclass
class Sampler:
    """Takes a sample every PERIOD seconds, in a separate thread. Every LOCK_PERIOD seconds it lets the passive node try
    to take the storage, which must be refused (the positive control). now: seconds since the run began. keep: receives
    each sample."""

    lab: Replica
    now: Callable[[], float]
    keep: Callable[[Sample], None]
    last: Sample | None = None
    _stop: threading.Event = field(default_factory=threading.Event)
    _threads: list[threading.Thread] = field(default_factory=list)

    def __enter__(self) -> Sampler:
        for work, arguments in ((self._look, (Look(self.lab),)), (self._try_lock, ())):
            thread = threading.Thread(target=work, args=arguments, daemon=True, name=f"sampler {work.__name__}")
            thread.start()
            self._threads.append(thread)
        return self

    def __exit__(
        self, kind: type[BaseException] | None, error: BaseException | None, trace: TracebackType | None
    ) -> None:
        self._stop.set()
        for thread in self._threads:
            thread.join(timeout=15)

    @property
    def active(self) -> str | None:
        """The one node that had the database open at the last look."""
        return self.last.open[0] if self.last and len(self.last.open) == 1 else None

    def _look(self, look: Look) -> None:
        while not self._stop.is_set():
            begin = self.now()
            try:
                self.last = Sample(round(begin, 3), look.open_nodes())
                self.keep(self.last)
            except (LabError, OSError):
                pass  # no sample: the checker sees the gap
            self._stop.wait(max(0.02, PERIOD - (self.now() - begin)))

    def _try_lock(self) -> None:
        while not self._stop.wait(LOCK_PERIOD):
            sample = self._one_try()
            if sample is not None:
                self.keep(sample)

    def _one_try(self) -> Sample | None:
        """An attempt counts only where the same node had the database open before it and after it."""
        owner = self.active
        others = [host.name for host in self.lab.topology.group("dbservers") if host.name != owner]
        if owner is None or not others or self.lab.container(others[0]).status != "running":
            return None
        begin = self.now()
        try:
            done = self.lab.exec(others[0], ["lab-storage", "probe"], timeout=5, check=False)
            still = open_nodes(self.lab)
        except (LabError, OSError):
            return None
        if still != (owner,) or done.status not in (0, 1):
            return None
        return Sample(round(begin, 3), (owner,), done.status == 1)

"""What one run leaves to the next on the same replica: the running clients, and the final snapshot."""

from __future__ import annotations

from dataclasses import dataclass, replace
from types import TracebackType
from typing import Self

from lab.replica.snapshot import Snapshot
from lab.replica.workload.config import ResumeClientsMessage, WorkloadConfig
from lab.replica.workload.process import WorkloadProcess
from lab.results.state_diff import Facts


@dataclass(frozen=True)
class ReplicaState:
    """A snapshot of the replica's data and configuration, taken while the clients are paused.

    Attributes:
        servers: The files and settings of each server or other component that could be read.
        zone: The offset of the database clock from UTC, in seconds.
    """

    data: Snapshot
    servers: Facts
    zone: int


@dataclass
class Session:
    """The runs that follow each other on one replica. As a context manager, it closes if the block raises an error.

    Attributes:
        reuse_clients: Whether the clients are kept for the next run, until `close` is called.
        module: The Python module that runs the clients. If empty, the site's default module is used.
    """

    reuse_clients: bool = False
    module: str = ""
    _open: WorkloadProcess | None = None
    _snapshot: ReplicaState | None = None

    def __enter__(self) -> Self:
        return self

    def __exit__(
        self, kind: type[BaseException] | None, error: BaseException | None, trace: TracebackType | None
    ) -> None:
        if error is not None:
            self.close()

    def open_clients(self, new_process: WorkloadProcess) -> WorkloadProcess:
        """Return a running process of simulated clients that has the configuration of `new_process`.

        The previous rehearsal's process is reused if its configuration matches. Otherwise that process is
        stopped, and `new_process` is started.
        """
        self._open = self._try_reuse_clients(new_process) or new_process.__enter__()
        return self._open

    def release_clients(self, clients: WorkloadProcess) -> None:
        """Pause the clients if the next rehearsal can reuse them; otherwise stop them.

        In both cases, the ledger (the log of the clients' requests) is complete afterwards.
        """
        if self.reuse_clients and clients.is_running and all(home == server for home, server in clients.used.items()):
            clients.pause()
        else:
            clients.close()

    def keep_snapshot(self, snapshot: ReplicaState | None) -> None:
        """Keep the final snapshot of a run that left the replica healthy."""
        self._snapshot = snapshot

    def pop_snapshot(self) -> ReplicaState | None:
        """Return the kept snapshot, once. With one, the replica is still in the steady state."""
        snapshot = self._snapshot
        self._snapshot = None
        return snapshot

    def close(self) -> None:
        """Stop the clients, and forget the snapshot. A second call does nothing."""
        if self._open is not None:
            self._open.close()
        self._open = None
        self._snapshot = None

    def _try_reuse_clients(self, new_process: WorkloadProcess) -> WorkloadProcess | None:
        running = self._open
        if running is None or not running.is_running or _lasting_config(running) != _lasting_config(new_process):
            self.close()
            return None
        running.resume(
            ResumeClientsMessage(
                new_process.config.history, new_process.config.epoch, new_process.config.run, new_process.config.seed
            )
        )
        return running


def _lasting_config(clients: WorkloadProcess) -> tuple[str, WorkloadConfig]:
    """Return the clients' configuration without the values that differ from run to run."""
    return clients.module, replace(clients.config, history="", epoch=0.0, run="", seed=0)

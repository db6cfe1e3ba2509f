"""Clients that keep running from one rehearsal to the next."""

from __future__ import annotations

from dataclasses import dataclass, replace
from types import TracebackType
from typing import Self

from lab.rehearsal.states import States
from lab.replica.workload.config import Orders, Page
from lab.replica.workload.process import Desks


@dataclass
class WorkloadSession:
    """The clients of one or more rehearsals. As a context manager, it stops them on an error.

    Attributes:
        all_day: Whether clients are kept for the next rehearsal, until `close`.
        module: The module that the clients' process runs, if not the site's default.
        settled: Whether the last check found the steady state, and nothing has happened since.
        states: The snapshots of the last rehearsal.
    """

    all_day: bool = False
    module: str = ""
    settled: bool = False
    states: States | None = None
    _open: Desks | None = None

    def __enter__(self) -> Self:
        return self

    def __exit__(
        self, kind: type[BaseException] | None, error: BaseException | None, trace: TracebackType | None
    ) -> None:
        if error is not None:
            self.close()

    def open(self, wanted: Desks) -> Desks:
        """Start and return these clients, or reuse the running ones if their configuration is the same."""
        self._open = self._reuse(wanted) or wanted.__enter__()
        return self._open

    def rest(self, desks: Desks) -> None:
        """Complete the ledger: pause the clients if the next rehearsal can reuse them, or else stop them."""
        if self.all_day and desks.open and all(home == server for home, server in desks.used.items()):
            desks.rest()
        else:
            desks.close()

    def close(self) -> None:
        """Stop the clients; a second call does nothing."""
        if self._open is not None:
            self._open.close()
        self._open, self.settled = None, False

    def _reuse(self, wanted: Desks) -> Desks | None:
        running = self._open
        if running is None or not running.open or _configuration(running) != _configuration(wanted):
            self.close()
            return None
        running.go_on(Page(wanted.orders.history, wanted.orders.epoch, wanted.orders.run, wanted.orders.seed))
        return running


def _configuration(clients: Desks) -> tuple[str, Orders]:
    """Return the clients' configuration without the values that differ from run to run."""
    return clients.module, replace(clients.orders, history="", epoch=0.0, run="", seed=0)

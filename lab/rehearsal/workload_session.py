"""Desks that stay open from one rehearsal to the next: a hospital's bad day does not begin anew after each fault."""

from __future__ import annotations

from dataclasses import dataclass, replace
from types import TracebackType
from typing import Self

from lab.rehearsal.states import States
from lab.replica.workload.config import Orders, Page
from lab.replica.workload.process import Desks


@dataclass
class WorkloadSession:
    """all_day: what opens stays open for the next rehearsal, until `close`; otherwise each opens desks of its own. As a
    context, an error closes them. module: what the desks' process runs, if not the hospital's usual. settled: the last
    look found the replica steady, and nothing has happened since. states: of the last rehearsal."""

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
        """These desks at work, or those that are open already where they are the same."""
        self._open = self._going_on(wanted) or wanted.__enter__()
        return self._open

    def rest(self, desks: Desks) -> None:
        """Have the ledger whole: the day is over, or the desks rest until the next rehearsal."""
        if self.all_day and desks.open and all(home == server for home, server in desks.used.items()):
            desks.rest()
        else:
            desks.close()

    def close(self) -> None:
        """The end of the day; a second call does nothing."""
        if self._open is not None:
            self._open.close()
        self._open, self.settled = None, False

    def _going_on(self, wanted: Desks) -> Desks | None:
        there = self._open
        if there is None or not there.open or _work(there) != _work(wanted):
            self.close()
            return None
        there.go_on(Page(wanted.orders.history, wanted.orders.epoch, wanted.orders.run, wanted.orders.seed))
        return there


def _work(desks: Desks) -> tuple[str, Orders]:
    """What the desks do, whichever run it is for."""
    return desks.module, replace(desks.orders, history="", epoch=0.0, run="", seed=0)

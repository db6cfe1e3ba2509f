"""A rehearsal as a value: everything that is decided before it begins."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass, field, replace
from pathlib import Path
from typing import Self

from lab.plan.limits import Limits
from lab.replica.workload.config import Pace


@dataclass(frozen=True)
class Scenario:
    """The conditions of one rehearsal; what happens in it is its story, the body of a test.

    procedure: the id under which its runs are stored. trigger, target: its label in tables. clauses: those that it
    claims to rehearse; the steps among them must be performed. brief: the story ends where people would begin the
    lettered steps. purpose: see `lab.results.checkers.checker`. desks_of: the application servers whose desks open,
    None for all. served: how often each kind of operation is awaited. warm_up, settle: seconds of undisturbed service
    after the desks have opened and after the service is back. opening, recovery, steady: seconds to wait for the desks'
    first service, for the service after a fault, and for the steady state at the end. checks: testinfra files that must
    pass before and after. wanted: the names of all rehearsals of the same day, on whichever machine. plan_limits: what
    the plan sets, before a test, a site or a caller changed them. runs: where its run is stored, if not in `runs/`.
    cue: called before the desks open, and before each fault and repair; a comparison keeps two replicas in step by
    it."""

    procedure: str
    trigger: str
    target: str = ""
    limits: Limits = field(default_factory=Limits)
    clauses: tuple[str, ...] = ()
    brief: bool = False
    purpose: str = ""
    desks_of: tuple[str, ...] | None = None
    pace: Pace = field(default_factory=Pace)
    seed: int = 1
    served: int = 3
    warm_up: float = 3.0
    settle: float = 2.0
    opening: float = 120.0
    recovery: float = 60.0
    steady: float = 120.0
    checks: Path | None = None
    wanted: tuple[str, ...] = ()
    plan_limits: Limits | None = None
    runs: Path | None = None
    cue: Callable[[], None] = field(default=lambda: None)

    @property
    def label(self) -> str:
        """`power-loss, active`."""
        return f"{self.trigger}, {self.target}" if self.target else self.trigger

    @property
    def name(self) -> str:
        """`3.1-one-node: power-loss, active`."""
        return f"{self.procedure}: {self.label}"

    def unhurried(self) -> Self:
        """The same for a machine that is busy with other things: no limit on time, and five times the patience."""
        times = {name: 86_400.0 for name in self.limits.as_dict() if name.endswith("_s") and name != "sustained_s"}
        limits = self.limits.with_({**times, "failed_attempts": None, "min_operations": 1})
        patience = {name: getattr(self, name) * 5 for name in ("opening", "recovery", "steady")}
        return replace(self, limits=limits, served=1, warm_up=1.0, settle=1.5, **patience)

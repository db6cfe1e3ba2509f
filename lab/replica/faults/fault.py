"""What a fault is, and what it needs of the replica."""

from __future__ import annotations

from abc import ABC, abstractmethod
from collections.abc import Sequence
from dataclasses import dataclass
from enum import StrEnum
from typing import Protocol

import docker
from docker.models.containers import Container

from lab.core.problems import parse_symptom
from lab.core.settings import LabSettings
from lab.core.topology import Host, Topology
from lab.replica.docker.execution import Completed


class Replica(Protocol):
    """The running replica, as far as faults need it (`lab.replica.provision.Lab` is one)."""

    @property
    def settings(self) -> LabSettings: ...

    @property
    def topology(self) -> Topology: ...

    @property
    def client(self) -> docker.DockerClient: ...

    def container(self, host: str) -> Container: ...

    def exec(
        self, host: str, argv: Sequence[str], *, timeout: float = ..., check: bool = ..., stdin: str = ...
    ) -> Completed: ...


class Mender(StrEnum):
    """Who mends a fault. In a drill, the trainee is the administrator, and calls the engineer for hardware."""

    ADMINISTRATOR = "administrator"
    ENGINEER = "engineer"
    SYSTEM = "system"  # the cluster or systemd, unaided


@dataclass(frozen=True, kw_only=True)
class Fault(ABC):
    """One thing that can go wrong with one server. `ShellFault` makes one from shell commands.

    name: as people type it. en, zh: one line on what happens, in English and Chinese. fits: the classes of server that
    can have it (`server_class` in the inventory); empty for all. clauses: those of the plan that it triggers or
    disturbs; empty if the plan does not foresee it. sample_only: it needs the sample hospital's programs or tables.
    needs_work: it takes effect only after the desks have done some work; see `effect`. symptom: the problem that
    `lab status` reports for it (see `Problem.matches`), after some work or a nightly copy if it needs one.
    """

    name: str
    en: str
    zh: str
    fits: tuple[str, ...] = ()
    mended_by: Mender = Mender.ADMINISTRATOR
    clauses: tuple[str, ...] = ()
    sample_only: bool = False
    needs_work: bool = False
    symptom: str = ""

    def __post_init__(self) -> None:
        parse_symptom(self.symptom)

    def begin(self, lab: Replica, host: str) -> None:  # noqa: B027 - most faults are injected quickly enough
        """Do the quick part of a slow `inject` ahead, so that several servers fail at the same moment."""

    @abstractmethod
    def inject(self, lab: Replica, host: str) -> str | None:
        """Cause the fault. Returns None to be proved by `shows`. A fault that may be over a moment later, such as a
        crash, returns what it observed itself instead: empty if it did not strike. Raises BadInput, without changing
        anything, if the server cannot have it now."""

    def heal(self, lab: Replica, host: str) -> None:  # noqa: B027 - some faults leave nothing behind
        """Remove the cause; may be repeated. It does not switch the server on, which is a step of the plan."""

    def shows(self, lab: Replica, host: str) -> str:
        """What can be observed of the fault now, in a line; empty if nothing. The server may be off or frozen."""
        return ""

    def effect(self, lab: Replica, host: str) -> str:
        """With `needs_work`: what the fault has done since the desks began to work; empty if nothing yet."""
        return self.shows(lab, host)

    def left(self, lab: Replica) -> list[str]:
        """The servers on which the fault is found even without a record of it. Asked twice in every rehearsal."""
        return [host for host in self.hosts(lab.topology) if self.shows(lab, host)]

    def can_strike(self, host: Host) -> bool:
        """Whether such a server can have the fault at all."""
        return not self.fits or host.server_class in self.fits

    def hosts(self, topology: Topology) -> list[str]:
        """The servers that can have the fault, cold spares included."""
        return [host.name for host in topology.hosts.values() if self.can_strike(host)]

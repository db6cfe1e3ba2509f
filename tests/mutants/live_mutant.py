"""A breakage of the running replica, or of what happens on it, and the rehearsal that must turn red."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass

from lab.rehearsal.hospital import Story
from lab.rehearsal.suites.marks import Rehearsal
from lab.replica.provision import Lab

Harm = Callable[[Lab], None]


def nothing(lab: Lab) -> None:
    """Leave the replica as it is."""


@dataclass(frozen=True)
class LiveMutant:
    """checkers: at least one must say no. scenario: of the rehearsal. harm: done to the replica before it; mend:
    puts back what a reset does not. prelude: what happens just before its story; desks: the module that they
    run, if not the usual. name, what: the file's name and its first line."""

    checkers: tuple[str, ...]
    scenario: Callable[[], Rehearsal]
    harm: Harm = nothing
    mend: Harm = nothing
    prelude: Story = lambda hospital: None
    desks: str = ""
    name: str = ""
    what: str = ""

    @property
    def checker(self) -> str:
        """Those who must say so, in words."""
        return " or ".join(self.checkers)

    @property
    def procedure(self) -> str:
        """Whose rehearsal it is."""
        return self.scenario().procedure

"""The definition of a mutant of the running replica."""

from collections.abc import Callable
from dataclasses import dataclass

from lab.provision.hospital import SiteReplica
from lab.rehearsal.hospital import RehearsalBody
from lab.rehearsal.suites.marks import Rehearsal

Harm = Callable[[SiteReplica], None]


def nothing(lab: SiteReplica) -> None:
    """Leave the replica as it is."""


@dataclass(frozen=True)
class LiveMutant:
    """A deliberate defect in the running replica, and the rehearsal that must fail with it.

    Attributes:
        checkers: At least one of them must fail.
        harm: Damages the replica before the rehearsal.
        heal: Undoes what a reset does not.
        prelude: Runs just before the test body.
        desks: A module that replaces the usual clients.
        name: Its id, set by the catalogue.
        what: Its description.
    """

    checkers: tuple[str, ...]
    scenario: Callable[[], Rehearsal]
    harm: Harm = nothing
    heal: Harm = nothing
    prelude: RehearsalBody = lambda hospital: None
    desks: str = ""
    name: str = ""
    what: str = ""

    @property
    def checker(self) -> str:
        """The ids of the expected checkers, joined with "or"."""
        return " or ".join(self.checkers)

    @property
    def procedure(self) -> str:
        """The id of the rehearsed procedure."""
        return self.scenario().procedure

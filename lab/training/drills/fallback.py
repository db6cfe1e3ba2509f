"""Drills in which the main system is lost for today: solved is what lets the patients be served without it.

The trainee does the information centre's part. The rest of the day, until the main system is back and has all of it, is
performed by the same people as in a rehearsal.
"""

from __future__ import annotations

from collections.abc import Callable
from contextlib import AbstractContextManager, nullcontext
from dataclasses import dataclass
from typing import Any, Protocol

from lab.core.plugins import Plugin, load_plugin
from lab.rehearsal import offline
from lab.rehearsal.context import Stage
from lab.rehearsal.emergency import day as emergency

ON_PAPER = "4.2-departments"


class Elsewhere(Protocol):
    """Where the patients are served meanwhile."""

    def lacking(self) -> dict[str, Any]:
        """What is missing for that. desks: areas that are down; missing: further things, each with `what` and the
        values of its text (`lab.training.drills.words.MISSING`)."""
        ...

    def tell(self, whom: str, what: str) -> Any:
        """Make a call; the answer, or None where the main system's departments are meant. Raises LabError."""
        ...

    def finish(self) -> None:
        """The rest of the day. Raises LabError."""
        ...


@dataclass(frozen=True)
class DrillsPlugin(Plugin):
    """What prepares the departments for a drill of a procedure. A site with the feature `departments` needs it."""

    module = "drills"
    departments: Callable[[str, Stage], AbstractContextManager[Elsewhere]]


# Their drills are about what people of the departments do.
OF_DEPARTMENTS = (emergency.PROCEDURE, offline.PROCEDURE, ON_PAPER)


def elsewhere(procedure: str, stage: Stage) -> AbstractContextManager[Elsewhere | None]:
    """What a drill of this procedure needs, made ready while the main system is up; None where that has to be mended.
    Raises LabError."""
    if procedure not in OF_DEPARTMENTS:
        return nullcontext()
    return load_plugin(DrillsPlugin, stage.lab.hospital.site.package).departments(procedure, stage)

"""Drills that are solved by switching to a fallback system instead of repairing the main one.

The trainee does the IT department's part. Recovery and merge are simulated, as in a rehearsal.
"""

from collections.abc import Callable
from contextlib import AbstractContextManager, nullcontext
from dataclasses import dataclass
from typing import Any, Protocol

from lab.core.errors import BadInput
from lab.core.plugins import Plugin
from lab.core.text import _, labelled
from lab.rehearsal.hospital import StaffSimulationPlugin
from lab.rehearsal.run.context import RunContext
from lab.rehearsal.systems import offline
from lab.rehearsal.systems.emergency import day as emergency
from lab.site.site import FEATURES
from lab.training.drills.emergency_day import prepare_emergency_day

PAPER_PROCEDURE = "4.2-departments"


class FallbackSystem(Protocol):
    """A fallback system that serves patients while the main system is down."""

    def find_unmet_requirements(self) -> dict[str, Any]:
        """Return the problems that still prevent the fallback system from serving patients.

        The key `desks` lists the hospital areas whose clients have no service. The key `missing` lists
        unmet requirements, such as an approval. Each requirement is a dict: `what` selects a message in
        `lab.training.drills.words.MISSING`, and the other items fill the placeholders of that message.
        """
        ...

    def handle_tell_command(self, recipient: str, instruction: str) -> Any:
        """Handle `lab drill tell`, with which the trainee gives the instruction `instruction` to the users `recipient`.

        Return the reply, or None if the instruction concerns the main system.
        """
        ...

    def restore_main_system(self) -> None:
        """Repair the main system, and copy into it the data that was entered in the fallback system."""
        ...


def _refuse_departments(procedure: str, context: RunContext) -> AbstractContextManager[FallbackSystem]:
    raise BadInput(labelled(procedure, _("it needs {}").format(FEATURES["departments"])))


@dataclass(frozen=True)
class DrillFallbackSystemsPlugin(Plugin):
    """A site's plugin that prepares the cashiers' PCs and the paper for drills.

    A site must provide this plugin if its features include `departments`.
    """

    module = "drills"
    departments: Callable[[str, RunContext], AbstractContextManager[FallbackSystem]] = _refuse_departments


# Their drills are about what people of the departments do.
FALLBACK_PROCEDURES = (emergency.PROCEDURE, offline.PROCEDURE, PAPER_PROCEDURE)


def uses_fallback_system(procedure: str) -> bool:
    """Return whether a drill of this procedure ends on the emergency server, on the cashiers' PCs or on paper."""
    return procedure in FALLBACK_PROCEDURES


def prepare_fallback_system(procedure: str, context: RunContext) -> AbstractContextManager[FallbackSystem | None]:
    """Return a context manager that prepares a drill's fallback system, such as the emergency server.

    The caller must enter it before injecting the fault. It yields the fallback system, or None if the
    emergency procedure does not use one.
    """
    if not uses_fallback_system(procedure):
        return nullcontext()
    site = context.replica.site
    if procedure == emergency.PROCEDURE:
        return prepare_emergency_day(site.load_plugin(StaffSimulationPlugin).emergency_day(context))
    return site.load_plugin(DrillFallbackSystemsPlugin).departments(procedure, context)

"""A clause of the emergency plan, the unit in which the plan is performed and checked."""

from __future__ import annotations

from dataclasses import asdict, dataclass
from enum import StrEnum

from lab.core.text import Language as Language
from lab.core.text import Text as Text


class Kind(StrEnum):
    """The kind of a plan clause.

    trigger: a failure. automatic: what must happen without staff. step: a lettered step that a person performs. duty:
    what a department must do. limit: a time or a condition that must hold.
    """

    TRIGGER = "trigger"
    AUTOMATIC = "automatic"
    STEP = "step"
    DUTY = "duty"
    LIMIT = "limit"


@dataclass(frozen=True)
class ManualCommand:
    """A command that performs a step by hand, without Ansible.

    Attributes:
        at: Inventory names of the servers. If empty, `where` (a key of `runbook_words.WHERE`) gives the place.
        run: The command line, which is run as `user`.
        power: `On` or `Off` through the server's BMC, instead of a command line.
    """

    at: tuple[str, ...]
    run: str = ""
    power: str = ""
    where: str = "pc"
    user: str = "root"


class SimulatedAction(StrEnum):
    """How simulated staff perform a manual step: they repair the fault, or only confirm the step."""

    REPAIR = "repair"
    CONFIRM = "confirm"


@dataclass(frozen=True)
class Clause:
    """One clause of the emergency plan.

    Attributes:
        section: Its number in the plan, such as 3.1.
        level: Severity, from 3 (mildest) to 1 (worst).
        order: Position within its procedure, from 1.
        who: A key of roles.yml.
        person: The action of simulated staff; None if the rehearsal defines it or no person is needed.
        struck: Why the site excludes the clause; empty if it applies.
    """

    id: str
    section: str
    level: int
    procedure: str
    kind: Kind
    letter: str
    order: int
    who: str
    text: Text
    hand: tuple[ManualCommand, ...] = ()
    person: SimulatedAction | None = None
    struck: str = ""

    def as_dict(self) -> dict[str, object]:
        """Return plain values for JSON."""
        return {**asdict(self), "text": self.text.as_dict()}

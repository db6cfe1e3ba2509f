"""A clause of the emergency plan, the unit in which the plan is performed and checked."""

from __future__ import annotations

from dataclasses import asdict, dataclass
from enum import StrEnum

from lab.core.text import Language as Language
from lab.core.text import Text as Text


class Kind(StrEnum):
    """trigger: what goes wrong. automatic: what must happen by itself. step: a lettered step that a person performs.
    duty: what a department must do. limit: a time or a condition that must hold."""

    TRIGGER = "trigger"
    AUTOMATIC = "automatic"
    STEP = "step"
    DUTY = "duty"
    LIMIT = "limit"


@dataclass(frozen=True)
class Hand:
    """One command with which a person does a step without Ansible. at: the servers, by inventory name; none: the place
    that `where` names (a key of `runbook_words.WHERE`). run: what is typed there. power: `On` or `Off`, by the server's
    BMC, instead. user: the account that types it."""

    at: tuple[str, ...]
    run: str = ""
    power: str = ""
    where: str = "pc"
    user: str = "root"


class SimulatedAction(StrEnum):
    """What a simulated person does who is asked for a step. repair: mends whatever has failed. confirm: says that it is
    done."""

    REPAIR = "repair"
    CONFIRM = "confirm"


@dataclass(frozen=True)
class Clause:
    """One clause. section: the plan's number (3.1). level: 3 mildest, 1 worst. letter: of a lettered clause, else
    empty. who: a key of roles.yml. order: position within its procedure, from 1. person: None where the rehearsal
    itself knows what is done, or no person is asked. struck: why your hospital does not have it; empty where it
    has."""

    id: str
    section: str
    level: int
    procedure: str
    kind: Kind
    letter: str
    order: int
    who: str
    text: Text
    hand: tuple[Hand, ...] = ()
    person: SimulatedAction | None = None
    struck: str = ""

    def as_dict(self) -> dict[str, object]:
        """Plain values for JSON."""
        return {**asdict(self), "text": self.text.as_dict()}

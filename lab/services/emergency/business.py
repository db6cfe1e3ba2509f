"""What every site's opening and merge have in common, and the plug-in that has the default site's."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass, field
from enum import StrEnum

import click
import oracledb

from lab.core.plugins import Plugin

RAISE_BY = 100_000
CALL_SECONDS = 60  # without an answer of the main database: it is gone, or moved to its other node
GROUP = 100  # operations that arrive together


@dataclass(frozen=True)
class Opened:
    """What an opening did. emptied: table -> rows; sequences: how many were raised, by RAISE_BY increments each."""

    emptied: dict[str, int]
    sequences: int


class OpeningStep(StrEnum):
    """The steps of an opening, in order; each includes those before it."""

    EMPTY = "empty"
    SEQUENCES = "sequences"
    OPEN = "open"


@dataclass(frozen=True)
class Unsettled:
    """What a person has to settle, and why. op_key: of an operation, the card of a patient who has another one, or the
    table whose ids overlap."""

    op_key: str
    why: str


@dataclass(frozen=True)
class Merged:
    """What one run of the merge did. new: operations carried over now; already: those that were there; patients: new
    cards carried over now. conflicts: for a person to settle; noted: to know, though everything of it has arrived."""

    batch: str
    patients: int = 0
    new: int = 0
    already: int = 0
    conflicts: tuple[Unsettled, ...] = field(default_factory=tuple)
    noted: tuple[Unsettled, ...] = field(default_factory=tuple)


@dataclass(frozen=True)
class EmergencyPlugin(Plugin):
    """The default site's business on the emergency server.

    Attributes:
        open: Opens a copy. Takes its connection, who opens it, the last step, and the days that it has served before.
        merge: Merges the day. Takes the copy's connection, the main one, the batch, and the operations per transaction.
        commands: Further commands of `lab-emergency`.
        bookkeeping: Tables that have an OP_KEY but record no business.
    """

    module = "emergency"
    open: Callable[[oracledb.Connection, str, OpeningStep, int], Opened]
    merge: Callable[[oracledb.Connection, oracledb.Connection, str, int], Merged]
    commands: tuple[click.Command, ...]
    bookkeeping: tuple[str, ...]

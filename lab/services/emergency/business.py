"""Shared types for activating and merging the emergency system, and a site's hooks there."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass, field
from enum import StrEnum

import click
import oracledb

from lab.core.errors import BadInput
from lab.core.plugins import Plugin

SEQUENCE_GAP = 100_000
# The emergency server may still be opened with last night's copy, and then uses the numbers after one SEQUENCE_GAP.
FAILOVER_SEQUENCE_GAP = 2 * SEQUENCE_GAP
CALL_TIMEOUT_S = 60  # after this timeout, the main database is down or has failed over
MERGE_GROUP_SIZE = 100  # operations per merge transaction


@dataclass(frozen=True)
class EmergencyDbActivationResult:
    """The result of preparing the emergency server's database copy for use.

    Attributes:
        emptied: The number of rows deleted from each table.
        sequences: The number of Oracle sequences whose next value was increased.
    """

    emptied: dict[str, int]
    sequences: int


class EmergencyDbActivationStep(StrEnum):
    """The steps that prepare the emergency server's database copy for use, in order.

    EMPTY deletes old transaction rows. SEQUENCES increases the Oracle sequences. OPEN lets the
    application start. Running a step also runs the earlier steps.
    """

    EMPTY = "empty"
    SEQUENCES = "sequences"
    OPEN = "open"


@dataclass(frozen=True)
class UnresolvedMergeConflict:
    """A problem found while merging the emergency system's data into the main database.

    `op_key` identifies the affected operation, duplicate patient card, or table with conflicting ids.
    """

    op_key: str
    why: str


@dataclass(frozen=True)
class MergeResult:
    """The result of merging the emergency system's data into the main database.

    Attributes:
        patients: The number of new patients that were merged.
        new: The number of operations that were merged.
        already: The number of operations that were skipped because they were merged before.
        conflicts: Problems that staff must resolve manually.
        noted: Warnings that did not prevent any data from being merged.
    """

    batch: str
    patients: int = 0
    new: int = 0
    already: int = 0
    conflicts: tuple[UnresolvedMergeConflict, ...] = field(default_factory=tuple)
    noted: tuple[UnresolvedMergeConflict, ...] = field(default_factory=tuple)


def _refuse_invoice_number(connection: oracledb.Connection, cashier: int, number: int) -> int:
    raise BadInput("The lab does not know this site's invoices", todo="Set the numbers in standby/counters.sql")


@dataclass(frozen=True)
class EmergencyPlugin(Plugin):
    """A site's functions for opening the emergency database and merging its data. By default, its SQL does both.

    Attributes:
        open: Prepares a database copy for use. Its arguments are the connection, the operator's name,
            the last step to run, and the number of earlier activations of the copy.
        merge: Merges the data into the main database. Its arguments are the emergency connection,
            the main connection, the batch name, and the number of operations per transaction.
        set_invoice_number: Sets a cashier's next invoice number. Its arguments are the connection,
            the cashier's id, and the number.
        commands: Additional subcommands of `lab-emergency`.
        bookkeeping: Tables that have an OP_KEY column but contain no business data.
    """

    module = "emergency"
    open: Callable[[oracledb.Connection, str, EmergencyDbActivationStep, int], EmergencyDbActivationResult] | None = (
        None
    )
    merge: Callable[[oracledb.Connection, oracledb.Connection, str, int], MergeResult] | None = None
    set_invoice_number: Callable[[oracledb.Connection, int, int], int] = _refuse_invoice_number
    commands: tuple[click.Command, ...] = ()
    bookkeeping: tuple[str, ...] = ()

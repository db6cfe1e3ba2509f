"""The types of a timeline entry's `detail`. `lab.results.timeline.Kind` says which kind of entry has which.

None means that a value was not recorded. Do not give a field a default with which a checker would pass.
"""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from enum import StrEnum
from typing import Any

from lab.results.records import ALWAYS_WRITTEN, Record


@dataclass(frozen=True, kw_only=True)
class HealthDetail(Record):
    """The result of the replica's health checks.

    Attributes:
        when: `before` or `after` the test body, or `between` two faults.
        healthy: Whether all checks passed.
        active: The active database node.
        reasons: The problems that the checks reported.
        only_unanswered: Whether all these problems are missing answers, which an overloaded machine can cause.
    """

    when: str
    healthy: bool | None = None
    active: str | None = field(default=None, metadata=ALWAYS_WRITTEN)
    reasons: Sequence[str] = ()
    only_unanswered: bool = False


@dataclass(frozen=True, kw_only=True)
class WorkloadDetail(Record):
    """The share of the workload's time (0 to 1) in which some process waited for a CPU."""

    cpu_pressure: float | None = field(default=None, metadata=ALWAYS_WRITTEN)


@dataclass(frozen=True, kw_only=True)
class FaultDetail(Record):
    """A fault that was injected or healed, or an action of the test such as a switchover.

    Attributes:
        proof: For each host, the observation which shows that the fault took effect.
        fault: The fault's name.
        title: Its description.
        host: The hosts, separated by ", ". Empty for an action of the test.
        role: The target as the test named it, such as `active`. Empty for an action of the test.
        idle: Whether the test declares that the part carries no work.
        used_by: The servers whose clients depended on the part.
        locked_tables: When a hung program is healed, the tables in which it still held locks.
    """

    proof: Mapping[str, str] | None = None
    fault: str = ""
    title: str = ""
    host: str | None = None
    role: str | None = None
    idle: bool | None = None
    used_by: Sequence[str] = ()
    locked_tables: Sequence[str] = ()


@dataclass(frozen=True, kw_only=True)
class HostDetail(Record):
    """The server that was fenced, or on which the database was restored."""

    host: str = ""


@dataclass(frozen=True, kw_only=True)
class ResourceDetail(Record):
    """The cluster resource that was started, and its node."""

    resource: str = ""
    host: str = ""


@dataclass(frozen=True, kw_only=True)
class NodeFailoverDetail(Record):
    """The active node before and after a failover within the pair."""

    from_: str | None = field(default=None, metadata=ALWAYS_WRITTEN)
    to: str = ""


@dataclass(frozen=True, kw_only=True)
class BackupFigures(Record):
    """The result of restoring a backup as a test.

    Attributes:
        tables: The number of tables in the backup.
        rows_exported: The number of rows in it.
        rows_restored: The number of rows after the restore.
        checksums_equal: Whether the contents are equal; None if the rows were only counted.
        different: The tables that differ.
        counted: The number of tables in the database.
        missing: What the database has and the backup lacks.
        dumpfile: The dump's name, which a restore needs.
        kept: Whether a second server has a copy.
        excluded: The kinds of objects that the test did not compare.
        warning: Data Pump's errors that did not fail the backup.
        not_proved: Why the test could not be completed; the numbers may then be 0.
    """

    tables: int
    rows_exported: int
    rows_restored: int
    checksums_equal: bool | None
    different: Sequence[str] | None = None
    counted: int | None = None
    missing: Sequence[str] = ()
    dumpfile: str = ""
    kept: bool = False
    excluded: Sequence[str] = ()
    warning: str = ""
    not_proved: str = ""


class ReplyCode(StrEnum):
    """What the staff's reply to a manual step means. Its words are only shown, and decide nothing."""

    DONE = "done"
    REPAIRED = "repaired"
    NOT_PERFORMED = "not-performed"


@dataclass(frozen=True, kw_only=True)
class StepDetail(Record):
    """A runbook step.

    Attributes:
        status: `ok`, `failed` or `skipped`.
        who: The role that the plan names for the step.
        human: Whether a person had to confirm it.
        answered_by: Who confirmed it.
        said: That person's reply.
        reply_code: What the reply means, as a `ReplyCode`. None in runs of 2.2 and older.
        backup: The figures of the backup that the step made.
        repetition: How often the test had already run this procedure on purpose.
    """

    status: str | None = None
    who: str | None = None
    human: bool | None = None
    answered_by: str | None = None
    said: str | None = None
    reply_code: str | None = None
    backup: BackupFigures | None = None
    repetition: int = 0


@dataclass(frozen=True, kw_only=True)
class PlannedStopDetail(Record):
    """The servers that a runbook stopped."""

    servers: Sequence[str] = ()


@dataclass(frozen=True, kw_only=True)
class DecisionDetail(Record):
    """A decision to use a fallback or the standby.

    Attributes:
        who: Who decided.
        silent_s: The seconds since a client last had an answer.
        copy_age_s: The age of the emergency server's copy, if that server is to be used.
        concerns: The problems that the emergency server reported.
    """

    who: str = ""
    silent_s: float | None = None
    copy_age_s: float | None = None
    concerns: Sequence[str] = ()


@dataclass(frozen=True, kw_only=True)
class PhaseDetail(Record):
    """A phase of a change of the emergency level.

    Attributes:
        change: The levels, such as `3 to 2`.
        who: Who decided or signed.
        evidence: On what grounds.
    """

    change: str
    who: str | None = None
    evidence: str | None = None


@dataclass(frozen=True, kw_only=True)
class RedirectDetail(Record):
    """The clients whose usual application server is `desks_of` now use the server `to`."""

    desks_of: str
    to: str


@dataclass(frozen=True, kw_only=True)
class ConnectionsDetail(Record):
    """Each server's number of database connections that are `working`, `connecting`, `waiting` or `idle`."""

    servers: Mapping[str, Mapping[str, int]]


@dataclass(frozen=True, kw_only=True)
class SweepDetail(Record):
    """The faults that were still present after the last heal."""

    left: Sequence[str]


@dataclass(frozen=True, kw_only=True)
class SiteFailoverDetail(Record):
    """The site that became the primary, and the keys of the acknowledged operations that it lacked."""

    to: str
    lost: Sequence[str]


@dataclass(frozen=True, kw_only=True)
class OldPrimaryDetail(Record):
    """The keys of the operations that only the old primary had (`extra`), or only the standby (`missing`)."""

    extra: Sequence[str]
    missing: Sequence[str]


@dataclass(frozen=True, kw_only=True)
class NewPrimaryDetail(Record):
    """The error codes of a logon to each service of the new primary; empty if the logon succeeded."""

    services: Mapping[str, str]


@dataclass(frozen=True, kw_only=True)
class SequencesDetail(Record):
    """The sequences after a failover to the standby.

    Attributes:
        raised: By how many increments each sequence rose, by `OWNER.NAME`.
        by_hand: The sequences that the runbook tells a person to raise.
    """

    raised: Mapping[str, float]
    by_hand: Sequence[str]


@dataclass(frozen=True, kw_only=True)
class SpoiledInvoicesDetail(Record):
    """The invoice forms that were skipped after a failover, as rows with `cashier` and `invoice_no`."""

    forms: Sequence[Mapping[str, Any]]


@dataclass(frozen=True, kw_only=True)
class CopyDifference(Record):
    """A difference between a copy and its source.

    Attributes:
        part: The table or other object.
        problem: A key of `lab.results.checkers.data.copies.DIFFERENCE_TEXTS`.
        count: The number of rows, blocks or files.
        columns: The columns that differ.
    """

    part: str
    problem: str
    count: int
    columns: Sequence[str] = ()


@dataclass(frozen=True, kw_only=True)
class ComparisonDetail(Record):
    """The comparison of a copy of the data with its source.

    Attributes:
        copy: A key of `lab.results.checkers.data.copies.COPY_LABELS`.
        seconds: How long reading and comparing took.
        compared: The number of rows, blocks or files.
        in_flux: The number of rows that were being written, and were not compared exactly.
        differences: All other differences.
    """

    copy: str
    seconds: float
    compared: int
    in_flux: int
    differences: Sequence[CopyDifference]


@dataclass(frozen=True, kw_only=True)
class DiskState(Record):
    """A disk's state, such as `in sync`. `lab.replica.docker.array.ArrayDisk` describes the other keys."""

    state: str


@dataclass(frozen=True, kw_only=True)
class ArrayDetail(Record):
    """The state of the disk array. `lab.replica.docker.array.ArrayStatus` describes the other keys.

    Attributes:
        health: `healthy`, `degraded`, `rebuilding` or `failed`.
        controllers: The role of each controller: `owner`, `standby` or `silent`.
        disks: The mirrored disks.
        reserved_by: The server that has reserved the LUN.
        paths: The state of each storage path, by server and then by path.
        concerns: The problems that the array reported.
    """

    health: str | None = None
    controllers: Mapping[str, str]
    disks: Sequence[DiskState]
    reserved_by: str
    paths: Mapping[str, Mapping[str, str]] | None
    concerns: Sequence[str]


@dataclass(frozen=True, kw_only=True)
class ScrubDetail(Record):
    """The bytes that the array read from its disks, and those that it had to correct."""

    read: int
    corrected: int


@dataclass(frozen=True, kw_only=True)
class AlarmDetail(Record):
    """What the emergency server reported about its nightly copy.

    Attributes:
        alarm: The alarm as that server stores it; None if there is none.
        concerns: The problems in its status.
        notice: The message for the staff.
    """

    alarm: Mapping[str, Any] | None = field(default=None, metadata=ALWAYS_WRITTEN)
    concerns: Sequence[str] | None = None
    notice: str | None = None


@dataclass(frozen=True, kw_only=True)
class NightlyCopy(Record):
    """A copy on the emergency server.

    Attributes:
        tables: The number of tables that were verified.
        rows: The number of their rows.
        newest: The ISO time of its last operation, by the database's clock.
    """

    tables: int | None = None
    rows: int | None = None
    newest: str | None = None


@dataclass(frozen=True, kw_only=True)
class NightDetail(AlarmDetail):
    """An attempt to make the nightly copy.

    Attributes:
        seconds: The duration of each stage.
        failed: The error; empty if the attempt succeeded.
        before: The schema and time of the copy that was in use before.
        after: The same afterwards.
        copy: The copy that is in use afterwards.
        owner_in_code: The code that still names its owner in the copy, if the engine's import can hide that.
    """

    seconds: Mapping[str, float] | None = None
    failed: str | None = None
    before: str | None = None
    after: str | None = None
    copy: NightlyCopy | None = field(default=None, metadata=ALWAYS_WRITTEN)
    owner_in_code: Sequence[str] = ()


@dataclass(frozen=True, kw_only=True)
class CopyContentsDetail(Record):
    """The number of columns in the copy in use. The other keys, from `lab-emergency facts`, are only compared."""

    columns: int


@dataclass(frozen=True, kw_only=True)
class AttemptDetail(Record):
    """A command by which a simulated operator made a mistake.

    Attributes:
        wanted: The expected result: `refused`, `listed`, `broken off` or `done again`.
        status: The exit status.
        said: The last line of the output.
    """

    wanted: str
    status: int
    said: str


@dataclass(frozen=True, kw_only=True)
class CommandDetail(Record):
    """A command (`said`) that a person typed in `lab shell` on a host."""

    host: str = field(default="", metadata=ALWAYS_WRITTEN)
    said: str

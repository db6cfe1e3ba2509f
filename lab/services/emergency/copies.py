"""The record of the nightly copies and the last alarm, kept in one file that is replaced atomically."""

from __future__ import annotations

import json
from collections.abc import Collection
from dataclasses import asdict, dataclass, field, replace
from datetime import UTC, datetime, timedelta
from pathlib import Path
from typing import Any

from lab.core.atomic import write_atomically
from lab.core.errors import BadInput
from lab.core.text import _
from lab.services.emergency.settings import EmergencySettings

STALE_MESSAGE = _("the copy is {:.1f} hours old")
FAILED_MESSAGE = _("the nightly copy failed at stage {}: {}")
LOST_ROWS_MESSAGE = _(
    "the table {0} went from {1} to {2} rows. {3} is the last copy from before, and is kept. "
    "If that was intended, or is repaired, run `lab-emergency nightly --confirm-deletion {0}`"
)
FILE = "copies.json"
MIN_LOST_SHARE = 0.1  # of a table's rows, from one copy to the next
MIN_LOST_ROWS = 10  # unless the table is now empty


@dataclass(frozen=True)
class DatabaseCopy:
    """A verified copy of the main database, in a schema on the emergency server.

    Attributes:
        moment: When the export started (ISO, UTC). The copy contains all earlier commits.
        tables: The number of tables that were compared with the dump.
        rows: The number of rows that were compared with the dump.
        size: The dump's size in bytes.
        seconds: The duration of each stage of the nightly copy job.
        newest: The time of the last business operation in the copy; empty if there are no operations.
        warning: Non-fatal Data Pump errors.
        checksums: Checksums of the tables and object definitions, used to detect later changes.
        stamps: For each table, a text that changes with every write. See `checksums.py`.
        table_rows: The number of rows of each table. Version 2.2 did not store it.
    """

    schema: str
    moment: str
    tables: int
    rows: int
    scope: str
    size: int
    seconds: dict[str, float]
    newest: str = ""
    warning: str = ""
    checksums: dict[str, str] = field(default_factory=dict)
    stamps: dict[str, str] = field(default_factory=dict)
    table_rows: dict[str, int] = field(default_factory=dict)

    def age(self, now: datetime) -> timedelta:
        """Return the copy's age, which is the data loss (RPO) if it is activated now."""
        return now - datetime.fromisoformat(self.moment)


@dataclass(frozen=True)
class NightlyCopyAlarm:
    """A failure of the nightly copy: its ISO time (UTC), the failed stage, and the reason in one line."""

    at: str
    stage: str
    why: str


@dataclass(frozen=True)
class LostRows:
    """A table that has lost many rows: its count in the copy `schema`, and its lowest count since."""

    table: str
    before: int
    after: int
    schema: str

    def describe(self) -> str:
        """Return the warning, which also says how to end it."""
        return LOST_ROWS_MESSAGE.format(self.table, self.before, self.after, self.schema)


@dataclass(frozen=True)
class DatabaseCopyCatalog:
    """The record of the database copies on the emergency server.

    Attributes:
        current: The newest verified copy, which is used in an emergency.
        kept: Older verified copies, newest first.
        lost_rows: The losses that no person has confirmed yet. Their copies stay in `kept`.
        retired: The schemas of copies that are no longer kept. The next nightly copy empties them.
        alarm: Why the last nightly copy job failed; None if it succeeded.
        rejected: A copy that finished too late or failed verification. It is used only if the operator
            selects it by name.
    """

    current: DatabaseCopy | None = None
    kept: tuple[DatabaseCopy, ...] = ()
    lost_rows: tuple[LostRows, ...] = field(default=(), kw_only=True)
    retired: tuple[str, ...] = field(default=(), kw_only=True)
    alarm: NightlyCopyAlarm | None = None  # `lab ready --replica` looks for it in the file's last lines
    rejected: DatabaseCopy | None = None

    @property
    def verified_copies(self) -> tuple[DatabaseCopy, ...]:
        """All verified copies, newest first."""
        return ((self.current,) if self.current else ()) + self.kept

    def with_new_copy(
        self, copy: DatabaseCopy, copies_to_keep: int, left_out: Collection[str] = ()
    ) -> DatabaseCopyCatalog:
        """Return a new record in which `copy` is the database copy to use in an emergency.

        The record lists the newest `copies_to_keep` copies, and those from before a loss of rows. It has no alarm and
        no rejected copy. `left_out` names the tables whose rows were not exported.
        """
        kept = tuple(older for older in self.verified_copies if older.schema != copy.schema)
        catalog = DatabaseCopyCatalog(copy, kept, lost_rows=self._find_lost_rows(copy, left_out))
        return catalog.without_old_copies(copies_to_keep)

    def _find_lost_rows(self, copy: DatabaseCopy, left_out: Collection[str]) -> tuple[LostRows, ...]:
        """Return the unconfirmed losses, with those between the current copy and a new one."""
        if self.current is None:
            return ()
        losses = {loss.table: loss for loss in self.lost_rows}
        for table in sorted(self.current.table_rows.keys() - set(left_out)):
            before = self.current.table_rows[table]
            after = copy.table_rows.get(table, 0)
            is_emptied = table in copy.table_rows and before > 0 and after == 0
            if table in losses:
                losses[table] = replace(losses[table], after=min(after, losses[table].after))
            elif is_emptied or before - after >= max(MIN_LOST_ROWS, MIN_LOST_SHARE * before):
                losses[table] = LostRows(table, before, after, self.current.schema)
        return tuple(losses.values())

    def without_old_copies(self, copies_to_keep: int) -> DatabaseCopyCatalog:
        """Return a new record with only the newest copies, and those from before an unconfirmed loss of rows."""
        needed = {copy.schema for copy in self.verified_copies[:copies_to_keep]}
        needed |= {loss.schema for loss in self.lost_rows}
        kept = tuple(copy for copy in self.kept if copy.schema in needed)
        retired = tuple(copy.schema for copy in self.kept if copy.schema not in needed)
        return replace(self, kept=kept, retired=self.retired + retired)

    def describe_lost_rows(self) -> list[str]:
        """Return a warning for each unconfirmed loss. A deletion may be intended, so it never forbids a copy's use."""
        return [loss.describe() for loss in self.lost_rows]

    def with_updated_copy(self, updated: DatabaseCopy) -> DatabaseCopyCatalog:
        """Return a new record in which `updated` replaces the verified copy in the same schema."""
        copies = [updated if copy.schema == updated.schema else copy for copy in self.verified_copies]
        return replace(self, current=copies[0], kept=tuple(copies[1:])) if self.current else self

    def with_nightly_job_failure(self, alarm: NightlyCopyAlarm) -> DatabaseCopyCatalog:
        """Return a new record of the database copies, with `alarm` as the last failure of the nightly job."""
        return replace(self, alarm=alarm)

    def with_rejected_copy(self, copy: DatabaseCopy | None) -> DatabaseCopyCatalog:
        """Return a new record that lists `copy` as the rejected (late or unverified) database copy.

        Pass None to forget the rejected copy, so that its schema can be reused.
        """
        return replace(self, rejected=copy)

    def list_problems(self, settings: EmergencySettings, now: datetime) -> list[str]:
        """Return warnings if the nightly copy job failed, or if the database copy is missing or too old."""
        problems: list[str] = [FAILED_MESSAGE.format(self.alarm.stage, self.alarm.why)] if self.alarm else []
        if self.current is None:
            return [*problems, _("there is no verified copy")]
        age_hours = self.current.age(now).total_seconds() / 3600
        if age_hours > settings.stale_hours:
            problems.append(STALE_MESSAGE.format(age_hours))
        return problems

    def as_dict(self) -> dict[str, Any]:
        """Return plain values for JSON."""
        return asdict(self)


def utc_now() -> datetime:
    """Return the current time in UTC, with its time zone."""
    return datetime.now(UTC)


def read_database_copy_catalog(state_folder: Path) -> DatabaseCopyCatalog:
    """Read the list of the emergency server's database copies from copies.json in the folder `state_folder`.

    Return an empty record if the file does not exist. Raise BadInput if the file is damaged.
    """
    path = state_folder / FILE
    try:
        values = json.loads(path.read_text(encoding="utf-8"))
        current, alarm, rejected = values["current"], values["alarm"], values.get("rejected")
        return DatabaseCopyCatalog(
            _read_copy(current) if current else None,
            tuple(_read_copy(entry) for entry in values["kept"]),
            NightlyCopyAlarm(**alarm) if alarm else None,
            _read_copy(rejected) if rejected else None,
            lost_rows=tuple(LostRows(**entry) for entry in values.get("lost_rows", ())),
            retired=tuple(values.get("retired", ())),
        )
    except FileNotFoundError:
        return DatabaseCopyCatalog()
    except (OSError, ValueError, KeyError, TypeError) as error:
        raise BadInput(
            "The record of the copies cannot be read",
            where=f"{path}: {error!r}",
            todo="Move the file away and make a new copy",
        ) from None


def _read_copy(values: dict[str, Any]) -> DatabaseCopy:
    copy = DatabaseCopy(**values)
    return copy if "stamps" in values else replace(copy, checksums={})  # version 2.1 computed them differently


def without_checksums(fields: list[tuple[str, Any]]) -> dict[str, Any]:
    """Serve as `dict_factory` of `asdict` for output. A large schema has thousands of checksums, stamps and counts."""
    return {name: value for name, value in fields if name not in ("checksums", "stamps", "table_rows")}


def write_database_copy_catalog(state_folder: Path, catalog: DatabaseCopyCatalog) -> None:
    """Save the list of database copies to copies.json in the folder `state_folder`, replacing it atomically."""
    write_state_file(state_folder / FILE, json.dumps(catalog.as_dict(), indent=1, ensure_ascii=False) + "\n")


def write_state_file(path: Path, text: str) -> None:
    """Replace a file that only its owner may read, and create its folder if that is missing."""
    path.parent.mkdir(parents=True, exist_ok=True, mode=0o700)
    write_atomically(path, text, 0o600)


def find_unused_schema(catalog: DatabaseCopyCatalog, copies_to_keep: int) -> str:
    """Return a free schema name, such as COPY2, for importing the next copy of the main database.

    The schemas of the copies that must be kept are never chosen.
    """
    taken = {copy.schema for copy in catalog.without_old_copies(copies_to_keep).verified_copies}
    names = (f"COPY{number}" for number in range(1, len(taken) + 2))
    return next(name for name in names if name not in taken)

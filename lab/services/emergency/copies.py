"""The record of the nightly copies and the last alarm, kept in one file that is replaced atomically."""

from __future__ import annotations

import json
import os
from dataclasses import asdict, dataclass, field, replace
from datetime import UTC, datetime, timedelta
from pathlib import Path
from typing import Any

from lab.core.errors import BadInput
from lab.core.text import _
from lab.services.emergency.settings import EmergencySettings

STALE_MESSAGE = _("the copy is {:.1f} hours old")
FAILED_MESSAGE = _("the nightly copy failed at stage {}: {}")
FILE = "copies.json"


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
class DatabaseCopyCatalog:
    """The record of the database copies on the emergency server.

    Attributes:
        current: The newest verified copy, which is used in an emergency.
        kept: Older verified copies, newest first.
        alarm: Why the last nightly copy job failed; None if it succeeded.
        rejected: A copy that finished too late or failed verification. It is used only if the operator
            selects it by name.
    """

    current: DatabaseCopy | None = None
    kept: tuple[DatabaseCopy, ...] = ()
    alarm: NightlyCopyAlarm | None = None
    rejected: DatabaseCopy | None = None

    @property
    def verified_copies(self) -> tuple[DatabaseCopy, ...]:
        """All verified copies, newest first."""
        return ((self.current,) if self.current else ()) + self.kept

    def with_new_copy(self, copy: DatabaseCopy, copies_to_keep: int) -> DatabaseCopyCatalog:
        """Return a new record in which `copy` is the database copy to use in an emergency.

        The record lists only the newest `copies_to_keep` copies. It has no alarm and no rejected copy.
        """
        return DatabaseCopyCatalog(
            copy, tuple(older for older in self.verified_copies if older.schema != copy.schema)[: copies_to_keep - 1]
        )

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
    """Serve as `dict_factory` of `asdict` for output. A large schema has thousands of checksums and stamps."""
    return {name: value for name, value in fields if name not in ("checksums", "stamps")}


def write_database_copy_catalog(state_folder: Path, catalog: DatabaseCopyCatalog) -> None:
    """Save the list of database copies to copies.json in the folder `state_folder`, replacing it atomically."""
    write_file_durably(state_folder / FILE, json.dumps(catalog.as_dict(), indent=1, ensure_ascii=False) + "\n")


def write_file_durably(path: Path, text: str) -> None:
    """Replace a file atomically and durably, with mode 0600."""
    path.parent.mkdir(parents=True, exist_ok=True, mode=0o700)
    temporary = path.with_name(path.name + ".new")
    descriptor = os.open(temporary, os.O_WRONLY | os.O_CREAT | os.O_TRUNC, 0o600)
    with os.fdopen(descriptor, "w", encoding="utf-8") as file:
        file.write(text)
        file.flush()
        os.fsync(file.fileno())
    temporary.replace(path)


def find_unused_schema(catalog: DatabaseCopyCatalog, copies_to_keep: int) -> str:
    """Return a free schema name, such as COPY2, for importing the next copy of the main database.

    The schemas of the newest `copies_to_keep` verified copies are never chosen.
    """
    taken = {copy.schema for copy in catalog.verified_copies[:copies_to_keep]}
    names = (f"COPY{number}" for number in range(1, copies_to_keep + 2))
    return next(name for name in names if name not in taken)

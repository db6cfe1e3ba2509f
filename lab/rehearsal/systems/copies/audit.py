"""Read both sides of a copy of the database, and put the result on the timeline for the checker `copy-contents`."""

import re
from collections.abc import Callable, Iterator
from contextlib import ExitStack, contextmanager
from dataclasses import dataclass, field
from functools import partial

import oracledb

from lab.core.capabilities import CAPABILITIES
from lab.core.errors import LabError, QueryRejected, TimedOut
from lab.core.text import _
from lab.core.wait import wait_until
from lab.provision.connections import connect_as_schema_owner
from lab.provision.hospital import SiteReplica
from lab.provision.reach import list_code_with_owner
from lab.rehearsal.run.context import RunContext, once_per_run
from lab.rehearsal.run.record import RunRecord
from lab.rehearsal.systems.copies.nightly import connect_to_emergency_schema
from lab.rehearsal.systems.copies.skipped import add_skipped_tables
from lab.results.checkers.checker import CHANGE, WITH_PEOPLE
from lab.results.details import ComparisonDetail, CopyDifference
from lab.results.timeline import Kind
from lab.schema.tables.comparison import (
    Contents,
    CopyComparison,
    PossibleRowChanges,
    begin_reading,
    compare_copy,
    count_unmerged_rows,
    read_schema_contents,
)
from lab.services.emergency.tables import list_transaction_tables

TIMEOUT_S = 30.0  # for a database that is still starting
ERROR_CODE = re.compile(r"\b[A-Z]{3}-\d{4,5}\b")


class UnreadableDatabaseCopy(LabError):
    """An error raised when a backup or another copy of the database cannot be restored or read.

    It makes the rehearsal fail.
    """

    @classmethod
    def from_program_output(cls, output: str) -> UnreadableDatabaseCopy:
        """Create the error from the error codes, such as ORA-01578, in a program's output.

        The rest of the output is dropped, because it may contain patient data.
        """
        return cls(", ".join(dict.fromkeys(ERROR_CODE.findall(output))) or _("no error code"))


def read_copied_schema(
    replica: SiteReplica, connector: Callable[[], oracledb.Connection], keys_from: Contents
) -> Contents:
    """Read the tables of a copied database schema, for comparison with the source contents `keys_from`.

    `connector` must log on as the schema's owner. Raises UnreadableDatabaseCopy if reading keeps failing.
    """
    with _report_as_unreadable():
        return _read_contents_with_retry(replica, connector, keys_from, TIMEOUT_S)


@contextmanager
def _report_as_unreadable() -> Iterator[None]:
    try:
        yield
    except (TimedOut, QueryRejected) as error:
        raise UnreadableDatabaseCopy.from_program_output(error.format_one_line()) from None
    except oracledb.Error as error:
        raise UnreadableDatabaseCopy.from_program_output(str(error)) from None


def _read_contents_with_retry(
    replica: SiteReplica, connector: Callable[[], oracledb.Connection], keys_from: Contents | None, timeout_s: float
) -> Contents:
    def read() -> Contents:
        with connector() as connection:
            connection.call_timeout = call_timeout_ms(replica)
            summed = None if keys_from else replica.database.choose_summed_tables(connection)
            return read_schema_contents(connection, keys_from, summed, replica.site.owner)

    return wait_until(read, timeout_s, _("the data to compare"), interval=1)


def call_timeout_ms(replica: SiteReplica) -> int:
    """Return the time that one query of a whole table may take."""
    return int((TIMEOUT_S + replica.settings.data_allowance_s) * 1000)


@dataclass
class CopyAudit:
    """An audit that compares backups and other copies of the data with their source in one rehearsal."""

    replica: SiteReplica
    record: RunRecord
    _before_night: Contents = field(default_factory=dict)
    _copies: dict[str, Contents] = field(default_factory=dict)  # by schema, as they were after their nights
    _opened: Contents = field(default_factory=dict)
    _seconds: float = 0.0  # spent on reading the source since the last comparison

    @property
    def enabled(self) -> bool:
        """Whether this run compares copies of the database with their source.

        It is False in runs with real people and in `lab verify`, where any data may change at any time.
        """
        return self.record.folder.run.purpose not in (CHANGE, *WITH_PEOPLE)

    def record_comparison(
        self, kind: str, name: str, compare: Callable[[], CopyComparison], at: float | None = None
    ) -> None:
        """Call `compare` to compare a copy with its source, and add the result to the run's timeline.

        Args:
            at: The time of the timeline entry, by default now. It must not be after the clients stopped.
        """
        if not self.enabled:
            return
        begin = self.record.now()
        with self._measure_audit_time():
            try:
                result = compare()
            except UnreadableDatabaseCopy as error:
                result = CopyComparison().add_difference(error.format_one_line(), "unreadable")
        detail = ComparisonDetail(
            copy=kind,
            seconds=round(self._seconds, 2),
            compared=result.compared,
            in_flux=result.in_flux,
            differences=[CopyDifference(**difference) for difference in result.differences],
        )
        self.record.add_timeline_entry(Kind.COMPARISON, begin if at is None else at, detail, name=name)
        self._seconds = 0.0

    def read_main_database(self, keys_from: Contents | None = None, timeout_s: float = 3.0) -> Contents:
        """Read the contents of the main database, so that a copy can be compared with them.

        The result is empty if comparisons are disabled or the read fails. After a failed read, the checker
        `copy-contents` reports that a comparison is missing.

        Args:
            timeout_s: How long to try. With 0, the one attempt may fail in silence: the caller reads again later.
        """
        with self._measure_audit_time():
            try:
                connector = partial(connect_as_schema_owner, self.replica)
                return _read_contents_with_retry(self.replica, connector, keys_from, timeout_s) if self.enabled else {}
            except QueryRejected as error:
                self.record.store_failed_queries("copy-contents", [error.what])
                return {}
            except TimedOut as error:
                if timeout_s:
                    self.record.say(error.format_one_line())
                return {}

    def read_allowed_changes(self) -> PossibleRowChanges:
        """Return which changes the application's normal work can make to existing database rows.

        Raises oracledb.Error if the database cannot be queried.
        """
        with connect_as_schema_owner(self.replica) as connection:
            return self.replica.database.allowed_row_changes(connection)

    @contextmanager
    def _measure_audit_time(self) -> Iterator[None]:
        begin = self.record.now()
        with self.record.own_checks():
            yield
        self._seconds += self.record.now() - begin

    # ---- the emergency server

    def snapshot_before_nightly_copy(self) -> None:
        """Save the main database's current contents in memory, to compare the next nightly copy with them."""
        self._before_night = self.read_main_database()

    def compare_new_nightly_copy(self, schema: str) -> None:
        """Compare a new nightly copy with the main database."""
        before, self._before_night = self._before_night, {}
        self._copies.pop(schema, None)

        def compare() -> CopyComparison:
            self._copies[schema] = copy = self._read_emergency_schema_copy(schema, before)
            not_copied = self._list_tables_not_copied()
            result = compare_copy(before, copy, after, self.read_allowed_changes(), not_copied)
            return add_skipped_tables(result, before, copy, after, not_copied)

        if before and (after := self.read_main_database(before, TIMEOUT_S)):
            self.record_comparison("night", schema, compare)

    def list_code_that_oracle_breaks(self) -> list[str]:
        """List the code that works in the copy only because this engine renames its owner. Raises TimedOut."""

        def read() -> tuple[list[str]]:
            with connect_as_schema_owner(self.replica) as connection:
                return (list_code_with_owner(connection),)  # `wait_until` would not take an empty list

        if not self.enabled or not CAPABILITIES[self.replica.settings.engine].remaps_code:
            return []
        with self._measure_audit_time():
            return wait_until(read, TIMEOUT_S, _("the data to compare"), interval=1)[0]

    def check_stored_copy_unchanged(self, schema: str) -> None:
        """Check that the nightly database copy in `schema` still has the data that it had when it was made.

        Add the result to the run's timeline. Do nothing if the copy was not made during this rehearsal.
        """
        if old := self._copies.get(schema):
            self.record_comparison(
                "stored",
                schema,
                lambda: compare_copy(old, self._read_emergency_schema_copy(schema, old), old, PossibleRowChanges()),
            )

    def begin_check_of_activation(self, schema: str, cleanups: ExitStack) -> Callable[[], None]:
        """Hold the activated copy's present state, and return a function that compares it with the night's.

        Reading all rows at once would count as part of the opening. Tables that the activation must change are skipped.
        """
        if not (old := self._copies.pop(schema, {})):
            return lambda: None
        connection = cleanups.enter_context(connect_to_emergency_schema(self.replica, schema))
        connection.call_timeout = call_timeout_ms(self.replica)
        with _report_as_unreadable():
            finish_reading = begin_reading(connection, old, owner=self.replica.site.owner)

        def compare() -> CopyComparison:
            with _report_as_unreadable(), connection:
                self._opened = finish_reading()
                skip = self.replica.database.tables_changed_by_activation(connection)
            return compare_copy(old, self._opened, old, PossibleRowChanges(), skip)

        return partial(self.record_comparison, "opened", schema, compare, self.record.now())

    def check_merged_rows(self, schema: str) -> None:
        """Check the lab's own merge of the rows added on the emergency server. `MergeAudit` judges a site's script."""

        def compare() -> CopyComparison:
            copy = self._read_emergency_schema_copy(schema, self._opened)
            return count_unmerged_rows(self._opened, copy, main, columns)

        columns = self.replica.database.columns_preserved_by_merge(self._opened)
        if columns and (main := self.read_main_database(self._opened, TIMEOUT_S)):
            self.record_comparison("merge", schema, compare, self.record.folder.timeline[-1].time)

    def _read_emergency_schema_copy(self, schema: str, keys_from: Contents) -> Contents:
        return read_copied_schema(self.replica, partial(connect_to_emergency_schema, self.replica, schema), keys_from)

    def _list_tables_not_copied(self) -> list[str]:
        if self.replica.topology.group("emergency")[0].vars.get("emergency_server_scope", "whole") == "whole":
            return []
        with connect_as_schema_owner(self.replica) as connection:
            return [name.lower() for name in list_transaction_tables(connection, self.replica.site.package)]


@once_per_run
def get_copy_audit(context: RunContext) -> CopyAudit:
    """Return the run's comparer of backups and other copies with their source."""
    return CopyAudit(context.replica, context.record)

"""The nightly copy (plan 3.2.1, A to E): export, copy, import, verify, switch; all unattended.

Until the last step yesterday's copy is in use and untouched. A failure keeps it in use and raises an alarm.
"""

from __future__ import annotations

import fcntl
import json
import shutil
import time
from collections.abc import Callable, Collection, Iterator
from contextlib import ExitStack, contextmanager, suppress
from dataclasses import dataclass, field, replace

import oracledb

from lab.core.errors import BadInput, LabBusy, LabError, StepFailed
from lab.core.text import Say
from lab.services.emergency.checksums import with_current_checksums
from lab.services.emergency.commands import (
    Deadline,
    LocalDatabase,
    MainServerDumpClient,
    delete_in_steps,
    require_free_space,
)
from lab.services.emergency.copies import (
    DatabaseCopy,
    DatabaseCopyCatalog,
    NightlyCopyAlarm,
    find_unused_schema,
    read_database_copy_catalog,
    utc_now,
    write_database_copy_catalog,
    write_state_file,
)
from lab.services.emergency.datapump import find_unproved_objects, summarise_errors
from lab.services.emergency.declaration import read_last_emergency_activation
from lab.services.emergency.facts import (
    SchemaStatistics,
    list_statistics_differences,
    open_connection,
    read_schema_statistics,
    tables_with_fewer_rows_in_copy,
)
from lab.services.emergency.notification import (
    delete_saved_alarm_message,
    save_and_send_alarm_message,
    save_and_send_warnings,
)
from lab.services.emergency.owner_code import finish_import, prepare_import, read_main_code
from lab.services.emergency.settings import EmergencySettings
from lab.services.emergency.tables import list_transaction_tables

DUMP = "nightly.dmp"
PROGRESS = "progress.json"
JOB_LOCK = "nightly.lock"
IMPORT_LOCK = "import.lock"  # the nightly copy and the proof of a backup share the free space, and Data Pump's log
IMPORT_SPACE_FACTOR = 4  # bytes in the database for each byte of a dump, at the most


@dataclass
class NightlyCopyJob:
    """One run of the nightly copy. Its current stage, stage durations and any failure are saved in progress.json."""

    settings: EmergencySettings
    say: Say
    stage: str = "begin"
    began: str = field(default_factory=lambda: utc_now().isoformat())
    seconds: dict[str, float] = field(default_factory=dict)

    def run(self) -> DatabaseCopy:
        """Copy the main database to the emergency server, verify the copy, and select it for emergencies.

        Return the new copy's record. If a stage fails, record and send an alarm, and raise LabError.
        """
        with hold_lock(self.settings, JOB_LOCK):
            try:
                return self._run_copy_stages()
            except (LabError, oracledb.Error, OSError) as error:
                reason = error.format_one_line() if isinstance(error, LabError) else str(error)
                self._record_and_send_alarm(reason)
                if isinstance(error, LabError):
                    raise
                raise StepFailed(f"The nightly copy failed at stage {self.stage}", where=reason) from None

    def confirm_deletion(self, tables: Collection[str]) -> DatabaseCopyCatalog:
        """End the warnings about these tables' lost rows, and return the new record. Raises BadInput or LabBusy."""
        names = {table.upper() for table in tables}
        with hold_lock(self.settings, JOB_LOCK):
            catalog = read_database_copy_catalog(self.settings.state)
            if unknown := names - {loss.table.upper() for loss in catalog.lost_rows}:
                raise BadInput(f"There is no warning about the table {min(unknown)}", todo="See lab-emergency status")
            remaining = tuple(loss for loss in catalog.lost_rows if loss.table.upper() not in names)
            catalog = replace(catalog, lost_rows=remaining).without_old_copies(self.settings.generations)
            write_database_copy_catalog(self.settings.state, catalog)
            if not remaining and not catalog.alarm:
                delete_saved_alarm_message(self.settings.state)
            return catalog

    def _run_copy_stages(self) -> DatabaseCopy:
        settings, previous = self.settings, read_database_copy_catalog(self.settings.state)
        deadline = Deadline(time.monotonic() + settings.limit_hours * 3600)
        source, local_db = MainServerDumpClient(settings.source, deadline), LocalDatabase(settings, deadline)
        dump_file = settings.dumps / DUMP
        schema = find_unused_schema(previous, settings.generations)
        with ExitStack() as stack:
            with self._record_stage_progress_and_time("begin"):
                stack.enter_context(hold_lock(settings, IMPORT_LOCK, wait=True))  # a proof has its own deadline
                refuse_if_unmerged_data(settings)
                require_free_space(settings.dumps, settings.spare_mib << 20)
                self._require_database_disk_space(settings.spare_mib << 20)
                main, empty = self._read_main_database_statistics()
                code = read_main_code(settings)
                catalog = read_database_copy_catalog(settings.state)
                write_database_copy_catalog(settings.state, catalog.with_rejected_copy(None))
                for unused in {schema, *previous.retired}:
                    local_db.recreate_schema(unused)
                self._require_disk_space_for_dump(source, previous)
            moment = utc_now()
            with self._record_stage_progress_and_time("export"):
                stack.callback(delete_in_steps, dump_file)
                if settings.way == "straight":
                    dump = source.export_to_local_folder(DUMP, empty, settings.dumps, settings.dump_owner)
                else:
                    stack.callback(_ignore_failure, lambda: source.remove(DUMP))
                    dump = source.export(DUMP, empty)
            with self._record_stage_progress_and_time("copy"):
                self._require_database_disk_space(IMPORT_SPACE_FACTOR * dump.size + (settings.spare_mib << 20))
                if settings.way == "copy":
                    require_free_space(settings.dumps, dump.size + (settings.spare_mib << 20))
                    source.fetch(dump, dump_file)
                    shutil.chown(dump_file, settings.dump_owner)
            with self._record_stage_progress_and_time("import"), prepare_import(local_db, schema, code):
                import_output = local_db.import_dump(dump_file, schema)
            if warning := summarise_errors(f"{dump.warning}\n{import_output}"):
                self.say(f"warning: {warning}")
            copy = DatabaseCopy(schema, moment.isoformat(), 0, 0, settings.scope, dump.size, {}, warning=warning)
            with self._mark_rejected_on_failure(copy):
                with self._record_stage_progress_and_time("verify"):
                    compared = local_db.compare_with_dump(dump_file, schema, import_output)
                    finish_import(local_db, schema, code)  # if it fails, an operator can still choose the copy
                    facts = self._require_copy_statistics_match(schema, main, empty)
                    if unproved := find_unproved_objects(import_output):
                        raise StepFailed("The copy is not proved", where=unproved[0])
                    copy = with_current_checksums(settings, replace(copy, newest=facts.newest, table_rows=facts.rows))
                with self._record_stage_progress_and_time("switch"):
                    deadline.remaining_s  # noqa: B018 - raises where it is too late
                    return self._record_as_current_database_copy(copy, compared, empty)

    def _read_main_database_statistics(self) -> tuple[SchemaStatistics, list[str]]:
        settings = self.settings
        with open_connection(settings.source.dsn, settings.owner, settings.main_database_password) as connection:
            facts = read_schema_statistics(connection, settings.own.ledger)
            return facts, [] if settings.scope == "whole" else list_transaction_tables(connection, settings.package)

    def _require_copy_statistics_match(
        self, schema: str, main_statistics: SchemaStatistics, tables_without_rows: list[str]
    ) -> SchemaStatistics:
        with open_connection(self.settings.dsn, schema, self.settings.password) as connection:
            facts = read_schema_statistics(connection, self.settings.own.ledger)
        mismatches = list_statistics_differences(main_statistics, facts, self.settings.scope)
        if short := tables_with_fewer_rows_in_copy(main_statistics, facts).difference(tables_without_rows):
            # else the rows were deleted before the export
            short &= tables_with_fewer_rows_in_copy(self._read_main_database_statistics()[0], facts)
            mismatches += [
                f"{facts.rows.get(name, 0)} of {main_statistics.rows[name]} rows of {name}" for name in sorted(short)
            ]
        if mismatches:
            raise StepFailed("The copy differs from what the main database held", where="; ".join(mismatches[:3]))
        return facts

    def _require_disk_space_for_dump(self, source: MainServerDumpClient, previous: DatabaseCopyCatalog) -> None:
        """Raise StepFailed if the main server or this server lacks disk space for the export and import.

        The required space is estimated from the size of the previous dump.
        """
        settings, size = self.settings, previous.current.size if previous.current else 0
        spare = settings.spare_mib << 20
        require_free_space(settings.dumps, size + spare)
        self._require_database_disk_space(IMPORT_SPACE_FACTOR * size + spare)
        if settings.way == "copy":
            source.require_space_on_main(DUMP, size + spare)

    def _require_database_disk_space(self, needed_bytes: int) -> None:
        """Raise StepFailed if any folder of the local database has fewer than `needed_bytes` free."""
        for folder in self.settings.rooms:
            require_free_space(folder, needed_bytes)

    @contextmanager
    def _mark_rejected_on_failure(self, copy: DatabaseCopy) -> Iterator[None]:
        """Record the imported database copy as rejected if the `with` block fails.

        In an emergency, an operator can still choose the rejected copy by its schema name.
        """
        try:
            yield
        except (LabError, oracledb.Error):
            write_database_copy_catalog(
                self.settings.state, read_database_copy_catalog(self.settings.state).with_rejected_copy(copy)
            )
            raise

    def _record_as_current_database_copy(
        self, imported: DatabaseCopy, compared_counts: dict[str, int], left_out: list[str]
    ) -> DatabaseCopy:
        tables, rows = int(compared_counts["tables"]), int(compared_counts["rows_restored"])
        copy = replace(imported, tables=tables, rows=rows, seconds=dict(self.seconds))
        previous = read_database_copy_catalog(self.settings.state)
        catalog = previous.with_new_copy(copy, self.settings.generations, left_out)
        write_database_copy_catalog(self.settings.state, catalog)
        delete_saved_alarm_message(self.settings.state)
        if previous.current and not previous.current.table_rows:
            self.say(f"not checked: whether tables have lost rows, because {previous.current.schema} has no counts")
        if warnings := catalog.describe_lost_rows():
            self.say(f"warning: {'; '.join(warnings)}")
            save_and_send_warnings(self.settings, warnings)
        return copy

    @contextmanager
    def _record_stage_progress_and_time(self, stage: str) -> Iterator[None]:
        self.stage = stage
        self.say(stage)
        self._save_progress()
        begin = time.monotonic()
        yield
        self.seconds[stage] = round(time.monotonic() - begin, 3)
        self._save_progress()

    def _save_progress(self, failure_message: str = "") -> None:
        progress = {
            "began": self.began,
            "way": self.settings.way,
            "stage": self.stage,
            "seconds": self.seconds,
            "failed": failure_message,
        }
        write_state_file(self.settings.state / PROGRESS, json.dumps(progress) + "\n")

    def _record_and_send_alarm(self, reason: str) -> None:
        alarm = NightlyCopyAlarm(utc_now().isoformat(), self.stage, reason)
        write_database_copy_catalog(
            self.settings.state, read_database_copy_catalog(self.settings.state).with_nightly_job_failure(alarm)
        )
        self._save_progress(reason)
        save_and_send_alarm_message(self.settings, alarm)


@contextmanager
def hold_lock(settings: EmergencySettings, name: str, *, wait: bool = False) -> Iterator[None]:
    """Hold JOB_LOCK or IMPORT_LOCK during the block. If it is taken, wait for it or raise LabBusy."""
    settings.state.mkdir(parents=True, exist_ok=True, mode=0o700)
    with (settings.state / name).open("w") as file:
        try:
            fcntl.flock(file, fcntl.LOCK_EX if wait else fcntl.LOCK_EX | fcntl.LOCK_NB)
        except BlockingIOError:
            raise LabBusy("Another copy is already being made", todo="Wait for it") from None
        yield


def refuse_if_unmerged_data(settings: EmergencySettings) -> None:
    """Raise BadInput from the declaration of an emergency until its data are merged."""
    opening = read_last_emergency_activation(settings.state)
    if opening and not opening.merged:
        raise BadInput(
            f"The emergency system was opened by {opening.who}, and its data has not been merged yet",
            todo="Close it and merge its data, then repeat the copy",
        )


def _ignore_failure(action: Callable[[], None]) -> None:
    """Run a clean-up and ignore a LabError, since the next nightly run overwrites any leftover dump."""
    with suppress(LabError):
        action()

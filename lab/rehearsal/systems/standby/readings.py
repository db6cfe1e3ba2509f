"""The lab's own readings of a new primary, for the checkers `new-primary` and `copy-contents`.

They are made between the playbooks, so they add nothing to an outage or a planned stop.
A reading that fails is not recorded, and its checker then says "unknown".
"""

import json
from contextlib import suppress
from dataclasses import dataclass, field
from functools import partial

import oracledb

from lab.core.errors import QueryRejected, TimedOut
from lab.core.text import _
from lab.core.topology import LAN
from lab.core.wait import wait_until
from lab.provision.connections import LOGON_DENIED, connect_as_schema_owner, connect_as_system, find_dsn_of_site
from lab.rehearsal.run.context import RunContext, once_per_run
from lab.rehearsal.systems.copies.audit import (
    TIMEOUT_S,
    CopyAudit,
    UnreadableDatabaseCopy,
    get_copy_audit,
    read_copied_schema,
)
from lab.rehearsal.systems.copies.skipped import add_skipped_tables
from lab.replica.docker.dictionary import USERS
from lab.results.details import NewPrimaryDetail, SequencesDetail
from lab.results.failovers import SECOND_SITE_COPY
from lab.results.timeline import Kind
from lab.schema.tables.comparison import Contents, CopyComparison, compare_second_site
from lab.schema.tables.queries import fetch_dictionary_rows
from lab.services.standby.state import DR, MAIN

SERVICES = "db_engine_services"
LOGON_TIMEOUT_S = 10.0
# Positions are counted in increments, so they rise for a descending sequence too.
POSITIONS = f"""SELECT sequence_owner || '.' || sequence_name, TRUNC(last_number / increment_by) FROM dba_sequences
WHERE cycle_flag = 'N' AND sequence_owner IN ({USERS})"""


@dataclass
class NewPrimaryReader:
    """A reader of the data, sequences and services of each site that becomes the primary during one run."""

    audit: CopyAudit
    _sequences: dict[str, int] | None = None
    _at_start: Contents = field(default_factory=dict)
    _second_site: Contents = field(default_factory=dict)
    _old_primary: Contents = field(default_factory=dict)

    def read_baseline(self) -> None:
        """Read the main database before the clients start, so that a failover may lose nothing of this reading."""
        self._at_start = self.audit.read_main_database(timeout_s=TIMEOUT_S)
        self._sequences = self._read_sequence_positions(MAIN)

    def record_new_primary(self, site: str) -> None:
        """Log on to each service, and read the data. Those of the second site are compared after the return."""
        services, record = self._log_on_to_services(site), self.audit.record
        record.add_timeline_entry(Kind.NEW_PRIMARY, record.now(), NewPrimaryDetail(services=services), name=site)
        if site == DR:
            self._second_site, self._old_primary = self._read_contents(DR), {}
        else:
            self._compare_second_site()

    def read_old_primary(self) -> None:
        """Read the pair's data after a failover, before the reinstatement replaces them."""
        self._old_primary = self._read_contents(MAIN)

    def record_raised_sequences(self, manual_step: str) -> None:
        """Record how far each sequence rose in a failover, and which ones the text `manual_step` leaves to a DBA."""
        before, after, record = self._sequences, self._read_sequence_positions(DR), self.audit.record
        if before is not None and after is not None:
            raised = {name: after.get(name, position) - position for name, position in before.items()}
            by_hand = [name for name in raised if json.dumps(name, ensure_ascii=False) in manual_step]
            detail = SequencesDetail(raised=raised, by_hand=by_hand)
            record.add_timeline_entry(Kind.RAISED_SEQUENCES, record.now(), detail)
        self._sequences = after

    def _compare_second_site(self) -> None:
        def compare() -> CopyComparison:
            allowed = self.audit.read_allowed_changes()
            result = compare_second_site(self._at_start, copy, after, allowed, self._old_primary)
            return add_skipped_tables(result, self._at_start, copy, after)

        copy, self._second_site = self._second_site, {}
        if copy and (after := self.audit.read_main_database(self._at_start, TIMEOUT_S)):
            self.audit.record_comparison(SECOND_SITE_COPY, DR, compare)

    def _read_contents(self, site: str) -> Contents:
        if not self._at_start:
            return {}
        replica = self.audit.replica
        try:
            return read_copied_schema(
                replica, lambda: connect_as_schema_owner(replica, find_dsn_of_site(replica, site)), self._at_start
            )
        except UnreadableDatabaseCopy as error:
            unreadable = partial(CopyComparison().add_difference, error.format_one_line(), "unreadable")
            self.audit.record_comparison(SECOND_SITE_COPY, site, unreadable)
            return {}

    def _read_sequence_positions(self, site: str) -> dict[str, int] | None:
        def read() -> list[dict[str, int]]:  # in a list, because no sequence is an answer too
            with connect_as_system(self.audit.replica, find_dsn_of_site(self.audit.replica, site)) as connection:
                connection.call_timeout = int(TIMEOUT_S * 1000)
                rows = fetch_dictionary_rows(connection.cursor(), POSITIONS, fetch_decimals=True)
                return [{name: int(position) for name, position in rows}]

        try:
            return wait_until(read, TIMEOUT_S, _("the database to answer"), interval=1)[0]
        except QueryRejected as error:
            self.audit.record.store_failed_queries("new-primary", [error.what])
            return None
        except TimedOut as error:
            self.audit.record.say(error.format_one_line())
            return None

    def _log_on_to_services(self, site: str) -> dict[str, str]:
        """Log on to each of the pair's services at the site's address for clients. Return name -> error codes or ""."""
        replica, topology = self.audit.replica, self.audit.replica.topology
        address = topology.group("standby")[0].addresses[LAN] if site == DR else topology.service_addresses["db_vip"]
        port, default_service = replica.database.dsn.partition(":")[2].split("/")
        named = topology.group("dbservers")[0].vars.get(SERVICES, topology.raw["vars"].get(SERVICES, ()))
        errors = dict.fromkeys((default_service, *named), str(_("no error code")))

        def log_on() -> bool:
            for service in filter(errors.get, errors):
                try:
                    connect_as_schema_owner(replica, f"{address}:{port}/{service}").close()
                    errors[service] = ""
                except (oracledb.Error, OSError) as error:
                    errors[service] = UnreadableDatabaseCopy.from_program_output(str(error)).format_one_line()
            is_denied = any(code in error for error in errors.values() for code in LOGON_DENIED)
            return is_denied or not any(errors.values())  # more attempts could lock the account

        with suppress(TimedOut):
            wait_until(log_on, LOGON_TIMEOUT_S, _("the database to answer"), interval=1)
        return errors


@once_per_run
def get_new_primary(context: RunContext) -> NewPrimaryReader:
    """Return the run's reader of each site that becomes the primary."""
    return NewPrimaryReader(get_copy_audit(context))

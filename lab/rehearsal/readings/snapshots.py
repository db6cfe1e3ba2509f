"""The data and the servers before a rehearsal and after it: `state.json`."""

import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from dataclasses import dataclass, replace
from datetime import datetime

import oracledb

from lab.core.errors import TimedOut
from lab.core.text import Say, _
from lab.core.wait import wait_until
from lab.provision.built import without_applied_files
from lab.provision.connections import (
    connect_as_schema_owner,
    connect_as_system,
    find_primary_database,
    stop_on_denied_logon,
)
from lab.provision.hospital import SiteReplica
from lab.rehearsal.run.clients import ReplicaState
from lab.rehearsal.run.context import RunContext, once_per_run
from lab.rehearsal.run.record import Rows, RunRecord
from lab.replica.docker.dictionary import read_data_dictionary
from lab.replica.docker.facts import list_replica_components, read_settings_of_all_components
from lab.results.checkers.checker import CHANGE, WITH_PEOPLE
from lab.results.control import mark_noise_harmless
from lab.results.history import LOCUST, ClientRequestState, filter_write_request_records, read_ledger
from lab.results.records import require
from lab.results.run_state import RunState, ServerStates
from lab.results.state_diff import UP, Facts, diff_replica_snapshots, list_unread_views
from lab.schema.tables.table_snapshot import Snapshot
from lab.site.application import mark_new_tables_harmless

TIMEOUT_S = 60.0  # seconds for the database to answer, or for a program or a ring that is still coming back
CLOCK = "SELECT SYSDATE FROM dual"
EPOCH = datetime(1970, 1, 1)


@dataclass
class Snapshots:
    """A recorder that takes snapshots of the data and server settings before and after a rehearsal."""

    replica: SiteReplica
    record: RunRecord
    before: ReplicaState | None = None
    after: ReplicaState | None = None

    def begin(self, previous: ReplicaState | None = None) -> None:
        """Take the snapshot before the rehearsal, or use the `previous` run's final one if it is complete.

        Raises TimedOut.
        """
        is_complete = previous and len(previous.servers) == len(list_compared_parts(self.replica))
        self.before = previous if is_complete else self._take_snapshot({})

    def finish(self) -> Rows:
        """Take the snapshot after the rehearsal, and write what has changed to state.json.

        Return the table rows that the checkers need. The clients must be paused.
        Raises TimedOut or StepFailed.
        """
        before, folder = self.before, self.record.folder
        assert before is not None, "begin() comes first"
        compared = {} if folder.run.purpose in (CHANGE, *WITH_PEOPLE) else before.servers
        self.after = after = self._take_snapshot(compared)
        hospital = find_primary_database(self.replica)
        now, wall = self.record.now(), time.time()
        history = filter_write_request_records(ledger := read_ledger(folder.ledger_path))
        noise = folder.run.control.noise if folder.run.control else ()
        servers = mark_noise_harmless(noise, before.servers, after.servers)
        server_states = _diff_servers(*without_changes_by_application(self.replica, *servers))
        by_hand = without_applied_files(self.replica, server_states.modified or {})
        state = RunState(
            run=require(folder.run.key_prefix, "run.json: parameters"),
            time=round(now, 3),
            unix=round(wall, 3),
            zone=before.zone,
            tables=hospital.compare_snapshots(before.data, after.data, [record.request for record in ledger]),
            servers=replace(server_states, parts=list_compared_parts(self.replica), modified=by_hand),
        )
        folder.write_json("state.json", state.to_json(), indent=None)
        # A late answer to the rehearsal before may be of a row that was there already, and would pass for lost.
        late = {record.key for record in history} - {
            record.key for record in history if record.phase is ClientRequestState.INVOKE
        }
        return self._without_keys_of_others(hospital.final_rows({} if late else before.data, after.data))

    def _without_keys_of_others(self, rows: Rows) -> Rows:
        """Remove the values of the site's SELECT `kept` that are not in this run's ledger. They may be real data."""
        if not self.record.folder.run.locustfile:
            return rows
        sent = {record.key for record in read_ledger(self.record.folder.ledger_path)}
        return {**rows, "operations": [r for r in rows["operations"] if r["kind"] != LOCUST or r["op_key"] in sent]}

    def read_current_rows(self) -> Rows:
        """Read the table rows that the checkers would receive if the rehearsal ended now.

        Raises TimedOut or StepFailed.
        """
        before = self.before
        assert before is not None, "begin() comes first"

        def read() -> Rows:
            rows = find_primary_database(self.replica).final_rows(before.data, self._read_data()[0])
            return self._without_keys_of_others(rows)

        return wait_until(read, TIMEOUT_S, _("the final reads"), interval=1)

    def _take_snapshot(self, expected: Facts) -> ReplicaState:
        errors: list[str] = []
        with ThreadPoolExecutor(max_workers=1) as pool:
            servers = pool.submit(read_servers_and_dictionary, self.replica, expected, errors.append)
            data, zone = wait_until(self._read_data, TIMEOUT_S, _("the final reads"), interval=1)
        facts = servers.result()
        self.record.store_failed_queries("as-before", list_unread_views(facts) if "database" in facts else errors[-1:])
        return ReplicaState(data, facts, zone)

    def _read_data(self) -> tuple[Snapshot, int]:
        primary = find_primary_database(self.replica)
        with stop_on_denied_logon(), connect_as_schema_owner(self.replica, primary.dsn) as connection:
            ((clock,),) = connection.cursor().execute(CLOCK)
            quarters = round(((clock - EPOCH).total_seconds() - time.time()) / 900)
            return primary.snapshot(connection), quarters * 900


def list_compared_parts(replica: SiteReplica) -> list[str]:
    """List the parts of a complete snapshot: the replica's components, and `database`."""
    return [*list_replica_components(replica.topology), "database"]


def read_servers_and_dictionary(replica: SiteReplica, expected: Facts, on_error: Say = lambda _error: None) -> Facts:
    """Read all files, running settings and the data dictionary. A part that cannot be read is omitted.

    Wait up to TIMEOUT_S for such a part, and for whatever was up in `expected`. `on_error` gets the database's errors.
    """
    facts: dict[str, dict[str, str]] = {}

    def complete() -> bool:
        with ThreadPoolExecutor(1) as pool:
            servers = pool.submit(read_settings_of_all_components, replica.client, replica.topology)
            dsn = find_primary_database(replica).dsn
            try:
                with connect_as_system(replica, dsn) as connection:
                    connection.call_timeout = int(TIMEOUT_S * 1000)
                    facts["database"] = read_data_dictionary(connection)
            except (oracledb.Error, OSError) as error:
                on_error(" ".join(str(error).splitlines()[:2]))
        facts.update(servers.result())
        starting = any(change.before == UP for change in diff_replica_snapshots(expected, facts))
        return not starting and facts.keys() >= set(list_compared_parts(replica))

    with suppress(TimedOut):  # the checker says what is missing
        wait_until(complete, TIMEOUT_S, _("the steady state"), interval=1)
    return facts


def without_changes_by_application(replica: SiteReplica, before: Facts, after: Facts) -> tuple[Facts, Facts]:
    """Return both snapshots without what the site's application may change by itself."""
    site = replica.site
    if not (application := site.application_settings):
        return before, after
    if application.creates_schema:
        after = mark_new_tables_harmless(before, after, site.owner)
    before = application.without_writable_files(before, replica.topology)
    return before, application.without_writable_files(after, replica.topology)


def _diff_servers(before: Facts, after: Facts) -> ServerStates:
    """Compare two snapshots of the servers' files and settings, and keep only the entries that differ.

    The application's release version is always kept. The result also has the number of compared entries,
    and the paths of the files that were already modified in `before`.
    """

    def differing(state: Facts, other: Facts) -> Facts:
        return {
            part: {
                name: value
                for name, value in facts.items()
                if name == "release" or other.get(part, facts).get(name) != value
            }
            for part, facts in state.items()
        }

    files = {part: [name for name in facts if name.startswith("/")] for part, facts in before.items()}
    return ServerStates(
        before=differing(before, after),
        after=differing(after, before),
        compared=sum(len(facts) for part, facts in before.items() if part in after),
        modified={server: paths for server, paths in files.items() if paths},
    )


@once_per_run
def get_snapshots(context: RunContext) -> Snapshots:
    """Return the run's snapshots."""
    return Snapshots(context.replica, context.record)

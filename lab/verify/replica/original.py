"""The replica before the change, and how a later snapshot differs from it."""

import logging
import time
from dataclasses import dataclass, field

from lab.core.text import Text
from lab.provision.connections import connect_as_schema_owner
from lab.provision.hospital import SiteReplica
from lab.rehearsal.readings.control import read_control_result
from lab.rehearsal.readings.snapshots import without_changes_by_application
from lab.results.state_diff import Facts
from lab.verify.change.planned import PlannedProductionChange
from lab.verify.checks.empty_tables import Table, read_tables
from lab.verify.checks.foreign_keys import ForeignKey, query_foreign_keys
from lab.verify.checks.sequences import ShortSequences, read_short_sequences
from lab.verify.snapshots.config_keys import ConfigKeys, read_config_keys
from lab.verify.snapshots.leftovers import (
    GONE,
    ConfigSnapshot,
    ItemId,
    ReplicaSnapshot,
    SchemaItem,
    ServerDifferences,
    diff_schemas,
    diff_servers,
    find_empty_tables,
    find_shrunk_tables,
    read_schema,
    snapshot_replica,
)
from lab.verify.snapshots.trace import find_restarts, read_starts

logger = logging.getLogger(__name__)


@dataclass
class OriginalState:
    """Create it on the new replica, and call `take_snapshot` just before the change. Its methods raise StepFailed.

    Attributes:
        unsteady_settings: The (server, name) of each file, unit or setting that changes without the change.
        written_by_workload: The tables and objects that the clients alter.
        changed_at_once: What differed just after the change was applied, and how.
        obstacles: Why a procedure can pass neither without the change nor with it, by the procedure.
    """

    replica: SiteReplica
    change: PlannedProductionChange
    unsteady_settings: set[tuple[str, str]] = field(default_factory=set)
    written_by_workload: set[ItemId] = field(default_factory=set)
    changed_at_once: dict[ItemId, Text] = field(default_factory=dict)
    obstacles: dict[str, str] = field(default_factory=dict)
    snapshot: ReplicaSnapshot = field(init=False)
    config_keys: ConfigKeys = field(init=False)
    config_keys_at_once: ConfigKeys = field(init=False)
    snapshot_time: float = field(init=False)
    foreign_keys: set[ForeignKey] = field(init=False)
    tables: dict[str, Table] = field(init=False)
    empty_tables: dict[str, Table] = field(init=False)
    short_sequences: ShortSequences = field(init=False)
    _starts: Facts = field(init=False)

    def __post_init__(self) -> None:
        self._schema_as_built = self._schema_after_work = read_schema(self.replica)

    def note_written_tables(self) -> None:
        """Note what the workload has altered so far. Call it only before the change."""
        self._schema_after_work = read_schema(self.replica)
        self.written_by_workload.update(diff_schemas(self._schema_as_built, self._schema_after_work))

    def take_snapshot(self) -> None:
        """Read the state with which later ones are compared."""
        self.snapshot = snapshot_replica(self.replica, {})
        self.config_keys = read_config_keys(self.replica)
        self.foreign_keys = query_foreign_keys(self.replica)
        with connect_as_schema_owner(self.replica) as connection:
            empty = find_empty_tables(connection, self.snapshot.schema)
            self.tables = read_tables(connection)
        self.empty_tables = {name: table for name, table in self.tables.items() if name in empty}
        self.short_sequences = read_short_sequences(self.replica)
        self._starts = read_starts(self.replica) if self.change.playbook or self.change.variables else {}
        self.snapshot_time = time.time()

    def compare(self, now: ReplicaSnapshot) -> dict[ItemId, Text]:
        """Return what differs, except a migration tool's history and the rows that the workload writes."""
        shrunk = find_shrunk_tables(self._schema_as_built, self._schema_after_work, now.schema)
        differences: dict[ItemId, Text] = dict.fromkeys(shrunk, GONE)
        differences.update(self.compare_servers(now).changed.items())
        schema = diff_schemas(self.snapshot.schema, now.schema)
        differences.update((item, how) for item, how in schema.items() if item not in self.written_by_workload)
        history = [table.upper() for table in self.change.migration.history_tables] if self.change.migration else []
        return {item: how for item, how in differences.items() if not any(t in item.name.upper() for t in history)}

    def compare_servers(self, now: ReplicaSnapshot) -> ServerDifferences:
        """Compare the servers and the dictionary, without what the engine and the application alter by themselves."""
        servers = without_changes_by_application(self.replica, self.snapshot.servers, now.servers)
        control = read_control_result(self.replica)
        application = self.replica.settings.variables.get("appservers", {}).get("app_server_own", {})
        return diff_servers(*servers, application.get("version", ""), control.noise if control else ())

    def has_restarted(self) -> bool:
        """Tell whether a playbook or a variable has restarted, reloaded or moved something."""
        restarts = list(find_restarts(self._starts, read_starts(self.replica)))
        logger.debug("the change has restarted: %s", restarts)
        return bool(restarts)

    def list_removed_data(self, now: ConfigSnapshot) -> list[str]:
        """Name the tables, columns and rows of master data that are gone."""
        removed = find_shrunk_tables(self._schema_as_built, self._schema_after_work, now)
        for item in self.snapshot.schema.keys() - now.keys():
            table = SchemaItem("TABLE", item.name.partition(".")[0])
            if item == table or (item.kind == "COLUMN" and table in now):
                removed.append(item)
        return [item.display_name for item in sorted(removed, key=lambda item: (item.kind != "ROWS", item.name))]

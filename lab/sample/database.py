"""The sample's implementation of `lab.provision.hospital.HospitalDatabase`."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field, replace
from typing import Any

import httpx
import oracledb

from lab.core.text import Say
from lab.plan.areas import HospitalArea
from lab.replica.docker.secrets import read_secrets
from lab.replica.handle import Replica
from lab.results.run_state import TableRows
from lab.sample import PACKAGE
from lab.sample.his.audit import Row, diff_snapshots_with_related_rows, rows_for_final_state_file
from lab.sample.operations import COMMON_OPERATIONS, PATHS, REFERENCES
from lab.sample.writes import (
    CASCADING_KEYS,
    DELETE_TRIGGERS,
    OPENING_TABLES,
    RECOMPUTED,
    SampleRowChangeRules,
    list_own_tables,
)
from lab.schema.scripts.left_out import SchemaLoad
from lab.schema.scripts.references import find_references
from lab.schema.tables.comparison import Contents, PossibleRowChanges
from lab.schema.tables.snapshot import read_snapshot
from lab.schema.tables.table_snapshot import Snapshot
from lab.services.emergency.tables import list_transaction_tables
from lab.site.site import Site
from lab.workload.outcome import RepeatedOperation, RequestOutcome, post_and_classify


@dataclass(frozen=True)
class SampleDatabase:
    """The sample hospital's database and simulated clients in the lab.

    Attributes:
        password: The password of the schema owner.
        addresses: Maps each application server's name to its base URL.
        areas: Maps each application server's name to the hospital area that it serves.
    """

    site: Site
    dsn: str
    password: str = field(repr=False)
    addresses: Mapping[str, str]
    areas: Mapping[str, str]

    @property
    def account(self) -> tuple[str, str]:
        """The schema's owner, and the password."""
        return self.site.owner, self.password

    def prepare_schema(self, say: Say, *, recreate_outdated: bool) -> None:
        """Do nothing, because the sample hospital's schema and data already exist on the shared storage."""

    def read_schema_load(self) -> SchemaLoad:
        """Return an empty record, because the sample's schema is loaded strictly."""
        return SchemaLoad()

    def check_operations(self, say: Say) -> None:
        """Skip the trial of the business operations, because the sample application has its own tests."""

    def workload_config(self, home_servers: Sequence[str] | None) -> tuple[str, dict[str, Any]]:
        """Return the name of the Python module that simulates the clients, and the settings for that module.

        `home_servers` names the application servers whose clients are simulated. None means all servers.
        """
        chosen = self.addresses if home_servers is None else home_servers
        return _make_workload({name: self.addresses[name] for name in chosen}, self.areas)

    def emergency_workload_config(
        self, server: str, dsn: str, schema: str, password: str
    ) -> tuple[str, dict[str, Any]]:
        """Return the Python module name and the settings for simulating clients of the emergency server."""
        return _make_workload({server: f"http://{dsn.partition(':')[0]}"}, {server: HospitalArea.OUTPATIENT})

    def allowed_row_changes(self, connection: oracledb.Connection) -> PossibleRowChanges:
        """Return the rules that say which rows the simulated clients may update or delete.

        When a database copy is compared with its source, the rules separate normal changes from damage.
        """
        return SampleRowChangeRules(transaction_column="op_key")

    def choose_summed_tables(self, connection: oracledb.Connection) -> dict[str, int]:
        """Return no table, because the sample's checks need the rows."""
        return {}

    def tables_changed_by_activation(self, connection: oracledb.Connection) -> set[str]:
        """Return the names of the tables that may change when a database copy becomes the emergency system."""
        emptied = list_transaction_tables(connection, PACKAGE)
        with connection.cursor() as cursor:  # a schema change may add tables that follow these
            followers = cursor.execute(CASCADING_KEYS).fetchall()
            for table, body in cursor.execute(DELETE_TRIGGERS).fetchall():
                followers += [(table, written) for written in find_references(body).written]
        own_tables = list_own_tables()  # their master data must survive the opening
        for table in emptied:  # the list grows
            emptied.extend({child for parent, child in followers if parent == table}.difference(emptied, own_tables))
        return {*map(str.lower, emptied), *OPENING_TABLES}

    def columns_preserved_by_merge(self, copy: Contents) -> dict[str, set[str]]:
        """Return, for each table, the columns that the merge into the main database must copy unchanged."""
        return {name: set(table.columns) - RECOMPUTED for name, table in copy.items() if "source" in table.columns}

    def read_operation_keys(self) -> set[str]:
        """Read the idempotency keys of all stored operations. Raises oracledb.Error."""
        user, password = self.account
        with oracledb.connect(user=user, password=password, dsn=self.dsn, tcp_connect_timeout=3) as connection:
            cursor = connection.cursor()
            cursor.arraysize = cursor.prefetchrows = 2_000
            return {key for (key,) in cursor.execute("SELECT op_key FROM operations")}

    def renumber_request(self, request: dict[str, Any], earlier: Sequence[RepeatedOperation]) -> dict[str, Any]:
        """Update the ids in a request that a failover lost, so that the request can be sent again.

        `earlier` lists the lost operations that were already repeated, and that got new ids then.
        """
        return request | {
            reference: operation.new_answer[answered]
            for operation in earlier
            for reference, answered in REFERENCES.get(operation.name, {}).items()
            if request.get(reference) == operation.old_answer[answered]
        }

    def send_operation(self, client: httpx.Client, name: str, key: str, body: dict[str, Any]) -> RequestOutcome:
        """Send one business operation, such as a registration, to an application server, without retrying."""
        outcome = post_and_classify(client.post, PATHS[name], key, body)
        # The patient of a lost stay may be in hospital again. Staff then wait for the discharge.
        return replace(outcome, should_retry=True) if "already_admitted" in (outcome.error or "") else outcome

    def snapshot(self, connection: oracledb.Connection) -> Snapshot:
        """Read the current contents of all tables of the sample hospital, for a later comparison."""
        return read_snapshot(connection)

    def compare_snapshots(
        self, before: Snapshot, after: Snapshot, requests: Sequence[Mapping[str, Any]]
    ) -> Mapping[str, TableRows]:
        """Return the rows from before and after a run that the checkers need to verify the data."""
        tables = diff_snapshots_with_related_rows(before, after, requests)
        return {name: TableRows.from_json(table) for name, table in tables.items()}

    def final_rows(self, before: Snapshot, after: Snapshot) -> Mapping[str, Sequence[Row]]:
        """Return the rows written between two snapshots, and all invoices and refunds."""
        return rows_for_final_state_file(after, since=before)


def _make_workload(servers: Mapping[str, str], serves: Mapping[str, str]) -> tuple[str, dict[str, Any]]:
    areas = {name: HospitalArea(serves[name]) for name in servers}
    every_visit = {name: COMMON_OPERATIONS[area] for name, area in areas.items()}
    return "lab.sample.clients", {"servers": servers, "areas": areas, "every_visit": every_visit, "has_lookups": True}


def sample_database(replica: Replica, site: Site, dsn: str, addresses: Mapping[str, str]) -> SampleDatabase:
    """Create the object through which the lab uses the sample hospital's database and simulated clients."""
    areas = {host.name: host.vars["serves"] for host in replica.topology.group("appservers")}
    return SampleDatabase(site, dsn, str(read_secrets(replica.settings.secrets)["his_password"]), addresses, areas)

"""The interface to a hospital's database and clients."""

from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass
from functools import cached_property, partial
from typing import Any, Protocol

import httpx
import oracledb

from lab.core.plugins import Plugin
from lab.core.site_servers import CLIENT_ADDRESS
from lab.core.text import Say
from lab.provision.application_servers import let_application_create_schema, temporarily_stop_application
from lab.provision.database import SiteDatabase
from lab.provision.dump import find_active_container, import_dump
from lab.provision.locustfile import build_locust_config
from lab.provision.logon import build_logon_config
from lab.replica.docker.secrets import read_secrets
from lab.replica.handle import Replica
from lab.results.run_state import TableCounts, TableRows
from lab.schema.scripts.left_out import SchemaLoad
from lab.schema.tables.comparison import Contents, PossibleRowChanges
from lab.schema.tables.table_snapshot import Snapshot
from lab.site.loader import read_site
from lab.site.site import Site
from lab.workload.outcome import RepeatedOperation, RequestOutcome


class HospitalDatabase(Protocol):
    """The interface for installing a hospital's schema, configuring its clients and checking its data."""

    @property
    def site(self) -> Site:
        """The hospital's configuration, including its schema files and client transactions."""

    @property
    def dsn(self) -> str:
        """The database's connect string."""

    @property
    def account(self) -> tuple[str, str]:
        """The user name and password of the database account that owns the hospital's schema."""

    def prepare_schema(self, say: Say, *, recreate_outdated: bool) -> None:
        """Create the hospital's database schema if it is missing.

        If `recreate_outdated` is true and the schema is outdated, drop it with its data and recreate it.

        Raises:
            LabError: The schema cannot be created.
        """

    def read_schema_load(self) -> SchemaLoad:
        """Read how the schema was loaded, and what is left out. Raises StepFailed."""

    def check_operations(self, say: Say) -> None:
        """Test each type of transaction that the simulated clients will run. Raise LabError if one fails."""

    def workload_config(self, home_servers: Sequence[str] | None) -> tuple[str, Mapping[str, Any]]:
        """Return the name of the Python module that simulates the clients, and its configuration.

        `home_servers` names the application servers whose clients are simulated. None means all servers.
        """

    def emergency_workload_config(
        self, server: str, dsn: str, schema: str, password: str
    ) -> tuple[str, Mapping[str, Any]]:
        """Return the module name and configuration for simulated clients that use the emergency server."""

    def allowed_row_changes(self, connection: oracledb.Connection) -> PossibleRowChanges:
        """Return the columns that clients may update and the tables from which they may delete rows."""

    def choose_summed_tables(self, connection: oracledb.Connection) -> dict[str, int]:
        """Return the tables that are compared by checksums and not by rows, each with its number of checksums."""

    def tables_changed_by_activation(self, connection: oracledb.Connection) -> set[str]:
        """Return the tables that may change when the emergency database is activated for clients."""

    def columns_preserved_by_merge(self, copy: Contents) -> dict[str, set[str]]:
        """Return, for each table, the columns that must keep their values when emergency data are merged back."""

    def read_operation_keys(self) -> set[str]:
        """Read the idempotency keys of all stored operations. Raises LabError or oracledb.Error."""

    def renumber_request(self, request: dict[str, Any], earlier: Sequence[RepeatedOperation]) -> dict[str, Any]:
        """Update the ids in a request that a failover lost, so that it can be sent to the new primary.

        `earlier` lists the lost operations that were already entered again. They got new ids, such as invoice
        numbers, to which this request may refer. Return the updated request.
        """

    def send_operation(self, client: httpx.Client, name: str, key: str, body: dict[str, Any]) -> RequestOutcome:
        """Send one business transaction as a staff member would, without retries, and return its outcome.

        `client` is connected to an application server. `key` is the idempotency key.
        """

    def snapshot(self, connection: oracledb.Connection) -> Snapshot:
        """Read the data that are compared before and after a rehearsal. Raises oracledb.Error."""

    def compare_snapshots(
        self, before: Snapshot, after: Snapshot, requests: Sequence[Mapping[str, Any]]
    ) -> Mapping[str, TableRows | TableCounts]:
        """Return how each table changed between two snapshots, to be saved under `tables` in state.json.

        `requests` are the client requests that were sent between the snapshots.

        Raises:
            StepFailed: The database cannot be read.
        """

    def final_rows(self, before: Snapshot, after: Snapshot) -> Mapping[str, Sequence[Mapping[str, Any]]]:
        """Return the rows at the end of a rehearsal, by table, for comparison with the log of client requests.

        Args:
            before: The snapshot from the start of the rehearsal. Its rows may be omitted from the result.
            after: A snapshot that was just taken.

        Raises:
            StepFailed: The database cannot be used.
            oracledb.Error: A query failed.
        """


class SiteReplica(Replica):
    """A replica with the site that it is built for. Both properties raise BadInput if the site is invalid."""

    @cached_property
    def database(self) -> HospitalDatabase:
        """The object that installs the hospital's schema, checks its data and configures simulated clients."""
        return make_hospital_database(self)

    @property
    def site(self) -> Site:
        """The hospital's configuration."""
        return self.database.site


def make_hospital_database(
    replica: Replica, dsn: str = "", addresses: Mapping[str, str] | None = None
) -> HospitalDatabase:
    """Create the object that installs the hospital's schema, checks its data and configures its clients.

    By default, it uses the pair's service address as `dsn`, and the main site's application servers as `addresses`.

    Raises:
        BadInput: The hospital's configuration folder is invalid.
    """
    site, dsn = read_site(replica.settings.site), dsn or f"{replica.topology.service_addresses['db_vip']}:1521/XEPDB1"
    servers = replica.topology.group("appservers")
    addresses = addresses or {host.name: f"http://{host.addresses['lan']}" for host in servers}
    return site.load_plugin(DatabasePlugin).database(replica, site, dsn, addresses)


def make_default_hospital_database(
    replica: Replica, site: Site, dsn: str, addresses: Mapping[str, str]
) -> HospitalDatabase:
    """Create the default object that installs and checks the schema from a hospital's configuration.

    `addresses` maps each application server's name to its base URL.
    """
    password, administrator = (
        str(read_secrets(replica.settings.secrets)[name]) for name in ("his_password", "oracle_password")
    )
    load = partial(
        import_dump,
        partial(find_active_container, replica),
        engine=replica.settings.engine,
        source_schema=site.exported or site.owner,
        owner=site.owner,
    )
    stop = partial(temporarily_stop_application, replica, [*addresses])
    logon = build_logon_config(site.connection, replica.topology.addresses_by_name) if site.connection else {}
    homes, topology = addresses, replica.topology
    if topology.client_address and addresses.keys() == {host.name for host in topology.group("appservers")}:
        homes = {CLIENT_ADDRESS: topology.url_of(CLIENT_ADDRESS)}
    locust = partial(build_locust_config, replica, site, homes, len(addresses)) if site.workload else None
    create = None
    if (own := site.application_settings) and own.creates_schema:
        adds_data = bool(site.schema or site.rows)
        create = partial(let_application_create_schema, replica, next(iter(addresses)), own, stop_afterwards=adds_data)
    return SiteDatabase(
        site,
        dsn,
        password,
        administrator,
        homes,
        load,
        stop,
        logon,
        build_locust_config=locust,
        create_tables=create,
    )


@dataclass(frozen=True)
class DatabasePlugin(Plugin):
    """A plug-in with which a hospital supplies its own implementation of `HospitalDatabase`.

    Attributes:
        database: A function that creates the object. It receives the replica, the site, the
            database's DSN and the application servers' URLs.
    """

    module = "database"
    database: Callable[[Replica, Site, str, Mapping[str, str]], HospitalDatabase] = make_default_hospital_database

"""The schema of your hospital in the replica's database, and the lab's ledger beside it.

Each operation's transaction also writes its key into the ledger: this is how lost and doubled operations are found
without knowing anything of the schema.
"""

import re
from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import AbstractContextManager, contextmanager, nullcontext, suppress
from dataclasses import asdict, dataclass, field, replace
from itertools import chain
from typing import Any

import httpx
import oracledb

from lab.core.errors import BadInput, StepFailed
from lab.core.privacy import mask_patient_data
from lab.core.text import NEWLINE, SEMICOLON, Say, _, labelled
from lab.core.wait import wait_until
from lab.provision.binds import (
    MAX_ROWS,
    convert_database_errors,
    format_masked_row,
    list_bind_values,
    make_alias,
    resolve_aliases,
)
from lab.provision.desks import build_workload_options
from lab.provision.effects import PROGRESS, OperationEffects
from lab.provision.locustfile import require_locustfile_works
from lab.provision.reach import (
    count_table_changes,
    find_writable_tables_and_columns,
    list_db_objects_sql_may_change,
    read_allowed_row_changes,
    snapshot_never_updated_columns,
)
from lab.provision.schema_load import (
    LOAD_RULES,
    SCHEMA,
    DumpImporter,
    load_schema,
    read_schema_load,
    store_schema_load,
)
from lab.provision.sequence_room import find_short_sequences, read_room
from lab.replica.images.content import hash_values
from lab.results.history import LOCUST, ClientRequestState
from lab.results.run_state import TableCounts
from lab.schema.scripts.left_out import SchemaLoad, list_accepting_names, list_mentioned
from lab.schema.scripts.sql_text import DML
from lab.schema.tables.comparison import Contents, PossibleRowChanges
from lab.schema.tables.large_tables import choose_summed_tables
from lab.schema.tables.queries import LEDGER
from lab.schema.tables.snapshot import TABLES
from lab.schema.tables.table_snapshot import Snapshot
from lab.services.dbclient.owner import ensure_schema_owner
from lab.site.counters import COUNTERS_SCRIPT
from lab.site.dump_file import is_data_pump_file_name
from lab.site.operation import KEY, ClientOperation, read_sql_statements
from lab.site.site import DATABASE, Site
from lab.workload.locust_users import LocustConfig
from lab.workload.outcome import RepeatedOperation, RequestOutcome

# As lab/services/dbclient/operations.py uses it; the name of the constraint is how a key that is there already is
# noticed.
TABLE = f"""
CREATE TABLE {LEDGER} (
  op_key        VARCHAR2(64 CHAR)  CONSTRAINT {LEDGER}_pk PRIMARY KEY,
  kind          VARCHAR2(30 CHAR)  NOT NULL,
  request_hash  VARCHAR2(64 CHAR),
  answer        VARCHAR2(4000 CHAR),
  instance      VARCHAR2(30 CHAR),
  created_at    TIMESTAMP(6)       DEFAULT SYSTIMESTAMP NOT NULL
)"""
WRITE = f"INSERT INTO {LEDGER} (op_key, kind) VALUES (:1, :2)"
KEY_COLUMNS = """SELECT LOWER(column_name) FROM user_cons_columns
  WHERE constraint_name IN (SELECT constraint_name FROM user_constraints WHERE constraint_type IN ('P', 'R'))"""
NO_SUCH_TABLE = 942


@dataclass(frozen=True)
class SiteDatabase:
    """A manager that installs a site's schema in the replica, checks its data and configures its clients.

    Attributes:
        password: The schema owner's password.
        administrator: The password of the SYSTEM account.
        appservers: The base URL of each application server, by server name.
        load: A function that imports a Data Pump file and returns a summary and what is left out.
        create_tables: A function that lets the application create its own tables, if it does so.
        alone: A context manager that stops the application while the schema is created.
        logon_config: The result of `build_logon_config`, if the site has its own connect string.
        build_locust_config: A function that returns the settings of the locustfile, if the site has one.
    """

    site: Site
    dsn: str
    password: str = field(repr=False)
    administrator: str = field(repr=False)
    appservers: Mapping[str, str] = field(default_factory=dict)
    load: DumpImporter = field(default=lambda _: ([], []))
    create_tables: Callable[[], None] | None = field(default=None, kw_only=True)
    alone: Callable[[], AbstractContextManager[None]] = nullcontext
    logon_config: Mapping[str, Any] = field(default_factory=dict)
    build_locust_config: Callable[[], LocustConfig] | None = None

    @contextmanager
    def connect(self, user: str = "") -> Iterator[oracledb.Connection]:
        """Yield a session as the schema owner, or as the administrator `user`. Database errors raise StepFailed."""
        name, password = (user, self.administrator) if user else self.account
        try:
            with oracledb.connect(
                user=name, password=password, dsn=self.dsn, tcp_connect_timeout=3, expire_time=1
            ) as connection:
                yield connection
        except oracledb.Error as error:
            raise StepFailed(
                _("{} cannot work in the replica's database").format(name.upper()), where=mask_patient_data(str(error))
            ) from None

    @property
    def account(self) -> tuple[str, str]:
        """The user name and password of the database account that owns the hospital's schema."""
        return self.site.owner, self.password

    def prepare_schema(self, say: Say, *, recreate_outdated: bool) -> None:
        """Wait for the database, and create the schema if needed. Raises LabError."""
        say(_("waiting for the database, and creating your hospital's schema"))
        wait_until(self.can_log_on, 120, _("the database to answer"), interval=0.3)
        if summary := self.ensure_schema(recreate_outdated=recreate_outdated):
            say(summary)

    def can_log_on(self) -> bool:
        """Return True if SYSTEM can log on. Raises StepFailed otherwise."""
        with self.connect("system"):
            return True

    def ensure_schema(self, *, recreate_outdated: bool) -> str:
        """Create the hospital's schema if it is missing. Return a message, or "" if it is already up to date.

        If the schema files have changed and `recreate_outdated` is true, drop the schema with its data and recreate it.

        Raises:
            StepFailed: The schema cannot be created.
        """
        wanted = hash_schema(self.site)
        with self.connect("system") as connection:
            missing = ensure_schema_owner(connection, self.site.owner, self.password)
            installed = None if missing else self._read_installed_schema_hash()
            if installed == wanted:
                return ""
            if installed and not recreate_outdated:
                return _("keeping the data of a schema that has changed since; `lab reset` replaces them")
        with self.alone():
            if not missing or self.create_tables:  # the application may have begun before it was stopped
                with self.connect("system") as connection:
                    connection.cursor().execute(f"DROP USER {self.site.owner} CASCADE")
                    ensure_schema_owner(connection, self.site.owner, self.password)
            lines = [_("made the schema of {}").format(self.site.owner), *self._install_schema(wanted)]
        return (NEWLINE if any(line.startswith(("note:", "warning:")) for line in lines) else SEMICOLON).join(lines)

    def _read_installed_schema_hash(self) -> str | None:
        """Read the hash of the schema files that was stored in the database when the schema was installed.

        Return None if the installation did not finish.
        """
        with self.connect() as connection, connection.cursor() as cursor:
            try:
                cursor.execute(f"SELECT op_key FROM {LEDGER} WHERE kind = :1 AND answer IS NULL", [SCHEMA])
            except oracledb.DatabaseError as error:
                if error.args[0].code != NO_SUCH_TABLE:
                    raise
                return None
            row = cursor.fetchone()
            return str(row[0]) if row else None

    def _install_schema(self, version: str) -> Iterator[str]:
        """Load the hospital's SQL scripts and Data Pump files, and yield progress messages.

        Then generate test rows if configured, create the table `lab_operations`, and store `version` in it.
        An application that creates its own tables runs before all this, because some refuse a schema that is not empty.
        """
        with self.connect("system") as connection, connection.cursor() as cursor:
            if self.site.character_set_sql:
                cursor.execute(self.site.character_set_sql)
            granted = set()
            for statement, privilege in self.site.dictionary_grants.items():
                with suppress(oracledb.DatabaseError):  # the load then names it, like any other GRANT
                    cursor.execute(f"GRANT {privilege} TO {self.site.owner}")
                    granted.add(statement)
        if self.create_tables:
            self.create_tables()
        with self.connect() as connection:
            if self.create_tables and not connection.cursor().execute(TABLES).fetchall():
                raise BadInput(
                    _("Your application has started, but has created no table in the replica's database"),
                    todo=_("Check that `environment` in site.yml leads it there, and that `health` needs the database"),
                )
            load, messages = load_schema(connection, self.site, self.load, granted)
            yield from messages
            with connection.cursor() as cursor:
                cursor.execute(TABLE)
                store_schema_load(cursor, load)
                cursor.execute(WRITE, [version, SCHEMA])
            connection.commit()

    def read_schema_load(self) -> SchemaLoad:
        """Read how the schema was loaded, and what is left out. Raises StepFailed."""
        with self.connect() as connection, connection.cursor() as cursor:
            return read_schema_load(cursor)

    def check_operations(self, say: Say) -> None:
        """Test each transaction in the site's operations/ folder, then run the queries in its checks/ folder.

        SQL transactions are rolled back, but the requests of a locustfile take effect.

        Raises:
            BadInput: A transaction failed, a check query returned rows, or either needs something that is left out.
                The message names the file.
        """
        say(_("trying your hospital's operations"))
        left_out = self.read_schema_load().left_out
        if problems := self.site.find_unmet_needs(left_out):
            raise BadInput(problems[0])
        known = {name.upper() for name in chain(*list_accepting_names(left_out))}
        for name in sorted(set(map(str.upper, self.site.accept_missing)) - known):
            say(_("warning: site.yml: `accept_missing` has {}, which is not left out").format(name))
        with self.connect() as connection:
            for obstacle in find_short_sequences(self.site, read_room(connection)):
                say(_("warning: {}").format(labelled(*obstacle)))
        try:
            self._try_operations_and_checks()
        except BadInput as error:
            texts = [sql or "" for file, sql in self.site.list_sql_by_file().items() if file in error.what]
            if suspects := list_mentioned(left_out, "\n".join([*texts, error.what, error.where])):
                todo = _("It may need {}, which is left out").format(suspects[0].describe())
                raise BadInput(error.what, where=error.where, todo=todo) from None
            raise

    def _try_operations_and_checks(self) -> None:
        values, errors = self.read_possible_bind_variable_values(), list[BadInput]()
        for operation in (*self.site.sql_operations, *self.site.lookups):
            try:
                self._require_operation_succeeds(
                    operation, {name: drawn[0] for name, drawn in values[operation.name].items()}
                )
            except BadInput as error:
                errors.append(error)
        if errors:
            first, *more = errors
            others = "".join(f"; {error.what}: {error.where}" for error in more)
            raise BadInput(first.what, where=f"{first.where}{others}", todo=first.todo)
        if script := self.site.counters:  # only the query and DML: other statements cannot be rolled back
            with self.connect() as connection, convert_database_errors(COUNTERS_SCRIPT):
                for statement in (script.numbers, *filter(DML.match, script.statements)):
                    connection.cursor().execute(statement)
                connection.rollback()
        if self.build_locust_config:
            require_locustfile_works(self.build_locust_config(), self._read_keys_of_stored_requests)
        for answer in self.run_sql_checks():
            if answer["rows"]:
                raise BadInput(
                    _("checks/{} returns a row before anything has happened").format(answer["check"]),
                    where=answer["first"],
                    todo=_("Try `lab reset`, which restores the initial data"),
                )

    def _require_operation_succeeds(self, operation: ClientOperation, values: Mapping[str, Any]) -> None:
        with self.connect() as connection:
            _execute_and_roll_back(connection, operation, values)

    def enter_paper_form(self, name: str, key: str, values: Mapping[str, Any]) -> None:
        """Execute and commit an operation that was recorded on paper during an outage.

        `name` is the operation's name, `key` is its idempotency key, and `values` are its bind values.

        Raises:
            StepFailed: The database rejects the SQL.
        """
        operation = next(candidate for candidate in self.site.operations if candidate.name == name)
        with self.connect() as connection, connection.cursor() as cursor:
            _execute_operation(cursor, operation, key, values)
            connection.commit()

    def _read_keys_of_stored_requests(self) -> list[str]:
        with self.connect() as connection:
            return read_keys_of_stored_requests(connection, self.site)

    def read_possible_bind_variable_values(self) -> dict[str, dict[str, list[Any]]]:
        """Return the values that clients may use for bind variables, as {operation: {bind name: values}}.

        Raises:
            BadInput: A query that supplies the values fails or returns no row.
        """
        with self.connect() as connection:
            return {
                operation.name: {name: list_bind_values(connection, operation, name) for name in operation.binds}
                for operation in (*self.site.operations, *self.site.lookups)
            }

    def make_client_config(self) -> dict[str, Any]:
        """Return the database account and the operations for the simulated clients.

        In each operation's entry, the key `at` lists the servers to which the operation is sent.
        `aliases` has the choices for each bind, and `values` the value of each alias.
        """
        values = self.read_possible_bind_variable_values()
        specs = {
            operation.name: {
                "every": operation.every,
                "aliases": {name: [*map(make_alias, choices)] for name, choices in values[operation.name].items()},
                "values": {make_alias(value): value for value in chain(*values[operation.name].values())},
                "at": [DATABASE],
                "statements": operation.statements,
            }
            for operation in (*self.site.sql_operations, *self.site.lookups)
        }
        return {
            "user": self.site.owner,
            "password": self.password,
            "operations": {operation.name: specs[operation.name] for operation in self.site.sql_operations},
            "lookups": {lookup.name: specs[lookup.name] for lookup in self.site.lookups},
            "probed_key": self._read_installed_schema_hash(),
        }

    def workload_config(self, home_servers: Sequence[str] | None) -> tuple[str, dict[str, Any]]:
        """Return the name of the Python module that simulates the clients, and its configuration.

        `home_servers` is ignored: the clients always use all servers.
        """
        config = {**self.make_client_config(), "logon": self.logon_config}
        if self.build_locust_config:
            config["locust"] = asdict(self.build_locust_config())
        return "lab.provision.clients", build_workload_options(self.server_addresses(), config)

    def emergency_workload_config(
        self, server: str, dsn: str, schema: str, password: str
    ) -> tuple[str, dict[str, Any]]:
        """Return the module name and configuration for simulated clients that use the emergency server."""
        config = replace(
            self, dsn=dsn, password=password, site=replace(self.site, owner=schema, operations=self.site.sql_operations)
        ).make_client_config()
        for kind in ("operations", "lookups"):
            config[kind] = {name: {**spec, "at": [server]} for name, spec in config[kind].items()}
        if self.build_locust_config:
            url = f"http://{dsn.partition(':')[0]}"
            config["locust"] = asdict(replace(self.build_locust_config(), servers={server: url}))
        return "lab.provision.clients", build_workload_options({server: dsn}, config)

    def server_addresses(self) -> dict[str, str]:
        """Return the database DSN or application URL of each server that the clients use, by server name."""
        direct = {DATABASE: self.dsn} if self.site.sql_operations else {}
        return {**direct, **(self.appservers if self.site.has_http_operations else {})}

    def allowed_row_changes(self, connection: oracledb.Connection) -> PossibleRowChanges:
        """Return the columns that clients may update and the tables from which they may delete rows."""
        return read_allowed_row_changes(connection, self.site.all_writers)

    def choose_summed_tables(self, connection: oracledb.Connection) -> dict[str, int]:
        """Return the tables that are compared by checksums and not by rows, each with its number of checksums."""
        writable = find_writable_tables_and_columns(connection, self.site.all_writers)
        return choose_summed_tables(connection, writable.tables if writable else None)

    def tables_changed_by_activation(self, connection: oracledb.Connection) -> set[str]:
        """Return the tables that may change when the emergency database is activated for clients."""
        return list_db_objects_sql_may_change(connection, self.site.opening)

    def columns_preserved_by_merge(self, copy: Contents) -> dict[str, set[str]]:
        """Return no table: a site's merge is its script's, and has a comparison of its own."""
        return {}

    def read_operation_keys(self) -> set[str]:
        """Read the idempotency keys of all stored operations. Raises LabError."""
        return {row["op_key"] for row in self._read_stored_operations()}

    def renumber_request(self, request: dict[str, Any], earlier: Sequence[RepeatedOperation]) -> dict[str, Any]:
        """Return the request unchanged, because a site's clients never send a number from an earlier answer."""
        return request

    def send_operation(self, client: httpx.Client, name: str, key: str, body: dict[str, Any]) -> RequestOutcome:
        """Perform an operation in the same way as one from a paper form. `body` has aliases. Raises LabError."""
        self.enter_paper_form(name, key, resolve_aliases(body))
        return RequestOutcome(ClientRequestState.OK, should_retry=False, response={"op_key": key})

    def snapshot(self, connection: oracledb.Connection) -> Snapshot:
        """Read the values of the columns that clients never update, to detect unexpected changes later."""
        writable = find_writable_tables_and_columns(connection, self.site.all_writers)
        effects = OperationEffects(connection, self.site, self.read_possible_bind_variable_values)
        return snapshot_never_updated_columns(connection, writable) | effects.snapshot()

    def compare_snapshots(
        self, before: Snapshot, after: Snapshot, requests: Sequence[Mapping[str, Any]]
    ) -> Mapping[str, TableCounts]:
        """Return, for each table, how many rows were removed and added between the two snapshots."""
        before = {name: table for name, table in before.items() if name != PROGRESS}
        with self.connect() as connection:
            return count_table_changes(
                before, after, find_writable_tables_and_columns(connection, self.site.all_writers)
            )

    def final_rows(self, before: Snapshot, after: Snapshot) -> dict[str, list[Mapping[str, Any]]]:
        """Read the database's state at the end of a rehearsal.

        Returns:
            A dict with three lists. `operations` has the key and name of each committed operation.
            `questions` has the results of the site's SQL checks, and `effects` those of `OperationEffects.compare`.
        """
        rows = {"operations": self._read_stored_operations(), "questions": list(self.run_sql_checks())}
        with self.connect() as connection:
            effects = OperationEffects(connection, self.site, self.read_possible_bind_variable_values)
            return {**rows, "effects": effects.compare(before, after)}

    def _read_stored_operations(self) -> list[Mapping[str, Any]]:
        # Read first: a SQL operation that commits between the two reads must not be taken for a locustfile's request.
        kept_keys = self._read_keys_of_stored_requests()
        with self.connect() as connection, connection.cursor() as cursor:
            cursor.arraysize = cursor.prefetchrows = 2_000
            cursor.execute(f"SELECT op_key, kind FROM {LEDGER} WHERE kind <> :1 ORDER BY op_key", [SCHEMA])
            operations: list[Mapping[str, Any]] = [{"op_key": key, "kind": kind} for key, kind in cursor]
        sql_keys = {row["op_key"] for row in operations}  # SQL operations may write to the column that `kept` reads
        request_keys = (key for key in kept_keys if key not in sql_keys)
        return [*operations, *({"op_key": key, "kind": LOCUST} for key in request_keys)]

    def run_sql_checks(self) -> Iterator[Mapping[str, Any]]:
        """Run the queries in the site's checks/*.sql files, and yield one dict for each query.

        In the dict, `check` is the file name, `rows` is the number of rows fetched, and `first` is the first
        row as text. To protect patient data, that text has only the aliases of its keys.
        """
        with self.connect() as connection:
            for path in self.site.questions:
                for statement in read_sql_statements(path):
                    with convert_database_errors(f"checks/{path.name}"), connection.cursor() as cursor:
                        cursor.execute(statement)
                        rows = cursor.fetchmany(MAX_ROWS)
                        names = [column.name.lower() for column in cursor.description or ()]
                        keys = {name for (name,) in cursor.execute(KEY_COLUMNS)} if rows else ()
                        sent = {key for (key,) in cursor.execute(f"SELECT op_key FROM {LEDGER}")} if rows else ()
                    first = format_masked_row(dict(zip(names, rows[0], strict=True)), keys, sent) if rows else ""
                    yield {"check": path.name, "rows": len(rows), "first": first[:200]}


def hash_schema(site: Site) -> str:
    """Return a hash of all that decides the site's initial schema and data."""
    dumps = [(dump.stat().st_size, dump.stat().st_mtime_ns) for dump in filter(is_data_pump_file_name, site.schema)]
    statements = [statement.sql for statement in site.schema_statements]
    return hash_values(TABLE, LOAD_RULES, site.rows, site.character_set, statements, dumps)


def read_keys_of_stored_requests(connection: oracledb.Connection, site: Site) -> list[str]:
    """Run the SELECT `kept` of site.yml, if any, in the session's schema. Return its first column. Raises BadInput."""
    if not (site.workload and site.workload.kept):
        return []
    with connection.cursor() as cursor, convert_database_errors("site.yml: workload.kept"):
        cursor.arraysize = cursor.prefetchrows = 2_000
        cursor.execute(re.sub(rf'(?i)(\b(?:FROM|JOIN)\s+)"?{re.escape(site.owner)}"?\.', r"\1", site.workload.kept))
        return [str(row[0]).rstrip() for row in cursor if row[0] is not None]


def _execute_operation(
    cursor: oracledb.Cursor, operation: ClientOperation, key: str, values: Mapping[str, Any]
) -> None:
    cursor.execute(WRITE, [key, operation.name])
    for statement, binds in operation.statements:
        cursor.execute(statement, {name: key if name == KEY else values[name] for name in binds})


def _execute_and_roll_back(
    connection: oracledb.Connection, operation: ClientOperation, values: Mapping[str, Any]
) -> None:
    where, key = f"operations/{operation.name}.sql", f"try-{operation.name}"
    with connection.cursor() as cursor:
        with convert_database_errors(where):
            _execute_operation(cursor, operation, key, values)
        connection.rollback()
        cursor.execute(f"DELETE FROM {LEDGER} WHERE op_key = :1", [key])
        committed = cursor.rowcount
        connection.commit()
    if committed:
        raise BadInput(
            _("{} commits by itself").format(where),
            todo=_(
                "Leave that to the lab: it has to write into the same transaction. `lab reset` undoes what has been "
                "committed now"
            ),
        )

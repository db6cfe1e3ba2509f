"""The description of a site: its schema, operations, features and limits."""

from collections.abc import Callable, Mapping, Sequence
from dataclasses import asdict, dataclass, field, replace
from functools import cached_property
from pathlib import Path
from string import ascii_uppercase
from typing import Any, Protocol, final

from lab.core.capabilities import CAPABILITIES, DEFAULT_CHARACTER_SET
from lab.core.errors import BadInput, LabError
from lab.core.plugins import P, Plugin, load_plugin
from lab.core.settings import LabSettings, Variables, merge_ansible_group_variables, validate_settings
from lab.core.site_servers import APPSERVERS, CLIENT_ADDRESS, SiteServers
from lab.core.text import Text, _, labelled
from lab.core.timing import TimingProfile
from lab.core.topology import Topology, read_topology
from lab.plan.catalogue import read_emergency_plan
from lab.plan.limits import Limits
from lab.plan.paper.forms import Forms, PaperForm
from lab.plan.site_limits import (
    SiteLimit,
    list_followed_procedures,
    select_general_limits,
    select_procedure_limits,
    select_slow_failover_limit,
)
from lab.replica.faults.registry import get_fault_by_name
from lab.replica.images.application import read_image_config
from lab.replica.images.payload import write_sql_operations_json_file
from lab.replica.playbook import find_playbook_problem
from lab.results.history import LOCUST
from lab.schema.merge.header import MergeHeader
from lab.schema.scripts.dictionary_grants import find_dictionary_grants
from lab.schema.scripts.export_reader import ExportedStatement
from lab.schema.scripts.left_out import LeftOut, find_unmet_needs
from lab.schema.scripts.references import SchemaReferences
from lab.schema.scripts.sql_text import read_sql_text
from lab.schema.tables.queries import LEDGER
from lab.services.emergency.own import HospitalEmergencySql
from lab.site.ansible_project import AnsibleProject
from lab.site.application import SiteApplicationSettings
from lab.site.connection import SiteConnection
from lab.site.counters import COUNTERS_SCRIPT, CounterScript
from lab.site.dump_file import is_data_pump_file_name
from lab.site.inventory import FOLDER as INVENTORY
from lab.site.inventory import SiteInventory, find_line
from lab.site.operation import ClientOperation
from lab.site.playbook import SitePlaybook
from lab.site.playbook_inventory import PlaybookInventory
from lab.site.values import APPLICATION_ACCOUNT, SPARE_ACCOUNT, SiteWorkloadSettings

# What a rehearsal may need -> how a site gets it.
FEATURES = {
    "application": _("an application with HTTP operations or a locustfile"),
    "appservers": _("two or more application servers"),
    "copy": _("the outpatient emergency server"),  # every site has it
    "paper": _("an operation with `paper`"),
    "departments": _("the sample hospital's departments"),
    "standby": _("`standby: true` in site.yml"),
}
FORMS_AN_HOUR = 20
STARTS_APPLICATION = ("planned_stop_s", "opening_s")
DATABASE = "database"  # the one server that your clients know: whichever has the service address


class ApplicationReleaseFiles(Protocol):
    """An interface for listing and deploying the files of one version of the hospital's application."""

    def list_release_files(self, site: Site, release: Path | None) -> dict[str, Path]:
        """Map the relative name of each file in a release to its path. None means the current release."""

    def deployment_variables(self, site: Site, release: Path) -> dict[str, Any]:
        """Return the Ansible variables that install the release folder on the application servers.

        Raises BadInput if the release cannot be deployed.
        """


@dataclass(frozen=True)
class FolderReleaseLayout:
    """A release layout in which each application release is a plain folder of files."""

    def list_release_files(self, site: Site, release: Path | None) -> dict[str, Path]:
        """Map the relative name of each file in the release folder (default: `application/`) to its path."""
        folder = release or site.folder / "application"
        return {str(path.relative_to(folder)): path for path in folder.rglob("*") if path.is_file()}

    def deployment_variables(self, site: Site, release: Path) -> dict[str, Any]:
        """Pack the release folder into a tarball, and return the Ansible variables that deploy it.

        Raises:
            BadInput: The site has no application.
        """
        if not site.application_settings:
            raise BadInput(_("Your hospital has no application of its own"), todo=_("Put it into application/"))
        application = site.application_settings.build_ansible_variable(release)
        return {"app_server_own": application, "app_server_database_user": site.owner}


@final
@dataclass(frozen=True)
class Site:
    """The configuration of one hospital, loaded from its site folder.

    Attributes:
        name: The lab's name.
        owner: The database account that owns the schema.
        title: The hospital's name in reports.
        addresses: The last octet of each server's LAN address.
        cluster: The cluster time-outs, with the names that the Ansible role db_cluster uses.
        timing: The timing profile of the rehearsals that name none.
        limits: The limits that a rehearsal must meet, such as the RTO. The keys are fields of `Limits`.
        procedure_limits: The limits of single procedures and clauses, by their id.
        standby: Whether the second site, with the standby database, always runs.
        exported: The schema name inside the files of `schema`, if it differs from `owner`.
        accept_missing: The names of left-out triggers, constraints and programs that the workload may do without.
        accept_unchecked: The checkers with which a run may pass although they could not check.
        accept_untried: The names of what `lab verify --against` could not try, and the site accepts.
        rows: The number of rows to generate in each empty table.
        schema: The SQL scripts and Data Pump files that create the schema, in order.
        schema_statements: The statements of these SQL scripts, with `owner` in place of `exported`.
        lookups: The SQL operations that only read. They are not among `operations`.
        counters: The script that sets the counters in its tables after a failover.
        questions: The files of consistency checks, which are queries that must return no row.
        tests: The testinfra files that check the servers.
        opening: The SQL statements that prepare the emergency database for use.
        merge: The SQL statements that bring the emergency database's work into the main database.
        merge_header: What their script declares.
        application: The `application` section of site.yml; empty if the site has no application.
        workload: The settings of the locustfile, if the site has one. It counts as one of the `operations`.
        connection: The connect string of the site's clients, if site.yml has one.
        package: The Python package with the site's plug-ins; empty if it has none.
        playbook: The playbook that configures its servers, if it has one.
        client_address: The one address that its clients use in production, as site.yml has it; or nothing.
        unread_values: The files of its inventory that the replica goes without.
    """

    folder: Path
    name: str
    owner: str
    title: str = ""
    engine: str = "standin"
    character_set: str = DEFAULT_CHARACTER_SET
    subnet: str = ""
    addresses: Mapping[str, int] = field(default_factory=dict)
    cluster: Mapping[str, int] = field(default_factory=dict)
    timing: TimingProfile = TimingProfile.DEFAULT
    limits: Mapping[str, float] = field(default_factory=dict)
    procedure_limits: Mapping[str, Mapping[str, float]] = field(default_factory=dict)
    standby: bool = False
    exported: str = ""
    accept_missing: Sequence[str] = ()
    accept_unchecked: Sequence[str] = ()
    accept_untried: Sequence[str] = ()
    rows: int = 0
    schema: tuple[Path, ...] = ()
    schema_statements: tuple[ExportedStatement, ...] = field(default=(), repr=False)
    operations: tuple[ClientOperation, ...] = ()
    lookups: tuple[ClientOperation, ...] = ()
    counters: CounterScript | None = None
    questions: tuple[Path, ...] = ()
    tests: tuple[Path, ...] = ()
    opening: tuple[str, ...] = ()
    merge: tuple[str, ...] = ()
    merge_header: MergeHeader = field(default_factory=MergeHeader)
    application: Mapping[str, Any] = field(default_factory=dict)
    workload: SiteWorkloadSettings | None = None
    connection: SiteConnection | None = None
    package: str = ""
    playbook: SitePlaybook | None = None
    client_address: str = ""
    unread_values: Sequence[str] = ()

    @cached_property
    def _inventory(self) -> tuple[SiteServers, list[str]]:
        """The servers of inventory/, and its mistakes. Ansible reads it, so this waits until it is needed."""
        inventory = SiteInventory(self.folder, [self.folder / name for name in self.unread_values])
        known = self.connection.replica_names if self.connection else {}
        return inventory.read_servers(self.client_address, known), inventory.problems

    @property
    def servers(self) -> SiteServers:
        """The servers and addresses of inventory/; none without that folder. Raises BadInput."""
        servers, problems = self._inventory
        if problems:
            raise BadInput(
                problems[0], where=str(self.folder), todo=_("`lab site check` names everything that is wrong")
            )
        return servers

    @cached_property
    def topology(self) -> Topology:
        """The servers of the site's replica, in the default subnet. Raises BadInput."""
        return read_topology(LabSettings(site=str(self.folder), servers=self.servers, standby=self.standby))

    @property
    def client_homes(self) -> tuple[str, ...]:
        """The application servers that have clients of their own, or CLIENT_ADDRESS for all. Raises BadInput."""
        return (
            (CLIENT_ADDRESS,) if self.client_address else tuple(host.name for host in self.topology.group(APPSERVERS))
        )

    @property
    def sends_sql_through_client_address(self) -> bool:
        """Whether its SQL operations must pass the client address, because no other requests would measure that."""
        return bool(self.client_address) and not self.has_http_operations

    def find_server_problems(self) -> list[str]:
        """Return a message for each mistake in inventory/, in the images that it names, and in the playbook."""
        if problems := self._inventory[1]:
            return problems
        problems = []
        for image in sorted({host["image"] for host in self.servers.get("hosts", {}).values()} - {""}):
            try:
                read_image_config(image)
            except LabError as error:
                files = filter(Path.is_file, sorted((self.folder / INVENTORY).rglob("*")))
                problems.append(labelled(find_line(self.folder, files, image) or INVENTORY, error.format_one_line()))
        try:
            return problems + (self.playbook.review(self.topology).problems if self.playbook else [])
        except LabError as error:
            return [*problems, error.format_one_line()]

    def load_plugin(self, plugin_class: type[P]) -> P:
        """Return the site's hooks of this class."""
        return load_plugin(plugin_class, self.package)

    @property
    def _hooks(self) -> SitePlugin:
        return self.load_plugin(SitePlugin)

    @property
    def application_settings(self) -> SiteApplicationSettings | None:
        """The `application` section with its defaults, or None if the site has no application."""
        return SiteApplicationSettings(**self.application) if self.application else None

    @property
    def features(self) -> set[str]:
        """The names of the site's features, which decide which rehearsals can run. See FEATURES."""
        support = {
            "application": self.has_http_operations,
            "appservers": len(self.topology.group(APPSERVERS)) > 1,
            "copy": True,
            "paper": self.paper_forms_by_role,
            "standby": self.standby,
        }
        return {name for name, supported in support.items() if supported} | set(self._hooks.features)

    def has_script(self, name: str) -> bool:
        """Return whether the site has its own `opening` of the emergency server, or its own `merge`."""
        return bool({"opening": self.opening, "merge": self.merge}[name]) or name in self._hooks.scripts

    @property
    def dictionary_grants(self) -> dict[ExportedStatement, str]:
        """The statements of schema/ that let the owner read views of the dictionary, each with its privilege."""
        return find_dictionary_grants(self.schema_statements, (self.owner, self.exported))

    @property
    def character_set_sql(self) -> str:
        """The statement that gives a database the site's character set, or "" if the engine has only AL32UTF8."""
        is_possible = CAPABILITIES[self.engine].changes_character_set
        return f"ALTER DATABASE CHARACTER SET INTERNAL_USE {self.character_set}" if is_possible else ""

    @property
    def operation_names(self) -> tuple[str, ...]:
        """The names of the operations that the site's clients run, without the requests of a locustfile."""
        return tuple(operation.name for operation in self.operations if operation.name != LOCUST)

    @property
    def all_writers(self) -> tuple[ClientOperation, ...]:
        """The operations, and one with unknown statements for an application that manages its own tables."""
        application = [ClientOperation(LOCUST, 0, {})] if self.application.get("creates_schema") else []
        return (*self.operations, *application)

    @property
    def testinfra_folder(self) -> Path | None:
        """The folder with the site's testinfra tests, or None if the site has no such tests."""
        return self.folder / "checks" if self.tests else None

    @property
    def has_http_operations(self) -> bool:
        """Whether any of the site's operations is an HTTP request to the application servers."""
        return any(operation.is_http for operation in self.operations)

    @property
    def sql_operations(self) -> tuple[ClientOperation, ...]:
        """The operations that send SQL directly to the database."""
        return tuple(operation for operation in self.operations if operation.statements)

    @property
    def operations_on_paper(self) -> dict[str, ClientOperation]:
        """The operations that have a paper form, by its letter: A, B, C, etc."""
        return dict(zip(ascii_uppercase, (operation for operation in self.operations if operation.paper), strict=False))

    @property
    def paper_forms_by_role(self) -> Forms:
        """The paper forms that each staff role fills in during an outage."""
        forms: dict[str, list[PaperForm]] = {}
        for letter, operation in self.operations_on_paper.items():
            fields = tuple(Text(bind, bind) for bind in operation.binds)
            title = operation.title or operation.name
            forms.setdefault(operation.paper, []).append(PaperForm(letter, Text(title, title), fields, FORMS_AN_HOUR))
        return {**self._hooks.printed_forms, **forms}

    def list_sql_by_file(self) -> dict[str, str | None]:
        """Return the SQL that runs against the schema, by file. It is None for an application's, which is unknown."""
        texts: dict[str, str | None] = {}
        for operation in (*self.sql_operations, *self.lookups):
            queries = [source for source in operation.binds.values() if isinstance(source, str)]
            statements = [sql for sql, _binds in operation.statements]
            texts[f"operations/{operation.name}.sql"] = "\n;".join([*queries, *statements])
        for path in self.questions:
            texts[f"checks/{path.name}"] = read_sql_text(path)
        if self.opening or self.merge:
            texts["emergency/"] = "\n;".join([*self.opening, *self.merge])
        if self.counters:
            texts[COUNTERS_SCRIPT] = "\n;".join([self.counters.numbers, *self.counters.statements])
        if self.workload:
            texts["site.yml: workload.kept"] = self.workload.kept
            texts["application/"] = None
        return texts

    def find_unmet_needs(self, left_out: Sequence[LeftOut], users: Mapping[str, str | None] | None = None) -> list[str]:
        """Return a message for each file that needs something left out. `users` replaces `list_sql_by_file`."""
        if not left_out:
            return []
        missing = {(item.kind, item.name) for item in left_out}
        schema = SchemaReferences(
            (statement for statement in self.schema_statements if statement.subject not in missing),
            is_complete=not any(map(is_data_pump_file_name, self.schema)),
        )
        users = self.list_sql_by_file() if users is None else users
        return list(find_unmet_needs(left_out, schema, users, self.accept_missing))

    def validate_playbooks(self) -> None:
        """Raise BadInput if one of the site's playbooks has a syntax error or could act outside the replica."""
        for problem in self.find_server_problems():
            raise BadInput(problem, where=str(self.folder), todo=_("`lab site check` names everything that is wrong"))
        for playbook in sorted(self.folder.glob("plan/playbooks/[0-9]*.[yY][mM][lL]")):
            topology, project = (
                self.topology.with_second_site,
                AnsibleProject(self.folder, self.folder, playbook.parent),
            )
            with PlaybookInventory(topology, [*topology.hosts.values()]).write() as inventory:
                objection = find_playbook_problem(playbook, inventory, environment=project.environment)
            if objection:
                raise BadInput(objection, where=str(playbook))

    def supports_fault(self, fault: str, *, in_drill: bool = False) -> bool:
        """Return whether the named fault can be injected into this hospital's replica.

        Some faults need clients of the lab's own application, or two programs on each application server.
        In a drill, the desks of a site without an application depend on the lab's, through its health.
        Raises BadInput if the fault name is unknown.
        """
        if "ce01" in fault.split("-") and (own := self.application_settings) and "01" not in own.program_numbers:
            return False
        definition = get_fault_by_name(fault, self.folder)
        if not definition.sample_only:
            return True
        if self.application:
            return False
        misses_account = "dbserver" in definition.fits and self.owner == APPLICATION_ACCOUNT
        return self.has_http_operations or (in_drill and not definition.needs_work and not misses_account)

    def choose_limits(self, planned: Limits, procedure: str, clauses: Sequence[str] = ()) -> dict[str, SiteLimit]:
        """Return the values of site.yml that replace the plan's limits `planned` in a rehearsal, by name.

        A rehearsal that goes on with the steps of another procedure must meet that one's `procedure_limits` too.
        """
        chosen = {limit.name: limit for limit in select_general_limits(self.limits, planned, procedure, clauses)}
        if not self.procedure_limits:
            return chosen
        plan = read_emergency_plan(site_plan=self.folder / "plan")
        chosen |= select_procedure_limits(self.procedure_limits, plan, procedure, clauses)
        for other in list_followed_procedures(plan, clauses):
            for name, limit in select_procedure_limits(self.procedure_limits, plan, other, clauses).items():
                if limit.seconds <= (chosen[name].seconds if name in chosen else self._add_start_time(planned, name)):
                    chosen[name] = limit
        return chosen

    def limits_with_site_overrides(
        self, plan: Limits, procedure: str = "", clauses: Sequence[str] = (), trigger: str = ""
    ) -> Limits:
        """Return the limits that a rehearsal of this procedure, these clauses and this fault must meet at this site.

        `plan` has the plan's limits for them. See `choose_limits` for the values that replace them.
        """
        chosen = self.choose_limits(plan, procedure, clauses)
        overrides = {name: self._add_start_time(plan, name) for name in STARTS_APPLICATION}
        overrides |= select_slow_failover_limit(plan, procedure, trigger)
        overrides |= {name: limit.seconds for name, limit in chosen.items()}
        if "rto_s" in chosen and plan.rac_rto_s <= min(plan.rto_s, Limits.rto_s):  # no more time under `rac`
            overrides.setdefault("rac_rto_s", min(plan.rac_rto_s, overrides["rto_s"]))
        servers = [DATABASE] if self.sql_operations and not self.sends_sql_through_client_address else []
        if self.has_http_operations or self.client_address:
            servers += self.client_homes if self.servers else plan.servers
        return plan.with_overrides({**overrides, "operations": self.operation_names, "servers": servers})

    def _add_start_time(self, plan: Limits, name: str) -> float:
        """Return a limit of the plan. The default for a step that starts the application grows by `start_timeout_s`."""
        seconds: float = getattr(plan, name)
        if name in STARTS_APPLICATION and seconds == getattr(Limits, name) and self.application_settings:
            return seconds + self.application_settings.start_timeout_s
        return seconds

    def list_release_files(self, release: Path | None = None) -> dict[str, Path]:
        """List the files of an application release (default: the current one) by relative name."""
        return self._hooks.releases.list_release_files(self, release)

    def ansible_variables_for_release(self, release: Path) -> dict[str, Any]:
        """Return the Ansible variables that install the application version in the folder `release`.

        Raises BadInput if the site has no application.
        """
        return self._hooks.releases.deployment_variables(self, release)

    def apply_to_settings(self, stored: LabSettings) -> LabSettings:
        """Return a lab's stored settings, updated with the site's engine, addresses and Ansible variables.

        Raises:
            BadInput: The resulting settings are invalid.
        """
        return self._hooks.configure(self, stored)

    def _apply_site_file(self, stored: LabSettings) -> LabSettings:
        """Return the settings with the values of site.yml. Its subnet is only for the lab that has its name."""
        schemas = dict.fromkeys(("logical_backup_schema", "dump_source_schema"), self.owner)
        application = self._build_application_variables()
        variables: Variables = {
            "dbservers": {**schemas, "db_cluster_timing_overrides": dict(self.cluster)},
            **dict.fromkeys(("appservers", "spares") if application else (), application),
            "emergency": application | self._build_emergency_variables(),
        }
        if self.owner == APPLICATION_ACCOUNT:
            moved = dict.fromkeys(("appservers", "spares"), {"app_server_database_user": SPARE_ACCOUNT})
            variables = merge_ansible_group_variables(
                moved | {"dbservers": {"his_schema_owner": SPARE_ACCOUNT}}, variables
            )
        connect = self.connection.build_ansible_variables() if self.connection else {}
        return validate_settings(
            replace(
                stored,
                servers=self.servers,
                subnet=(self.subnet if stored.name == self.name else "") or stored.subnet,
                engine=self.engine,
                variables=merge_ansible_group_variables(variables, connect),
                site=str(self.folder),
                addresses=self.addresses,
                standby=self.standby or stored.standby,
                keep_standby=self.standby or stored.keep_standby,
            )
        )

    @property
    def workload_hosts(self) -> list[str]:
        """The production hosts whose requests go to the replica: those of `workload`, and the client address."""
        hosts = self.workload.hosts if self.workload else []
        return [*hosts, *filter(None, [self.servers.get("client_address")] if self.workload else [])]

    def _build_application_variables(self) -> dict[str, Any]:
        if not (application := self.application_settings):
            return {}
        variables = self.ansible_variables_for_release(self.folder / "application")
        if self.workload_hosts:
            groups = map(self.topology.group, ("appservers", "spares", "emergency"))
            variables["app_server_names"] = [*(host.name for hosts in groups for host in hosts), *self.workload_hosts]
        return variables | application.build_server_variables()

    def _build_emergency_variables(self) -> dict[str, Any]:
        statements = {operation.name: operation.statements for operation in self.sql_operations}
        privileges = [*self.dictionary_grants.values()]
        sql = HospitalEmergencySql(LEDGER, statements, self.opening, self.character_set_sql, self.merge, privileges)
        file = write_sql_operations_json_file(asdict(sql))
        return {
            "emergency_server_owner": self.owner,
            "emergency_server_own": str(file),
            "emergency_server_package": self.package,
        }


@dataclass(frozen=True)
class SitePlugin(Plugin):
    """What a site has as Python code, in place of files in its folder.

    Attributes:
        title: The hospital's name, if it must be in both languages.
        has_schema: Whether the roles create its tables, so that it needs no `schema/`.
        operations: Its operations besides those in `operations/`.
        scripts: What it needs no script in `emergency/` for; see `Site.has_script`.
        features: Its features besides those that follow from its files; see FEATURES.
        printed_forms: Its paper forms besides those of its operations.
        releases: The object that lists and deploys the files of an application release.
        configure: The function behind `Site.apply_to_settings`.
    """

    module = "site"
    title: str = ""
    has_schema: bool = False
    operations: tuple[ClientOperation, ...] = ()
    scripts: tuple[str, ...] = ()
    features: tuple[str, ...] = ()
    printed_forms: Forms = field(default_factory=dict)
    releases: ApplicationReleaseFiles = FolderReleaseLayout()
    configure: Callable[[Site, LabSettings], LabSettings] = Site._apply_site_file

"""The API for rehearsal tests: the hospital and its servers. See docs/how-to/extending.md for examples."""

from collections.abc import Callable, Iterator, Mapping
from contextlib import AbstractContextManager, contextmanager
from dataclasses import dataclass, field
from functools import cached_property, partial

import oracledb
from testinfra.host import Host
from testinfra.modules.mountpoint import MountPoint

from lab.core.capabilities import CAPABILITIES, EngineCapabilities
from lab.core.errors import BadInput
from lab.core.plugins import Plugin
from lab.core.problems import Problem, format_problem_lines, parse_problem_pattern
from lab.core.text import SEMICOLON, _
from lab.core.timing import TimingProfile
from lab.core.wait import deliberate_sleep, wait_until
from lab.health.runner import run_replica_health_checks
from lab.provision.connections import connect_as_schema_owner, connect_as_system, dsn_on_management_network
from lab.provision.hospital import SiteReplica
from lab.rehearsal.readings.cluster import record_cluster_events
from lab.rehearsal.run.context import RunContext
from lab.rehearsal.run.health import wait_for_database
from lab.rehearsal.run.people import make_reply
from lab.rehearsal.run.runbook import Steps
from lab.rehearsal.run.targets import Target, resolve_target
from lab.rehearsal.systems.disk_array import DiskArray
from lab.rehearsal.systems.emergency.day import EmergencyServerPeriod
from lab.rehearsal.systems.emergency.server import EmergencyServer, get_emergency_server
from lab.rehearsal.systems.offline import OfflineWorkSimulation, PaperFormsSimulation
from lab.rehearsal.systems.standby.counters import get_counters
from lab.rehearsal.systems.standby.site import StandbySite
from lab.replica.docker.backend import LabBackend
from lab.replica.docker.standby import find_primary_site
from lab.replica.docker.status import can_appserver_commit_transaction, find_server_with_client_address, http_get
from lab.replica.faults import registry
from lab.replica.faults.registry import get_fault_by_name
from lab.results.details import ReplyCode
from lab.services.standby.state import DR

START_SECONDS = 90.0
ACTIVE_NODE_TIMEOUT_S = 30 + TimingProfile.RAC.misscount_s  # enough under any timing profile


@dataclass(frozen=True)
class StaffSimulationPlugin(Plugin):
    """A plugin that selects the classes that simulate a hospital's staff during a long outage.

    Attributes:
        emergency_day: The class that simulates work on the emergency server (plan section 3.2.1).
        offline_day: The class that simulates work without any server (plan section 3.3.1).
        set_invoice_numbers: The function that simulates the cashiers after a failover to the standby.
        scripted_days: The scripts of `Hospital.scripted_day`, by name.
    """

    module = "rehearsal"
    emergency_day: type[EmergencyServerPeriod] = EmergencyServerPeriod
    offline_day: type[OfflineWorkSimulation] = PaperFormsSimulation
    set_invoice_numbers: Callable[[RunContext], str] = lambda context: get_counters(context).run_script()
    scripted_days: Mapping[str, Callable[[RunContext], AbstractContextManager[Steps]]] = field(default_factory=dict)


class RunbookSkipped(Exception):
    """An exception that ends a test just before its runbook, if the scenario sets `skip_runbook`."""


class Server(Host):  # type: ignore[misc]
    """A testinfra host on which faults can be injected and healed. `name` is its inventory name."""

    def __init__(self, hospital: Hospital, name: str, role: str = "") -> None:
        super().__init__(LabBackend(hospital.replica.topology.host(name).container))
        self.backend.set_host(self)
        self.name, self._hospital, self._role = name, hospital, role or name

    def __repr__(self) -> str:
        return f"<{self.name}>"

    def __eq__(self, other: object) -> bool:
        return isinstance(other, Server) and other.name == self.name

    def __hash__(self) -> int:
        return hash(self.name)

    @property
    def is_on(self) -> bool:
        """Whether the server is powered on; true for a frozen server too."""
        return self._hospital.replica.container(self.name).status in ("running", "paused")

    @property
    def vip(self) -> str:
        """The virtual IP address that belongs to this database node, wherever it is now."""
        return self._hospital.replica.topology.node_vips[self.name]

    def http_get(self, path: str) -> tuple[int, bytes]:
        """Send a GET over the LAN, as a client does. Return the status (0 without a response) and the body."""
        return http_get(self._hospital.replica.topology, self.name, path)

    def start_services(self, *units: str) -> None:
        """Start systemd units, which may take up to a minute. Raises LabError."""
        self._hospital.replica.exec(self.name, ["systemctl", "start", *units], timeout=60)

    def mount_point(self, path: str) -> MountPoint:
        """Return testinfra's `MountPoint` object for a path on this server.

        Symbolic links in the path are resolved first, because /opt/oracle is a link in Oracle's images.
        """
        return MountPoint.get_module(self)(self.check_output("realpath -m %s", path))

    def inject(self, fault: str, *, kind: str = "fault") -> None:
        """Inject the named fault into this server.

        Args:
            fault: A name that `lab faults` lists.
            kind: The kind of timeline entry: "fault" if the RTO applies, "loss" for an additional failure
                during an outage, or "change".

        Raises:
            LabError: The fault has no effect.
        """
        self._hospital.context.faults.inject(fault, self._role, [self.name], kind=kind)

    def heal(self) -> None:
        """Heal the server's faults, power it on, and wait until it has booted."""
        self._hospital.context.faults.heal(host=self.name)
        self._hospital.replica.container(self.name).start()
        self.wait_for_boot()

    def wait_for_boot(self) -> None:
        """Wait until the server has booted and, on the primary site's application server, a commit succeeds."""
        replica = self._hospital.replica
        registry.wait_for_boot(replica, self.name)
        host = replica.topology.host(self.name)
        if host.server_class == "appserver" and host.is_in_second_site == (find_primary_site(replica.topology) == DR):
            can_commit = partial(can_appserver_commit_transaction, replica.topology, self.name)
            timeout_s = max(START_SECONDS, host.vars.get("his_service_timeout", 0))
            wait_until(can_commit, timeout_s, _("{} to commit").format(self.name))


class Hospital:
    """The object through which a test controls the replica while simulated clients use it.

    Any method that waits may raise TimedOut, which aborts the rehearsal.
    """

    def __init__(self, replica: SiteReplica) -> None:
        self.replica = replica

    def __repr__(self) -> str:
        return f"<lab {self.replica.settings.name}>"

    @cached_property
    def context(self) -> RunContext:
        """The `RunContext` object, which holds the state of the running rehearsal.

        The test runner sets this property. Reading it before the rehearsal begins raises BadInput.
        """
        raise BadInput(
            _("The rehearsal has not begun"),
            todo=_("Inject faults and run runbooks in the test's body, not in a fixture"),
        )

    # ---- servers

    @property
    def active(self) -> Server:
        """The database server that currently holds the cluster's virtual IP address and serves the clients."""
        return self.server(Target.ACTIVE)

    @property
    def passive(self) -> Server:
        """The passive database node, which does not currently hold the cluster's virtual IP address."""
        return self.server(Target.PASSIVE)

    def find_active(self) -> Server | None:
        """Return the active database node, or None if there is none now. Unlike `active`, do not wait for one."""
        name = self.replica.find_active_node()
        return Server(self, name, Target.ACTIVE) if name else None

    def server(self, target: str) -> Server:
        """Return one server, selected by its host name or by a role such as `active`.

        Raises BadInput if `target` is unknown or selects several servers.
        """
        first, *others = self.servers(target)
        if others:
            raise BadInput(
                _("{} is more than one server").format(target), todo=_("Use hospital.servers or hospital.inject")
            )
        return first

    def servers(self, target: str) -> list[Server]:
        """Return the servers selected by a host name, or by a role or group such as `active` or `appservers`.

        `lab faults inject --help` lists the roles and groups. Raises BadInput if `target` is unknown.
        """
        active: str | None = ""
        if target in (Target.ACTIVE, Target.PASSIVE):
            what = _("one node to have the service address")
            active = wait_until(self.replica.find_active_node, ACTIVE_NODE_TIMEOUT_S, what)
        elif target == Target.CLIENT_ADDRESS and self.replica.topology.client_address:
            find = partial(find_server_with_client_address, self.replica.client, self.replica.topology)
            active = wait_until(find, ACTIVE_NODE_TIMEOUT_S, _("a server to have the client address"))
        return [Server(self, name, target) for name in resolve_target(self.replica.topology, target, active or "")]

    @cached_property
    def array(self) -> DiskArray:
        """The object through which a test controls the shared disk array.

        If a test makes a part of the array fail, the mirrored disks are rebuilt and compared after the test.
        """
        return DiskArray(self.context)

    @cached_property
    def standby(self) -> StandbySite:
        """The object through which a test switches over or fails over to the standby database.

        The test must have `@rehearses(needs="standby")`.
        """
        return StandbySite(self.context, self._staff.set_invoice_numbers)

    @property
    def has_standby(self) -> bool:
        """Whether the replica has a standby database."""
        return bool(self.replica.settings.standby)

    @property
    def emergency_server(self) -> EmergencyServer:
        """The object through which a test makes and checks the nightly copies."""
        return get_emergency_server(self.context)

    @property
    def engine(self) -> EngineCapabilities:
        """What the replica's database engine can do."""
        return CAPABILITIES[self.replica.settings.engine]

    def connect(self, on: Server | None = None, *, as_system: bool = False) -> oracledb.Connection:
        """Connect to the main database, or to that `on` a server, as the schema's owner or as SYSTEM.

        Raises oracledb.Error.
        """
        dsn = "" if on is None else dsn_on_management_network(self.replica, self.replica.topology.host(on.name))
        return (connect_as_system if as_system else connect_as_schema_owner)(self.replica, dsn)

    def can_have(self, fault: str) -> bool:
        """Return whether the named fault can be injected into this hospital's replica.

        Some faults need the programs or tables of the sample hospital.
        """
        return self.replica.site.supports_fault(fault)

    # ---- faults

    def inject(self, fault: str, target: str, *, kind: str = "fault") -> None:
        """Inject the named fault at the same moment into every server that `target` selects.

        `target` is a host name, or a role or group such as `active` or `appservers`. See `Server.inject` for `kind`.
        """
        self.context.faults.inject(fault, target, kind=kind)

    def heal(self, *faults: str, power_on: bool = False) -> None:
        """Remove the named faults, or all, without waiting for recovery. Servers stay off unless `power_on` is set."""
        self.context.faults.heal(*faults, power_on=power_on)

    def symptom_of(self, fault: str) -> str:
        """Return the problem that `lab status` reports for the named fault, as a pattern for `wait_for_status`."""
        return get_fault_by_name(fault, self.replica.settings.site).symptom

    def add_cleanup(self, undo: Callable[[], object]) -> None:
        """Call `undo` when the faults are healed, before the final checks, even if the test fails."""
        self.context.test_cleanups.append(undo)

    @contextmanager
    def disturbance(self, name: str) -> Iterator[None]:
        """Record the code in the `with` block as a fault on the timeline.

        The outage is measured from the start of the block. The test must undo what the block changed.
        """
        with self.context.faults.disturbance(name):
            yield

    # ---- the record

    def now(self) -> float:
        """Return the seconds since the rehearsal began. All recorded times use this clock."""
        return self.context.record.now()

    def time_of(self, kind: str) -> float:
        """Return when the last timeline entry of a kind, such as "fault" or "fenced", began. Raises KeyError."""
        return {entry.kind: entry.time for entry in self.context.record.folder.timeline}[kind]

    def serving_since(self, time: float) -> set[str]:
        """Return the names of the servers that have acknowledged a client's operation since `time`."""
        return {server for server, _operation in self.context.clients.process.count_acknowledged(time)}

    def say(self, message: str) -> None:
        """Print a line in the rehearsal's progress."""
        self.context.record.say(message)

    # ---- automatic reactions

    @property
    def misscount_s(self) -> int:
        """The seconds for which the timing profile makes the cluster wait for a silent node; 0 under `default`."""
        return self.context.scenario.timing.misscount_s

    def wait_for_failover(self, from_: Server) -> Server:
        """Wait until the database has left the node `from_` and all clients are served. Return the new active node."""
        context, old = self.context, from_.name
        what = _("the database to leave {}").format(old)
        timeout_s = context.scenario.recovery_with_misscount_s
        wait_until(lambda: context.sampler.active_node not in (None, old), timeout_s, what)
        self.wait_for_service()
        successor = self.active
        record_cluster_events(self.replica, context.record, successor.name, context.faults.injected_at, old)
        return successor

    def wait_for_service(self, on: Server | None = None) -> None:
        """Wait until every simulated client, or each one `on` an application server, gets successful responses."""
        if on is None:
            self.context.clients.wait_for_service(settle_in_background=True)
        else:
            self.context.clients.wait_for_service(self.context.clients.find_home_of(on.name), settle_s=0)

    def wait_for_database(self) -> None:
        """Wait until the main database answers. Clear the cluster's failures meanwhile, so that it tries again."""
        wait_for_database(self.replica)

    def wait_for_outage(self) -> None:
        """Wait until the outage has lasted long enough for staff to act."""
        self.context.clients.wait_for_outage()

    def wait_for_status(self, symptom: str, on: Server | None = None) -> None:
        """Wait until the health checks of `lab status` report a problem that matches the pattern `symptom`.

        An example pattern is `unit-stopped:haproxy.*`. If `on` is given, the problem must be on that server.
        """
        parse_problem_pattern(symptom)
        problems: list[Problem] = []

        def reported() -> bool:
            with self.context.record.own_checks():
                problems[:] = run_replica_health_checks(self.replica).problems
            return any(problem.matches(symptom) for problem in problems if on is None or problem.host == on.name)

        what = _("`lab status` to report {}").format(symptom)
        seconds = self.context.scenario.recovery_with_misscount_s
        wait_until(reported, seconds, what, interval=1, context=lambda: SEMICOLON.join(format_problem_lines(problems)))

    def hold_fault(self, seconds: float = 10.0) -> None:
        """Keep the fault active for `seconds`, so that the cluster can react; then wait until clients are served.

        Under the timing profile `rac` the cluster reacts 30 seconds later, so the fault is kept that much longer.
        """
        context, before = self.context, self.context.sampler.active_node
        deliberate_sleep(seconds + context.scenario.timing.misscount_s)
        context.clients.wait_for_service(settle_s=0)
        record_cluster_events(self.replica, context.record, self.active.name, context.faults.injected_at, before)

    # ---- manual actions

    def run_runbook(self, procedure: str, steps: Steps | None = None, **variables: str) -> None:
        """Run the procedure's playbook with these variables. Raises StepFailed.

        Args:
            procedure: An id from `lab plan list`, such as `3.1-one-node`.
            steps: For a manual step's clause id, a function that performs the step and returns a reply as text.
                It replaces what the simulated staff would do.
        """
        if self.context.scenario.skip_runbook:
            raise RunbookSkipped
        self.context.runbook.set_variables(**variables)
        self.context.runbook.run(procedure, steps)

    def skip_step(self, reply: str) -> str:
        """Return the reply for a manual step that the test does not perform. The report lists that departure."""
        return make_reply(ReplyCode.NOT_PERFORMED, reply)

    def redirect_clients(self, *home_servers: Server, use: Server) -> str:
        """Redirect the clients of the application servers `home_servers` to the server `use`.

        Return a message that describes the change.
        """
        return SEMICOLON.join(self.context.clients.redirect(home.name, use.name) for home in home_servers)

    def repair(self) -> None:
        """Remove all injected faults, power on the stopped servers, and wait until the replica is healthy."""
        self.context.faults.heal()
        self.context.health.wait_between()

    def emergency_day(self) -> EmergencyServerPeriod:
        """Return a context manager that simulates work on the emergency server (plan section 3.2.1).

        Enter it before you inject the fault, because it first makes a nightly copy of the main database.
        """
        return self._staff.emergency_day(self.context)

    def offline_day(self) -> OfflineWorkSimulation:
        """Prepare and return a simulation of staff who work without any server (plan section 3.3.1).

        The staff use standalone PCs and paper forms. A test must call this method before it injects the fault.
        """
        day = self._staff.offline_day(self.context)
        day.set_up_before_outage()
        return day

    def scripted_day(self, name: str) -> AbstractContextManager[Steps]:
        """Return a context manager like `emergency_day`, for a day on which more goes wrong. It yields the `steps`.

        The sample hospital has "mishaps" for plan section 3.2.1, and "full-escalation" for 3.1.1.
        The test must have `@rehearses(needs="departments")`. Raises BadInput for any other name.
        """
        if name not in (days := self._staff.scripted_days):
            raise BadInput(
                _("This hospital has no scripted day {!r}").format(name), todo=_("Use hospital.emergency_day")
            )
        return days[name](self.context)

    @property
    def _staff(self) -> StaffSimulationPlugin:
        return self.replica.site.load_plugin(StaffSimulationPlugin)


RehearsalBody = Callable[[Hospital], object]

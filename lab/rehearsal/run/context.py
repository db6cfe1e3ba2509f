"""The shared state and the phases of one rehearsal.

Tests use them through `hospital.py`. What runs before and after every test body is in `lifecycle.py`.
"""

from __future__ import annotations

import tempfile
import uuid
from collections import Counter
from collections.abc import Callable, Mapping, Sequence
from contextlib import ExitStack, closing, suppress
from dataclasses import dataclass, field, replace
from functools import cached_property
from pathlib import Path
from typing import Any

from lab.core.errors import LabError, StepFailed
from lab.core.problems import Code
from lab.core.terms import translate_status_word
from lab.core.text import COMMA, SEMICOLON, Text, _
from lab.core.wait import deliberate_sleep, wait_until
from lab.plan.catalogue import read_emergency_plan
from lab.plan.clause import ManualStepSimulation
from lab.plan.commands import playbook_tags_of_non_excluded_steps
from lab.plan.procedure import Procedure
from lab.rehearsal.readings.snapshots import BeforeAfterSnapshotRecorder
from lab.rehearsal.run.backlog import wait_for_backlog_to_clear
from lab.rehearsal.run.broken_part import BrokenPart
from lab.rehearsal.run.burst import BurstRecorder
from lab.rehearsal.run.host_checks import run_testinfra_checks
from lab.rehearsal.run.hung_locks import read_locked_tables
from lab.rehearsal.run.ledger import StaffOperationRecorder
from lab.rehearsal.run.people import REPAIRED, ManualStepResponder
from lab.rehearsal.run.record import RunTimelineWriter
from lab.rehearsal.run.sampler import DatabaseNodeSampler
from lab.rehearsal.run.scenario import Scenario
from lab.rehearsal.run.session import SimulatedClientsManager
from lab.rehearsal.run.steady_state import (
    SETTLING_SECONDS,
    STEADY_SECONDS,
    UNANSWERED,
    clear_cluster_failures,
    restart_application_booted_before_database,
    wait_for_steady_state,
    wait_unless_repair_is_needed,
)
from lab.rehearsal.run.steps import BackupHandler, PlaybookStepRecorder
from lab.rehearsal.run.targets import IDLE_TARGETS, Target, resolve_target_to_host_names
from lab.rehearsal.systems.copies.audit import DatabaseCopyVerifier
from lab.rehearsal.systems.copies.backup import BackupRestoreVerifier
from lab.rehearsal.systems.emergency.server import EmergencyServer
from lab.rehearsal.systems.standby.losses import FailoverDataLossRecorder
from lab.rehearsal.systems.standby.readings import NewPrimaryReader
from lab.replica.cluster_timing import restore_default_timing
from lab.replica.database import Rows
from lab.replica.docker.status import LabStatus
from lab.replica.faults import registry
from lab.replica.faults.application_programs import HangApplicationFault
from lab.replica.playbook import run_playbook
from lab.replica.site.diagnosis import explain_timeout_with_connect_string
from lab.replica.site.hospital import SiteReplica
from lab.replica.site.left_out import list_titles
from lab.replica.site.site import DATABASE
from lab.replica.workload.config import RedirectClientsMessage, WorkloadConfig
from lab.replica.workload.process import WorkloadProcess
from lab.results.checkers.checker import WITH_PEOPLE
from lab.results.details import FaultDetail, HealthDetail, RedirectDetail
from lab.results.history import LOCUST, LedgerFileWriter
from lab.results.metadata import WorkloadParameters
from lab.results.records import require
from lab.results.summary import describe_rate, name_servers
from lab.results.timeline import EntryKind, Kind

MIN_OUTAGE_S = 5.0  # without any answer, before staff make a decision
MIN_ACKNOWLEDGED = 2  # times for each operation at each server
RARE_OPERATION_TIMEOUT_S = 30.0  # time-out for the rarest operation to occur a few times

Step = Callable[[], str]
Steps = Mapping[str, Step]


@dataclass
class RunContext:
    """The state of one rehearsal while it runs on a replica.

    Attributes:
        workload: The simulated client load, which several rehearsals may share.
        variables: Extra variables for the Ansible playbooks of the procedures.
        active_faults: A (fault, host) pair for each injected fault that is not yet healed.
        reads: Functions that are called in order at the end, to collect data for the checkers.
        cleanups: Clean-up actions that run after the faults are healed, even if the rehearsal fails.
        test_cleanups: Those of `Hospital.add_cleanup`, which run before the final checks.
        asked: The instruction that the playbook gave to staff for each manual step, by clause id.
        after_test_actions: Functions that are called after the test function, unless the test failed.
        injected_at: When the last fault began, in seconds since the start of the run.
        disturbed: Whether an action may have interrupted the service since it was last seen to work.
        service_timed_out: Whether the last wait for the service ended without it.
    """

    replica: SiteReplica
    scenario: Scenario
    record: RunTimelineWriter
    workload: SimulatedClientsManager = field(default_factory=SimulatedClientsManager)
    variables: dict[str, str] = field(default_factory=dict)
    active_faults: list[tuple[str, str]] = field(default_factory=list)
    reads: list[Callable[[], Rows]] = field(default_factory=list)
    cleanups: ExitStack = field(default_factory=ExitStack)
    test_cleanups: list[Callable[[], object]] = field(default_factory=list)
    asked: dict[str, str] = field(default_factory=dict)
    after_test_actions: list[Callable[[], None]] = field(default_factory=list)
    injected_at: float = 0.0
    disturbed: bool = False
    service_timed_out: bool = False
    _undisturbed_until: float = 0.0
    _health_errors: set[Code] = field(default_factory=set)  # at the last run of all health checks
    sampler: DatabaseNodeSampler = field(init=False)
    clients: WorkloadProcess = field(init=False)

    def __post_init__(self) -> None:
        self.sampler = DatabaseNodeSampler(self.replica, self.record.now, self.record.store_node_sample)
        self.states = BeforeAfterSnapshotRecorder(self.replica, self.record)
        self.bursts = BurstRecorder(self.replica, self.record, self.sampler, self.cleanups)
        self.reads += [self.states.take_final_snapshot_and_save_diff, self.bursts.look_for_rows]

    @property
    def emergency_server(self) -> EmergencyServer:
        """The emergency server, which holds a nightly copy of the main database.

        Its timer also makes copies while no rehearsal is running.
        """
        job_s = self.scenario.control.data_pump_allowance_s if self.scenario.control else 0
        return EmergencyServer(self.replica, self.record, audit=self.copy_audit, allowance_s=2 * job_s)

    @cached_property
    def copy_audit(self) -> DatabaseCopyVerifier:
        """The object that compares backups and other database copies with the original data in this run."""
        return DatabaseCopyVerifier(self.replica, self.record)

    @cached_property
    def standby_losses(self) -> FailoverDataLossRecorder:
        """The object that finds the operations that a failover to the other site loses, and enters them again."""
        return FailoverDataLossRecorder(self)

    @cached_property
    def new_primary(self) -> NewPrimaryReader:
        """The object that reads the data, sequences and services of a site that has become the primary."""
        return NewPrimaryReader(self.copy_audit)

    @cached_property
    def staff_ledger(self) -> StaffOperationRecorder:
        """The writer that logs operations done manually by simulated staff in the run's operation log."""
        history = LedgerFileWriter(self.record.folder.ledger_path)
        self.cleanups.callback(history.close)
        return StaffOperationRecorder(history, self.record.now)

    def new_idempotency_key_prefix(self) -> str:
        """Return a new, unique prefix for idempotency keys of this run."""
        return f"{require(self.record.folder.run.key_prefix, 'run.json: parameters')}-{uuid.uuid4().hex[:4]}"

    def app_server_url(self, server: str) -> str:
        """Return an application server's URL on the LAN. Clients that use SQL take a database's address from it."""
        if server == DATABASE:
            return f"http://{self.replica.topology.service_addresses['db_vip']}"
        return f"http://{self.replica.topology.host(server).addresses['lan']}"

    # ---- steady

    def power_on_and_wait_steady(self, phase: str, just_started: Sequence[str] = ()) -> None:
        """Power on all servers, and wait until the replica is healthy and stable.

        Args:
            phase: The phase of the rehearsal: "before", "between" or "after" the faults.
            just_started: The servers that the caller has powered on.

        Raises:
            StepFailed: `phase` is "before", and the replica does not become healthy.
        """
        if phase == "before" and self.workload.settled:
            self.workload.settled = False
            self._record_replica_health(phase, [])
            self.states.take_snapshot_before_rehearsal(self.workload.states)
            return
        self.record.say(_("steady state {}").format(translate_status_word(phase)))
        healed = registry.heal_all(self.replica) if phase == "before" else []
        started = [*just_started, *registry.start_stopped_servers(self.replica)]
        if phase == "before":
            restore_default_timing(self.replica)
        clear_cluster_failures(self.replica)
        if phase == "before":
            with suppress(LabError):  # it may still be starting
                self.emergency_server.reset_failed_units()
        deadline = self.scenario.steady if phase == "after" else STEADY_SECONDS
        quick = phase == "after" and self.scenario.quick_final_check and not self.scenario.may_start_unhealthy
        settling_s = SETTLING_SECONDS if healed or started else 0.0
        hooks: dict[str, Any] = {"ignore": self.scenario.is_expected, "on_status": self._record_status}
        with self.record.own_checks():
            if phase == "before" and not settling_s:
                reasons = wait_unless_repair_is_needed(self.replica, self.record.say, **hooks)
            else:
                reasons = wait_for_steady_state(self.replica, deadline, settling_s, power_on=True, quick=quick, **hooks)
            self._finish_steady_phase(phase, reasons, started)

    def _finish_steady_phase(self, phase: str, reasons: list[str], started: list[str]) -> None:
        """Run the site's own checks, record the health problems (`reasons`), and take the first snapshot."""
        only_unanswered = bool(reasons and self._health_errors) and self._health_errors <= UNANSWERED
        if phase != "between" and not reasons:
            reasons = restart_application_booted_before_database(self.replica, started)
        if phase != "between" and (checks := self.scenario.checks or self.replica.site.testinfra_folder):
            self.record.say(_("your own checks {}").format(translate_status_word(phase)))
            reasons += run_testinfra_checks(self.replica, checks)
        self._record_replica_health(phase, reasons, only_unanswered)
        self.workload.settled = phase == "after" and not reasons
        if phase == "before" and reasons and not self.scenario.may_start_unhealthy:
            what = _("The replica does not reach its steady state")
            raise StepFailed(what, where=SEMICOLON.join(reasons[:3]), todo=_("Repair that, or run `lab reset`"))
        if phase == "before":
            self.states.take_snapshot_before_rehearsal()
        self.workload.states = self.states

    def _record_status(self, status: LabStatus) -> None:
        self._health_errors = {error.code for error in status.errors if not self.scenario.is_expected(error)}
        if Code.RESOURCE_FAILED in self._health_errors:
            # These follow from a start that timed out.
            self._health_errors -= {Code.FAILOVER_BLOCKED, Code.CRASH_NOT_RECOVERED}
        errors = (problem.subject for problem in status.checked if problem.code is Code.QUERY_REJECTED)
        self.record.store_failed_queries("steady-state", errors)

    def _record_replica_health(self, phase: str, problems: list[str], only_unanswered: bool = False) -> None:
        active = self.replica.find_active_node()
        detail = HealthDetail(
            when=phase, healthy=not problems, active=active, reasons=problems, only_unanswered=only_unanswered
        )
        self.record.add_timeline_entry(Kind.STEADY, self.record.now(), detail, name=phase)

    # ---- clients

    def start_clients(self) -> bool:
        """Start the simulated clients, or reuse the running clients of the previous rehearsal.

        Return True if the clients were reused.
        """
        folder, run = self.record.folder, uuid.uuid4().hex[:8]
        module, options = self.replica.database.workload_config(self.scenario.home_servers)
        config = WorkloadConfig(
            epoch=self.record.epoch,
            history=str(folder.ledger_path),
            run=run,
            seed=self.scenario.seed,
            pace=self.scenario.pace,
            probed=self.scenario.purpose not in WITH_PEOPLE,
            **options,
        )
        parameters = WorkloadParameters(run=run, pace=vars(self.scenario.pace), groups=dict(config.areas))
        folder.update_run_json(lambda run: replace(run, parameters=parameters, reads=config.probed and not config.own))
        load = self.replica.database.read_schema_load()
        left_out = list_titles(load.left_out)
        folder.update_run_json(lambda run: replace(run, left_out=left_out, schema_notes=load.describe()))
        clients = WorkloadProcess(config, folder.log_folder / "desks.log", module=self.workload.module or module)
        self.clients = self.workload.start_or_reuse_clients(clients)
        if self.clients is clients and config.probed:
            self.record.say(describe_rate(folder.run))
        return self.clients is not clients

    def wait_for_service(
        self,
        *servers: str,
        for_clients: WorkloadProcess | None = None,
        settle: float | None = None,
        timeout: float | None = None,
        settle_in_background: bool = False,
    ) -> None:
        """Wait until each server has clients, and every usual kind of client operation succeeds there.

        Args:
            servers: The servers to wait for. The default is all servers that the clients use.
            for_clients: The clients to watch. The default is the clients of the main system.
            settle: How many more seconds the clients then run undisturbed. The default is `scenario.settle`.
            timeout: The time-out in seconds. The default is `scenario.recovery`.
            settle_in_background: If True, return before the `settle` seconds have passed. The next call of
                `begin_disturbance()` waits for the remaining time.

        Raises:
            TimedOut: The service did not recover in time.
        """
        since, clients = self.record.now(), for_clients or self.clients
        required, minimum = set(servers or clients.used.values()), min(MIN_ACKNOWLEDGED, self.scenario.served)

        def missing() -> list[str]:
            counts, expected = clients.count_acknowledged(since), clients.expected_operations(required)
            if any(name == LOCUST for _server, name in expected):
                counts += clients.count_answers_of_slowest_locust_user(since)
            unused = required - {server for server, _ in expected}
            too_few = [
                _("{} at {}").format(name, server) for server, name in expected if counts[server, name] < minimum
            ]
            return sorted([*too_few, *(_("any client at {}").format(server) for server in unused)])

        self.service_timed_out = True
        with explain_timeout_with_connect_string(self.replica):
            wait_until(
                lambda: not missing(),
                self.scenario.recovery_with_misscount_s if timeout is None else timeout,
                _("every client to be served on every server"),
                interval=0.3,
                context=lambda: _("still not: {}").format(COMMA.join(missing())),
            )
        self.service_timed_out = False
        self._undisturbed_until = self.record.now() + (self.scenario.settle if settle is None else settle)
        if not settle_in_background:
            self.begin_disturbance()
        self.disturbed = False

    def begin_disturbance(self) -> None:
        """Prepare for an action that may interrupt the clients, such as injecting a fault.

        Sleep until the period of normal operation that `wait_for_service` started is over. Then set
        `self.disturbed` to True. The caller performs the action afterwards.
        """
        deliberate_sleep(self._undisturbed_until - self.record.now())
        self.disturbed = True

    def wait_for_every_operation(self) -> None:
        """Wait until each kind of client operation has succeeded at least `scenario.served` times.

        A time-out raises no error here. The run's verdict later reports that operations are missing.
        """
        kinds = self.replica.site.operation_names

        def enough() -> bool:
            counts: Counter[str] = Counter()
            for (_unused, kind), count in self.clients.count_acknowledged().items():
                counts[kind] += count
            return all(counts[kind] >= self.scenario.served for kind in kinds)

        with suppress(LabError):
            wait_until(
                enough,
                self.scenario.pace.stretch_wait(RARE_OPERATION_TIMEOUT_S),
                _("every kind of operation"),
                interval=0.3,
            )

    def seconds_since_last_success(self) -> float:
        """Return the seconds since the last acknowledged operation of any client.

        In a rehearsal of the application servers, clients that use the database directly are ignored.
        """
        ignored_server = DATABASE if self.scenario.traits.application_fails else ""
        return self.record.now() - self.clients.last_acknowledged_time(ignored_server)

    def wait_for_outage(self) -> None:
        """Wait until no client operation has succeeded for MIN_OUTAGE_S seconds.

        Raises TimedOut if no such outage occurs within a minute.
        """
        wait_until(
            lambda: self.seconds_since_last_success() >= MIN_OUTAGE_S,
            60,
            _("the clients to lose service"),
            interval=0.5,
        )

    def redirect_clients(self, home_server: str, server: str) -> str:
        """Redirect the clients of the application server `home_server` to `server`, and return a message."""
        self.begin_disturbance()
        begin = self.record.now()
        self.clients.redirect(RedirectClientsMessage(home_server, server, self.app_server_url(server)))
        detail = RedirectDetail(desks_of=home_server, to=server)
        self.record.add_timeline_entry(Kind.ADDRESS_CHANGE, begin, detail, name=f"{home_server} to {server}")
        return _("the clients of {} now use {}").format(home_server, server)

    # ---- inject and heal

    def inject(self, fault: str, target: str, hosts: Sequence[str] = (), *, kind: str = "fault") -> float:
        """Inject a fault, confirm that it took effect, and return the time at which it began.

        Args:
            target: The role of the affected servers, such as "active".
            hosts: The names of the affected servers. If empty, `target` selects the servers.
            kind: The kind of timeline entry: "fault" if the RTO applies, "loss" for an additional failure
                during an outage, or "change".
        """
        self.begin_disturbance()
        targets = hosts or self.resolve_target_hosts(target)
        definition = registry.get_fault_by_name(fault, self.replica.settings.site)
        idle = self.scenario.idle or target in IDLE_TARGETS
        detail = FaultDetail(fault=fault, title=definition.description, host=", ".join(targets), role=str(target))
        part = BrokenPart(self.replica, self.clients, self.sampler, definition, targets)
        if kind == Kind.FAULT and not idle and self.scenario.purpose not in WITH_PEOPLE:
            detail = replace(detail, used_by=part.put_to_work())
        self.record.say(_("{} on {}").format(Text(fault, definition.description), name_servers(detail)))
        proof = {}
        is_loss = kind == Kind.LOSS
        with self.bursts.around_fault(fault, targets, self.clients, rush=bool(detail.used_by), is_loss=is_loss):
            self.injected_at = self.record.now()
            registry.prepare_fault_on_hosts(self.replica, fault, targets)
            for host in targets:
                self.active_faults.append((definition.name, host))
                proof[host] = registry.inject(self.replica, fault, host, send_work=part.send_all_clients)
        detail = replace(detail, proof=proof, idle=idle)
        self.record.add_timeline_entry(
            EntryKind(kind, FaultDetail), self.injected_at, detail, name=fault, until=self.record.now()
        )
        return self.injected_at

    def resolve_target_hosts(self, target: str) -> list[str]:
        """Return the names of the servers that a fault's target, such as "active", refers to now.

        Raises TimedOut if the target is "active" or "passive" and no node has the database open.
        """
        needs_active = target in (Target.ACTIVE, Target.PASSIVE)
        active = (
            wait_until(
                lambda: self.sampler.active_node,
                30 + self.scenario.timing.misscount_s,
                _("one node to have the database open"),
            )
            if needs_active
            else None
        )
        return resolve_target_to_host_names(self.replica.topology, target, active or "")

    def heal_faults(self, *fault_names: str, host: str = "") -> str:
        """Remove the injected faults, and return the text "repaired".

        Servers that are powered off stay off.

        Args:
            fault_names: The names of the faults to remove. The default is all faults.
            host: The server whose faults are removed. The default is all servers.
        """
        chosen = [
            (name, server)
            for name, server in self.active_faults
            if (not fault_names or name in fault_names) and host in ("", server)
        ]
        for fault in dict.fromkeys(name for name, _unused in chosen):
            deliberate_sleep(self._undisturbed_until - self.record.now())
            hosts = [server for name, server in chosen if name == fault]
            is_hang = isinstance(registry.get_fault_by_name(fault, self.replica.settings.site), HangApplicationFault)
            locked_tables = read_locked_tables(self.replica, hosts) if is_hang else []
            begin = self.record.now()
            for server in hosts:
                registry.heal(self.replica, fault, server)
                self.active_faults.remove((fault, server))
            detail = FaultDetail(fault=fault, host=", ".join(hosts), locked_tables=locked_tables)
            self.record.add_timeline_entry(Kind.HEAL, begin, detail, name=fault, until=self.record.now())
        return REPAIRED

    def heal_faults_and_power_on(self) -> None:
        """Heal all faults and power on the servers that are off."""
        self.heal_faults()
        registry.start_stopped_servers(self.replica)

    # ---- the procedure

    def run_procedure_playbook(
        self, procedure: str, steps: Steps | None = None, tags: Sequence[str] = (), repetition: int = 0
    ) -> None:
        """Run a procedure's playbook, with simulated staff for its manual steps.

        Args:
            steps: Clause id -> a function that performs the step and returns a reply; overrides the plan's action.
            tags: The plays to run; by default, all steps of the plan.
            repetition: How often the test has run it before. Each repetition must have every step once.

        Raises:
            StepFailed: The playbook failed.
            AssertionError: An assertion in a manual step failed.
        """
        definition = read_emergency_plan().procedure(procedure)
        actions = self.list_staff_actions(definition, steps)
        folder = self.record.folder.path
        requests = tempfile.TemporaryDirectory(prefix="desk-")  # not in runs/, where Ansible would follow links

        def work(request: dict[str, Any]) -> str:
            clause = str(request["clause"])
            self.asked[clause] = str(request["what"])
            if clause not in actions:
                raise StepFailed(
                    _("No simulated person performs this step"), where=clause, todo=_("Give it a `person` in the plan")
                )
            return actions[clause]()

        on_backup = self._prepare_backup_audit(definition)
        self.begin_disturbance()
        places = {"human_step_desk": requests.name, "evidence_directory": str(folder)}
        variables = {"failed_server": self._failed_server(), **places, **self.variables}
        with (
            requests,
            ManualStepResponder(Path(requests.name), work) as people,
            closing(PlaybookStepRecorder(self.record, definition, people, on_backup, repetition)) as watch,
        ):
            play_tags, name = tags or playbook_tags_of_non_excluded_steps(definition), f"{folder.name}-{definition.id}"
            run_playbook(self.replica.settings, definition.playbook, variables, watch, tags=play_tags, log_name=name)
        self.disturbed = True

    def list_staff_actions(self, procedure: Procedure, steps: Steps | None) -> Steps:
        """Return what simulated staff do for each manual step: the test's `steps`, or else the clause's `person`."""
        simulated: dict[ManualStepSimulation, Step] = {
            ManualStepSimulation.REPAIR: self.heal_faults,
            ManualStepSimulation.CONFIRM: lambda: "done",
        }
        of_plan = {clause.id: simulated[clause.person] for clause in procedure.clauses if clause.person}
        plan = read_emergency_plan()
        for clause in procedure.clauses:
            if clause.person is ManualStepSimulation.CONFIRM and plan.traits(clause.id).waits_for_backlog:
                of_plan[clause.id] = lambda: wait_for_backlog_to_clear(self.clients)
        return {**of_plan, **(steps or {})}

    def _prepare_backup_audit(self, procedure: Procedure) -> BackupHandler | None:
        """Read the main database now, so that the backup that a procedure takes can be compared with it.

        Return a callback to call when the backup has finished. Return None if the
        procedure has no backup to verify, or if the database was not read.
        """
        takes_backup = any("proved-backup" in checkers for checkers in procedure.checks.values())
        if not takes_backup or not (before := self.copy_audit.read_main_database()):
            return None
        backup = BackupRestoreVerifier(self.copy_audit, self.variables, before)
        self.reads.append(backup.verify_dump_restore_and_checksums)
        return backup.record_export_finished

    def _failed_server(self) -> str:
        """Return the name of the server that the playbook should treat as failed.

        It is the server with the first unhealed fault. If that server is still the active database node,
        return the other node, which the cluster has fenced. Return an empty string if there is no fault.
        """
        faulty, active = self.active_faults[0][1] if self.active_faults else "", self.sampler.active_node
        others = [host.name for host in self.replica.topology.group("dbservers") if host.name != active]
        return others[0] if faulty and faulty == active else faulty

"""The simulated clients: those of one run, and the session that keeps them running for the next."""

import uuid
from collections import Counter
from collections.abc import Iterable, Iterator
from contextlib import contextmanager, suppress
from dataclasses import dataclass, field, replace

from lab.core.errors import LabError, TimedOut
from lab.core.site_servers import APPSERVERS, CLIENT_ADDRESS
from lab.core.text import COMMA, _
from lab.core.wait import deliberate_sleep, wait_until
from lab.provision.desks import route_through_appservers
from lab.provision.diagnosis import explain_timeout_with_connect_string
from lab.provision.hospital import SiteReplica
from lab.rehearsal.run.record import RunRecord
from lab.rehearsal.run.scenario import Scenario
from lab.replica.docker.pressure import CpuWaitTimeMeter
from lab.replica.handle import Replica
from lab.results.analysis.attempts import ClientRequestAttempt, attempts_from_ledger
from lab.results.analysis.user_outages import HANGING_S
from lab.results.checkers.checker import WITH_PEOPLE
from lab.results.checkers.outage import MIN_P99_ANSWERS
from lab.results.details import RedirectDetail, WorkloadDetail
from lab.results.history import LOCUST, LOCUST_USER, PROBE, READ, IncrementalLedgerReader, read_ledger
from lab.results.metadata import WorkloadParameters
from lab.results.state_diff import Facts
from lab.results.summary import describe_rate
from lab.results.timeline import Kind
from lab.schema.scripts.left_out import list_titles
from lab.schema.tables.table_snapshot import Snapshot
from lab.site.site import DATABASE
from lab.workload.config import RedirectClientsMessage, ResumeClientsMessage, WorkloadConfig
from lab.workload.process import WorkloadProcess

MIN_OUTAGE_S = 5.0  # without any answer, before staff make a decision
MIN_ACKNOWLEDGED = 2  # times for each operation at each server
RARE_OPERATION_TIMEOUT_S = 30.0  # time-out for the rarest operation to occur a few times
BACKLOG_TIMEOUT_S = 30.0
PROMPT_S = 0.5  # the time of a prompt answer
QUIET_S = 2.0  # without a failed or hanging request, after which a backlog has cleared


@dataclass(frozen=True)
class ReplicaState:
    """A snapshot of the replica's data and configuration, taken while the clients are paused.

    Attributes:
        servers: The files and settings of each server or other component that could be read.
        zone: The offset of the database clock from UTC, in seconds.
    """

    data: Snapshot
    servers: Facts
    zone: int


@dataclass
class Session:
    """The runs that follow each other on one replica.

    Attributes:
        reuse_clients: Whether the clients are kept for the next run, until `close` is called.
        module: The Python module that runs the clients. If empty, the site's default module is used.
    """

    reuse_clients: bool = False
    module: str = ""
    _open: WorkloadProcess | None = None
    _snapshot: ReplicaState | None = None

    @contextmanager
    def closing_on_error(self) -> Iterator[None]:
        """Close the session if the block raises an error."""
        try:
            yield
        except BaseException:
            self.close()
            raise

    def open_clients(self, new_process: WorkloadProcess) -> WorkloadProcess:
        """Return a running process of simulated clients that has the configuration of `new_process`.

        The previous rehearsal's process is reused if its configuration matches. Otherwise that process is
        stopped, and `new_process` is started.
        """
        self._open = self._try_reuse_clients(new_process) or new_process.__enter__()
        return self._open

    def release_clients(self, clients: WorkloadProcess) -> None:
        """Pause the clients if the next rehearsal can reuse them; otherwise stop them.

        In both cases, the ledger (the log of the clients' requests) is complete afterwards.
        """
        if self.reuse_clients and clients.is_running and all(home == server for home, server in clients.used.items()):
            clients.pause()
        else:
            clients.close()

    def keep_snapshot(self, snapshot: ReplicaState | None) -> None:
        """Keep the final snapshot of a run that left the replica healthy."""
        self._snapshot = snapshot

    def pop_snapshot(self) -> ReplicaState | None:
        """Return the kept snapshot, once. With one, the replica is still in the steady state."""
        snapshot = self._snapshot
        self._snapshot = None
        return snapshot

    def close(self) -> None:
        """Stop the clients, and forget the snapshot. A second call does nothing."""
        if self._open is not None:
            self._open.close()
        self._open = None
        self._snapshot = None

    def _try_reuse_clients(self, new_process: WorkloadProcess) -> WorkloadProcess | None:
        running = self._open
        if running is None or not running.is_running or _lasting_config(running) != _lasting_config(new_process):
            self.close()
            return None
        config = new_process.config
        running.on_write_error = new_process.on_write_error
        running.resume(ResumeClientsMessage(config.history, config.epoch, config.run, config.seed))
        return running


def _lasting_config(clients: WorkloadProcess) -> tuple[str, WorkloadConfig]:
    """Return the clients' configuration without the values that differ from run to run."""
    return clients.module, replace(clients.config, history="", epoch=0.0, run="", seed=0)


@dataclass
class Clients:
    """The run's simulated clients, and what is known about their service.

    Attributes:
        process: The running clients, from `start` on.
        is_disturbed: Whether an action may have interrupted the service since it was last seen to work.
        has_timed_out: Whether the last wait for the service ended without it.
    """

    replica: SiteReplica
    scenario: Scenario
    record: RunRecord
    session: Session
    process: WorkloadProcess = field(init=False)
    is_disturbed: bool = False
    has_timed_out: bool = False
    _undisturbed_until: float = 0.0
    _workload_began: float = 0.0
    _pressure: CpuWaitTimeMeter = field(init=False)

    def start(self) -> bool:
        """Start the simulated clients, or reuse the running clients of the previous rehearsal.

        Return True if the clients were reused.
        """
        folder, run = self.record.folder, uuid.uuid4().hex[:8]
        module, options = self.replica.database.workload_config(self.scenario.home_servers)
        site = self.replica.site
        if homes := site.client_homes if site.sends_sql_through_client_address else self.scenario.through_appservers:
            options = route_through_appservers(options, site, self.replica.topology, homes)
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
        reads = config.probed and config.has_lookups
        folder.update_run_json(lambda run: replace(run, parameters=parameters, reads=reads))
        load = self.replica.database.read_schema_load()
        left_out = list_titles(load.left_out)
        folder.update_run_json(lambda run: replace(run, left_out=left_out, schema_notes=load.describe()))
        log = folder.log_folder / "desks.log"
        module = self.session.module or module
        clients = WorkloadProcess(config, log, module=module, on_write_error=folder.note_write_error)
        self.process = self.session.open_clients(clients)
        if self.process is clients and config.probed:
            self.record.say(describe_rate(folder.run))
        return self.process is not clients

    def warm_up(self) -> None:
        """Start the clients, and wait until their service is as usual. Raises TimedOut."""
        is_reused = self.start()
        settle_s = 0 if is_reused else self.scenario.warm_up_s
        self.wait_for_service(settle_s=settle_s, timeout_s=self.scenario.start_timeout_s)
        if is_reused:
            self._wait_for_prompt_answers()
        self._wait_for_latency_baseline()

    def begin_workload(self) -> None:
        """Begin the period that the checkers judge."""
        self._workload_began = self.record.now()
        self._pressure = CpuWaitTimeMeter()
        self.record.add_timeline_entry(Kind.WORKLOAD, self._workload_began, WorkloadDetail(), name="desks")

    def end_workload(self) -> None:
        """End that period, and pause or stop the clients. The ledger is then complete. Raises ClientsCrashed."""
        self.finish_settling()
        self.process.raise_if_exited()  # their silence would be judged as an outage
        detail = WorkloadDetail(cpu_pressure=self._pressure.cpu_wait_fraction)
        now = self.record.now()
        self.record.add_timeline_entry(Kind.WORKLOAD, self._workload_began, detail, name="desks", until=now)
        self.session.release_clients(self.process)

    def redirect(self, home_server: str, server: str) -> str:
        """Redirect the clients of the application server `home_server` to `server`, and return a message.

        Clients with a client address keep it, or return to it, whenever they are sent to a server behind it.
        """
        is_return = home_server == server
        home_server, server = map(self.find_home_of, (home_server, server))
        has_moved = self.process.used.get(home_server) != server
        if home_server == CLIENT_ADDRESS and not has_moved and (is_return or server != CLIENT_ADDRESS):
            return _("the clients of {} now use {}").format(home_server, server)
        self.begin_disturbance()
        begin = self.record.now()
        if has_moved or home_server != CLIENT_ADDRESS:
            self.process.redirect(RedirectClientsMessage(home_server, server, app_server_url(self.replica, server)))
        detail = RedirectDetail(desks_of=home_server, to=server)
        self.record.add_timeline_entry(Kind.ADDRESS_CHANGE, begin, detail, name=f"{home_server} to {server}")
        return _("the clients of {} now use {}").format(home_server, server)

    def find_home_of(self, server: str) -> str:
        """Return the name that the ledger has for a server: CLIENT_ADDRESS if the clients reach it through that."""
        topology = self.replica.topology
        is_behind = topology.client_address and any(host.name == server for host in topology.group(APPSERVERS))
        return CLIENT_ADDRESS if is_behind and CLIENT_ADDRESS in self.process.used else server

    def begin_disturbance(self) -> None:
        """Prepare for an action that may interrupt the clients, such as injecting a fault."""
        self.finish_settling()
        self.mark_disturbed()

    def finish_settling(self) -> None:
        """Sleep until the period of normal operation that `wait_for_service` has begun is over."""
        deliberate_sleep(self._undisturbed_until - self.record.now())

    def mark_disturbed(self) -> None:
        """Note that the service may have been interrupted, so that the run waits for it before it ends."""
        self.is_disturbed = True

    def mark_served(self) -> None:
        """Note that the run need not wait for the service before it ends."""
        self.is_disturbed = False

    def wait_for_service(
        self,
        *servers: str,
        for_clients: WorkloadProcess | None = None,
        settle_s: float | None = None,
        timeout_s: float | None = None,
        settle_in_background: bool = False,
    ) -> None:
        """Wait until each server has clients, and every usual kind of client operation succeeds there.

        Args:
            servers: The servers to wait for. The default is all servers that the clients use.
            for_clients: The clients to watch. The default is the clients of the main system.
            settle_s: How long the clients then run undisturbed. The default is the scenario's.
            timeout_s: The time-out. The default is the scenario's for a recovery.
            settle_in_background: If True, return before the `settle_s` seconds have passed. The next
                disturbance waits for the remaining time.

        Raises:
            TimedOut: The service did not recover in time.
        """
        since, clients = self.record.now(), for_clients or self.process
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

        self.has_timed_out = True
        with explain_timeout_with_connect_string(self.replica):
            wait_until(
                lambda: not missing(),
                self.scenario.recovery_with_misscount_s if timeout_s is None else timeout_s,
                _("every client to be served on every server"),
                interval=0.3,
                context=lambda: _("still not: {}").format(COMMA.join(missing())),
            )
        self.has_timed_out = False
        self._undisturbed_until = self.record.now() + (self.scenario.settle_s if settle_s is None else settle_s)
        if not settle_in_background:
            self.finish_settling()
        self.mark_served()

    def wait_for_every_operation(self) -> None:
        """Wait until each kind of client operation has succeeded at least `scenario.served` times.

        A time-out raises no error here. The run's verdict later reports that operations are missing.
        """
        kinds = self.replica.site.operation_names

        def enough() -> bool:
            counts: Counter[str] = Counter()
            for (_unused, kind), count in self.process.count_acknowledged().items():
                counts[kind] += count
            return all(counts[kind] >= self.scenario.served for kind in kinds) and has_looked_up()

        def has_looked_up() -> bool:
            if not self.replica.site.lookups:
                return True
            return any(
                record.operation == READ and record.response for record in read_ledger(self.record.folder.ledger_path)
            )

        with suppress(LabError):
            timeout_s = self.scenario.pace.stretch_wait(RARE_OPERATION_TIMEOUT_S)
            wait_until(enough, timeout_s, _("every kind of operation"), interval=0.3)

    def wait_for_outage(self) -> None:
        """Wait until no client operation has succeeded for MIN_OUTAGE_S seconds.

        Raises TimedOut if no such outage occurs within a minute.
        """
        what = _("the clients to lose service")
        wait_until(lambda: self.seconds_since_last_success() >= MIN_OUTAGE_S, 60, what, interval=0.5)

    def wait_for_backlog(self) -> str:
        """Wait until the clients have caught up after a stop, and return the simulated person's reply.

        Otherwise the next stop begins in a rush that the real night does not have. If requests time out in that rush,
        the whole stop counts as an outage. After a time-out, the runbook goes on, and the checkers judge.
        """

        def has_cleared() -> bool:
            attempts = attempts_from_ledger(self.process.read_records())
            return is_served_promptly(attempts, self.record.now())

        with suppress(TimedOut):
            wait_until(has_cleared, BACKLOG_TIMEOUT_S, _("every client to be served on every server"), interval=0.5)
        return "done"

    def seconds_since_last_success(self) -> float:
        """Return the seconds since the last acknowledged operation of any client.

        In a rehearsal of the application servers, clients that use the database directly are ignored.
        """
        ignored_server = DATABASE if self.scenario.traits.application_fails else ""
        return self.record.now() - self.process.last_acknowledged_time(ignored_server)

    def _wait_for_prompt_answers(self) -> None:
        """Wait until reused clients are answered promptly: patients may still queue after the last outage.

        A request that has waited in that queue would time out in a harmless fault. Locust's users form no queue.
        """
        ledger = IncrementalLedgerReader(self.record.folder.ledger_path)

        def is_prompt() -> bool:
            now, attempts = self.record.now(), attempts_from_ledger(ledger.records)
            recent = (attempt for attempt in attempts if attempt.ended > now - 1 and LOCUST_USER not in attempt.desk)
            return all(min(attempt.ended, now) - attempt.invoked < PROMPT_S for attempt in recent)

        with suppress(TimedOut):  # a service that stays slow is rehearsed as it is
            wait_until(is_prompt, BACKLOG_TIMEOUT_S, _("the steady state"), interval=0.3)

    def _wait_for_latency_baseline(self) -> None:
        """Wait for the answers that `added-latency` needs before a fault of the application servers."""

        def has_enough() -> bool:
            names = (name for _server, name in self.process.count_acknowledged().elements())
            return sum(name not in (PROBE, READ) for name in names) >= MIN_P99_ANSWERS

        if self.scenario.traits.application_fails:
            with suppress(TimedOut):  # the checker then says that answers are missing
                wait_until(has_enough, self.scenario.pace.stretch_wait(15), _("every kind of operation"), interval=0.3)


def app_server_url(replica: Replica, server: str) -> str:
    """Return an application server's URL on the LAN. Clients that use SQL take a database's address from it."""
    if server == DATABASE:
        return f"http://{replica.topology.service_addresses['db_vip']}"
    return replica.topology.url_of(server)


def is_served_promptly(attempts: Iterable[ClientRequestAttempt], now: float) -> bool:
    """Return whether no request failed or hung in the QUIET_S before `now`, in seconds since the run began."""
    for attempt in attempts:
        has_hung = min(attempt.ended, now) - attempt.invoked > HANGING_S
        has_failed = attempt.ended <= now and attempt.is_service_failure
        if attempt.ended > now - QUIET_S and (has_hung or has_failed):
            return False
    return True

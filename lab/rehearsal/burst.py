"""The commit burst: one session that commits numbered rows right up to a fault.

The clients' last commit may be seconds older than a crash, and even a broken database has written it by then.
The checker `lost-commits` judges the result; docs/design/verdicts.md has the rules.
"""

from __future__ import annotations

import threading
import uuid
from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager
from dataclasses import dataclass, field

import oracledb

from lab.core.wait import deliberate_sleep
from lab.rehearsal.final_reads import Rows
from lab.rehearsal.record import RunTimelineWriter
from lab.rehearsal.sampler import DatabaseNodeSampler
from lab.rehearsal.standby.sampler import find_dsn_of_site
from lab.rehearsal.states import find_primary_database
from lab.replica.burst_table import INSERT, SELECT, connect_to_burst_table, prepare_burst_table
from lab.replica.provision import Lab
from lab.replica.workload.config import RushPhase
from lab.replica.workload.process import WorkloadProcess
from lab.results.checkers.checker import CHANGE, WITH_PEOPLE
from lab.results.checkers.data.commits import BURSTS, CommitBurst
from lab.services.dbclient.loss import describe_error
from lab.services.standby.state import DR

LEAD_S = 0.5  # from the first commit to the fault
MAX_BURST_S = 3.0
FIRST_COMMIT_TIMEOUT_S = 5.0  # then the fault comes without a burst
DATABASE_CLASSES = ("dbserver", "controller", "disk", "standby")


@dataclass
class BurstSession:
    """One session that commits until its first error, and never reconnects. `CommitBurst` explains the fields."""

    fault: str
    began: float
    servers: Sequence[str]
    fault_began: float = 0.0
    fault_ended: float = 0.0
    acknowledged: list[float] = field(default_factory=list)
    error: str = ""
    failed_at: float | None = None
    id: str = field(default_factory=lambda: uuid.uuid4().hex[:8])
    answered: threading.Event = field(default_factory=threading.Event)

    def commit_rows(self, connect: Callable[[], oracledb.Connection], now: Callable[[], float]) -> None:
        """Commit for MAX_BURST_S. Set `answered` at the first commit or error. `now` is the run's clock."""
        try:
            with connect() as connection, connection.cursor() as cursor:
                while not self.acknowledged or now() < self.acknowledged[0] + MAX_BURST_S:
                    cursor.execute(INSERT, [self.id, len(self.acknowledged)])
                    self.acknowledged.append(round(now(), 4))
                    self.answered.set()
        except (oracledb.Error, OSError) as error:
            self.error = describe_error(error)
            self.failed_at = round(now(), 4)
        finally:
            self.answered.set()

    def look_for_rows(self, connect: Callable[[], oracledb.Connection]) -> CommitBurst:
        """Return the burst with its missing rows, or with the error that kept the table from being read."""
        acknowledged = list(self.acknowledged)  # before the query, because the session may still be committing
        missing = None
        message = self.error
        try:
            with connect() as connection, connection.cursor() as cursor:
                cursor.execute(SELECT, [self.id])
                stored = {number for (number,) in cursor}
            missing = sorted(set(range(len(acknowledged))) - stored)
        except (oracledb.Error, OSError) as error:
            message = describe_error(error)
        return CommitBurst(
            fault=self.fault,
            began=self.began,
            servers=self.servers,
            fault_began=self.fault_began,
            fault_ended=self.fault_ended,
            acknowledged=acknowledged,
            failed_at=self.failed_at,
            missing=missing,
            error=message,
        )


@dataclass
class BurstRecorder:
    """The commit bursts of one run."""

    lab: Lab
    record: RunTimelineWriter
    sampler: DatabaseNodeSampler
    _sessions: list[BurstSession] = field(default_factory=list)

    @property
    def is_enabled(self) -> bool:
        """False in drills and exercises, and in the runs of `lab verify` that have no fault."""
        return self.record.folder.run.purpose not in (CHANGE, *WITH_PEOPLE)

    def prepare_table(self) -> None:
        """Delete the rows of earlier runs. A database that was restored from a backup gets the table again."""
        if self.is_enabled:
            prepare_burst_table(self.lab.hospital.dsn, self.lab.secrets, self.record.say)

    @contextmanager
    def around_fault(
        self, fault: str, hosts: Sequence[str], clients: WorkloadProcess, *, rush: bool = False
    ) -> Iterator[None]:
        """Begin a burst just before the block, if the fault in it can take the database or its storage away.

        Args:
            hosts: The fault's servers. Empty for an action of the test, which may break anything.
            rush: Whether a few of the clients' operations shall be under way too.
        """
        dsn = self._find_database_at_risk(hosts, clients) if self.is_enabled and clients.is_running else ""
        if not dsn:
            yield
            return
        if rush:
            clients.rush(RushPhase.QUEUE)
        session = self._start_session(fault, dsn, clients)
        if rush:
            clients.rush(RushPhase.SERVE)
        session.fault_began = self.record.now()
        try:
            yield
        finally:
            session.fault_ended = self.record.now()

    def look_for_rows(self) -> Rows:
        """Look for each acknowledged row in the database that is the primary now. Return the bursts for final.json."""
        bursts = []
        for session in self._sessions:
            connect = self._make_connector(find_primary_database(self.lab).dsn)
            bursts.append(session.look_for_rows(connect).to_json())
        return {BURSTS: bursts}

    def _start_session(self, fault: str, dsn: str, clients: WorkloadProcess) -> BurstSession:
        session = BurstSession(fault, self.record.now(), list(clients.used.values()))
        self._sessions.append(session)
        # The thread is never joined: a server without power does not answer its last call.
        arguments = (self._make_connector(dsn), self.record.now)
        threading.Thread(target=session.commit_rows, args=arguments, daemon=True, name="commit burst").start()
        session.answered.wait(FIRST_COMMIT_TIMEOUT_S)
        if session.acknowledged:
            deliberate_sleep(LEAD_S)
        return session

    def _make_connector(self, dsn: str) -> Callable[[], oracledb.Connection]:
        return lambda: connect_to_burst_table(dsn, self.lab.secrets)

    def _find_database_at_risk(self, hosts: Sequence[str], clients: WorkloadProcess) -> str:
        """Return the connect string of the clients' database; "" if it is down, or needs none of these hosts."""
        servers = self.lab.topology.hosts.values()
        uses_second_site = any(host.is_in_second_site and host.name in clients.used.values() for host in servers)
        site = [host for host in servers if host.is_in_second_site == uses_second_site]
        if hosts and not any(host.name in hosts and host.server_class in DATABASE_CLASSES for host in site):
            return ""
        if uses_second_site:
            return find_dsn_of_site(self.lab, DR)
        is_down = self.sampler.last is not None and not self.sampler.last.open
        return "" if is_down else self.lab.hospital.dsn

"""The commit burst: one session that commits numbered rows right up to a fault.

The clients' last commit may be seconds older than a crash, and even a broken database has written it by then.
The checker `lost-commits` judges the result; docs/verdicts.md has the rules.
"""

import json
import os
import subprocess
import sys
import uuid
from collections.abc import Iterator, Sequence
from contextlib import ExitStack, contextmanager, suppress
from dataclasses import dataclass, field
from tempfile import TemporaryFile

import oracledb

from lab.core.errors import TimedOut
from lab.core.settings import PROJECT
from lab.core.text import _
from lab.core.wait import deliberate_sleep, wait_until
from lab.provision.connections import find_dsn_of_site, find_primary_database
from lab.provision.hospital import SiteReplica
from lab.rehearsal.run.record import Rows, RunRecord
from lab.rehearsal.run.sampler import DatabaseNodeSampler
from lab.replica import burst_table
from lab.results.checkers.checker import CHANGE, WITH_PEOPLE
from lab.results.checkers.data.commits import BURSTS, MAX_BURST_S, CommitBurst
from lab.services.dbclient.loss import describe_error
from lab.services.standby.state import DR
from lab.workload.config import RushPhase
from lab.workload.process import WorkloadProcess

LEAD_S = 0.5  # from the first commit to the fault
FIRST_COMMIT_TIMEOUT_S = 10.0
DATABASE_CLASSES = ("dbserver", "controller", "disk", "standby")


class BurstSession:
    """The process of one burst. A thread would stall while the lab injects the fault.

    The process is killed when `cleanups` closes. `CommitBurst` explains the attributes.
    """

    def __init__(self, fault: str, servers: Sequence[str], record: RunRecord, cleanups: ExitStack) -> None:
        self.fault = fault
        self.servers = servers
        self.began = record.now()
        self.fault_began = self.began
        self.fault_ended = self.began
        self._epoch = record.epoch
        self._id = uuid.uuid4().hex[:8]
        self._output = cleanups.enter_context(TemporaryFile()).fileno()  # noqa: SIM115
        command = [sys.executable, "-m", burst_table.__name__]
        process = subprocess.Popen(
            command, stdin=subprocess.PIPE, stdout=self._output, cwd=PROJECT, start_new_session=True
        )
        self._process = cleanups.enter_context(process)
        cleanups.callback(process.kill)

    def start(self, dsn: str, password: str) -> None:
        """Begin to commit, and return LEAD_S after the first commit, or at once after an error."""
        assert self._process.stdin is not None
        self._process.stdin.write(json.dumps([dsn, password, self._id, MAX_BURST_S]).encode() + b"\n")
        self._process.stdin.flush()
        with suppress(TimedOut):  # the fault then comes without a burst, which the checker reports
            lines = wait_until(self._read_lines, FIRST_COMMIT_TIMEOUT_S, _("{} to commit").format(dsn), interval=0.02)
            if " " not in lines[0]:
                deliberate_sleep(LEAD_S)

    def end_fault(self, time: float) -> None:
        """Note when the injection ended, and let the process stop."""
        assert self._process.stdin is not None
        self.fault_ended = time
        self._process.stdin.close()

    def look_for_rows(self, dsn: str, password: str) -> CommitBurst:
        """Return the burst with its missing rows, or with the error that kept the table from being read."""
        acknowledged = []
        failed_at = None
        message = ""
        for line in self._read_lines():  # before the query, because the session may still be committing
            clock, _space, message = line.partition(" ")
            time = round(float(clock) - self._epoch, 4)
            if message:
                failed_at = time
            else:
                acknowledged.append(time)
        missing = None
        try:
            missing = sorted(set(range(len(acknowledged))) - burst_table.read_row_numbers(dsn, password, self._id))
        except (oracledb.Error, OSError) as error:
            message = describe_error(error)
        return CommitBurst(
            fault=self.fault,
            began=self.began,
            servers=self.servers,
            fault_began=self.fault_began,
            fault_ended=self.fault_ended,
            acknowledged=acknowledged,
            failed_at=failed_at,
            missing=missing,
            error=message,
            is_extended=True,
        )

    def _read_lines(self) -> list[str]:
        """Return the complete lines that the process has printed so far."""
        return os.pread(self._output, os.fstat(self._output).st_size, 0).decode(errors="replace").split("\n")[:-1]


@dataclass
class BurstRecorder:
    """The commit bursts of one run."""

    replica: SiteReplica
    record: RunRecord
    sampler: DatabaseNodeSampler
    cleanups: ExitStack
    _sessions: list[BurstSession] = field(default_factory=list)

    @property
    def is_enabled(self) -> bool:
        """False in drills and exercises, and in the runs of `lab verify` that have no fault."""
        return self.record.folder.run.purpose not in (CHANGE, *WITH_PEOPLE)

    def prepare_table(self) -> None:
        """Delete the rows of earlier runs. A database that was restored from a backup gets the table again."""
        if self.is_enabled:
            burst_table.prepare_burst_table(self.replica.database.dsn, self.replica.secrets, self.record.say)

    @contextmanager
    def around_fault(
        self, fault: str, hosts: Sequence[str], clients: WorkloadProcess, *, rush: bool = False, is_loss: bool = False
    ) -> Iterator[None]:
        """Begin a burst just before the block, if the fault in it can take the database or its storage away.

        Args:
            hosts: The fault's servers. Empty for an action of the test, which may break anything.
            rush: Whether a few of the clients' operations shall be under way too.
            is_loss: Whether the fault adds to an outage. It is not delayed unless clients were served since the last.
        """
        dsn = self._find_database_at_risk(hosts, clients) if self.is_enabled and clients.is_running else ""
        last_fault = max((session.fault_ended for session in self._sessions), default=0.0)
        if not dsn or (is_loss and clients.last_acknowledged_time() < last_fault):
            yield
            return
        if rush:
            clients.rush(RushPhase.QUEUE)
        session = BurstSession(fault, list(clients.used.values()), self.record, self.cleanups)
        self._sessions.append(session)
        session.start(dsn, self.replica.secrets["burst_password"])
        if rush:
            clients.rush(RushPhase.SERVE)
        session.fault_began = self.record.now()
        try:
            yield
        finally:
            session.end_fault(self.record.now())

    def look_for_rows(self) -> Rows:
        """Look for each acknowledged row in the database that is the primary now. Return the bursts for final.json."""
        bursts = []
        for session in self._sessions:
            dsn = find_primary_database(self.replica).dsn
            bursts.append(session.look_for_rows(dsn, self.replica.secrets["burst_password"]).to_json())
        return {BURSTS: bursts}

    def _find_database_at_risk(self, hosts: Sequence[str], clients: WorkloadProcess) -> str:
        """Return the connect string of the clients' database; "" if it is down, or needs none of these hosts."""
        servers = self.replica.topology.hosts.values()
        uses_second_site = any(host.is_in_second_site and host.name in clients.used.values() for host in servers)
        site = [host for host in servers if host.is_in_second_site == uses_second_site]
        if hosts and not any(host.name in hosts and host.server_class in DATABASE_CLASSES for host in site):
            return ""
        if uses_second_site:
            return find_dsn_of_site(self.replica, DR)
        is_down = self.sampler.last is not None and not self.sampler.last.open
        return "" if is_down else self.replica.database.dsn

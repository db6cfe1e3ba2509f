"""Continuous observation of both sites: which of them accepts writes, and how far the standby is behind."""

import re
import threading
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from math import inf

import oracledb
from docker.errors import DockerException

from lab.core.errors import LabError, TimedOut
from lab.core.text import _
from lab.core.topology import Host
from lab.core.wait import wait_until
from lab.provision.connections import DatabaseProcessScanner, dsn_on_management_network
from lab.provision.hospital import SiteReplica
from lab.rehearsal.run.context import RunContext
from lab.rehearsal.run.record import Rows
from lab.replica.docker.standby import DATABASE_GROUPS, make_broker_client
from lab.replica.faults.processes import is_running
from lab.results.failovers import LAG_SAMPLES, SITE_SAMPLES
from lab.results.run_data import Row
from lab.services.standby.state import DR, MAIN

PERIOD_S, LAG_PERIOD_S, TIMEOUT_S = 0.4, 1.0, 3.0
OPEN_MODE = "SELECT open_mode FROM v$database"
# No listener, no such service, or an instance that is mounted, starting or stopping. Other errors prove nothing.
NOT_OPEN = re.compile(r"Connection refused|DPY-6001|ORA-(01033|01034|01089|01090|01109|12514|12528)")


def wait_for_standby(replica: SiteReplica, now: Callable[[], float]) -> None:
    """Wait until the standby has applied all that was committed before this call. `now` is a clock in seconds.

    Otherwise a failover could lose work of the previous rehearsal, which this run's ledger does not have.
    A standby that does not catch up is left to the checkers.
    """
    broker, begin = make_broker_client(replica.topology), now()

    def has_caught_up() -> bool:
        waited_s, lag_s = now() - begin, broker.read_site_status(DR, TIMEOUT_S).get("lag_s")
        return lag_s is not None and lag_s < waited_s

    with suppress(TimedOut):
        max_lag_s = broker.read_site_status(DR, TIMEOUT_S).get("max_lag_s", TIMEOUT_S)
        wait_until(has_caught_up, 2 * max_lag_s, _("the steady state"), interval=PERIOD_S)


class SiteSampler:
    """Background threads that ask each database server for its open mode, and the standby's broker for the lag.

    The open mode is read by SQL, so it does not depend on the broker. `now` returns the seconds since the run began.
    """

    def __init__(self, replica: SiteReplica, now: Callable[[], float]) -> None:
        self._replica, self._now, self._stop = replica, now, threading.Event()
        self._samples: dict[str, list[Row]] = {SITE_SAMPLES: [], LAG_SAMPLES: []}
        self._standby_site, self._password = DR, replica.secrets["oracle_password"]
        self._idle_sessions: dict[str, oracledb.Connection] = {}
        self._waiting_since: dict[str, float] = {}
        self._new_answers: dict[str, bool] = {}

    @contextmanager
    def sampling(self) -> Iterator[None]:
        """Keep recording each database's open mode and the standby's lag while the `with` block runs."""
        for loop in (self._sample_open_modes, self._sample_standby_lag):
            threading.Thread(target=loop, daemon=True, name=f"sampler {loop.__name__}").start()
        try:
            yield
        finally:
            self._stop.set()

    def stop_and_list_samples(self) -> Rows:
        """Stop sampling, and return the samples for final.json. docs/reference/formats.md describes them."""
        self._stop.set()
        return {name: list(samples) for name, samples in self._samples.items()}

    def _sample_standby_lag(self) -> None:
        broker = make_broker_client(self._replica.topology)
        while not self._stop.wait(LAG_PERIOD_S):
            if (lag_s := broker.read_site_status(self._standby_site, TIMEOUT_S).get("lag_s")) is not None:
                self._samples[LAG_SAMPLES].append({"time": round(self._now(), 3), "lag_s": lag_s})

    def _sample_open_modes(self) -> None:
        scanner = DatabaseProcessScanner(self._replica, DATABASE_GROUPS.values())
        while not self._stop.wait(PERIOD_S):
            with suppress(LabError, DockerException, OSError):  # no sample: the checker sees the gap
                self._record_writable_sites(scanner.find_nodes_running_database())
        for session in list(self._idle_sessions.values()):
            with suppress(oracledb.Error, OSError):
                session.close()

    def _record_writable_sites(self, running_hosts: tuple[str, ...]) -> None:
        answers = {
            site: [
                self._poll_open_mode(host) for host in self._replica.topology.group(group) if host.name in running_hosts
            ]
            for site, group in DATABASE_GROUPS.items()
        }
        for stopped in set(self._new_answers).difference(running_hosts):
            del self._new_answers[stopped]
        writable = [site for site in answers if True in answers[site]]
        closed = [site for site in answers if set(answers[site]) <= {False}]
        self._samples[SITE_SAMPLES].append({"time": round(self._now(), 3), "writable": writable, "closed": closed})
        if writable:
            self._standby_site = DR if MAIN in writable else MAIN

    def _poll_open_mode(self, host: Host) -> bool | None:
        """Return whether the server's database was open read-write at its latest query, and start the next query.

        Return None if this is unknown, for example because no answer has arrived since the last call.
        """
        answer = self._new_answers.pop(host.name, None)
        if self._now() - self._waiting_since.get(host.name, -inf) > TIMEOUT_S:
            self._waiting_since[host.name] = self._now()
            threading.Thread(target=self._read_open_mode, args=(host,), daemon=True).start()  # a logon can hang
        return False if answer is None and not is_running(self._replica, host.name) else answer

    def _read_open_mode(self, host: Host) -> None:
        try:
            session = self._idle_sessions.pop(host.name, None) or oracledb.connect(
                user="system",
                password=self._password,
                dsn=dsn_on_management_network(self._replica, host),
                tcp_connect_timeout=TIMEOUT_S,
            )
            session.call_timeout = int(TIMEOUT_S * 1000)
            with session.cursor() as cursor:
                ((mode,),) = cursor.execute(OPEN_MODE)
            self._new_answers[host.name], self._idle_sessions[host.name] = mode == "READ WRITE", session
        except (oracledb.Error, OSError) as error:
            if NOT_OPEN.search(str(error)):
                self._new_answers[host.name] = False
        finally:
            self._waiting_since.pop(host.name, None)


@contextmanager
def sample_sites(context: RunContext) -> Iterator[None]:
    """Sample each database's open mode and the standby's lag, if there is a standby."""
    if not context.record.folder.run.standby:
        yield
        return
    sampler = SiteSampler(context.replica, context.record.now)
    context.reads.insert(0, sampler.stop_and_list_samples)
    with sampler.sampling():
        yield

"""The evidence for the diagnosis: when the database was back, and which connections a site's application had then."""

import base64
import json
import re
import threading
from collections import Counter
from collections.abc import Collection, Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager, suppress
from dataclasses import replace
from math import inf
from pathlib import Path

import oracledb

from lab.core.archives import read_text_of_files_and_archives
from lab.core.errors import LabError
from lab.core.ownership import read_file
from lab.core.text import _
from lab.core.topology import LAN
from lab.rehearsal.run.context import RunContext, once_per_run
from lab.results.details import ConnectionsDetail
from lab.results.diagnosis.settings import SEARCHED_SUFFIXES, find_pool_names, find_pool_settings
from lab.results.metadata import ConnectionPools
from lab.results.timeline import NO_DETAIL, Kind

LOGON_TIMEOUT_S = 3.0
COUNT_AFTER_S = (1.5, 3, 5, 8, 12, 17, 24, 35, 50, 80, 120, 240)  # since the database came back
DELAYED_ACK_MS = 250
RESTART_TIMEOUT_S = 600


class ApplicationRecovery:
    """A thread that logs on to the database during a fault, and counts the application's connections afterwards.

    It adds the entries `database_outage` and `connections` to the timeline.
    """

    def __init__(self, context: RunContext) -> None:
        self._context, self._replica, self._record = context, context.replica, context.record
        self._stop = threading.Event()
        self._down_since: float | None = None
        self._has_database_returned = False
        self._count_times: list[float] = []
        self._active_node: str | None = None
        self._failed_over_at = -inf

    @contextmanager
    def recording(self) -> Iterator[None]:
        """Record during the block, and then store the pool's settings. Do nothing if the site has no application."""
        if not self._replica.site.application:
            yield
            return
        thread = threading.Thread(target=self._watch, daemon=True, name="application recovery")
        thread.start()
        try:
            yield
        finally:
            self._stop.set()
            thread.join(timeout=15)
            self._store_pool_settings()

    def restart_if_stuck(self) -> None:
        """Restart an application that did not follow its database back, so that the next run can begin."""
        if not (self._context.clients.has_timed_out and self._has_database_returned and self._down_since is None):
            return
        self._record.say(_("restarting the application, which did not come back by itself"))
        self._record.add_timeline_entry(Kind.APPLICATION_RESTART, self._record.now(), NO_DETAIL)
        self._context.cleanups.callback(self._context.session.close)  # its users have lost their logins
        with ThreadPoolExecutor() as threads:  # the health checks report a restart that fails
            for host in self._replica.topology.group("appservers"):
                restart = ["systemctl", "restart", "ce@*"]
                threads.submit(self._replica.exec, host.name, restart, timeout=RESTART_TIMEOUT_S)

    def _watch(self) -> None:
        next_logon_at = 0.0
        while not self._stop.wait(0.2):
            now, node = self._record.now(), self._context.sampler.active_node
            if node and node != self._active_node:
                self._active_node, self._failed_over_at = node, now if self._active_node else -inf
            if self._down_since is not None or (self._context.faults.active and now >= next_logon_at):
                self._probe_database()
                next_logon_at = now + 1
            if self._down_since is None and any(time <= now for time in self._count_times):
                self._count_times = [time for time in self._count_times if time > now]
                self._record_connections()

    def _probe_database(self) -> None:
        # A logon to a frozen node never ends. So it gets a thread that can be abandoned.
        began, logged_on = self._record.now(), threading.Event()
        logon = threading.Thread(target=self._log_on_and_off, args=(logged_on,), daemon=True)
        logon.start()
        logon.join(LOGON_TIMEOUT_S)
        if not logged_on.is_set():
            self._down_since = self._down_since or began
            return
        if self._down_since is not None:
            back_at = self._record.now()
            self._record.add_timeline_entry(Kind.DATABASE_OUTAGE, self._down_since, NO_DETAIL, until=back_at)
            self._down_since, self._has_database_returned = None, True
            self._count_times = [back_at + seconds for seconds in COUNT_AFTER_S]

    def _log_on_and_off(self, logged_on: threading.Event) -> None:
        (user, password), dsn = self._replica.database.account, self._replica.database.dsn
        # The driver raises many kinds of errors when a server dies during a logon.
        with suppress(Exception), oracledb.connect(user=user, password=password, dsn=dsn, tcp_connect_timeout=0.5):
            logged_on.set()

    def _record_connections(self) -> None:
        topology, began, servers = self._replica.topology, self._record.now(), {}
        nodes = [node.addresses[LAN] for node in topology.group("dbservers")]
        addresses = {*topology.service_addresses.values(), *nodes}
        for host in topology.group("appservers"):
            with suppress(LabError, OSError):  # a server that does not answer gives no evidence
                output = self._replica.exec(host.name, ["ss", "-HtniO"], timeout=5).stdout
                servers[host.name] = count_connections(output, addresses, self._record.now() - self._failed_over_at)
        self._record.add_timeline_entry(Kind.CONNECTIONS, began, ConnectionsDetail(servers=servers))

    def _store_pool_settings(self) -> None:
        """Search the installed release, the start command and the environment, and add the result to run.json."""
        application = self._replica.settings.variables.get("appservers", {}).get("app_server_own", {})
        launch = json.loads(base64.b64decode(application.get("settings", "")) or "{}")
        environment = [f"{name}={value}" for name, value in launch.get("environment", {}).items()]
        texts = {"site.yml": "\n".join([launch.get("start", ""), *launch.get("arguments", ()), *environment])}
        with suppress(Exception):  # a vendor's archive may be encrypted or damaged, which must not end the run
            release = Path(application["release"])
            texts |= read_text_of_files_and_archives({release.name: release}, SEARCHED_SUFFIXES)
        logs = {log.name: read_file(log).decode(errors="replace") for log in self._context.private_folder.glob("*.log")}
        names, settings = find_pool_names(logs) or find_pool_names(texts), dict.fromkeys(find_pool_settings(texts))
        pool = ConnectionPools(names=names, settings=list(settings))
        self._record.folder.update_run_json(lambda run: replace(run, pool=pool))


def count_connections(ss_output: str, database_addresses: Collection[str], since_failover_s: float) -> dict[str, int]:
    """Count a server's connections to the database by kind, from the output of `ss -HtniO`.

    A connection that has received no data since the failover leads to the failed node. It is `waiting` if it has sent
    a request after its last answer, and otherwise `idle`. The other kinds are `connecting` and `working`.
    """
    kinds = Counter[str]()
    for state, unsent, peer, rest in re.findall(r"(?m)^(\S+) +\d+ +(\d+) +\S+ +\S*?([\d.]+)\]?:\d+(.*)", ss_output):
        ages_ms = Counter({name: int(age) for name, age in re.findall(r"\blast(snd|rcv|ack):(\d+)", rest)})
        if peer not in database_addresses or state not in ("ESTAB", "CLOSE-WAIT", "SYN-SENT"):
            continue
        if state == "SYN-SENT":
            kinds["connecting"] += 1
        elif state == "CLOSE-WAIT":
            kinds["idle"] += 1
        elif ages_ms["rcv"] < since_failover_s * 1000:
            kinds["working"] += 1
        else:  # a request in the same tick of the kernel's clock as the last answer shows only by its acknowledgement
            acknowledged = 0 < ages_ms["rcv"] - ages_ms["ack"] <= DELAYED_ACK_MS
            kinds["waiting" if int(unsent) or ages_ms["snd"] < ages_ms["rcv"] or acknowledged else "idle"] += 1
    return dict(kinds)


@once_per_run
def get_recovery(context: RunContext) -> ApplicationRecovery:
    """Return the run's recorder of the application's recovery."""
    return ApplicationRecovery(context)

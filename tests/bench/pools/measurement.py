"""The measurement: eight pools, each in its own process in an application server's network, share one fault.

A client program gets the pool's name and its settings (`name=value`) as arguments. One line of input has the user, the
password, the connect string, an INSERT and a slow statement, separated by tabs. It starts four INSERTs a second,
at most 30 at a time, and repeats the slow statement in one more thread. For each request it prints two lines:
`write` or `slow`, a number, and first `begin`, then `ok` or the error. It ends with its input.
"""

import os
import shutil
import subprocess
import sys
import time
from collections.abc import Iterable, Iterator
from contextlib import ExitStack, contextmanager
from dataclasses import dataclass, field, replace
from itertools import pairwise
from math import inf
from pathlib import Path
from typing import Any

import oracledb

from lab import Hospital
from lab.core.errors import BadInput, StepFailed
from lab.core.text import Say
from lab.core.timing import TimingProfile
from lab.core.wait import deliberate_sleep, wait_until
from lab.provision.hospital import SiteReplica
from lab.rehearsal.run.scenario import Scenario
from lab.rehearsal.runner import rehearse
from lab.results.diagnosis.pools import DEFAULTS, RECOMMENDED, list_recommended_settings, read_recommended_settings
from tests.replica.drivers.clients import running_in_server_network, temporary_writes_table

HERE = Path(__file__).parent
FAULTS = {
    "power-loss": Scenario("pools", "power-loss", "active"),
    "freeze": Scenario("pools", "freeze", "active"),
    "crash": Scenario("pools", "kill-database", "active"),
    "rac": Scenario("pools", "power-loss", "active", timing=TimingProfile.RAC),
}
CONNECT_STRING = "db-scan:1521/HIS"
SLOW_STATEMENT = "BEGIN DBMS_SESSION.SLEEP(2); END;"
WATCH_S = 40  # after the database is back


@dataclass
class Request:
    """One use of a pool. The times are those of `time.monotonic()`."""

    kind: str
    began: float
    ended: float = inf
    outcome: str = ""


@dataclass
class PoolClient:
    """One pool with its defaults or its recommended settings, and its requests by their numbers."""

    pool: str
    variant: str
    requests: dict[int, Request] = field(default_factory=dict)

    @property
    def name(self) -> str:
        return f"{self.pool}, {self.variant}"

    @property
    def settings(self) -> list[str]:
        return list_recommended_settings(self.pool) if self.variant == RECOMMENDED else []

    def record_output(self, lines: Iterable[str]) -> None:
        for line in lines:
            kind, number, outcome = line.rstrip("\n").split("\t")
            request = self.requests.setdefault(int(number), Request(kind, time.monotonic()))
            if outcome != "begin":
                request.ended, request.outcome = time.monotonic(), outcome

    def select_successes(self, kind: str) -> dict[int, Request]:
        requests = self.requests.copy().items()
        return {number: request for number, request in requests if (request.kind, request.outcome) == (kind, "ok")}

    def compute_figures(self, fault_at: float, stopped_at: float, stored_rows: list[int]) -> dict[str, Any]:
        """Return one cell of the table. docs/measurements.md explains the figures; None means "not before the end"."""
        commits = self.select_successes("write")
        times = [fault_at, *sorted(write.ended for write in commits.values() if write.ended > fault_at), stopped_at]
        _, back_at = max(pairwise(times), key=lambda gap: gap[1] - gap[0])
        judged = [request for request in self.requests.values() if request.began < stopped_at - WATCH_S / 2]
        longest_s = max(request.ended - request.began for request in judged if request.ended > fault_at)
        return {
            "outage_s": round(back_at - fault_at, 1) if back_at < stopped_at else None,
            "longest_wait_s": round(longest_s, 1) if longest_s < inf else None,
            "hanging": sum(request.ended == inf for request in judged),
            "late_errors": sum(request.began > back_at and request.outcome != "ok" for request in judged),
            "commits": len(commits),
            "lost": sum(number not in stored_rows for number in commits),
        }


def build_java_client(folder: Path) -> str:
    """Fetch the pools with Maven, compile the Java client into `folder`, and return its class path."""
    if os.geteuid() != 0 or not all(map(shutil.which, ("mvn", "javac"))):
        raise BadInput("This benchmark needs root, a JDK and Maven", todo="Install them, and run it with sudo")
    goal = "org.apache.maven.plugins:maven-dependency-plugin:3.11.0:build-classpath"
    maven = ["mvn", "-q", "-B", goal, f"-Dmdep.outputFile={folder / 'jars'}"]
    if subprocess.run(maven, cwd=HERE, stdout=sys.stderr, check=False).returncode:
        raise StepFailed("Maven could not fetch the pools", where=str(HERE / "pom.xml"), todo="Check Maven's mirror")
    class_path = f"{(folder / 'jars').read_text()}:{folder}"
    subprocess.run(["javac", "-proc:none", "-cp", class_path, "-d", folder, HERE / "PoolClient.java"], check=True)
    return class_path


def measure_pools(lab: SiteReplica, fault: str, class_path: str, say: Say) -> dict[str, Any]:
    """Inject one of FAULTS while all pools are at work, and return that fault's column of the table."""
    clients = [PoolClient(pool, variant) for pool in read_recommended_settings() for variant in (DEFAULTS, RECOMMENDED)]
    jars = [Path(jar).stem for jar in class_path.split(":") if jar.endswith(".jar") and "slf4j" not in jar]
    column: dict[str, Any] = {
        "engine": lab.settings.engine,
        "versions": [*jars, f"python-oracledb-{oracledb.__version__}"],
        "settings": {client.pool: client.settings for client in clients if client.settings},
        "cells": {},
    }

    def body(hospital: Hospital) -> None:
        with temporary_writes_table(hospital):
            with _running_pools(hospital, clients, class_path):
                failed, fault_at = hospital.active, time.monotonic()
                failed.inject(FAULTS[fault].trigger)
                sampler = hospital.context.sampler
                wait_until(lambda: sampler.active_node not in (None, failed.name), 180, "a failover", interval=0.1)
                wait_until(hospital.connect, 180, "a new logon", interval=0.1).close()
                column["database_s"] = round(time.monotonic() - fault_at, 1)
                deliberate_sleep(WATCH_S)
            stopped_at = time.monotonic()
            hospital.wait_for_failover(from_=failed)
            with hospital.connect() as connection, connection.cursor() as cursor:
                for client in clients:
                    cursor.execute("SELECT row_no FROM driver_writes WHERE client = :1", [client.name])
                    column["cells"][client.name] = client.compute_figures(fault_at, stopped_at, [n for (n,) in cursor])
        requests = {client.name: list(map(repr, client.requests.values())) for client in clients}
        hospital.context.record.folder.write_json("pool-requests.json", {"fault_at": fault_at, **requests})

    scenario = replace(FAULTS[fault], limits=lab.site.limits_with_site_overrides(FAULTS[fault].limits))
    if error := rehearse(Hospital(lab), scenario.without_time_limits(), body, say).error:
        raise error
    return column


@contextmanager
def _running_pools(hospital: Hospital, clients: list[PoolClient], class_path: str) -> Iterator[None]:
    """Run the clients during the block, which begins when all of them work. A client that exits is an error."""
    java = ["java", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-cp", class_path, "PoolClient"]

    def list_unready() -> list[tuple[str, set[str]]]:
        return [
            (client.name, {request.outcome for request in client.requests.copy().values()})
            for client in clients
            if min(len(client.select_successes(kind)) for kind in ("write", "slow")) < 3
        ]

    with ExitStack() as stack:
        processes = []
        for client in clients:
            program = [sys.executable, str(HERE / "pool_client.py")] if client.pool == "python-oracledb" else java
            command = [*program, client.pool, *client.settings]
            processes.append(stack.enter_context(running_in_server_network(hospital, command, client.record_output)))
            insert = f"INSERT INTO driver_writes VALUES ('{client.name}', :1)"
            fields = (*hospital.replica.database.account, CONNECT_STRING, insert, SLOW_STATEMENT)
            print(*fields, sep="\t", file=processes[-1].stdin, flush=True)
        wait_until(lambda: not list_unready(), 90, "the pools to work", context=lambda: str(list_unready()))
        yield
        if any(process.poll() is not None for process in processes):
            raise StepFailed("A pool's client program exited during the measurement", todo="See the run's drivers.log")

"""Clients that commit numbered rows through python-oracledb, node-oracledb and JDBC, inside the replica's network.

There is one writer program for each driver. Each line of its input starts a client: name, user, password, call time-out
in milliseconds and connect string, separated by tabs. A client commits four rows a second, and logs on again after any
error. For each attempt it prints its name, the row's number, and `ok` or the error. The program ends with its input.
"""

import os
import subprocess
import sys
import threading
import time
from collections.abc import Callable, Iterable, Iterator, Mapping
from contextlib import ExitStack, contextmanager, suppress
from dataclasses import dataclass, field
from functools import partial
from itertools import pairwise
from pathlib import Path

import oracledb

from lab import Hospital
from lab.core.wait import wait_until
from standin.tests.wire.node_packages import installed
from standin.tests.wire.test_java_and_go import JAVA, class_path

HERE = Path(__file__).parent
USE_SERVERS_NAMES = 'mount --bind "$0/hosts" /etc/hosts && mount --bind "$0/resolv.conf" /etc/resolv.conf && exec "$@"'
WriterCommands = Mapping[str, list[str]]


@dataclass
class Client:
    """One driver with one connect string, and what it has seen.

    Attributes:
        acknowledged_at: The time at which each row's commit was confirmed, by the row's number.
        stored_rows: The numbers of this client's rows that the table had at the end.
    """

    driver: str
    string_name: str
    dsn: str
    call_timeout_ms: int = 2000
    acknowledged_at: dict[int, float] = field(default_factory=dict)
    errors: list[str] = field(default_factory=list)
    stored_rows: list[int] = field(default_factory=list)
    stopped_at: float = 0.0

    @property
    def name(self) -> str:
        return f"{self.driver}, {self.string_name}"

    @property
    def outage_s(self) -> float:
        """The longest time from a confirmed commit to the next one, or to the client's end."""
        times = [*self.acknowledged_at.values(), self.stopped_at]
        return max((later - earlier for earlier, later in pairwise(times)), default=0)

    def count_commits_since(self, moment: float) -> int:
        return sum(acknowledged > moment for acknowledged in [*self.acknowledged_at.values()])

    def list_rows_not_stored_once(self) -> list[int]:
        return [number for number in self.acknowledged_at if self.stored_rows.count(number) != 1]

    def __repr__(self) -> str:
        figures = f"{len(self.acknowledged_at)} commits, outage {self.outage_s:.1f} s, {len(self.errors)} errors"
        return f"{self.name}: {figures} {''.join(self.errors[-1:])}"


def build_writer_commands(folder: Path) -> WriterCommands:
    """Fetch the drivers, and return the command of each driver's writer. They read tnsnames.ora in `folder`."""
    jar = next(path for path in class_path(folder).split(":") if Path(path).name.startswith("ojdbc"))
    subprocess.run(["javac", "-d", folder, HERE / "Writer.java"], check=True)
    environment = ["env", f"TNS_ADMIN={folder}", f"NODE_PATH={installed(JAVA.with_name('node_client'))}/node_modules"]
    return {
        "Python": [*environment, sys.executable, str(HERE / "writer.py")],
        "Node": [*environment, "node", str(HERE / "writer.js")],
        "JDBC": [*environment, "java", "-XX:TieredStopAtLevel=1", "-cp", f"{jar}:{folder}", "Writer"],
    }


def wait_for_commits(clients: list[Client], timeout_s: float = 180) -> None:
    """Wait until each client has committed four more rows."""
    began = time.monotonic()

    def list_waiting() -> list[Client]:
        return [client for client in clients if client.count_commits_since(began) < 4]

    wait_until(lambda: not list_waiting(), timeout_s, "the drivers to commit", context=lambda: str(list_waiting()))


@contextmanager
def temporary_writes_table(hospital: Hospital) -> Iterator[None]:
    """Create the empty table DRIVER_WRITES, and drop it after the block."""
    with hospital.connect() as connection:
        with suppress(oracledb.DatabaseError):  # a killed test may have left it
            connection.cursor().execute("DROP TABLE driver_writes PURGE")
        connection.cursor().execute("CREATE TABLE driver_writes (client VARCHAR2(60), row_no NUMBER(9))")
    try:
        yield
    finally:
        with hospital.connect() as connection, connection.cursor() as cursor:
            cursor.execute("ALTER SESSION SET ddl_lock_timeout = 30")
            cursor.execute("DROP TABLE driver_writes PURGE")


@contextmanager
def running_clients(hospital: Hospital, commands: WriterCommands, clients: list[Client]) -> Iterator[None]:
    """Run the clients during the block. Then fill in their `stored_rows`, print their figures, and drop the table."""
    with temporary_writes_table(hospital), ExitStack() as stack:
        stack.callback(_read_stored_rows, hospital, clients)
        for driver, command in commands.items():
            own = {client.name: client for client in clients if client.driver == driver}
            record = partial(_record_attempts, clients=own)
            writer = stack.enter_context(running_in_server_network(hospital, command, record))
            for client in own.values():
                fields = (client.name, *hospital.replica.database.account, client.call_timeout_ms, client.dsn)
                print(*fields, sep="\t", file=writer.stdin, flush=True)
        yield


def _read_stored_rows(hospital: Hospital, clients: list[Client]) -> None:
    with hospital.connect() as connection, connection.cursor() as cursor:
        for client in clients:
            cursor.execute("SELECT row_no FROM driver_writes WHERE client = :1", [client.name])
            client.stored_rows = [number for (number,) in cursor]
            hospital.context.record.say(repr(client))


@contextmanager
def running_in_server_network(
    hospital: Hospital, command: list[str], read_output: Callable[[Iterable[str]], None]
) -> Iterator[subprocess.Popen[str]]:
    """Run a program of this machine with the network and the host names of an application server."""
    server = hospital.replica.container("appserver-1").attrs
    enter = ["nsenter", "--net", "--uts", "--target", str(server["State"]["Pid"]), "unshare", "--mount"]
    enter += ["sh", "-c", USE_SERVERS_NAMES, str(Path(server["HostsPath"]).parent)]
    pipe, variables = subprocess.PIPE, {"PATH": os.environ["PATH"]}  # without this machine's proxy
    with (
        (hospital.context.record.folder.log_folder / "drivers.log").open("a") as log,
        subprocess.Popen([*enter, *command], stdin=pipe, stdout=pipe, stderr=log, text=True, env=variables) as program,
    ):
        reader = threading.Thread(target=read_output, args=(program.stdout,))
        reader.start()
        try:
            yield program
        finally:
            program.kill()
            reader.join()


def _record_attempts(lines: Iterable[str], clients: Mapping[str, Client]) -> None:
    for line in lines:
        name, number, outcome = line.rstrip("\n").split("\t")
        if outcome == "ok":
            clients[name].acknowledged_at[int(number)] = time.monotonic()
        else:
            clients[name].errors.append(outcome)
    for client in clients.values():
        client.stopped_at = time.monotonic()

"""`lab measure` as a process, and the independent instruments that it is compared with. The live test uses them too.

With $LAB_MEASURE_PROGRAM, such as the `lab` of an installed wheel, that program runs as the user `nobody`.
"""

import json
import os
import re
import signal
import subprocess
import sys
import tempfile
import threading
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from itertools import pairwise
from pathlib import Path

import oracledb

from lab.core.settings import PROJECT
from lab.core.wait import deliberate_sleep, wait_until

NOBODY, PASSWORD, TIMEOUT_S = 65534, "Probe_2026x", 2
PAGES = (PROJECT / "docs/how-to/measure.md", PROJECT / "docs/reference/measure.md")
LOG_STATEMENTS = "ALTER ROLE probe SET log_statement = 'all'"  # for the stand-in's PostgreSQL, before any logon
TABLE = ("--table", "lab_probe")


def read_guides_sql(block: int) -> list[str]:
    """Return the statements that the DBA runs (block 0), or those that the command sends (block 1)."""
    text = re.findall(r"(?s)```sql\n(.*?)```", "".join(page.read_text() for page in PAGES))[block]
    return re.findall(r"(?m)^(\w.*);$", text.replace("your password", PASSWORD))


def run_sql(dsn: str, *statements: str, user: str = "probe", password: str = PASSWORD) -> list:
    with oracledb.connect(user=user, password=password, dsn=dsn) as session, session.cursor() as cursor:
        session.autocommit = True
        for statement in statements:
            cursor.execute(statement)
        return cursor.fetchall() if cursor.description else []


@contextmanager
def find_undocumented_statements(dsn: str, read_log: Callable[[], str]) -> Iterator[set[str]]:
    """Afterwards, the result has what the stand-in logged in the block, but does not log for the guide's statements.

    The log has translations and the stand-in's own statements, so a plain client sends the guide's for comparison.
    """

    def parse(log: str) -> set[str]:
        statements = re.findall(r"LOG:  (?:statement|execute [^:]*): (.*)", log)
        return {re.sub(r"'[^']*'|\d+", "?", statement) for statement in statements}

    undocumented, start = set(), len(read_log())
    for number in range(3):
        with oracledb.connect(user="probe", password=PASSWORD, dsn=dsn) as session:
            for statement in read_guides_sql(1):
                values = [f"guide {time.time_ns()}", number if "INSERT" in statement else "x"][: statement.count(":")]
                with session.cursor() as cursor:
                    cursor.execute(statement, values)
    control = read_log()
    yield undocumented
    logged = parse(read_log()[len(control) :])
    print("the database logged:", *sorted(statement[:150] for statement in logged), sep="\n  ")
    assert any("insert into" in statement.lower() for statement in logged)
    undocumented |= logged - parse(control[start:])


class Command:
    """The `lab` command in a working folder of its own."""

    def __init__(self, folder: Path) -> None:
        self.folder, self.processes = folder, list[subprocess.Popen]()
        self.password_file = folder / "probe.password"
        self.password_file.write_text(PASSWORD + "\n")
        self.environment = {"LAB_RUNS": f"{folder}/runs", "LAB_STATE": f"{folder}/.lab", "TNS_ADMIN": str(folder)}
        if program := os.environ.get("LAB_MEASURE_PROGRAM"):
            user = f"setpriv --reuid {NOBODY} --regid {NOBODY} --clear-groups"
            self.program = [*user.split(), program]
            for path in (folder, self.password_file):
                os.chown(path, NOBODY, NOBODY)
        else:
            self.program = [sys.executable, "-m", "lab.cli"]
            self.environment["PYTHONPATH"] = f"{PROJECT}:{PROJECT}/lab/standin/src"

    def lab(self, *words: str) -> Command:
        self._log = self.folder / f"output-{len(self.processes)}"
        with self._log.open("w") as log:
            self.process = subprocess.Popen(
                ["env", "--default-signal=INT", *self.program, *words],  # a background job inherits "ignore"
                cwd=self.folder,
                env=self.environment,
                stdin=subprocess.PIPE,
                stdout=log,
                stderr=log,
                bufsize=0,
            )
        self.processes.append(self.process)
        return self

    def measure(self, *words: str) -> Command:
        return self.lab("measure", "--user=probe", "--password-file=probe.password", f"--timeout={TIMEOUT_S}", *words)

    def start(self, *words: str, serving: str = "#1") -> None:
        """Start measuring, and wait until the target `serving` is served."""
        self.measure(*words)
        wait_until(lambda: "Type a line" in self.output, 120, "the start", context=lambda: self.output)
        self.path = Path(re.findall(r"(?m)^run: (.*)", self.output)[0])
        self.wait_for_service(serving)

    def finish_later(self) -> int:
        return self.lab("measure", "--finish", str(self.path), "--password-file=probe.password").wait()

    def wait_for_service(self, target: str = "#1") -> None:
        """Wait for two more answers to each client of a target."""
        seen = len(self.ledger)

        def served() -> bool:
            kinds = [r["operation"] for r in self.ledger[seen:] if r["server"] == target and r["phase"] == "ok"]
            return min(map(kinds.count, ("session", "logon"))) >= 2

        wait_until(served, 90, f"service at {target}", interval=0.5, context=lambda: self.output)

    def wait(self) -> int:
        status = self.process.wait(120)
        print(self.output)
        return status

    def pause(self, seconds: float) -> None:
        self.process.send_signal(signal.SIGSTOP)
        deliberate_sleep(seconds)
        self.process.send_signal(signal.SIGCONT)
        self.wait_for_service()

    def interrupt(self) -> int:
        self.process.send_signal(signal.SIGINT)
        return self.wait()

    @property
    def output(self) -> str:
        return self._log.read_text()

    @property
    def ledger(self) -> list[dict]:
        lines = (self.path / "history.jsonl").read_text().split("\n")[:-1]
        return [record for record in map(json.loads, lines) if "phase" in record]

    @property
    def run(self) -> dict:
        return json.loads((self.path / "run.json").read_text())

    def finding(self, name: str) -> dict:
        return next(f for f in json.loads((self.path / "verdict.json").read_text())["findings"] if f["checker"] == name)

    def longest_outage_s(self, kind: str) -> float:
        seconds = re.findall(rf"(?m)^#1 .*, {kind}: ([\d.]+) s", "\n".join(self.finding("outage")["details"]))
        return max(map(float, seconds), default=0.0)

    def assert_loss_is_what_a_select_finds(self, dsn: str) -> int:
        key, finding = self.run["key"], self.finding("lost-rows")
        there = {row for (row,) in run_sql(dsn, f"SELECT lab_row FROM lab_probe WHERE lab_run = '{key}'")}
        acknowledged = [r for r in self.ledger if r["key"] and r["phase"] == "ok"]
        ranges = re.findall(r"(?m)^(#\d).* numbers from (\d+) to (\d+)", "\n".join(finding["details"]))
        reported = {
            int(r["key"])
            for r in acknowledged
            for target, first, last in ranges
            if r["server"] == target and int(first) <= int(r["key"]) <= int(last)
        }
        assert reported == {int(r["key"]) for r in acknowledged} - there
        assert finding["figures"]["lost"] == len(reported)
        assert there
        return len(reported)


@contextmanager
def new_command() -> Iterator[Command]:
    with tempfile.TemporaryDirectory(prefix="measure-") as folder:  # pytest's own folders are closed to other users
        command = Command(Path(folder))
        try:
            yield command
        finally:
            for process in command.processes:
                process.kill()
                process.communicate()


class PlainLoop:
    """What a DBA would write: every 0.1 s a commit on one session, or else a logon and a query."""

    def __init__(self, dsn: str, keeps_session: bool) -> None:
        self._dsn, self._keeps_session, self._stop, self.answers = dsn, keeps_session, threading.Event(), list[float]()

    def __enter__(self) -> PlainLoop:
        threading.Thread(target=self._run, daemon=True).start()
        self.wait_for_answer()
        return self

    def __exit__(self, *error: object) -> None:
        self._stop.set()

    def wait_for_answer(self) -> None:
        seen = len(self.answers)
        wait_until(lambda: len(self.answers) > seen + 1, 90, "an answer to the plain loop")

    @property
    def longest_outage_s(self) -> float:
        return max(later - earlier for earlier, later in pairwise(self.answers))

    def _log_on(self) -> oracledb.Connection:
        """Log on in a thread, because the driver has no time-out for a server that goes silent in a logon."""
        sessions = []

        def connect() -> None:
            with suppress(Exception):
                sessions.append(oracledb.connect(user="probe", password=PASSWORD, dsn=self._dsn))

        (thread := threading.Thread(target=connect, daemon=True)).start()
        thread.join(TIMEOUT_S)
        return sessions[0]

    def _run(self) -> None:
        while not self._stop.wait(0.1):
            with suppress(Exception), self._log_on() as session, session.cursor() as cursor:
                session.call_timeout = TIMEOUT_S * 1000
                while self._keeps_session and not self._stop.is_set():
                    cursor.execute("INSERT INTO lab_probe VALUES (:1, 0)", [f"plain {time.time_ns()}"])
                    session.commit()
                    self.answers.append(time.monotonic())
                    self._stop.wait(0.1)
                if cursor.execute("SELECT open_mode FROM v$database").fetchall() == [("READ WRITE",)]:
                    self.answers.append(time.monotonic())


@contextmanager
def compared_with_plain_loops(command: Command, dsn: str, *words: str) -> Iterator[dict[str, tuple[float, float]]]:
    """Measure the block's fault. Afterwards, the result has (the command's, the loop's) outage for each client."""
    figures = {}
    command.start(dsn, *words)
    with PlainLoop(dsn, True) as session, PlainLoop(dsn, False) as logon:
        yield figures
        command.wait_for_service()
        session.wait_for_answer()
        logon.wait_for_answer()
    command.interrupt()
    for kind, loop in (("open session", session), ("new logon", logon)):
        figures[kind] = command.longest_outage_s(kind), round(loop.longest_outage_s, 2)
    print("outages in s (lab measure, plain loop):", figures)


def assert_agreement(figures: dict[str, tuple[float, float]]) -> None:
    assert figures, figures
    assert all(ours > 0 and abs(ours - plain) <= 0.5 for ours, plain in figures.values()), figures

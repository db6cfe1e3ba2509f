"""A smoke test of the database engine on one temporary server, with a replica's programs and settings."""

import json
import math
import secrets
import threading
import time
from collections.abc import Callable
from contextlib import suppress
from dataclasses import dataclass, field
from typing import Any

import oracledb

from lab.core.errors import LabError, StepFailed
from lab.core.text import _, labelled
from lab.core.wait import deliberate_sleep
from lab.replica.docker.execution import CompletedCommand, run_in_container
from lab.replica.images.engines.engine import Engine
from lab.replica.images.engines.registry import get_engine
from lab.replica.images.golden import ON_A_VOLUME, GoldenImageBuilder
from lab.services.emergency.datapump import (
    COMPLETED_STATUSES,
    REPLACE,
    build_import_arguments,
    find_error_lines,
    find_losses,
    matches_dump,
    summarise_errors,
)

REPORT = "doctor.json"  # in the lab's state folder
WRITE_DURATION_S = 3.0  # seconds, until everything is killed
TIMEOUT_S = 1800  # seconds for one command
TIMEOUT_FACTOR = 4.0  # ratio of a time-out to the measured duration
CLOSED = 7  # exit status of `lab-engine status`
DUMP, PARFILE = "trial.dmp", "/run/trial.par"
WRITER = """WHENEVER SQLERROR EXIT FAILURE
CREATE USER trial IDENTIFIED BY "{}";
GRANT CREATE SESSION, CREATE TABLE, CREATE SEQUENCE, UNLIMITED TABLESPACE TO trial;
EXIT
"""


@dataclass
class EngineSmokeTest:
    """A test that creates, exports, imports, crashes and stops a database on one temporary server.

    Attributes:
        server: The container of a configured database server with empty storage.
        seconds: The duration of each step that passed.
        problems: An error message for each step that failed.
        failed: The same messages, and that of the standby's test, by step.
        skipped: The steps that did not run because an earlier step failed.
        warnings: Data Pump's warnings.
        log: The last lines of the database's logs.
    """

    builder: GoldenImageBuilder
    server: str
    seconds: dict[str, float] = field(default_factory=dict)
    problems: list[str] = field(default_factory=list)
    failed: dict[str, str] = field(default_factory=dict)
    skipped: list[str] = field(default_factory=list)
    warnings: list[str] = field(default_factory=list)
    log: str = ""

    def run(self, prove_backup: Callable[[str], str]) -> None:
        """Run all steps of the smoke test, which takes a few minutes.

        Args:
            prove_backup: Takes a backup in the given container, proves it on another one, and returns the warnings.
        """
        self._run_timed_step(
            "create", _("creating the database"), lambda: self.builder.create_database(self.server), required_step=""
        )
        self._run_timed_step(
            "schema",
            _("applying the hospital's schema and data"),
            lambda: self.builder.load_schema_and_data(self.server, self._owner),
        )
        self._run_timed_step("status", _("checking that it is open"), self._require_database_open)
        self._run_timed_step(
            "probe",
            _("committing as the cluster does"),
            lambda: self._run_on_server(self._configured_engine.command_by_database_action["probe"]),
        )
        self._run_timed_step("export", _("exporting as the nightly copy does"), self._export_dump)
        self._run_timed_step(
            "import", _("importing and comparing the copy"), self._import_dump_and_verify_data, required_step="export"
        )
        self._run_timed_step(
            "backup", _("taking a backup and proving it, as the procedures do"), lambda: self._try_backup(prove_backup)
        )
        self._run_timed_step(
            "recover", _("killing it while it writes, and starting it again"), self._crash_database_and_verify_recovery
        )
        self._run_timed_step("stop", _("shutting it down"), self._stop_database)
        self.log = run_in_container(
            self.server, [self._configured_engine.command_by_database_action["log"]], check=False
        ).stdout

    def suggest_timeouts(self) -> dict[str, int]:
        """Return longer database time-outs for a slow machine, as {Ansible variable: seconds}.

        Each value is four times the measured duration, and is included only if it exceeds the default.
        """
        durations = {**self.seconds, "start": max(self.seconds.get(name, 0) for name in ("create", "recover"))}
        return {
            f"db_engine_{name}_timeout": math.ceil(TIMEOUT_FACTOR * durations[name])
            for name, seconds in self._configured_engine.default_timeouts.items()
            if TIMEOUT_FACTOR * durations.get(name, 0) > seconds
        }

    @property
    def _configured_engine(self) -> Engine:
        return get_engine(self.builder.topology.settings.engine)

    @property
    def _owner(self) -> str:
        """The account that the servers export. With a site it is the site's, and gets the sample's data here."""
        return str(self.builder.topology.group("dbservers")[0].vars.get("dump_source_schema", "HIS"))

    def _run_timed_step(
        self, name: str, message: str, action: Callable[[], object], required_step: str = "create"
    ) -> None:
        if required_step and required_step not in self.seconds:
            self.skipped.append(name)
            return
        self.builder.say(message)
        begin = time.monotonic()
        try:
            action()
            self.seconds[name] = round(time.monotonic() - begin, 1)
        except (LabError, oracledb.Error, OSError) as error:
            self.problems.append(StepFailed(labelled(name, error)).format_one_line())
            self.failed[name] = self.problems[-1]

    def _run_on_server(self, *argv: str, **options: Any) -> CompletedCommand:
        return run_on_smoke_test_server(self.server, *argv, **options)

    def _require_database_open(self) -> None:
        if self._run_on_server("lab-engine", "status", allowed=(0, CLOSED)).status == CLOSED:
            names = self._run_on_server("ps", "-u", self._configured_engine.os_user, "-o", "args=").stdout.splitlines()
            processes = ", ".join(name.split()[0] for name in names[:5])
            raise StepFailed(_("The open database counts as closed"), where=_("its processes: {}").format(processes))

    def _export_dump(self) -> None:
        answer = json.loads(
            self._run_on_server("lab-dump-source", "export", DUMP, user=self._configured_engine.os_user).stdout
        )
        self._judge_completed_job("expdp", answer["warning"])

    def _judge_completed_job(self, program: str, output: str) -> None:
        """Keep Data Pump's errors as a warning. Raise StepFailed if rows or objects were lost."""
        if errors := summarise_errors(output):
            if find_losses(output):
                raise StepFailed(f"{program}: {errors}")
            self.warnings.append(f"{program}: {errors}")

    def _import_dump_and_verify_data(self) -> None:
        password = self._run_on_server("sed", "-n", "/^ENCRYPTION_PASSWORD=/p", "/etc/lab-dump-source.par").stdout
        self._run_on_server(
            "install", "-o", self._configured_engine.os_user, "-m", "0400", "/dev/stdin", PARFILE, stdin=password
        )
        copy = build_import_arguments(DUMP, self._owner, "TRIAL_COPY", PARFILE)
        result = self._run_on_server("impdp", *copy, REPLACE, allowed=COMPLETED_STATUSES)
        self._judge_completed_job("impdp", result.stdout + result.stderr)
        output = self._run_on_server("lab-dumpcheck", *copy, allowed=(0, 1)).stdout
        if failures := find_dump_import_problems(json.loads(output or "{}")):
            raise StepFailed(failures[0])

    def _try_backup(self, prove_backup: Callable[[str], str]) -> None:
        if warning := prove_backup(self.server):
            self.warnings.append(f"backup: {warning}")

    def _crash_database_and_verify_recovery(self) -> None:
        """Kill the database during writes, restart it, and check for lost commits and reused sequence numbers."""
        password, acknowledged = f"T{secrets.token_hex(10)}", list[int]()
        self._run_on_server("sqlplus", "-s", "/", "as", "sysdba", stdin=WRITER.format(password))
        connection = self._connect(password)
        connection.cursor().execute("CREATE TABLE trial_rows (id NUMBER PRIMARY KEY)")
        connection.cursor().execute("CREATE SEQUENCE trial_numbers")
        writer = threading.Thread(target=_insert_rows_until_failure, args=(connection, acknowledged), daemon=True)
        writer.start()
        deliberate_sleep(WRITE_DURATION_S)
        self._run_on_server("lab-engine", "kill")
        writer.join(60)
        self._run_on_server("lab-engine", "start")
        with self._connect(password) as connection, connection.cursor() as cursor:
            stored_ids = {number for (number,) in cursor.execute("SELECT id FROM trial_rows")}
            (next_id,) = cursor.execute("SELECT trial_numbers.NEXTVAL FROM dual").fetchone() or (0,)
        if failures := find_crash_recovery_problems(acknowledged, stored_ids, next_id):
            raise StepFailed(failures[0])

    def _stop_database(self) -> None:
        """Shut the database down cleanly, and verify that it has stopped.

        The database's own shutdown command runs before `lab-engine stop`, because `lab-engine stop`
        would hide a failed shutdown by killing the processes.
        """
        self._run_on_server(self._configured_engine.command_by_database_action["stop"])
        self._run_on_server("lab-engine", "stop")
        self._run_on_server("lab-engine", "status", allowed=(CLOSED,))

    def _connect(self, password: str) -> oracledb.Connection:
        """Open a database connection as the test user `trial`, through the listener on port 1521."""
        address = read_container_address(self.builder, self.server)
        return oracledb.connect(
            user="trial", password=password, dsn=f"{address}:1521/{self._configured_engine.service}"
        )


def run_on_smoke_test_server(
    server: str, *argv: str, allowed: tuple[int, ...] = (0,), stdin: str = "", user: str | None = None
) -> CompletedCommand:
    """Run a command on a temporary server. Raises StepFailed with the engine's last errors or output line."""
    command = [*ON_A_VOLUME, *argv]
    result = run_in_container(server, command, timeout=TIMEOUT_S, check=False, stdin=stdin, user=user)
    if result.status not in allowed:
        output = f"{result.stdout}\n{result.stderr}".strip()
        last = find_error_lines(output)[-5:] or output.splitlines()[-1:]
        raise StepFailed(_("{} exited with status {}").format(argv[0], result.status), where="; ".join(last))
    return result


def read_container_address(builder: GoldenImageBuilder, server: str) -> str:
    """Return the IP address of a temporary server."""
    networks = builder.client.containers.get(server).attrs["NetworkSettings"]["Networks"]
    return str(next(iter(networks.values()))["IPAddress"])


def find_crash_recovery_problems(committed_ids: list[int], stored_ids: set[int], next_id: int) -> list[str]:
    """Return an error message in a list if a crash removed committed rows or made a sequence repeat.

    Args:
        committed_ids: The row ids committed before the crash. An empty list is also an error.
        stored_ids: The row ids found in the table after recovery.
        next_id: The first value that the sequence returned after recovery.
    """
    if not committed_ids:
        return [_("No row could be written")]
    if lost := set(committed_ids) - stored_ids:
        return [_("{0} of {1} acknowledged commits are lost after a crash").format(len(lost), len(committed_ids))]
    return [_("After a crash a sequence gives {} again").format(next_id)] if next_id <= max(committed_ids) else []


def find_dump_import_problems(dumpcheck_result: dict[str, Any]) -> list[str]:
    """Return an error message in a list if the imported data differ from the dump, or else an empty list.

    `dumpcheck_result` is the parsed JSON output of `lab-dumpcheck`.
    """
    if matches_dump(dumpcheck_result):
        return []
    return [
        _("The import differs from its dump: {}").format(
            (dumpcheck_result.get("different") or [_("nothing was compared")])[0]
        )
    ]


def _insert_rows_until_failure(connection: oracledb.Connection, committed_ids: list[int]) -> None:
    """Insert and commit rows until a database error occurs. Append each committed id to `committed_ids`."""
    with suppress(oracledb.Error), connection, connection.cursor() as cursor:
        while True:
            (number,) = cursor.execute("SELECT trial_numbers.NEXTVAL FROM dual").fetchone() or (0,)
            cursor.execute("INSERT INTO trial_rows VALUES (:1)", [number])
            connection.commit()
            committed_ids.append(number)

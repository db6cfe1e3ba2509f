"""Running other programs: the main database's export over SSH, and Data Pump and SQL*Plus on this server."""

from __future__ import annotations

import hashlib
import json
import os
import pwd
import shutil
import subprocess
import time
from collections.abc import Sequence
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path
from typing import Any, BinaryIO

from lab.core.atomic import open_atomically
from lab.core.errors import StepFailed
from lab.services.emergency.accounts import drop_account
from lab.services.emergency.datapump import (
    COMPLETED_STATUSES,
    REPLACE,
    build_import_arguments,
    find_data_errors,
    find_error_cause,
    matches_dump,
    summarise_errors,
)
from lab.services.emergency.settings import EmergencySettings, MainServerSettings

DROP_TIMEOUT_S = 3600
USER_EXISTS = "ORA-01920"
CHUNK = 1 << 20
# A dump is flushed and deleted in such steps. Gigabytes at once hold up all commits on the same disk for seconds.
STEP_BYTES = 16 * CHUNK
SSH = ("-o", "BatchMode=yes", "-o", "StrictHostKeyChecking=yes", "-o", "ConnectTimeout=10", "-o", "LogLevel=ERROR")
SSH_KEEPALIVE = ("-o", "ServerAliveInterval=5", "-o", "ServerAliveCountMax=6")


@dataclass(frozen=True)
class Deadline:
    """A deadline on the monotonic clock, in seconds."""

    until: float

    @property
    def remaining_s(self) -> float:
        """The seconds until the deadline. Raises StepFailed if it has passed."""
        seconds = self.until - time.monotonic()
        if seconds <= 0:
            raise StepFailed("The copy would be late", todo="Find out why it takes longer than before")
        return seconds


@dataclass(frozen=True)
class DataPumpDumpFile:
    """A Data Pump dump file, as reported by the main database server.

    `size` is in bytes. `sha256` is empty until the file is sent. `warning` holds the export's error lines.
    A backup also has `written_at`, in Unix seconds, and `counted`, the output of `lab-schema-rows` before its export.
    """

    name: str
    size: int
    sha256: str = ""
    warning: str = ""
    written_at: int = 0
    counted: str = ""


@dataclass(frozen=True)
class MainServerDumpClient:
    """The SSH client for the dump commands on the main database server (role dump_source)."""

    source: MainServerSettings
    deadline: Deadline

    def require_space_on_main(self, name: str, needed_bytes: int) -> None:
        """Raise StepFailed unless the main server has `needed_bytes` free. The previous dump counts as free space."""
        run_program(self._build_ssh_command("room", name, str(needed_bytes)), 60, "The main server's disk is too full")

    def export(self, name: str, tables_without_rows: Sequence[str]) -> DataPumpDumpFile:
        """Run a consistent Data Pump export on the main server, and return the dump file's name and size.

        The tables listed in `tables_without_rows` are exported without their rows. Raise StepFailed if the export
        fails.
        """
        output = run_program(
            self._build_ssh_command("export", name, *tables_without_rows),
            self.deadline.remaining_s,
            "The export failed",
        )
        dump = _parse_dump_reply(name, (output.splitlines() or [""])[-1])
        require_no_data_error(dump.warning, "The export failed")
        return dump

    def export_to_local_folder(
        self, name: str, tables_without_rows: Sequence[str], folder: Path, owner: str
    ) -> DataPumpDumpFile:
        """Export a dump directly into the local folder `folder`, as the account `owner`. Raises StepFailed."""
        seconds = str(int(self.deadline.remaining_s) + 1)
        serve = ["/usr/lib/openssh/sftp-server", "-u", "0077", "-d", str(folder)]
        try:
            account = pwd.getpwnam(owner)
            rights: dict[str, Any] = {"user": account.pw_uid, "group": account.pw_gid, "extra_groups": []}
            sftp_server = subprocess.Popen(serve, stdin=subprocess.PIPE, stdout=subprocess.PIPE, **rights)
        except (OSError, KeyError) as error:
            raise StepFailed("The export failed", where=str(error)) from None
        with sftp_server:
            result = subprocess.run(
                ["timeout", seconds, *self._build_ssh_command("straight", name, *tables_without_rows)],
                stdin=sftp_server.stdout, stdout=sftp_server.stdin, stderr=subprocess.PIPE, errors="replace",
            )  # fmt: skip
            sftp_server.terminate()
        last_line = (result.stderr.strip().splitlines() or [f"ssh exited with status {result.returncode}"])[-1]
        if result.returncode:
            raise StepFailed("The export failed", where=last_line)
        dump = _parse_dump_reply(name, last_line)
        require_no_data_error(dump.warning, "The export failed")
        if (size := (folder / name).stat().st_size) != dump.size:
            raise StepFailed("The dump arrived truncated", where=f"{size} of {dump.size} bytes")
        return dump

    def fetch(self, dump: DataPumpDumpFile, target: Path) -> None:
        """Download a dump, and keep it only if its size and checksum match. Raises StepFailed."""
        with open_atomically(target, 0o600, only_writer=True) as file:
            sent, digest = self._download_and_hash(dump, file)
            if (size := file.tell()) != dump.size:
                raise StepFailed("The dump arrived truncated", where=f"{size} of {dump.size} bytes")
            if digest != sent.sha256:
                raise StepFailed("The dump arrived damaged", where=f"{dump.name}: its checksum differs")

    def remove(self, name: str) -> None:
        """Delete a dump on the main server."""
        run_program(self._build_ssh_command("remove", name), 300, "The dump could not be removed at its source")

    def describe_backup(self, name: str) -> DataPumpDumpFile:
        """Return what the main server has stored about a backup. Raises StepFailed."""
        output = run_program(self._build_ssh_command("describe", name), 60, "The backup cannot be fetched")
        return _parse_dump_reply(name, output.rpartition("\n")[2])

    def remove_backups_before(self, name: str) -> None:
        """Delete the main server's backups that are older than this one. Raises StepFailed."""
        run_program(self._build_ssh_command("prune", name), self.deadline.remaining_s, "Older backups were not removed")

    def _download_and_hash(self, dump: DataPumpDumpFile, file: BinaryIO) -> tuple[DataPumpDumpFile, str]:
        """Download a dump file from the main server into `file`.

        Return a pair: the size and checksum that the main server reported, and the received data's SHA-256.
        """
        digest = hashlib.sha256()
        with subprocess.Popen(
            ["timeout", str(int(self.deadline.remaining_s) + 1), *self._build_ssh_command("fetch", dump.name)],
            stdin=subprocess.DEVNULL,
            stdout=subprocess.PIPE,
            stderr=subprocess.PIPE,
        ) as process:
            assert process.stdout is not None
            assert process.stderr is not None
            while piece := process.stdout.read(CHUNK):
                file.write(piece)
                digest.update(piece)
                if file.tell() % STEP_BYTES == 0:
                    os.fdatasync(file)
            output = process.stderr.read().decode(errors="replace").strip()
        last_line = (output.splitlines() or [f"ssh exited with status {process.returncode}"])[-1]
        if process.returncode:
            raise StepFailed("The dump did not arrive", where=last_line)
        return _parse_dump_reply(dump.name, last_line), digest.hexdigest()

    def _build_ssh_command(self, *arguments: str) -> list[str]:
        options = [
            "-p",
            str(self.source.port),
            "-i",
            self.source.key,
            "-o",
            f"UserKnownHostsFile={self.source.known_hosts}",
        ]
        return ["ssh", *SSH, *SSH_KEEPALIVE, *options, f"{self.source.user}@{self.source.host}", *arguments]


def require_no_data_error(output: str, failure_message: str) -> None:
    """Raise StepFailed with this message if Data Pump's output has an error about a table or its rows."""
    if errors := find_data_errors(output):
        raise StepFailed(failure_message, where=summarise_errors(f"{errors[0]}\n{output}"))


def delete_in_steps(dump: Path) -> None:
    """Delete a large file, if it exists."""
    with suppress(OSError), open(os.open(dump, os.O_WRONLY | os.O_NOFOLLOW), "wb") as file:
        for size in range(dump.stat().st_size - STEP_BYTES, 0, -STEP_BYTES):
            file.truncate(size)
            os.fsync(file)
    dump.unlink(missing_ok=True)


def _parse_dump_reply(name: str, line: str) -> DataPumpDumpFile:
    try:
        values = json.loads(line)
        return DataPumpDumpFile(
            name,
            int(values["size"]),
            str(values.get("sha256", "")),
            str(values.get("warning", "")),
            int(values.get("written_at", 0)),
            str(values.get("counted", "")),
        )
    except (ValueError, KeyError, TypeError, AttributeError):
        raise StepFailed("The source gave no answer", where=line[-200:]) from None


@dataclass(frozen=True)
class LocalDatabase:
    """The emergency server's local database, accessed with Oracle's tools as SYSDBA."""

    settings: EmergencySettings
    deadline: Deadline

    def recreate_schema(self, schema: str, grants: Sequence[str] = ()) -> None:
        """Drop and recreate the schema for a new copy, with these further privileges. Raises StepFailed or TimedOut."""
        self._drop_account(schema)
        script = f'CREATE USER {schema} IDENTIFIED BY "{self.settings.password}";\n'
        for privilege in ("UNLIMITED TABLESPACE", *grants):
            script += f"GRANT {privilege} TO {schema};\n"
        if self.settings.own.character_set_sql:
            script += f"{self.settings.own.character_set_sql};\n"
        self._run_sqlplus(script, "The schema for the copy could not be created")
        for privilege in self.settings.own.privileges:
            with suppress(StepFailed):  # this engine lacks the view, and so does the main database
                self.run_statements([f"GRANT {privilege} TO {schema}"], "The copy did not get its privileges")

    def ensure_locked_account(self, name: str) -> None:
        """Create an account that cannot log on, unless one has this name. Raises StepFailed."""
        statement = f'CREATE USER {name} IDENTIFIED BY "{self.settings.password}" ACCOUNT LOCK'
        try:
            self.run_statements([statement], f"The account {name} could not be created")
        except StepFailed as error:
            if USER_EXISTS not in str(error):
                raise

    def run_statements(self, statements: Sequence[str], failure_message: str) -> None:
        """Run SQL statements. Raise StepFailed with this message if one fails."""
        self._run_sqlplus("".join(f"{statement};\n" for statement in statements), failure_message)

    def drop_schema(self, schema: str) -> None:
        """Drop a schema if it exists, even after the deadline. Raises StepFailed or TimedOut."""
        database = LocalDatabase(self.settings, Deadline(time.monotonic() + DROP_TIMEOUT_S))
        database._drop_account(schema)

    def import_dump(self, dump: Path, schema: str) -> str:
        """Import a dump into a schema, and return Data Pump's output. Raise StepFailed unless the job completes."""
        arguments = ["impdp", *self._build_import_arguments(dump, schema), REPLACE]
        return run_program(
            arguments, self.deadline.remaining_s, "The import failed", allowed_exit_codes=COMPLETED_STATUSES
        )

    def compare_with_dump(self, dump: Path, schema: str, import_output: str = "") -> dict[str, Any]:
        """Compare the imported tables in `schema` with the dump file, and return the comparison report.

        Raise StepFailed if the data differs, or if the output of `impdp` has an error about a table or its rows.
        """
        answer = self.read_comparison(dump, schema)
        if not matches_dump(answer):
            differences = answer.get("different") or ["nothing was compared"]
            import_error = summarise_errors(import_output)
            difference = str(differences[0]) + (f"; the import reported {import_error}" if import_error else "")
            raise StepFailed("The copy differs from its dump", where=difference)
        require_no_data_error(import_output, "The import reported an error")
        return answer

    def read_comparison(self, dump: Path, schema: str) -> dict[str, Any]:
        """Return the report of `lab-dumpcheck`, whatever it finds. Raise StepFailed if it gives none."""
        arguments = ["lab-dumpcheck", *self._build_import_arguments(dump, schema)]
        output = run_program(
            arguments, self.deadline.remaining_s, "The copy could not be compared", allowed_exit_codes=(0, 1)
        )
        try:
            answer: dict[str, Any] = json.loads(output.splitlines()[-1])
        except (IndexError, ValueError):
            raise StepFailed("The copy could not be compared", where=output[-200:]) from None
        return answer

    def _build_import_arguments(self, dump: Path, schema: str) -> list[str]:
        return build_import_arguments(dump.name, self.settings.owner, schema, str(self.settings.parfile))

    def _drop_account(self, schema: str) -> None:
        failure_message = f"The schema {schema} could not be dropped"
        drop_account(schema, lambda statement: self.run_statements([statement], failure_message))

    def _run_sqlplus(self, script: str, failure_message: str) -> None:
        text = f"ALTER SESSION SET CONTAINER = {self._pdb_name};\n{script}EXIT\n"
        command = ["sqlplus", "-s", "/", "as", "sysdba"]
        output = run_program(command, self.deadline.remaining_s, failure_message, allowed_exit_codes=(0, 1), stdin=text)
        for line in output.splitlines():
            if "ORA-" in line:
                raise StepFailed(failure_message, where=line.strip())

    @property
    def _pdb_name(self) -> str:
        return self.settings.dsn.rpartition("/")[2]


def run_program(
    arguments: Sequence[str],
    timeout_s: float,
    failure_message: str,
    *,
    allowed_exit_codes: Sequence[int] = (0,),
    stdin: str | None = None,
) -> str:
    """Run a program, and return its standard error followed by its standard output as one string.

    Raise StepFailed with the message `failure_message` if the program cannot start, runs longer than `timeout_s`,
    or exits with a status that is not in `allowed_exit_codes`.
    """
    try:
        result = subprocess.run(
            list(arguments),
            input=stdin,
            stdin=subprocess.DEVNULL if stdin is None else None,
            capture_output=True,
            errors="replace",
            timeout=timeout_s,
        )
    except subprocess.TimeoutExpired:
        raise StepFailed(failure_message, where=f"{arguments[0]} did not finish in time") from None
    except OSError as error:
        raise StepFailed(failure_message, where=str(error)) from None
    if result.returncode not in allowed_exit_codes:
        output = f"{result.stdout}\n{result.stderr}".strip() or f"{arguments[0]} exited with status {result.returncode}"
        raise StepFailed(failure_message, where=find_error_cause(output) or output.splitlines()[-1].strip())
    return f"{result.stderr}\n{result.stdout}".strip()


def require_free_space(folder: Path, needed_bytes: int) -> None:
    """Raise StepFailed unless the folder's file system has `needed_bytes` free."""
    free = shutil.disk_usage(folder).free
    if free < needed_bytes:
        raise StepFailed("The disk is too full", where=f"{folder}: {free >> 20} of {needed_bytes >> 20} MiB free")

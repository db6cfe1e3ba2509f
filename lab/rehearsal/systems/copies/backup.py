"""Restore a procedure's logical backup once more, and compare it with the database that it was taken from."""

import secrets
from collections.abc import Iterator, Mapping
from concurrent.futures import Future, ThreadPoolExecutor
from contextlib import contextmanager
from dataclasses import dataclass
from functools import cached_property, partial
from typing import Any

import oracledb
import yaml

from lab.core.settings import ANSIBLE
from lab.core.text import _
from lab.core.wait import wait_until
from lab.plan.procedure import Procedure
from lab.provision.connections import connect_as_system
from lab.provision.dump import DATA_PUMP_DIR, DUMP_TIMEOUT_S
from lab.rehearsal.run.context import RunContext
from lab.rehearsal.run.record import Rows
from lab.rehearsal.run.runbook import BackupHandler
from lab.rehearsal.systems.copies.audit import (
    TIMEOUT_S,
    CopyAudit,
    UnreadableDatabaseCopy,
    get_copy_audit,
    read_copied_schema,
)
from lab.rehearsal.systems.copies.skipped import add_skipped_tables
from lab.replica.images.engines.registry import get_engine
from lab.results.details import BackupFigures
from lab.schema.tables.comparison import Contents, CopyComparison, compare_copy
from lab.services.emergency.accounts import drop_account
from lab.services.emergency.datapump import (
    COMPLETED_STATUSES,
    build_import_arguments,
    find_data_errors,
    find_unproved_objects,
)

DEFAULTS = ANSIBLE / "roles/logical_backup/defaults/main.yml"
SCHEMA = "HIS_PROOF"
SCRATCH = "lab-comparison"  # a folder and a dump in DATA_PUMP_DIR
PARFILE = f"/run/{SCRATCH}.par"


@dataclass
class BackupAudit:
    """A check that restores a Data Pump backup and compares it with the main database.

    Attributes:
        variables: The variables of the Ansible playbook that takes the backup.
        before: The contents of the main database before the backup began.
    """

    audit: CopyAudit
    variables: Mapping[str, str]
    before: Contents
    _after: Future[Contents] | None = None
    _host: str = ""
    _dumpfile: str = ""
    _is_kept: bool = False
    _time: float = 0.0

    def record_export_finished(self, host: str, figures: BackupFigures) -> None:
        """Remember when, on which server and under which name the backup was taken.

        Also begin to read the main database's current contents, so that the backup can be compared with them later.
        """
        self._host, self._time = host, self.audit.record.now()
        self._dumpfile = figures.dumpfile
        self._is_kept = figures.kept
        # The next steps may switch the database off, and the reading then hangs. In this thread, which takes
        # Ansible's output, that would stop the playbook and lengthen the planned stop.
        reader = ThreadPoolExecutor(1)
        self._after = reader.submit(self.audit.read_main_database, self.before, timeout_s=0)
        reader.shutdown(wait=False)

    def verify(self) -> Rows:
        """Restore the backup's dump file, and compare its rows with the main database.

        If a second server keeps a copy of the file, also compare the checksums of the two files. The results
        go to the run's timeline; the return value is always empty. Call this at the end of the rehearsal, so
        that the restore does not slow down the clients.
        """
        if self._after and (after := self._after.result() or self.audit.read_main_database(self.before, TIMEOUT_S)):
            name = self._dumpfile
            keeper = self.audit.replica.topology.group("emergency")[0].name
            compare = partial(self._restore_and_compare_rows, after)
            self.audit.record_comparison("backup", f"{self._host}:{name}", compare, self._time)
            if self._is_kept:
                compare = partial(self._compare_dump_checksums, keeper)
                self.audit.record_comparison("kept-backup", name, compare, self._time)
        return {}

    @cached_property
    def _backup_ansible_variables(self) -> dict[str, Any]:
        """The variables of the Ansible role that takes the backup, without the name prefix `logical_backup_`."""
        values = {**yaml.safe_load(DEFAULTS.read_text()), **self.audit.replica.topology.host(self._host).vars}
        return {name.removeprefix("logical_backup_"): value for name, value in {**values, **self.variables}.items()}

    def _compare_dump_checksums(self, second_host: str) -> CopyComparison:
        original = self._read_dump_sha256(self._host, self._backup_ansible_variables["path"])
        second = self._read_dump_sha256(second_host, DATA_PUMP_DIR)
        return CopyComparison(1).add_difference(second_host, "file", int(not second or second != original))

    def _read_dump_sha256(self, host: str, folder: str) -> str:
        command = ["sha256sum", f"{folder}/{self._dumpfile}"]
        return self.audit.replica.exec(host, command, timeout=DUMP_TIMEOUT_S, check=False).stdout[:64]

    def _restore_and_compare_rows(self, source_after: Contents) -> CopyComparison:
        replica = self.audit.replica
        with self._stage_dump() as node, self._create_temporary_schema(SCHEMA) as password:
            arguments = build_import_arguments(f"{SCRATCH}.dmp", replica.database.account[0], SCHEMA, PARFILE)
            result = replica.exec(node, ["impdp", *arguments, "nologfile=y"], timeout=DUMP_TIMEOUT_S, check=False)
            output = result.stdout + result.stderr
            if result.status not in COMPLETED_STATUSES or find_data_errors(output):
                raise UnreadableDatabaseCopy.from_program_output(output)
            connector = partial(oracledb.connect, user=SCHEMA, password=password, dsn=replica.database.dsn)
            restored = read_copied_schema(replica, connector, self.before)
            comparison = compare_copy(self.before, restored, source_after, self.audit.read_allowed_changes())
        if (unproved := find_unproved_objects(output)) and not comparison.differences:
            self.audit.record.say(_("The backup is not proved: {}").format(unproved[0]))
            return CopyComparison()  # without a comparison, the verdict is "unknown"
        return add_skipped_tables(comparison, self.before, restored, source_after)

    @contextmanager
    def _stage_dump(self) -> Iterator[str]:
        """Copy the dump file and its encryption password to the active database node, and yield its name.

        The copied files are deleted when the `with` block ends.
        """
        replica = self.audit.replica
        folder = f"{DATA_PUMP_DIR}/{SCRATCH}"
        path = f"{self._backup_ansible_variables['path']}/{self._dumpfile}"
        node = str(wait_until(replica.find_active_node, TIMEOUT_S, _("one node to have the database open")))
        if replica.exec(self._host, ["test", "-f", path], check=False).status:
            raise UnreadableDatabaseCopy(_("the file is missing"))
        encrypted = get_engine(replica.settings.engine).capabilities.encrypts_dumps
        secret = f'encryption_password="{replica.secrets["dump_password"]}"\n' if encrypted else "# not encrypted\n"
        install = ["install", "-m", "600", "-o", get_engine(replica.settings.engine).os_user]
        try:
            replica.exec(node, [*install, "/dev/stdin", PARFILE], stdin=secret)
            if node != self._host:
                replica.exec(node, ["mkdir", "-p", "-m", "700", folder])
                replica.container(node).put_archive(folder, replica.container(self._host).get_archive(path)[0])
                path = f"{folder}/{self._dumpfile}"
            replica.exec(node, [*install, path, f"{folder}.dmp"], timeout=DUMP_TIMEOUT_S)
            yield node
        finally:
            replica.exec(node, ["rm", "-rf", folder, f"{folder}.dmp", PARFILE], check=False)

    @contextmanager
    def _create_temporary_schema(self, schema: str) -> Iterator[str]:
        """Create an empty schema, yield its password, and drop it."""
        password = f"P{secrets.token_hex(12)}"
        with connect_as_system(self.audit.replica) as connection, connection.cursor() as cursor:
            drop_account(schema, cursor.execute)
            try:
                cursor.execute(f'CREATE USER {schema} IDENTIFIED BY "{password}"')
                cursor.execute(f"GRANT CREATE SESSION, UNLIMITED TABLESPACE TO {schema}")
                yield password
            finally:
                drop_account(schema, cursor.execute)


@contextmanager
def watch_backups(context: RunContext) -> Iterator[None]:
    """Have the backups of the run's procedures compared with the main database, among the final reads."""
    context.runbook.watch_backups(partial(prepare_backup_audit, context))
    yield


def prepare_backup_audit(context: RunContext, procedure: Procedure) -> BackupHandler | None:
    """Read the main database now, so that the backup that a procedure takes can be compared with it.

    Return a callback to call when the backup has finished. Return None if the
    procedure has no backup to verify, or if the database was not read.
    """
    audit = get_copy_audit(context)
    takes_backup = any("proved-backup" in checkers for checkers in procedure.checks.values())
    if not takes_backup or not (before := audit.read_main_database()):
        return None
    backup = BackupAudit(audit, context.runbook.variables, before)
    context.reads.append(backup.verify)
    return backup.record_export_finished

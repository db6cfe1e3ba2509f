"""A Data Pump file of the real schema, read by the replica's own impdp. It stays encrypted, and no copy is kept."""

import os
import re
import subprocess
import tarfile
import threading
from collections import Counter
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from functools import partial
from pathlib import Path
from typing import IO

from docker.models.containers import Container

from lab.core.errors import BadInput, StepFailed
from lab.core.privacy import mask_data_in_error
from lab.core.text import _
from lab.core.wait import wait_until
from lab.replica.docker.execution import run_in_container
from lab.replica.docker.status import active_node
from lab.replica.handle import Replica
from lab.replica.images.engines.registry import get_engine as engine_named
from lab.schema.scripts.export_reader import ExportedStatement
from lab.schema.scripts.left_out import ANY_TABLE, LeftOut, list_left_out
from lab.services.emergency.datapump import (
    COMPLETED_STATUSES,
    NEW_OIDS,
    SYSDBA,
    find_error_cause,
    find_error_lines,
    summarise_errors,
)
from lab.site.dump_file import CIPHER, ENCRYPTED, PASSWORD, SALT

# impdp runs as oracle, which could not open root's pipe with the password.
IMPDP = ("sh", "-c", 'chown oracle /dev/stdin; exec impdp "$@"', "sh")
DATA_PUMP_DIR = "/opt/oracle/admin/dpdump"  # DATA_PUMP_DIR of every database server
DUMP_TIMEOUT_S = 4 * 3600.0
# A table, or one of its partitions: `40 rows`, or `40 out of 100 rows`.
IMPORTED = re.compile(r'imported "[^"]+"\."([^"]+)".*?\s(\d+)(?: out of (\d+))? rows')
NOT_CREATED = re.compile(
    r"^ORA-39083: [^\n]*\n(ORA-[^\n]*)(?:(?!^ORA-39083).)*?"
    r"Failing sql is:\s*(.*?)(?=^ORA-|^Processing |^Job |^\. \. |\Z)",
    re.MULTILINE | re.DOTALL,
)
# A skipped table or a rejected row.
NOT_LOADED = re.compile(r'^(ORA-(?:31679|31693|39120|39139|39151|0237[45])): [^"\n]*"[^"]+"\."([^"]+)"', re.MULTILINE)
# The kind and the name, if any, of a failed object for which the log has no statement in the form above.
FAILED_OBJECT = re.compile(r'^(ORA-39083|ORA-39117): (?:Object type (\w+)(?::"[^"]+"\."([^"]+)")?)?', re.MULTILINE)


def find_active_container(replica: Replica) -> Container:
    """Wait for a node to have the database, and return its container. Raises TimedOut."""
    host = wait_until(lambda: active_node(replica.client, replica.topology), 30, _("one server to have the database"))
    return replica.container(str(host))


def import_dump(
    find_server: Callable[[], Container], dump: Path, engine: str, source_schema: str, owner: str
) -> tuple[list[str], list[LeftOut]]:
    """Import a Data Pump file on a server, with `owner` for `source_schema`. Return a summary, and what is left out.

    Raises:
        BadInput: $LAB_DUMP_PASSWORD is not set.
        StepFailed: The import failed.
    """
    if not os.environ.get(PASSWORD):
        raise BadInput(_("{} is encrypted").format(dump.name), todo=_("Give its password as ${}").format(PASSWORD))
    server = find_server()
    run = partial(run_in_container, str(server.name))
    name = "site.dmp"
    parfile = _make_impdp_password_parameter(dump)
    arguments = [SYSDBA, "directory=DATA_PUMP_DIR", f"dumpfile={name}", "nologfile=y", "exclude=USER"]
    arguments += [
        f"schemas={source_schema}",
        f"remap_schema={source_schema}:{owner}",
        NEW_OIDS,
        *(["parfile=/dev/stdin"] if parfile else []),
    ]
    capabilities = engine_named(engine).capabilities
    if capabilities.oracle_dumps:
        arguments.append("transform=segment_attributes:n")  # the real database's tablespaces are not there
    try:
        _upload_dump(server, dump, name)
        run(["chown", f"--reference={DATA_PUMP_DIR}", f"{DATA_PUMP_DIR}/{name}"])
        result = run([*IMPDP, *arguments], timeout=DUMP_TIMEOUT_S, check=False, stdin=parfile)
    finally:
        run(["rm", "-f", f"{DATA_PUMP_DIR}/{name}"], check=False)
    output = result.stdout + result.stderr
    if result.status not in COMPLETED_STATUSES:
        todo = _("See whether ${} is right").format(PASSWORD) if dump.name.lower().endswith(ENCRYPTED) else ""
        if parfile and not capabilities.encrypts_dumps:
            todo = _(
                "This engine lacks Data Pump's encryption: export without it, and use openssl "
                "(docs/reference/site-folder.md)"
            )
        raise StepFailed(
            _("{} cannot be imported").format(dump.name), where=find_error_cause(output) or _("no reason"), todo=todo
        )
    return [_summarise_import(dump, output)], list_left_out_of_import(dump, output)


def _summarise_import(dump: Path, output: str) -> str:
    """Say how many rows were loaded, and which errors Data Pump reported."""
    rows = Counter[str]()
    for table, loaded, _exported in IMPORTED.findall(output):
        rows[table] += int(loaded)
    errors = summarise_errors("\n".join(map(mask_data_in_error, find_error_lines(output))))
    warning = _("; warning: {}").format(errors) if errors else ""
    return _("{} held {} rows in {} tables{}").format(dump.name, rows.total(), len(rows), warning)


def list_left_out_of_import(dump: Path, output: str) -> list[LeftOut]:
    """List the objects and rows that impdp reports as failed in its output."""
    errors = {ExportedStatement(dump, sql): mask_data_in_error(error) for error, sql in NOT_CREATED.findall(output)}
    for code, table in NOT_LOADED.findall(output):
        errors[ExportedStatement(dump, f'INSERT INTO "{table}"')] = code
    for table, loaded, exported in IMPORTED.findall(output):
        if exported and loaded != exported:
            shortfall = _("only {} of {} rows were loaded").format(loaded, exported)
            errors[ExportedStatement(dump, f'INSERT INTO "{table}"')] = shortfall
    left_out = list_left_out([statement for statement in errors if statement.verb != "GRANT"], errors)
    for code, kind, name in FAILED_OBJECT.findall(NOT_CREATED.sub("", output)):
        if not kind.endswith(("GRANT", "ROLE", "COMMENT", "STATISTICS")):
            # Without the statement, it is not known which table lacks the object.
            left_out.append(LeftOut(kind or "TABLE", name or dump.name, dump.name, code, tables=[ANY_TABLE]))
    return left_out


def _make_impdp_password_parameter(dump: Path) -> str:
    """Return the `encryption_password` line for an impdp parameter file, or "" if none is needed.

    A parameter file is used so that `ps` does not show the password.
    """
    password = "" if dump.name.lower().endswith(ENCRYPTED) else os.environ.get(PASSWORD)
    return f'encryption_password="{password}"\n' if password else ""


@contextmanager
def _open_decrypted_dump(dump: Path) -> Iterator[tuple[IO[bytes], int]]:
    """Yield a dump's stream, decrypted by openssl if needed, and its size in bytes."""
    size = dump.stat().st_size
    if not dump.name.lower().endswith(ENCRYPTED):
        with dump.open("rb") as file:
            yield file, size
        return
    with subprocess.Popen([*CIPHER, "-d", "-in", str(dump)], stdout=subprocess.PIPE, stderr=subprocess.PIPE) as openssl:
        assert openssl.stdout is not None
        yield openssl.stdout, size - 2 * len(SALT)


def _upload_dump(server: Container, dump: Path, name: str) -> None:
    """Copy a Data Pump file to the server's DATA_PUMP_DIR, with file mode 0600.

    A file that was encrypted with openssl is decrypted during the copy.
    """
    read_end, write_end = os.pipe()

    def pack() -> None:
        with (
            os.fdopen(write_end, "wb") as stream,
            tarfile.open(fileobj=stream, mode="w|") as archive,
            _open_decrypted_dump(dump) as (file, size),
        ):
            entry = tarfile.TarInfo(name)
            entry.size, entry.mode = size, 0o600
            archive.addfile(entry, file)

    packing = threading.Thread(target=pack, daemon=True)
    packing.start()
    with os.fdopen(read_end, "rb") as stream:
        server.put_archive(DATA_PUMP_DIR, stream)
    packing.join()

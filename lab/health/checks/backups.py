"""Checks of backups: is there room for one, and did last night's jobs succeed?"""

import posixpath
import re
import time
from itertools import product
from typing import NamedTuple

from lab.core.problems import Code, Problem
from lab.core.text import _
from lab.core.textfile import GBK
from lab.health.check import (
    ARRAY,
    BOTH_NODES,
    DESKTOP,
    EMERGENCY,
    NIGHTLY,
    ONE_NODE,
    PAIR,
    Check,
    Problems,
    require_inventory_value,
)
from lab.health.server import HealthCheckTarget
from lab.plan.production import NightlyJobCheckSettings

LAST_LINES = 3
HEADER_BYTES = 1024
STANDIN_START = b"STANDIN-DUMP-"
STANDIN_END = b"STANDIN-DUMP-END\n"
# Oracle does not publish its formats. exp writes its version into the header, and expdp its job's name.
ORACLE_HEADER = re.compile(rb'EXPORT:V\d|"[\w$#]+"\."[\w$#]+"')
PACKED = {".gz": b"\x1f\x8b", ".zip": b"PK", ".bz2": b"BZh", ".xz": b"\xfd7zXZ", ".zst": b"\x28\xb5\x2f\xfd"}
OPENSSL_START = b"Salted__"
MIN_ZERO_SHARE = 0.02  # of a binary header's bytes; random bytes have 0.004, and text has none
SAME_RUN_S = 12 * 3600  # a file may be packed or copied after its log has ended; an older log is another night's
DATA_PUMP_SUCCESS = _("successfully completed", context="the last line of Data Pump's log, in Oracle's own words")


class JobFile(NamedTuple):
    """A nightly job's output or log. `written` is a Unix time, and `path` keeps bytes that are not UTF-8."""

    written: float
    size: int
    path: str

    @property
    def name(self) -> str:
        """The path as it can be printed."""
        return self.path.encode(errors="surrogateescape").decode(errors="replace")


@Check(PAIR, [ONE_NODE, ARRAY, NIGHTLY], name="room_for_backup")
def check_free_space_for_backup(server: HealthCheckTarget) -> Problems:
    """Check that this node's backup folder has enough free space for the database's data.

    The passive node is checked too, because it makes the backup after a failover. The size of the data
    is read on the active node.
    """
    peers = server.reachable_servers_in_same_group  # without SSH, a description would not help
    folder = posixpath.dirname(require_inventory_value(server.described.backup, "backup").files)
    data = require_inventory_value(server.described.data, "data")
    nodes = [node for node in peers if node.run("stat %s", data).rc == 0]
    if not nodes or server.run("test -d %s", folder).rc:
        yield Code.PATH_MISSING(folder if nodes else data)
    # without the LUN, a replica's folder is on this machine's disk
    elif server.active_database_nodes or not server.replica:
        # not a bare mount point
        active = max(nodes, key=lambda node: len(node.read_command_output("df --output=target %s", data)))
        needed, free = _read_disk_space_mib(active, "used", data), _read_disk_space_mib(server, "avail", folder)
        if free < needed:
            yield Code.NO_ROOM(folder, free, needed)


@Check(PAIR, [BOTH_NODES, ARRAY], history=True, name="last_backup")
def check_last_backup_is_recent(server: HealthCheckTarget) -> Problems:
    """Check that the last backup is recent and succeeded."""
    return _find_nightly_job_problems(
        server, _("the backup"), require_inventory_value(server.described.backup, "backup")
    )


@Check(["emergency"], [NIGHTLY, EMERGENCY], history=True, name="nightly_copy")
def check_nightly_db_copy_is_recent(server: HealthCheckTarget) -> Problems:
    """Check that the last nightly copy of the database to the emergency server is recent and succeeded."""
    return _find_nightly_job_problems(
        server, _("the nightly copy"), require_inventory_value(server.described.nightly_copy, "nightly_copy")
    )


@Check(PAIR, [DESKTOP], history=True, name="price_list_age")
def check_price_list_export_age(server: HealthCheckTarget) -> Problems:
    """Check that the price list was recently exported for the cashiers' PCs."""
    return _find_nightly_job_problems(
        server, _("the price list"), require_inventory_value(server.described.base_data, "base_data")
    )


def _find_nightly_job_problems(server: HealthCheckTarget, job_title: str, job: NightlyJobCheckSettings) -> Problems:
    """Check that a nightly job's output is recent, not empty and not damaged, and that its log reports success.

    Within a group of servers, only the server with the newest output file is checked.
    """
    if server is not max(server.reachable_servers_in_same_group, key=lambda peer: _find_newest_file(peer, job.files)):
        return
    output = _find_newest_file(server, job.files)
    log = _find_newest_file(server, job.log) if job.log else None
    if problem := _find_missing_or_old(output, job.files, job_title, job.hours):
        yield problem
    else:
        is_logged = log is not None and output.written - log.written < SAME_RUN_S
        for code in _judge_content(server, output, is_logged=is_logged):
            yield code(output.name, job_title)
    if log is None:
        return
    if problem := _find_missing_or_old(log, job.log, job_title, job.hours):
        yield problem
    elif not _reports_success(server, log, job.success):
        yield Code.JOB_FAILED(log.name, job_title)


def _find_missing_or_old(file: JobFile, pattern: str, job_title: str, max_hours: float) -> Problem | None:
    if not file.path:
        return Code.JOB_MISSING(pattern, job_title)
    if (hours := (time.time() - file.written) / 3600) > max_hours:
        return Code.JOB_OLD(file.name, job_title, hours)
    return None if file.size else Code.JOB_EMPTY(file.name, job_title)


def _reports_success(server: HealthCheckTarget, log: JobFile, success: str) -> bool:
    """Tell whether a log's last lines have the text `success`, in UTF-8 or GBK. Data Pump's may be in Chinese."""
    command = f"tail -n {LAST_LINES} %s"
    server.read_command_output(command, log.path)  # a log that cannot be read is no failed job
    ending = server.run(command, log.path).stdout_bytes
    texts = [success, f" {DATA_PUMP_SUCCESS.zh}"] if success == DATA_PUMP_SUCCESS else [success]
    return any(text.encode(encoding) in ending for text, encoding in product(texts, ("utf-8", GBK)))


def _judge_content(server: HealthCheckTarget, file: JobFile, *, is_logged: bool) -> list[Code]:
    """Judge a file by its first and last bytes. They can show that it is no dump, but never that it is a good one.

    Only the stand-in marks a dump's end. Any other aborted export begins like a complete one, so it needs its log.
    """
    unread = Code.CONTENT_NOT_CHECKED if is_logged else Code.JOB_END_NOT_KNOWN
    suffix = posixpath.splitext(file.path)[1].lower()
    header = _read_bytes(server, file.path, 0, HEADER_BYTES) if suffix in (".dmp", *PACKED) else b""
    if not header or header.startswith((*PACKED.values(), OPENSSL_START)):
        return [unread]
    end = _read_bytes(server, file.path, max(0, file.size - len(STANDIN_END)), len(STANDIN_END))
    standin_marks = (header.startswith(STANDIN_START), end == STANDIN_END)
    if any(standin_marks):
        return [Code.CONTENT_NOT_CHECKED if all(standin_marks) else Code.JOB_DAMAGED]
    if ORACLE_HEADER.search(header):
        return [unread]
    may_be_header = MIN_ZERO_SHARE <= header.count(0) / len(header) < 1
    return [Code.JOB_UNKNOWN_FORMAT, unread] if may_be_header else [Code.JOB_DAMAGED]


def _read_bytes(server: HealthCheckTarget, path: str, offset: int, count: int) -> bytes:
    """Return a part of a file, or nothing if the account may not read it."""
    result = server.run(f"od -An -v -tx1 -j {offset} -N {count} %s", path)
    return b"" if result.rc else bytes.fromhex(result.stdout)


def _find_newest_file(server: HealthCheckTarget, pattern: str) -> JobFile:
    """Return the newest matching file, or one without a path if there is none."""
    result = server.run("find -L %s -maxdepth 1 -type f -name %s -printf %s", *posixpath.split(pattern), r"%T@ %s %p\n")
    files = (line.split(maxsplit=2) for line in result.stdout_bytes.decode(errors="surrogateescape").splitlines())
    return max((JobFile(float(written), int(size), path) for written, size, path in files), default=JobFile(0, 0, ""))


def _read_disk_space_mib(server: HealthCheckTarget, df_column: str, path: str) -> int:
    return int(server.read_command_output(f"df --block-size=1M --output={df_column} %s", path).split()[-1])

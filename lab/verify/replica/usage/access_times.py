"""A program for a server, which tells from access times whether files are read. It needs only Python's own library.

Usage: `watch` or `read`, with a JSON list of paths on standard input. The answer is JSON.
"""

from __future__ import annotations

import json
import os
import re
import sys
import tempfile
from collections.abc import Sequence

DPKG_RUNS = "/var/lib/dpkg/lab-runs"  # see use_repository.sh
SKELETON = "/etc/skel"
SCRATCH = "/var/cache"  # on the root file system, and not compared
SCRIPT_SUFFIXES = (".sh", ".ksh", ".bash", ".py", ".pl", ".sql", ".rman", ".rcv", ".par")
CRON_SCRIPT = re.compile(r"/etc/cron\.\w+ly/[^/.][^/]*")  # a job has to run, even if it is a package's
NO_FILE = "no file"  # it is gone, a folder, or a link to /dev/null
NEVER = 0  # the access time of a watched file, until it is read


def watch(paths: Sequence[str]) -> dict[str, str]:
    """Reset the access times of the files that a program has still to read, and return `read` for these."""
    runs = _list_dpkg_runs()
    watched = [path for path in paths if _needs_reader(path, runs)]  # first, because a reset alters the ctime
    for path in filter(os.path.exists, watched):
        os.utime(path, ns=(NEVER, os.stat(path).st_mtime_ns))
    return read(watched)


def read(paths: Sequence[str]) -> dict[str, str]:
    """Return a mark for each file, which changes when a program reads, writes or removes it. Links are followed."""
    marks = {}
    for path in paths:
        if os.path.isfile(path):
            info = os.stat(path)
            marks[path] = f"{info.st_atime_ns} {info.st_mtime_ns}"
        else:
            marks[path] = "broken link" if os.path.islink(path) and not os.path.exists(path) else NO_FILE
    return marks


def records_access_times() -> bool:
    """Tell whether reading a file alters its access time here."""
    with tempfile.NamedTemporaryFile(dir=SCRATCH) as file:
        os.write(file.fileno(), b"x")
        os.utime(file.name, (NEVER, NEVER))
        os.pread(file.fileno(), 1, 0)
        return os.stat(file.name).st_atime_ns != NEVER


def _needs_reader(path: str, dpkg_runs: Sequence[range]) -> bool:
    if read([path])[path] == NO_FILE:
        return False
    if any(os.lstat(path).st_ctime_ns in run for run in dpkg_runs) and not CRON_SCRIPT.fullmatch(path):
        return False
    return os.path.islink(path) or not (_is_script_that_ran(path) or _is_copy_of_skeleton(path))


def _is_script_that_ran(path: str) -> bool:
    """Only a script's reads count while the change is made: Ansible and `grep` also read what they have written."""
    info = os.stat(path)
    is_script = path.endswith(SCRIPT_SUFFIXES) or _read_without_trace(path).startswith((b"#!", b"\x7fELF"))
    return is_script and info.st_atime_ns > info.st_ctime_ns


def _is_copy_of_skeleton(path: str) -> bool:
    """`useradd` puts these into a new home folder."""
    model = os.path.join(SKELETON, os.path.basename(path))
    return path != model and os.path.isfile(model) and _read_without_trace(model) == _read_without_trace(path)


def _read_without_trace(path: str) -> bytes:
    with open(os.open(path, os.O_RDONLY | os.O_NOATIME), "rb") as file:
        return file.read()


def _list_dpkg_runs() -> list[range]:
    """List the periods, in nanoseconds, in which dpkg and the packages' scripts were at work."""
    runs = []
    begin = 0
    for line in _read_without_trace(DPKG_RUNS).splitlines() if os.path.exists(DPKG_RUNS) else ():
        event, time = line.split()
        if event == b"begin":
            begin = int(time)
        else:
            runs.append(range(begin, int(time)))
    return runs


if __name__ == "__main__":
    action = {"watch": watch, "read": read}[sys.argv[1]]
    json.dump({"marks": action(json.load(sys.stdin)), "is_recorded": records_access_times()}, sys.stdout)

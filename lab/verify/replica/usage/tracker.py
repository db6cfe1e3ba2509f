"""The files and jobs of a change that nothing on the replica has used, and that were therefore not tried."""

import json
import re
from collections import defaultdict
from collections.abc import Collection, Iterator, Mapping, Set
from contextlib import suppress
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from lab.core.errors import LabError
from lab.core.text import COMMA, Text, _
from lab.provision.hospital import SiteReplica
from lab.replica.docker.changes import get_file_version
from lab.results.state_diff import DELETED, Facts
from lab.site.application import INSTALL_FOLDER
from lab.verify.findings import Finding
from lab.verify.replica.usage.access_times import CRON_SCRIPT, NO_FILE
from lab.verify.replica.usage.jobs import AT_JOB, CRON_TABLE, JobRuns, find_idle_database_jobs
from lab.verify.snapshots.leftovers import GONE, ItemId, Setting

ACCESS_TIMES = Path(__file__).with_name("access_times.py")
# `useradd` and `passwd` write these together, and at's counter goes with its jobs.
WRITTEN_BY_TOOLS = re.compile(r"/etc/(passwd|group|g?shadow|sub[ug]id)|/var/(spool/)?mail/[^/]+|/var/spool/.*/\.SEQ")
# A release is tried as a whole: no workload reads each of its pages and libraries.
RELEASE_FOLDERS = ("/opt/his/releases/", "/opt/his/venv/", f"{INSTALL_FOLDER}/")
UNREAD = _("no program read or ran {} after the change ({})")
NOT_RECORDED = _("the lab cannot see whether a program read {}: Docker's file system records no access times ({})")
IDLE_JOB = _("the scheduled job {} did not run ({})")


@dataclass
class _Server:
    """A server's new or edited files. `marks` has those that wait for a reader."""

    paths: list[str]
    marks: dict[str, str]
    runs: JobRuns = field(default_factory=JobRuns)


@dataclass
class UsageTracker:
    """Follows the use of what a change has made. `since` is the Unix time at which the change began."""

    replica: SiteReplica
    since: float
    _servers: dict[str, _Server] = field(default_factory=dict)
    _database_jobs: set[str] = field(default_factory=set)

    def watch(self, changed: Mapping[ItemId, Text], before: Facts, after: Facts, *, has_release: bool) -> None:
        """Begin to watch what differs between two snapshots. Call this before the reboots. Raise LabError."""
        paths = defaultdict(list)
        for item in changed:
            if not isinstance(item, Setting) or changed[item] == GONE:
                continue
            if item.part == "database" and item.name.startswith("JOB "):
                self._database_jobs.add(item.name.removeprefix("JOB "))
            is_in_release = has_release and item.name.startswith(RELEASE_FOLDERS)
            if item.name.startswith("/") and not is_in_release and _needs_use(item, before, after):
                paths[item.part].append(item.name)
        for name, files in paths.items():
            self._servers[name] = _Server(files, self._ask(name, "watch", files)["marks"])
            self._servers[name].runs.update(self.replica, name, self.since)

    def note_job_runs(self) -> None:
        """Keep what the servers' journals show so far, because the next fault may reboot them, which empties these."""
        for name, server in self._servers.items():
            with suppress(LabError):  # the server is off, and its jobs stay untried
                server.runs.update(self.replica, name, self.since)

    def list_one_server_of_each_group(self) -> set[str]:
        """List servers whose reboot gives every watched file a chance to be read."""
        kinds = {
            (self.replica.topology.host(name).groups[0], *item.paths): name for name, item in self._servers.items()
        }
        return set(kinds.values())

    def find_untried(self) -> Iterator[Finding]:
        """Yield one finding for each file or job that no server of its group has used. Raise LabError."""
        unused = defaultdict(list)
        used = set()
        for server in self._servers:
            group = self.replica.topology.host(server).groups[0]
            for name, message, is_used in self._examine(server):
                if is_used:
                    used.add((name, group))
                else:
                    unused[name].append((group, server, message))
        for name, places in unused.items():
            if messages := {server: message for group, server, message in places if (name, group) not in used}:
                yield Finding.needs_acceptance(min(messages.values()).format(name, COMMA.join(messages)), name)
        yield from find_untried_database_jobs(self.replica, self._database_jobs, self.since)

    def _examine(self, name: str) -> Iterator[tuple[str, Text, bool]]:
        """Yield each file or job of a server: its name, the message if it was not used, and whether it was."""
        server = self._servers[name]
        server.runs.update(self.replica, name, self.since)
        answer = self._ask(name, "read", server.paths)
        for path, mark in answer["marks"].items():
            is_read = mark != server.marks.get(path)
            if mark == NO_FILE:  # an at job is removed when it has run
                continue
            if timer := server.runs.find_timer(path):
                yield timer, IDLE_JOB, server.runs.has_timer_run(timer)
            elif CRON_TABLE.fullmatch(path):
                table = self.replica.exec(name, ["cat", path], check=False).stdout
                yield path, IDLE_JOB, server.runs.has_table_run(path, table)
            elif AT_JOB.fullmatch(path):
                yield path, IDLE_JOB, False
            elif CRON_SCRIPT.fullmatch(path):
                yield path, IDLE_JOB, is_read
            else:
                yield path, UNREAD if answer["is_recorded"] else NOT_RECORDED, is_read

    def _ask(self, server: str, action: str, paths: Collection[str]) -> Any:
        program = ["python3", "-IS", "-c", ACCESS_TIMES.read_text(encoding="utf-8"), action]
        return json.loads(self.replica.exec(server, program, stdin=json.dumps(list(paths))).stdout)


def find_untried_database_jobs(replica: SiteReplica, jobs: Set[str], since: float) -> Iterator[Finding]:
    """Yield a finding for each of these jobs that has not succeeded since a Unix time. Raise StepFailed."""
    if jobs:
        for job in sorted(jobs & find_idle_database_jobs(replica, since)):
            yield Finding.needs_acceptance(IDLE_JOB.format(job, "DBMS_SCHEDULER"), job)


def _needs_use(file: Setting, before: Facts, after: Facts) -> bool:
    """Tell whether the reboot does not suffice to try a file. It does for a new mode or owner, except a job's."""
    old = get_file_version(file.name, before[file.part], after[file.part])
    new = get_file_version(file.name, after[file.part], before[file.part])
    has_new_content = old.split()[-1] != new.split()[-1]
    is_job = CRON_SCRIPT.fullmatch(file.name) or CRON_TABLE.fullmatch(file.name)
    return new != DELETED and bool(has_new_content or is_job) and not WRITTEN_BY_TOOLS.fullmatch(file.name)

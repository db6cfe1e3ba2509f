"""The scheduled jobs of a change, and whether they ran. A scheduler that reads a job has not tried it."""

import re
import time
from dataclasses import dataclass, field
from typing import Any

import oracledb

from lab.core.errors import StepFailed
from lab.core.shell import ShellScript
from lab.provision.connections import connect_as_system, find_primary_database
from lab.provision.hospital import SiteReplica

JOB_RUNS = ShellScript(__file__, "job_runs.sh")
CRON_TABLE = re.compile(r"/etc/(ana)?crontab|(/etc/cron\.d|/var/spool/cron(/crontabs)?)/[^/.][^/]*")
AT_JOB = re.compile(r"/var/spool/(cron/atjobs|at)/[^/.][^/]*")
UNIT_FILE = re.compile(r"/.*/systemd/(?:system|user)/(?:[^/]+\.wants/)?([^/]+\.(?:timer|service))(?:\.d/[^/]+)?")
CRON_COMMAND = re.compile(r"\s*(?:@\w+|[\d*]\S*(?:\s+\S+){4})\s+(.*)")
DATABASE_JOBS = """SELECT owner || '.' || job_name, enabled, repeat_interval, job_action
  FROM dba_scheduler_jobs WHERE owner = :owner"""
IDLE_DATABASE_JOBS = """SELECT owner || '.' || job_name FROM dba_scheduler_jobs j WHERE enabled = 'TRUE' AND NOT EXISTS
  (SELECT 1 FROM dba_scheduler_job_run_details r WHERE r.owner = j.owner AND r.job_name = j.job_name
   AND r.status = 'SUCCEEDED' AND r.log_date > SYSTIMESTAMP - NUMTODSINTERVAL(:seconds, 'SECOND'))"""


@dataclass
class JobRuns:
    """What one server's schedulers have run since a change.

    Attributes:
        timers: The service of each timer. Units are named without their instance, as in `backup@.timer`.
        services: The units that were started.
        commands: What cron has started.
    """

    timers: dict[str, str] = field(default_factory=dict)
    services: set[str] = field(default_factory=set)
    commands: set[str] = field(default_factory=set)

    def update(self, replica: SiteReplica, server: str, since: float) -> None:
        """Add what the server's journal has since this Unix time. A reboot may empty it. Raise LabError."""
        for line in replica.exec(server, JOB_RUNS.argv(f"{since:.6f}")).stdout.splitlines():
            match line.split(maxsplit=1):
                case ["timer", units]:
                    timer, service = _without_instance(units).split()
                    self.timers[timer] = service
                case ["started", unit]:
                    self.services.add(_without_instance(unit))
                case ["cron", command]:
                    self.commands.add(command)

    def find_timer(self, path: str) -> str:
        """Return the timer that a unit's file, drop-in or link belongs to, also through its service; or ""."""
        unit = _without_instance(found[1]) if (found := UNIT_FILE.fullmatch(path)) else ""
        if unit.endswith(".timer"):
            return unit
        return next((timer for timer, service in self.timers.items() if service == unit), "")

    def has_timer_run(self, timer: str) -> bool:
        """Tell whether a timer's service has run, whoever started it."""
        return self.timers.get(timer, timer.removesuffix(".timer") + ".service") in self.services

    def has_table_run(self, path: str, table: str) -> bool:
        """Tell whether cron has started every command of a table."""
        if path == "/etc/anacrontab":
            return False
        commands = [found[1] for line in table.splitlines() if (found := CRON_COMMAND.fullmatch(line))]
        if path.startswith("/etc/"):  # these name an account first
            commands = [command.split(maxsplit=1)[-1] for command in commands]
        # cron logs a command without its input, which begins at the first plain %.
        logged = (re.split(r"(?<!\\)%", command)[0].replace(r"\%", "%").strip() for command in commands)
        return self.commands.issuperset(logged)


def _without_instance(units: str) -> str:
    return re.sub(r"@\S*\.(?=timer|service)", "@.", units)


def find_idle_database_jobs(replica: SiteReplica, since: float) -> set[str]:
    """Return the enabled jobs that have not succeeded since a Unix time, as `OWNER.NAME`.

    Oracle also lists the jobs of DBMS_JOB as the scheduler's. Raise StepFailed if they cannot be read.
    """
    return {name for (name,) in _query_jobs(replica, IDLE_DATABASE_JOBS, seconds=round(time.time() - since))}


def read_database_jobs(replica: SiteReplica) -> dict[str, str]:
    """Return the definition of each job of the site's owner, by `OWNER.NAME`. Raise StepFailed."""
    rows = _query_jobs(replica, DATABASE_JOBS, owner=replica.site.owner.upper())
    return {name: " ".join(map(str, definition)) for name, *definition in rows}


def _query_jobs(replica: SiteReplica, query: str, **binds: object) -> list[Any]:
    try:
        with connect_as_system(replica, find_primary_database(replica).dsn) as connection:
            return list(connection.cursor().execute(query, binds))
    except oracledb.Error as error:
        raise StepFailed(str(error).splitlines()[0]) from None

"""The check of a real Data Guard standby, by SQL alone. It follows Oracle's manuals, and has not been tried on one."""

import asyncio
import re
from dataclasses import dataclass, field
from datetime import datetime, timedelta
from functools import partial
from typing import Any

import oracledb

from lab.core.problems import Code, Problem
from lab.core.text import SEMICOLON, Text, _
from lab.health.check import (
    FAILOVER,
    PAIR,
    STANDBY,
    SWITCHOVER,
    Check,
    HealthCheckAborted,
    Problems,
    require_inventory_value,
)
from lab.health.checks.database import MISSING_RIGHT, log_on_to_database, read_db_version_and_problems
from lab.health.server import HealthCheckTarget
from lab.plan.production import DataGuardSettings
from lab.replica.docker.standby import PROOF_NAMES
from lab.services.standby.examination import BY_POSITION
from lab.services.standby.state import DR

# A mounted database answers only for fixed views. GV$, because only one instance of a RAC standby applies redo.
ROLE = "SELECT database_role, open_mode, dbid, resetlogs_change#, current_scn FROM v$database"
PRIMARY = "SELECT dbid, resetlogs_change#, current_scn, force_logging FROM v$database"
LAGS = "SELECT name, value, datum_time, SYSDATE FROM gv$dataguard_stats"
APPLY = "SELECT status FROM gv$managed_standby WHERE process LIKE 'MRP%'"
GAPS = "SELECT thread#, low_sequence#, high_sequence# FROM v$archive_gap"  # it can be slow, so it is the last one
INTERVAL = re.compile(r"\+(?P<days>\d+) (?P<hours>\d+):(?P<minutes>\d+):(?P<seconds>\d+)")
DATUM_TIME = "%m/%d/%Y %H:%M:%S"
NOT_OPEN = "ORA-01033"
NOT_TRIED = _("these queries have not yet been tried on a real Data Guard standby")


@dataclass
class DataGuardStatus:
    """What a Data Guard standby says about itself. A value is None if it could not be read.

    Attributes:
        gaps: The missing archived logs, as (thread, first sequence number, last sequence number).
        identity: Its DBID, and the SCN of its last RESETLOGS.
        position: Its SCN.
        proof: `position` if these two were compared with the primary's. Nothing is written to test the standby.
    """

    role: str | None = None
    open_mode: str | None = None
    transport_lag_s: int | None = None
    apply_lag_s: int | None = None
    gaps: list[tuple[int, int, int]] | None = None
    identity: list[int] | None = None
    position: int | None = None
    proof: str | None = None
    problems: list[Problem] = field(default_factory=list)

    def format_summary(self) -> Text:
        """Return the role, the lags and the number of gaps as one line, with `?` for an unknown value."""
        gaps = None if self.gaps is None else len(self.gaps)
        values = (self.role, self.open_mode, self.transport_lag_s, self.apply_lag_s, gaps)
        line = _("Data Guard: {}, {}; transport lag {} s, apply lag {} s, archive gaps: {} ({})")
        proof = PROOF_NAMES[self.proof] if self.proof else _("not compared with the primary")
        return line.format(*("?" if value is None else value for value in values), SEMICOLON.join([proof, NOT_TRIED]))

    def as_dict(self) -> dict[str, Any]:
        """Return plain values for JSON, without the problems."""
        return {name: value for name, value in vars(self).items() if name != "problems"} | {"note": NOT_TRIED}


@Check(STANDBY, [SWITCHOVER, FAILOVER])
def data_guard(server: HealthCheckTarget) -> Problems:
    """Check that a production Data Guard standby receives and applies redo, with little lag and no gap.

    The standby of a replica is checked by `list_standby_problems` instead.
    """
    if not server.replica:
        yield from require_inventory_value(read_data_guard_status(server), "data_guard").problems


def read_data_guard_status(server: HealthCheckTarget) -> DataGuardStatus | None:
    """Return the cached status of the server's Data Guard standby, or None if the inventory lists no standby."""
    if server.described.group not in STANDBY or (settings := server.described.data_guard) is None:
        return None
    return server.compute_once("data_guard", lambda: asyncio.run(_query_data_guard_status(server, settings)))


async def _query_data_guard_status(server: HealthCheckTarget, settings: DataGuardSettings) -> DataGuardStatus:
    status, mode = DataGuardStatus(), oracledb.AUTH_MODE_SYSDGD if settings.sysdg else oracledb.AUTH_MODE_DEFAULT
    try:
        async with log_on_to_database(server, settings, mode) as session:
            await _read_data_guard_views(session, settings, status)
    except ValueError as error:  # DATUM_TIME is a text, and the manual does not give its format
        status.problems.append(Code.STANDBY_LAG_UNKNOWN(DR, error))
    except HealthCheckAborted as stopped:
        only_mounted = NOT_OPEN in stopped.problem.subject and not settings.sysdg
        status.problems.append(Code.NO_RIGHT(f"SYSDG ({NOT_OPEN})") if only_mounted else stopped.problem)
    if status.role == "PHYSICAL STANDBY":
        try:
            await _compare_with_primary(server, status)
        except HealthCheckAborted as stopped:  # no error, because a failover is still possible
            is_described = stopped.problem.code is not Code.NOT_DESCRIBED
            status.problems.append(Code.PRIMARY_NOT_READ(stopped.problem.text) if is_described else stopped.problem)
    return status


async def _compare_with_primary(server: HealthCheckTarget, status: DataGuardStatus) -> None:
    """Report a standby that is a copy of another database, or is ahead of the primary, which is read after it."""
    node = next((node for node in server.site if node.described.group in PAIR and node.described.database), None)
    if not (node and (access := node.described.database)):
        raise HealthCheckAborted(Code.NOT_DESCRIBED("database"))
    for problem in (await asyncio.to_thread(read_db_version_and_problems, node))[1]:
        if problem.code is Code.DATABASE_UNREACHABLE:  # a wrong password is tried only once
            raise HealthCheckAborted(problem)
    async with log_on_to_database(node, access) as session:
        rows = await _fetch_if_allowed(session, status, PRIMARY, "V_$DATABASE")
    for *identity, position, force_logging in rows or ():
        status.proof = BY_POSITION
        if identity != status.identity or (status.position or 0) > position:
            status.problems.append(Code.STANDBY_DIVERGED(DR))
        if force_logging == "NO":
            status.problems.append(Code.NO_FORCE_LOGGING())


async def _fetch_if_allowed(
    session: oracledb.AsyncConnection, status: DataGuardStatus, query: str, view: str
) -> list[Any] | None:
    try:
        return await session.fetchall(query)
    except oracledb.DatabaseError as error:
        if error.args[0].full_code not in MISSING_RIGHT:
            raise
        status.problems.append(Code.NO_RIGHT(f"SELECT ON {view}"))
        return None


async def _read_data_guard_views(
    session: oracledb.AsyncConnection, settings: DataGuardSettings, status: DataGuardStatus
) -> None:
    report, fetch_if_allowed = status.problems.append, partial(_fetch_if_allowed, session, status)
    if roles := await fetch_if_allowed(ROLE, "V_$DATABASE"):
        status.role, status.open_mode, *status.identity, status.position = roles[0]
        if status.role != "PHYSICAL STANDBY":
            report(Code.DATA_GUARD_ROLE(status.role))
            return
    if (lags := await fetch_if_allowed(LAGS, "GV_$DATAGUARD_STATS")) is not None:
        silent_s, status.transport_lag_s = _compute_metric_age_and_lag(lags, "transport lag")
        status.apply_lag_s = _compute_metric_age_and_lag(lags, "apply lag")[1]
        if silent_s > settings.max_lag:
            report(Code.STANDBY_TRANSPORT_OFF(DR))
        if status.transport_lag_s is None or status.apply_lag_s is None:
            report(Code.STANDBY_LAG_UNKNOWN(DR, _("V$DATAGUARD_STATS has no value")))
        elif max(status.transport_lag_s, status.apply_lag_s - settings.delay) > settings.max_lag:
            report(Code.STANDBY_LAG(DR, max(status.transport_lag_s, status.apply_lag_s)))
    if (recovery := await fetch_if_allowed(APPLY, "GV_$MANAGED_STANDBY")) == []:
        report(Code.STANDBY_APPLY_OFF(DR))
    status.gaps = await fetch_if_allowed(GAPS, "V_$ARCHIVE_GAP")
    if status.gaps or ("WAIT_FOR_GAP",) in (recovery or ()):
        report(Code.STANDBY_GAP(DR))


def _compute_metric_age_and_lag(rows: list[Any], metric: str) -> tuple[int, int | None]:
    """Return the age of a metric's newest value, and the lag, both in seconds. Without a value, return (0, None).

    A standby that receives nothing keeps showing its last value, often zero. So the lag includes the age.
    """
    readings = []
    for name, value, received, now in rows:
        if name.lower() == metric and received and (match := INTERVAL.match(value or "")):
            age = abs(now - datetime.strptime(received, DATUM_TIME))  # a time in the future proves nothing either
            lag = timedelta(**{unit: int(number) for unit, number in match.groupdict().items()})
            readings.append((int(age.total_seconds()), int((age + lag).total_seconds())))
    return min(readings) if readings else (0, None)

"""The check of a real RAC, by SQL and its SCAN name. It follows Oracle's manuals, and has not been tried on one."""

import asyncio
import socket
from dataclasses import dataclass, field
from typing import Any

import oracledb

from lab.core.problems import Code, Problem
from lab.core.text import Text, _
from lab.health.check import ONE_NODE, PAIR, RAC, Check, HealthCheckAborted, Problems, require_inventory_value
from lab.health.checks.database import MISSING_RIGHT, log_on_to_database
from lab.health.server import HealthCheckTarget
from lab.plan.production import DatabaseLogon, RacSettings

# An instance that is down has no row in any GV$ view.
INSTANCES = "SELECT inst_id, instance_name, host_name, status, logins, database_status, active_state FROM gv$instance"
SERVICES = "SELECT inst_id, UPPER(name) FROM gv$active_services"
SESSIONS = """SELECT inst_id, UPPER(service_name), COUNT(*) FROM gv$session
WHERE type = 'USER' AND username NOT IN ('SYS', 'SYSRAC', 'DBSNMP', USER) GROUP BY inst_id, UPPER(service_name)"""
USABLE_STATES = ("OPEN", "ALLOWED", "ACTIVE", "NORMAL")
MIN_SESSIONS_TO_JUDGE_BALANCE = 10
ROUTE = "(DESCRIPTION=(ADDRESS=(PROTOCOL=TCP)(HOST={})(PORT={}))(CONNECT_DATA=(SERVICE_NAME={})(INSTANCE_NAME={})))"
NOT_TRIED = _("these checks have not yet been tried on a real RAC")

Services = dict[str, dict[str, int | None]]  # sessions by service and instance; None if they were not read


@dataclass
class RacStatus:
    """What a RAC database says about itself, and the addresses of its SCAN name. What was not read is empty.

    Attributes:
        open_instances: The host name of each instance that accepts ordinary users, by instance name.
        services: For each described service, the number of its sessions on each instance that runs it.
    """

    scan_addresses: list[str] = field(default_factory=list)
    open_instances: dict[str, str] = field(default_factory=dict)
    services: Services = field(default_factory=dict)
    problems: list[Problem] = field(default_factory=list)

    def format_summary(self) -> Text:
        """Return the SCAN addresses, the open instances and each service's sessions as one line."""
        sessions = []
        for name, counts in self.services.items():
            sessions += [f"{name}@{at} {'?' if count is None else count}" for at, count in counts.items()]
        values = (", ".join(items) or "?" for items in (self.scan_addresses, self.open_instances, sessions))
        return _("RAC: SCAN {}; open instances {}; sessions {} ({})").format(*values, NOT_TRIED)

    def as_dict(self) -> dict[str, Any]:
        """Return plain values for JSON, without the problems."""
        return {name: value for name, value in vars(self).items() if name != "problems"} | {"note": NOT_TRIED}


@Check(PAIR, [ONE_NODE], cluster=RAC, name="rac")
def check_rac_instances_services_and_scan(server: HealthCheckTarget) -> Problems:
    """Check that all instances of a real RAC are open, share their services, and can be reached through SCAN."""
    yield from require_inventory_value(read_rac_status(server), "rac").problems


def read_rac_status(server: HealthCheckTarget) -> RacStatus | None:
    """Return the status of a server's RAC, or None if none is described. It is queried once for all its nodes."""
    settings, logon = server.described.rac, server.described.database
    if server.described.group not in PAIR or not settings or not logon:
        return None
    first = next(node for node in server.site if node.described.rac == settings)
    return first.compute_once("rac", lambda: asyncio.run(_query_rac(server, settings, logon)))


async def _query_rac(server: HealthCheckTarget, settings: RacSettings, logon: DatabaseLogon) -> RacStatus:
    status = RacStatus(_resolve_host_name(settings.scan))
    if not status.scan_addresses:
        status.problems.append(Code.RAC_SCAN_UNKNOWN(settings.scan))
    elif len(status.scan_addresses) < settings.scan_addresses:
        status.problems.append(
            Code.RAC_SCAN_TOO_FEW(settings.scan, len(status.scan_addresses), settings.scan_addresses)
        )
    try:  # each answer is judged at once, so that a later query without an answer hides nothing
        async with log_on_to_database(server, logon) as session:
            name_by_id = _judge_instances(status, settings, await _fetch_rows(session, INSTANCES))
            running = _judge_services(status, settings, name_by_id, await _fetch_rows(session, SERVICES))
            _judge_sessions(status, running, name_by_id, await _fetch_rows(session, SESSIONS))
    except HealthCheckAborted as stopped:
        status.problems.append(stopped.problem)

    async def log_on_through_scan(address: str, service: str, instance: str) -> list[Problem]:
        route = logon.model_copy(update={"dsn": ROUTE.format(address, settings.port, service, instance)})
        try:
            async with log_on_to_database(server, route):
                return []
        except HealthCheckAborted as stopped:
            return [Code.RAC_SCAN_FAILS(address, service, instance, stopped.problem.subject or stopped.problem.text)]

    for service, instances in status.services.items():
        logons = (
            log_on_through_scan(address, service, name) for address in status.scan_addresses for name in instances
        )
        status.problems += [problem for problems in await asyncio.gather(*logons) for problem in problems]
    return status


def _resolve_host_name(name: str) -> list[str]:
    try:
        return sorted({str(entry[4][0]) for entry in socket.getaddrinfo(name, None)})
    except OSError, UnicodeError:
        return []


async def _fetch_rows(session: oracledb.AsyncConnection, query: str) -> list[Any]:
    try:
        return await session.fetchall(query)
    except oracledb.DatabaseError as error:
        if error.args[0].full_code not in MISSING_RIGHT:
            raise
        raise HealthCheckAborted(Code.NO_RIGHT("SELECT ON GV_$INSTANCE, GV_$ACTIVE_SERVICES, GV_$SESSION")) from None


def _judge_instances(status: RacStatus, settings: RacSettings, rows: list[Any]) -> dict[int, str]:
    """Add the open instances and the problems of the others to `status`. Return the open ones' names by id."""
    name_by_id = {}
    for instance_id, name, host, *states in sorted(rows):
        if unusable := [state for state in states if state not in USABLE_STATES]:
            status.problems.append(Code.RAC_INSTANCE_STATE(name, unusable[0]))
        else:
            name_by_id[instance_id] = name
            status.open_instances[name] = host
    if len(rows) < settings.instances:
        status.problems.append(Code.RAC_INSTANCE_DOWN(len(rows), settings.instances))
    return name_by_id


def _judge_services(status: RacStatus, settings: RacSettings, name_by_id: dict[int, str], rows: list[Any]) -> Services:
    """Add the described services and their problems to `status`. Return all services, with no sessions counted yet.

    No view shows a service's available instances, or the other servers of RAC One Node. So a service on one instance
    is known to be able to move only if the description prefers another open instance for it.
    """
    report = status.problems.append
    running: Services = {}
    for instance_id, service in sorted(rows):
        if instance_id in name_by_id:
            running.setdefault(service, {})[name_by_id[instance_id]] = None
    for service, preferred in settings.services.items():
        # The view may leave out the database's domain.
        instances = running.get(service.upper()) or running.get(service.upper().split(".")[0], {})
        status.services[service] = instances
        if not instances:
            report(Code.RAC_SERVICE_STOPPED(service))
            continue
        absent = [name for name in preferred or status.open_instances if name.upper() not in map(str.upper, instances)]
        if absent:
            report(Code.RAC_SERVICE_MISPLACED(service, ", ".join(instances), ", ".join(absent)))
        if len(instances) == 1 and set(map(str.upper, absent)).isdisjoint(map(str.upper, status.open_instances)):
            report(Code.RAC_MOVE_NOT_KNOWN(service, *instances))
    return running


def _judge_sessions(status: RacStatus, running: Services, name_by_id: dict[int, str], rows: list[Any]) -> None:
    """Fill in the numbers of sessions, and report a service whose sessions are all on one of its instances."""
    sessions = {(name_by_id.get(instance_id), service): count for instance_id, service, count in rows}
    for service, instances in running.items():
        counts = {name: sessions.get((name, service), 0) for name in instances}
        instances.update(counts)
        used = [name for name, count in counts.items() if count]
        if len(counts) > len(used) == 1 and counts[used[0]] >= MIN_SESSIONS_TO_JUDGE_BALANCE:
            status.problems.append(Code.RAC_SESSIONS_ON_ONE_NODE(service, counts[used[0]], used[0]))

"""Checks of the database's own limits, which `df` does not show: tablespaces, recovery area, ASM and processes."""

import asyncio
from collections.abc import AsyncIterator
from dataclasses import dataclass, replace

import oracledb

from lab.core.problems import Code, Problem, Severity
from lab.core.text import COMMA, Text, _
from lab.health.check import ARRAY, BOTH_NODES, NIGHTLY, ONE_NODE, PAIR, Check, Problems
from lab.health.checks.database import (
    FindProblems,
    assign_to_database_node,
    read_db_version_and_problems,
    run_database_queries,
)
from lab.health.checks.system import ERROR_PERCENT, WARNING_PERCENT
from lab.health.server import HealthCheckTarget

# USED_PERCENT allows for autoextend. Undo and temporary space is used again, and a read-only tablespace does not grow.
TABLESPACES = """SELECT t.tablespace_name, m.used_percent
FROM dba_tablespaces t LEFT JOIN dba_tablespace_usage_metrics m ON m.tablespace_name = t.tablespace_name
WHERE t.contents = 'PERMANENT' AND t.status = 'ONLINE'"""
RECOVERY_AREA = """SELECT name, 100 * (space_used - space_reclaimable) / NULLIF(space_limit, 0)
FROM v$recovery_file_dest"""
FILES_ON_ASM = """SELECT name FROM v$datafile WHERE name LIKE '+%'
UNION ALL SELECT name FROM v$recovery_file_dest WHERE name LIKE '+%'"""
# Unlike V$ASM_DISKGROUP, this view starts no search for disks.
ASM_GROUPS = "SELECT name, 100 * (total_mb - free_mb) / NULLIF(total_mb, 0) FROM v$asm_diskgroup_stat"
PROCESSES = """SELECT UPPER(resource_name) || '@' || inst_id,
  100 * current_utilization / TO_NUMBER(NULLIF(TRIM(limit_value), 'UNLIMITED'))
FROM gv$resource_limit WHERE resource_name IN ('processes', 'sessions')"""


@dataclass(frozen=True)
class Capacity:
    """Something of which the database has a limited amount.

    Attributes:
        query: Returns rows of a name and the used percent.
        views: The views to grant. The first one has the figures.
        only_if: A query that returns no rows if the database does not use this.
    """

    title: Text
    code: Code
    query: str
    views: tuple[str, ...]
    only_if: str = ""

    async def find_problems(self, session: oracledb.AsyncConnection) -> AsyncIterator[Problem]:
        """Yield what is nearly used up, and what has no figure. Raises oracledb.Error."""
        is_used = not self.only_if or await session.fetchall(self.only_if)
        rows = await session.fetchall(self.query) if is_used else []
        no_figure = _("{} has no figure for this logon").format(self.views[0].replace("_$", "$"))
        if not rows:
            yield Code.CAPACITY_NOT_READ(self.title, no_figure)
        for name, percent in rows:
            if percent is None:
                yield Code.CAPACITY_NOT_READ(name or self.title, no_figure)
            elif percent >= WARNING_PERCENT:
                severity = Severity.ERROR if percent >= ERROR_PERCENT else Severity.WARNING
                yield replace(self.code(name, int(percent)), severity=severity)


CAPACITIES = (
    Capacity(_("tablespaces"), Code.TABLESPACE_FULL, TABLESPACES, ("DBA_TABLESPACE_USAGE_METRICS", "DBA_TABLESPACES")),
    Capacity(_("the recovery area"), Code.RECOVERY_AREA_FULL, RECOVERY_AREA, ("V_$RECOVERY_FILE_DEST",)),
    Capacity(
        _("ASM disk groups"), Code.ASM_GROUP_FULL, ASM_GROUPS, ("V_$ASM_DISKGROUP_STAT", "V_$DATAFILE"), FILES_ON_ASM
    ),
    Capacity(_("the process limit"), Code.PROCESS_LIMIT, PROCESSES, ("GV_$RESOURCE_LIMIT",)),
)


@Check(PAIR, [ONE_NODE, BOTH_NODES, ARRAY, NIGHTLY], history=True, name="database_capacity")
def check_database_capacity(server: HealthCheckTarget) -> Problems:
    """Check that no tablespace, recovery area or ASM disk group is nearly full, and that processes are left."""
    access = server.described.database
    version, _problems = read_db_version_and_problems(server)
    if access is None or not version:  # the check `database` gives the reason
        titles = COMMA.join(capacity.title for capacity in CAPACITIES)
        yield Code.CAPACITY_NOT_READ(titles, _("there was no logon to the database"))
        return
    queries: list[tuple[str, FindProblems]] = [(", ".join(item.views), item.find_problems) for item in CAPACITIES]
    first = next(node for node in server.site if node.described.database == access)
    problems = first.compute_once("capacity", lambda: asyncio.run(run_database_queries(first, access, queries))[1])
    yield from assign_to_database_node(server, problems)

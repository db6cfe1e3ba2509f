"""The locks that a hung application program holds in the database. `checkers/locked_out.py` uses them."""

from __future__ import annotations

from collections.abc import Sequence
from contextlib import suppress

import oracledb

from lab.replica.database import connect_as_system
from lab.replica.health.checks.database import BLOCKERS, OBJECT
from lab.replica.site.hospital import SiteReplica

IDLE_S = 1  # a working program does not pause so long within a transaction
TIMEOUT_MS = 3000


def read_locked_tables(replica: SiteReplica, servers: Sequence[str]) -> list[str]:
    """Return the tables in which idle sessions of these servers hold locks; none if the database does not say."""
    tables: set[str] = set()
    with suppress(oracledb.Error, OSError), connect_as_system(replica) as connection, connection.cursor() as cursor:
        connection.call_timeout = TIMEOUT_MS
        locks = cursor.execute(BLOCKERS, [IDLE_S, IDLE_S]).fetchall()
        for table_id, _sid, _serial, _user, _program, machine, *_rest in locks:
            if machine in servers:
                tables.update(name for (name,) in cursor.execute(OBJECT, [table_id]))
    return sorted(tables)

"""What V$SESSION and its relatives show: published by the server to the database when a statement is about to look."""

from __future__ import annotations

import json
import re
import time
from collections.abc import Iterable
from functools import lru_cache
from typing import TYPE_CHECKING

from standin.sql.names import literal, unfold

if TYPE_CHECKING:
    from standin.identity import Activity
    from standin.pg.session import PgSession

_LOOKS = re.compile(r"\bg?v_?\$(ses|sys|mystat|sql|lock|license|librarycache|open_cursor|tempseg|sort_usage)", re.I)


@lru_cache(maxsize=4096)
def looks_at_sessions(sql: str) -> bool:
    """Whether a statement names a view of sessions."""
    return _LOOKS.search(sql) is not None


async def publish(sessions: Iterable[PgSession], *, complete: bool = True) -> None:
    """Replace what this server published before; unless `complete`, only the row of the one session given."""
    listed = list(sessions)
    if listed and not listed[0].database.read_only:
        admin = await listed[0].database.housekeeping()
        rows = json.dumps([_row(session) for session in listed]).replace("\\u0000", "")
        await admin.text(f"SELECT sys.publish_sessions({literal(rows)}, {complete})")


def _row(session: PgSession) -> dict[str, object]:
    who, client = session.identity, session.client
    return {
        "sid": who.sid,
        "serial": who.serial,
        "username": who.user,
        "schemaname": unfold(session.schema),
        "status": _status(who.activity),
        "osuser": who.os_user or None,
        "process": who.process or None,
        "machine": who.machine or None,
        "terminal": who.terminal or None,
        "program": who.program or None,
        "module": client.info.get("module", who.program) or None,
        "action": client.info.get("action") or None,
        "client_info": client.info.get("client_info") or None,
        "client_identifier": client.info.get("client_identifier") or None,
        "dbop": client.info.get("dbop") or None,
        "service_name": who.service.lower() or None,
        "driver": who.driver or None,
        "logged_on": client.logged_on.isoformat(),
        "idle": int(time.monotonic() - (who.activity.call_began if who.activity.calling else client.last_call)),
        "figures": _figures(who.activity),
    }


def _status(activity: Activity) -> str:
    return "KILLED" if activity.killed else "ACTIVE" if activity.calling else "INACTIVE"


def _figures(activity: Activity) -> dict[str, int]:
    """By their names in V$STATNAME."""
    return {
        "logons cumulative": 1,
        "user commits": activity.commits,
        "user rollbacks": activity.rollbacks,
        "user calls": activity.round_trips,
        "SQL*Net roundtrips to/from client": activity.round_trips,
        "parse count (total)": activity.parses,
        "execute count": activity.executions,
    }

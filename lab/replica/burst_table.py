"""The lab's own account and table, and the program with which `lab.rehearsal.run.burst` commits rows at each fault."""

import json
import os
import select
import signal
import sys
import time
from collections.abc import Mapping
from contextlib import suppress
from itertools import count
from math import inf
from typing import Any

import oracledb

from lab.core.text import Say, _
from lab.services.dbclient.loss import describe_error

ACCOUNT = "LAB_BURST"
CREATE = "CREATE TABLE commits (burst_id VARCHAR2(8) NOT NULL, row_no NUMBER(9) NOT NULL)"
INSERT = "INSERT INTO commits (burst_id, row_no) VALUES (:1, :2)"
SELECT = "SELECT row_no FROM commits WHERE burst_id = :1"
CALL_TIMEOUT_MS = 30_000
MAX_SILENCE_S = 30  # a server without power never answers the last call
PAUSE_S = 0.05  # between commits, during a long injection


def read_row_numbers(dsn: str, password: str, burst_id: str) -> set[int]:
    """Return the numbers of a burst's stored rows. Raises oracledb.Error or OSError."""
    with _connect(dsn, ACCOUNT, password) as connection, connection.cursor() as cursor:
        cursor.arraysize = 2_000
        cursor.execute(SELECT, [burst_id])
        return {number for (number,) in cursor}


def prepare_burst_table(dsn: str, secrets: Mapping[str, Any], say: Say) -> None:
    """Empty the table, or create it and its account. A failure only warns; a rehearsal is then "unknown"."""
    try:
        _empty_or_create_table(dsn, secrets)
    except (oracledb.Error, OSError) as error:
        say(_("warning: the lab's account {} cannot be used: {}").format(ACCOUNT, describe_error(error)))


def _empty_or_create_table(dsn: str, secrets: Mapping[str, Any]) -> None:
    password = secrets["burst_password"]
    with suppress(oracledb.DatabaseError), _connect(dsn, ACCOUNT, password) as owner:
        owner.cursor().execute("DELETE FROM commits")
        return
    with _connect(dsn, "system", secrets["oracle_password"]) as system, system.cursor() as cursor:
        cursor.execute("SELECT 1 FROM all_users WHERE username = :1", [ACCOUNT])
        if cursor.fetchall():
            cursor.execute(f"DROP USER {ACCOUNT} CASCADE")
        cursor.execute(f'CREATE USER {ACCOUNT} IDENTIFIED BY "{password}"')
        cursor.execute(f"GRANT CREATE SESSION, CREATE TABLE, UNLIMITED TABLESPACE TO {ACCOUNT}")
    with _connect(dsn, ACCOUNT, password) as owner:
        owner.cursor().execute(CREATE)
        owner.cursor().execute(INSERT, ["first", 0])  # Oracle allocates a table's space with its first row


def _connect(dsn: str, user: str, password: str) -> oracledb.Connection:
    connection = oracledb.connect(user=user, password=password, dsn=dsn, tcp_connect_timeout=3)
    connection.autocommit = True
    connection.call_timeout = CALL_TIMEOUT_MS
    return connection


def commit_rows(dsn: str, password: str, burst_id: str, seconds: float) -> None:
    """Commit numbered rows for so many seconds, and then more slowly until stdin ends. Stop at the first error.

    Print a line with `time.monotonic()` for each acknowledgement. An error's line has its message after the time.
    """
    end = inf
    is_last = False
    try:
        with _connect(dsn, ACCOUNT, password) as connection, connection.cursor() as cursor:
            for number in count():
                cursor.execute(INSERT, [burst_id, number])
                now = time.monotonic()
                print(now, flush=True)
                if is_last:
                    break
                signal.alarm(MAX_SILENCE_S)
                end = min(end, now + seconds)
                is_last = now >= end and sys.stdin in select.select([sys.stdin], [], [], PAUSE_S)[0]
    except (oracledb.Error, OSError) as error:
        print(time.monotonic(), describe_error(error), flush=True)


if __name__ == "__main__":
    signal.alarm(MAX_SILENCE_S)
    with suppress(PermissionError):
        os.nice(-10)  # the injection takes the processors in the very milliseconds that count
    commit_rows(*json.loads(input()))

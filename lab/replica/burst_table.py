"""The lab's own account and table, for the rows that `lab.rehearsal.burst` commits at each fault."""

from __future__ import annotations

from collections.abc import Mapping
from contextlib import suppress
from typing import Any

import oracledb

from lab.core.text import Say, _
from lab.services.dbclient.loss import describe_error

ACCOUNT = "LAB_BURST"
CREATE = "CREATE TABLE commits (burst_id VARCHAR2(8) NOT NULL, row_no NUMBER(9) NOT NULL)"
INSERT = "INSERT INTO commits (burst_id, row_no) VALUES (:1, :2)"
SELECT = "SELECT row_no FROM commits WHERE burst_id = :1"
CALL_TIMEOUT_MS = 30_000


def connect_to_burst_table(dsn: str, secrets: Mapping[str, Any]) -> oracledb.Connection:
    """Log on as the table's owner, with a commit after each statement. Raises oracledb.Error or OSError."""
    return _connect(dsn, ACCOUNT, secrets["burst_password"])


def prepare_burst_table(dsn: str, secrets: Mapping[str, Any], say: Say) -> None:
    """Empty the table, or create it and its account. A failure only warns; a rehearsal is then "unknown"."""
    try:
        _empty_or_create_table(dsn, secrets)
    except (oracledb.Error, OSError) as error:
        say(_("warning: the lab's account {} cannot be used: {}").format(ACCOUNT, describe_error(error)))


def _empty_or_create_table(dsn: str, secrets: Mapping[str, Any]) -> None:
    with suppress(oracledb.DatabaseError), connect_to_burst_table(dsn, secrets) as owner:
        owner.cursor().execute("DELETE FROM commits")
        return
    with _connect(dsn, "system", secrets["oracle_password"]) as system, system.cursor() as cursor:
        cursor.execute("SELECT 1 FROM all_users WHERE username = :1", [ACCOUNT])
        if cursor.fetchall():
            cursor.execute(f"DROP USER {ACCOUNT} CASCADE")
        cursor.execute(f'CREATE USER {ACCOUNT} IDENTIFIED BY "{secrets["burst_password"]}"')
        cursor.execute(f"GRANT CREATE SESSION, CREATE TABLE, UNLIMITED TABLESPACE TO {ACCOUNT}")
    with connect_to_burst_table(dsn, secrets) as owner:
        owner.cursor().execute(CREATE)
        owner.cursor().execute(INSERT, ["first", 0])  # Oracle allocates a table's space with its first row


def _connect(dsn: str, user: str, password: str) -> oracledb.Connection:
    connection = oracledb.connect(user=user, password=password, dsn=dsn, tcp_connect_timeout=3)
    connection.autocommit = True
    connection.call_timeout = CALL_TIMEOUT_MS
    return connection

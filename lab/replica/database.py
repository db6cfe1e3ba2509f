"""Connections to the main database through the service address, with Oracle's driver."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from contextlib import contextmanager
from typing import Any

import oracledb

from lab.core.errors import ServiceFailedPermanently
from lab.replica.site.hospital import SiteReplica

Rows = Mapping[str, Sequence[Mapping[str, Any]]]
# Keep-alives, in minutes: without them, a long call waits for ever if the service address moves meanwhile.
DIALLING: dict[str, Any] = {"tcp_connect_timeout": 3, "expire_time": 1}
LOGON_DENIED = ("ORA-01017", "ORA-01045", "ORA-28000", "ORA-28001")  # waiting does not help


def connect_as_schema_owner(replica: SiteReplica, dsn: str = "") -> oracledb.Connection:
    """Connect to the main database, or to `dsn`, as the schema's owner. Raises oracledb.Error."""
    owner, password = replica.database.account
    return oracledb.connect(user=owner, password=password, dsn=dsn or replica.database.dsn, **DIALLING)


def connect_as_system(replica: SiteReplica, dsn: str = "") -> oracledb.Connection:
    """Connect to the main database, or to `dsn`, as SYSTEM."""
    password = replica.secrets["oracle_password"]
    return oracledb.connect(user="system", password=password, dsn=dsn or replica.database.dsn, **DIALLING)


@contextmanager
def fail_permanently_if_logon_denied() -> Iterator[None]:
    """Raise ServiceFailedPermanently, which ends any wait, if the database rejects an account in this block."""
    try:
        yield
    except oracledb.Error as error:
        if str(error).startswith(LOGON_DENIED):
            raise ServiceFailedPermanently(str(error).splitlines()[0]) from None
        raise

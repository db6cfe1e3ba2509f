"""What is in the database at the end, read at the service address with Oracle's own driver."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any

import oracledb

from lab.replica.provision import Lab

Rows = Mapping[str, Sequence[Mapping[str, Any]]]


def connect(lab: Lab) -> oracledb.Connection:
    """A connection as the schema's owner through the service address. Raises oracledb.Error."""
    owner, password = lab.hospital.account
    return oracledb.connect(user=owner, password=password, dsn=lab.hospital.dsn, tcp_connect_timeout=3)


def administer(lab: Lab) -> oracledb.Connection:
    """The same as SYSTEM."""
    password = lab.secrets["oracle_password"]
    return oracledb.connect(user="system", password=password, dsn=lab.hospital.dsn, tcp_connect_timeout=3)

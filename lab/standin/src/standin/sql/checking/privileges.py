"""Which system privileges a definition needs."""

from __future__ import annotations

import re
from dataclasses import dataclass

from standin.sql.definitions import Definition, Index
from standin.sql.names import owned

_KINDS = {
    **{kind: kind for kind in ("INDEX", "MATERIALIZED VIEW", "SEQUENCE", "SYNONYM")},
    **{kind: kind for kind in ("TABLE", "TRIGGER", "TYPE", "VIEW")},
    **dict.fromkeys(("FUNCTION", "PACKAGE", "PACKAGE BODY", "PROCEDURE"), "PROCEDURE"),
    "TYPE BODY": "TYPE",
    **dict.fromkeys(("ON COLUMN", "ON TABLE"), "TABLE"),
}
_ANY = {"TRUNCATE": "DROP ANY TABLE", "COMMENT": "COMMENT ANY TABLE", "ANALYZE": "ANALYZE ANY"}
# The beginnings of statements whose privilege is asked for first: the stand-in refuses most of them to everybody else.
_FIRST = {
    r"CREATE (SHARED )?DATABASE LINK": "CREATE DATABASE LINK",
    r"CREATE (SHARED )?PUBLIC DATABASE LINK": "CREATE PUBLIC DATABASE LINK",
    r"CREATE TRIGGER \S+ \w+ \w+( OR \w+)* ON (PLUGGABLE )?DATABASE": "ADMINISTER DATABASE TRIGGER",
    r"CREATE CONTEXT": "CREATE ANY CONTEXT",
    r"CREATE LIBRARY": "CREATE LIBRARY",
    r"ALTER (PLUGGABLE )?DATABASE": "ALTER DATABASE",
    r"ALTER TABLESPACE": "ALTER TABLESPACE",
    r"DROP PUBLIC SYNONYM": "DROP PUBLIC SYNONYM",
    r"(NO)?AUDIT (?!.* ON )": "AUDIT SYSTEM",
}


def needed_first(sql: str) -> str:
    """The privilege without which a statement is not even read; "" for none."""
    head = " ".join(sql[:300].upper().split()).replace(" OR REPLACE", "")
    return next((privilege for pattern, privilege in _FIRST.items() if re.match(rf"{pattern}\b", head)), "")


def needed(node: Definition) -> str:
    """To make such an object in the user's schema; "" for none, or where that is looked at while it is made."""
    kind = _KINDS.get(node.kind, "INDEX")
    return f"CREATE {kind}" if node.verb == "CREATE" and kind not in ("INDEX", "SYNONYM") else ""


@dataclass(frozen=True)
class Access:
    """To an object of a schema. privilege: needed where the schema is another's. Names have PostgreSQL's spelling."""

    verb: str
    privilege: str
    owner: str
    name: str


def access(node: Definition, schema: str) -> Access | None:
    """schema: where an unqualified name is. None where no object of a schema is meant."""
    path = node.table if isinstance(node, Index) else node.path[:-1] if node.kind == "ON COLUMN" else node.path
    if node.kind not in _KINDS or not path:
        return None
    privilege = _ANY.get(node.verb, f"{node.verb} ANY {_KINDS[node.kind]}")
    return Access(node.verb, privilege, *owned(path, schema))

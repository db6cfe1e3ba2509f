"""Which system privileges a definition needs."""

from __future__ import annotations

from dataclasses import dataclass

from lab.standin.sql.definitions import Definition, Index
from lab.standin.sql.names import owned

_KINDS = {
    **{kind: kind for kind in ("INDEX", "MATERIALIZED VIEW", "SEQUENCE", "SYNONYM")},
    **{kind: kind for kind in ("TABLE", "TRIGGER", "TYPE", "VIEW")},
    **dict.fromkeys(("FUNCTION", "PACKAGE", "PACKAGE BODY", "PROCEDURE"), "PROCEDURE"),
    **dict.fromkeys(("ON COLUMN", "ON TABLE"), "TABLE"),
}
_ANY = {"TRUNCATE": "DROP ANY TABLE", "COMMENT": "COMMENT ANY TABLE", "ANALYZE": "ANALYZE ANY"}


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

"""The users that an import needs."""

from __future__ import annotations

import secrets
from typing import Any

from standin.datapump.session import Connection


def ensure_user(connection: Connection, source: str, target: str, dictionary: dict[str, list[dict[str, Any]]]) -> None:
    """Make the target user (Oracle's spelling) unless it exists: with the source's password and no further
    privileges where the name is the same, else with a random password."""
    if connection.execute("SELECT 1 FROM sys.user$ WHERE name = %s", (target,)).fetchone():
        return
    from standin.pg.bootstrap import create_user  # loads the whole server

    if create_user(connection, target, secrets.token_hex(16)) and source == target:
        grants = [item["row"] for item in dictionary.get("sysauth$", [])]
        held = [grant["privilege"] for grant in grants if grant["grantee"] == source]
        if "quota$" not in dictionary:  # the dump is of a stand-in without quotas, where every user could store rows
            held.append("UNLIMITED TABLESPACE")
        connection.execute("DELETE FROM sys.sysauth$ WHERE grantee = %s AND privilege <> ALL(%s)", (target, held))
        for item in dictionary.get("user$", []):
            if item["row"]["name"] == source:
                salt, digest = (item["row"][key] for key in ("salt", "hash"))
                connection.execute(
                    "UPDATE sys.user$ SET salt = %s::bytea, hash = %s::bytea WHERE name = %s", (salt, digest, target)
                )

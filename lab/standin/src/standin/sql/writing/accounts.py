"""Profiles, tablespaces and privileges: tree to PostgreSQL."""

from __future__ import annotations

import json
from typing import TYPE_CHECKING

from standin.sql.definitions import Grant, Profile, Tablespace
from standin.sql.names import fold
from standin.sql.writing.dictionary import call

if TYPE_CHECKING:
    from standin.sql.writing.writer import Writer


def profile(w: Writer, node: Profile) -> list[str]:
    return [call("change_profile", node.verb, node.path[0], json.dumps(dict(node.limits)))]


def tablespace(w: Writer, node: Tablespace) -> list[str]:
    return [call("create_tablespace", node.path[0], node.contents, node.file, node.extends)]


def grant(w: Writer, node: Grant) -> list[str]:
    """A call for each privilege and grantee."""
    given, made = node.verb == "GRANT", list[str]()
    place = w.catalog.resolve(w.schema, list(map(fold, node.path))) if node.path else ()
    for privilege, columns in node.privileges:
        for grantee in node.grantees:
            if node.kind == "DIRECTORY":
                made.append(call("grant_directory", given, privilege, node.path[0], grantee, given and node.option))
            elif place:
                names = map(fold, columns)
                made.append(call("grant_object", given, privilege, names, *place, grantee, given and node.option))
                made += [] if given else [call("revoke_keys", *place, grantee, node.option)]
            elif given:
                made.append(call("grant_system", privilege, grantee, node.option))
            else:
                made.append(call("revoke_system", privilege, grantee))
    return made + [call(check, *place) for check in ("require_passable", "outdate_users") if place]

"""Accounts of other systems, which a migration tool needs: unlike the lab, it cannot pass over a grant to them."""

from __future__ import annotations

import re
import secrets
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager, suppress

import oracledb

from lab.replica.database import connect_as_system
from lab.replica.site.export_reader import FLAGS
from lab.replica.site.hospital import SiteReplica
from lab.services.dbclient.script import NAME, normalize_name, remove_comments

OBJECT_GRANT = re.compile(
    rf"\b(GRANT|REVOKE)\s+([\w\s,()\"]+?\bON\b\s*{NAME}(?:\.{NAME})?)\s+(?:TO|FROM)\s+({NAME}(?:\s*,\s*{NAME})*)", FLAGS
)
ACCOUNTS = "SELECT username FROM dba_users UNION SELECT role FROM dba_roles UNION SELECT 'PUBLIC' FROM dual"


@contextmanager
def temporary_grantees(replica: SiteReplica, owner: oracledb.Cursor, text: str) -> Iterator[list[str]]:
    """Create the missing accounts to which the SQL in `text` grants, without the right to log on. Yield their names.

    They are dropped afterwards, so that the replica lacks their privileges as it lacks those of `schema/`.
    `owner` is a cursor of the schema's owner. Raises oracledb.Error.
    """
    if not (grants := OBJECT_GRANT.findall(remove_comments(text))):
        yield []
        return
    with connect_as_system(replica) as connection, ExitStack() as cleanups:
        system = connection.cursor()
        existing = {name for (name,) in system.execute(ACCOUNTS)}
        created = []
        for verb, privileges, names in grants:
            for name in sorted(set(map(normalize_name, re.findall(NAME, names))) - existing):
                if name not in created:
                    system.execute(f'CREATE USER "{name}" IDENTIFIED BY "{secrets.token_hex(14)}" ACCOUNT LOCK')
                    cleanups.callback(system.execute, f'DROP USER "{name}" CASCADE')
                    created.append(name)
                if verb.upper() == "REVOKE":  # only what has been granted can be revoked
                    with suppress(oracledb.DatabaseError):  # the migration may still have to create the object
                        owner.execute(f'GRANT {privileges} TO "{name}"')
        yield created

"""Accounts of other systems, which a migration tool needs: unlike the lab, it cannot pass over a grant to them."""

import re
import secrets
from collections.abc import Collection, Iterator, Set
from contextlib import ExitStack, contextmanager, suppress
from itertools import product
from typing import NamedTuple

import oracledb

from lab.provision.connections import connect_as_system
from lab.provision.hospital import SiteReplica
from lab.schema.scripts.export_reader import FLAGS
from lab.services.dbclient.script import NAME, normalize_name, remove_comments

OBJECT_GRANT = re.compile(
    rf"\b(GRANT|REVOKE)\s+([\w\s,()\"]+?\bON\b\s*{NAME}(?:\.{NAME})?)\s+(?:TO|FROM)\s+({NAME}(?:\s*,\s*{NAME})*)", FLAGS
)
ACCOUNTS = "SELECT username FROM dba_users UNION SELECT role FROM dba_roles UNION SELECT 'PUBLIC' FROM dual"
GRANT = re.compile(
    rf"(?:GRANT|REVOKE)\s+(?P<names>.+?)(?:\s+ON\b\s*(?:DIRECTORY\s+)?(?P<target>.+?))?"
    rf"\s+(?:TO|FROM)\s+(?P<grantees>{NAME}(?:\s*,\s*{NAME})*)",
    FLAGS,
)
PRIVILEGES = "SELECT privilege, table_name, grantee FROM user_tab_privs"


class Privilege(NamedTuple):
    """One privilege or role of one account, in capitals. `target` is the object, or empty."""

    name: str
    target: str
    grantee: str


def list_privileges(sql: str, owner: str) -> set[Privilege]:
    """Return what a GRANT or a REVOKE names. The objects of `owner` lose that prefix."""
    if not (grant := GRANT.match(" ".join(remove_comments(sql).upper().replace('"', " ").split()))):
        return set()
    names = re.sub(r"\(.*?\)|\bPRIVILEGES\b", "", grant["names"]).split(",")
    target = (grant["target"] or "").replace(" ", "").removeprefix(f"{owner.upper()}.")
    pairs = product(names, grant["grantees"].split(","))
    return {Privilege(name.strip(), target, grantee.strip()) for name, grantee in pairs}


def list_granted(text: str, owner: str) -> set[Privilege]:
    """Return the privileges on objects that the SQL anywhere in a text grants."""
    grants = (match[0] for match in OBJECT_GRANT.finditer(remove_comments(text)) if match[1].upper() == "GRANT")
    return set().union(*(list_privileges(sql, owner) for sql in grants))


def is_granted(privilege: Privilege, granted: Set[Privilege]) -> bool:
    """Tell whether `granted` has this privilege, by its name or as a part of ALL."""
    return privilege in granted or privilege._replace(name="ALL") in granted


def query_privileges(owner: oracledb.Cursor, grantees: Collection[str]) -> set[Privilege]:
    """Return the privileges that these accounts have on the schema's objects. Raises oracledb.Error."""
    rows = owner.execute(PRIVILEGES).fetchall() if grantees else []
    return {Privilege(*map(str.upper, row)) for row in rows if row[2] in grantees}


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

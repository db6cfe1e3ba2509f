"""The GRANTs that give the schema's owner a view of Oracle's dictionary. Only an administrator can run them."""

import re
from collections.abc import Collection, Iterable

from lab.schema.scripts.export_reader import FLAGS, ExportedStatement
from lab.services.dbclient.script import NAME, normalize_name

GRANT = re.compile(
    r"""GRANT\s+(?:(?P<all>SELECT\s+ANY\s+DICTIONARY|"?SELECT_CATALOG_ROLE"?)|(?:SELECT|READ)\s+ON\s+"""
    rf"""(?:"?SYS"?\s*\.\s*)?"?(?P<view>(?:G?V_\$|DBA_)[\w$#]+)"?)\s+TO\s+(?P<grantees>{NAME}(?:\s*,\s*{NAME})*)""",
    FLAGS,
)


def find_dictionary_grants(
    statements: Iterable[ExportedStatement], accounts: Collection[str]
) -> dict[ExportedStatement, str]:
    """Return each such statement for PUBLIC or one of the owner's `accounts`, with the privilege that it gives."""
    receivers = {"PUBLIC", *map(str.upper, accounts)}
    grants = {}
    for statement in statements:
        grant = GRANT.match(statement.code) if statement.verb == "GRANT" else None
        if grant and receivers & set(map(normalize_name, re.findall(NAME, grant["grantees"]))):
            grants[statement] = " ".join((grant["all"] or f"SELECT ON SYS.{grant['view']}").upper().split())
    return grants

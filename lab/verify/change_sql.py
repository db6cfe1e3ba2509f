"""A change's SQL scripts: read as those of `schema/` are, and run strictly."""

from __future__ import annotations

import os
import re
from dataclasses import replace
from functools import partial
from pathlib import Path

from lab.core.errors import BadInput
from lab.core.text import _
from lab.replica.site.export_order import CONNECTED_ACCOUNT, expand_calls, find_script, read_called_name
from lab.replica.site.export_reader import FLAGS, ExportedStatement, read_export, remap_owner
from lab.replica.site.operation import refuse_sqlplus_commands
from lab.replica.site.site import Site


def read_change_script(script: Path, site: Site) -> list[ExportedStatement]:
    """Return the statements of a script and of those that it calls, for the site's `owner`.

    Raises:
        BadInput: It is empty or unreadable, needs SQL*Plus or another account, or its result depends on the tool.
    """
    read = partial(read_export, character_set=site.character_set)
    accounts = {site.owner.upper(), site.exported} - {""}
    # To pass these over would hide what they do to the hospital's own sessions.
    affects_owner = rf'ALTER\s+(PROFILE|TABLESPACE)\b|\w+\s+USER\s+"?({"|".join(map(re.escape, accounts))})\b'
    statements = []
    for statement in expand_calls(script, read, partial(find_called_script, script.parent)):
        try:
            _require_runnable(statement, accounts)
        except BadInput as error:
            raise BadInput(error.what, where=statement.place, todo=error.todo) from None
        must_run = bool(re.match(affects_owner, statement.sql, FLAGS))
        statements.append(replace(statement, is_foreign=statement.owner not in {"", *accounts}, must_run=must_run))
    if not statements:
        raise BadInput(_("the file has no statement"), where=str(script))
    return remap_owner(statements, site.exported, site.owner, site.schema_statements) if site.exported else statements


def find_called_script(folder: Path, call: ExportedStatement) -> Path | None:
    """Return the file below `folder` that an `@` names. A relative path must be exact: other changes may lie there."""
    name = read_called_name(call)
    exact = {os.path.normpath(parent / name.as_posix()).lower() for parent in call.path.parents}
    paths = (path for path in folder.rglob("*") if name.anchor or str(path).lower() in exact)
    return find_script(call, (path for path in paths if path.resolve().is_relative_to(folder.resolve())))


def _require_runnable(statement: ExportedStatement, accounts: set[str]) -> None:
    if statement.is_call:
        raise BadInput(_("`@` must name one other script in or below the first script's folder, without arguments"))
    if statement.ambiguity:
        raise BadInput(statement.ambiguity)
    connect = CONNECTED_ACCOUNT.match(statement.sql)
    account = connect[1].upper() if connect else statement.owner
    if account and account not in accounts and not statement.kind:
        todo = _("Keep only the statements of `owner`, or set `exported` in site.yml")
        raise BadInput(_("the script changes to the account {}").format(account), todo=todo)
    if not statement.reason_not_to_run:
        refuse_sqlplus_commands([statement.sql])

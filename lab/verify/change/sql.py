"""A change's SQL scripts: read as those of `schema/` are, and run strictly."""

import os
import re
from collections import defaultdict
from dataclasses import dataclass, replace
from functools import cached_property, partial
from pathlib import Path

from lab.core.errors import BadInput
from lab.core.text import _
from lab.schema.scripts.export_order import CONNECTED_ACCOUNT, ScriptIndex, expand_calls, read_called_name
from lab.schema.scripts.export_reader import FLAGS, ExportedStatement, read_export, remap_owner
from lab.schema.scripts.references import has_dynamic_sql, list_words
from lab.schema.scripts.substitution import Substitution
from lab.services.dbclient.script import NAME, REMARK, normalize_name
from lab.site.operation import refuse_sqlplus_commands
from lab.site.site import Site

USER = re.compile(rf"\w+\s+USER\s+({NAME})", FLAGS)
DROP_TABLESPACE = re.compile(rf"DROP\s+TABLESPACE\s+({NAME})", FLAGS)


@dataclass(frozen=True)
class SqlScript:
    """An SQL script as it was read. `statements` includes those of the scripts that it calls."""

    path: Path
    statements: tuple[ExportedStatement, ...] = ()

    @property
    def name(self) -> str:
        """The name of the file."""
        return self.path.name


@dataclass
class ScriptFolder:
    """The files in and below a folder, which is listed once, when the first `@` needs it."""

    path: Path

    def find(self, call: ExportedStatement) -> Path | None:
        """Return the file that an `@` names. A relative path must be exact: other changes may lie here."""
        name = read_called_name(call)
        if name.anchor:
            return self._index.find(call)
        exact = {os.path.normpath(parent / name.as_posix()).lower() for parent in call.path.parents}
        return ScriptIndex(file for path in exact for file in self._files.get(path, ())).find(call)

    @cached_property
    def _files(self) -> dict[str, list[Path]]:
        """The files by their paths in lower case, without links that lead out of the folder."""
        files, inside = defaultdict[str, list[Path]](list), self.path.resolve()
        for file in self.path.rglob("*"):  # it enters no linked folder
            if not file.is_symlink() or file.resolve().is_relative_to(inside):
                files[str(file).lower()].append(file)
        return files

    @cached_property
    def _index(self) -> ScriptIndex:
        return ScriptIndex(file for files in self._files.values() for file in files)


def read_change_script(script: Path, site: Site) -> SqlScript:
    """Read a script and those that it calls, for the site's `owner`.

    Raises:
        BadInput: It is empty or unreadable, needs SQL*Plus or another account, or its result depends on the tool.
    """
    accounts = {site.owner.upper(), site.exported} - {""}
    statements = []
    find = partial(_find_only_script, script, ScriptFolder(script.parent))
    session = Substitution()
    for statement in expand_calls(script, lambda path: session.run(path, read_export(path)), find):
        try:
            _require_runnable(statement, accounts)
            _refuse_quoted_account(statement, site)
        except BadInput as error:
            raise BadInput(error.what, where=statement.place, todo=error.todo) from None
        must_run = _affects_owner(statement, site)
        statements.append(replace(statement, is_foreign=statement.owner not in {"", *accounts}, must_run=must_run))
    if not statements:
        raise BadInput(_("the file has no statement"), where=str(script))
    if site.exported:
        statements = remap_owner(statements, site.exported, site.owner, site.schema_statements)
    return SqlScript(script, tuple(statements))


def _find_only_script(first: Path, folder: ScriptFolder, call: ExportedStatement) -> Path | None:
    """Return None if the file depends on where SQL*Plus was started: only `@@` looks beside the calling script."""
    called = folder.find(call)
    if call.sql.startswith("@@") or call.path.parent == first.parent:
        return called
    return called if folder.find(replace(call, path=first)) in (None, called) else None


def _affects_owner(statement: ExportedStatement, site: Site) -> bool:
    """Tell whether to pass the statement over could hide what it does to the hospital's own sessions or data."""
    if user := USER.match(statement.code):
        return normalize_name(user[1]) in (site.owner.upper(), site.exported)
    if tablespace := DROP_TABLESPACE.match(statement.code):
        name = normalize_name(tablespace[1])
        definitions = (item.sql for item in site.schema_statements if item.verb != "INSERT")
        return name == "USERS" or any({"TABLESPACE", name} <= list_words(sql) for sql in definitions)
    return bool(re.match(r"(ALTER\s+(PROFILE|TABLESPACE)|BEGIN|DECLARE)\b", statement.code, FLAGS))


def _refuse_quoted_account(statement: ExportedStatement, site: Site) -> None:
    """Strings are not remapped. A block that looks first, or that ignores errors, would do nothing on the replica."""
    is_dynamic_block = statement.verb in ("BEGIN", "DECLARE") and has_dynamic_sql(statement.sql)
    if not is_dynamic_block or site.exported in ("", site.owner.upper()):
        return
    account = re.escape(site.exported)
    for token in REMARK.finditer(statement.code):
        if re.search(rf"""\b{account}"?\.|^'{account}'$""", token[0], FLAGS):
            what = _("dynamic SQL names the account {}, which the lab cannot replace in a string").format(site.exported)
            raise BadInput(what, todo=_("Remove the name, or make that account the `owner` in site.yml"))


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

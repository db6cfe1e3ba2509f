"""The order of the statements in `schema/`, where one script of an export may call the others with `@file`."""

import re
from collections import defaultdict
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from dataclasses import replace
from itertools import chain
from pathlib import Path, PureWindowsPath

from lab.core.errors import BadInput
from lab.core.text import _, escaped, labelled
from lab.schema.scripts.export_reader import CALL, EARLY_EXIT, RUNS_TWICE, ExportedStatement
from lab.schema.scripts.sql_text import DML
from lab.schema.scripts.substitution import Substitution, has_definition

# Source: Flyway's manual, "Migrations". V is versioned, B a baseline, U an undo, and R repeatable.
MIGRATION = re.compile(r"(?:V|[BU](?=.*__))(?P<version>\d+(?:[._]\d+)*)(?:__.*)?")
FLYWAY_PHASES = (r"beforeMigrate(__.*)?", MIGRATION.pattern, r"R__.*", r"afterMigrate(__.*)?")
# The folders of an export with one for each kind, in the order of an import. Other names come before them.
FOLDER_KINDS = ("seq", "type", "table", "data", "ind", "constr", "ref", "view", "func", "proc", "pack", "trig")
CALLED_SCRIPT = re.compile(r"(?i)^(?>(.*?\.sql\b\S*|(?:START\s+)?\S+))\s.*")  # its arguments may be passwords
CONNECTED_ACCOUNT = re.compile(r'(?i)CONN(?:ECT)?\s+"?(?!SYS\b|SYSTEM\b)([\w$#]+)')
NOT_TO_INSTALL = re.compile(r"(drops?|undo|rollbacks?|uninstall|old|backups?|archived?)", re.IGNORECASE)


def sort_schema_files(folder: Path, paths: Iterable[Path]) -> list[Path]:
    """Sort the files of `schema/` by name, with numbers by their value. Flyway's go by version, in whatever folder."""

    def key(path: Path) -> list[tuple[int, Sequence[str | int]]]:
        for phase, pattern in enumerate(FLYWAY_PHASES):
            if re.fullmatch(pattern, path.stem):
                return [(0, ["V"]), (phase, _read_version(path) or [path.stem.replace("_", " ")])]
        *folders, name = path.parts[len(folder.parts) :]
        return [*((_rank_folder(part), _split_numbers(part)) for part in folders), (0, _split_numbers(name))]

    return sorted(paths, key=lambda path: (key(path), path.parts))


def _rank_folder(name: str) -> int:
    return next((rank for rank, kind in enumerate(FOLDER_KINDS, 1) if name.lower().startswith(kind)), 0)


def _split_numbers(name: str) -> list[str | int]:
    return [int(part) if part.isdecimal() else part for part in re.split(r"(\d+)", name)]


def _read_version(path: Path) -> tuple[int, ...]:
    """Return the version of a Flyway migration. It is empty for another file."""
    migration = MIGRATION.fullmatch(path.stem)
    return parse_version(migration["version"]) if migration else ()


def parse_version(version: str) -> tuple[int, ...]:
    """Return the numbers of a Flyway version, in which 1.0 equals 1."""
    return tuple(map(int, re.findall(r"\d+", re.sub(r"([._]0+)+$", "", version))))


def list_skipped_migrations(paths: Iterable[Path]) -> set[Path]:
    """Return what Flyway does not run in an empty schema: undo scripts, and all that the last baseline replaces."""
    migrations = list(filter(_read_version, paths))
    skipped = {path for path in migrations if path.name.startswith("U")}
    if baselines := [path for path in migrations if path.name.startswith("B")]:
        last = max(baselines, key=_read_version)
        skipped |= {path for path in migrations if path != last and _read_version(path) <= _read_version(last)}
    return skipped


def _find_repeated_versions(paths: Iterable[Path]) -> Iterator[tuple[Path, str]]:
    first_paths: dict[tuple[int, ...], Path] = {}
    for path in filter(_read_version, paths):
        if (first := first_paths.setdefault(_read_version(path), path)) != path:
            yield path, _("{} has the same version. Keep only one of them").format(first.name)


def _find_changes_of_account(statements: Iterable[ExportedStatement]) -> Iterator[tuple[Path, str]]:
    """Report scripts for two accounts, whose objects of the same name would replace each other."""
    accounts = set()
    for statement in statements:
        if connect := CONNECTED_ACCOUNT.match(statement.sql):
            accounts.add(connect[1].upper())
        if len(accounts) > 1:
            yield statement.path, _("CONNECT changes to a second account. Keep only the scripts of `owner`")
            return


def order_statements(
    folder: Path, scripts: Mapping[Path, Sequence[ExportedStatement]]
) -> tuple[list[ExportedStatement], list[str]]:
    """Return the statements with each `@file` written out, and a message for each problem.

    Args:
        folder: The site's `schema/`. If any script calls another, one in a subfolder runs only when it is called.
        scripts: The statements of each script, in order. No other file is read, whatever path follows an `@`.
    """
    index = ScriptIndex(scripts)
    calls = {item: index.find(item) for item in chain(*scripts.values()) if item.is_call}
    problems, reached = list[tuple[Path, str]](), set[Path]()
    unreadable: list[str] = []

    session = Substitution() if any(map(has_definition, scripts.values())) else None

    def read(path: Path) -> Iterable[ExportedStatement]:
        reached.add(path)
        try:
            yield from session.run(path, scripts[path]) if session else scripts[path]
        except BadInput as error:
            unreadable.append(error.format_one_line())

    called_scripts = set(calls.values())
    first_scripts = []
    for path in scripts:
        subfolders = path.parts[len(folder.parts) : -1]
        needs_call = bool(subfolders) if calls else any(map(NOT_TO_INSTALL.fullmatch, subfolders))
        if path not in called_scripts and not needs_call:
            first_scripts.append(path)
    problems += _find_repeated_versions(first_scripts)
    statements = []
    for path in first_scripts:
        if session:
            session.is_strict = False  # its values stay, but it may be from another tool than the script before
        for statement in expand_calls(path, read, calls.get):
            if statement.is_call:
                message = _("`{}` must name one other script in schema/. Add the file, or remove the line")
                problems.append((statement.path, message.format(CALLED_SCRIPT.sub(r"\1 ...", statement.sql))))
            else:
                statements.append(statement)
    problems += _find_changes_of_account(statements)
    for path, script in scripts.items():
        if script and path not in reached:
            problems.append(
                (path, _("it would not be run. Remove it, or call it with `@` from a script directly in schema/"))
            )
        elif not script and not (calls or path.parent != folder or _read_version(path)):  # tools write empty files
            problems.append((path, _("the file has no statement")))
    placed = (labelled(path.relative_to(folder.parent), problem) for path, problem in problems)
    return statements, [*map(escaped, (*unreadable, *placed))]


def expand_calls(
    path: Path,
    read: Callable[[Path], Iterable[ExportedStatement]],
    find: Callable[[ExportedStatement], Path | None],
    *callers: Path,
) -> list[ExportedStatement]:
    """Return a script's statements with each `@file` written out. A call stays if it finds no file, or a caller."""
    statements: list[ExportedStatement] = []
    for statement in read(path):
        if statements and statements[-1].exits:
            statements[-1] = replace(statements[-1], ambiguity=EARLY_EXIT)
        if statement.is_call and (called := find(statement)) and called not in (path, *callers):
            statements += expand_calls(called, read, find, path, *callers)
            if statements:
                statements[-1] = _add_end_of_call(statements[-1], statement)
        else:
            statements.append(statement)
    return statements


def _add_end_of_call(last: ExportedStatement, call: ExportedStatement) -> ExportedStatement:
    """A `/` or an EXIT after a call follows the last called statement. A program may need that `/`."""
    ambiguity = "" if call.ambiguity == RUNS_TWICE and not DML.match(last.sql) else call.ambiguity
    return replace(last, ambiguity=last.ambiguity or ambiguity, exits=last.exits or call.exits)


def read_called_name(call: ExportedStatement) -> PureWindowsPath:
    """Return the path after an `@` in lower case, with the suffix that SQL*Plus adds."""
    name = PureWindowsPath(CALL.sub("", call.sql, count=1).strip("\"'; \t").lower())
    return name if name.suffix else name.parent / f"{name.name}.sql"


class ScriptIndex:
    """Scripts by each ending of their paths, so that no `@` needs a search through all of them."""

    def __init__(self, scripts: Iterable[Path]) -> None:
        self._by_ending = defaultdict[tuple[str, ...], list[Path]](list)
        for path in scripts:
            parts = str(path).lower().split("/")
            for start in range(len(parts)):
                self._by_ending[tuple(parts[start:])].append(path)

    def find(self, call: ExportedStatement) -> Path | None:
        """Return the one script whose path ends most like the called one, which is often that on the exporting PC."""
        wanted = (*str(call.path.parent).lower().split("/"), *read_called_name(call).parts)
        for start in range(len(wanted)):
            if best := self._by_ending.get(wanted[start:]):
                return best[0] if len(best) == 1 else None
        return None

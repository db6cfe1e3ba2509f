"""What a pipeline must verify for a pull request in a site's repository."""

import os
import re
from collections.abc import Iterable, Iterator
from contextlib import suppress
from dataclasses import dataclass, field
from fnmatch import fnmatchcase
from pathlib import Path

import yaml

from lab.core.errors import BadInput
from lab.core.textfile import skim_user_file
from lab.core.yamlsyntax import LOADER, require_limits
from lab.schema.scripts.export_order import read_called_name
from lab.schema.scripts.export_reader import SCRIPT_SUFFIX, read_export
from lab.verify.against.git import list_differing_files, resolve_commit, run_git
from lab.verify.change.planned import ChangeFile
from lab.verify.change.sql import ScriptFolder

CHANGES = "changes"
YAML_SUFFIXES = (".yml", ".yaml")
# Documents, stored runs, and the files of Git and the pipeline. Every other file may change the replica.
WITHOUT_EFFECT = re.compile(
    r"(?!application/)(Jenkinsfile|(docs|runs|\.github|\.ci)/.*|"
    r".*\.(md|rst|pdf|docx)|(.*/)?((README|LICENSE)(\.txt)?|\.git[^/]*))"
)
ANSIBLE_SEARCH_FOLDERS = ("", "tasks", "handlers", "templates", "files", "vars", "roles")
ANSIBLE_IMPLICIT_FOLDERS = ("group_vars", "host_vars", "library", "module_utils")


@dataclass(frozen=True)
class PullRequestSelection:
    """What to verify for a pull request. The paths are relative to the site's folder.

    Attributes:
        base: The commit from which the pull request's branch started.
        site_files: The differing files for which the site must be compared with its base.
        changes: The changes that differ, or that use a file which differs.
        skipped: The differing files in changes/ that are no change, and that no change uses.
    """

    base: str
    site_files: list[Path]
    changes: list[Path]
    skipped: list[Path]


@dataclass
class _UsedPaths:
    """The files and folders that a change names. A `*` in a pattern stays within one folder."""

    exact: set[str] = field(default_factory=set)
    patterns: set[str] = field(default_factory=set)

    def add(self, names: Iterable[str]) -> None:
        for name in names:
            (self.patterns if "*" in name else self.exact).add(name)

    def names(self, file: Path) -> bool:
        """Return whether the file, or a folder that holds it, is named without a `*`."""
        return any(str(path) in self.exact for path in (file, *file.parents))

    def matches(self, file: Path) -> bool:
        name = str(file)
        return self.names(file) or any(
            pattern.count("/") == name.count("/") and fnmatchcase(name, pattern) for pattern in self.patterns
        )


def select_for_pull_request(site: Path, target_branch: str) -> PullRequestSelection:
    """Decide what to verify, from the site's files that have changed since its branch began. Raises BadInput."""
    base = run_git(site, "merge-base", resolve_commit(site, target_branch), "HEAD")
    differing = list_differing_files(site, base)
    files = sorted(path.relative_to(site) for path in (site / CHANGES).rglob("*") if path.is_file())
    scripts = ScriptFolder(site / CHANGES)
    used = {file: _find_used_paths(site, file, files, scripts) for file in files if _is_change_file(site / file)}
    touched = (change for change, paths in used.items() if any(map(paths.names, differing)))
    changes = [change for change in touched if not _belongs_elsewhere(change, used)]
    relevant = [file for file in differing if not WITHOUT_EFFECT.fullmatch(str(file))]
    unused = {file for file in {*relevant} & {*files} if not any(used[change].names(file) for change in changes)}
    skipped = [file for file in relevant if file in unused]
    return PullRequestSelection(base, [file for file in relevant if file.parts[0] != CHANGES], changes, skipped)


def _is_change_file(path: Path) -> bool:
    """Return whether a YAML file has a key of a change. Three of them are also usual in a file of variables."""
    node, keys = _parse_yaml(path), ChangeFile.model_fields.keys() - {"packages", "groups", "hosts"}
    return isinstance(node, yaml.MappingNode) and any(str(key.value) in keys for key, _value in node.value)


def _belongs_elsewhere(file: Path, used: dict[Path, _UsedPaths]) -> bool:
    """Return whether a file only looks like a change: it lies in another change's release, role or variables."""
    return any(not other.is_relative_to(file.parent) and paths.names(file) for other, paths in used.items())


def _find_used_paths(site: Path, change: Path, files: list[Path], scripts: ScriptFolder) -> _UsedPaths:
    """Return the files and folders that a change names, directly or through its scripts and roles.

    They need not exist, so a change is also verified when one of its files has been deleted.
    """
    used, folders, already_read = _UsedPaths(), set[Path](), set[Path]()
    unread = [change]
    while unread:
        for file in unread:
            node = _parse_yaml(site / file)
            names = [*_list_possible_file_names(node), *_list_called_scripts(site, file, scripts)]
            if isinstance(node, yaml.SequenceNode):  # a playbook, or a file of tasks
                folders.update(file.parent / name for name in ANSIBLE_SEARCH_FOLDERS)
                names += ANSIBLE_IMPLICIT_FOLDERS
            paths = {os.path.normpath(folder / name) for folder in (file.parent, *folders) for name in names}
            used.add(path for path in paths if not change.is_relative_to(path))
        already_read.update(unread)
        found = (file for file in files if file not in already_read and used.matches(file))
        unread = [file for file in found if used.names(file) or not _is_change_file(site / file)]
    return _UsedPaths(used.exact | set(map(str, already_read)))


def _list_called_scripts(site: Path, file: Path, scripts: ScriptFolder) -> Iterator[str]:
    """Yield the files that an SQL script calls with `@`, relative to its folder."""
    with suppress(BadInput):  # the change's own check reports that
        for statement in read_export(site / file) if SCRIPT_SUFFIX.fullmatch(file.suffix) else ():
            if statement.is_call:
                called = scripts.find(statement)
                yield os.path.relpath(called, site / file.parent) if called else read_called_name(statement).as_posix()


def _list_possible_file_names(node: yaml.Node | None) -> Iterator[str]:
    """Yield the values in a YAML document that may name a file. A variable in such a name becomes `*`."""
    if isinstance(node, yaml.ScalarNode):
        text = re.sub(r"{{.*?}}", "*", re.sub(r"{{ *playbook_dir *}}/", "", node.value))
        words = re.findall(r"[\w./-]+\.\w+|(?<==)[\w./-]+", node.value)  # `src=motd`, or the file of a lookup
        yield from (name for name in (text, *words) if re.search(r"\w", name))
    elif isinstance(node, yaml.SequenceNode):
        yield from (name for item in node.value for name in _list_possible_file_names(item))
    elif isinstance(node, yaml.MappingNode):
        values = (value for key, value in node.value if key.value != "title")
        yield from (name for value in values for name in _list_possible_file_names(value))


def _parse_yaml(path: Path) -> yaml.Node | None:
    """Return the structure of a YAML file, whatever tags it has. Return None for any other file."""
    if path.suffix.lower() in YAML_SUFFIXES:
        with suppress(yaml.YAMLError, BadInput):  # it is then named as no valid change
            text = skim_user_file(path)
            require_limits(text)
            return yaml.compose(text, LOADER)
    return None

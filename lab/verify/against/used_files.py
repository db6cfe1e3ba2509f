"""The files that a change or a playbook names, directly or through its scripts and roles. Only the text is read."""

import os
import re
from collections.abc import Iterable, Iterator, Sequence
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
from lab.verify.change.planned import ChangeFile
from lab.verify.change.sql import ScriptFolder

YAML_SUFFIXES = (".yml", ".yaml")
ANSIBLE_SEARCH_FOLDERS = ("", "tasks", "handlers", "templates", "files", "vars", "roles")
ANSIBLE_IMPLICIT_FOLDERS = ("group_vars", "host_vars", "library", "module_utils")


@dataclass
class UsedPaths:
    """The files and folders that a change or a playbook names. A `*` in a pattern stays within one folder."""

    exact: set[str] = field(default_factory=set)
    patterns: set[str] = field(default_factory=set)

    def add(self, names: Iterable[str]) -> None:
        """Add these names and patterns."""
        for name in names:
            (self.patterns if "*" in name else self.exact).add(name)

    def names(self, file: Path) -> bool:
        """Return whether the file, or a folder that holds it, is named without a `*`."""
        return any(str(path) in self.exact for path in (file, *file.parents))

    def matches(self, file: Path) -> bool:
        """Return whether the file is named, or fits a pattern."""
        name = str(file)
        return self.names(file) or any(
            pattern.count("/") == name.count("/") and fnmatchcase(name, pattern) for pattern in self.patterns
        )


def is_change_file(path: Path) -> bool:
    """Return whether a YAML file has a key of a change. Three of them are also usual in a file of variables."""
    node, keys = parse_yaml(path), ChangeFile.model_fields.keys() - {"packages", "groups", "hosts"}
    return isinstance(node, yaml.MappingNode) and any(str(key.value) in keys for key, _value in node.value)


def find_used_paths(
    site: Path, change: Path, files: Sequence[Path], scripts: ScriptFolder | None = None, roles: Iterable[Path] = ()
) -> UsedPaths:
    """Return the files and folders that a change or a playbook names. All paths are relative to `site`.

    They need not exist, so a change is also verified when one of its files has been deleted.
    Only `files` are read for further names. `roles` are the folders in which Ansible also searches.
    """
    used, folders, already_read = UsedPaths(), set(roles), set[Path]()
    unread = [change]
    while unread:
        for file in unread:
            node = parse_yaml(site / file)
            names = [*_list_possible_file_names(node), *(_list_called_scripts(site, file, scripts) if scripts else ())]
            if isinstance(node, yaml.SequenceNode):  # a playbook, or a file of tasks
                folders.update(file.parent / name for name in ANSIBLE_SEARCH_FOLDERS)
                names += ANSIBLE_IMPLICIT_FOLDERS
            paths = {os.path.normpath(folder / name) for folder in (file.parent, *folders) for name in names}
            used.add(path for path in paths if not change.is_relative_to(path))
        already_read.update(unread)
        found = (file for file in files if file not in already_read and used.matches(file))
        unread = [file for file in found if used.names(file) or not is_change_file(site / file)]
    return UsedPaths(used.exact | set(map(str, already_read)))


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


def parse_yaml(path: Path) -> yaml.Node | None:
    """Return the structure of a YAML file, whatever tags it has. Return None for any other file."""
    if path.suffix.lower() in YAML_SUFFIXES:
        with suppress(yaml.YAMLError, BadInput):  # it is then named as no valid change
            text = skim_user_file(path)
            require_limits(text)
            return yaml.compose(text, LOADER)
    return None

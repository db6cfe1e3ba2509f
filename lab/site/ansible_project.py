"""A user's Ansible files: where the roles lie, the values that the lab reads, and those that would stay unread.

A role's default in place of production's value would make a harmful change look safe.
"""

import configparser
import importlib.util
import os
from collections import defaultdict
from collections.abc import Collection, Iterator
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path

import yaml

from lab.core.errors import BadInput, StepFailed
from lab.core.settings import ANSIBLE, RESOURCES
from lab.core.text import COMMA, _, labelled
from lab.core.textfile import skim_user_file
from lab.core.yamlfile import read_site_text
from lab.core.yamlsyntax import compose_yaml
from lab.site.inventory_files import SUFFIXES, InventoryFile, read_inventory_file

GROUP_VARS, HOST_VARS = "group_vars", "host_vars"
CONNECTION_KEYS = ("ansible_", "mitogen_", "lab_")  # they could send a task to another machine
VAULT = b"$ANSIBLE_VAULT"
REST = "rest"
MAX_DEPTH = 5  # of folders, in case the change's file lies in a home directory
NOT_SEARCHED = ("roles", "collections", "node_modules", "runs", GROUP_VARS, HOST_VARS)
PRIORITY = "ansible_group_priority"  # it decides between values


@dataclass(frozen=True)
class Unread:
    """A file or folder whose values would not be used.

    `key` is the key of the change's file that would use them, if any, and `entry` what to write there.
    """

    path: Path
    reason: str
    key: str = ""
    entry: str = ""


@dataclass(frozen=True)
class AnsibleProject:
    """The folders from which a user's playbooks get their roles and values in production.

    Attributes:
        root: The nearest folder with an ansible.cfg, or else `home`.
        home: The folder of the change's file.
        playbook_folder: Ansible itself reads the group_vars/ and host_vars/ there.
        values: The folder whose group_vars/ and host_vars/ the change's file names.
        inventory: The site's inventory/, which every playbook gets.
        declined: The files and folders that may stay unread, or REST for all.
    """

    root: Path
    home: Path
    playbook_folder: Path
    values: Path | None = None
    declined: tuple[Path, ...] | str = ()
    inventory: Path | None = None

    @property
    def environment(self) -> dict[str, str]:
        """The variables that make Ansible search `roles/`, and the paths in ansible.cfg. No other setting is taken.

        The lab's own collections come first, so that a user's copy of one of them is never loaded.
        """
        roles, collections = self._list_role_folders(), self._list_collection_folders()
        spec = importlib.util.find_spec("ansible_collections")
        installed = [Path(folder).parent for folder in spec.submodule_search_locations or ()] if spec else []
        paths = {
            "ANSIBLE_ROLES_PATH": roles and [*roles, ANSIBLE / "roles"],
            "ANSIBLE_COLLECTIONS_PATH": collections and [*installed, *collections],
        }
        return {name: ":".join(map(str, folders)) for name, folders in paths.items() if folders}

    def list_search_folders(self) -> list[Path]:
        """List the folders that `environment` adds to Ansible's search. Raises StepFailed."""
        return [*self._list_role_folders(), *self._list_collection_folders()]

    def _list_role_folders(self) -> list[Path]:
        usual = filter(Path.is_dir, [self.root / "roles"])
        return [*dict.fromkeys([*self._read_paths("roles_path", ":"), *usual])]

    def _list_collection_folders(self) -> list[Path]:
        return [*self._read_paths("collections_path", ":"), *self._read_paths("collections_paths", ":")]

    def read_group_depths(self) -> dict[str, int]:
        """Return how deep each group lies in the inventory beside `values`. A deeper group's values win."""
        nesting = []
        for file in self.values.iterdir() if self.values else ():
            nesting += [pair for pair in self._read_inventory(file).nesting if "all" not in pair]
        depths = {group: 1 for pair in nesting for group in pair}
        for _level in range(MAX_DEPTH):
            for parent, child in nesting:
                depths[child] = max(depths[child], depths[parent] + 1)
        return depths

    def find_unread(self, names: Collection[str]) -> list[Unread]:
        """List what would stay unread, if the playbooks get the groups and hosts `names`. Raises StepFailed."""
        folders, files = (
            [path for path in paths if not (self.inventory and path.is_relative_to(self.inventory))]
            for paths in self._search()
        )
        unread = []
        for folder in folders:
            is_used = folder in (self.playbook_folder, self.values)
            for path in [] if is_used else list_value_folders(folder):
                key = "" if self.values else "values"
                unread.append(Unread(path, _("its folder is not named"), key, self._relative(folder)))
            if is_used or not self.values:  # it may be named next
                unread += _find_unread_files(folder, names)
        for file in files:
            keys = self._read_inventory(file).variables
            if PRIORITY in keys or not all(key.startswith(CONNECTION_KEYS) for key in keys):
                unread.append(Unread(file, _("variables in an inventory file; move them to group_vars/ or host_vars/")))
            elif self._may_be_inventory(file) and _is_vault(file):
                unread.append(Unread(file, _("a vault")))
        return unread

    def require_read_or_declined(self, names: Collection[str]) -> None:
        """Raise one StepFailed that names all that would stay unread and is not declined, with the lines to add."""
        unread = [item for item in self.find_unread(names) if not self._is_declined(item.path)]
        if not unread:
            return
        what = _("Production's values would stay unread: {}").format(self._describe(unread))
        lines = list(_suggest_lines(unread))
        paths = ", ".join(dict.fromkeys(self._relative(item.path) for item in unread))
        todo = _("To go on without them, add `unread_values: [{}]`, or `unread_values: rest` for all").format(paths)
        if lines:
            todo = _("To use them, add to the change's file: {}. {}").format(COMMA.join(lines), todo)
        raise StepFailed(what, todo=todo)

    def describe_declined(self, names: Collection[str]) -> list[str]:
        """Return a message about the values that stay unread, or none."""
        unread = self.find_unread(names)
        paths = COMMA.join(dict.fromkeys(self._relative(item.path) for item in unread))
        return [_("the values in {} were not used").format(paths)] if unread else []

    def _describe(self, unread: list[Unread]) -> str:
        return COMMA.join(_("{} ({})").format(self._relative(item.path), item.reason) for item in unread)

    def _is_declined(self, path: Path) -> bool:
        return self.declined == REST or any(map(path.resolve().is_relative_to, self.declined))

    def _relative(self, path: Path) -> str:
        return os.path.relpath(path, self.home)

    def _read_paths(self, option: str, separator: str) -> list[Path]:
        """Return a list of paths from the section [defaults] of ansible.cfg. Raises StepFailed."""
        file = self.root / "ansible.cfg"
        settings = configparser.ConfigParser(inline_comment_prefixes=(";",), interpolation=None, strict=False)
        try:
            settings.read_string(skim_user_file(file) if file.is_file() else "")
        except configparser.Error:  # its text would quote the file
            raise StepFailed(
                _("{} cannot be read").format(file), todo=_("Check it with `ansible-config dump`")
            ) from None
        paths = settings.get("defaults", option, fallback="").split(separator)
        return [(self.root / os.path.expanduser(path.strip())).resolve() for path in paths if path.strip()]

    def _search(self) -> tuple[list[Path], list[Path]]:
        """Return the folders that hold a group_vars/ or host_vars/, and all other files that could be inventories."""
        inventories = self._read_paths("inventory", ",")
        roles = self._read_paths("roles_path", ":")
        folders = [path.parent for path in inventories if path.is_file()]
        files = [path for path in inventories if path.is_file()]
        for top in dict.fromkeys([self.root, self.playbook_folder, *inventories, self.values or self.root]):
            for name, subfolders, file_names in os.walk(top, followlinks=True):
                folder = Path(name)
                is_too_deep = len(folder.relative_to(top).parts) >= MAX_DEPTH
                if is_too_deep or (folder in roles and folder != top) or "pyvenv.cfg" in file_names:
                    subfolders.clear()
                    continue
                subfolders[:] = sorted(sub for sub in subfolders if sub not in NOT_SEARCHED and sub[0] != ".")
                folders.append(folder.resolve())  # as `values` is
                files += [folder.resolve() / file for file in sorted(file_names) if file[0] != "."]
        return [folder for folder in dict.fromkeys(folders) if list_value_folders(folder)], list(dict.fromkeys(files))

    def _may_be_inventory(self, file: Path) -> bool:
        """Tell whether a file's name or place suggests an inventory."""
        is_named = file.name.startswith(("hosts", "inventory")) or file in self._read_paths("inventory", ",")
        return is_named or any(part.startswith("inventor") for part in file.parent.parts[-2:])

    def _read_inventory(self, file: Path) -> InventoryFile:
        return read_inventory_file(file, is_expected=self._may_be_inventory(file))


def copy_values(source: Path, destination: Path, names: Collection[str]) -> None:
    """Copy the group_vars/ and host_vars/ of these groups and hosts, without vaults and CONNECTION_KEYS."""
    for name, file in list_value_files(source):
        if name in names and (variables := _read_variables(file)):
            variables.value = [pair for pair in variables.value if _is_usable(*pair)]
            copy = destination / file.relative_to(source)
            stem = copy.stem if copy.suffix in SUFFIXES else copy.name
            copy = copy.with_name(f"{stem}.yml")  # the guard's first check reads only these
            copy.parent.mkdir(parents=True, exist_ok=True)
            copy.write_text(yaml.serialize(variables, allow_unicode=True), encoding="utf-8")


def find_project_root(change_file: Path, playbook: Path) -> Path:
    """Return the nearest folder with an ansible.cfg that is not the lab's own, or else the change file's folder."""
    home = change_file.resolve().parent
    for folder in (*playbook.parents, home, *home.parents):
        if (folder / "ansible.cfg").is_file() and folder != RESOURCES:
            return folder
    return home


def _suggest_lines(unread: list[Unread]) -> Iterator[str]:
    """Yield a line for each key of the change's file that would use some of these values."""
    entries: dict[str, dict[str, None]] = defaultdict(dict)  # in order, and each once
    for item in unread:
        entries[item.key][item.entry] = None
    if entries["values"]:
        yield _(" or ").join(f"`values: {folder}`" for folder in entries["values"])
    if entries["groups"]:
        line = "`groups: {" + ", ".join(f"{name}: [GROUP]" for name in entries["groups"]) + "}`"
        yield _("{} with the replica's groups, or [] for none").format(line)
    if entries["hosts"]:
        yield "`hosts: {" + ", ".join(f"{name}: SERVER" for name in entries["hosts"]) + "}`"


def list_value_folders(folder: Path) -> list[Path]:
    """Return the group_vars/ and host_vars/ that a folder has."""
    return [folder / name for name in (GROUP_VARS, HOST_VARS) if (folder / name).is_dir()]


def list_value_files(folder: Path) -> Iterator[tuple[str, Path]]:
    """Yield each file that Ansible would read from group_vars/ and host_vars/, with its group or host."""
    for value_folder in list_value_folders(folder):
        for entry in sorted(value_folder.glob("[!.]*")):
            if entry.name.endswith(("~", ".md")) or set(entry.suffixes[:-1]) & set(SUFFIXES):  # all.yml.example
                continue
            if entry.is_dir():
                files = (file for file in sorted(entry.rglob("[!.]*")) if file.suffix in ("", *SUFFIXES))
                yield from ((entry.name, file) for file in files if file.is_file() and file.name[-1] != "~")
            else:  # a host's name may have dots
                yield entry.stem if entry.suffix in SUFFIXES else entry.name, entry


def _find_unread_files(folder: Path, names: Collection[str]) -> Iterator[Unread]:
    for name, file in list_value_files(folder):
        if name not in names:
            is_group = file.relative_to(folder).parts[0] == GROUP_VARS
            yield Unread(file, _("{} is not mapped").format(name), "groups" if is_group else "hosts", name)
        elif not os.access(file, os.R_OK):
            yield Unread(file, _("it cannot be opened"))
        elif _is_vault(file) or ((variables := _read_variables(file)) and _has_vault(variables)):
            yield Unread(file, _("a vault"))


def _is_vault(file: Path) -> bool:
    with suppress(OSError), file.open("rb") as stream:
        return stream.read(len(VAULT)) == VAULT
    return False


def _read_variables(file: Path) -> yaml.MappingNode | None:
    """Return a file's variables as nodes, which keep tags such as `!unsafe`.

    Return None for a vault, and for a file that is empty or cannot be opened. Raises StepFailed if it is no YAML.
    """
    if _is_vault(file) or not os.access(file, os.R_OK):
        return None
    try:
        node = compose_yaml(read_site_text(file))
    except BadInput as error:
        raise StepFailed(
            labelled(_("The values cannot be read"), error.what), where=str(file), todo=error.todo
        ) from None
    with suppress(yaml.YAMLError):  # its message would quote the values
        if isinstance(node, yaml.MappingNode):
            yaml.SafeLoader("").flatten_mapping(node)  # `<<` could bring in any key
            return node
        if node is None or node.tag.endswith(":null"):
            return None
    raise StepFailed(_("The values cannot be read"), where=str(file), todo=_("Write them as YAML: NAME: VALUE"))


def _is_usable(key: yaml.Node, value: yaml.Node) -> bool:
    return not str(key.value).startswith(CONNECTION_KEYS) and not _has_vault(value)


def _has_vault(node: yaml.Node) -> bool:
    return "!vault" in yaml.serialize(node)

"""A hospital's own Ansible inventory, as Ansible reads it. No server is contacted."""

import json
import os
import re
import subprocess
import sys
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass
from functools import cache
from pathlib import Path
from typing import Any

from jinja2 import StrictUndefined, TemplateError
from jinja2.sandbox import SandboxedEnvironment

from lab.core.errors import BadInput
from lab.core.temporary import temporary_locked_folder
from lab.core.text import _
from lab.core.yamlfile import read_site_text
from lab.core.yamlsyntax import compose_yaml

# Only one file of a folder is the inventory: Ansible would take the line of a password file for a host.
FILE_NAMES = ("hosts.yml", "hosts.yaml", "hosts.ini", "hosts", "inventory.yml", "inventory.yaml", "inventory.ini")
SETTINGS = {
    "ANSIBLE_INVENTORY_ANY_UNPARSED_IS_FAILED": "true",
    "ANSIBLE_DUPLICATE_YAML_DICT_KEY": "ignore",  # it counts merged keys too, and names the wrong file
    "ANSIBLE_DEPRECATION_WARNINGS": "false",
    "ANSIBLE_TRANSFORM_INVALID_GROUP_CHARS": "ignore",
    "ANSIBLE_NOCOLOR": "true",
    "PYTHONWARNINGS": "ignore",  # a library's warning would stand where Ansible's error is expected
    "LC_ALL": "C.UTF-8",
}
MAX_TEMPLATE_DEPTH = 10
YAML_SUFFIXES = (".yml", ".yaml", ".json")
# Stands for a file that was refused. Ansible's error would not name the file, but it quotes this unknown tag.
REFUSED = "!refused-file-{}-"


@dataclass(frozen=True)
class InventoryHost:
    """A host, with all groups that contain it (also through their children) and with its variables as written."""

    name: str
    groups: tuple[str, ...]
    variables: Mapping[str, Any]

    def fill_templates(self, value: Any, depth: int = 0) -> Any:
        """Return a value with its `{{ … }}` filled from the host's variables. Raises BadInput.

        Ansible's own templating is not used, because its lookups run programs and open URLs.
        """
        if isinstance(value, dict):
            return {key: self.fill_templates(item, depth) for key, item in value.items()}
        if isinstance(value, list):
            return [self.fill_templates(item, depth) for item in value]
        if not isinstance(value, str) or "{{" not in value:
            return value
        names = {"inventory_hostname": self.name, "inventory_hostname_short": self.name.partition(".")[0]}
        try:
            if depth > MAX_TEMPLATE_DEPTH:
                raise TemplateError("recursive loop")
            if (name := value.strip("{ }")) in self.variables:  # which may be a list
                return self.fill_templates(self.variables[name], depth + 1)
            text = SandboxedEnvironment(undefined=StrictUndefined).from_string(value).render(self.variables, **names)
        except (TemplateError, TypeError, ArithmeticError) as error:
            raise BadInput(_("{!r} cannot be filled in ({}), so write the value itself").format(value, error)) from None
        return self.fill_templates(text, depth + 1)


def find_inventory_file(inventory: Path) -> Path:
    """Return the inventory file of a folder, or the given file. Raises BadInput unless there is exactly one."""
    candidates = [inventory]
    if inventory.is_dir():
        candidates = [path for path in inventory.glob("*") if _lower_suffix(path).name in FILE_NAMES]
    files = [path for path in candidates if path.is_file()]
    if len(files) != 1:
        todo = _("Use one file, named {}").format(", ".join(FILE_NAMES))
        raise BadInput(_("There are {} inventory files").format(len(files)), where=str(inventory), todo=todo)
    return files[0]


def read_inventory_hosts(path: Path, leading_groups: Iterable[str] = ()) -> list[InventoryHost]:
    """Read a YAML or INI inventory with its group_vars/ and host_vars/, and list the hosts.

    Those of `leading_groups` come first, in the order that they have there.

    Raises:
        BadInput: Ansible cannot read it, or would skip a part of it.
    """
    listing = _run_ansible_inventory(path.absolute(), tuple(_read_files(path.absolute()).items()))
    groups_by_host: dict[str, list[str]] = {}
    for root in (*leading_groups, "all"):
        for name, groups in _walk_groups(listing, (root,)):
            groups_by_host.setdefault(name, []).extend(groups)
    variables = listing["_meta"]["hostvars"]
    return [InventoryHost(name, tuple(groups), variables.get(name, {})) for name, groups in groups_by_host.items()]


def _walk_groups(listing: Mapping[str, Any], groups: tuple[str, ...]) -> Iterator[tuple[str, tuple[str, ...]]]:
    """Yield each host below the last of `groups`, with the chain of groups that leads to it."""
    group = listing.get(groups[-1], {})
    for name in group.get("hosts", ()):
        yield name, groups
    for child in group.get("children", ()):
        yield from _walk_groups(listing, (*groups, child))


def _list_variable_files(folder: Path) -> Iterator[Path]:
    """Yield the files of group_vars/ and host_vars/ that Ansible may read."""
    for name in ("group_vars", "host_vars"):
        for parent, _folders, files in os.walk(folder / name, followlinks=True):
            yield from (path for file in sorted(files) if (path := Path(parent, file)).is_file())


def _lower_suffix(path: Path) -> Path:
    """Return the name under which Ansible knows a file's format. Another suffix may be part of a host's name."""
    suffix = path.suffix.lower()
    return path.with_suffix(suffix) if suffix in (*YAML_SUFFIXES, ".ini") else path


@cache
def _check_yaml(text: str, path: Path) -> None:
    if path.suffix.lower() != ".json":
        compose_yaml(text, str(path))


def _read_files(path: Path) -> dict[Path, str | BadInput]:
    """Return the text of an inventory's files. One with variables may give an error instead. Raises BadInput."""
    text = read_site_text(path)
    if path.suffix.lower() in YAML_SUFFIXES:
        _check_yaml(text, path)
    files: dict[Path, str | BadInput] = {path: text}
    for file in _list_variable_files(path.parent):
        try:
            files[file] = text = read_site_text(file)
            _check_yaml(text, file)
        except BadInput as error:  # it counts only if Ansible reads the file
            files[file] = error
    return files


@cache
def _run_ansible_inventory(path: Path, files: tuple[tuple[Path, str | BadInput], ...]) -> dict[str, Any]:
    """Let Ansible list a copy of the inventory, because it reads only UTF-8. Raises BadInput."""
    environment = {name: value for name, value in os.environ.items() if not name.startswith("ANSIBLE_")} | SETTINGS
    # Scripts and dynamic inventories stay off: they would run programs and contact other machines.
    environment["ANSIBLE_INVENTORY_ENABLED"] = "yaml" if path.suffix.lower() in YAML_SUFFIXES else "ini"
    with temporary_locked_folder("lab-inventory-") as folder:
        copies = {file: _lower_suffix(folder / "copy" / file.relative_to(path.parent)) for file, _text in files}
        for number, (file, text) in enumerate(files):
            copies[file].parent.mkdir(parents=True, exist_ok=True)
            copies[file].write_text(text if isinstance(text, str) else REFUSED.format(number), encoding="utf-8")
        (folder / "ansible.cfg").touch()
        environment |= {"ANSIBLE_CONFIG": str(folder / "ansible.cfg"), "ANSIBLE_HOME": str(folder)}
        command = [sys.executable, "-m", "ansible.cli.inventory", "--list", "--inventory", str(copies[path])]
        result = subprocess.run(command, env=environment, cwd=folder, input="", capture_output=True, encoding="utf-8")
    if result.returncode or "Skipping" in result.stderr:
        for number, (_file, text) in enumerate(files):
            if isinstance(text, BadInput) and REFUSED.format(number) in result.stderr:
                raise text
        raise _describe_failure(result.stderr.replace(str(folder / "copy"), str(path.parent)), path)
    listing: dict[str, Any] = json.loads(result.stdout, object_hook=lambda item: item.get("__ansible_unsafe", item))
    return listing


def _describe_failure(output: str, path: Path) -> BadInput:
    # The other lines quote the file, which may hold secrets.
    reason = re.sub(r"^\[\w+\]: (Failed to parse inventory.*?: )?", "", output.strip().partition("\n")[0])
    place = re.search(r"^Origin: (/.*:\d+)$", output, re.MULTILINE)
    return BadInput(
        _("Ansible cannot read the inventory: {}").format(reason.rstrip(".")),
        where=place[1] if place else str(path),
        todo=_("Correct it, or use a plain copy without vault files and plugins"),
    )

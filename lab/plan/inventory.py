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
VAULT = "$ANSIBLE_VAULT"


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
    path = path.absolute()
    return list_hosts(list_inventory(path.parent, {path: path.suffix.lower() in YAML_SUFFIXES}), leading_groups)


def list_inventory(folder: Path, sources: Mapping[Path, bool], *, with_values: bool | None = None) -> dict[str, Any]:
    """Return what `ansible-inventory --list` prints. Raises BadInput.

    Args:
        folder: The inventory's folder.
        sources: The files in it that have the hosts, each with whether it is YAML, and not INI.
        with_values: False lists only the variables of the sources, where they are written. Otherwise each host has all
            of its own, with those of group_vars/ and host_vars/. True leaves out the files that are vaults.
    """
    files: dict[Path, str | BadInput] = {path: read_site_text(path) for path in sources}
    for path in filter(sources.get, sources):
        _check_yaml(str(files[path]), path)
    values = {} if with_values is False else _read_variable_files(folder)
    files |= {path: text for path, text in values.items() if not (with_values and str(text).startswith(VAULT))}
    return _run_ansible_inventory(folder, tuple(sources.items()), tuple(files.items()), export=with_values is False)


def list_hosts(listing: Mapping[str, Any], leading_groups: Iterable[str] = ()) -> list[InventoryHost]:
    """List the hosts in a result of `list_inventory`, those of `leading_groups` first."""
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


def _read_variable_files(folder: Path) -> dict[Path, str | BadInput]:
    """Return the text of each file in group_vars/ and host_vars/, or else its error."""
    files: dict[Path, str | BadInput] = {}
    for file in _list_variable_files(folder):
        try:
            files[file] = text = read_site_text(file)
            _check_yaml(text, file)
        except BadInput as error:  # it counts only if Ansible reads the file
            files[file] = error
    return files


@cache
def _run_ansible_inventory(
    home: Path, sources: tuple[tuple[Path, bool], ...], files: tuple[tuple[Path, str | BadInput], ...], *, export: bool
) -> dict[str, Any]:
    """Let Ansible list a copy of the inventory, because it reads only UTF-8. Raises BadInput."""
    environment = {name: value for name, value in os.environ.items() if not name.startswith("ANSIBLE_")} | SETTINGS
    # Scripts and dynamic inventories stay off: they would run programs and contact other machines.
    formats = {"yaml" if is_yaml else "ini" for _path, is_yaml in sources}
    environment["ANSIBLE_INVENTORY_ENABLED"] = ",".join(sorted(formats, reverse=True))
    with temporary_locked_folder("lab-inventory-") as folder:
        copies = {file: _lower_suffix(folder / "copy" / file.relative_to(home)) for file, _text in files}
        for number, (file, text) in enumerate(files):
            copies[file].parent.mkdir(parents=True, exist_ok=True)
            copies[file].write_text(text if isinstance(text, str) else REFUSED.format(number), encoding="utf-8")
        (folder / "ansible.cfg").touch()
        environment |= {"ANSIBLE_CONFIG": str(folder / "ansible.cfg"), "ANSIBLE_HOME": str(folder)}
        command = [sys.executable, "-m", "ansible.cli.inventory", "--list", *(["--export"] if export else [])]
        command += [f"--inventory={copies[path]}" for path, _is_yaml in sources]
        result = subprocess.run(command, env=environment, cwd=folder, input="", capture_output=True, encoding="utf-8")
    if result.returncode or "Skipping" in result.stderr:
        for number, (_file, text) in enumerate(files):
            if isinstance(text, BadInput) and REFUSED.format(number) in result.stderr:
                raise text
        raise _describe_failure(result.stderr.replace(str(folder / "copy"), str(home)), sources[0][0])
    # An export is read by Ansible again, which must still know what is no template.
    unwrap = None if export else lambda item: item.get("__ansible_unsafe", item)
    listing: dict[str, Any] = json.loads(result.stdout, object_hook=unwrap)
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

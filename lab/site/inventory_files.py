"""What a hospital's inventory files hold besides hosts: variables, and groups within groups.

Ansible's own reader shows only what reaches a host of the same file, and stops at a vault.
"""

import re
from contextlib import suppress
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

import yaml

from lab.core.errors import BadInput
from lab.core.textfile import decode_for_search
from lab.core.yamlsyntax import require_limits

SUFFIXES = (".yml", ".yaml", ".json")  # Ansible also reads a file without one
MAX_BYTES = 1_000_000
GROUP_KEYS = {"hosts", "children", "vars"}
SECTION = re.compile(r"\[([^:\]\s]+)(?::(\w+))?\]\s*(#.*)?")
HOST_WITH_VARIABLES = re.compile(r"[\w.:\[\]-]+\s+\w+=")


@dataclass
class InventoryFile:
    """The names of the variables that a file sets, and a (parent, child) pair for each group within another."""

    variables: list[str] = field(default_factory=list)
    nesting: list[tuple[str, str]] = field(default_factory=list)


def read_inventory_file(file: Path, *, is_expected: bool) -> InventoryFile:
    """Read a YAML or INI inventory. Any other file gives an empty result.

    `is_expected` means that the file's name or place suggests an inventory. It then needs no section.
    """
    inventory = InventoryFile()
    with suppress(OSError):
        has_suitable_name = is_expected or file.suffix in ("", ".ini", *SUFFIXES)
        if has_suitable_name and file.is_file() and file.stat().st_size <= MAX_BYTES:
            text = decode_for_search(file.read_bytes())  # no encoding may hide an inventory
            if groups := _load_yaml_groups(text):
                _read_yaml_groups(groups, "all", inventory)
            elif file.suffix not in SUFFIXES and not text.startswith("#!"):
                _read_ini(text, "hosts" if is_expected else "", inventory)
    return inventory


def is_yaml_inventory(text: str) -> bool:
    """Tell whether a text has the groups of an inventory as YAML."""
    return bool(_load_yaml_groups(text))


def _load_yaml_groups(text: str) -> dict[str, Any]:
    with suppress(yaml.YAMLError, BadInput):
        require_limits(text)
        groups = yaml.load(text, yaml.BaseLoader)  # it builds only strings, whatever the tags
        filled = [group for group in groups.values() if group] if isinstance(groups, dict) else []
        if filled and all(isinstance(group, dict) and group.keys() <= GROUP_KEYS for group in filled):
            return dict(groups)
    return {}


def _read_yaml_groups(groups: object, parent: str, inventory: InventoryFile) -> None:
    for name, group in _as_dict(groups).items():
        parts = _as_dict(group)
        inventory.nesting.append((parent, name))
        inventory.variables += _as_dict(parts.get("vars"))
        for variables in _as_dict(parts.get("hosts")).values():
            inventory.variables += _as_dict(variables)
        _read_yaml_groups(parts.get("children"), name, inventory)


def _as_dict(value: object) -> dict[str, Any]:
    return value if isinstance(value, dict) else {}


def _read_ini(text: str, kind: str, inventory: InventoryFile) -> None:
    """Read an INI file. `kind` says what its lines are before the first section."""
    group = ""
    for line in map(str.strip, text.splitlines()):
        if not line or line.startswith(("#", ";")):
            continue
        if section := SECTION.fullmatch(line):
            group = section[1]
            kind = section[2] or "hosts"
        elif kind == "children":
            inventory.nesting.append((group, line.split()[0]))
        elif kind == "vars":
            inventory.variables.append(line.partition("=")[0].strip())
        elif kind == "hosts" and HOST_WITH_VARIABLES.match(line):
            inventory.variables += re.findall(r"\s(\w+)=", re.sub(r"'[^']*'|\"[^\"]*\"", "", line))

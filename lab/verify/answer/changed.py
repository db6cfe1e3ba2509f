"""What a change alters, in plain words. It never shows rows, hashes or secrets."""

import re
from collections import defaultdict
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace
from fnmatch import fnmatchcase
from typing import Any

from lab.core.privacy import mask_secrets
from lab.core.settings import ANSIBLE, LabSettings
from lab.core.text import COMMA, Text, _
from lab.core.topology import read_topology
from lab.core.yamlfile import load_yaml_unvalidated
from lab.replica.docker.changes import SaltedHash, get_file_version
from lab.replica.docker.dictionary import GENERATED
from lab.replica.images.content import list_ansible_roles_for_group
from lab.results.state_diff import DELETED, UP
from lab.site.application import INSTALL_FOLDER
from lab.verify.change.planned import SITE, PlannedProductionChange
from lab.verify.snapshots.config_keys import READABLE_KEY, ConfigKeys, diff_config_keys
from lab.verify.snapshots.leftovers import (
    CHANGED,
    GONE,
    NEW,
    PACKAGE_RECORD,
    ROWS,
    ItemId,
    ReplicaSnapshot,
    SchemaItem,
    Setting,
)

FROM_TO = _("{}: from {} to {}")
ON_SERVERS = _("{} (on {})")
TIMING_OVERRIDES = "db_cluster_timing_overrides"
NOT_SET = _("not set")
STATES = {NEW: _("{}: new"), CHANGED: _("{}: changed"), GONE: _("{}: removed")}
# The first pattern that matches gives a name its words. The pattern's group fills the placeholder.
LABELS = {
    r"(?:corosync .*totem\.|.*/corosync\.conf |db_cluster_timing_overrides\.)(token)": _(
        "milliseconds of silence until a server counts as failed ({})"
    ),
    r"(?:corosync .*totem\.|.*/corosync\.conf |db_cluster_timing_overrides\.)(consensus)": _(
        "milliseconds until the servers agree on a failure ({})"
    ),
    r".*/(haproxy\.cfg) check": _("health checks of the application ({})"),
    r"(?:corosync|nvpair|op) (.*)": _("cluster setting {}"),
    r"haproxy (.*)": _("load balancer setting {}"),
    r"sysctl (.*)": _("operating system setting {}"),
    r"(?:PARAMETER|setting) (.*)": _("database setting {}"),
    r"SPFILE (.*)": _("database setting {}, from the next start"),
    r"PROFILE (.*)": _("limit for database accounts {}"),
    r"package (.*)": _("software package {}"),
    rf"(?:/opt/his/releases|{INSTALL_FOLDER})/([^/.]+).*": _("programs of release {}"),
    r"release": _("the application's release"),
    r"(?:/.*/)(\S+ \S.*)": _("setting in {}"),
    r"(/.*)": _("file {}"),
    r"(\S+\.service.*)": _("background service {}"),
    r"ROWS (.*)": _("data in table {}"),
    r"TABLE (.*)": _("table {}"),
    r"COLUMN (.*)": _("table column {}"),
    r"INDEX (.*)": _("index {}"),
    r"CONSTRAINT (.*)": _("rule for data {}"),
    r"(?:PROCEDURE|FUNCTION|PACKAGE|TRIGGER) (.*)": _("database program {}"),
    r"GRANT (.*)": _("access right {}"),
    r"USER (.*)": _("database account {}"),
}
DATABASE_VALUES = ("PARAMETER ", "SPFILE ", "PROFILE ", "DATABASE ", "QUOTA ", "status ")
PACKAGE_FOLDERS = re.compile(r"/(usr/(?!local/|lib/ocf/)|s?bin/|lib/|etc/alternatives/)")
UNIT = re.compile(r"(?:/etc/systemd/system/(?:[^/]+\.wants/)?)?([^/ ]+\.service)( .*)?")
COLUMN_TYPE = re.compile(r"(.+) (\d*) (\d*) (-?\d*)([YN])")  # type, length, precision, scale, nullable


def describe_difference(
    changed: Mapping[ItemId, Text], snapshots: Sequence[ReplicaSnapshot], keys: Sequence[ConfigKeys], owner: str
) -> list[str]:
    """Return one line for each thing that differs. Lines with an old and a new value come first.

    Args:
        snapshots: The replica before the change, and after it.
        keys: The keys of its configuration files at those two times.
        owner: The account that owns the application's schema.
    """
    lines: dict[Text, list[str]] = defaultdict(list)
    for line in _describe_objects(changed, snapshots, owner):
        lines[line] = []
    settings = {item: how for item, how in changed.items() if isinstance(item, Setting) and not _is_object(item)}
    for part in dict.fromkeys(item.part for item in settings):
        own = {item: how for item, how in settings.items() if item.part == part}
        for line in dict.fromkeys(_describe_part(own, [each.servers[part] for each in snapshots], keys)):
            lines[line] += [] if part in ("cluster", "database", "instance") else [part]
    ordered = sorted(lines, key=lambda line: ": from " not in line)
    return [ON_SERVERS.format(line, COMMA.join(lines[line])) if lines[line] else line for line in ordered]


def describe_plan(change: PlannedProductionChange, settings: LabSettings) -> list[str]:
    """Return the description of a change that was not applied. Each variable has its present and its new value."""
    lines: list[str] = []
    for group, variable, value in change.variables_for_display:
        present = _read_present_values(group, settings).get(variable)
        values = {variable: (present, value)}
        if isinstance(present, dict) and isinstance(value, dict):
            values = {f"{variable}.{key}": (present.get(key), new) for key, new in value.items()}
        for name, (old, new) in values.items():
            if "password" in name or not all(_is_readable(name, str(each)) for each in (old, new)):
                line = STATES[CHANGED].format(name)
            elif old is None or "{{" in str(old):
                line = _("{}: set to {}").format(name, new)
            else:
                line = FROM_TO.format(_label(name), old, new)
            lines.append(ON_SERVERS.format(line, group))
    return lines + replace(change, variables={}).description_lines or [change.title]


def _read_present_values(group: str, settings: LabSettings) -> dict[str, Any]:
    """Return a group's variables without the change: the site's, else the inventory's, else the roles' defaults."""
    values: dict[str, Any] = {}
    for role in list_ansible_roles_for_group(SITE, group):
        for path in (ANSIBLE / "roles" / role).glob("*/main.yml"):
            values |= load_yaml_unvalidated(path) if path.parent.name in ("defaults", "vars") else {}
    values |= read_topology(settings).raw["children"].get(group, {}).get("vars", {})
    values |= settings.variables.get(group, {})
    if timings := values.get("__db_cluster_timings"):
        values[TIMING_OVERRIDES] = timings[values["db_cluster_timing"]] | values[TIMING_OVERRIDES]
    return values


def _is_object(item: ItemId) -> bool:
    return isinstance(item, SchemaItem) or (item.part == "database" and not item.name.startswith(DATABASE_VALUES))


def _describe_objects(
    changed: Mapping[ItemId, Text], snapshots: Sequence[ReplicaSnapshot], owner: str
) -> Iterator[Text]:
    """Describe each database object once, although the schema and the data dictionary both have it."""
    objects: dict[str, ItemId] = {}
    for item in sorted(filter(_is_object, changed), key=lambda item: isinstance(item, Setting)):
        if isinstance(item, Setting):
            name = item.name.replace(f" {owner}.", " ").replace("PACKAGE BODY ", "PACKAGE ")
        else:  # the dictionary names an index or a trigger without its table
            name = f"{item.kind} {item.name.partition('.')[2] if item.kind in ('INDEX', 'TRIGGER') else item.name}"
        objects.setdefault(GENERATED.sub(r"\1", name), item)
    wholes = [
        item for item in objects.values() if isinstance(item, SchemaItem) and item.kind in ("TABLE", "VIEW", "PACKAGE")
    ]
    new_or_gone = {item.name for item in wholes if changed[item] != CHANGED}
    for name, item in objects.items():
        if isinstance(item, SchemaItem) and item not in wholes and item.name.partition(".")[0] in new_or_gone:
            continue
        if isinstance(item, Setting) and any(other.startswith(f"PROCEDURE {name.split()[-1]}.") for other in objects):
            continue
        old, new = (each.schema.get(item, "") if isinstance(item, SchemaItem) else "" for each in snapshots)
        if old and new and name.startswith("COLUMN "):
            yield FROM_TO.format(_label(name), _format_column_type(old), _format_column_type(new))
        else:
            yield STATES[CHANGED if name.startswith(ROWS) else changed[item]].format(_label(name))


def _format_column_type(definition: str) -> str:
    if not (column := COLUMN_TYPE.fullmatch(definition)):
        return definition
    kind, length, precision, scale, nullable = column.groups()
    size = length if "CHAR" in kind or kind == "RAW" else precision and f"{precision},{scale or 0}".removesuffix(",0")
    return kind + (f"({size})" if size else "") + (" NOT NULL" if nullable == "N" else "")


def _describe_part(
    changed: Mapping[Setting, Text], facts: Sequence[Mapping[str, str]], keys: Sequence[ConfigKeys]
) -> Iterator[Text]:
    """Describe what differs on one server or other part. `facts` and `keys` are those before and after."""
    before, after = facts
    names = [item.name for item in changed]
    changed_keys = diff_config_keys(*keys)
    package_files = list(filter(PACKAGE_FOLDERS.match, names)) if _has_match(names, "package *") else []
    for item, how in changed.items():
        name = item.name
        unit = UNIT.fullmatch(name)
        had_unit, has_unit = (f"{unit[1]} Restart" in each for each in facts) if unit else (True, True)
        if unit and had_unit != has_unit:
            yield STATES[NEW if has_unit else GONE].format(_label(unit[1]))
        elif name in package_files or (name.startswith("corosync runtime.") and _has_match(names, "corosync totem.*")):
            continue  # Corosync derives its running values from the configured ones
        elif name.startswith("/"):
            is_new = get_file_version(name, before, after) == DELETED
            readable = list(filter(READABLE_KEY.fullmatch, changed_keys.get(item, ())))
            for key in readable:
                yield _describe_values(f"{name} {key}", *(each.get(item, {}).get(key) for each in keys))
            if not readable or readable != changed_keys[item]:
                yield STATES[NEW if is_new else how].format(_label(name))
        elif name.startswith("package "):
            records = [path for path in after if PACKAGE_RECORD.sub(r"package \1", path) == name]
            is_new = any(get_file_version(path, before, after) == DELETED for path in records)
            yield STATES[NEW if is_new else how].format(_label(name))
        else:
            yield _describe_values(name, before.get(name), after.get(name))
    if package_files:
        yield _("{} files in the folders of the software packages").format(len(package_files))


def _has_match(names: Sequence[str], pattern: str) -> bool:
    return any(fnmatchcase(name, pattern) for name in names)


def _describe_values(name: str, old: str | None, new: str | None) -> Text:
    """Show both values of a setting, or only that it differs if one of them is not for reading."""
    if not all(_is_readable(name, value) for value in (old, new) if value):
        return STATES[NEW if old is None else GONE if new is None else CHANGED].format(_label(name))
    # Of a list, or of the attributes of an element of Pacemaker's, only the parts that differ are shown.
    olds, news = (re.split(r"\t| (?=[\w-]+=)", value or "") for value in (old, new))
    values = []
    for own, other in ((olds, news), (news, olds)):
        parts = [part for part in own if part not in other] or own
        texts = [part.removeprefix("value=") for part in dict.fromkeys(parts) if not part.startswith("name=")]
        values.append(", ".join(texts) or NOT_SET)
    return FROM_TO.format(_label(name), *values)


def _is_readable(name: str, value: str) -> bool:
    """Tell whether a value is short text without a secret. Of a fence device, only numbers are certain to be."""
    if name.startswith("nvpair fence") and not re.fullmatch(r"name=\S+ value=\d{1,4}s?", value):
        return False
    setting = f"{name}={value}"
    return not (isinstance(value, SaltedHash) or value == UP or "\n" in value) and mask_secrets(setting) == setting


def _label(name: str) -> str:
    for pattern, template in LABELS.items():
        if match := re.fullmatch(pattern, name):
            return template.format(*match.groups())
    return name

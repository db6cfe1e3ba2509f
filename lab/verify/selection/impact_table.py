"""The table in `impact.yml`, and what it says about the difference between two snapshots."""

import re
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from fnmatch import fnmatchcase
from functools import cache
from pathlib import Path

from lab.core.topology import Topology
from lab.core.yamlfile import StrictYamlModel, read_and_validate_yaml
from lab.rehearsal.suites.marks import Rehearsal
from lab.results.state_diff import UP, Facts
from lab.verify.selection.own_servers import select_for_servers
from lab.verify.snapshots.leftovers import ItemId, SchemaItem, Setting

DATABASE, STANDBY = "dbservers", "standby"
GROUP_OF_PART = {
    "cluster": DATABASE,
    "instance": DATABASE,
    "database": DATABASE,
    "array": "controllers",
    "standby": STANDBY,
}
# A unit's property, its unit file or drop-in, or a file in /etc that has its name. The group is that name.
OF_UNIT = re.compile(r"(?:/etc/(?:default/)?(?!systemd/)|.*/systemd/system[^/]*/(?:[^/]+\.wants/)?)?([\w-]+)")
Label = list[str]  # procedure, trigger and target


class GroupImpact(StrictYamlModel):
    """The rehearsals for a group of servers."""

    usual: list[Label]
    ways: list[Label]


class KnownSetting(StrictYamlModel):
    """A setting as the roles and as a snapshot name it, and the rehearsals that only it needs."""

    variables: tuple[str, ...] = ()
    names: tuple[str, ...]
    rehearsals: tuple[Label, ...] = ()
    is_untested: bool = False
    is_hint: bool = False


class ImpactTable(StrictYamlModel):
    """The content of impact.yml, whose comments explain it."""

    groups: dict[str, GroupImpact]
    fallbacks: list[Label]
    other_settings: list[str]
    settings: list[KnownSetting]


@dataclass
class Impact:
    """What a change has altered, in the terms of impact.yml.

    Attributes:
        known: The entries of the known settings that differ, and the hints for the unknown ones.
        unknown: The other settings of the cluster, of HAProxy or of a running unit, each with its group of servers.
        groups: The groups of servers on which anything differs. `servers` has their names.
        alters_dictionary: Whether the database differs in anything but a known setting.
        alters_schema: Whether that includes the application's objects or rows.
    """

    known: list[KnownSetting] = field(default_factory=list)
    unknown: dict[Setting, str] = field(default_factory=dict)
    groups: set[str] = field(default_factory=set)
    servers: set[str] = field(default_factory=set)
    alters_dictionary: bool = False
    alters_schema: bool = False

    def select_rehearsals(self, offered: Sequence[Rehearsal], topology: Topology) -> list[Rehearsal]:
        """Return the offered rehearsals that can show harm, the most telling first, without the fallback systems."""
        table = read_impact_table()
        labels = [label for setting in table.settings if setting in self.known for label in setting.rehearsals]
        for name, group in table.groups.items():
            labels += group.usual if name in self.groups else []
            labels += group.ways if name in self.unknown.values() else []
        if self.alters_dictionary:
            labels.append(table.groups[DATABASE].usual[0])
        own = select_for_servers(self.servers, offered, topology)
        return list({item.name: item for item in (*own, *find_rehearsals(labels, offered))}.values())


@cache
def read_impact_table() -> ImpactTable:
    """Return the content of impact.yml."""
    return read_and_validate_yaml(Path(__file__).with_name("impact.yml"), ImpactTable)


def find_rehearsals(labels: Iterable[Label], offered: Sequence[Rehearsal]) -> list[Rehearsal]:
    """Return the offered rehearsals that have these labels, each once, in the order of the labels."""
    unique = dict.fromkeys(map(tuple, labels))
    return [item for procedure, *label in unique for item in offered if item.matches_filters([procedure], *label)]


def assess_difference(
    changed: Iterable[ItemId], changed_keys: Mapping[Setting, Sequence[str]], before: Facts, topology: Topology
) -> Impact:
    """Sort what differs between two snapshots. `before` is the first one, and shows which units were running."""
    impact = Impact()
    for item in changed:
        if isinstance(item, SchemaItem):
            impact.alters_dictionary = impact.alters_schema = True
            continue
        servers = list_servers_of_part(item.part, topology)
        group = GROUP_OF_PART.get(item.part) or topology.host(item.part).groups[0]
        for name in [f"{item.name} {key}" for key in changed_keys.get(item, ())] or [item.name]:
            known = [setting for setting in read_impact_table().settings if _matches_any(name, setting.names)]
            is_known = any(not setting.is_hint for setting in known)
            impact.known += [
                setting for setting in known if setting.is_hint != is_known and setting not in impact.known
            ]
            if item.part in ("database", "instance") and not is_known:
                impact.alters_dictionary = True
                continue
            impact.groups.add(group)
            impact.servers |= servers
            if not is_known and _is_service_setting(item, before[item.part]):
                impact.unknown[item] = group
    return impact


def list_servers_of_part(part: str, topology: Topology) -> set[str]:
    """Return the servers that make up a part of a snapshot, such as `cluster`."""
    group = GROUP_OF_PART.get(part)
    return {host.name for host in topology.hosts.values() if group in host.groups} if group else {part}


def _is_service_setting(item: Setting, facts: Mapping[str, str]) -> bool:
    """Tell whether it is a setting of the cluster, of HAProxy, or of a unit that runs according to `facts`."""
    running = {re.split("[@.]", name)[0] for name, value in facts.items() if value == UP and name.endswith(".service")}
    is_of_running_unit = (unit := OF_UNIT.match(item.name)) is not None and unit[1] in running
    return item.part == "cluster" or is_of_running_unit or _matches_any(item.name, read_impact_table().other_settings)


def _matches_any(name: str, patterns: Iterable[str]) -> bool:
    return any(fnmatchcase(name, pattern) for pattern in patterns)

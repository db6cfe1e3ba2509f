"""The inventory for a user's playbooks: the replica's servers, under production's names and with its values."""

import json
import re
import shutil
from collections.abc import Collection, Iterator, Mapping, Sequence
from contextlib import contextmanager
from dataclasses import dataclass, field
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Any

from lab.core.site_servers import APPSERVERS, OWN_GROUPS, SPARES
from lab.core.topology import LAN, Host, Topology
from lab.site.ansible_project import CONNECTION_KEYS, HOST_VARS, PRIORITY, AnsibleProject, copy_values
from lab.site.inventory import SiteInventory


@dataclass(frozen=True)
class PlaybookInventory:
    """What a user's playbook sees of the replica. The site's own inventory is always a part of it.

    Attributes:
        servers: The servers that it can reach.
        hosts: For each further name of production, the replica's server. A renamed server's own name becomes a group.
        groups: For each further group of production, the replica's groups and servers in it.
        project: Where further values lie.
        has_lab_values: Whether it has the lab's groups and their variables, which the lab's roles need.
        like_appservers: The servers that are given the groups and values of the first application server.
    """

    topology: Topology
    servers: Sequence[Host]
    hosts: Mapping[str, str] = field(default_factory=dict)
    groups: Mapping[str, list[str]] = field(default_factory=dict)
    project: AnsibleProject | None = None
    has_lab_values: bool = True
    like_appservers: Collection[str] = ()

    @property
    def server_by_name(self) -> dict[str, str]:
        """The replica's server for each name of production that is not its own."""
        own = self.topology.settings.servers.get("hosts", {})
        names = {name: self.topology.aliases[name] for name in own if name not in self.topology.all_hosts}
        return names | {name: self.topology.with_second_site.host(server).name for name, server in self.hosts.items()}

    def name_of(self, server: str) -> str:
        """Return the name that a server of the replica has in this inventory."""
        return {own: name for name, own in self.server_by_name.items()}.get(server, server)

    @property
    def names(self) -> set[str]:
        """The groups and hosts that the playbooks know."""
        own = (name for host in self.servers for name in (host.name, *host.groups))
        return {"all", "localhost", *self.topology.raw["children"], *own, *self.groups, *self.server_by_name}

    @contextmanager
    def write(self) -> Iterator[Path]:
        """Yield an inventory file, with the values in a private folder beside it. Raises LabError.

        `lab_left_out` lists the groups that are declared, but have no server here.
        """
        settings = self.topology.settings
        unread = [Path(settings.site, name) for name in settings.servers.get("unread", ())]
        site = SiteInventory(Path(settings.site), unread) if settings.servers else None
        own = site.read_groups() if site else {}
        groups = self._build_groups(own)
        variables = self.topology.inventory["all"]["vars"]
        if not self.has_lab_values:
            variables = {name: value for name, value in variables.items() if self._is_for_every_playbook(name)}
        empty = [name for name, group in groups.items() if not group["hosts"] and (name in own or name in self.groups)]
        variables = variables | _select_usable(own.get("all", {}).get("vars", {})) | {"lab_left_out": empty}
        text = json.dumps({"all": {"vars": variables, "children": groups}}, ensure_ascii=False)
        text = re.sub(r"(?<=hostvars\[')[\w.-]+(?='\])", lambda match: self.name_of(match[0]), text)
        with TemporaryDirectory(prefix="lab-inventory-") as folder:
            file = Path(folder, "hosts.yml")
            file.write_text(text, encoding="utf-8")
            if site:
                copy_values(site.folder, file.parent, self.names | own.keys())
            if self.project and self.project.values:
                copy_values(self.project.values, file.parent, self.names)
            self._copy_values_of_first_appserver(file.parent / HOST_VARS)
            yield file

    def _is_for_every_playbook(self, variable: str) -> bool:
        return variable.startswith(("ansible_", "lab_name", "lab_networks", *self.topology.service_addresses))

    def _build_groups(self, own: Mapping[str, Any]) -> dict[str, Any]:
        """Return the groups with their hosts and variables. `own` has those of the site's inventory."""
        lab = self.topology.inventory["all"]["children"]
        names = [name for name in lab if self.has_lab_values or not own or name in OWN_GROUPS]
        renamed = [name for server in self.server_by_name.items() for name in server if name != self.name_of(server[1])]
        members = {name: [name] for name in (*names, *renamed)} | dict(self.groups)
        groups: dict[str, Any] = {}
        for name, parts in members.items():
            servers = (host for part in parts for host in self.servers if self._belongs_to(host, part))
            variables = lab.get(name, {}).get("vars", {}) if self.has_lab_values else {}
            groups[name] = {"vars": dict(variables), "hosts": {self.name_of(host.name): {} for host in servers}}
        for name in sorted(own.keys() - {"all", "_meta"}):
            group = groups.setdefault(name, {"vars": {}, "hosts": {}})
            group["vars"] |= _select_usable(own[name].get("vars", {}))
            group["children"] = {child: {} for child in own[name].get("children", ())}
            group["hosts"] = dict.fromkeys(self._list_members(own[name].get("hosts", ())), {}) | group["hosts"]
        # There no group is another's child, so a priority must let the child's values win, as they do in production.
        for name, depth in self.project.read_group_depths().items() if self.project else ():
            if name in groups and name not in own:
                groups[name]["vars"][PRIORITY] = depth
        inline = own.get("_meta", {}).get("hostvars", {})
        for host in self.servers:
            name, model = self.name_of(host.name), self._find_model(host)
            group = next(group for group in groups.values() if name in group["hosts"])
            group["hosts"][name] = self._describe_server(host) | _select_usable(inline.get(self.name_of(model), {}))
        return groups

    def _find_model(self, host: Host) -> str:
        return self.topology.group(APPSERVERS)[0].name if host.name in self.like_appservers else host.name

    def _belongs_to(self, host: Host, name: str) -> bool:
        model = self.topology.host(self._find_model(host))
        named = name if name in self.topology.all_hosts else (self.topology.aliases | self.server_by_name).get(name)
        return name in model.groups or host.name == named

    def _list_members(self, names: Collection[str]) -> Iterator[str]:
        """Yield those of the site's hosts that are here, and the servers that are like one of them."""
        for name in names:
            for host in self.servers:
                is_off_duty = self.has_lab_values and SPARES in host.groups  # the lab's groups have it already
                if self._find_model(host) == self.server_by_name.get(name, name) and not is_off_duty:
                    yield self.name_of(host.name)

    def _describe_server(self, host: Host) -> dict[str, Any]:
        """Return a server's variables. Templates take `ansible_host` for its address, so others name its container."""
        lab = self.topology.inventory["all"]["children"][host.groups[0]]["hosts"][host.name]
        return {
            **(lab if self.has_lab_values else {}),
            **dict.fromkeys(("ansible_ssh_host", "ansible_docker_host"), host.container),
            "ansible_host": host.addresses.get(LAN, host.container),
            "ansible_user": "root",
            "ansible_become_method": "su",  # the servers have no sudo
            "lab_addresses": host.addresses,
            "lab_host": host.name,
        }

    def _copy_values_of_first_appserver(self, folder: Path) -> None:
        first = self.topology.group(APPSERVERS)[0].name
        for name in self.like_appservers:
            if (folder / first).is_dir():
                shutil.copytree(folder / first, folder / name)
            if (folder / f"{first}.yml").is_file():
                shutil.copy(folder / f"{first}.yml", folder / f"{name}.yml")


def _select_usable(variables: Mapping[str, Any]) -> dict[str, Any]:
    """Return the variables without vaults, and without those that could send a task to another machine."""
    return {
        name: value
        for name, value in variables.items()
        if (name == PRIORITY or not name.startswith(CONNECTION_KEYS)) and "__ansible_vault" not in json.dumps(value)
    }

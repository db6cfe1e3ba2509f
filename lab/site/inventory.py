"""A site's `inventory/`: an ordinary Ansible inventory, which says which servers the replica has.

Ansible parses a copy. Scripts and plug-ins are never run, and no server is contacted.
"""

import json
import os
import re
from collections.abc import Collection, Iterable, Iterator, Mapping
from contextlib import suppress
from dataclasses import dataclass, field
from functools import cached_property
from ipaddress import IPv4Network
from pathlib import Path
from typing import Any

from lab.core.connect_review import REPLICA_NAMES
from lab.core.errors import BadInput
from lab.core.settings import LabSettings
from lab.core.site_servers import (
    ADDRESS,
    APPSERVER_NAMES,
    APPSERVERS,
    CLIENT_ADDRESS,
    IMAGE_SERVERS,
    OTHER_SPARE_NAME,
    OWN_GROUPS,
    PLAIN_SERVERS,
    SPARE_NAME,
    SPARES,
    SiteServer,
    SiteServers,
    parse_address,
)
from lab.core.suffixes import find_file
from lab.core.text import COMMA, _, labelled
from lab.core.textfile import skim_user_file
from lab.core.topology import Topology, read_topology
from lab.plan.inventory import InventoryHost, list_hosts, list_inventory
from lab.plan.production import GROUPS
from lab.site.ansible_project import GROUP_VARS, HOST_VARS, list_value_files, list_value_folders
from lab.site.inventory_files import MAX_BYTES, SUFFIXES, is_yaml_inventory
from lab.site.lab_name import SITE

FOLDER = "inventory"
MAX_PLAIN_SERVERS, MAX_ADDRESSES = 20, 80
LOCALHOST = ("localhost", "127.0.0.1")
HOST_NAME = re.compile(r"[A-Za-z0-9][\w.-]{0,49}(?<![_.-])", re.ASCII)  # a BMC's certificate has room for no more
# Ansible's own INVENTORY_IGNORE_EXTS, and hidden files.
IGNORED = re.compile(r"\..*|.*(~|\.(pyc|pyo|swp|bak|rpm|md|txt|rst|orig|cfg|retry))|vars_plugins|(group|host)_vars")
DYNAMIC = re.compile(r"""\A#!|^["']?plugin["']? *:""", re.MULTILINE)
VAULT = re.compile(r"^[^#\n]*\$ANSIBLE_VAULT", re.MULTILINE)
INI_ERROR = re.compile(r"(?:got|entry|type|group):? (\S+)$|(\[\S+\])")  # what it quotes
# Servers whose names the site's may be, because they are replaced.
REPLACED = (*APPSERVER_NAMES, SPARE_NAME)


@dataclass
class SiteInventory:
    """A reader of a site's `inventory/`. A mistake is added to `problems`, with its file and line.

    Attributes:
        declined: The files and folders that may stay unread.
    """

    site: Path
    declined: Collection[Path] = ()
    problems: list[str] = field(default_factory=list)

    @property
    def folder(self) -> Path:
        """The folder `inventory/`, which need not exist."""
        return self.site / FOLDER

    def read_servers(self, client_address: str = "", known: Mapping[str, str] | None = None) -> SiteServers:
        """Return the servers and addresses for the replica; none if there is a problem.

        Args:
            client_address: The value of site.yml: an address or a host of the inventory, perhaps with a port.
            known: The replica's name for each of production's addresses that site.yml assigns.
        """
        if not self.folder.exists():
            if client_address:
                self._report_client_address(_("`client_address` needs inventory/, with the servers that have it"))
            return SiteServers()
        try:
            self._refuse_unread_files()
            listed = list_hosts(list_inventory(self.folder, self._sources, with_values=True), GROUPS)
        except BadInput as error:
            line = BadInput(error.what, todo=error.todo).format_one_line()
            place = error.where.removeprefix(f"{self.site}/") or f"{FOLDER}/"
            if (quoted := INI_ERROR.search(error.what)) and (self.site / place).is_file():  # Ansible names no line
                place = find_line(self.site, [self.site / place], quoted[1] or quoted[2]) or place
            self.problems.append(labelled(place, line))
            return SiteServers()
        listed = [host for host in listed if host.name not in LOCALHOST]
        hosts = {host.name: self._describe(host) for host in listed}
        self._check_numbers(hosts)
        self._check_names(hosts)
        servers = SiteServers(hosts=hosts, unread=[os.path.relpath(path, self.site) for path in self.declined])
        if client_address:
            servers.update(self._read_client_address(client_address, hosts))
        servers["addresses"] = self._collect_addresses(listed, servers, known or {})
        return SiteServers() if self.problems else servers

    def read_groups(self) -> dict[str, Any]:
        """Return the groups, and the variables that the inventory's own files set, as `ansible-inventory` lists them.

        Raises BadInput.
        """
        return list_inventory(self.folder, self._sources, with_values=False)

    def _report(self, word: str, message: str, group: str = "") -> None:
        """Add a problem at the first line that has a word, or else at that of its group: it may be part of a range."""
        places = (self._find_line(name) for name in (word, group) if name)
        self.problems.append(labelled(next(filter(None, places), f"{FOLDER}/"), message))

    def _find_line(self, word: str) -> str:
        return find_line(self.site, [*self._sources, *(file for _name, file in list_value_files(self.folder))], word)

    def _report_client_address(self, message: str) -> None:
        self.problems.append(labelled(find_line_in_site_file(self.site, "client_address"), message))

    def _list_files(self, folder: Path) -> Iterator[Path]:
        for path in sorted(path for path in folder.iterdir() if not IGNORED.fullmatch(path.name)):
            yield from self._list_files(path) if path.is_dir() else [path]

    @cached_property
    def _sources(self) -> dict[Path, bool]:
        """The files that Ansible reads as an inventory, each with whether it is YAML. Raises BadInput."""
        if not self.folder.is_dir():
            raise BadInput(_("it is no folder"), where=FOLDER, todo=_("Move the file to inventory/hosts"))
        sources = {}
        for file in self._list_files(self.folder):
            if not file.is_file() or file.stat().st_size > MAX_BYTES:
                raise BadInput(_("it is no file of up to 1 MB"), where=str(file))
            text = skim_user_file(file)
            is_declined = self._is_declined(file) and not VAULT.search(text)  # of the others, only the vaults are
            if not (DYNAMIC.search(text) or VAULT.match(text) or is_declined):
                sources[file] = file.suffix.lower() in SUFFIXES or (not file.suffix and is_yaml_inventory(text))
        return sources

    def _is_declined(self, file: Path) -> bool:
        return any(map(file.is_relative_to, self.declined))

    def _refuse_unread_files(self) -> None:
        """Report each script, plug-in and vault that site.yml does not decline. Raises BadInput without any source."""
        sources, files = self._sources, list(self._list_files(self.folder))
        for file in (*files, *(file for _name, file in list_value_files(self.folder))):
            text, name = skim_user_file(file), file.relative_to(self.site)
            reason = _("the lab runs no script or plug-in. Save the output of `ansible-inventory --list --yaml`")
            if not (match := DYNAMIC.search(text) if file in files else None):
                match, reason = VAULT.search(text), _("the lab opens no vault. Set test values in another file")
            if match and not self._is_declined(file):
                todo = _("To go on without it, add `unread_values: [{}]` to site.yml").format(name)
                line = text.count("\n", 0, match.end()) + 1
                self.problems.append(labelled(f"{name}:{line}", _("{}. {}").format(reason, todo)))
        for nested in {file.parent for file in sources} - {self.folder}:
            if list_value_folders(nested):
                todo = _("Put one inventory directly into inventory/, with its {} and {}").format(GROUP_VARS, HOST_VARS)
                raise BadInput(_("these values would stay unread"), where=str(nested), todo=todo)
        if not sources:
            raise BadInput(_("there is no inventory file"), todo=_("Add hosts.ini or hosts.yml"))

    def _describe(self, host: InventoryHost) -> SiteServer:
        groups = [group for group in dict.fromkeys(host.groups) if group not in ("all", "ungrouped")]
        # A spare is off, even where the site lists it among its application servers.
        parts = [group for group in GROUPS if group in groups and (group != APPSERVERS or SPARES not in groups)]
        if len(parts) > 1:
            message = _("{} is in {}, which are different servers in the replica").format(host.name, COMMA.join(parts))
            self._report(host.name, message, parts[-1])
        address = self._fill(host, "ansible_host") or self._fill(host, "ansible_ssh_host")
        if image := self._fill(host, "lab_image"):
            for part in parts[:1]:
                self._report("lab_image", _("`lab_image` is only for your own groups, not for {}").format(part))
        own = parts[0] if parts else IMAGE_SERVERS if image else PLAIN_SERVERS
        groups = [own, *(group for group in groups if group not in parts and group not in GROUPS)]
        is_usable = parse_address(address) or (HOST_NAME.fullmatch(address) and not ADDRESS.fullmatch(address))
        return SiteServer(groups=groups, address=address if is_usable and address not in LOCALHOST else "", image=image)

    def _fill(self, host: InventoryHost, name: str) -> str:
        try:
            return str(host.fill_templates(host.variables.get(name) or ""))
        except BadInput as error:
            self._report(name, error.format_one_line())
            return ""

    def _check_numbers(self, hosts: Mapping[str, SiteServer]) -> None:
        if not hosts:
            self._report("", _("the inventory has no servers"))
        lab = _read_lab_topology()
        limits = {(group,): (len(lab.group(group)),) * 2 for group in GROUPS}
        limits |= {(APPSERVERS,): (1, len(APPSERVER_NAMES))}
        for groups, (least, most) in (*limits.items(), (OWN_GROUPS, (1, MAX_PLAIN_SERVERS))):
            names = [name for name, host in hosts.items() if host["groups"][0] in groups]
            if names and not least <= len(names) <= most:
                title = _("your own groups") if groups == OWN_GROUPS else groups[0]
                allowed = str(most) if least == most else _("at most {}").format(most)
                message = _("servers in {}: {}, but the replica can have {}").format(title, len(names), allowed)
                self._report(names[min(most, len(names) - 1)], message, groups[0])

    def _check_names(self, hosts: Mapping[str, SiteServer]) -> None:
        lab = _read_lab_topology()
        reserved = {*lab.raw["children"], *OWN_GROUPS} - set(GROUPS)
        for group in sorted({group for host in hosts.values() for group in host["groups"][1:]}):
            if group in reserved or group in lab.hosts or group in hosts:
                self._report(group, _("the name {} is taken in the replica. Rename this group").format(group))
        taken = {*lab.addresses_by_name, *lab.raw["children"], *OWN_GROUPS, *REPLICA_NAMES, CLIENT_ADDRESS}
        taken |= {"active", "passive", OTHER_SPARE_NAME, *(f"bmc-{name}" for name in hosts)}
        has_appservers = any(host["groups"][0] == APPSERVERS for host in hosts.values())
        addresses: dict[str, str] = {}
        for name, host in hosts.items():
            group = host["groups"][0]
            is_replaced = name in REPLACED and (group == APPSERVERS or (group == SPARES and has_appservers))
            peers = [other for other in hosts if hosts[other]["groups"][0] == group]
            is_same = group in GROUPS and (name, name) in zip(peers, lab.raw["children"][group]["hosts"], strict=False)
            if ADDRESS.fullmatch(name):
                message = _("{0} is an address. Give the server a name: `app1 ansible_host={0}`").format(name)
                self._report(name, message, host["groups"][-1])
            elif not HOST_NAME.fullmatch(name):
                message = _("{!r} cannot be a host name. Use up to 50 letters, digits, '.', '_' and '-'").format(name)
                self._report(name, message, host["groups"][-1])
            elif name in taken and not (is_replaced or is_same):
                self._report(name, _("the name {} is taken in the replica. Rename this server").format(name), group)
            if host["address"] and (first := addresses.setdefault(host["address"], name)) != name:
                self._report(name, _("{} and {} both have {}").format(first, name, host["address"]), host["groups"][-1])

    def _read_client_address(self, text: str, hosts: Mapping[str, SiteServer]) -> SiteServers:
        address, _colon, port = text.partition(":")
        address = hosts[address]["address"] if address in hosts else address
        owner = next((host["groups"][0] for host in hosts.values() if host["address"] == address), PLAIN_SERVERS)
        if not parse_address(address) or not re.fullmatch(r"([1-9][0-9]{0,4})?", port) or int(port or 80) >= 1 << 16:
            message = _("{!r} is no IP address. Write 192.0.2.100, or 192.0.2.100:8080; the clients use plain HTTP")
            self._report_client_address(message.format(text))
        elif owner not in (*OWN_GROUPS, APPSERVERS):
            message = _("{} belongs to a server in {}, which has no application").format(address, owner)
            self._report_client_address(message)
        else:
            return SiteServers(client_address=address, client_port=int(port or 80))
        return SiteServers()

    def _collect_addresses(
        self, listed: Collection[InventoryHost], servers: SiteServers, known: Mapping[str, str]
    ) -> dict[str, str]:
        """Return production's other addresses: those that the lab knows, and those in a /24 with one of them."""
        named = {address: name for address, name in known.items() if parse_address(address)}
        named |= {address: "db-vip" for host in listed if parse_address(address := self._fill(host, "db_vip"))}
        own = {host["address"] for host in servers["hosts"].values() if parse_address(host["address"])}
        client = {servers["client_address"]} if "client_address" in servers else set()
        networks = {IPv4Network(f"{address}/24", strict=False) for address in (*own, *named, *client)}
        written = {match[1] for host in listed for match in ADDRESS.finditer(json.dumps(host.variables))}
        for address in client - written - own:
            if own and not _is_host_address(address, [IPv4Network(f"{text}/24", strict=False) for text in own]):
                self._report_client_address(_("{} is neither in the inventory nor in its networks").format(address))
        others = {text for text in written if _is_host_address(text, networks)}
        addresses = dict.fromkeys(sorted(client | others), "") | named
        if len(addresses := {text: name for text, name in addresses.items() if text not in own}) > MAX_ADDRESSES:
            message = _("its variables have {} further addresses, but the replica has room for {}")
            self._report("", message.format(len(addresses), MAX_ADDRESSES))
        return addresses


def find_line(site: Path, files: Iterable[Path], word: str) -> str:
    """Return `FILE:LINE` for the first line of a site's files that has a word outside a comment, or nothing."""
    pattern = re.compile(rf"^[^#;]*(?<![\w.-]){re.escape(word)}(?![\w.-])")
    for file in files:
        for number, line in enumerate(skim_user_file(file).split("\n"), 1):
            if pattern.search(line):
                return f"{file.relative_to(site)}:{number}"
    return ""


def find_line_in_site_file(site: Path, word: str) -> str:
    """Return `site.yml:LINE` for the first line that has a word."""
    return find_line(site, [find_file(site / SITE)], word) or SITE


def _is_host_address(text: str, networks: Collection[IPv4Network]) -> bool:
    with suppress(ValueError):
        return IPv4Network(f"{text}/24", strict=False) in networks and not text.endswith((".0", ".255"))
    return False


def _read_lab_topology() -> Topology:
    return read_topology(LabSettings(standby=True))

"""The replica's hosts, networks and addresses, resolved from the inventory for one lab."""

from __future__ import annotations

import ipaddress
from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field, replace
from functools import cached_property
from pathlib import Path
from typing import Any

import yaml

from lab.core.capabilities import CAPABILITIES
from lab.core.errors import BadInput, suggest_names
from lab.core.settings import ANSIBLE, LabSettings, merge_ansible_group_variables
from lab.core.site_servers import CLIENT_ADDRESS, add_site_servers, list_free_numbers, parse_address
from lab.core.text import _
from lab.core.textfile import read_user_file
from lab.core.yamlsyntax import LOADER

INVENTORY_FILE = ANSIBLE / "inventory" / "lab" / "hosts.yml"
SCAN_NAME = "db-scan"
LAN = "lan"
EXT4_FEATURES = Path("/sys/fs/ext4/features")  # exists once the kernel has loaded ext4
NO_ENCRYPTION = _(
    "this kernel has no file-system encryption (CONFIG_FS_ENCRYPTION), so the emergency server's copies are stored "
    "unencrypted"
)


def has_ext4_encryption() -> bool:
    """Tell whether this kernel can encrypt files on ext4. WSL2's cannot."""
    return not EXT4_FEATURES.exists() or (EXT4_FEATURES / "encryption").exists()


@dataclass(frozen=True)
class Network:
    """A bridge network, called `name` in the inventory and `full_name` in Docker."""

    name: str
    full_name: str
    subnet: str
    purpose: str

    def address(self, number: int) -> str:
        """Return the network's IPv4 address with this last octet."""
        return str(ipaddress.IPv4Network(self.subnet)[number])


@dataclass(frozen=True)
class Host:
    """One server of the replica.

    Attributes:
        container: The name of the server's Docker container.
        groups: Its group in the lab's inventory, and then those in a site's.
        addresses: The server's IPv4 address in each network, by network name.
    """

    name: str
    container: str
    groups: tuple[str, ...]
    server_class: str
    addresses: dict[str, str]
    vars: dict[str, Any]

    @property
    def is_in_second_site(self) -> bool:
        """Whether the server belongs to the disaster-recovery centre."""
        return bool(self.vars.get("second_site"))

    @property
    def is_cold_spare(self) -> bool:
        """Whether the server is a cold spare, switched off until it is needed."""
        return bool(self.vars.get("cold"))

    @property
    def encrypted_image_path(self) -> str:
        """The path of the encrypted disk image that holds this server's database files.

        It is empty if the server does not encrypt these files.
        """
        return str(self.vars["sealed_storage_place"]) if self.vars.get("emergency_server_sealed") else ""


@dataclass(frozen=True)
class Topology:
    """The networks, hosts and service addresses of one lab.

    Attributes:
        aliases: The host that each other name stands for: a site's name for one of the lab's servers, or the lab's
            name for one of a site's.
    """

    settings: LabSettings
    networks: dict[str, Network]
    all_hosts: dict[str, Host]
    service_addresses: dict[str, str]
    raw: dict[str, Any]
    aliases: dict[str, str] = field(default_factory=dict)

    @cached_property
    def hosts(self) -> dict[str, Host]:
        """The hosts that this lab has, by name. Those of the second site are there only with `settings.standby`."""
        return {
            name: host for name, host in self.all_hosts.items() if self.settings.standby or not host.is_in_second_site
        }

    @cached_property
    def with_second_site(self) -> Topology:
        """This topology including the disaster-recovery servers, even if the lab does not run them now.

        Use it to compute values that must stay the same when these servers are added.
        """
        return replace(self, settings=replace(self.settings, standby=True))

    @property
    def main_room_hosts(self) -> list[Host]:
        """The hosts in the main computer room, with their BMCs: all but the second site and the emergency server."""
        elsewhere = {name for name, host in self.hosts.items() if host.is_in_second_site or "emergency" in host.groups}
        return [host for name, host in self.hosts.items() if host.vars.get("powers", name) not in elsewhere]

    @property
    def scan_addresses(self) -> tuple[str, ...]:
        """The IP addresses of the pair's SCAN name."""
        return tuple(address for name, address in self.service_addresses.items() if name.startswith("db_scan_"))

    @property
    def node_vips(self) -> dict[str, str]:
        """The virtual IP address of each database node, by the node's name."""
        nodes = self.group("dbservers")
        return {node.name: self.service_addresses[f"{node.name}_vip".replace("-", "_")] for node in nodes}

    @property
    def addresses_by_name(self) -> dict[str, tuple[str, ...]]:
        """The IP addresses of every host and service name. Only the SCAN name has several."""
        hosts = {host.name: next(iter(host.addresses.values())) for host in self.all_hosts.values() if host.addresses}
        service = {name.replace("_", "-"): address for name, address in self.service_addresses.items()}
        others = {alias: hosts[name] for alias, name in self.aliases.items()}
        for name, server in self.settings.servers.get("hosts", {}).items():
            if server["address"] and not parse_address(server["address"]):
                others[server["address"]] = (others | hosts)[name]
        single = {name: (address,) for name, address in (others | hosts | service).items()}
        return {**single, SCAN_NAME: self.scan_addresses}

    @cached_property
    def production_addresses(self) -> dict[str, str]:
        """The address on the replica's LAN that replaces each of those in a site's inventory."""
        servers, lan, numbers = self.settings.servers, self.networks[LAN], list_free_numbers(self.raw)
        owners = {host["address"]: name for name, host in servers.get("hosts", {}).items()}
        owners = servers.get("addresses", {}) | owners
        return {
            address: self.addresses_by_name[name][0] if name else lan.address(next(numbers))
            for address, name in owners.items()
            if parse_address(address)
        }

    def list_unused_addresses(self) -> list[str]:
        """List the addresses on the LAN that nothing has, beginning with the highest."""
        addresses = map(self.networks[LAN].address, reversed([*list_free_numbers(self.raw)]))
        return [address for address in addresses if address not in self.production_addresses.values()]

    @property
    def client_address(self) -> str:
        """The one address on the LAN that a site's clients use; empty if each uses its own application server."""
        return self.production_addresses.get(self.settings.servers.get("client_address", ""), "")

    def url_of(self, server: str) -> str:
        """Return the URL on the LAN of an application server, or of CLIENT_ADDRESS. Raises BadInput."""
        if server == CLIENT_ADDRESS and self.client_address:
            return f"http://{self.client_address}:{self.settings.servers['client_port']}"
        return f"http://{self.with_second_site.host(server).addresses[LAN]}"

    def require_second_site(self, needed_by: str) -> None:
        """Raise BadInput if this lab has no second site. `needed_by` names a host, a target or a fault."""
        if not self.settings.standby:
            raise BadInput(_("This lab has no standby database"), where=needed_by, todo=_("Run `lab up --standby`"))

    def group(self, name: str) -> list[Host]:
        """Return the hosts of an inventory group, in inventory order. Raises BadInput for an unknown group."""
        hosts = [host for host in self.hosts.values() if name in host.groups]
        if not hosts:
            raise BadInput(_("No host group {!r}").format(name), where=str(INVENTORY_FILE))
        return hosts

    @property
    def hosts_without_cold_spares(self) -> list[Host]:
        """The hosts that run from the start: all but the cold spares."""
        return [host for host in self.hosts.values() if not host.is_cold_spare]

    def host(self, name: str) -> Host:
        """Return the host with this name, or with this alias. Raises BadInput."""
        name = name if name in self.all_hosts else self.aliases.get(name, name)
        if name in self.all_hosts.keys() - self.hosts.keys():
            self.require_second_site(name)
        if name not in self.hosts:
            raise BadInput(
                _("No host {!r}").format(name), where=str(INVENTORY_FILE), todo=suggest_names(name, self.hosts)
            )
        return self.hosts[name]

    @property
    def warnings(self) -> list[str]:
        """Warnings about features that the database engine or this machine's kernel lacks."""
        return [*CAPABILITIES[self.settings.engine].warnings, *([] if has_ext4_encryption() else [NO_ENCRYPTION])]

    @property
    def lun_size_bytes(self) -> int:
        """The size of the LUN that the disk array presents to the database servers."""
        empty = self.raw["vars"]["lab_empty_gib"].get(self.settings.engine, 0)
        own = 4 * self.settings.data_gib  # the data, a restored backup beside them, and as much again to grow
        return int(self.raw["vars"]["lab_lun_gib"][self.settings.size] + empty + own) << 30

    @cached_property
    def inventory(self) -> dict[str, Any]:
        """The lab's Ansible inventory as a dictionary, with IP addresses and container names filled in."""
        children = {
            group: {
                **node,
                "hosts": {name: self._host_vars(name) for name in node.get("hosts", {}) if name in self.hosts},
            }
            for group, node in self.raw["children"].items()
        }
        return {"all": {"vars": self._global_vars(), "children": children}}

    def _global_vars(self) -> dict[str, Any]:
        resolved = ("lab_networks", "lab_service_addresses", "lab_lun_gib", "lab_empty_gib")
        kept = {key: value for key, value in self.raw["vars"].items() if key not in resolved}
        networks = {n.name: {"name": n.full_name, "subnet": n.subnet} for n in self.networks.values()}
        return {
            **kept,
            "ansible_connection": "docker",  # by its short name: Mitogen knows no other
            "ansible_python_interpreter": "/usr/bin/python3",
            "lab_name": self.settings.name,
            "lab_engine": self.settings.engine,
            "lab_encrypts_dumps": CAPABILITIES[self.settings.engine].encrypts_dumps,
            "emergency_server_stamp_command": CAPABILITIES[self.settings.engine].stamp_tables,
            "lab_size": self.settings.size,
            "server_power_authority": str(self.settings.bmc_ca_file),
            "lab_networks": networks,
            "disk_array_lun_bytes": self.lun_size_bytes,
            "lab_standby_address": next(
                (h.addresses[LAN] for h in self.all_hosts.values() if "standby" in h.groups), ""
            ),
            **self.service_addresses,
        }

    def _host_vars(self, name: str) -> dict[str, Any]:
        host = self.hosts[name]
        variables = {key: value for key, value in host.vars.items() if key != "numbers"}
        return {**variables, "ansible_host": host.container, "lab_addresses": host.addresses}

    def write_inventory(self) -> Path:
        """Write the resolved inventory to the lab's state directory, and return its path.

        The secrets are linked in as variables, so `ansible-playbook -i` needs no further arguments.
        """
        directory = self.settings.inventory
        variables = directory / "group_vars"
        variables.mkdir(parents=True, exist_ok=True)
        if not (variables / "all.yml").is_symlink():
            (variables / "all.yml").symlink_to(Path("..", "..", self.settings.secrets.name))
        text = "# Generated from ansible/inventory/lab/hosts.yml: edit that, not this.\n" + yaml.safe_dump(
            self.inventory, sort_keys=False, allow_unicode=True
        )
        path = directory / "hosts.yml"
        if not path.exists() or path.read_text() != text:
            path.write_text(text)
        return directory


def read_topology(settings: LabSettings, source: Path = INVENTORY_FILE) -> Topology:
    """Read the Ansible inventory file, and compute this lab's networks, servers and IP addresses.

    Raises BadInput if the inventory is invalid.
    """
    raw = _parse_inventory(source)
    application = settings.variables.get("appservers")  # the second site runs the same one
    for group, values in merge_ansible_group_variables(
        {"standby_appservers": application} if application else {}, settings.variables
    ).items():
        node = raw["children"][group]
        node["vars"] = {**node.get("vars", {}), **values}
    if not has_ext4_encryption() and "emergency" in raw["children"]:
        raw["children"]["emergency"]["vars"]["emergency_server_sealed"] = False
    _override_last_octets(raw, settings.addresses)
    aliases = add_site_servers(raw, settings.servers["hosts"]) if settings.servers else {}
    networks = _build_networks(raw, settings, source)
    hosts = {host.name: host for host in _build_hosts(raw, settings, networks, source)}
    for name, server in settings.servers.get("hosts", {}).items():
        host = hosts.get(name) or hosts[aliases[name]]
        hosts[host.name] = replace(host, groups=tuple(server["groups"]))
    service = {
        name: _resolve_ip_address(networks, item["network"], item["number"], name, source)
        for name, item in raw["vars"].get("lab_service_addresses", {}).items()
    }
    _require_unique_ip_addresses(hosts, service, source)
    _require_referenced_hosts_exist(hosts, source)
    return Topology(settings, networks, hosts, service, raw, aliases)


def _parse_inventory(source: Path) -> dict[str, Any]:
    for folder in (source.with_name("group_vars"), source.with_name("host_vars")):
        if any(folder.glob("[!.]*")):  # Ansible gets a generated inventory, which is made from `source` alone
            todo = _("Move its values to the groups and hosts in {}").format(source.name)
            raise BadInput(_("The lab does not read this folder"), where=str(folder), todo=todo)
    try:
        document = yaml.load(read_user_file(source), LOADER)
    except yaml.YAMLError as error:
        raise BadInput(_("The inventory cannot be read"), where=f"{source}: {error}") from None
    if not isinstance(document, dict) or "children" not in (document.get("all") or {}):
        raise BadInput(_("The inventory has no groups"), where=str(source), todo=_("Add `all: children:`"))
    node: dict[str, Any] = document["all"]
    node.setdefault("vars", {})
    return node


def _override_last_octets(inventory: dict[str, Any], last_octets: Mapping[str, int]) -> None:
    """Change the last octet of IP addresses in the parsed `inventory`, in place.

    `last_octets` maps the name of a LAN server, a virtual IP address or a BMC to its new last octet.
    Raises BadInput for any other name.
    """
    hosts = {name: host for node in inventory["children"].values() for name, host in (node.get("hosts") or {}).items()}
    host_octets = {name: host["numbers"] for name, host in hosts.items() if (host or {}).get("numbers")}
    host_octets = {name: octets for name, octets in host_octets.items() if LAN in octets or "powers" in hosts[name]}
    services = inventory["vars"].get("lab_service_addresses", {})
    for name, number in last_octets.items():
        if name in services:
            services[name]["number"] = number
        elif name in host_octets:
            host_octets[name][LAN if LAN in host_octets[name] else "management"] = number
        else:
            raise BadInput(
                _("No server {!r} on the LAN").format(name), todo=suggest_names(name, [*services, *host_octets])
            )


def _build_networks(inventory: dict[str, Any], settings: LabSettings, source: Path) -> dict[str, Network]:
    definitions = inventory["vars"].get("lab_networks") or {}
    if not definitions:
        raise BadInput(
            _("The inventory names no networks"), where=str(source), todo=_("Add `all: vars: lab_networks:`")
        )
    subnets = list(ipaddress.IPv4Network(settings.subnet).subnets(new_prefix=24))
    return {
        name: Network(name, f"{settings.name}-{name}", str(subnets[item["position"]]), item["purpose"])
        for name, item in definitions.items()
    }


def _build_hosts(
    inventory: dict[str, Any], settings: LabSettings, networks: dict[str, Network], source: Path
) -> Iterator[Host]:
    for group, node in inventory["children"].items():
        for name, host_vars in (node.get("hosts") or {}).items():
            merged = {**node.get("vars", {}), **(host_vars or {})}
            if "server_class" not in merged:
                raise BadInput(_("Host {} has no server_class").format(name), where=str(source))
            addresses = {
                network: _resolve_ip_address(networks, network, number, name, source)
                for network, number in merged.get("numbers", {}).items()
            }
            yield Host(name, f"{settings.name}-{name}", (group,), merged["server_class"], addresses, merged)


def _resolve_ip_address(networks: dict[str, Network], network: str, number: object, owner: str, source: Path) -> str:
    if network not in networks:
        raise BadInput(_("{} is plugged into the unknown network {!r}").format(owner, network), where=str(source))
    if not isinstance(number, int) or not 2 <= number <= 254:
        raise BadInput(
            _("{} has the number {!r} on {}").format(owner, number, network), where=str(source), todo=_("Use 2-254")
        )
    return networks[network].address(number)


def _require_unique_ip_addresses(hosts: dict[str, Host], services: Mapping[str, str], source: Path) -> None:
    owners = {address: name for name, address in services.items()}
    for host in hosts.values():
        for address in host.addresses.values():
            if address in owners:
                raise BadInput(
                    _("{} and {} have the same address").format(host.name, owners[address]),
                    where=f"{source}: {address}",
                )
            owners[address] = host.name


def _require_referenced_hosts_exist(hosts: dict[str, Host], source: Path) -> None:
    for host in hosts.values():
        for key in ("bmc", "powers"):
            if key in host.vars and host.vars[key] not in hosts:
                raise BadInput(_("{} names the missing host {!r}").format(host.name, host.vars[key]), where=str(source))

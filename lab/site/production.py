"""What a replica takes from the description of the real servers: time-outs, host numbers and the engine."""

import re
from contextlib import suppress
from dataclasses import replace
from pathlib import Path
from urllib.parse import urlsplit

from lab.core.errors import BadInput
from lab.core.settings import LabSettings, Variables, merge_ansible_group_variables, override_settings
from lab.core.topology import read_topology
from lab.plan.production import default_production_inventory, read_production_inventory
from lab.plan.servers import list_replica_servers, select_servers

DEFAULTS: Variables = {"dbservers": {"db_cluster_timing": "production"}}


def production_timeout_variables(inventory: Path | None) -> Variables:
    """Return the Ansible variables that give the replica the same time-outs as production.

    Time-outs in the production inventory override the roles' defaults. If `inventory` is None, the default
    production inventory is used.

    Raises:
        BadInput: The inventory is invalid.
    """
    path, variables = inventory or default_production_inventory(), DEFAULTS
    for server in read_production_inventory(path) if path else ():
        variables = merge_ansible_group_variables(variables, {server.group: server.timeouts} if server.timeouts else {})
    return variables


def apply_production_inventory(settings: LabSettings, inventory: Path | None) -> LabSettings:
    """Return the settings with the time-outs, database engine and addresses of the production inventory.

    Only the last octet of each IP address is copied, so that the replica cannot be mistaken for
    production. If there is no production inventory, the settings are returned unchanged.

    Raises:
        BadInput: The inventory is invalid.
    """
    if not (path := inventory or default_production_inventory()):
        return settings
    servers = read_production_inventory(path)
    lan = {"db_vip": max(server.db_vip for server in servers)}
    bmcs = {}
    for host in list_replica_servers():
        for server in select_servers(host.name, servers):
            lan[host.name] = server.ansible_host
            bmcs[f"bmc-{host.name}"] = urlsplit(server.bmc).hostname or ""
    for addresses in (lan, bmcs):
        numbers = {name: int(ip[1]) for name, text in addresses.items() if (ip := re.fullmatch(r"[\d.]+\.(\d+)", text))}
        with suppress(BadInput):  # numbers from several subnets may collide; the replica then keeps its own
            settings = read_topology(replace(settings, addresses={**settings.addresses, **numbers})).settings
    settings = override_settings(settings, engine=max(server.lab_engine for server in servers))
    return replace(
        settings, variables=merge_ansible_group_variables(settings.variables, production_timeout_variables(path))
    )

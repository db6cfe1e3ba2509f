"""What a replica takes from the description of the real servers: time-outs, host numbers and the engine."""

from __future__ import annotations

import re
from contextlib import suppress
from dataclasses import replace
from pathlib import Path
from urllib.parse import urlsplit

from lab.core.errors import BadInput
from lab.core.settings import LabSettings, Variables, merged, replaced
from lab.core.topology import read_topology
from lab.plan.production import own_inventory, read_production

DEFAULTS: Variables = {"dbservers": {"db_cluster_timing": "production"}}


def production_variables(inventory: Path | None) -> Variables:
    """The roles' time-outs for production, overridden by those of this description, or else of the one in its usual
    place. Raises BadInput."""
    place, variables = inventory or own_inventory(), DEFAULTS
    for server in read_production(place) if place else ():
        variables = merged(variables, {server.group: server.timeouts} if server.timeouts else {})
    return variables


def like_production(settings: LabSettings, inventory: Path | None) -> LabSettings:
    """The settings with what a description says, if there is one. Of an address, only the last number is copied: in
    production's own subnet, the replica could be mistaken for it. Raises BadInput."""
    if not (place := inventory or own_inventory()):
        return settings
    servers = read_production(place)
    lan = {one.name: one.ansible_host for one in servers} | {"db_vip": max(one.db_vip for one in servers)}
    for addresses in (lan, {f"bmc-{one.name}": urlsplit(one.bmc).hostname or "" for one in servers}):
        numbers = {name: int(ip[1]) for name, text in addresses.items() if (ip := re.fullmatch(r"[\d.]+\.(\d+)", text))}
        with suppress(BadInput):  # numbers from several subnets may collide; the replica then keeps its own
            settings = read_topology(replace(settings, addresses={**settings.addresses, **numbers})).settings
    settings = replaced(settings, engine=max(one.lab_engine for one in servers))
    return replace(settings, variables=merged(settings.variables, production_variables(place)))

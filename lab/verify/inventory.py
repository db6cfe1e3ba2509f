"""The inventory for a change's playbooks: the replica's running servers, also under production's names."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from tempfile import NamedTemporaryFile
from typing import Any

import yaml

from lab.core.topology import Topology
from lab.verify.change import PlannedProductionChange


@contextmanager
def temporary_inventory(topology: Topology, change: PlannedProductionChange) -> Iterator[Path]:
    """Yield an inventory file with the change's `groups` and `hosts`.

    A renamed server's own name becomes a group. `lab_left_out` lists the groups that the change declares as empty.
    """
    renamed = {own: name for name, own in change.hosts.items()}
    running, inventory = topology.hosts_without_cold_spares, topology.inventory["all"]
    variables = {host.name: inventory["children"][host.groups[0]]["hosts"][host.name] for host in running}
    members = {name: [name] for name in (*inventory["children"], *renamed)} | dict(change.groups)
    children: dict[str, Any] = {}
    for group, names in members.items():
        hosts = (host.name for name in names for host in running if name in (host.name, *host.groups))
        children[group] = {
            **inventory["children"].get(group, {}),
            "hosts": {renamed.get(host, host): variables[host] for host in hosts},
        }
    left_out = {"lab_left_out": [group for group, names in change.groups.items() if not names]}
    with NamedTemporaryFile("w", encoding="utf-8", suffix=".yml") as file:
        yaml.safe_dump({"all": {"vars": inventory["vars"] | left_out, "children": children}}, file, sort_keys=False)
        file.flush()
        yield Path(file.name)

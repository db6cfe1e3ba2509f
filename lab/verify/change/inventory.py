"""The inventory for a change's playbooks: the replica's running servers, also under production's names."""

from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Any

import yaml

from lab.core.topology import Topology
from lab.verify.change.planned import PlannedProductionChange


def list_inventory_names(topology: Topology, change: PlannedProductionChange) -> set[str]:
    """Return the groups and hosts that the change's playbooks know."""
    servers = (host.name for host in topology.hosts_without_cold_spares)
    return {"all", "localhost", *topology.inventory["all"]["children"], *servers, *change.groups, *change.hosts}


@contextmanager
def temporary_inventory(topology: Topology, change: PlannedProductionChange) -> Iterator[Path]:
    """Yield an inventory file with the change's `groups` and `hosts`, and its `values` in a private folder beside it.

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
    # Here no group is another's child, so a priority must let the child's values win, as they do in production.
    for group, depth in change.project.read_group_depths().items() if change.project else ():
        if group in children:
            children[group]["vars"] = {**children[group].get("vars", {}), "ansible_group_priority": depth}
    left_out = {"lab_left_out": [group for group, names in change.groups.items() if not names]}
    with TemporaryDirectory(prefix="lab-inventory-") as folder:
        file = Path(folder, "hosts.yml")
        whole = {"all": {"vars": inventory["vars"] | left_out, "children": children}}
        file.write_text(yaml.safe_dump(whole, sort_keys=False), encoding="utf-8")
        if change.project:
            change.project.copy_values(file.parent, list_inventory_names(topology, change))
        yield file

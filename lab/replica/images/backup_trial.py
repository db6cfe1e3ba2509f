"""A smoke test of a procedure's backup and its proof: the role logical_backup on two temporary servers."""

import copy
from pathlib import Path
from typing import Any

import yaml

from lab.core.errors import StepFailed
from lab.core.settings import ANSIBLE
from lab.core.text import _
from lab.replica.images.golden import GoldenImageBuilder
from lab.replica.images.trial import TIMEOUT_S, read_container_address, run_on_smoke_test_server
from lab.replica.playbook import Event, run_playbook

PLAYBOOK = ANSIBLE / "backup_trial.yml"
FIGURES = "logical_backup_figures"  # the role's result


def take_and_prove_backup(emergency: GoldenImageBuilder, node: str) -> str:
    """Export the schema as the procedures do, and prove the dump on a temporary emergency server.

    Args:
        emergency: A builder with the emergency server's image.
        node: The container of a database node whose database is open.

    Returns:
        Data Pump's errors that did not fail the backup, or "".

    Raises:
        StepFailed: The backup failed, or is not proved.
    """
    with emergency.temporary_volume("emergency") as volume, emergency.temporary_server(volume, "emergency") as keeper:
        emergency.create_database(keeper)
        _connect_keeper_to_node(emergency, keeper, node)
        figures = _run_role(emergency, keeper, node)
    if reason := figures.get("not_proved"):
        raise StepFailed(_("The backup is not proved: {}").format(reason))
    return str(figures.get("warning", ""))


def _connect_keeper_to_node(emergency: GoldenImageBuilder, keeper: str, node: str) -> None:
    """Let the emergency server fetch dumps over SSH, although there is no cluster with a service address."""
    name = emergency.topology.group("emergency")[0].vars["emergency_server_source_host"]
    address = read_container_address(emergency, node)
    run_on_smoke_test_server(keeper, "tee", "-a", "/etc/hosts", stdin=f"{address} {name}\n")
    # A temporary server boots only half-way, and until then refuses every logon but root's.
    run_on_smoke_test_server(node, "rm", "-f", "/run/nologin")


def _run_role(emergency: GoldenImageBuilder, keeper: str, node: str) -> dict[str, Any]:
    """Run the role with the replica's variables, and return its figures."""
    facts: dict[str, Any] = {}

    def keep_facts(event: Event) -> None:
        result = event.get("event_data", {}).get("res") or {}
        facts.update(result.get("ansible_facts", {}))

    inventory = _write_inventory(emergency, {"dbservers": node, "emergency": keeper})
    host = emergency.topology.group("dbservers")[0].name
    run_playbook(
        emergency.settings, PLAYBOOK, on_event=keep_facts, inventory=inventory, limit=host, timeout_s=TIMEOUT_S
    )
    return dict(facts[FIGURES])


def _write_inventory(builder: GoldenImageBuilder, container_by_group: dict[str, str]) -> Path:
    """Write the replica's inventory, with a temporary container for the first host of each of these groups."""
    inventory = copy.deepcopy(builder.topology.inventory)
    for group, container in container_by_group.items():
        host = builder.topology.group(group)[0].name
        inventory["all"]["children"][group]["hosts"][host]["ansible_host"] = container
    path = builder.settings.state / "backup-trial-inventory.yml"
    path.write_text(yaml.safe_dump(inventory))
    return path

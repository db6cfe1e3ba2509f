"""Running a playbook that was written for production on the replica: a change's, a site's, or one of its procedures."""

import json
from collections.abc import Iterator, Sequence
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager, suppress
from pathlib import Path
from typing import Any

from lab.core.errors import LabError
from lab.core.site_servers import APPSERVERS
from lab.core.topology import LAN, Host
from lab.replica.docker.containers import (
    MAX_PARALLEL,
    RUNNING,
    ContainerSpec,
    create_container,
    find_container,
    remove_containers,
)
from lab.replica.docker.labels import docker_labels_for_lab_object
from lab.replica.docker.servers import ContainerSpecFactory
from lab.replica.guard import ADDRESSES, CONTROL_MACHINE
from lab.replica.handle import Replica, convert_docker_errors
from lab.replica.images.builder import IDLE
from lab.site.ansible_project import AnsibleProject
from lab.site.playbook_inventory import PlaybookInventory

# The lab's own ansible.cfg gathers no facts. On Oracle's usual Linux, /bin/sh is bash, so that a `shell` task can use
# `source` and `<<<`.
USUAL_SETTINGS = {"ANSIBLE_GATHERING": "smart", "ANSIBLE_INJECT_FACT_VARS": "true", "ANSIBLE_EXECUTABLE": "/bin/bash"}
FACTS_ADDRESS = "8.8.8.8"  # `ansible_default_ipv4` describes the route to it


@contextmanager
def production_surroundings(
    replica: Replica, inventory: PlaybookInventory, project: AnsibleProject | None, *, gathers_facts: bool = True
) -> Iterator[dict[str, Any]]:
    """Give a user's playbook what it expects, and yield the options for `run_playbook`. Raises LabError.

    Without `gathers_facts`, only a play that asks for facts gets them, because some servers may be off.
    """
    topology = replica.topology
    control_address, gateway = topology.list_unused_addresses()[:2]
    with (
        inventory.write() as file,
        _control_machine(replica, control_address) as container,
        _route_for_facts(replica, inventory.servers, gateway),
    ):
        environment = USUAL_SETTINGS | (project.environment if project else {}) | {CONTROL_MACHINE: container}
        if not gathers_facts:
            del environment["ANSIBLE_GATHERING"]
        if addresses := topology.production_addresses:
            environment[ADDRESSES] = json.dumps([addresses, topology.networks[LAN].subnet])
        yield {"inventory": Path(file), "environment": environment}


@contextmanager
def _control_machine(replica: Replica, address: str) -> Iterator[str]:
    """Yield the name of a stopped container on the LAN, for the checks that a playbook makes from its own machine."""
    topology, client = replica.topology, replica.client
    spec = ContainerSpec(
        name=f"{replica.settings.name}_control-machine",  # no server's container has a `_` there
        image=replica.container(topology.group(APPSERVERS)[0].name).attrs["Image"],
        labels=docker_labels_for_lab_object(replica.settings, "helper"),
        hostname="control-machine",
        networks=((topology.networks[LAN].full_name, address),),
        hosts=ContainerSpecFactory(client, topology).build_etc_hosts_entries(topology.group(APPSERVERS)[0]),
        command=IDLE,
    )

    def remove() -> None:
        remove_containers(client, filter(None, [find_container(client, spec.name)]))

    with convert_docker_errors():
        remove()
        create_container(client, spec)
    try:
        yield spec.name
    finally:
        with convert_docker_errors():
            remove()


@contextmanager
def _route_for_facts(replica: Replica, servers: Sequence[Host], gateway: str) -> Iterator[None]:
    """Let the facts name each server's LAN as its default. The route leads to an address that nothing has."""

    def change_route(action: str, host: Host) -> None:
        with suppress(LabError):  # a procedure's server may be off, frozen or unplugged
            if LAN in host.addresses and replica.container(host.name).status == RUNNING:
                replica.exec(host.name, ["ip", "route", action, FACTS_ADDRESS, "via", gateway], timeout=5)

    with ThreadPoolExecutor(MAX_PARALLEL) as pool:
        try:
            list(pool.map(lambda host: change_route("replace", host), servers))
            yield
        finally:
            list(pool.map(lambda host: change_route("delete", host), servers))

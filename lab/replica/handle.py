"""`Replica`: the handle through which the lab reaches its servers. `lab.provision` builds and removes them."""

from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from dataclasses import dataclass, replace
from functools import cached_property
from typing import Any

import docker
from docker.errors import DockerException
from docker.models.containers import Container

from lab.core.errors import LabNotRunning, MachineNotReady
from lab.core.settings import LabSettings, load_lab_settings, save_lab_settings
from lab.core.text import Say, _
from lab.core.topology import Topology, read_topology
from lab.replica.docker.containers import find_container
from lab.replica.docker.engine import connect, connect_if_installed
from lab.replica.docker.execution import CompletedCommand, run_in_container
from lab.replica.docker.secrets import read_secrets
from lab.replica.docker.status import (
    EmergencyServerStatus,
    LabStatus,
    active_node,
    read_emergency_server_status,
    read_lab_status,
)


@dataclass
class Replica:
    """The servers of one lab in Docker: their topology, their containers, and commands on them."""

    settings: LabSettings

    @cached_property
    def topology(self) -> Topology:
        """The replica's hosts, networks and IP addresses. Raises BadInput if the settings are invalid."""
        return read_topology(self.settings)

    @cached_property
    def client(self) -> docker.DockerClient:
        """The client for the Docker API. Raises MachineNotReady if Docker is not available."""
        return connect_if_installed()

    @property
    def secrets(self) -> dict[str, Any]:
        """The lab's generated passwords and keys. Raises BadInput if `lab up` has not created them yet."""
        return read_secrets(self.settings.secrets)

    def connect_to_docker(self, say: Say) -> None:
        """Connect now, and install Docker if it is missing. Only for commands that build. Raises MachineNotReady."""
        if "client" not in vars(self):
            self.client = connect(say)

    def container(self, host: str) -> Container:
        """Return the host's Docker container, whether it is running or stopped.

        Raises:
            BadInput: The host name is unknown.
            LabNotRunning: The container does not exist.
        """
        with convert_docker_errors():
            container = find_container(self.client, self.topology.host(host).container)
        if container is None:
            raise LabNotRunning(_("Lab {!r} has no {}").format(self.settings.name, host), todo=_("Run `lab up`"))
        return container

    def exec(
        self,
        host: str,
        argv: Sequence[str],
        *,
        timeout: float = 30.0,
        check: bool = True,
        stdin: str = "",
        user: str | None = None,
    ) -> CompletedCommand:
        """Run a command in the host's container, and return its exit status and output.

        `timeout` is in seconds. The options are passed to `run_in_container`.
        """
        return run_in_container(
            self.topology.host(host).container, argv, timeout=timeout, check=check, stdin=stdin, user=user
        )

    def status(self, *, ask_servers: bool = True) -> LabStatus:
        """Return the state of the servers and the disk array, and the results of the test transactions.

        If `ask_servers` is false, no command runs on a server, so the active node and the storage paths
        are unknown.
        """
        with convert_docker_errors():
            return read_lab_status(self.client, self.topology, ask_servers=ask_servers)

    def find_active_node(self) -> str | None:
        """Return the name of the node that has the database's virtual IP address, or None if there is none."""
        with convert_docker_errors():
            return active_node(self.client, self.topology)

    def emergency_status(self) -> EmergencyServerStatus | None:
        """Read the emergency server's state; None if it does not respond."""
        return read_emergency_server_status(self.topology)

    def change_settings(self, **changes: Any) -> None:
        """Change and save the settings and the inventory. The servers stay as they are until a playbook runs."""
        self._use_settings(replace(self.settings, **changes))
        save_lab_settings(self.settings)
        self.topology.write_inventory()

    def reload_standby_setting(self) -> None:
        """Update `settings` and `topology` if another process has added or removed the second site."""
        if (stored := load_lab_settings(self.settings.name).standby) != self.settings.standby:
            self._use_settings(replace(self.settings, standby=stored))

    def _use_settings(self, settings: LabSettings) -> None:
        self.settings = settings
        vars(self).pop("topology", None)


@contextmanager
def convert_docker_errors() -> Iterator[None]:
    """Convert Docker's exceptions in the block to MachineNotReady."""
    try:
        yield
    except DockerException as error:
        raise MachineNotReady(
            _("The Docker engine refused"), where=str(error), todo=_("See the engine's log")
        ) from error

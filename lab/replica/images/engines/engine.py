"""The description of a database engine."""

from collections.abc import Callable, Mapping
from dataclasses import dataclass, field
from functools import cached_property
from typing import Any

import docker
import yaml

from lab.core.capabilities import CAPABILITIES, EngineCapabilities
from lab.core.errors import BadInput
from lab.core.settings import ANSIBLE
from lab.core.text import Say, _
from lab.core.yamlsyntax import LOADER

Build = Callable[["Engine", docker.DockerClient, str, Say], str]


@dataclass(frozen=True)
class Engine:
    """A database engine that the lab can run.

    Attributes:
        references: Its published images; empty if it is built from the base image.
        service: The service name that clients connect to.
        environment: The container's variables, besides the passwords.
        processors: The supported architectures, as in `uname -m`.
    """

    name: str
    references: tuple[str, ...]
    sid: str
    build: Build
    service: str
    data: str = "/opt/oracle/oradata"
    environment: Mapping[str, str] = field(default_factory=dict)
    processors: tuple[str, ...] = ("x86_64", "aarch64")

    def ensure_image(self, client: docker.DockerClient, base_image: str, say: Say) -> str:
        """Build the engine's image if needed, and return its tag. Raises MachineNotReady, StepFailed."""
        return self.build(self, client, base_image, say)

    @property
    def capabilities(self) -> EngineCapabilities:
        """The features that this database engine supports, such as encrypted Data Pump files."""
        return CAPABILITIES[self.name]

    @cached_property
    def _ansible_role_variables(self) -> dict[str, Any]:
        return self._read_ansible_role_vars_file(self.name)

    def _read_ansible_role_vars_file(self, file: str) -> dict[str, Any]:
        path = ANSIBLE / "roles" / "db_engine" / "vars" / f"{file}.yml"
        try:
            document = yaml.load(path.read_text(), LOADER)
        except (OSError, yaml.YAMLError) as error:
            raise BadInput(
                _("The engine {} has no usable variables").format(self.name), where=f"{path}: {error}"
            ) from None
        return dict(document)

    @property
    def default_timeouts(self) -> dict[str, int]:
        """The default time-outs in seconds for starting, stopping and health-checking the database."""
        return dict(self._read_ansible_role_vars_file("main")["__db_engine_seconds"][self.name])

    @property
    def os_user(self) -> str:
        """The OS user that the database runs as."""
        return str(self._ansible_role_variables["db_engine_user"])

    @property
    def command_by_database_action(self) -> dict[str, str]:
        """A mapping from each database action, such as `start` or `stop`, to the command that performs it."""
        return dict(self._ansible_role_variables["db_engine_verbs"])

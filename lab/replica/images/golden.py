"""The golden data: a database with the hospital's schema and data in it, made once and copied into each new lab.

All labs share it, so its passwords are random, and are not stored. A lab sets its own when it first opens its copy.
"""

from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from dataclasses import dataclass, replace
from typing import Any

import docker
import yaml

from lab.core.settings import ANSIBLE, LabSettings
from lab.core.text import Say, _
from lab.core.topology import Topology
from lab.replica.docker.execution import run_in_container
from lab.replica.docker.labels import NAME, docker_labels_for_lab_object, shared_image_labels
from lab.replica.docker.secrets import generate_password
from lab.replica.docker.servers import ORADATA, SERVER_REQUIREMENTS
from lab.replica.docker.volume import save_initial_database_as_image
from lab.replica.images.builder import build_container_name, temporary_booted_container
from lab.replica.images.content import (
    hash_playbook,
    hash_values,
    list_ansible_roles_for_group,
)
from lab.replica.images.payload import hash_code_installed_by_ansible_role, pack_code_and_get_ansible_variables
from lab.replica.images.role_inputs import hash_role
from lab.replica.playbook import run_playbook

PLAYBOOK, GROUP, HOST = ANSIBLE / "golden.yml", "dbservers", "golden"
ON_A_VOLUME = ("env", "LAB_STORAGE_KIND=volume")  # there is no array yet whose LUN could be used
REPOSITORY = "lab-oradata"
PASSWORDS = ("oracle_password", "his_password")
CREATING_ROLES = ("common", "db_storage", "db_engine")  # what they install creates the database, and formats the disks


def compute_golden_tag(topology: Topology, engine_image_id: str, installed: Mapping[str, str]) -> str:
    """Return the tag of the image with the initial database. `installed` has a hash of what each role installs.

    Each size has its own repository, because the lab removes the older images of one repository.
    """
    settings, roles = topology.settings, list_ansible_roles_for_group(PLAYBOOK, GROUP)
    variant = hash_values(settings.size, topology.lun_size_bytes, find_schema_owner(topology))
    prefixes = tuple(f"{role}_" for role in (*CREATING_ROLES, *roles))
    content = hash_values(
        engine_image_id,
        hash_playbook(PLAYBOOK),
        [installed[role] for role in CREATING_ROLES if role in installed],
        [(hash_role(role), hash_code_installed_by_ansible_role(role)) for role in roles],
        {name: value for name, value in topology.raw["vars"].items() if name.startswith(prefixes)},
    )
    return f"{REPOSITORY}-{settings.engine}-{variant[:6]}:{content}"


def find_schema_owner(topology: Topology) -> str:
    """Return the account that has the initial data."""
    return str(topology.group(GROUP)[0].vars.get("his_schema_owner", "HIS"))


@dataclass(frozen=True)
class GoldenImageBuilder:
    """A builder of the golden image, the Docker image that holds the lab's initial database files.

    The database is created in a temporary container of the database server image `image`.
    """

    client: docker.DockerClient
    settings: LabSettings
    topology: Topology
    image: str
    secrets: dict[str, Any]
    say: Say

    def build_image(self, tag: str) -> None:
        """Build the image with the initial database files. Raises StepFailed."""
        self.say(_("creating the hospital's database"))
        anonymous = replace(self, secrets={name: generate_password() for name in PASSWORDS})
        with self.temporary_volume() as volume:
            with self.temporary_server(volume) as name:
                anonymous.create_database(name)
                anonymous.load_schema_and_data(name, find_schema_owner(self.topology))
                run_in_container(name, [*ON_A_VOLUME, "lab-engine", "stop"], timeout=120)
                run_in_container(name, [*ON_A_VOLUME, "lab-storage", "detach"], timeout=60)
            labels = shared_image_labels("golden", tag.rsplit(":", 1)[1]) | {NAME: ""}  # it would inherit the lab's
            save_initial_database_as_image(
                self.client, self.settings, volume, self.image, tag, labels, self.topology.lun_size_bytes
            )

    @contextmanager
    def temporary_volume(self, purpose: str = "oradata") -> Iterator[str]:
        """Create an empty Docker volume for database files, yield its name, and remove it afterwards."""
        name = f"{self.settings.name}-build-{purpose}"
        self._remove_volume(name)
        self.client.volumes.create(name, labels=docker_labels_for_lab_object(self.settings, "build"))
        try:
            yield name
        finally:
            self._remove_volume(name)

    @contextmanager
    def temporary_server(
        self, volume: str, host: str = HOST, networks: tuple[tuple[str, str], ...] = ()
    ) -> Iterator[str]:
        """Boot a temporary standalone database server on the volume, and yield its container name."""
        needs = SERVER_REQUIREMENTS["dbserver"]
        rights = {"capabilities": needs.capabilities, "mounts": needs.mounts, "binds": (f"{volume}:{ORADATA}:rw",)}
        with temporary_booted_container(self.client, self.settings, host, self.image, networks=networks, **rights):
            yield build_container_name(self.settings, host)

    def create_database(self, container: str) -> None:
        """Create and open a new database in the container. Raises StepFailed."""
        run_in_container(container, [*ON_A_VOLUME, "lab-storage", "attach"], timeout=60)
        run_in_container(container, [*ON_A_VOLUME, "lab-engine", "start"], timeout=900)
        run_in_container(container, ["resetPassword"], timeout=60, stdin=self.secrets["oracle_password"] + "\n")

    def load_schema_and_data(self, container: str, owner: str = "") -> None:
        """Load the sample's schema and data into the container's database, for `owner` if given. Raises StepFailed."""
        inventory = self.settings.state / "golden-inventory.yml"
        shared = self.topology.inventory["all"]["vars"] | ({"his_schema_owner": owner} if owner else {})
        hosts = {HOST: {"ansible_host": container}}
        inventory.write_text(yaml.safe_dump({"all": {"vars": shared, "children": {GROUP: {"hosts": hosts}}}}))
        variables = pack_code_and_get_ansible_variables(list_ansible_roles_for_group(PLAYBOOK, GROUP))
        variables |= {name: self.secrets[name] for name in PASSWORDS}
        run_playbook(
            self.settings, PLAYBOOK, variables, inventory=inventory, log_name="golden", tags=["run"], timeout_s=900
        )

    def _remove_volume(self, volume: str) -> None:
        for leftover in self.client.volumes.list(filters={"name": volume}):
            if leftover.name == volume:
                leftover.remove(force=True)

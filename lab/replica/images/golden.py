"""The golden data: a database with the hospital's schema and data in it, made once and copied into each new lab."""

from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from typing import Any

import docker
import yaml

from lab.core.settings import ANSIBLE, LabSettings
from lab.core.text import Say, _
from lab.core.topology import Topology
from lab.replica.docker.execution import run_in_container
from lab.replica.docker.labels import docker_labels_for_lab_object, shared_image_labels
from lab.replica.docker.servers import ORADATA, SERVER_REQUIREMENTS
from lab.replica.docker.volume import save_initial_database_as_image
from lab.replica.images.builder import build_container_name, temporary_booted_container
from lab.replica.images.content import hash_ansible_roles_and_playbook, hash_values, list_ansible_roles_for_group
from lab.replica.images.payload import hash_code_installed_by_ansible_role, pack_code_and_get_ansible_variables
from lab.replica.playbook import run_playbook

PLAYBOOK, GROUP, HOST = ANSIBLE / "golden.yml", "dbservers", "golden"
ON_A_VOLUME = ("env", "LAB_STORAGE_KIND=volume")  # there is no array yet whose LUN could be used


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

    def build_if_missing(self) -> str:
        """Build the Docker image with the initial database files, unless it exists. Return the image's tag.

        Raises:
            StepFailed: The build failed.
        """
        tag = self.tag()
        if not self.client.images.list(name=tag):
            self._build_image(tag)
        return tag

    def tag(self) -> str:
        """Return the tag of the Docker image that holds the initial database files.

        The tag contains a hash of the database software, the schema and its owner, the data size and the passwords.
        """
        roles = list_ansible_roles_for_group(PLAYBOOK, GROUP)
        content = hash_values(
            self.client.images.get(self.image).id,
            hash_ansible_roles_and_playbook(roles, PLAYBOOK),
            [hash_code_installed_by_ansible_role(role) for role in roles],
            self.settings.size,
            self._owner,
            [self.secrets["oracle_password"], self.secrets["his_password"]],
            self.topology.lun_size_bytes,
        )
        return f"lab-{self.settings.name}-oradata:{content}"

    @property
    def _owner(self) -> str:
        return str(self.topology.group(GROUP)[0].vars.get("his_schema_owner", ""))

    def _build_image(self, tag: str) -> None:
        self.say(_("creating the hospital's database"))
        with self.temporary_volume() as volume:
            with self.temporary_server(volume) as name:
                self.create_database(name)
                self.load_schema_and_data(name, self._owner)
                run_in_container(name, [*ON_A_VOLUME, "lab-engine", "stop"], timeout=120)
                run_in_container(name, [*ON_A_VOLUME, "lab-storage", "detach"], timeout=60)
            settings = self.settings
            labels = {
                **shared_image_labels("golden", tag.rsplit(":", 1)[1]),
                **docker_labels_for_lab_object(settings, "golden"),
            }
            save_initial_database_as_image(
                self.client, settings, volume, self.image, tag, labels, self.topology.lun_size_bytes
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
        run_playbook(
            self.settings, PLAYBOOK, variables, inventory=inventory, log_name="golden", tags=["run"], timeout_s=900
        )

    def _remove_volume(self, volume: str) -> None:
        for leftover in self.client.volumes.list(filters={"name": volume}):
            if leftover.name == volume:
                leftover.remove(force=True)

"""Which images a lab needs, and building those that are missing."""

import copy
from concurrent.futures import ThreadPoolExecutor
from contextlib import nullcontext
from dataclasses import dataclass, replace
from typing import Any

import docker

from lab.core.interruption import env_entry_marking_lab_processes, kill_processes_with_env
from lab.core.settings import ANSIBLE, LabSettings
from lab.core.text import Say, _
from lab.core.topology import Host, Topology
from lab.replica.docker.labels import docker_labels_for_lab_object, shared_image_labels
from lab.replica.docker.lock import lock_image_cache
from lab.replica.docker.servers import SERVER_REQUIREMENTS
from lab.replica.images.apt import temporary_apt_config
from lab.replica.images.base import ensure_base_image
from lab.replica.images.builder import BUILDING_VERSION, DockerImageBuildSpec, build_images
from lab.replica.images.content import hash_ansible_roles_and_playbook, hash_values, list_ansible_roles_for_group
from lab.replica.images.engines.registry import get_engine
from lab.replica.images.golden import GoldenImageBuilder
from lab.replica.images.payload import hash_code_installed_by_ansible_role, pack_code_and_get_ansible_variables

BAKE, SITE = ANSIBLE / "bake.yml", ANSIBLE / "site.yml"
# The shared parent images: one with a database engine, one without.
DATABASE, PLAIN = "database", "plain"
OWN_SQL = "emergency_server_own"  # a site's operations and merge.sql, which no other server's image holds
KIND_TITLES = {DATABASE: _("with a database"), PLAIN: _("without a database")}


@dataclass(frozen=True)
class LabDockerImageTags:
    """The tags of all Docker images that one lab uses.

    Attributes:
        hosts: The image of each server, by host name.
        golden: The image that holds the initial database files.
        shared: The parent images from which the servers' images are built.
    """

    hosts: dict[str, str]
    golden: str
    shared: tuple[str, ...]

    def all_tags(self) -> set[str]:
        """Return the tags of all the lab's images."""
        return {*self.hosts.values(), *self.shared, self.golden}


@dataclass(frozen=True)
class ImageStore:
    """A builder and cache of the Docker images that one lab needs."""

    client: docker.DockerClient
    settings: LabSettings
    topology: Topology
    secrets: dict[str, Any]
    say: Say

    def build_missing_images(self) -> LabDockerImageTags:
        """Build the missing images in parallel, and return all tags. Raises MachineNotReady, StepFailed."""
        with lock_image_cache(self.say), ThreadPoolExecutor(max_workers=2) as pool:
            base = ensure_base_image(self.client, self.say)
            try:
                others = pool.submit(self._ensure_parent_and_host_images, PLAIN, base)
                data = self.make_initial_database_builder(base)
                pair = pool.submit(self._ensure_host_images, DATABASE, data.image)
                golden = data.build_if_missing()
                plain, hosts = others.result()
                return LabDockerImageTags(pair.result() | hosts, golden, (data.image, plain))
            except BaseException:
                # the others are not waited for
                kill_processes_with_env(env_entry_marking_lab_processes(self.settings.state))
                raise

    def build_shared_images(self) -> list[str]:
        """Build the missing images that hold no passwords and no data, and return their tags. Raises LabError."""
        with lock_image_cache(self.say):
            base = ensure_base_image(self.client, self.say)
            engine = get_engine(self.settings.engine).ensure_image(self.client, base, self.say)
            return [base, engine, self._ensure_parent_image(DATABASE, engine), self._ensure_parent_image(PLAIN, base)]

    def make_initial_database_builder(self, base_image: str) -> GoldenImageBuilder:
        """Return a builder for the golden image, the Docker image that holds the initial database files.

        The builder needs an image with the database software. That image is built from `base_image` if missing.

        Raises:
            LabError: An image cannot be built.
        """
        source = get_engine(self.settings.engine).ensure_image(self.client, base_image, self.say)
        image = self._ensure_parent_image(DATABASE, source)
        return GoldenImageBuilder(self.client, self.settings, self.topology, image, self.secrets, self.say)

    def make_db_builder_from_host_image(self, group: str) -> GoldenImageBuilder:
        """Return a builder that creates a database using the Docker image of this inventory group's first host.

        That image includes the host's full configuration. It is built first if it is missing.

        Raises:
            LabError: An image cannot be built.
        """
        with lock_image_cache(self.say):
            data = self.make_initial_database_builder(ensure_base_image(self.client, self.say))
            images = self._ensure_host_images(DATABASE, data.image)
            return replace(data, image=images[self.topology.group(group)[0].name])

    def _ensure_parent_and_host_images(self, kind: str, source_image: str) -> tuple[str, dict[str, str]]:
        shared = self._ensure_parent_image(kind, source_image)
        return shared, self._ensure_host_images(kind, shared)

    def _ensure_parent_image(self, kind: str, source_image: str) -> str:
        """Build the common Docker image for one kind of server, unless it exists. Return the image's tag.

        `kind` is DATABASE or PLAIN (no database software). `source_image` is the image to start from.
        """
        tag = self._compute_parent_image_tag(kind, source_image)
        if tag not in self._list_local_image_tags():
            self.say(_("installing what the servers {} need").format(KIND_TITLES[kind]))
            self._build_parent_image(kind, source_image, tag)
        return tag

    def _ensure_host_images(self, kind: str, parent_image: str) -> dict[str, str]:
        """Build each server's Docker image from the image `parent_image` if needed, and return {host name: tag}.

        `kind` selects the servers with database software (DATABASE) or those without it (PLAIN).
        """
        hosts = [host for host in self.topology.hosts.values() if parent_image_kind(host) == kind]
        tags, local_tags = self._compute_host_image_tags(hosts, parent_image), self._list_local_image_tags()
        missing = {tags[host.name]: host for host in hosts if tags[host.name] not in local_tags}
        if missing:
            self.say(_("configuring the servers {}").format(KIND_TITLES[kind]))
            plans = [
                DockerImageBuildSpec(
                    host.name, parent_image, tag, _make_image_labels(self.settings, "host", tag), host.groups[0]
                )
                for tag, host in missing.items()
            ]
            build_images(self.client, self.settings, SITE, plans, inventory=self.topology.inventory, tag="configure")
        return tags

    def _compute_parent_image_tag(self, kind: str, source_image: str) -> str:
        roles = list_ansible_roles_for_group(BAKE, kind)
        content = hash_values(
            BUILDING_VERSION,
            self._image_id(source_image),
            hash_ansible_roles_and_playbook(roles, BAKE),
            [hash_code_installed_by_ansible_role(role) for role in roles],
            self.settings.engine if kind == DATABASE else "",
            *self._list_application_debian_packages(),
        )
        return f"lab-{kind}:{content}"

    def _list_application_debian_packages(self) -> list[str]:
        """List the extra Debian packages that the hospital's application needs.

        Both common images get them: the emergency server runs the application too, and later steps have no network.
        """
        application = self.settings.variables.get("appservers", {}).get("app_server_own", {})
        return sorted(application.get("packages", ()))

    def _build_parent_image(self, kind: str, source_image: str, tag: str) -> None:
        plan = DockerImageBuildSpec(
            f"{kind}-servers", source_image, tag, _make_image_labels(self.settings, "shared", tag), kind
        )
        children: dict[str, Any] = {kind: {"hosts": {plan.host: {}}}}
        inventory = {"all": {"vars": self.topology.inventory["all"]["vars"], "children": children}}
        variables = {
            **pack_code_and_get_ansible_variables(list_ansible_roles_for_group(BAKE, kind)),
            "app_server_own_packages": self._list_application_debian_packages(),
        }
        with temporary_apt_config() if self._list_application_debian_packages() else nullcontext() as apt:
            build_images(
                self.client, self.settings, BAKE, [plan], inventory=inventory, tag="bake", extra_vars=variables, apt=apt
            )

    def _compute_host_image_tags(self, hosts: list[Host], parent_image: str) -> dict[str, str]:
        """Return the image tag of each host, by host name. Each tag contains a hash of the configuration.

        The hosts of a group share one tag if they set the inventory variable `lab_one_image`.
        """
        inventory = copy.deepcopy(self.topology.with_second_site.inventory["all"])
        emergency = inventory["children"]["emergency"]
        for variables in (emergency.get("vars", {}), *emergency["hosts"].values()):
            variables.pop(OWN_SQL, None)
        source, config_hash = self._image_id(parent_image), hash_values(inventory, self.secrets)
        roles = {
            group: hash_ansible_roles_and_playbook(list_ansible_roles_for_group(SITE, group), SITE)
            for group in {host.groups[0] for host in hosts}
        }
        lab = self.settings.name
        names = {host.name: host.groups[0] if host.vars.get("lab_one_image") else host.name for host in hosts}
        contents = {h.name: hash_values(source, config_hash, roles[h.groups[0]], h.vars.get(OWN_SQL)) for h in hosts}
        return {name: f"lab-{lab}-{names[name]}:{content}" for name, content in contents.items()}

    def _image_id(self, tag: str) -> str:
        return self.client.images.get(tag).id or ""

    def _list_local_image_tags(self) -> set[str]:
        """Return the tags of all images on this machine."""
        return {tag for image in self.client.api.images() for tag in image["RepoTags"] or ()}


def parent_image_kind(host: Host) -> str:
    """Return DATABASE if the host's Docker image needs the database software, or PLAIN if it does not."""
    needs = SERVER_REQUIREMENTS.get(host.server_class)
    return DATABASE if needs and needs.engine else PLAIN


def _make_image_labels(settings: LabSettings, kind: str, tag: str) -> dict[str, str]:
    """Return the Docker labels for a new image.

    Unless `kind` is "shared", the image contains one lab's passwords, so the labels name that lab.
    """
    cached = shared_image_labels(kind, tag.rsplit(":", 1)[1])
    return cached if kind == "shared" else {**cached, **docker_labels_for_lab_object(settings, kind)}

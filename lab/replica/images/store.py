"""Which images a lab needs, and building those that are missing."""

import copy
import re
from collections.abc import Callable, Collection, Mapping
from concurrent.futures import ThreadPoolExecutor
from contextlib import nullcontext
from dataclasses import dataclass
from typing import Any

import docker

from lab.core.interruption import env_entry_marking_lab_processes, kill_processes_with_env
from lab.core.settings import ANSIBLE, LabSettings
from lab.core.site_servers import PLAIN_CLASS
from lab.core.text import Say, _
from lab.core.topology import Host, Topology
from lab.replica.docker.labels import docker_labels_for_lab_object, shared_image_labels
from lab.replica.docker.lock import lock_image_cache
from lab.replica.docker.servers import SERVER_REQUIREMENTS
from lab.replica.images.apt import temporary_apt_config
from lab.replica.images.base import ensure_base_image
from lab.replica.images.builder import BUILDING_VERSION, DockerImageBuildSpec, build_images
from lab.replica.images.content import (
    hash_playbook,
    hash_values,
    list_ansible_roles_for_group,
)
from lab.replica.images.engines.registry import get_engine
from lab.replica.images.golden import GoldenImageBuilder, compute_golden_tag
from lab.replica.images.payload import hash_code_installed_by_ansible_role, pack_code_and_get_ansible_variables
from lab.replica.images.role_inputs import PHASES, hash_role

BAKE, SITE = ANSIBLE / "bake.yml", ANSIBLE / "site.yml"
# The shared parent images: one with a database engine, one without, and one without any of the lab's programs.
DATABASE, PLAIN, BARE = "database", "plain", "bare"
OWN_SQL = "emergency_server_own"  # a site's operations and merge.sql, which no other server's image holds
KIND_TITLES = {DATABASE: _("with a database"), PLAIN: _("without a database"), BARE: _("of your own")}


@dataclass(frozen=True)
class ImagePlan:
    """The images that a lab needs, built or not. Each tag has a hash of what goes into the image.

    Attributes:
        sources: The id of the base image (PLAIN) and of the engine's (DATABASE).
        parents: The shared image of each kind of server.
        hosts: The image of each server, by host name.
        golden: The image that holds the initial database files.
        frame: A hash of all that goes into the servers besides their roles.
        roles: For each server, a hash of each of its roles, with the code that the role installs.
        installed: The same for only what the tasks of `bake` use.
    """

    sources: dict[str, str]
    parents: dict[str, str]
    hosts: dict[str, str]
    golden: str
    frame: str
    roles: dict[str, dict[str, str]]
    installed: dict[str, dict[str, str]]


@dataclass(frozen=True)
class ImageStore:
    """A builder and cache of the Docker images that one lab needs."""

    client: docker.DockerClient
    settings: LabSettings
    topology: Topology
    secrets: dict[str, Any]
    say: Say

    def ensure_sources(self) -> dict[str, str]:
        """Build the base image and the engine's if they are missing, and return their ids by kind. Raises LabError."""
        return {kind: self._image_id(tag) for kind, tag in self._ensure_source_tags().items()}

    def _ensure_source_tags(self) -> dict[str, str]:
        with lock_image_cache(self.say):
            base = ensure_base_image(self.client, self.say)
            return {PLAIN: base, DATABASE: get_engine(self.settings.engine).ensure_image(self.client, base, self.say)}

    def make_plan(self, sources: Mapping[str, str]) -> ImagePlan:
        """Return the images that the checkout's files give on these sources. Nothing is built. Raises BadInput."""
        hosts = self.topology.hosts.values()
        groups = {host.groups[0]: list_ansible_roles_for_group(SITE, host.groups[0]) for host in hosts}
        baked = {kind: list_ansible_roles_for_group(BAKE, kind) for kind in sorted(set(map(parent_image_kind, hosts)))}
        names = {role for roles in (*groups.values(), *baked.values()) for role in roles}
        code = {role: hash_code_installed_by_ansible_role(role) for role in names}
        installed, configured, whole = (
            {role: hash_values(hash_role(role, phase), code[role]) for role in names} for phase in PHASES
        )
        bake_frame = hash_values(BUILDING_VERSION, hash_playbook(BAKE), self._list_application_debian_packages())
        parents = {}
        for kind, roles in baked.items():
            engine = self.settings.engine if kind == DATABASE else ""
            inputs = [(installed[role], self._select_global_variables(role)) for role in roles]
            source = sources[DATABASE if kind == DATABASE else PLAIN]
            parents[kind] = f"lab-{kind}:{hash_values(bake_frame, source, engine, inputs)}"
        site_frame = hash_values(hash_playbook(SITE), self._inventory_without_own_sql(), self.secrets)
        tags = {}
        for host in hosts:
            own = [configured[role] for role in groups[host.groups[0]]]
            content = hash_values(parents[parent_image_kind(host)], site_frame, host.vars.get(OWN_SQL), own)
            name = host.groups[0] if host.vars.get("lab_one_image") else host.name  # such hosts share an image
            tags[host.name] = host.vars.get("lab_image") or f"lab-{self.settings.name}-{_to_repository(name)}:{content}"
        return ImagePlan(
            dict(sources),
            parents,
            tags,
            golden=compute_golden_tag(self.topology, sources[DATABASE], installed),
            frame=hash_values(
                bake_frame, site_frame, [host.vars.get(OWN_SQL) for host in self.topology.group("emergency")]
            ),
            roles={host.name: {role: whole[role] for role in groups[host.groups[0]]} for host in hosts},
            installed={host.name: {role: installed[role] for role in groups[host.groups[0]]} for host in hosts},
        )

    def build_missing_images(
        self, plan: ImagePlan, kept: Collection[str] = (), use_data: Callable[[], None] = lambda: None
    ) -> None:
        """Build a plan's missing images in parallel, but none for the servers `kept`. Raises LabError.

        `use_data` is called as soon as the initial database exists, while the servers' images may not.
        """
        with lock_image_cache(self.say), ThreadPoolExecutor(max_workers=2) as pool:
            try:
                others = pool.submit(self._ensure_images_without_database, plan, kept)
                if needs_data := plan.golden not in self._list_local_image_tags():
                    self._ensure_parent_image(plan, DATABASE)
                pair = pool.submit(self._ensure_host_images, plan, DATABASE, kept)
                if needs_data:
                    self._make_database_builder(plan.parents[DATABASE]).build_image(plan.golden)
                use_data()
                others.result()
                pair.result()
            except BaseException:
                # the others are not waited for
                kill_processes_with_env(env_entry_marking_lab_processes(self.settings.state))
                raise

    def build_shared_images(self) -> list[str]:
        """Build the missing images that hold no passwords and no data, and return their tags. Raises LabError."""
        plan = self.make_plan(self.ensure_sources())
        with lock_image_cache(self.say):
            parents = [self._ensure_parent_image(plan, kind) for kind in (DATABASE, PLAIN)]
        return [*self._ensure_source_tags().values(), *parents]

    def make_initial_database_builder(self) -> GoldenImageBuilder:
        """Return a builder of databases on the shared image with an engine, which is built if it is missing.

        Raises:
            LabError: An image cannot be built.
        """
        plan = self.make_plan(self.ensure_sources())
        with lock_image_cache(self.say):
            return self._make_database_builder(self._ensure_parent_image(plan, DATABASE))

    def make_db_builder_from_host_image(self, group: str) -> GoldenImageBuilder:
        """Return a builder that creates a database using the Docker image of this inventory group's first host.

        That image includes the host's full configuration. It is built first if it is missing.

        Raises:
            LabError: An image cannot be built.
        """
        plan = self.make_plan(self.ensure_sources())
        with lock_image_cache(self.say):
            self._ensure_host_images(plan, DATABASE)
            return self._make_database_builder(plan.hosts[self.topology.group(group)[0].name])

    def _make_database_builder(self, image: str) -> GoldenImageBuilder:
        return GoldenImageBuilder(self.client, self.settings, self.topology, image, self.secrets, self.say)

    def _ensure_parent_image(self, plan: ImagePlan, kind: str) -> str:
        """Build the shared image of the servers of one kind, such as PLAIN, unless it exists. Return its tag."""
        tag = plan.parents[kind]
        if tag not in self._list_local_image_tags():
            self.say(_("installing what the servers {} need").format(KIND_TITLES[kind]))
            self._build_parent_image(kind, plan.sources[DATABASE if kind == DATABASE else PLAIN], tag)
        return tag

    def _ensure_images_without_database(self, plan: ImagePlan, kept: Collection[str]) -> None:
        for kind in (PLAIN, BARE):
            self._ensure_host_images(plan, kind, kept)

    def _ensure_host_images(self, plan: ImagePlan, kind: str, kept: Collection[str] = ()) -> None:
        """Build the missing images of the servers of one kind, but for the servers `kept`."""
        local_tags = self._list_local_image_tags()
        hosts = [host for host in self.topology.hosts.values() if parent_image_kind(host) == kind]
        hosts = [host for host in hosts if not host.vars.get("lab_image")]
        missing = {plan.hosts[host.name]: host for host in hosts if host.name not in kept}
        if missing := {tag: host for tag, host in missing.items() if tag not in local_tags}:
            parent = self._ensure_parent_image(plan, kind)
            self.say(_("configuring the servers {}").format(KIND_TITLES[kind]))
            specs = [
                DockerImageBuildSpec(
                    host.name, parent, tag, _make_image_labels(self.settings, "host", tag), host.groups[0]
                )
                for tag, host in missing.items()
            ]
            build_images(self.client, self.settings, SITE, specs, inventory=self.topology.inventory, tag="configure")

    def _select_global_variables(self, role: str) -> dict[str, Any]:
        """Return the role's variables that the inventory sets for all hosts. A shared image gets no others."""
        return {name: value for name, value in self.topology.raw["vars"].items() if name.startswith(f"{role}_")}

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
        with (
            temporary_apt_config()
            if kind != BARE and self._list_application_debian_packages()
            else nullcontext() as apt
        ):
            build_images(
                self.client, self.settings, BAKE, [plan], inventory=inventory, tag="bake", extra_vars=variables, apt=apt
            )

    def _inventory_without_own_sql(self) -> dict[str, Any]:
        inventory: dict[str, Any] = copy.deepcopy(self.topology.with_second_site.inventory["all"])
        emergency = inventory["children"]["emergency"]
        for variables in (emergency.get("vars", {}), *emergency["hosts"].values()):
            variables.pop(OWN_SQL, None)
        return inventory

    def _image_id(self, tag: str) -> str:
        return self.client.images.get(tag).id or ""

    def _list_local_image_tags(self) -> set[str]:
        """Return the tags of all images on this machine."""
        return {tag for image in self.client.api.images() for tag in image["RepoTags"] or ()}


def parent_image_kind(host: Host) -> str:
    """Return DATABASE if the host's image needs the database software, BARE for a site's own server, or else PLAIN."""
    if host.server_class == PLAIN_CLASS:
        return BARE
    needs = SERVER_REQUIREMENTS.get(host.server_class)
    return DATABASE if needs and needs.engine else PLAIN


def _to_repository(host: str) -> str:
    """Return a host's name as Docker allows it for an image."""
    return re.sub("[^a-z0-9]+", "-", host.lower())


def _make_image_labels(settings: LabSettings, kind: str, tag: str) -> dict[str, str]:
    """Return the Docker labels for a new image.

    Unless `kind` is "shared", the image contains one lab's passwords, so the labels name that lab.
    """
    cached = shared_image_labels(kind, tag.rsplit(":", 1)[1])
    return cached if kind == "shared" else {**cached, **docker_labels_for_lab_object(settings, kind)}

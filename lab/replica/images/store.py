"""Which images a lab needs, and building those that are missing."""

from __future__ import annotations

from concurrent.futures import ThreadPoolExecutor
from contextlib import nullcontext
from dataclasses import dataclass, replace
from typing import Any

import docker

from lab.core.interruption import kill_processes_with_env, work_of
from lab.core.settings import ANSIBLE
from lab.core.text import Say, Text
from lab.core.topology import Host, Topology
from lab.replica.docker.labels import of_cache, of_lab
from lab.replica.docker.lock import build_lock
from lab.replica.docker.servers import NEEDS
from lab.replica.images.apt import apt_config
from lab.replica.images.base import ensure_base
from lab.replica.images.builder import BUILDING_VERSION, ImageRecipe, build_images
from lab.replica.images.content import digest, roles_digest, roles_of
from lab.replica.images.engines.registry import engine
from lab.replica.images.golden import Golden
from lab.replica.images.payload import payload_digest, payload_variables
from lab.replica.playbook import HasSettings

BAKE, SITE = ANSIBLE / "bake.yml", ANSIBLE / "site.yml"
# The images that servers' own are made from: one with a database engine in it, one without.
DATABASE, PLAIN = "database", "plain"
IN_WORDS = {DATABASE: Text("with a database", "数据库服务器"), PLAIN: Text("without a database", "其他服务器")}


@dataclass(frozen=True)
class Images:
    """What a lab is started from. hosts: host -> image; golden: the hospital's data; shared: what they begin with."""

    hosts: dict[str, str]
    golden: str
    shared: tuple[str, ...]

    def all(self) -> set[str]:
        """Every one of them."""
        return {*self.hosts.values(), *self.shared, self.golden}


@dataclass(frozen=True)
class ImageStore:
    """The images of one lab."""

    client: docker.DockerClient
    lab: HasSettings
    topology: Topology
    secrets: dict[str, Any]
    say: Say

    def ensure(self) -> Images:
        """The lab's images; what is missing is built, side by side where it can. Raises MachineNotReady, StepFailed."""
        with build_lock(self.say), ThreadPoolExecutor(max_workers=2) as pool:
            base = ensure_base(self.client, self.say)
            try:
                others = pool.submit(self._servers, PLAIN, base)
                data = self.data(base)
                pair = pool.submit(self._hosts, DATABASE, data.image)
                golden = data.ensure()
                plain, hosts = others.result()
                return Images(pair.result() | hosts, golden, (data.image, plain))
            except BaseException:
                kill_processes_with_env(work_of(self.lab.settings.state))  # the others are not waited for
                raise

    def data(self, base: str) -> Golden:
        """What makes the hospital's data, with the image that all database servers are made from; that is built if it
        is missing. Raises MachineNotReady, StepFailed."""
        source = engine(self.topology.settings.engine).image(self.client, base, self.say)
        return Golden(self.client, self.lab, self.topology, self._shared(DATABASE, source), self.secrets, self.say)

    def configured(self) -> Golden:
        """The same with a database server's own image, which has the inventory's settings. Raises as `data` does."""
        with build_lock(self.say):
            data = self.data(ensure_base(self.client, self.say))
            return replace(data, image=self._hosts(DATABASE, data.image)[self.topology.group("dbservers")[0].name])

    def _servers(self, kind: str, source: str) -> tuple[str, dict[str, str]]:
        shared = self._shared(kind, source)
        return shared, self._hosts(kind, shared)

    def _shared(self, kind: str, source: str) -> str:
        """The image that all servers of this kind are made from."""
        tag = self._shared_tag(kind, source)
        if tag not in self._there():
            self.say(Text("installing what the servers {} need", "正在安装{}的软件").format(IN_WORDS[kind]))
            self._build_shared(kind, source, tag)
        return tag

    def _hosts(self, kind: str, shared: str) -> dict[str, str]:
        """Host -> its image, for all servers of this kind."""
        hosts = [host for host in self.topology.hosts.values() if kind_of(host) == kind]
        tags, there = self._host_tags(hosts, shared), self._there()
        missing = {tags[host.name]: host for host in hosts if tags[host.name] not in there}
        if missing:
            self.say(Text("configuring the servers {}", "正在配置{}").format(IN_WORDS[kind]))
            plans = [
                ImageRecipe(host.name, shared, tag, _labels(self.lab, "host", tag), host.groups[0])
                for tag, host in missing.items()
            ]
            build_images(self.client, self.lab, SITE, plans, inventory=self.topology.inventory, tag="configure")
        return tags

    def _shared_tag(self, kind: str, source: str) -> str:
        roles = roles_of(BAKE, kind)
        content = digest(
            BUILDING_VERSION,
            self._image_id(source),
            roles_digest(roles, BAKE),
            [payload_digest(role) for role in roles],
            self.topology.settings.engine if kind == DATABASE else "",
            *self._packages(kind),
        )
        return f"lab-{kind}:{content}"

    def _packages(self, kind: str) -> list[str]:
        """What the site's application needs from Debian. Only a shared image is built with a way to a registry."""
        own = self.topology.settings.variables.get("appservers", {}).get("app_server_own", {})
        return sorted(own.get("packages", ())) if kind == PLAIN else []

    def _build_shared(self, kind: str, source: str, tag: str) -> None:
        plan = ImageRecipe(f"{kind}-servers", source, tag, _labels(self.lab, "shared", tag), kind)
        children: dict[str, Any] = {kind: {"hosts": {plan.host: {}}}}
        inventory = {"all": {"vars": self.topology.inventory["all"]["vars"], "children": children}}
        variables = {**payload_variables(roles_of(BAKE, kind)), "app_server_own_packages": self._packages(kind)}
        with apt_config() if self._packages(kind) else nullcontext() as apt:
            build_images(
                self.client, self.lab, BAKE, [plan], inventory=inventory, tag="bake", extra_vars=variables, apt=apt
            )

    def _host_tags(self, hosts: list[Host], shared: str) -> dict[str, str]:
        """Host -> the name of its image, which changes with everything that is configured. Hosts that differ in name
        and address alone (`lab_one_image`) have one in common."""
        source, whole = self._image_id(shared), digest(self.topology.inventory["all"], self.secrets)
        roles = {group: roles_digest(roles_of(SITE, group), SITE) for group in {host.groups[0] for host in hosts}}
        lab = self.topology.settings.name
        names = {host.name: host.groups[0] if host.vars.get("lab_one_image") else host.name for host in hosts}
        return {h.name: f"lab-{lab}-{names[h.name]}:{digest(source, whole, roles[h.groups[0]])}" for h in hosts}

    def _image_id(self, tag: str) -> str:
        return self.client.images.get(tag).id or ""

    def _there(self) -> set[str]:
        """The names of all images on this machine."""
        return {tag for image in self.client.api.images() for tag in image["RepoTags"] or ()}


def kind_of(host: Host) -> str:
    """Which of the shared images this host's own is made from."""
    needs = NEEDS.get(host.server_class)
    return DATABASE if needs and needs.engine else PLAIN


def _labels(lab: HasSettings, kind: str, tag: str) -> dict[str, str]:
    """A shared image is any lab's, a host image (it holds secrets) one lab's."""
    cached = of_cache(kind, tag.rsplit(":", 1)[1])
    return cached if kind == "shared" else {**cached, **of_lab(lab.settings, kind)}

"""A site's own playbook, which configures its servers: what it sees, what goes into it, and its mistakes."""

import os
import re
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace
from fnmatch import filter as select_matching
from functools import cache
from pathlib import Path

from lab.core.site_servers import APPSERVERS, IMAGE_SERVERS, SPARES
from lab.core.text import COMMA, _, labelled
from lab.core.textfile import skim_user_file
from lab.core.topology import LAN, Host, Topology
from lab.replica.images.base import PACKAGES
from lab.replica.images.content import hash_directory, hash_values
from lab.replica.playbook import inspect_playbook
from lab.replica.tasks import (
    ALL_PACKAGES,
    BEYOND_CONTAINER,
    PlannedTask,
    find_obstacles,
    list_requested_packages,
    list_settings_beyond_container,
)
from lab.site.ansible_project import AnsibleProject
from lab.site.playbook_inventory import PlaybookInventory

INSTALLED = [name for name in PACKAGES if name != "haproxy"]  # on every server; see ansible/bake.yml
# What a site's folder holds for other purposes. Any other file may be one that the playbook includes or copies.
OTHER_PARTS = re.compile(
    r"\..*|.*\.(md|ora|log)|(site|letterhead)\.(?i:yml)|locustfile\.py|Jenkinsfile|key\.env|__pycache__|parts|part-\d+"
    r"|application|changes|checks|drills|emergency|faults|forms|operations|plan|production|rehearsals|runs|schema"
    r"|standby|workload|.*(junit|report|result)s?.*\.(xml|html|json)"
)
NOT_TRIED = _("not tried, because a container cannot have it: {} ({})")


@dataclass(frozen=True)
class SitePlaybook:
    """The playbook that site.yml names.

    Attributes:
        site: The site's folder.
        packages: The Debian packages that it installs: `name`, `name=version`, or the path of a .deb file.
    """

    site: Path
    path: Path
    packages: tuple[str | Path, ...] = ()

    @property
    def project(self) -> AnsibleProject:
        """The folders in which Ansible finds its roles and collections."""
        return AnsibleProject(self.site, self.site, self.path.parent)

    def list_role_names(self) -> list[str]:
        """List the roles in the site's folders, whether the playbook uses them or not."""
        folders = (self.path.parent / "roles", *self.project.list_search_folders())
        return [role.name for folder in folders for role in folder.glob("*/")]

    def make_inventories(self, topology: Topology) -> list[PlaybookInventory]:
        """Return the site's inventory, and then the same with the further application servers of the replica.

        These are the spare and the second site's, unless the site has its own. They are configured like the first one,
        but apart, so that no balancer lists them. Without an inventory, the playbook has the lab's servers on the LAN.
        """
        own = {topology.with_second_site.host(name).name for name in topology.settings.servers.get("hosts", ())}
        on_lan = [host for host in topology.hosts.values() if LAN in host.addresses]
        listed = [host for host in on_lan if host.name in own or not (own or _stands_in_for_appserver(host))]
        inventory = PlaybookInventory(topology, listed, has_lab_values=False)
        others = [host for host in on_lan if _stands_in_for_appserver(host) and host not in listed]
        if not (others and topology.group(APPSERVERS)[0] in listed):
            return [inventory]
        names = [host.name for host in others]
        return [inventory, replace(inventory, servers=[*listed, *others], like_appservers=names)]

    def hash_inputs(self) -> str:
        """Hash all that the playbook may read. Raises StepFailed if ansible.cfg is invalid."""
        paths = [path for path in sorted(self.site.iterdir()) if not OTHER_PARTS.fullmatch(path.name)]
        paths += [path for path in self.project.list_search_folders() if path not in paths]
        paths += [self.path, *(package for package in self.packages if isinstance(package, Path))]
        paths += [] if self.path.parent == self.site else [self.path.parent]
        contents = {os.path.relpath(path, self.site): _hash_path(path) for path in paths}
        return hash_values(contents, os.path.relpath(self.path, self.site), [Path(item).name for item in self.packages])

    def review(self, topology: Topology) -> PlaybookReview:
        """Read the playbook without running it. Raises LabError if the inventory or ansible.cfg is invalid."""
        key = (self.hash_inputs(), hash_values(topology.inventory))
        if key not in (reviews := _list_reviews(self)):
            with (inventory := self.make_inventories(topology)[0]).write() as file:
                tasks, unmatched, problem = inspect_playbook(self.path, file, self.project.environment)
            problems = [self._describe_problem(problem)] if problem else []
            problems += map(self._describe_unmatched, dict.fromkeys(unmatched))
            problems += self._find_impossible_tasks(tasks, inventory)
            files: dict[Path, set[str]] = {}
            for task in tasks:
                server = inventory.server_by_name.get(task.host, task.host)
                files.setdefault(Path(task.path.rpartition(":")[0]), set()).add(server)
            hosts = {server for servers in files.values() for server in servers}
            not_tried = (
                self.describe_not_tried(COMMA.join(names), task.path)
                for task in tasks
                if (names := list_settings_beyond_container(task))
            )
            reviews[key] = PlaybookReview([*dict.fromkeys(problems)], [*dict.fromkeys(not_tried)], hosts, files)
        return reviews[key]

    def describe_not_tried(self, what: str, place: str) -> str:
        """Return the message for what the task at `place` would set."""
        return NOT_TRIED.format(what, self._shorten(place))

    def _shorten(self, text: str) -> str:
        return text.replace(f"{self.site}/", "")

    def _describe_problem(self, problem: str) -> str:
        if match := re.fullmatch(r"(.*) \(([^()]+:\d+)\)", problem, re.DOTALL):
            return labelled(self._shorten(match[2]), self._shorten(match[1]))
        return labelled(self._shorten(str(self.path)), self._shorten(problem))

    def _describe_unmatched(self, pattern: str) -> str:
        lines = enumerate(skim_user_file(self.path).split("\n"), 1)
        line = next((f":{number}" for number, text in lines if "hosts:" in text and pattern in text), "")
        message = _("`hosts: {}` matches no server. Add the group to inventory/, even if it is empty").format(pattern)
        return labelled(self._shorten(f"{self.path}{line}"), message)

    def _find_impossible_tasks(self, tasks: Sequence[PlannedTask], inventory: PlaybookInventory) -> Iterator[str]:
        """Yield a message for each undeclared package, and for each task that certainly runs and cannot work."""
        declared = [Path(package).name.split("_")[0] for package in self.packages]
        available = [*INSTALLED, *declared, *(name.partition("=")[0] for name in declared)]
        with_image = {host.name for host in inventory.servers if IMAGE_SERVERS in host.groups}
        for task in (task for task in tasks if task.host not in with_image):
            for request in list_requested_packages(task):
                if request.pattern != ALL_PACKAGES and not select_matching(available, request.pattern):
                    message = _("the package {0} is not declared. Add `{0}` to `packages` in site.yml")
                    yield labelled(self._shorten(task.path), message.format(request.pattern))
            for name, obstacle in () if task.is_optional else find_obstacles(task):
                if obstacle not in BEYOND_CONTAINER:
                    yield labelled(self._shorten(task.path), _("{}. {}").format(obstacle[0].format(name), obstacle[1]))


@dataclass(frozen=True)
class PlaybookReview:
    """What the text of a site's playbook shows.

    Attributes:
        problems: A message for each mistake, with its file and line.
        not_tried: A message for each task that changes what a container cannot have.
        hosts: The servers on which its tasks run. A name is empty or a template if it is known only then.
        files: The files that have its tasks, each with the servers of these.
    """

    problems: list[str]
    not_tried: list[str]
    hosts: set[str]
    files: dict[Path, set[str]]


@cache
def _list_reviews(_playbook: SitePlaybook) -> dict[tuple[str, str], PlaybookReview]:
    """Return the playbook's reviews of this process, by their inputs. Each takes seconds."""
    return {}


def _stands_in_for_appserver(host: Host) -> bool:
    return host.groups[0] in (SPARES, "standby_appservers")


def _hash_path(path: Path) -> str:
    if path.is_file():
        return hash_values(path.read_bytes().hex())
    return "" if (path / "pyvenv.cfg").exists() else hash_directory(path)

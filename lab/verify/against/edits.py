"""The files that a commit has edited, and what each one reaches: servers, rehearsals, or nothing.

For example, `roles/balancer/tasks/main.yml` reaches the servers on which that role runs. It has been tried if one of
them differs from the base, and was rehearsed. `plan/playbooks/6.1-patch.yml` reaches the rehearsals of its steps.
"""

import re
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass
from enum import Enum, auto
from functools import cached_property
from pathlib import Path

import yaml

from lab.core.digest import short_hash
from lab.core.settings import ANSIBLE, PROJECT
from lab.core.suffixes import find_file
from lab.core.topology import Topology
from lab.plan.catalogue import read_emergency_plan
from lab.plan.procedure import Procedure
from lab.rehearsal.suites.marks import SUITES, Rehearsal
from lab.replica.docker.changes import without_comments
from lab.replica.images.content import list_ansible_roles_for_group
from lab.site.ansible_project import AnsibleProject
from lab.site.site import Site
from lab.verify.against.git import list_files
from lab.verify.against.used_files import YAML_SUFFIXES, UsedPaths, find_used_paths, parse_yaml
from lab.verify.change.planned import SITE
from lab.verify.selection.impact_table import find_rehearsals, read_impact_table
from lab.verify.selection.own_servers import is_written_by_site

CHANGES = "changes"
# Documents, stored runs, and the files of Git and the pipeline.
WITHOUT_EFFECT = re.compile(
    r"(?!application/)(Jenkinsfile|(docs|runs|\.github|\.ci)/.*|"
    r".*\.(md|rst|pdf|docx)|(.*/)?((README|LICENSE)(\.txt)?|\.git[^/]*))"
)
SITE_OTHER = re.compile(rf"({CHANGES}|drills|runbooks)/.*|letterhead\.ya?ml", re.IGNORECASE)
SITE_GENERAL = re.compile(
    r"(application|checks|operations|production|schema|workload)/.*|site\.ya?ml|[^/]*\.(ora|py)", re.IGNORECASE
)
LAB_GENERAL = re.compile(r"lab/.*|pyproject\.toml|[^/]*\.lock")
COMMENTED = (".j2", ".ini", ".cfg", ".conf")


class Reach(Enum):
    """How a file takes part in a comparison."""

    NOTHING = auto()
    UNKNOWN = auto()  # a playbook may read it, which only a difference on the replica shows
    EVERY_RUN = auto()
    SOME = auto()  # only its servers or its rehearsals can try it
    IGNORED_ROLE = auto()  # a site's copy of one of the lab's roles


@dataclass(frozen=True)
class Edit:
    """One file that differs from the base.

    Attributes:
        path: Relative to the site's folder, or to the lab's checkout.
        old: Its content in the base, and `new` that in the commit. Empty if it is missing.
        servers: The servers that it may configure.
        rehearsals: The rehearsals that it decides, the likeliest first.
    """

    path: Path
    old: bytes
    new: bytes
    reach: Reach
    servers: frozenset[str] = frozenset()
    rehearsals: Sequence[Rehearsal] = ()

    @property
    def name(self) -> str:
        """The name by which a site accepts that it was not tried. It accepts no later edit."""
        return f"{self.path} @{short_hash(self.old, self.new)[:8]}"

    @cached_property
    def changed_words(self) -> set[str]:
        """The words that are in a line which only one version has."""
        return _list_changed_words(self.old, self.new)


def _list_changed_words(old: bytes, new: bytes) -> set[str]:
    lines = b" ".join(set(old.splitlines()) ^ set(new.splitlines()))
    return set(re.findall(r"\w(?:[\w.-]*\w)?", lines.decode(errors="replace")))


@dataclass
class EditReader:
    """Sorts the differing files of a site, or of the lab's checkout if `site` is None.

    Attributes:
        base: The same folder in the base commit.
        offered: The rehearsals of the new version.
    """

    site: Site | None
    base: Path
    offered: Sequence[Rehearsal]
    topology: Topology

    def read(self, paths: Iterable[Path]) -> list[Edit]:
        """Return what each of these files reaches. Raise LabError if the site's playbook cannot be read."""
        return [self._read_edit(path) for path in paths]

    @property
    def _root(self) -> Path:
        return self.site.folder if self.site else PROJECT

    def _read_edit(self, path: Path) -> Edit:
        versions = (self.base / path, self._root / path)
        old, new = (file.read_bytes() if file.is_file() else b"" for file in versions)
        is_other = WITHOUT_EFFECT.fullmatch(str(path)) or (self.site and SITE_OTHER.fullmatch(str(path)))
        if is_other or (path.parts[0] != "application" and _differ_only_in_comments(*versions)):
            return Edit(path, old, new, Reach.NOTHING)
        rehearsals = self._find_decided_rehearsals(path, _list_changed_words(old, new))
        servers = self._find_site_servers(self.site, path) if self.site else self._find_lab_servers(path)
        if rehearsals is not None or servers is not None:
            return Edit(path, old, new, Reach.SOME, frozenset(servers or ()), rehearsals or ())
        reach = self._judge_other_file(path)
        return Edit(path, old, new, reach, frozenset(() if reach is Reach.NOTHING else self.topology.hosts))

    def _judge_other_file(self, path: Path) -> Reach:
        if not self.site:
            return Reach.EVERY_RUN if LAB_GENERAL.fullmatch(str(path)) else Reach.NOTHING
        if SITE_GENERAL.fullmatch(str(path)):
            return Reach.EVERY_RUN
        if any(folder.parent.name == "roles" and (ANSIBLE / "roles" / folder.name).is_dir() for folder in path.parents):
            return Reach.IGNORED_ROLE
        is_named = self._list_used_paths(find_file(self.site.folder / "site.yml")).names(path)
        return Reach.EVERY_RUN if is_named or path.parts[0] == "plan" else Reach.UNKNOWN

    # ---- rehearsals

    def _find_decided_rehearsals(self, path: Path, words: set[str]) -> list[Rehearsal] | None:
        """Return None if the file belongs to no procedure and no rehearsal."""
        file = self._root / path
        if own := [item for item in self.offered if item.file.resolve() == file.resolve()]:
            return own
        if self.site and path.parts[0] == "emergency":
            return find_rehearsals(read_impact_table().fallbacks[:1], self.offered)
        if (
            path.parts[0] in ("rehearsals", "faults") if self.site else SUITES in file.parents
        ) and path.suffix != ".json":
            if path.name.startswith("test_"):  # it is gone, or none of its rehearsals fits this site
                return []
            return [item for item in self.offered if (is_written_by_site(item) if self.site else item.daily)]
        procedures = [item for item in self._procedures if self._uses(item, path, words)]
        if not procedures:
            return None
        return [rehearsal for procedure in procedures for rehearsal in self._list_rehearsals_of(procedure)]

    @cached_property
    def _procedures(self) -> list[Procedure]:
        return list(read_emergency_plan().procedures.values())

    def _uses(self, procedure: Procedure, path: Path, words: set[str]) -> bool:
        if (folder := read_emergency_plan().traits(procedure.id).uses_folder) and path.is_relative_to(folder):
            return True
        is_of_plan = path.is_relative_to("plan" if self.site else "lab/plan") and path.suffix.lower() in YAML_SUFFIXES
        if is_of_plan and {path.stem, *words} & {procedure.id, *(clause.id for clause in procedure.clauses)}:
            return True
        return self._list_used_paths(procedure.playbook).names(path)

    def _list_rehearsals_of(self, procedure: Procedure) -> list[Rehearsal]:
        """List the rehearsals that perform a step of the procedure. Its own come first, and the default suite's."""
        steps = {step.id for step in procedure.steps}
        found = [item for item in self.offered if steps.intersection(item.clauses)]
        found = found or [item for item in self.offered if item.procedure == procedure.id]
        return sorted(found, key=lambda item: (item.procedure != procedure.id, not item.daily))

    # ---- servers

    def _find_lab_servers(self, path: Path) -> set[str] | None:
        if path.parts[0] != ANSIBLE.name or path.parts[1] == "procedures":
            return None
        hosts = self.topology.hosts.values()
        if path.parts[1] != "roles":
            return {host.name for host in hosts}
        groups = {host.groups[0] for host in hosts}
        groups = {group for group in groups if path.parts[2] in list_ansible_roles_for_group(SITE, group)}
        return {host.name for host in hosts if host.groups[0] in groups or path.parts[2] == "his_schema"}

    def _find_site_servers(self, site: Site, path: Path) -> set[str] | None:
        if path.stem == "requirements":  # both versions have the roles and collections that are installed now
            return set() if path.suffix in YAML_SUFFIXES and path.parts[0] != "application" else None
        for role in (folder for folder in (site.folder / path).parents if folder.parent.name == "roles"):
            servers = {name for file, names in self._task_files.items() if role in file.parents for name in names}
            if servers and servers <= self.topology.hosts.keys():
                return servers
        is_used = site.playbook and self._list_used_paths(site.playbook.path).names(path)
        return set(self.topology.hosts) if is_used or path.parts[0] in ("inventory", "ansible.cfg") else None

    @cached_property
    def _task_files(self) -> dict[Path, set[str]]:
        return self.site.playbook.review(self.site.topology).files if self.site and self.site.playbook else {}

    # ---- names in playbooks

    @cached_property
    def _used_paths(self) -> dict[Path, UsedPaths]:
        return {}

    @cached_property
    def _files(self) -> list[Path]:
        return [path for path in list_files(self._root) if path.suffix.lower() in YAML_SUFFIXES]

    def _list_used_paths(self, file: Path) -> UsedPaths:
        if not file.is_relative_to(self._root):  # one of the lab's playbooks, which uses no file of a site
            return UsedPaths()
        if file not in self._used_paths:
            roles = list(self._list_role_folders())
            self._used_paths[file] = find_used_paths(self._root, file.relative_to(self._root), self._files, None, roles)
        return self._used_paths[file]

    def _list_role_folders(self) -> Iterator[Path]:
        root = self._root
        for folder in AnsibleProject(root, root, root).list_search_folders() if self.site else [ANSIBLE / "roles"]:
            if folder.is_relative_to(root):
                yield folder.relative_to(root)


def _differ_only_in_comments(old: Path, new: Path) -> bool:
    if not (old.is_file() and new.is_file() and old.stat().st_mode & 0o100 == new.stat().st_mode & 0o100):
        return False
    if new.suffix in COMMENTED:
        texts = (re.sub(rb"{#.*?#}", b"", file.read_bytes(), flags=re.DOTALL) for file in (old, new))
        return len(set(map(without_comments, texts))) == 1
    before, after = parse_yaml(old), parse_yaml(new)
    return bool(before and after and yaml.serialize(before) == yaml.serialize(after))

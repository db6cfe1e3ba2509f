"""Finding the files of a site that the lab does not read."""

import re
from collections.abc import Iterator, Sequence
from contextlib import suppress
from pathlib import Path

from lab.core.errors import BadInput, LabError
from lab.core.suffixes import list_by_suffix
from lab.core.tnsnames import TNSNAMES
from lab.plan.catalogue import read_emergency_plan
from lab.site.ansible_project import AnsibleProject
from lab.site.connection import read_site_tnsnames
from lab.site.loader import NOT_INPUT
from lab.site.scaffold import EXAMPLE
from lab.site.site import Site
from lab.workload.locust_users import list_locust_files

# What the lab or the pipelines read or write, besides the files that `Site` lists. A folder counts with its contents.
USED = re.compile(
    r"(site|letterhead)\.(?i:yml)|Jenkinsfile|key\.env|application|changes|production|forms|runs|parts|part-\d+"
    r"|(operations|emergency)/[^/]+\.(?i:sql)|faults/[^_/][^/]*\.py|rehearsals/(.+/)?(test_[^/]*|[^/]*_test|conftest)\.py"
    r"|(drills|plan/clauses|plan/procedures)/[^/]+\.(?i:yml)|plan/(departures|roles|struck|traits)\.(?i:yml)"
    r"|standby/counters\.(?i:sql)|plan/playbooks/(roles|tasks|handlers|templates|files|vars|group_vars|host_vars)"
)
FOLDERS = (
    "schema",
    "operations",
    "checks",
    "emergency",
    "standby",
    "faults",
    "rehearsals",
    "drills",
    "plan",
    "workload",
)


def list_unused_files(site: Site, problems: Sequence[str] = ()) -> list[str]:
    """List what the lab does not read, by relative name. An unknown folder is named once. Raises BadInput.

    `problems` are the site's errors. A file with an error was read, although `site` lacks it.
    """
    used = {*site.schema, *site.questions, *site.tests, *(list_locust_files(site.folder) if site.workload else ())}
    used |= _list_used_oracle_files(site, may_connect=bool(site.connection or problems))
    used |= _list_used_ansible_files(site)
    procedures = read_emergency_plan(site_plan=site.folder / "plan").procedures
    used |= {procedure.playbook for procedure in procedures.values()}

    def search(folder: Path) -> Iterator[str]:
        for path in sorted(folder.iterdir()):
            name = path.relative_to(site.folder)
            if path in used or USED.fullmatch(str(name)) or NOT_INPUT.fullmatch(path.name):
                continue
            if any(problem.startswith(f"{name}:") for problem in problems):
                continue
            if path.is_dir() and name.parts[0] in FOLDERS and (folder == site.folder or not path.is_symlink()):
                yield from search(path)
            else:
                yield f"{name}/" if path.is_dir() else str(name)

    return list(search(site.folder))


def _list_used_ansible_files(site: Site) -> set[Path]:
    """Return what Ansible reads at the top of the site. Beside a playbook, it looks into its usual folders."""
    names = ["inventory", "roles", "collections", "ansible.cfg"]
    paths = []
    with suppress(LabError):  # it is among the site's errors
        paths += AnsibleProject(site.folder, site.folder, site.folder).list_search_folders()
        paths += site.playbook.review(site.topology).files if site.playbook else ()
    if site.playbook:
        paths += [site.playbook.path, *(package for package in site.playbook.packages if isinstance(package, Path))]
    if site.playbook and site.playbook.path.parent == site.folder:
        names += ["files", "group_vars", "handlers", "host_vars", "library", "tasks", "templates", "vars"]
        paths += site.folder.glob("*.y*ml")
    names += [path.relative_to(site.folder).parts[0] for path in paths if site.folder in path.parents]
    return {site.folder / name for name in names}


def _list_used_oracle_files(site: Site, *, may_connect: bool) -> set[Path]:
    """Return tnsnames.ora and its IFILEs, which only `connect` reads. The example's file is meant to wait for that."""
    if not may_connect:
        path = site.folder / TNSNAMES
        return {path} if path.is_file() and path.read_bytes() == (EXAMPLE / TNSNAMES).read_bytes() else set()
    try:
        return read_site_tnsnames(site.folder).files
    except BadInput:  # it is among the site's errors, and its IFILEs are unknown
        return set(list_by_suffix(site.folder, ".ora"))

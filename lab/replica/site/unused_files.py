"""Finding the files of a site that the lab does not read."""

from __future__ import annotations

import re
from collections.abc import Iterator
from pathlib import Path

from lab.plan.catalogue import read_emergency_plan
from lab.replica.site.site import Site
from lab.replica.workload.locust_users import list_locust_files

# Names of files and folders that are not meant as input: hidden ones, documents and caches.
NOT_INPUT = re.compile(r"\..*|.*\.(md|rst|pdf|docx)|(README|LICENSE)(\.txt)?|__pycache__", re.IGNORECASE)
# What the lab or the pipelines read or write, besides the files that `Site` lists. A folder counts with its contents.
USED = re.compile(
    r"(site|letterhead)\.yml|[^/]+\.ora|Jenkinsfile|key\.env|application|changes|production|forms|runs|parts|part-\d+"
    r"|(operations|emergency)/[^/]+\.(?i:sql)|faults/[^_/][^/]*\.py|rehearsals/(.+/)?(test_[^/]*|[^/]*_test|conftest)\.py"
    r"|(drills|plan/clauses|plan/procedures)/[^/]+\.yml|plan/(departures|roles|struck|traits)\.yml"
    r"|plan/playbooks/(roles|tasks|handlers|templates|files|vars|group_vars|host_vars)"
)
FOLDERS = ("schema", "operations", "checks", "emergency", "faults", "rehearsals", "drills", "plan", "workload")


def list_unused_files(site: Site) -> list[str]:
    """List what the lab does not read, by relative name. An unknown folder is named once. Raises BadInput."""
    used = {*site.schema, *site.questions, *site.tests, *(list_locust_files(site.folder) if site.workload else ())}
    procedures = read_emergency_plan(site_plan=site.folder / "plan").procedures
    used |= {procedure.playbook for procedure in procedures.values()}

    def search(folder: Path) -> Iterator[str]:
        for path in sorted(folder.iterdir()):
            name = path.relative_to(site.folder)
            if path in used or USED.fullmatch(str(name)) or NOT_INPUT.fullmatch(path.name):
                continue
            if path.is_dir() and name.parts[0] in FOLDERS and (folder == site.folder or not path.is_symlink()):
                yield from search(path)
            else:
                yield f"{name}/" if path.is_dir() else str(name)

    return list(search(site.folder))

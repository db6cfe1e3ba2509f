"""Two versions of a site's folder: that of a Git commit, and the current one."""

import os
from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from pathlib import Path
from typing import Any

from lab.core.settings import LabSettings, state_root_folder
from lab.core.text import _
from lab.replica.docker.lock import lab_lock
from lab.replica.images.application_files import copy_application_entry, list_application_entries
from lab.results.checkers.data.merge import MARKS, MERGE_SCRIPT
from lab.site.counters import COUNTERS_SCRIPT
from lab.site.loader import read_site
from lab.site.site import Site
from lab.verify.against.edits import CHANGES, WITHOUT_EFFECT
from lab.verify.against.git import list_differing_files, run_git, temporary_checkout
from lab.verify.change.planned import PlannedProductionChange
from lab.verify.findings import Finding

# These may hold files that Git ignores, such as a dump or a role from Galaxy.
BUILT_FROM = ("schema", "application", "production", "inventory", "roles", "collections")


@contextmanager
def temporary_site_at_commit(settings: LabSettings, commit: str) -> Iterator[Path]:
    """Yield a folder with the site as it was in a commit, and with the files that Git ignores. Raises LabError."""
    site = Path(settings.site)
    with (
        lab_lock(settings.settings_for_second_lab("verify")),
        temporary_checkout(site, commit, state_root_folder() / f"{settings.name}-commit") as base,
    ):
        ignored = run_git(site, "ls-files", "-z", "--others", "--ignored", "--exclude-standard", "--", *BUILT_FROM)
        entries = list_application_entries(site / "application")
        empty_folders = [str(path.relative_to(site)) for path in entries if path.is_dir() and not path.is_symlink()]
        list_application_entries(base / "application")  # so that nothing is copied through a link of that commit
        for name in filter(None, [*ignored.split("\0"), *empty_folders]):
            if os.path.lexists(base / name):
                continue
            if name.startswith("application/"):
                copy_application_entry(site / name, base / name)
            else:
                (base / name).parent.mkdir(parents=True, exist_ok=True)
                (base / name).symlink_to(site / name)
        yield base


@contextmanager
def temporarily_select_site(site: Path | None) -> Iterator[None]:
    """Select this site inside the block, as `lab --site` does, so that its own production inventory is read."""
    previous = os.environ.get("LAB_SITE")
    os.environ["LAB_SITE"] = str(site or "")
    try:
        yield
    finally:
        del os.environ["LAB_SITE"]
        os.environ.update({"LAB_SITE": previous} if previous else {})


def describe_site_difference(commit: str, before: LabSettings, after: LabSettings) -> PlannedProductionChange:
    """Return the difference between two versions of a site as a change, which selects the rehearsals."""
    site, variables = Path(after.site), _find_differing_values(before.variables, after.variables)
    variables.pop("spares", None)  # they have the variables of the application servers
    variables.pop("emergency", None)  # they only repeat the site's operations and application
    has_new_release = variables.get("appservers", {}).get("app_server_own", {}).get("version")
    files = list_differing_files(site, commit)
    if any(file.parts[0] != "application" for file in files):
        variables = {"dbservers": {}, **variables}
    parts = {file.parts[0] for file in files if not WITHOUT_EFFECT.fullmatch(str(file))} - {CHANGES}
    names = ", ".join(dict.fromkeys(file.parts[0] for file in files))
    title = _("this checkout instead of {}").format(commit) + (f" ({names})" if names else "")
    return PlannedProductionChange(
        title,
        variables,
        programs=site / "application" if has_new_release else None,
        is_site_version=True,
        site_parts=tuple(sorted(parts)),
        accepted=tuple(read_site(site).accept_untried),
    )


def find_weaker_checks(old: Site, new: Site) -> Iterator[Finding]:
    """Yield a finding for each script that is gone, and for a new exception of the merge."""
    for name, was, now in ((MERGE_SCRIPT, old.merge, new.merge), (COUNTERS_SCRIPT, old.counters, new.counters)):
        if was and not now:
            yield Finding.needs_acceptance(_("{} is gone, so its step is not rehearsed").format(name), f"no {name}")
    earlier = old.merge_header.list_exceptions()
    if added := "; ".join(line for line in new.merge_header.list_exceptions() if line not in earlier):
        message = MARKS["declared"].format(added)
        yield Finding.caveat(message, message)


def _find_differing_values(old: Mapping[str, Any], new: Mapping[str, Any]) -> dict[str, Any]:
    """Return the new value of each key that differs, also in nested mappings. A removed key has the value None."""
    return {
        key: _find_differing_values(old.get(key, {}), new.get(key, {})) if isinstance(value, Mapping) else new.get(key)
        for key, value in {**old, **new}.items()
        if old.get(key) != new.get(key)
    }

"""What a pipeline must verify for a pull request in a site's repository."""

from dataclasses import dataclass
from pathlib import Path

from lab.verify.against.edits import CHANGES, WITHOUT_EFFECT
from lab.verify.against.git import list_differing_files, resolve_commit, run_git
from lab.verify.against.used_files import UsedPaths, find_used_paths, is_change_file
from lab.verify.change.sql import ScriptFolder


@dataclass(frozen=True)
class PullRequestSelection:
    """What to verify for a pull request. The paths are relative to the site's folder.

    Attributes:
        base: The commit from which the pull request's branch started.
        site_files: The differing files for which the site must be compared with its base.
        changes: The changes that differ, or that use a file which differs.
        skipped: The differing files in changes/ that are no change, and that no change uses.
    """

    base: str
    site_files: list[Path]
    changes: list[Path]
    skipped: list[Path]


def select_for_pull_request(site: Path, target_branch: str) -> PullRequestSelection:
    """Decide what to verify, from the site's files that have changed since its branch began. Raises BadInput."""
    base = run_git(site, "merge-base", resolve_commit(site, target_branch), "HEAD")
    differing = list_differing_files(site, base)
    files = sorted(path.relative_to(site) for path in (site / CHANGES).rglob("*") if path.is_file())
    scripts = ScriptFolder(site / CHANGES)
    used = {file: find_used_paths(site, file, files, scripts) for file in files if is_change_file(site / file)}
    touched = (change for change, paths in used.items() if any(map(paths.names, differing)))
    changes = [change for change in touched if not _belongs_elsewhere(change, used)]
    relevant = [file for file in differing if not WITHOUT_EFFECT.fullmatch(str(file))]
    unused = {file for file in {*relevant} & {*files} if not any(used[change].names(file) for change in changes)}
    skipped = [file for file in relevant if file in unused]
    return PullRequestSelection(base, [file for file in relevant if file.parts[0] != CHANGES], changes, skipped)


def _belongs_elsewhere(file: Path, used: dict[Path, UsedPaths]) -> bool:
    """Return whether a file only looks like a change: it lies in another change's release, role or variables."""
    return any(not other.is_relative_to(file.parent) and paths.names(file) for other, paths in used.items())

"""What `lab verify` asks Git: the files that differ from a commit, and a copy of that commit."""

import os
import shutil
import subprocess
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from lab.core.errors import BadInput
from lab.core.text import _
from lab.replica.docker import programs

JOB_FILES = (".failover-lab", "/runs", "verdict.md", "__pycache__")  # what a pipeline writes into the site's folder


def run_git(folder: Path, *arguments: str) -> str:
    """Run Git in a folder, and return its output. Raises BadInput."""
    programs.require_installed("git")
    result = subprocess.run(["git", "-C", str(folder), *arguments], capture_output=True)
    if result.returncode:
        where = os.fsdecode(result.stderr).strip().partition("\n")[0] or str(folder)
        todo = _("Use a Git repository with its whole history")
        raise BadInput(_("`git {}` failed").format(arguments[0]), where=where, todo=todo)
    return os.fsdecode(result.stdout).removesuffix("\n")


def resolve_commit(folder: Path, commit: str) -> str:
    """Return the hash of a commit, branch or tag in the repository that holds `folder`. Raises BadInput."""
    try:
        return run_git(folder, "rev-parse", "--verify", "--end-of-options", f"{commit}^{{commit}}")
    except BadInput:
        what, todo = _("There is no commit {!r}"), _("Fetch it, or name another")
        raise BadInput(what.format(commit), where=str(folder), todo=todo) from None


def list_differing_files(folder: Path, commit: str) -> list[Path]:
    """List the files in `folder` that differ from a commit, by relative name. A renamed file has both its names."""
    names = run_git(folder, "diff", "-z", "--name-only", "--no-renames", "--relative", commit, "--")
    names += run_git(folder, "ls-files", "-z", "--others", "--exclude-standard", *(f"-x{name}" for name in JOB_FILES))
    return sorted(Path(name) for name in names.split("\0") if name)


def list_files(folder: Path) -> list[Path]:
    """List the files in `folder` that Git does not ignore, by relative name."""
    names = run_git(folder, "ls-files", "-z", "--cached", "--others", "--exclude-standard")
    return [Path(name) for name in names.split("\0") if name and (folder / name).is_file()]


@contextmanager
def temporary_checkout(folder: Path, commit: str, destination: Path) -> Iterator[Path]:
    """Check a commit out in `destination`, and yield its version of `folder`. Raises BadInput."""
    commit, root = resolve_commit(folder, commit), run_git(folder, "rev-parse", "--show-toplevel")
    destination = destination.resolve()
    shutil.rmtree(destination, ignore_errors=True)
    try:
        run_git(folder, "clone", "-q", "--shared", "--no-checkout", root, str(destination))
        run_git(destination, "checkout", "-q", "--detach", commit)
        yield destination / folder.resolve().relative_to(root)
    finally:
        shutil.rmtree(destination, ignore_errors=True)

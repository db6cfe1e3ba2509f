"""The environment of a run: package versions, the machine, and the state of this checkout."""

from __future__ import annotations

import os
import platform
import subprocess
from importlib.metadata import PackageNotFoundError, version

from lab.core.settings import DISTRIBUTION, IS_INSTALLED, PROJECT
from lab.core.text import _

PACKAGES = ("lab", "ansible-core", "oracledb", "docker")


def package_versions() -> dict[str, str]:
    """Return the versions of Python and the main packages, by name."""
    numbers = {"python": platform.python_version()}
    for name in PACKAGES:
        try:
            numbers[name] = version(DISTRIBUTION if name == "lab" else name)
        except PackageNotFoundError:
            numbers[name] = "not installed"
    return numbers


def describe_machine() -> str:
    """Describe this machine, such as `2 processors, 24 GiB`."""
    memory = os.sysconf("SC_PAGE_SIZE") * os.sysconf("SC_PHYS_PAGES") / 2**30
    return _("{} processors, {:.0f} GiB").format(os.cpu_count(), memory)


def read_git_state() -> dict[str, str | bool]:
    """Return the current commit and whether there are uncommitted changes; empty outside a checkout."""
    if IS_INSTALLED:  # the Python environment may lie in another project's repository
        return {}
    try:
        commit = _run_git("rev-parse", "HEAD")
        return {"commit": commit, "changed": bool(_run_git("status", "--porcelain"))}
    except (OSError, subprocess.SubprocessError):
        return {}


def _run_git(*args: str) -> str:
    process = subprocess.run(["git", "-C", str(PROJECT), *args], capture_output=True, text=True, timeout=20, check=True)
    return process.stdout.strip()

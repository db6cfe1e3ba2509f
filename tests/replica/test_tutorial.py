"""The tutorial works as written, in a fresh copy of the checkout and on a replica of its own."""

import os
import shutil
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path

import pytest

from lab.core.settings import PROJECT
from tests.conftest import NAME
from tests.docs.tutorial import PAGES, read_steps, run_steps

pytestmark = [pytest.mark.machine, pytest.mark.thorough, pytest.mark.timeout(3600)]
# What a new user's shell does not have. Mirrors and proxies are kept.
UNSET_PREFIXES = ("PYTHON", "PYTEST", "MAKE", "VIRTUAL_ENV", "ANSIBLE", "LAB_RUNS", "LAB_STATE", "LAB_SITE")
UNSET_NAMES = ("LAB_ENGINE", "LAB_SIZE", "LAB_SUBNET", "LAB_WORK_OF")


@pytest.fixture(scope="module")
def checkout(tmp_path_factory: pytest.TempPathFactory) -> Path:
    """Copy the project without what git ignores. The languages share the copy, so its images are built once."""
    copy = tmp_path_factory.mktemp("tutorial")
    names = subprocess.check_output(["git", "ls-files", "-coz", "--exclude-standard"], cwd=PROJECT, text=True)
    for name in names.split("\0"):
        if name not in ("", ".venv") and (PROJECT / name).exists():
            (copy / name).parent.mkdir(parents=True, exist_ok=True)
            shutil.copy(PROJECT / name, copy / name, follow_symlinks=False)
    return copy


@pytest.fixture
def environment(checkout: Path) -> Iterator[dict[str, str]]:
    """Provide the shell's variables. Remove the tutorial's replica before and after the test."""
    name = f"{NAME[:16]}-tut"
    down = [sys.executable, "-m", "lab.cli", "down", "--lab", name]
    with_state = os.environ | {"LAB_STATE": str(checkout / ".lab")}
    subprocess.run(down, cwd=checkout, env=with_state)  # only the checkout that made a replica removes it
    shutil.rmtree(checkout / "runs", ignore_errors=True)
    inherited = {key: value for key, value in os.environ.items() if not key.startswith(UNSET_PREFIXES + UNSET_NAMES)}
    yield inherited | {"LAB_NAME": name}
    subprocess.run(down, cwd=checkout, env=with_state, check=True)


@pytest.mark.parametrize("language", PAGES)
@pytest.mark.catalogue
def test_every_command_does_what_the_page_shows(
    checkout: Path, environment: dict[str, str], tmp_path: Path, language: str
) -> None:
    run_steps(read_steps((checkout / PAGES[language]).read_text()), checkout, tmp_path, environment)

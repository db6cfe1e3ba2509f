"""No target of the Makefile needs another command before it, even on a machine without Docker."""

import os
import re
import sys
from pathlib import Path
from subprocess import check_output, run

import pytest

from lab.core.settings import PROJECT

WITH_CONTAINERS = [
    *("test-images", "test-containers", "test-replica", "test-standin", "test-setups"),
    *("all-local", "all-replica"),
]


@pytest.mark.parametrize("target", WITH_CONTAINERS)
def test_docker_is_installed_before_the_tests_that_use_it(target):
    commands = check_output(["make", "--dry-run", "--no-print-directory", target], cwd=PROJECT, text=True)
    first, *later = [line for line in commands.splitlines() if "tests" in line]
    assert "find_why_docker_is_unusable" in first
    assert later


def test_an_unusable_docker_stops_make_with_one_line():
    command = ["make", "--no-print-directory", "--old-file=privileges", "--old-file=.venv/.develops", "docker"]
    done = run(
        [*command, f"BIN={Path(sys.executable).parent}"],
        cwd=PROJECT,
        env={"PATH": os.environ["PATH"], "DOCKER_CONTEXT": "missing"},
        capture_output=True,
        text=True,
        check=False,
    )
    assert done.returncode == 2
    reason, _ = done.stderr.splitlines()  # the second line is make's own
    assert "Docker" in reason or "root" in reason  # without root, that is the first cause


def test_help_shows_three_test_targets_and_the_guide_the_others():
    shown = check_output(["make", "--no-print-directory", "help"], cwd=PROJECT, text=True)
    assert re.findall(r"^(?:test|check|all)\S*", shown, re.MULTILINE) == ["test", "check", "test-all"]
    guide = (PROJECT / ".github/CONTRIBUTING.md").read_text()
    targets = re.findall(r"^((?:test|all)-[a-z-]+):", (PROJECT / "Makefile").read_text(), re.MULTILINE)
    assert [name for name in targets if f"{name}`" not in guide] == []

"""How setup.sh chooses a Python. The Pythons here only say whether they are new enough, and record their use."""

import shutil
import subprocess

import pytest

from lab.core.settings import PROJECT

PYTHON = """#!/bin/sh
case $2 in *print*) echo python3.{minor}; exit;; esac
[ "$1" != -c ] || exit {too_old:d}
echo "${{0##*/}}" >>"${{0%/*}}/used"; exit 1
"""


def run_setup(folder, versions, argument, **variables):
    for name in ("dirname", "grep", "sort", "id"):
        (folder / name).symlink_to(shutil.which(name))
    for name, minor in versions.items():
        (folder / name).write_text(PYTHON.format(minor=minor, too_old=minor < 14))
        (folder / name).chmod(0o755)
    command = [shutil.which("bash"), PROJECT / "setup.sh", argument]
    return subprocess.run(command, env={"PATH": str(folder), **variables}, capture_output=True, text=True)


@pytest.mark.parametrize(
    ("versions", "variables", "chosen"),
    [
        ({"python3": 15, "python3.14": 14}, {}, "python3.14"),
        ({"python3": 14, "python3.15": 15}, {}, "python3"),
        ({"python3": 11, "python3.9": 9, "python3.15-config": 15, "python3.16": 16}, {}, "python3.16"),
        ({"python3.14": 14, "own": 14}, {"PYTHON": "own"}, "own"),
    ],
)
def test_the_first_python_that_fits_makes_the_environment(tmp_path, versions, variables, chosen):
    run_setup(tmp_path, versions, tmp_path / "venv", **variables)
    assert (tmp_path / "used").read_text().split() == [chosen]


@pytest.mark.parametrize(
    ("versions", "variables"), [({}, {}), ({"python3": 13}, {}), ({"python3.14": 14, "old": 11}, {"PYTHON": "old"})]
)
def test_without_one_a_line_says_how_to_get_it(tmp_path, versions, variables):
    result = run_setup(tmp_path, versions, tmp_path / "venv", **variables)
    assert (result.returncode, result.stderr.count("\n"), (tmp_path / "used").exists()) == (2, 1, False)
    assert "sudo make python" in result.stderr


def test_a_python_that_is_there_is_not_installed_again(tmp_path):
    result = run_setup(tmp_path, {"python3.14": 14}, "--python")
    assert (result.returncode, result.stdout + result.stderr) == (0, "")


def test_without_apt_dnf_and_docker_ce_are_named(tmp_path):
    message = run_setup(tmp_path, {"python3": 9}, tmp_path / "venv").stderr
    assert "dnf install python3.14" in message
    assert "Docker CE" in message


@pytest.mark.parametrize(("has_apt", "advice"), [(True, "install python3.15-venv"), (False, "dnf install python3.15")])
def test_the_chosen_pythons_own_package_is_named(tmp_path, has_apt, advice):
    if has_apt:
        (tmp_path / "apt-get").symlink_to(shutil.which("false"))
    result = run_setup(tmp_path, {"python3": 10, "python3.15": 15}, tmp_path / "venv")
    assert result.returncode == 2
    assert advice in result.stderr

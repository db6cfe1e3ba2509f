"""How setup.sh chooses a Python. The Pythons here only say whether they are new enough, and record their use."""

import shutil
import subprocess

import pytest

from lab.core.settings import PROJECT

PYTHON = '#!/bin/sh\n[ "$1" != -c ] || exit {too_old:d}\necho "${{0##*/}}" >>"${{0%/*}}/used"; exit 1\n'


def run_setup(folder, versions, argument, **variables):
    for name in ("dirname", "grep", "sort", "id"):
        (folder / name).symlink_to(shutil.which(name))
    for name, minor in versions.items():
        (folder / name).write_text(PYTHON.format(too_old=minor < 14))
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

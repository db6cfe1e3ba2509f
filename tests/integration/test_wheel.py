"""The wheel, installed without extras into a new environment, works in a folder outside the checkout."""

import os
import re
import shutil
import subprocess
import sys
from pathlib import Path

import pytest

from lab.core.settings import PROJECT
from lab.replica.images.content import hash_directory
from lab.replica.images.installer import make_pip_environment

PRIVATE_FILES = ("ansible/inventory/production/hosts.yml", "ansible/inventory/ours/hosts.yml", "changes/db.password")
EVERY_HELP = """
from lab.cli import COMMANDS, cli, main
for name in COMMANDS:
    for words in ([name], *([name, sub] for sub in getattr(cli.get_command(None, name), "commands", ()))):
        assert main([*words, "--help"]) == 0, words
"""


@pytest.fixture(scope="module")
def environment(tmp_path_factory) -> Path:
    """Build the wheel from a copy of the checkout that also has private files, and install it."""
    source, environment = tmp_path_factory.mktemp("source"), tmp_path_factory.mktemp("environment")
    for name in ("lab", "ansible", "changes", "docs", "tests"):
        shutil.copytree(PROJECT / name, source / name, ignore=shutil.ignore_patterns("__pycache__", "production"))
    for name in ("pyproject.toml", "README.md", "ansible.cfg", "requirements.lock", ".gitignore"):
        shutil.copy(PROJECT / name, source)
    for name in PRIVATE_FILES:
        (source / name).parent.mkdir(exist_ok=True)
        (source / name).write_text("private")
    variables = make_pip_environment()

    def uv(*arguments) -> None:
        subprocess.run([sys.executable, "-m", "uv", "-q", *arguments], cwd=source, env=variables, check=True)

    uv("build", "--python", sys.executable, "--no-build-isolation", "--wheel")
    uv("venv", "--python", sys.executable, environment)
    uv("pip", "install", "--python", environment, "-c", "requirements.lock", *source.glob("dist/*.whl"))
    shutil.move(source / "dist", environment)
    shutil.rmtree(source)
    return environment


@pytest.fixture
def package(environment) -> Path:
    return next(environment.glob("lib/*/site-packages/lab"))


@pytest.fixture
def run(environment, tmp_path):
    def run(program, *arguments, status=0) -> str:
        variables = {"PATH": os.defpath, "LC_ALL": "C.UTF-8"}
        command = [environment / "bin" / program, *arguments]
        process = subprocess.run(command, cwd=tmp_path, env=variables, input="\n" * 20, capture_output=True, text=True)
        assert process.returncode == status, process.stdout + process.stderr
        return process.stdout + process.stderr

    return run


def test_every_command_has_its_help(run) -> None:
    assert "lab evidence verify" in run("python", "-c", EVERY_HELP)
    assert re.search(r"\d+\.\d+", run("lab", "--version"))


def test_no_index_is_asked_for_the_stand_in(run, environment) -> None:
    assert "standin" not in run("python", "-c", "from importlib.metadata import *; print(requires('failover-lab'))")
    program = "import standin.api as api; print(api.__file__, api.mistake('SELECT FROM'))"
    assert re.match(rf"{environment}.* ORA-", run("python", "-c", program))


def test_what_goes_into_images_and_sites_is_as_in_the_checkout(package) -> None:
    for name in ("sample", "services", "replica", "training", "verify", "standin/image", "standin/src/standin"):
        assert hash_directory(package / name) == hash_directory(PROJECT / "lab" / name), name
    for name in ("ansible/roles", "ansible/procedures", "ansible/inventory/lab", "docs/schemas"):
        assert hash_directory(package / "_resources" / name) == hash_directory(PROJECT / name), name


@pytest.mark.parametrize("platform", ["x86_64-pc-windows-msvc", "x86_64-manylinux_2_17"])
def test_the_core_resolves_from_wheels_alone(environment, platform: str) -> None:
    command = [sys.executable, "-m", "uv", "-q", "pip", "compile", "-", "--only-binary=:all:"]
    wheels = "\n".join(map(str, environment.glob("dist/*.whl")))
    command += [f"--python={sys.executable}", f"--python-platform={platform}"]
    subprocess.run(command, input=wheels, text=True, cwd=environment, env=make_pip_environment(), check=True)


def test_only_the_samples_cashier_pcs_need_its_extra(run) -> None:
    program = "import lab.sample.plugins.rehearsal, lab.sample.centre as c; c.SimulatedItDepartment(None, None)"
    assert "failover-lab[sample]" in run("python", "-c", program, status=1)


def test_private_files_are_left_out(package) -> None:
    assert [name for name in PRIVATE_FILES if (package / "_resources" / name).exists()] == []


def test_a_new_site_finds_its_schemas_and_rehearsals(run, tmp_path, package) -> None:
    before = hash_directory(package)
    run("lab", "site", "new", "ours")
    assert (package / "_resources/docs/schemas/site.json").as_uri() in (tmp_path / "ours/site.yml").read_text()
    rehearsals = run("lab", "--site", "ours", "rehearse", "--list")
    assert "3.1-one-node" in rehearsals
    assert "5.1-standby" in rehearsals
    assert hash_directory(package) == before


def test_a_child_process_keeps_its_state_in_the_working_folder(run, tmp_path) -> None:
    child = "from lab.core.settings import *; print(state_root_folder(), runs_root_folder())"
    parent = f"import lab.cli, subprocess, sys; subprocess.run([sys.executable, '-c', {child!r}], cwd='/')"
    assert run("python", "-c", parent).split() == [f"{tmp_path}/.lab", f"{tmp_path}/runs"]


def test_a_runbooks_command_finds_its_playbook_roles_and_collections(run) -> None:
    runbook = run("lab", "plan", "runbook", "3.1-one-node", "--on", "replica")
    command = re.search(r"env ANSIBLE_CONFIG=[^`\n]+", runbook)[0]
    assert "playbook:" in run("/bin/sh", "-c", f"{command} --syntax-check")
    assert "redfish_command.py" in run("ansible-doc", "--json", "community.general.redfish_command")


@pytest.mark.parametrize(
    ("command", "expected"),
    [
        ("evidence init", "failover-lab[papers]"),
        ("exercise new yearly --defaults", "_resources/docs/how-to/install.md"),
        ("verify --against HEAD", "use a checkout"),
        ("plan runbook 3.1-one-node --write", "use a checkout"),
    ],
)
def test_what_is_not_installed_gets_one_line(run, tmp_path, command, expected) -> None:
    (line,) = run("lab", *command.split(), status=2).splitlines()
    assert expected in line
    assert list(tmp_path.iterdir()) == []

"""A server without a network installs the declared packages, in each of the usual ways."""

import os
import subprocess
from pathlib import Path

import pytest
import yaml

from lab.core.errors import StepFailed
from lab.core.settings import make_settings
from lab.provision import replicas
from lab.provision.hospital import SiteReplica
from lab.provision.packages import copy_repository_into_container, fetch_package_repository, read_package_lists
from lab.provision.user_playbooks import USUAL_SETTINGS
from lab.replica.images.base import ensure_base_image
from lab.replica.images.builder import temporary_booted_container
from lab.replica.playbook import run_playbook
from lab.verify.checks.tasks import MISSING_PROGRAMS
from tests.conftest import say

pytestmark = [pytest.mark.thorough, pytest.mark.timeout(1200)]
PLAYBOOK = """
- hosts: all
  become: true
  tasks:
    - {package: {name: tree}, when: ansible_os_family == 'Debian'}
    - copy: {src: agent-1.deb, dest: /tmp/}
    - apt: {deb: /tmp/agent-1.deb}
    - apt: {upgrade: dist, update_cache: true}
    - apt: {name: "agent=1:1", allow_downgrade: true}
    - shell: apt-get update && apt-get install -y --reinstall less && tree --version && jq --version
    - {shell: 'test "$(id -un)" = postgres', become_user: postgres}
    - apt: {name: [agent, jq, tree], state: absent, purge: true, autoremove: true}
"""


def build_package(folder: Path, version: int, depends: str = "jq", name: str = "agent") -> Path:
    """Build a package whose script notes each installation in the repository's folder."""
    (control := folder / str(version) / "DEBIAN").mkdir(parents=True, mode=0o755)
    fields = f"Package: {name}\nVersion: 1:{version}\nDepends: {depends}\n"
    (control / "control").write_text(fields + "Architecture: all\nMaintainer: IT\nDescription: a test\n")
    (control / "preinst").write_text(f"#!/bin/sh\nprintf {version} >>/var/cache/lab-packages/ran\n")
    (control / "preinst").chmod(0o755)
    subprocess.run(["dpkg-deb", "--build", control.parent, file := folder / f"{name}-{version}.deb"], check=True)
    return file


def test_packages_are_cached_and_their_scripts_run_only_on_the_server(tmp_path: Path) -> None:
    packages = ("tree", "less", build_package(tmp_path, 1), build_package(tmp_path, 2))
    archive, lab = fetch_package_repository(packages, say), SiteReplica(make_settings("packages"))
    lists = read_package_lists(archive)
    assert {"libjq1", "agent=1:1", "agent=1:2"} <= lists.offered - lists.installed
    assert archive.stat().st_mtime == fetch_package_repository(packages, say).stat().st_mtime
    replicas.prepare_image_store(lab)
    (playbook := tmp_path / "install.yml").write_text(PLAYBOOK)
    image = ensure_base_image(lab.client, say)
    with temporary_booted_container(lab.client, lab.settings, "server", image, networks=(("none", ""),)) as server:
        host = {"ansible_connection": "docker", "ansible_host": server.name, "lab_name": lab.settings.name}
        host["ansible_become_method"] = "su"
        (inventory := tmp_path / "hosts.yml").write_text(yaml.safe_dump({"all": {"hosts": {"server": host}}}))
        copy_repository_into_container(server, archive)
        installed = server.exec_run("dpkg-query --show").output
        run_playbook(lab.settings, playbook, inventory=inventory, environment=USUAL_SETTINGS)
        assert server.exec_run("cat /var/cache/lab-packages/ran").output == b"121"
        assert set(server.exec_run("dpkg-query --show").output.split()[::2]) == set(installed.split()[::2])


def test_only_a_higher_version_of_an_installed_package_is_newer(tmp_path: Path) -> None:
    higher = build_package(tmp_path, 1, name="less")
    lower = build_package(tmp_path, 2, name="vim-tiny")  # Debian's has the epoch 2
    lists = read_package_lists(fetch_package_repository([higher, lower], say))
    assert lists.newer == {"less", "less=1:1"}


def test_the_base_image_lacks_the_packages_that_the_first_check_calls_missing() -> None:
    assert read_package_lists(fetch_package_repository((), say)).installed.isdisjoint(MISSING_PROGRAMS.values())


def test_an_old_archive_is_replaced() -> None:
    os.utime(fetch_package_repository((), say), (0, 0))
    assert fetch_package_repository((), say).stat().st_mtime > 0


def test_a_missing_version_or_dependency_and_a_damaged_file_are_named(tmp_path: Path) -> None:
    (damaged := tmp_path / "damaged.deb").write_text("<html>")
    cases: dict[str, str | Path] = {
        "'0.1' for 'tree'": "tree=0.1",
        "libvendor": build_package(tmp_path, 1, "libvendor"),
        "damaged": damaged,
    }
    for reason, package in cases.items():
        with pytest.raises(StepFailed, match=reason):
            fetch_package_repository([package], say)

"""The base image is complete or absent, and `lab doctor` tries what this machine can do."""

import socket
import subprocess
import threading
from collections.abc import Iterator
from contextlib import suppress
from pathlib import Path

import docker
import pytest

from lab.core.errors import MachineNotReady, StepFailed
from lab.core.settings import make_settings
from lab.replica.docker import containers
from lab.replica.docker.engine import connect
from lab.replica.images import apt, base, host_probe
from standin.tests.wire.postgres import private_postgres

pytestmark = pytest.mark.machine


@pytest.fixture
def client(tmp_path: Path, monkeypatch) -> docker.DockerClient:
    monkeypatch.setenv("LAB_STATE", str(tmp_path))
    return connect()


@pytest.fixture
def registry(client: docker.DockerClient, monkeypatch) -> Iterator[None]:
    """A registry answers with a Debian that lacks a package, and mmdebstrap is not available."""

    def unavailable(*_: object) -> str:
        raise StepFailed("not available")

    with base.run_in_temp_container(client, base.ensure_base_image(client, print), "dpkg --purge less") as container:
        image = container.commit("lab-test-incomplete").id
    monkeypatch.setattr(base, "RECIPE_VERSION", "test")
    monkeypatch.setattr(base, "_pull_debian_image", lambda: image)
    monkeypatch.setattr(base, "build_minimal_debian_image", unavailable)
    yield
    for name in (f"lab-base:{base.hash_base_image_inputs()}", "lab-test-incomplete"):
        subprocess.run(["docker", "rmi", name], capture_output=True)


def test_a_failed_download_through_the_users_proxy_caches_no_image(client, registry, monkeypatch) -> None:
    def refuse() -> None:
        with suppress(OSError):
            while True:
                with proxy.accept()[0] as connection:
                    connection.recv(9999)
                    connection.sendall(b"HTTP/1.0 403 Planted\r\nContent-Length: 0\r\n\r\n")

    with socket.create_server(("127.0.0.1", 0)) as proxy:
        threading.Thread(target=refuse, daemon=True).start()
        option = f'Acquire::http::Proxy "http://127.0.0.1:{proxy.getsockname()[1]}";'
        monkeypatch.setattr(apt, "make_apt_proxy_config_lines", lambda: [option])
        monkeypatch.setattr(apt, "make_debian_sources_list", lambda: "deb http://mirror.invalid/debian bookworm main")
        with pytest.raises(MachineNotReady, match="mirror.invalid.*403 Planted"):
            base.ensure_base_image(client, print)
    assert not client.images.list(f"lab-base:{base.hash_base_image_inputs()}")


def test_an_incomplete_image_is_not_tagged_although_its_build_succeeded(client, registry, monkeypatch) -> None:
    monkeypatch.setattr(base, "INSTALL", "true")
    with pytest.raises(MachineNotReady, match="no less"):
        base.ensure_base_image(client, print)
    assert not client.images.list(f"lab-base:{base.hash_base_image_inputs()}")


@pytest.mark.thorough
def test_a_minimal_debian_from_a_registry_becomes_a_server(client, monkeypatch) -> None:
    minimal = base.build_minimal_debian_image(["apt"], print)
    monkeypatch.setattr(base, "RECIPE_VERSION", "test")
    monkeypatch.setattr(base, "_pull_debian_image", lambda: minimal)
    monkeypatch.delattr(base, "build_minimal_debian_image")
    assert list(host_probe.find_machine_problems(client, make_settings("abilities"), print)) == []
    client.images.remove(f"lab-base:{base.hash_base_image_inputs()}")


def test_the_doctor_names_the_one_ability_that_is_missing(client, monkeypatch) -> None:
    settings = make_settings("abilities")
    assert list(host_probe.find_machine_problems(client, settings, print)) == []
    monkeypatch.setitem(containers.MOUNTING, "device_cgroup_rules", [])
    (problem,) = host_probe.find_machine_problems(client, settings, print)
    assert "loop device" in problem.what
    assert not client.networks.list(filters={"label": "lab.name=abilities"})


def test_the_tests_postgresql_comes_from_the_base_image() -> None:
    with private_postgres() as postgres:
        pid = (postgres.root / "data/postmaster.pid").read_text().split()[0]
        assert Path(f"/proc/{pid}/root/etc/dpkg/dpkg.cfg.d/lab").exists()

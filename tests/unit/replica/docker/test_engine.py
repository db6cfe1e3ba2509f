"""Finding the Docker engine."""

import os
import re
import select
import shutil
import signal
import socket
import subprocess
from collections.abc import Iterator
from pathlib import Path

import docker
import pytest

from lab.core.errors import MachineNotReady
from lab.replica.docker import engine
from lab.replica.docker.execution import run_in_container


@pytest.fixture
def nowhere(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    """Simulate a machine where no Docker engine responds or can be installed or started."""
    monkeypatch.setattr(engine, "_connect_or_describe_error", lambda: (None, "no socket"))
    monkeypatch.setattr(subprocess, "run", lambda *a, **k: pytest.fail("something was run"))
    monkeypatch.setattr(subprocess, "Popen", lambda *a, **k: pytest.fail("something was started"))
    monkeypatch.delenv("DOCKER_HOST", raising=False)


def test_without_an_engine_and_without_root_one_line_says_what_to_do(nowhere, monkeypatch) -> None:
    monkeypatch.setattr(os, "geteuid", lambda: 1000)
    with pytest.raises(MachineNotReady) as caught:
        engine.connect()
    assert "no socket" in caught.value.where
    assert "sudo" in caught.value.todo
    assert "vagrant up" in caught.value.todo
    assert "\n" not in caught.value.format_one_line()


def test_root_does_not_start_an_engine_when_docker_host_names_one(nowhere, monkeypatch) -> None:
    monkeypatch.setattr(os, "geteuid", lambda: 0)
    monkeypatch.setenv("DOCKER_HOST", "tcp://10.0.0.1:2375")
    with pytest.raises(MachineNotReady):
        engine.connect()


def test_a_dead_socket_is_distinguished_from_a_forbidden_one() -> None:
    assert engine._summarise_connect_error(
        Exception("('Connection aborted.', PermissionError(13, 'Permission denied'))")
    ).startswith("permission denied")
    assert (
        engine._summarise_connect_error(Exception("('Connection aborted.', FileNotFoundError(2, 'No such file'))"))
        == "no socket"
    )


def test_root_without_apt_is_told_to_install(nowhere, monkeypatch) -> None:
    monkeypatch.setattr(os, "geteuid", lambda: 0)
    monkeypatch.setattr("lab.core.privileges.CAPABILITY_BITS", {})
    monkeypatch.setattr(shutil, "which", lambda name: None)
    with pytest.raises(MachineNotReady, match="not installed"):
        engine.connect()


@pytest.mark.parametrize("selection", ["docker context use", "DOCKER_CONTEXT", "DOCKER_HOST"])
def test_a_remote_engine_is_refused_without_contacting_it(selection: str, tmp_path: Path, monkeypatch) -> None:
    (tmp_path / "config.json").write_text("{}")
    monkeypatch.setenv("DOCKER_CONFIG", str(tmp_path))
    with socket.create_server(("127.0.0.1", 0)) as production:
        address = f"tcp://127.0.0.1:{production.getsockname()[1]}"
        docker.ContextAPI.create_context("production", host=address)
        if selection == "docker context use":
            docker.ContextAPI.set_current_context("production")
        else:
            monkeypatch.setenv(selection, address if selection == "DOCKER_HOST" else "production")
        for action in (engine.connect, lambda: run_in_container("any", ["true"], user="root")):
            with pytest.raises(MachineNotReady, match="not on this machine"):
                action()
        assert not select.select([production], [], [], 0)[0]


@pytest.mark.parametrize(
    ("info", "component", "named"),
    [
        ({}, "Engine", "^$"),
        ({}, "Podman Engine", "Podman"),
        ({"OperatingSystem": "Docker Desktop"}, "Engine", "Desktop"),
        ({"SecurityOptions": ["name=seccomp", "name=rootless"]}, "Engine", "rootless"),
        ({"Name": "behind-a-forwarded-socket"}, "Engine", "another machine"),
    ],
)
def test_an_unsupported_engine_is_reported(info: dict, component: str, named: str) -> None:
    here = {"Name": os.uname().nodename, "KernelVersion": os.uname().release}
    assert re.search(
        named, engine.detect_unsupported_container_engine(here | info, {"Components": [{"Name": component}]})
    )


@pytest.fixture
def own(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[subprocess.Popen[bytes]]:
    """Provide a process called dockerd that the lab is said to have started."""
    program = tmp_path / "dockerd"
    shutil.copy("/bin/sleep", program)
    process = subprocess.Popen([program, "60"])
    (tmp_path / "pid").write_text(f"{process.pid}\n")
    monkeypatch.setattr(engine, "PID_FILE", tmp_path / "pid")
    monkeypatch.setattr(engine, "_start_docker", lambda say: say("started"))
    monkeypatch.setattr(engine, "_wait_for_docker", lambda process: "a new one")
    yield process
    process.kill()
    process.wait()


def test_an_engine_that_the_lab_started_is_ended_and_started_again(own: subprocess.Popen[bytes]) -> None:
    messages: list[str] = []
    assert engine.restart_docker(messages.append) == "a new one"
    assert own.wait() == -signal.SIGTERM
    assert messages == ["restarting the Docker engine", "started"]


@pytest.mark.parametrize("written", ["", f"{os.getpid()}\n", "4194305\n"], ids=["none", "another", "nobody"])
def test_a_process_that_is_not_the_labs_engine_is_left_alone(own: subprocess.Popen[bytes], written: str) -> None:
    engine.PID_FILE.write_text(written)
    assert engine.restart_docker(pytest.fail) is None
    assert own.poll() is None


def test_without_a_record_no_engine_is_the_labs_own(own: subprocess.Popen[bytes]) -> None:
    engine.PID_FILE.unlink()
    assert engine.restart_docker(pytest.fail) is None
    assert own.poll() is None


def test_containers_get_cpu_priority_if_the_kernel_supports_it(tmp_path: Path, monkeypatch) -> None:
    weight = tmp_path / "cpu" / "docker" / "cpu.shares"
    weight.parent.parent.mkdir()
    monkeypatch.setattr(engine, "CPU_WEIGHTS", {tmp_path / "missing" / "docker" / "cpu.weight": 1, weight: 10})
    engine._increase_container_cpu_weight()
    assert weight.read_text() == "10"


def test_root_of_an_ordinary_container_is_refused_before_anything_is_installed(nowhere, tmp_path, monkeypatch) -> None:
    (tmp_path / "status").write_text("CapEff:\t00000000a80425fb\n")
    monkeypatch.setattr("lab.core.privileges.STATUS", tmp_path / "status")
    monkeypatch.setattr(os, "geteuid", lambda: 0)
    with pytest.raises(MachineNotReady, match="CAP_NET_ADMIN"):
        engine.connect()


def test_an_engine_that_ends_is_reported_with_its_whole_error_without_a_wait(tmp_path: Path, monkeypatch) -> None:
    monkeypatch.setattr(engine, "_connect_or_describe_error", lambda: (None, "no socket"))
    monkeypatch.setattr(engine, "LOG", tmp_path / "log")
    monkeypatch.setattr("lab.core.wait.sleep_unless_cancelled", lambda seconds: pytest.fail("it waited"))
    engine.LOG.write_text("time=1 starting\nfailed to start daemon: no packet filter\n\n (exit status 4)\n")
    process = subprocess.Popen(["false"])
    process.wait()
    with pytest.raises(MachineNotReady) as caught:
        engine._wait_for_docker(process)
    assert caught.value.where.endswith("log: failed to start daemon: no packet filter (exit status 4)")

"""Faults on plain containers: each takes effect, is detected and heals idempotently."""

import json
import os
import signal
import subprocess
import sys
from collections.abc import Iterator
from contextlib import ExitStack, suppress
from pathlib import Path

import docker
import pytest
from docker.models.containers import Container

from lab.core.errors import BadInput, MachineNotReady, StepFailed, TimedOut
from lab.core.settings import LabSettings
from lab.core.wait import wait_until
from lab.provision.connections import DatabaseProcessScanner, find_nodes_running_database
from lab.provision.hospital import SiteReplica
from lab.replica.docker import execution
from lab.replica.docker.array import send_disk_request
from lab.replica.docker.cleanup import remove_lab
from lab.replica.docker.labels import docker_labels_for_lab_object
from lab.replica.docker.networks import ensure_networks
from lab.replica.docker.servers import DISK_DIRECTORY
from lab.replica.faults import registry
from lab.replica.faults.cables import list_network_cables, plug_in_cable
from lab.replica.faults.corrupt_disk import BLOCKS
from lab.replica.faults.processes import (
    get_container_init_pid,
    get_pid_namespace,
    list_database_pids,
    read_process_command_line,
    read_process_state,
)
from lab.replica.images.base import ensure_base_image
from lab.replica.images.payload import pack_code_for_ansible_role
from lab.services.array.block_store import BLOCK
from lab.services.array.metadata import DATA_OFFSET

pytestmark = pytest.mark.machine
SETTINGS = LabSettings("h8t", "10.208.32.0/20")
HOST = "dbserver-a"
SIZE = DATA_OFFSET + (4 << 20)
OPEN = f"""
from pathlib import Path
from lab.services.array.block_store import DiskBlockStore
from lab.services.array.wire import ArrayError
disk = DiskBlockStore(Path("{DISK_DIRECTORY}"), {SIZE})
"""
FILL = f"{OPEN}disk.write({DATA_OFFSET}, bytes(range(256)) * {(SIZE - DATA_OFFSET) // 256}); disk.flush()"
COUNT_ROT = f"""{OPEN}
def rotten(at):
    try:
        disk.read(at, {BLOCK})
    except ArrayError:
        return 1
    return 0
print(sum(rotten(at) for at in range(0, {SIZE}, {BLOCK})))
"""
DATABASE = "exec -a 'postgres: writer' sleep 600"


@pytest.fixture(scope="module")
def lab(tmp_path_factory: pytest.TempPathFactory) -> Iterator[SiteReplica]:
    with pytest.MonkeyPatch.context() as patch:
        patch.setenv("LAB_STATE", str(tmp_path_factory.mktemp("state")))
        lab = SiteReplica(SETTINGS)
        remove_lab(lab.client, SETTINGS)
        ensure_networks(lab.client, lab.topology)
        try:
            yield lab
        finally:
            remove_lab(lab.client, SETTINGS)


def bare_server(lab: SiteReplica, name: str, script: str = "sleep 600 & wait") -> Container:
    """Start a plain container with this server's name and networks."""
    host = lab.topology.host(name)
    image = ensure_base_image(lab.client, lambda _: None)
    first, *others = host.addresses.items()
    container = lab.client.containers.create(
        image,
        ["/bin/bash", "-c", script],
        name=host.container,
        labels=docker_labels_for_lab_object(SETTINGS, "server"),
        init=True,
        network=lab.topology.networks[first[0]].full_name,
        networking_config={
            lab.topology.networks[first[0]].full_name: docker.types.EndpointConfig("1.41", ipv4_address=first[1])
        },
    )
    for network, address in others:
        lab.client.networks.get(lab.topology.networks[network].full_name).connect(container, ipv4_address=address)
    container.start()
    return container


@pytest.fixture
def server(lab: SiteReplica) -> Iterator[SiteReplica]:
    container = bare_server(lab, HOST, f"({DATABASE}) & ({DATABASE}) & wait")
    try:
        wait_until(lambda: len(list_database_pids(lab, HOST)) == 2, 60, "two database processes")
        yield lab
    finally:
        container.remove(force=True)


def test_the_sampler_sees_the_open_database_and_no_other(server: SiteReplica) -> None:
    assert find_nodes_running_database(server) == (HOST,)


def test_a_command_runs_as_the_engine_would_run_it(server: SiteReplica, monkeypatch: pytest.MonkeyPatch) -> None:
    def seen() -> tuple[list[str], str, int]:
        told = server.exec(HOST, ["sh", "-c", "env; pwd; id; hostname; cat; exit 3"], stdin="given", check=False)
        return sorted(told.stdout.splitlines()), told.stderr, told.status

    direct = seen()
    server.exec(HOST, ["bash", "-c", f"({DATABASE.replace('600', '602')}) &"])
    wait_until(lambda: len(list_database_pids(server, HOST)) == 3, 60, "the process that it leaves behind")
    (survivor,) = (pid for pid in list_database_pids(server, HOST) if "602" in read_process_command_line(pid))
    assert execution.find_container_id_by_pid(survivor) == server.container(HOST).id
    with pytest.raises(TimedOut):
        server.exec(HOST, ["sleep", "601"], timeout=0.5)
    assert server.exec(HOST, ["pgrep", "-f", "^sleep 601"], check=False).status == 1
    monkeypatch.setattr(execution, "_build_nsenter_command", lambda _: None)
    assert seen() == direct


def test_nothing_runs_on_a_paused_server(server: SiteReplica) -> None:
    server.container(HOST).pause()
    try:
        with pytest.raises(StepFailed, match="paused"):
            server.exec(HOST, ["true"], timeout=20)
        assert execution.ContainerShell(server.container(HOST).name).run("true", 20) is None
    finally:
        server.container(HOST).unpause()


def test_power_loss_ends_everything_and_may_be_repeated(server: SiteReplica, monkeypatch: pytest.MonkeyPatch) -> None:
    look = DatabaseProcessScanner(server)
    assert look.find_nodes_running_database() == (HOST,)
    registry.inject(server, "power-loss", HOST)
    registry.inject(server, "power-loss", HOST)
    with monkeypatch.context() as engine:  # it answers nothing about a server that it is starting
        engine.setattr(server.client.api, "inspect_container", lambda _: pytest.fail("the look waited for the engine"))
        assert look.find_nodes_running_database() == ()
    assert registry.heal_all(server) == [f"power-loss on {HOST}"]
    assert registry.start_stopped_servers(server) == [HOST]
    wait_until(lambda: look.find_nodes_running_database() == (HOST,), 60, "the same look to see it open again")


def test_a_frozen_server_still_counts_as_open_and_thaws(server: SiteReplica) -> None:
    registry.inject(server, "freeze", HOST)
    registry.inject(server, "freeze", HOST)
    assert find_nodes_running_database(server) == (HOST,)
    assert registry.describe_detected_faults(server) == [f"freeze on {HOST}"]
    registry.heal_all(server)
    registry.heal(server, "freeze", HOST)
    assert server.container(HOST).status == "running"
    assert registry.describe_detected_faults(server) == []


def test_killed_database_processes_are_gone_and_the_server_lives(server: SiteReplica) -> None:
    registry.inject(server, "kill-database", HOST)
    wait_until(lambda: not list_database_pids(server, HOST), 60, "the processes to end")
    registry.heal_all(server)


def test_hung_database_processes_stop_and_go_on(server: SiteReplica) -> None:
    registry.inject(server, "hang-database", HOST)
    wait_until(
        lambda: {read_process_state(pid) for pid in list_database_pids(server, HOST)} == {"T"},
        60,
        "the signals to arrive",
    )
    assert find_nodes_running_database(server) == (HOST,)
    registry.heal_all(server)
    wait_until(
        lambda: "T" not in {read_process_state(pid) for pid in list_database_pids(server, HOST)}, 60, "them to go on"
    )


@pytest.mark.parametrize(("fault", "cut"), [("cut-all-networks", 5), ("cut-interconnect", 1), ("cut-fabric1", 1)])
def test_pulled_cables_are_pulled_and_plugged_in_again(server: SiteReplica, fault: str, cut: int) -> None:
    assert len(list_network_cables(server, HOST)) == 5
    registry.inject(server, fault, HOST)
    assert sum(not cable.plugged for cable in list_network_cables(server, HOST)) == cut
    assert registry.describe_detected_faults(server) == [f"{fault} on {HOST}"]
    registry.heal(server, fault, HOST)
    assert all(cable.plugged for cable in list_network_cables(server, HOST))
    assert registry.describe_detected_faults(server) == []


def test_a_server_fenced_during_the_cable_check_has_no_cables(
    server: SiteReplica, monkeypatch: pytest.MonkeyPatch
) -> None:
    (cable, *_) = list_network_cables(server, HOST)
    fenced = get_container_init_pid(server, HOST)
    server.container(HOST).kill()
    wait_until(lambda: not get_pid_namespace(fenced), 60, "the server to be off")
    monkeypatch.setattr("lab.replica.faults.cables.get_container_init_pid", lambda *_: fenced)
    assert list_network_cables(server, HOST) == []
    plug_in_cable(cable)


def test_a_server_that_is_just_being_fenced_has_no_cables(server: SiteReplica, monkeypatch: pytest.MonkeyPatch) -> None:
    ending = subprocess.Popen(["true"])  # ended, and still there until its parent waits for it
    wait_until(lambda: read_process_state(ending.pid) == "Z", 60, "the process to end")
    monkeypatch.setattr("lab.replica.faults.cables.get_container_init_pid", lambda *_: ending.pid)
    assert list_network_cables(server, HOST) == []
    ending.wait()


def test_cables_that_the_user_may_not_touch_are_an_error(
    server: SiteReplica, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    refusing = tmp_path / "nsenter"
    refusing.write_text("#!/bin/sh\necho 'Operation not permitted' >&2\nexit 1\n")
    refusing.chmod(0o755)
    monkeypatch.setenv("PATH", f"{tmp_path}:{os.environ['PATH']}")
    with pytest.raises(MachineNotReady, match="cables cannot be reached"):
        list_network_cables(server, HOST)


def test_lost_storage_is_a_pair_without_power_and_disks_without_cables(server: SiteReplica) -> None:
    disks = [host.name for host in server.topology.group("disks")]
    with ExitStack() as stack:
        for name in disks:
            stack.callback(bare_server(server, name).remove, force=True)
        registry.inject(server, "storage-lost", HOST)
        assert find_nodes_running_database(server) == ()
        assert server.container(HOST).status == "exited"
        assert [cable.plugged for name in disks for cable in list_network_cables(server, name)] == [False, False]
        (SETTINGS.state / "faults.json").unlink()
        assert f"storage-lost on {HOST}" in registry.describe_detected_faults(server)
        registry.heal_all(server)
        registry.heal(server, "storage-lost", HOST)
        assert [cable.plugged for name in disks for cable in list_network_cables(server, name)] == [True, True]
        assert registry.describe_detected_faults(server) == []


@pytest.fixture
def disk(server: SiteReplica) -> Iterator[SiteReplica]:
    """Provide a disk of the array in its place: the real program, on blocks of which each was written."""
    name = server.topology.group("disks")[0].name
    wait = "until [ -e /opt/array/ready ]; do sleep 0.1; done; cd /opt/array"
    container = bare_server(
        server, name, f"{wait}; python3 -c '{FILL}'; exec python3 -m lab.services.array disk disk.json"
    )
    try:
        payload = pack_code_for_ansible_role("disk_array")
        assert payload is not None
        server.exec(name, ["mkdir", "-p", "/opt/array"])
        container.put_archive("/opt/array", payload.tarball.read_bytes())
        settings = json.dumps({"folder": DISK_DIRECTORY, "size": SIZE, "listen": ["0.0.0.0"]})
        server.exec(name, ["sh", "-c", "cat > /opt/array/disk.json; touch /opt/array/ready"], stdin=settings)
        wait_until(lambda: answers(server, name), 60, "the disk to serve")
        yield server
    finally:
        container.remove(force=True)


def answers(lab: SiteReplica, name: str) -> bool:
    with suppress(StepFailed):
        return bool(send_disk_request(lab.topology, name, {"op": "status"}))
    return False


def test_a_slow_disk_is_detected_and_recovers(disk: SiteReplica) -> None:
    name = disk.topology.group("disks")[0].name
    registry.inject(disk, "slow-disk", name)
    (SETTINGS.state / "faults.json").unlink()
    assert registry.describe_detected_faults(disk) == [f"slow-disk on {name}"]
    registry.heal_all(disk)
    registry.heal(disk, "slow-disk", name)
    assert registry.describe_detected_faults(disk) == []
    registry.inject(disk, "power-loss", name)
    registry.heal(disk, "slow-disk", name)
    registry.heal_all(disk)


def test_a_corrupt_disk_has_other_bytes_and_its_checksums_say_so(disk: SiteReplica) -> None:
    name = disk.topology.group("disks")[0].name
    registry.inject(disk, "corrupt-disk", name)
    rotten = disk.exec(name, ["sh", "-c", f"cd /opt/array && python3 -c '{COUNT_ROT}'"]).stdout
    assert int(rotten) == BLOCKS
    assert registry.heal_all(disk) == [f"corrupt-disk on {name}"]


def test_a_restarted_server_runs_again(server: SiteReplica) -> None:
    before = get_container_init_pid(server, HOST)
    registry.inject(server, "restart", HOST)
    assert get_container_init_pid(server, HOST) not in (0, before)
    registry.heal_all(server)


def test_faults_of_a_killed_command_are_found_without_its_record(server: SiteReplica) -> None:
    registry.inject(server, "cut-all-networks", HOST)
    registry.inject(server, "hang-database", HOST)
    (SETTINGS.state / "faults.json").unlink()
    assert registry.describe_detected_faults(server) == [f"cut-all-networks on {HOST}", f"hang-database on {HOST}"]
    registry.heal_all(server)
    assert registry.describe_detected_faults(server) == []


def test_a_fault_whose_injector_is_killed_at_once_is_on_record(server: SiteReplica, tmp_path: Path) -> None:
    code = (
        "import os, signal\nfrom lab.replica.faults import registry\nfrom lab.replica.faults.freeze import Freeze\n"
        "from lab.provision.hospital import SiteReplica\nfrom lab.core.settings import LabSettings\n"
        "Freeze.inject = lambda *_: os.kill(os.getpid(), signal.SIGKILL)\n"
        f"registry.inject(SiteReplica({SETTINGS!r}), 'freeze', {HOST!r})\n"
    )
    done = subprocess.run([sys.executable, "-c", code], timeout=60)
    assert done.returncode == -signal.SIGKILL
    assert registry.read_unhealed_faults_file(server) == [("freeze", HOST)], "it never froze"
    assert registry.describe_detected_faults(server) == [], "it never froze"
    assert registry.heal_all(server) == [f"freeze on {HOST}"]


def test_an_unknown_fault_or_host_changes_nothing(server: SiteReplica) -> None:
    with pytest.raises(BadInput, match="Unknown fault"):
        registry.inject(server, "earthquake", HOST)
    with pytest.raises(BadInput, match="No host"):
        registry.inject(server, "freeze", "dbserver-z")
    assert registry.describe_detected_faults(server) == []

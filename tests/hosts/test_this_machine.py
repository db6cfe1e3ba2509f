"""What a running lab opens on the machine that it runs on: nothing beyond loopback and the lab's own networks."""

import ipaddress
import re
import socket
import subprocess
import sys
from contextlib import suppress
from pathlib import Path

import pytest

from lab.provision.hospital import SiteReplica

pytestmark = pytest.mark.lab
OURS = ("dockerd", "docker-proxy", "containerd", str(Path(sys.executable).parent))


def open_to_others() -> list[str]:
    """`address program`, one for each socket on which the engine or a program of this checkout waits for others."""
    sockets = []
    for line in subprocess.run(["ss", "-Hltunp"], capture_output=True, text=True, check=True).stdout.splitlines():
        address = line.split()[4].rsplit(":", 1)[0].partition("%")[0].strip("[]")
        if address != "*" and ipaddress.ip_address(address).is_loopback:
            continue
        for pid in re.findall(r"pid=(\d+)", line):
            with suppress(FileNotFoundError, ProcessLookupError):  # it has ended meanwhile
                command = Path(f"/proc/{pid}/cmdline").read_bytes().replace(b"\0", b" ").decode()
                if any(marker in command for marker in OURS):
                    sockets.append(f"{line.split()[4]} {command}")
    return sockets


def test_nothing_listens_beyond_loopback(lab: SiteReplica) -> None:
    assert open_to_others() == []
    published = {
        host.name: lab.container(host.name).attrs["HostConfig"]["PortBindings"]
        for host in lab.topology.hosts_without_cold_spares
    }
    assert not [name for name, ports in published.items() if ports]


def test_listener_search_finds_a_planted_listener() -> None:
    with socket.create_server(("0.0.0.0", 0)) as door:  # noqa: S104 - closed at once
        assert any(f":{door.getsockname()[1]} " in line for line in open_to_others())


def test_a_server_has_only_the_devices_that_it_needs(lab: SiteReplica) -> None:
    def can(host: str, command: str) -> bool:  # with a user, the engine runs it, with the container's own rights
        return lab.exec(host, ["sh", "-c", command], user="root", check=False).status == 0

    node = "mknod /dev/tried c 10 229 && trap 'rm /dev/tried' EXIT"
    assert can("dbserver-a", f"{node} && true </dev/tried")
    assert can("emergency-server", f"{node} && ! true </dev/tried")
    assert not any(can(host, node) for host in ("appserver-1", "bmc-appserver-1", "array-disk-1", "array-controller-1"))
    proxy = lab.client.containers.get(f"{lab.settings.name}-engine-proxy")
    assert "/sys/fs/cgroup" not in [mount["Source"] for mount in proxy.attrs["Mounts"]]

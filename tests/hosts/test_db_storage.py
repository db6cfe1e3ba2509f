"""The pair's shared storage has one owner."""

import json

import pytest

from lab.core.wait import wait_until
from lab.provision.hospital import SiteReplica
from tests.hosts.pair import Pair, find_pair

pytestmark = pytest.mark.lab
testinfra_hosts = ["lab://dbservers"]


@pytest.fixture
def pair(lab: SiteReplica) -> Pair:
    return find_pair(lab)


def test_the_active_node_has_the_lun_mounted_and_the_passive_one_nothing(pair: Pair) -> None:
    mounted = pair.on_active("findmnt", "-n", "-o", "FSTYPE,OPTIONS", "/opt/oracle/oradata").stdout.split()
    assert mounted[0] == "ext4"
    assert "rw" in mounted[1].split(",")
    assert pair.on_active("stat", "-c", "%u %g", "/opt/oracle/oradata").stdout.strip() == "54321 54321"
    assert pair.on_passive("findmnt", "/opt/oracle/oradata").status == 1


def test_only_the_cluster_starts_the_storage_units(host) -> None:
    assert host.check_output("systemctl is-enabled lab-array-host") == "static"
    assert host.file("/usr/local/sbin/lab-storage").mode == 0o755


def test_the_active_node_owns_the_lun(pair: Pair) -> None:
    assert pair.on_active("lab-storage", "status").stdout.strip() == "owned"
    assert pair.on_passive("lab-storage", "status").stdout.strip() == "taken"


def test_the_active_node_has_every_path(pair: Pair) -> None:
    paths = json.loads(pair.on_active("cat", "/run/array/paths.json").stdout)["paths"]
    assert sorted(path["state"] for path in paths) == ["active", "ready", "standby", "standby"]
    assert len({path["address"] for path in paths}) == 4


def test_the_passive_node_is_refused_and_stays_healthy(pair: Pair) -> None:
    refused = pair.on_passive("lab-storage", "attach")
    assert (refused.status, refused.stderr.strip()) == (1, "lab-storage: another server owns the storage")
    assert pair.on_passive("lab-storage", "probe").status == 1
    assert pair.on_passive("systemctl", "is-failed", "lab-array-host").stdout.strip() != "failed"


def test_the_owner_cannot_acquire_the_storage_twice(pair: Pair) -> None:
    assert pair.on_active("lab-storage", "probe").status == 1


def test_nothing_runs_on_storage_that_this_server_does_not_own(pair: Pair) -> None:
    done = pair.on_passive("lab-storage", "run", "touch", "/tmp/ran")
    assert done.status == 1
    assert pair.on_passive("test", "-e", "/tmp/ran").status == 1


def test_releasing_busy_storage_fails_with_a_message(pair: Pair) -> None:
    """The cluster would fence this server, rather than mount the LUN twice."""
    refused = pair.on_active("lab-storage", "detach")
    assert refused.status == 1
    assert "stop the database first" in refused.stderr
    assert pair.on_active("lab-storage", "status").stdout.strip() == "owned"


def test_no_loop_device_is_left_for_anybody_else(pair: Pair) -> None:
    """The loop device is released with the mount, even if the server is killed."""

    def as_many_as_labs() -> bool:
        listed = pair.on_active("losetup", "--list", "--noheadings", "--output", "BACK-FILE,AUTOCLEAR,DIO").stdout
        devices = [line.split() for line in listed.splitlines()]  # those of every server of this machine
        others = [device for device in devices if not device[0].endswith("/sealed.img")]  # the emergency server's
        labs = pair.lab.client.containers.list(filters={"name": "array-controller-1"}, ignore_removed=True)
        # In another lab a node may be down.
        return 1 <= len(others) <= len(labs) and all(device == ["/run/array/lun", "1", "1"] for device in others)

    # In another lab one server may be taking over from the other just now.
    wait_until(as_many_as_labs, 60, "no more than one device for each lab, with AUTOCLEAR and DIO")


def test_bad_usage_is_distinguished_from_a_refusal(host) -> None:
    assert host.run("lab-storage steal").rc == 2
    assert host.run("lab-storage").rc == 2


def test_non_empty_storage_is_not_initialized(pair: Pair) -> None:
    in_use, taken = pair.on_active("lab-storage", "format"), pair.on_passive("lab-storage", "format")
    assert (in_use.status, in_use.stderr.strip()) == (1, "lab-storage: the storage is in use here")
    assert (taken.status, taken.stderr.strip()) == (1, "lab-storage: another server owns the storage")
    assert pair.on_active("lab-engine", "probe").status == 0

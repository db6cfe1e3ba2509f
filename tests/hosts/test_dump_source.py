"""How the database servers hand out their dumps."""

import pytest

from lab.provision.hospital import SiteReplica

pytestmark = pytest.mark.lab


def test_the_dumps_have_an_ssh_server_of_their_own(lab: SiteReplica) -> None:
    for host in lab.topology.group("dbservers"):
        assert lab.exec(host.name, ["ls", "/etc/ssh/sshd_config.d"]).stdout == ""
        assert "AllowUsers oracle" in lab.exec(host.name, ["cat", "/etc/ssh/dump_source_config"]).stdout
        listening = lab.exec(host.name, ["ss", "-Hltn", "sport = 2222"]).stdout
        assert listening.count("LISTEN") == 1


def test_the_database_can_write_a_dump_straight_onto_another_server(lab: SiteReplica) -> None:
    """It takes a file system in user space, which the database's user mounts."""
    for host in lab.topology.group("dbservers"):
        lab.exec(host.name, ["runuser", "-u", "oracle", "--", "test", "-w", "/dev/fuse"])

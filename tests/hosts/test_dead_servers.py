"""A server without power is silent, and one that cannot start says why."""

import select
import socket

import oracledb
import pytest
import yaml
from jinja2 import Template

from lab.core.errors import ServiceFailedPermanently
from lab.core.settings import ANSIBLE
from lab.core.wait import wait_until
from lab.provision import replicas
from lab.provision.hospital import SiteReplica
from lab.replica.faults import registry
from tests.hosts.pair import find_pair

pytestmark = [pytest.mark.lab, pytest.mark.thorough]  # each restarts a server


@pytest.mark.parametrize("how", ["power-loss", "power-supply", "fencing"])
@pytest.mark.catalogue
def test_a_dead_server_does_not_respond(lab: SiteReplica, how: str) -> None:
    pair = find_pair(lab)
    try:
        with socket.create_connection((lab.topology.host(pair.active).addresses["lan"], 1521), 10) as client:
            if how == "fencing":
                pair.on_passive("stonith_admin", "--fence", pair.active)
            else:
                registry.inject(lab, how, pair.active)
            assert not select.select([client], [], [], 2)[0], "the connection was closed or reset"
            assert lab.container(pair.active).status != "running"
    finally:
        registry.heal_all(lab)
        replicas.up(lab)


def test_a_storage_that_starts_nowhere_is_reported_with_its_log(lab: SiteReplica) -> None:
    nodes, program = [host.name for host in lab.topology.group("dbservers")], "/usr/local/sbin/lab-storage"
    try:
        for node in nodes:
            lab.exec(node, ["sed", "-i", '1a [ "$1" != seize ] || { echo no superblock >&2; exit 1; }', program])
            lab.container(node).kill()
        with pytest.raises(ServiceFailedPermanently, match="cannot start") as caught:
            replicas.up(lab)
        assert "storage failed on dbserver-a" in caught.value.format_one_line()
        assert "no superblock" in caught.value.log
    finally:
        replicas.reset(lab)


def test_step_a_releases_the_locks_of_a_failed_application_server(lab: SiteReplica) -> None:
    plays = yaml.safe_load((ANSIBLE / "procedures/3.1.2-appservers.yml").read_text())
    (task,) = (task["ansible.builtin.shell"] for play in plays for task in play.get("post_tasks", ()))
    (user, password), lock = lab.database.account, "SELECT id FROM departments FOR UPDATE NOWAIT"
    orphan = oracledb.connect(user=user, password=password, dsn=lab.database.dsn, machine="failed")
    orphan.cursor().execute(lock).fetchall()
    script = Template(task["stdin"]).render(ansible_play_hosts=["failed"])
    lab.exec(str(lab.find_active_node()), [task["executable"], "-c", task["cmd"]], stdin=script)
    with oracledb.connect(user=user, password=password, dsn=lab.database.dsn) as session:
        wait_until(lambda: session.cursor().execute(lock).fetchall(), 20, "the rows to be free")

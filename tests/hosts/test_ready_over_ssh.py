"""`lab ready` finds the latent faults over SSH, with the restricted account of docs/how-to/real-servers.md."""

import json
import re
import secrets
from collections.abc import Iterator
from pathlib import Path

import pytest
from click.testing import CliRunner

from lab.cli.commands.ready import command
from lab.core.settings import PROJECT
from lab.core.wait import wait_until
from lab.health.targets import make_replica_health_check_targets
from lab.provision import replicas
from lab.provision.connections import connect_as_system
from lab.provision.hospital import SiteReplica
from lab.rehearsal.run.health import clear_cluster_failures
from lab.replica.docker.engine import connect
from lab.replica.docker.keys import generate_ssh_key_pair
from lab.replica.faults import registry
from tests.hosts.pair import find_pair
from tests.machine.plain_servers import SUDOERS, debian

pytestmark = [pytest.mark.lab, pytest.mark.thorough]
GRANTS = re.findall(r"GRANT [^;]+ TO readiness", (PROJECT / "docs/how-to/real-servers.md").read_text())
(SOCKET,) = re.findall(r"stats socket /.*", (PROJECT / "docs/how-to/real-servers.md").read_text())
ADD_SOCKET = f"sed -i '/^global/a {SOCKET}' /etc/haproxy/haproxy.cfg; systemctl restart haproxy"
SUDO = ("/usr/bin/sudo", "/usr/libexec/sudo", "/etc/sudoers", "/etc/pam.d/sudo")
SET_UP = """useradd -m -p '*' readiness; mkdir -p ~readiness/.ssh /etc/sudoers.d /run/sshd
echo "$0" >~readiness/.ssh/authorized_keys; echo "$1" >/etc/sudoers.d/readiness
printf '#!/bin/sh\n%s\n' "$2" >/usr/local/sbin/test-fencing; chmod 700 /usr/local/sbin/test-fencing
ssh-keygen -qt ed25519 -N '' -f /root/key; systemd-run -q /usr/sbin/sshd -D -f /dev/null -p 2200 -h /root/key
cat /root/key.pub"""
# Fault -> where it is injected, and the code that must appear.
LATENT = {
    "cluster-disabled": ("passive", "unit-disabled"),
    "agent-missing": ("passive", "agent-missing"),
    "cluster-key-differs": ("passive", "servers-differ"),
    "monitor-off": ("active", "monitor-off"),
    "database-pinned": ("active", "resource-pinned"),
    "quorum-ignored": ("active", "quorum-ignored"),
    "password-expiring": ("active", "expiring"),
    "bmc-password-stale": ("passive", "cannot-fence"),
    "bmc-blocked": ("active", "cannot-fence"),
    "redfish-hangs": ("bmc-dbserver-a", "bmc-unreachable"),
    "ring0-blocked": ("passive", "ring-down"),
    "third-vote-stopped": ("emergency-server", "quorum-device-lost"),
}


@pytest.fixture(scope="module")
def inventory(lab: SiteReplica, tmp_path_factory: pytest.TempPathFactory) -> Iterator[Path]:
    """Give the replica's servers Debian's sudo and the account, and describe them as real servers."""
    folder, (private, public), password = (
        tmp_path_factory.mktemp("production"),
        generate_ssh_key_pair(),
        f"p{secrets.token_hex(8)}",
    )
    files, groups = {"key": private, "db": password, "known": ""}, {}
    with connect_as_system(lab) as session:
        for statement in (f"CREATE USER readiness IDENTIFIED BY {password}", *GRANTS):
            session.cursor().execute(statement)
    source = connect().containers.create(debian(connect()), "true")
    sudo = {path: b"".join(source.get_archive(path)[0]) for path in SUDO}
    source.remove()
    for own in (server.described for server in make_replica_health_check_targets(lab, lab.status())):
        if own.group in ("dbservers", "appservers"):
            for path, archive in sudo.items():
                lab.container(own.name).put_archive(str(Path(path).parent), archive)
            address = lab.topology.host(own.name).addresses["lan"]
            host_key = lab.exec(own.name, ["sh", "-ec", SET_UP, public, SUDOERS, own.fence_test]).stdout
            if own.group == "appservers":
                lab.exec(own.name, ["sh", "-ec", ADD_SOCKET])
            files |= {"known": f"{files['known']}[{address}]:2200 {host_key}", own.name: own.read_password("bmc", None)}
            database = {"dsn": lab.database.dsn, "user": "readiness", "password_file": "db", "accounts": ["HIS"]}
            values = {"database": database} if own.database else {"same_files": ["/etc/his/password"]}
            values |= {"ansible_host": address, "bmc": own.bmc, "bmc_password_file": own.name}
            groups.setdefault(own.group, {"hosts": {}})["hosts"][own.name] = values
    shared = {"ansible_user": "readiness", "ansible_port": 2200, "ansible_ssh_private_key_file": "key", "sudo": True}
    shared |= {"ansible_ssh_common_args": f"-o UserKnownHostsFile={folder}/known"}
    shared |= {"bmc_authority": str(lab.settings.bmc_ca_file)}
    for name, text in (files | {"hosts.yml": json.dumps({"all": {"vars": shared, "children": groups}})}).items():
        (folder / name).touch(0o600)
        (folder / name).write_text(text)
    yield folder
    replicas.reset(lab)


def codes(inventory: Path) -> set[str]:
    result = CliRunner().invoke(command, ["--inventory", str(inventory), "--json"], env={"LAB_RUNS": str(inventory)})
    report = json.loads(result.stdout)
    problems = [problem for kind in ("problems", "warnings", "not_checked") for problem in report[kind]]
    print(*(problem["text"] for problem in problems if not problem["code"].startswith("not-")), sep="\n")
    return {problem["subject" if problem["code"] == "no-right" else "code"] for problem in problems}


def test_the_documented_rights_are_enough(inventory: Path) -> None:
    """The replica's application servers cannot run sudo, so there the rights are named: see `password-file-stale`."""
    missing_rights = {"sudo chage -l readiness", "sudo chage -l root", "sudo sha256sum /etc/his/password"}
    # A replica has no ASM, no recovery area and no Fibre Channel.
    absent = {"not-described", "not-rehearsed", "capacity-not-read", "paths-not-known"}
    assert {"sudo sha256sum /etc/his/password"} <= codes(inventory) <= absent | missing_rights


@pytest.mark.parametrize("fault", LATENT)
@pytest.mark.catalogue
def test_a_latent_fault_is_reported(lab: SiteReplica, inventory: Path, fault: str) -> None:
    where, code = LATENT[fault]
    host = getattr(find_pair(lab), where, where)
    assert code not in codes(inventory)
    registry.inject(lab, fault, host)
    try:
        wait_until(lambda: code in codes(inventory), 60, code)
    finally:
        registry.heal(lab, fault, host)
        clear_cluster_failures(lab)

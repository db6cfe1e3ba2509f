"""A small hospital that no role has touched: three servers with Debian's own packages, set up as an administrator
would, and a Redfish service on the loopback interface. The cluster's resources and fence device are dummies."""

import re
import subprocess
import threading
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager
from dataclasses import dataclass
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from typing import ClassVar

import docker
import yaml

from lab.core.settings import PROJECT
from lab.core.wait import wait_until
from lab.plan.production import EXAMPLE
from lab.replica.docker.boot import wait_booted
from lab.replica.docker.containers import CGROUP_BIND, ENVIRONMENT, SYSTEMD, TMPFS
from lab.replica.docker.execution import run_in_container
from lab.replica.docker.keys import CertificateAuthority, generate_ssh_key_pair
from lab.replica.images.apt import SUITE
from lab.replica.images.base import build_minimal_debian_image
from lab.replica.images.builder import BUILD_CAPABILITIES
from lab.replica.images.content import hash_values
from lab.services.bmc.server import create_tls_context
from tests.unit.services.bmc.conftest import PASSWORD, basic

PACKAGES = "systemd-sysv,dbus,procps,sudo,openssl,openssh-server,corosync,pacemaker,pacemaker-cli-utils"
NAMES = ("ora1", "ora2", "other")
SUDOERS = "\n".join(
    re.findall(r"^readiness ALL(?:.*\\\n)*.*", (PROJECT / "docs/how-to/real-servers.md").read_text(), re.MULTILINE)
)
OWN_SUDOERS = SUDOERS.replace("dbserver-a", NAMES[0]).replace("dbserver-b", NAMES[1]).replace("database_", "hisdb_")
CERTIFY = (
    "openssl req -x509 -newkey ed25519 -nodes -keyout /root/his.key -subj /CN=his -out /etc/ssl/certs/his.pem -days"
)
EXPDP = "/u01/app/oracle/product/19/bin/expdp"
SCRIPTS = " ".join(re.findall(r"/usr/local/sbin/\S+", (EXAMPLE / "hosts.yml").read_text()))
SET_UP = f"""
systemctl stop pacemaker corosync '*.timer'
for name in readiness oracle admin; do useradd -m -s /bin/bash $name; done
mkdir -p ~readiness/.ssh /backup/desktop
echo '{OWN_SUDOERS}, /usr/bin/chage -l admin, /usr/bin/sudo -l -U admin *' >/etc/sudoers.d/readiness
echo 'admin ALL=(root) /usr/bin/systemctl' >/etc/sudoers.d/admin
printf '#!/bin/sh\\ncat >/dev/null; echo "<resource-agent/>"' >/usr/sbin/fence_dummy; chmod +x /usr/sbin/fence_dummy
install -D -o oracle -m 750 /bin/true {EXPDP}
for name in {SCRIPTS}; do cp /bin/true $name; done
for name in nginx his nightly-copy; do
  printf '[Service]\\nExecStart=/bin/true\\n' >/lib/systemd/system/$name.service
done
printf '\\3\\3TEXPORT:V11.02.00\\n' >/backup/his.dmp
echo Job successfully completed | tee /backup/his.log /backup/desktop/a.data /var/log/nightly-copy.log
cp /backup/his.log /backup/desktop/
fallocate -l 4M /u01/oradata/users01.dbf
{CERTIFY} 365
"""
COROSYNC = """totem {|version: 2|cluster_name: ours|token: 10000|}|quorum {|provider: corosync_votequorum|two_node: 1|}
nodelist {|node {|name: ora1|nodeid: 1|ring0_addr: %s|}|node {|name: ora2|nodeid: 2|ring0_addr: %s|}|}"""
RESOURCES = """<resources><primitive id="ilo" class="stonith" type="fence_dummy"/>
<primitive id="hisdb" class="ocf" provider="pacemaker" type="Dummy">
<operations><op id="watch" name="monitor" interval="10s"/></operations></primitive></resources>"""


class Bmc(BaseHTTPRequestHandler):
    """Answers GET alone, and notes the method of every request."""

    methods: ClassVar[list[str]] = []

    def do_GET(self) -> None:
        self.send_response(200 if self.headers["Authorization"] == basic("admin", PASSWORD) else 401)
        self.send_header("Content-Length", "20")
        self.end_headers()
        self.wfile.write(b'{"PowerState": "On"}')

    def log_message(self, *_: object) -> None:
        self.methods.append(self.command)


@dataclass(frozen=True)
class Hospital:
    """The test servers, described in `folder`."""

    folder: Path
    containers: dict[str, str]

    def sh(self, name: str, script: str) -> str:
        """Run a command as root on a server, or with `here` in the description's folder."""
        if name == "here":
            return subprocess.check_output(["sh", "-ec", script], cwd=self.folder, text=True)
        return run_in_container(self.containers[name], ["sh", "-ec", script], timeout=180).stdout


def debian(client: docker.DockerClient) -> str:
    tag = f"lab-test-debian:{hash_values(SUITE, PACKAGES)}"
    if not client.images.list(name=tag):
        client.images.get(build_minimal_debian_image(PACKAGES.split(","), print)).tag(*tag.split(":"))
    return tag


@contextmanager
def plain_hospital(client: docker.DockerClient, folder: Path) -> Iterator[Hospital]:
    disks = TMPFS | dict.fromkeys(("/backup", "/u01/oradata"), "size=16m,mode=755")
    options = {
        "volumes": [CGROUP_BIND],
        "tmpfs": disks,
        "cap_add": BUILD_CAPABILITIES,
        "environment": ENVIRONMENT,
        **SYSTEMD,
    }
    hospital, addresses = Hospital(folder, {}), []
    with ExitStack() as stack:
        for name in NAMES:
            container = client.containers.create(debian(client), "/sbin/init", hostname=name, **options)
            stack.callback(container.remove, force=True)
            container.start()
            container.reload()
            hospital.containers[name] = container.name
            addresses.append(container.attrs["NetworkSettings"]["Networks"]["bridge"]["IPAddress"])
        _set_up(hospital, addresses)
        _describe(folder, addresses, stack.enter_context(_bmc(folder)))
        yield hospital


def _set_up(hospital: Hospital, addresses: list[str]) -> None:
    private, public = generate_ssh_key_pair()
    for name, secret in (("key", private), ("bmc.password", PASSWORD)):
        (hospital.folder / name).touch(0o600)
        (hospital.folder / name).write_text(secret)
    for name, address in zip(NAMES, addresses, strict=True):
        wait_booted(hospital.containers[name])
        hospital.sh(name, f"{SET_UP} echo {public} >~readiness/.ssh/authorized_keys")
        hospital.sh("here", f"echo '{address} {hospital.sh(name, 'cat /etc/ssh/*ed25519_key.pub')}' >>known")
    hospital.sh("other", "systemctl disable pacemaker corosync")  # it is no node, but has the nodes' image
    configuration = (COROSYNC % tuple(addresses[:2])).replace("|", "\n")
    for name in NAMES[:2]:
        hospital.sh(name, f"echo '{configuration}' >/etc/corosync/corosync.conf; rm -f /var/lib/pacemaker/cib/*")
        hospital.sh(name, "systemctl start pacemaker")
    wait_until(lambda: "Online: [ ora1 ora2 ]" in hospital.sh("ora1", "crm_mon -1 || :"), 180, "a cluster", interval=1)
    hospital.sh("ora1", f"cibadmin --replace -o resources -X '{RESOURCES}'; crm_resource --wait")


@contextmanager
def _bmc(folder: Path) -> Iterator[str]:
    authority, identity = CertificateAuthority(), folder / "bmc.pem"
    (folder / "bmc-authority.pem").write_text(authority.certificate)
    identity.write_text("".join(authority.issue_certificate("bmc", "127.0.0.1")))
    with ThreadingHTTPServer(("127.0.0.1", 0), Bmc) as server:
        server.socket = create_tls_context(str(identity), str(identity)).wrap_socket(server.socket, server_side=True)
        threading.Thread(target=server.serve_forever, daemon=True).start()
        yield f"https://127.0.0.1:{server.server_port}/redfish/v1/Systems/1"
        server.shutdown()


def _describe(folder: Path, addresses: list[str], bmc: str) -> None:
    """The example with own names, four application servers and no database. The third server is all but the pair."""
    example = yaml.safe_load((EXAMPLE / "hosts.yml").read_text())["all"]
    groups, known = example["children"], f"-o UserKnownHostsFile={folder}/known"
    example["vars"] |= {"ansible_ssh_private_key_file": "key", "ansible_ssh_common_args": known}
    del groups["standby"]
    own = {"cluster_resources": ["hisdb"], "database": None, "db_cluster_timing_overrides": {"token": 10000}}
    groups["dbservers"]["vars"] |= own | {"ansible_python_interpreter": "/usr/bin/python3"}
    groups["dbservers"]["vars"]["units"] = ["pacemaker"]  # this pair has no quorum device
    groups["dbservers"]["hosts"] = {name: {} for name in NAMES[:2]}
    groups["appservers"]["hosts"] = {f"web{number}": {} for number in range(1, 5)}
    groups["appservers"]["vars"]["accounts"] = {"root": "admin"}
    for number, host in enumerate(host for group in groups.values() for host in group["hosts"].values()):
        host |= {"ansible_host": addresses[min(number, 2)], "bmc": bmc}
    (folder / "hosts.yml").write_text(yaml.safe_dump({"all": example}))

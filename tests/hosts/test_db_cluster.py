"""The cluster of the pair: two links, fencing, and the group in its order."""

import pytest

from lab.core.settings import ANSIBLE
from lab.provision.hospital import SiteReplica
from tests.hosts.pair import Pair, find_pair
from tests.hosts.secret_search import readable_by_everybody, secret
from tests.hosts.test_by_hand import typed

pytestmark = pytest.mark.lab
testinfra_hosts = ["lab://dbservers"]
SECRETS = ("oracle_password", "his_password", "bmc_passwords.dbserver-a", "corosync_authkey")


@pytest.fixture
def pair(lab: SiteReplica) -> Pair:
    return find_pair(lab)


@pytest.mark.parametrize("name", ["corosync", "pacemaker"])
def test_the_cluster_runs_and_starts_with_the_server(host, name: str) -> None:
    assert host.service(name).is_running
    assert host.service(name).is_enabled


@pytest.mark.parametrize(
    "path, owner, mode",
    [
        ("/etc/corosync/authkey", "root", 0o400),
        ("/etc/pacemaker/bmc-password-dbserver-a", "root", 0o600),
        ("/usr/local/sbin/bmc-password", "root", 0o755),
        ("/usr/lib/ocf/resource.d/lab/database", "root", 0o755),
        ("/var/lib/pacemaker/cib/cib.xml", "hacluster", 0o600),
    ],
)
def test_file_ownership_is_restricted(host, path: str, owner: str, mode: int) -> None:
    assert (host.file(path).user, host.file(path).mode) == (owner, mode)


@pytest.mark.parametrize("name", SECRETS)
def test_no_secret_is_readable_by_everybody(host, lab: SiteReplica, name: str) -> None:
    assert readable_by_everybody(lab, host.backend.name, secret(lab, name)) == ""


def test_secret_search_finds_a_planted_secret(host, lab: SiteReplica) -> None:
    place = readable_by_everybody(lab, host.backend.name, host.backend.name, "/etc/hostname")
    assert place == "/etc/hostname"


def test_no_secret_is_in_the_clusters_configuration(pair: Pair) -> None:
    text = pair.on_active("cibadmin", "--query").stdout
    assert text
    assert not [name for name in SECRETS if secret(pair.lab, name) in text]


def test_both_links_connect_both_nodes(host) -> None:
    links = host.check_output("corosync-cfgtool -s")
    assert links.count("localhost") == 2
    assert links.count("connected") - links.count("disconnected") == 2


def test_cluster_membership_thread_has_scheduling_priority(host) -> None:
    """Else a busy machine would have healthy nodes fenced."""
    assert host.check_output("ps -o cls= -C corosync").strip() == "RR"


def test_it_listens_on_its_own_links_only(host, lab: SiteReplica) -> None:
    addresses = lab.topology.host(host.backend.name).addresses
    sockets = [line.split() for line in host.check_output("ss -lunpH").splitlines()]
    bound = {line[3].rpartition(":")[0] for line in sockets if "corosync" in line[-1]}
    assert bound == {addresses["interconnect"], addresses["management"]}


def test_safety_critical_cluster_properties_are_set(pair: Pair) -> None:
    properties = {p.get("name"): p.get("value") for p in pair.xml("cibadmin", "--query").iter("nvpair")}
    wanted = {"stonith-enabled": "true", "stonith-action": "off", "no-quorum-policy": "stop", "have-watchdog": "false"}
    assert {name: properties.get(name) for name in wanted} == wanted
    assert properties["migration-threshold"] == "1"


def test_a_database_that_does_not_stop_is_fenced(pair: Pair) -> None:
    operations = pair.xml("cibadmin", "--query", "--scope", "resources").iter("op")
    on_fail = {op.get("id"): op.get("on-fail") for op in operations}
    assert (on_fail["database-stop"], on_fail["storage-stop"]) == ("fence", "fence")


def test_the_group_starts_the_storage_then_the_database_then_the_address(pair: Pair) -> None:
    group = pair.xml("cibadmin", "--query", "--scope", "resources").find("group[@id='g-db']")
    assert group is not None
    assert [resource.get("id") for resource in group.findall("primitive")] == ["storage", "database", "vip"]


def test_everything_runs_and_no_node_fences_itself(pair: Pair) -> None:
    resources = list(pair.xml("crm_mon", "--one-shot", "--output-as=xml").iter("resource"))
    where: dict[str | None, list[str | None]] = {}
    for resource in resources:
        where.setdefault(resource.get("id"), []).extend(node.get("name") for node in resource.findall("node"))
    assert sorted(map(str, where.pop("service-check"))) == ["dbserver-a", "dbserver-b"]
    assert sorted(map(str, where.pop("scan-listener"))) == ["dbserver-a", "dbserver-b"]
    assert len(where.pop("fence-storage")) == 1
    assert where == {
        "fence-dbserver-a": ["dbserver-b"],
        "fence-dbserver-b": ["dbserver-a"],
        "vip-dbserver-a": ["dbserver-a"],
        "vip-dbserver-b": ["dbserver-b"],
        "scan-1": ["dbserver-b"],
        "scan-2": ["dbserver-a"],
        "scan-3": ["dbserver-b"],
        "storage": [pair.active],
        "database": [pair.active],
        "services": [pair.active],
        "vip": [pair.active],
    }
    assert {(resource.get("failed"), resource.get("managed"), resource.get("blocked")) for resource in resources} == {
        ("false", "true", "false")
    }


def test_each_node_can_fence_the_other_and_never_itself(pair: Pair) -> None:
    for own, other in ((pair.active, pair.passive), (pair.passive, pair.active)):
        assert f"fence-{other}" in pair.lab.exec(own, ["stonith_admin", "--list", other], timeout=30).stdout
        assert f"fence-{own}" not in pair.lab.exec(own, ["stonith_admin", "--list", own], check=False).stdout


def apply_configuration(pair: Pair, options: str = "") -> str:
    """Run site.yml on the active node from the task that applies the CIB, and return Ansible's output."""
    result = typed(
        f"ansible-playbook -i {pair.lab.settings.inventory} {ANSIBLE}/site.yml --limit {pair.active} --tags run "
        f"--start-at-task 'Apply the cluster configuration' {options}"
    )
    assert result.returncode == 0, result.stdout + result.stderr
    assert "Apply the cluster configuration]" in result.stdout, result.stdout + result.stderr
    return result.stdout


def test_a_second_run_of_its_configuration_changes_nothing(pair: Pair) -> None:
    assert "changed=0" in apply_configuration(pair)


@pytest.mark.thorough
def test_check_mode_shows_a_manual_change_and_a_real_run_reverts_it(pair: Pair) -> None:
    attribute = ("crm_attribute", "--name", "cluster-recheck-interval")
    original = pair.on_active(*attribute, "--query", "--quiet").stdout.strip()
    pair.on_active(*attribute, "--update", "77s")
    try:
        output = apply_configuration(pair, "--check --diff")
        (removed,) = (line for line in output.splitlines() if line.startswith("- "))
        assert "changed=1" in output
        assert 'value="77s"' in removed
        assert pair.on_active(*attribute, "--query", "--quiet").stdout.strip() == "77s"
        assert "changed=1" in apply_configuration(pair)
        assert pair.on_active(*attribute, "--query", "--quiet").stdout.strip() == original
    finally:
        pair.on_active(*attribute, "--update", original)


def test_fence_agent_refuses_an_untrusted_bmc(host) -> None:
    """An impostor answers at a BMC's address, with an untrusted certificate."""
    script = """cd $(mktemp -d)
    openssl req -x509 -newkey rsa:2048 -nodes -keyout k -out c -subj /CN=x -addext subjectAltName=IP:127.0.0.1 2>&-
    openssl s_server -accept 127.0.0.1:4443 -key k -cert c -www >/dev/null 2>&1 &
    for _ in $(seq 50); do ss -ltnH sport = :4443 | grep -q . && break; sleep 0.1; done
    export $(systemctl show -P Environment pacemaker)
    fence_redfish --ssl-secure -a 127.0.0.1 --ipport 4443 -l a -p x --systems-uri /redfish/v1/Systems/1 -o status 2>&1
    kill $!"""
    assert "CERTIFICATE_VERIFY_FAILED" in host.run(script).stdout


@pytest.mark.parametrize(("trust", "told"), [("ssl_secure=1", False), ("ssl_insecure=1", True)])
def test_fencing_sends_no_password_to_an_untrusted_bmc(host, trust: str, told: bool) -> None:
    script = f"""cd $(mktemp -d)
    openssl req -x509 -newkey rsa:2048 -nodes -keyout k -out c -subj /CN=x -addext subjectAltName=IP:127.0.0.1 2>&-
    sleep 30 2>&- | openssl s_server -accept 127.0.0.1:4444 -key k -cert c >heard 2>&1 &
    for _ in $(seq 50); do ss -ltnH sport = :4444 | grep -q . && break; sleep 0.1; done
    export $(systemctl show -P Environment pacemaker)
    printf '%s\\n' action=off ip=127.0.0.1 ipport=4444 username=a "password_script=/bin/echo word" {trust} \\
      systems_uri=/redfish/v1/Systems/1 | timeout 5 fence_lab_bmc >/dev/null 2>&1
    echo "status $?"
    cat heard
    pkill -f 'accept 127.0.0.1:4444'"""
    output = host.run(script).stdout
    assert "status 0" not in output
    assert ("Authorization: Basic" in output) is told

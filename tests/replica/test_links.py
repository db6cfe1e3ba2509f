"""A broken link of `lab ready` is named while clients are still served, and as the cause after the failure."""

import pytest

from lab.core.wait import wait_until
from lab.health.readiness import RecoveryReadinessReport
from lab.health.runner import run_replica_health_checks
from lab.health.targets import make_replica_health_check_targets
from lab.provision import replicas
from lab.rehearsal.readings.cluster import store_cluster_state
from lab.replica.faults import registry
from lab.replica.faults.processes import is_host_powered_off
from tests.mutants.replica import passive

pytestmark = [pytest.mark.lab, pytest.mark.thorough, pytest.mark.catalogue]

SETTLE = "timeout 30 crm_resource --wait"
APPSERVERS = ("appserver-1", "appserver-2")
EDIT_HAPROXY = "sed -i '{}' /etc/haproxy/haproxy.cfg; systemctl restart haproxy"
# In these scripts, $1 is the active node, and $2 the passive one.
UNGROUP_ADDRESS = f"""cibadmin --query --xpath "//primitive[@id='vip']" >/tmp/vip.xml
cibadmin --delete --force -X '<primitive id="vip"/>'; cibadmin --create -o resources -x /tmp/vip.xml
crm_resource --move -r vip -N $1 || :; {SETTLE}; crm_resource --clear -r vip; {SETTLE}"""
RENAME_CARD = f"""card=$(ip -o route list match $(crm_resource -r vip -g ip) scope link | cut -d' ' -f3)
crm_resource -r vip -p nic -v $card; {SETTLE}; ip link set $card name ens9"""
MISREGISTER = """sed -i "s/$2-vip/$1-vip/" /etc/scan-listener.json; kill $(cat /run/scan-listener.pid)"""
AIM_AT_SURVIVOR = f"""for name in ip systems_uri password_script; do
  crm_resource -r fence-$1 -p $name -v "$(crm_resource -r fence-$2 -g $name)"
done; {SETTLE}"""
ONE_FABRIC = r"""other=$(grep -oE '"([0-9]+\.){3}' /etc/array/host.json | sed -n 2p)
sed -i "/$other/d" /etc/array/host.json"""
PREFER = """cibadmin --create -o constraints -X "<rsc_location id='mine' rsc='g-db' node='$1' score='900'/>" """


@pytest.fixture
def plant(steady_lab):
    """Return a function that runs a script on servers, and returns the failover's state and its reasons' codes."""

    def run(script: str, *hosts: str) -> tuple[str, set[str]]:
        nodes = str(steady_lab.find_active_node()), passive(steady_lab)
        for host in hosts or nodes[1:]:
            steady_lab.exec(host, ["sh", "-ec", script, "sh", *nodes], timeout=90)
        servers = make_replica_health_check_targets(steady_lab, steady_lab.status())
        answer = RecoveryReadinessReport.check_servers(servers).as_dict()["procedures"]["3.1-one-node"]
        return answer["state"], {problem["code"] for problem in answer["problems"] + answer["warnings"]}

    yield run
    replicas.reset(steady_lab)


def test_what_would_fail_later_is_named_now(plant) -> None:
    spare = EDIT_HAPROXY.format("$a server last 127.0.0.1:8077 backup")
    assert plant(spare, *APPSERVERS) == ("ready", set())
    assert plant(PREFER) == ("warning", {"moves-back"})
    plant(EDIT_HAPROXY.format("/default-server/s/ check//"), *APPSERVERS)
    plant("sed -i s/aes256/aes128/ /etc/corosync/corosync.conf", "dbserver-a")
    plant("echo '}' >>/etc/corosync/corosync.conf", "dbserver-b")
    state, codes = plant(ONE_FABRIC)
    assert state == "not ready"
    assert codes >= {"http-no-health-check", "file-not-loaded", "file-invalid", "paths-on-one-fabric"}


@pytest.mark.parametrize(
    ("script", "before", "afterwards"),
    [
        pytest.param(UNGROUP_ADDRESS, "would-run-apart", "run on different nodes", id="apart"),
        pytest.param(RENAME_CARD, "address-cannot-start", "[findif] failed", id="card"),
        pytest.param(MISREGISTER, "scan-misleads", "SCAN sends the clients", id="scan"),
    ],
)
def test_a_cause_is_named_before_and_after_a_crash(steady_lab, plant, tmp_path, script, before, afterwards) -> None:
    def describe_problems() -> str:
        return "\n".join(problem.text for problem in run_replica_health_checks(steady_lab, measure=False).problems)

    state, codes = plant(script)
    assert (state, before in codes) == ("not ready", True), codes
    registry.inject(steady_lab, "kill-database", str(steady_lab.find_active_node()))
    verdict = lambda: store_cluster_state(steady_lab, tmp_path, "now")  # noqa: E731
    wait_until(lambda: afterwards in verdict(), 45, afterwards, interval=2, context=verdict)
    assert afterwards in describe_problems()


def test_a_fence_device_that_would_switch_off_the_survivor_is_named(steady_lab, plant, tmp_path) -> None:
    active, survivor = str(steady_lab.find_active_node()), passive(steady_lab)
    state, codes = plant(AIM_AT_SURVIVOR)
    assert (state, "fences-survivor" in codes) == ("not ready", True), codes
    registry.inject(steady_lab, "freeze", active)
    wait_until(lambda: is_host_powered_off(steady_lab, survivor), 45, "the fencing")
    assert f"the surviving node {survivor} was switched off" in store_cluster_state(
        steady_lab, tmp_path, "now", [active]
    )

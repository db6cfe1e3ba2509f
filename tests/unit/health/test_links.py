"""The links of identity, redundancy and the next start, on short answers. See also tests/replica/test_links.py."""

import socket
import threading
from contextlib import ExitStack
from types import SimpleNamespace

import oracledb
import pytest

from lab.core.settings import PROJECT
from lab.health import oracle_client
from lab.health.checks import cluster, corosync_file, failover, fencing, haproxy, paths, placement, scan
from lab.health.checks.database import read_db_version_and_problems
from lab.health.needed import READ_RULES
from lab.health.parameters import READ_PARAMETERS
from lab.health.server import OLD_STATUS, HealthCheckTarget, format_for_sudoers
from lab.plan.production import DatabaseConnectionSettings, ProductionServerSettings
from lab.services.scan.listener import ScanListener, ScanSettings
from tests.unit.health.test_checks import CRM_MON
from tests.unit.health.test_failover import (
    BMC,
    CE01,
    CRASH,
    FAST_MONITOR,
    HAPROXY,
    SCHEDULER,
    STATISTICS,
    codes,
    replica,
    run,
    simulation,
)

PARTNER = ProductionServerSettings(name="dbserver-b", group="dbservers", ansible_host="b", bmc=BMC.format("dbserver-b"))
SPARE = ProductionServerSettings(name="web3", group="spares", ansible_host="192.0.2.3", bmc=BMC.format("web3"))
PARAMETERS = READ_PARAMETERS.split()[-1]


def parameters(**owners: dict) -> dict:
    lines = []
    for owner, values in owners.items():
        lines.append("<rsc_defaults/>" if owner == "defaults" else f'<primitive id="{owner}"/>')
        lines += [f'<nvpair name="{name}" value="{value}"/>' for name, value in values.items()]
    return {PARAMETERS: f"<xpath-query>{''.join(lines)}</xpath-query>"}


@pytest.mark.parametrize("page", ["docs/how-to/real-servers.md", "docs/zh/how-to/real-servers.md"])
def test_the_documented_sudoers_allow_the_commands(page: str) -> None:
    commands = [failover.SIMULATE % "dbserver-b", failover.SIMULATE_CRASH % FAST_MONITOR, failover.READ_VOTES]
    commands += [fencing.LIST_FENCE_DEVICES % "dbserver-b", READ_RULES, READ_PARAMETERS, OLD_STATUS]
    commands += [corosync_file.VALIDATE, corosync_file.READ_RUNNING, haproxy.VALIDATE]
    commands += [cluster.READ_HEALTH, paths.SHOW_PATHS]
    text = (PROJECT / page).read_text().replace("\\\n  ", "")
    assert [command for command in map(format_for_sudoers, commands) if command not in text] == []


@pytest.mark.parametrize(
    ("settings", "expected"),
    [
        ({"ip": "dbserver-b-bmc", "systems_uri": "/redfish/v1/Systems/1/"}, ""),
        ({"ipaddr": "DBSERVER-B-BMC", "ipport": "623"}, ""),
        ({"ip": "192.0.2.212"}, ""),
        ({}, ""),
        ({"ip": "dbserver-a-bmc"}, "fences-survivor"),
        ({"ip": "dbserver-a-bmc", "pcmk_host_map": "dbserver-b:1"}, "fences-survivor"),
        ({"ip": "web3-bmc"}, "fences-other-server"),
        ({"ip": "192.0.2.99"}, "fences-other-server"),
        ({"ip": "dbserver-b-bmc", "systems_uri": "/redfish/v1/Systems/2"}, "fences-other-server"),
        ({"ip": "dbserver-b-bmc", "systems_uri": "/redfish/v1/Systems/1", "ipport": "8443"}, "fences-other-server"),
        ({"ip": "192.0.2.99", "plug": "4"}, "fence-target-not-known"),
    ],
    ids=str,
)
def test_a_fence_device_must_reach_its_nodes_bmc(settings: dict, expected: str) -> None:
    answers = parameters(bmc=settings) | {"getent": (2, ""), "dbserver-b-bmc": "192.0.2.212 STREAM dbserver-b-bmc"}
    assert codes(run(fencing.check_fence_devices_reach_their_node, answers, peers=(PARTNER, SPARE))) == expected


def test_a_crash_must_leave_the_database_and_its_address_on_one_node() -> None:
    apart = simulation("storage database vip").replace(
        '"vip" role="Started"><node name="dbserver-a"', '"vip" role="Started"><node name="dbserver-b"'
    )
    (problem,) = run(CRASH, {"crm_simulate": apart})
    assert problem.matches("would-run-apart:database on dbserver-a; vip on dbserver-b")


def test_resources_that_run_apart_now_are_named() -> None:
    before, address, after = CRM_MON.partition('<resource id="vip"')
    status = before + address + after.replace("dbserver-b", "dbserver-a", 1)
    assert codes(run(cluster.check_quorum_and_db_resources, {"crm_mon": status})) == "resources-apart"


def test_a_recorded_failure_has_the_agents_reason() -> None:
    failure = '<failures><failure op_key="vip_start_0" exitreason="no such card"/></failures><bans>'
    (problem,) = run(cluster.check_pacemaker_resources, {"crm_mon": CRM_MON.replace("<bans>", failure)})
    assert (problem.subject, problem.text) == ("vip_start_0", "recorded failure: vip_start_0: no such card")


DEFAULT_ROUTE, ON_ETH1 = "default via 192.0.2.1 dev eth0\n", "192.0.2.0/24 dev eth1 proto kernel scope link\n"


@pytest.mark.parametrize(
    ("card", "routes", "link", "reason"),
    [
        ("", DEFAULT_ROUTE + ON_ETH1, "", ""),
        ("eth1:db", DEFAULT_ROUTE + ON_ETH1, "3: eth1", ""),
        ("eth2", DEFAULT_ROUTE, "4: eth2", ""),
        ("", DEFAULT_ROUTE, "", "no network card"),
        ("eth2", ON_ETH1, "", "eth2 is missing"),
        ("eth0", ON_ETH1, "2: eth0", "eth1, not on eth0"),
    ],
)
def test_an_address_needs_its_card_on_this_node(card: str, routes: str, link: str, reason: str) -> None:
    answers = parameters(vip={"ip": "192.0.2.10", "nic": card}) | {"ip": routes, "up": link}
    problems = run(placement.check_addresses_could_start_here, answers)
    assert [(reason in problem.text, problem.severity) for problem in problems] == [(True, "error")] * bool(reason)


def prefer(node: str, score: object, resource: str = "g-db") -> str:
    return f'<rsc_location rsc="{resource}" node="dbserver-{node}" score="{score}"/>'


@pytest.mark.parametrize(
    ("rules", "stickiness", "home"),
    [
        (prefer("a", 250), {"defaults": 100}, ""),  # each of the group's three members sticks
        (prefer("a", 301), {"defaults": 100}, "dbserver-a"),
        (prefer("a", -500, "vip"), {"defaults": 100}, "dbserver-b"),
        (prefer("a", 500) + prefer("b", 400), {"defaults": 100}, ""),
        (prefer("a", 500), {"database": "INFINITY", "defaults": 1}, ""),
        (prefer("b", 50), {}, "dbserver-b"),
        (prefer("a", 5000, "job") + prefer("a", "INFINITY"), {}, ""),
    ],
)
def test_a_preference_above_the_stickiness_is_a_warning(rules: str, stickiness: dict, home: str) -> None:
    answers = parameters(**{owner: {"resource-stickiness": value} for owner, value in stickiness.items()})
    problems = run(placement.check_database_would_stay, answers | {"cibadmin": f"<r>{rules}</r>"}, peers=(PARTNER,))
    assert [(problem.host, problem.severity) for problem in problems] == [(home, "warning")] * bool(home)


SAVED = """# written by hand
totem {
  crypto_cipher: aes256
  token: 3000
  interface {
    linknumber: 0
  }
}
nodelist {
  node {
    ring0_addr: fd00::1
  }
  node {
    ring0_addr: fd00::2
  }
}
logging {
  debug: on
}"""
RUNNING = """totem.crypto_cipher (str) = aes256\ntotem.token (u32) = 3000\nnodelist.local_node_pos (u32) = 0
nodelist.node.0.ring0_addr (str) = fd00::1\nnodelist.node.1.ring0_addr (str) = fd00::2"""
COROSYNC = {"find": "", "corosync": (8, "parser error: line 6"), "corosync-cmapctl": RUNNING, "cat": SAVED}


@pytest.mark.parametrize(
    ("answers", "expected"),
    [
        ({}, []),  # the validator is not asked about the files that Corosync has started with
        ({"find": "/etc/corosync", "corosync": ""}, []),
        ({"find": "/etc/corosync"}, ["file-invalid error"]),
        ({"find": (1, "")}, ["file-invalid error"]),
        (
            {"find": "/etc/corosync", "corosync": (127, ""), "cat": SAVED.replace("::2", "::3")},
            ["not-asked not checked", "file-not-loaded error"],
        ),
        ({"cat": SAVED.replace("aes256", "aes128")}, ["file-not-loaded error"]),
        ({"cat": SAVED.replace("::2", "::3")}, ["file-not-loaded error"]),
        ({"cat": SAVED.replace("token", "# token")}, ["file-not-loaded warning"]),
    ],
)
def test_corosyncs_file_must_be_valid_and_agree_with_what_runs(answers: dict, expected: list) -> None:
    problems = run(corosync_file.check_corosync_would_start_again, COROSYNC | answers)
    assert [f"{problem.code} {problem.severity}" for problem in problems] == expected


def test_an_old_pacemaker_still_gives_its_status() -> None:
    unknown = (64, "unrecognized option '--output-as=xml'")
    answers = {"--output-as=xml": unknown, "crm_simulate": unknown, "id": "1000"}
    assert run(cluster.check_quorum_and_db_resources, answers) == ()
    assert codes(run(SCHEDULER, answers)) == "program-too-old"
    stopped = CRM_MON.replace('with_quorum="true"', 'with_quorum="false"')
    assert codes(run(cluster.check_quorum_and_db_resources, answers | {"crm_mon": stopped})) == "no-quorum"


def with_program(row: str, address: str = "127.0.0.1", statistics: str = STATISTICS) -> dict:
    state = f"1\n# be_name srv_name srv_addr srv_admin_state srv_uweight srv_iweight\nce other {address} 0 1 1"
    return {"python3": f"{statistics.replace('addr', 'addr,bck', 1)}\nce,other,{row}\n\n{state}"}


def test_a_cold_spare_behind_haproxy_is_no_error() -> None:
    assert run(HAPROXY, with_program("DOWN,1,2,,1"), replica()) == ()
    assert [problem.severity for problem in run(HAPROXY, with_program("DOWN,1,2,,1"))] == ["warning"]
    described = run(HAPROXY, with_program("DOWN,1,2,,0", SPARE.ansible_host), peers=(SPARE,))
    assert [problem.severity for problem in described] == ["warning"]
    assert codes(run(HAPROXY, with_program("DOWN,1,2,,0"), peers=(SPARE,))) == "http-program-down"


def test_only_a_program_with_another_beside_it_needs_a_health_check() -> None:
    alone = STATISTICS.replace(f"\n{CE01}", "").replace("UP", "no check")
    file = {"awk": "socket /run/haproxy.sock"}
    assert run(HAPROXY, file | {"python3": alone}) == ()
    assert run(HAPROXY, file | with_program("no check,1,2,,1")) == ()
    assert codes(run(HAPROXY, file | with_program("UP,1,2,,1", statistics=alone))) == "http-no-health-check"


def test_a_real_servers_haproxy_file_is_validated() -> None:
    assert codes(run(HAPROXY, {"haproxy": (1, "")})) == "http-configuration"


@pytest.mark.parametrize(("own_name", "expected"), [("a-vip", []), ("b-vip", ["scan-misleads"])])
def test_scan_is_asked_where_it_sends_clients(monkeypatch, own_name: str, expected: list) -> None:
    settings = ScanSettings(0, 1521, ["XEPDB1"], "127.0.0.1", "/no", own_name, "b-vip", "127.0.0.2", "127.0.0.1")
    lab = SimpleNamespace(
        settings=SimpleNamespace(engine="standin"), topology=SimpleNamespace(scan_addresses=["127.0.0.1"])
    )
    with ScanListener(settings) as listener:
        monkeypatch.setattr(scan, "LISTENER_PORT", listener.server_address[1])
        threading.Thread(target=listener.handle_request, daemon=True).start()
        assert [str(problem.code) for problem in scan.find_wrong_redirects(lab, "a")] == expected


def test_a_logon_goes_past_a_silent_first_address(monkeypatch, tmp_path) -> None:
    monkeypatch.setenv("LAB_STATE", str(tmp_path))
    monkeypatch.setattr(oracle_client, "TCP_TIMEOUT_S", 0.3)
    settings = ScanSettings(0, 1521, [], "127.0.0.1", "/no", "", "", "", "127.0.0.1")  # it knows no service
    with ExitStack() as stack:
        silent = stack.enter_context(socket.create_server(("127.0.0.1", 0), backlog=0))
        stack.enter_context(socket.create_connection(silent.getsockname()))  # the full queue drops further requests
        second = stack.enter_context(ScanListener(settings))
        threading.Thread(target=second.handle_request, daemon=True).start()
        dsn = f"127.0.0.1:{silent.getsockname()[1]},127.0.0.1:{second.server_address[1]}/HIS"
        logon = DatabaseConnectionSettings(dsn=dsn, user="readiness")
        described = PARTNER.model_copy(update={"database": logon})
        monkeypatch.setattr(ProductionServerSettings, "read_password", lambda *_: "x")
        server = HealthCheckTarget(described, None, [])
        server.site.append(server)
        (problem,) = read_db_version_and_problems(server)[1]
    assert oracledb.is_thin_mode()
    assert "DPY-6001" in problem.text, problem  # the second address has answered

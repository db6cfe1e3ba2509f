"""The health checks on recorded output. tests/replica/test_every_fault.py runs them against real faults."""

from pathlib import Path
from types import SimpleNamespace

import pytest
from testinfra.backend.base import BaseBackend

from lab.core.errors import BadInput
from lab.core.problems import Code, Problem, Severity
from lab.health.check import CheckFunction
from lab.health.checks import cluster, system
from lab.health.runner import RunnableHealthCheck
from lab.health.server import HealthCheckTarget
from lab.plan.production import ProductionServerSettings

CRM_MON = Path(__file__).with_name("crm_mon.xml").read_text()
UNIT = {
    "Id": "a.service",
    "Type": "simple",
    "RemainAfterExit": "no",
    "ActiveState": "active",
    "UnitFileState": "enabled",
}


def run(check: CheckFunction, outputs: dict[str, str | None], **target: bool) -> tuple[Problem, ...]:
    """Run a check. outputs: how a command begins -> what it prints; None or no entry makes it fail."""
    known = {"id -u": "0", "systemctl is-active": "", "crm_mon": CRM_MON} | outputs

    def execute(line: str) -> SimpleNamespace:
        stdout = next((text for start, text in known.items() if line.startswith(start)), None)
        return SimpleNamespace(rc=int(stdout is None), stdout=stdout or "", stderr="")

    description = ProductionServerSettings(
        name="dbserver-a", group="dbservers", ansible_host="a", units=("*",), sudo=True
    )
    server = HealthCheckTarget(description, SimpleNamespace(run=execute, backend=BaseBackend), [], **target)
    return RunnableHealthCheck(check, server, ()).run().problems


def codes(check: CheckFunction, outputs: dict[str, str | None]) -> str:
    return " ".join(dict.fromkeys(str(problem.code) for problem in run(check, outputs)))


@pytest.mark.parametrize(
    ("check", "old", "new", "expected"),
    [
        (cluster.check_quorum_and_db_resources, 'with_quorum="true"', 'with_quorum="false"', "no-quorum"),
        (cluster.check_quorum_and_db_resources, 'id="vip"', 'id="other"', "resource-missing"),
        (cluster.check_quorum_and_db_resources, "Started", "Stopped", "resource-stopped"),
        (cluster.check_quorum_and_db_resources, "</resource>", '<node name="c"/></resource>', "resource-twice"),
        (cluster.check_both_nodes_online, 'online="true"', 'online="false"', "node-offline"),
        (cluster.check_both_nodes_online, 'standby="false"', 'standby="true"', "node-state"),
        (cluster.check_both_nodes_online, "nodes>", "none>", "cluster-too-small"),
        (cluster.check_both_nodes_online, 'stonith-enabled="true"', 'stonith-enabled="false"', "fencing-off"),
        (cluster.check_both_nodes_online, '"reach" value="1"', '"reach" value="0"', "lan-unreachable"),
        (cluster.check_pacemaker_resources, 'failed="false"', 'failed="true"', "resource-failed"),
        (cluster.check_pacemaker_resources, 'managed="true"', 'managed="false"', "resource-unmanaged"),
        (
            cluster.check_pacemaker_resources,
            "<bans>",
            '<failures><failure op_key="vip_start"/></failures><bans>',
            "resource-failed",
        ),
        (cluster.check_pacemaker_resources, 'resource="fence-dbserver-a"', 'resource="g-db"', "resource-banned"),
        (cluster.check_pacemaker_resources, "stonith:", "ocf:x:", "no-fence-device resource-banned"),
        (cluster.check_pacemaker_resources, "<", "", "check-failed"),
    ],
)
def test_a_cluster_problem_has_its_code(check: CheckFunction, old: str, new: str, expected: str) -> None:
    assert (codes(check, {}), codes(check, {"crm_mon": CRM_MON.replace(old, new)})) == ("", expected)


@pytest.mark.parametrize(
    "expected, nodes, votes, lost", [(3, 2, 3, 0), (3, 2, 2, 1), (3, 1, 2, 0), (3, 1, 1, 1), (2, 2, 2, 0), (2, 1, 1, 0)]
)
def test_a_lost_quorum_device_is_reported(expected: int, nodes: int, votes: int, lost: int) -> None:
    output = f"Nodes:  {nodes}\nExpected votes:  {expected}\nHighest expected: 3\nTotal votes:  {votes}\n"
    assert codes(cluster.check_quorum_device_votes, {"corosync-quorumtool": output}) == "quorum-device-lost" * lost


@pytest.mark.parametrize(
    ("changed", "expected"),
    [
        ({}, ""),
        ({"ActiveState": "inactive"}, "unit-stopped"),
        ({"ActiveState": "failed"}, "unit-failed"),
        ({"UnitFileState": "disabled"}, "unit-disabled"),
        ({"UnitFileState": "static"}, ""),
        ({"MainPID": "412"}, "unit-hangs"),
        ({"Type": "oneshot", "ActiveState": "inactive"}, ""),
        ({"Type": "oneshot", "RemainAfterExit": "yes", "ActiveState": "inactive"}, "unit-stopped"),
        ({"Id": system.NIGHTLY_TIMER, "ActiveState": "inactive"}, ""),
        ({"Id": system.NIGHTLY_TIMER, "ActiveState": "inactive", "UnitFileState": "disabled"}, "unit-disabled"),
        ({"Id": "ce@00.service", "NRestarts": "3", "InactiveExitTimestampMonotonic": "980000000"}, "unit-crashed"),
        ({"Id": "ce@00.service", "NRestarts": "3", "InactiveExitTimestampMonotonic": "1"}, ""),
        ({"NRestarts": "3", "InactiveExitTimestampMonotonic": "980000000"}, ""),
    ],
)
def test_a_unit_problem_has_its_code(changed: dict[str, str], expected: str) -> None:
    unit = "".join(f"{key}={value}\n" for key, value in (UNIT | changed).items())
    assert (
        codes(system.check_systemd_units_running, {system.UNITS: f"{unit}\nUptime=1000.0\nStopped=7 412\n"}) == expected
    )


def test_a_missing_right_is_reported_and_is_no_pass() -> None:
    (problem,) = run(cluster.check_corosync_links, {"id -u": "1000"})
    assert problem.matches("no-right:sudo corosync-cfgtool -s")
    assert problem.severity is Severity.NOT_CHECKED


def test_a_symptom_compares_code_and_subject() -> None:
    problem = Code.UNIT_STOPPED("haproxy.service")
    assert problem.matches("unit-hangs|unit-stopped:hap*")
    assert not problem.matches("unit-stopped:ce*")
    with pytest.raises(BadInput):
        problem.matches("is stopped")


def test_a_database_that_refuses_clients_is_a_problem_only_in_the_primary_site() -> None:
    outputs: dict[str, str | None] = {"crm_mon": CRM_MON.replace('"reach"', '"no_answer"')}
    assert codes(cluster.check_both_nodes_online, outputs) == "node-gets-no-answer"
    assert run(cluster.check_both_nodes_online, outputs, in_primary_site=False) == ()


@pytest.mark.parametrize(
    ("role", "offline_nodes", "reported"), [("Started", 0, True), ("Started", 1, False), ("Stopped", 1, True)]
)
def test_a_clone_is_stopped_only_if_an_online_node_lacks_it(role: str, offline_nodes: int, reported: bool) -> None:
    clone = "".join(f'<resource id="c" resource_agent="ocf:x:c" role="{each}"/>' for each in (role, "Stopped"))
    status = CRM_MON.replace("<resources>", f"<resources><clone>{clone}</clone>")
    status = status.replace('online="true"', 'online="false"', offline_nodes)
    assert codes(cluster.check_pacemaker_resources, {"crm_mon": status}) == "resource-stopped" * reported

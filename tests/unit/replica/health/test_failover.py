"""The checks that ask Pacemaker and HAProxy, on short answers. See also tests/replica/test_failover_readiness.py."""

from __future__ import annotations

from types import SimpleNamespace
from unittest.mock import Mock

import pytest
from testinfra.backend.base import BaseBackend

from lab.core.problems import Problem, Severity
from lab.core.settings import PROJECT
from lab.plan.production import ProductionServerSettings
from lab.replica.health.check import CheckFunction
from lab.replica.health.checks import failover
from lab.replica.health.checks.haproxy import check_haproxy_uses_every_program
from lab.replica.health.readiness import NEVER_READY
from lab.replica.health.runner import RunnableHealthCheck
from lab.replica.health.server import HealthCheckTarget
from tests.unit.replica.health.test_checks import CRM_MON  # the database runs on dbserver-b

Answer = str | tuple[int, str] | OSError  # the output, the exit status with the output, or the connection's error
SCHEDULER = failover.check_scheduler_would_fail_over
FENCER = failover.check_fencer_has_device_for_active_node
QUORUM = failover.check_quorum_survives_active_node
HAPROXY = check_haproxy_uses_every_program
CE01 = "ce,ce01,UP,1,2,127.0.0.1:8001"
STATISTICS = f"# pxname,svname,status,weight,type,addr\nhis,FRONTEND,OPEN,,0,\nce,ce00,UP,1,2,127.0.0.1:8000\n{CE01}"


def simulation(started: str, details: str = "", node: str = "dbserver-a") -> str:
    resources = "".join(
        f'<resource id="{name}" role="Started"><node name="{node}"/></resource>' for name in started.split()
    )
    return f"<r>{details}<revised_cluster_status><resources>{resources}</resources></revised_cluster_status></r>"


HEALTHY: dict[str, Answer] = {
    "id": "0",
    "systemctl": "active",
    "crm_mon": CRM_MON,
    "crm_simulate": simulation("storage database vip"),
    "cibadmin": "<constraints/>",
    "stonith_admin": '<r><list count="1"><item name="device">bmc</item></list></r>',
    "corosync-quorumtool": "Total votes:  3\nQuorum:  2\n",
    "awk": "socket /run/haproxy.sock\nserver ce/ce00\nserver ce/ce01",
    "python3": STATISTICS,
    "sed": "",
}


def run(
    check: CheckFunction,
    answers: dict[str, Answer],
    lab: Mock | None = None,
    in_primary_site: bool = True,
    name: str = "dbserver-a",
) -> tuple[Problem, ...]:
    """Run a check on a healthy server, on which the programs in `answers` answer differently."""

    def execute(line: str) -> SimpleNamespace:
        answer = (HEALTHY | answers)[line.split()[0]]
        if isinstance(answer, OSError):
            raise answer
        status, output = (0, answer) if isinstance(answer, str) else answer
        return SimpleNamespace(rc=status, stdout=output, stderr="")

    description = ProductionServerSettings(name=name, group="dbservers", ansible_host="a")
    host = SimpleNamespace(run=execute, backend=BaseBackend)
    server = HealthCheckTarget(description, host, [], lab=lab, in_primary_site=in_primary_site)
    server.site.append(server)
    return RunnableHealthCheck(check, server, ()).run().problems


def codes(problems: tuple[Problem, ...]) -> str:
    return " ".join(str(problem.code) for problem in problems)


def replica(*own_programs: str) -> Mock:
    """Return a replica of the sample, or of a site whose application has these programs."""
    lab = Mock()
    lab.hospital.site.application_settings = Mock(program_numbers=own_programs) if own_programs else None
    return lab


@pytest.mark.parametrize("answer", [(127, ""), "", "Unknown command", "<r/>", TimeoutError("too slow")], ids=repr)
@pytest.mark.parametrize(
    ("check", "program"),
    [(SCHEDULER, "crm_simulate"), (FENCER, "stonith_admin"), (QUORUM, "corosync-quorumtool"), (HAPROXY, "python3")],
)
def test_what_cannot_be_asked_is_not_checked(check: CheckFunction, program: str, answer: Answer) -> None:
    assert run(check, {}) == ()
    (problem,) = run(check, {program: answer})
    assert problem.severity is Severity.NOT_CHECKED
    assert problem.matches(NEVER_READY)


def test_a_pair_whose_passive_node_is_not_described_is_not_checked() -> None:
    assert codes(run(SCHEDULER, {}, name="dbserver-b")) == "not-asked"


@pytest.mark.parametrize(
    ("details", "reason"),
    [
        ("", "see the scores"),
        ('<actions><rsc_action resource="vip" reason="unrunnable job start"/></actions>', "unrunnable job start"),
        ('<node_weight id="vip" node="dbserver-a" score="0"/>', "lacks the capacity"),
        ('<node_weight id="vip" node="dbserver-a" score="-INFINITY"/>', "see the scores"),
        (
            '<node_history><node name="dbserver-a"><resource_history id="vip" fail-count="3"/></node></node_history>',
            "the fail count of vip is 3",
        ),
    ],
)
def test_a_resource_that_would_not_start_is_reported_with_the_reason(details: str, reason: str) -> None:
    (problem,) = run(SCHEDULER, {"crm_simulate": simulation("storage database", details)})
    assert problem.matches("failover-blocked:vip")
    assert reason in problem.text


def test_only_constraints_that_tie_the_database_to_something_else_are_named() -> None:
    rules = """<constraints><rsc_colocation id="apart" rsc="g-db" with-rsc="job"/>
    <rsc_order id="inner" first="storage" then="vip"/><rsc_order id="other" first="a" then="b"/>
    <rsc_ticket id="site" rsc="database" ticket="main"/></constraints>"""
    (problem,) = run(SCHEDULER, {"crm_simulate": simulation(""), "cibadmin": rules})
    assert problem.text.endswith("check the constraint apart, site")


@pytest.mark.parametrize(
    "answers",
    [
        pytest.param({"crm_simulate": (1, simulation(""))}, id="stuck transition"),
        pytest.param({"crm_simulate": simulation("storage database vip", node="dbserver-b")}, id="not moved"),
        pytest.param({"crm_simulate": simulation(""), "cibadmin": (1, "")}, id="constraints not read"),
    ],
)
def test_an_incomplete_failover_is_an_error(answers: dict[str, Answer]) -> None:
    assert codes(run(SCHEDULER, answers)) == "failover-blocked"


@pytest.mark.parametrize("attribute", ["online", "managed", "stonith-enabled"])
def test_a_cause_that_another_check_names_is_not_repeated(attribute: str) -> None:
    status = CRM_MON.replace(f'{attribute}="true"', f'{attribute}="false"')
    assert run(SCHEDULER, {"crm_mon": status, "crm_simulate": simulation("")}) == ()


@pytest.mark.parametrize(
    ("levels", "reported"),
    [
        (['target="dbserver-b" devices="bmc,gone"'], True),
        (['target-pattern="^db" devices="gone"'], True),
        (['target-attribute="reach" target-value="1" devices="gone"'], True),
        (['target="dbserver-a" devices="gone"'], False),
        (['target="dbserver-b" devices="gone"', 'target="dbserver-b" devices="bmc"'], False),
    ],
)
def test_fencing_needs_all_devices_of_one_level(levels: list[str], reported: bool) -> None:
    topology = "".join(f"<fencing-level {level}/>" for level in levels)
    assert codes(run(FENCER, {"cibadmin": f"<r>{topology}</r>"})) == "failover-without-fencing" * reported


def test_fencing_needs_a_device_for_the_active_node() -> None:
    assert codes(run(FENCER, {"stonith_admin": '<r><list count="0"/></r>'})) == "failover-without-fencing"


@pytest.mark.parametrize(
    ("quorum", "flag", "expected"),
    [(1, "2Node", ""), (2, "", "failover-without-quorum"), (2, "AutoTieBreaker", "not-asked")],
)
def test_the_remaining_node_needs_the_quorum(quorum: int, flag: str, expected: str) -> None:
    answer = f"Total votes:  2\nQuorum:  {quorum}\nFlags: Quorate {flag}"
    assert codes(run(QUORUM, {"corosync-quorumtool": answer})) == expected


@pytest.mark.parametrize("page", ["docs/how-to/real-servers.md", "docs/zh/how-to/real-servers.md"])
def test_the_documented_sudoers_allow_the_commands(page: str) -> None:
    for command in (failover.SIMULATE, failover.LIST_FENCE_DEVICES, failover.READ_RULES, failover.READ_VOTES):
        assert command.replace("%s", "dbserver-b").replace("'", "") in (PROJECT / page).read_text()


@pytest.mark.parametrize(
    ("old", "new", "expected", "while_standing_by"),
    [
        ("ce01,UP", "ce01,UP 1/2", "", ""),
        ("ce01,UP", "ce01,no check", "", ""),
        ("ce01,UP", "ce01,DOWN", "http-program-down", ""),
        ("ce01,UP", "ce01,DRAIN", "http-not-used", ""),
        ("ce01,UP", "ce01,MAINT", "http-not-used", "http-not-used"),
        ("ce01,UP,1", "ce01,UP,0", "http-not-used", "http-not-used"),
        (CE01, "", "http-not-used", "http-not-used"),
        ("OPEN", "PAUSED", "http-not-used", "http-not-used"),
    ],
)
def test_what_haproxy_does_not_use_is_reported(old: str, new: str, expected: str, while_standing_by: str) -> None:
    answers: dict[str, Answer] = {"python3": STATISTICS.replace(old, new)}
    for lab in (None, replica(), replica("00", "01")):
        assert codes(run(HAPROXY, answers, lab)) == expected
    assert codes(run(HAPROXY, answers, replica(), in_primary_site=False)) == expected
    assert codes(run(HAPROXY, answers, replica("00", "01"), in_primary_site=False)) == while_standing_by


@pytest.mark.parametrize(("port", "expected"), [("8080", ""), ("9090", "http-not-used")])
def test_a_single_program_is_expected_on_its_own_port(port: str, expected: str) -> None:
    statistics = STATISTICS.replace(CE01, "").replace(":8000", ":8080")
    assert codes(run(HAPROXY, {"python3": statistics, "sed": port}, replica("00"))) == expected


def test_a_real_server_needs_a_socket_only_if_it_runs_haproxy() -> None:
    assert codes(run(HAPROXY, {"awk": ""})) == "not-asked"
    assert run(HAPROXY, {"awk": "", "systemctl": (1, "")}) == ()

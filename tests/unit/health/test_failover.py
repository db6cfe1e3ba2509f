"""The checks that ask Pacemaker and HAProxy, on short answers. See also tests/replica/test_failover_readiness.py."""

from types import SimpleNamespace
from unittest.mock import Mock

import pytest
from testinfra.backend.base import BaseBackend

from lab.core.problems import Problem, Severity
from lab.health.check import CheckFunction
from lab.health.checks import cluster, failover, fencing, placement
from lab.health.checks.haproxy import check_haproxy_uses_every_program
from lab.health.links import is_unanswered
from lab.health.runner import RunnableHealthCheck
from lab.health.server import HealthCheckTarget
from lab.plan.production import ProductionServerSettings
from tests.unit.health.test_checks import CRM_MON  # the database runs on dbserver-b

Answer = str | tuple[int, str] | OSError  # the output, the exit status with the output, or the connection's error
SCHEDULER = failover.check_scheduler_would_fail_over
CRASH = failover.check_scheduler_would_recover_database
FENCER = fencing.check_fencer_has_device_for_active_node
QUORUM = failover.check_quorum_survives_active_node
HAPROXY = check_haproxy_uses_every_program
BMC = "https://{}-bmc/redfish/v1/Systems/1"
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
    "test": (1, ""),
    "haproxy": "",
}


def run(
    check: CheckFunction,
    answers: dict[str, Answer],
    lab: Mock | None = None,
    in_primary_site: bool = True,
    name: str = "dbserver-a",
    peers: tuple[ProductionServerSettings, ...] = (),
) -> tuple[Problem, ...]:
    """Run a check on a healthy server, on which the programs in `answers` answer differently."""

    def execute(line: str) -> SimpleNamespace:
        known = HEALTHY | answers
        words = line.removesuffix(" haproxy").split()
        answer = known.get(words[-1], known[words[0]])  # by its last argument, or else by its program
        if isinstance(answer, OSError):
            raise answer
        status, output = (0, answer) if isinstance(answer, str) else answer
        return SimpleNamespace(rc=status, stdout=output, stderr=output if status else "")

    description = ProductionServerSettings(name=name, group="dbservers", ansible_host="a", bmc=BMC.format(name))
    host = SimpleNamespace(run=execute, backend=BaseBackend)
    server = HealthCheckTarget(description, host, [], replica=lab, in_primary_site=in_primary_site)
    server.site += [server, *(HealthCheckTarget(peer, host, server.site) for peer in peers)]
    return RunnableHealthCheck(check, server, ()).run().problems


def codes(problems: tuple[Problem, ...]) -> str:
    return " ".join(str(problem.code) for problem in problems)


def replica(*own_programs: str) -> Mock:
    """Return a replica of the sample, or of a site whose application has these programs."""
    lab = Mock()
    lab.site.application_settings = Mock(program_numbers=own_programs) if own_programs else None
    return lab


@pytest.mark.parametrize("answer", [(127, ""), "", "Unknown command", "<r/>", TimeoutError("too slow")], ids=repr)
@pytest.mark.parametrize(
    ("check", "program"),
    [
        (SCHEDULER, "crm_simulate"),
        (CRASH, "crm_simulate"),
        (FENCER, "stonith_admin"),
        (QUORUM, "corosync-quorumtool"),
        (HAPROXY, "python3"),
    ],
)
def test_what_cannot_be_asked_is_not_checked(check: CheckFunction, program: str, answer: Answer) -> None:
    assert run(check, {}) == ()
    (problem,) = run(check, {program: answer})
    assert problem.severity is Severity.NOT_CHECKED
    assert is_unanswered(problem)


def test_a_pair_whose_passive_node_is_not_described_is_not_checked() -> None:
    assert codes(run(SCHEDULER, {}, name="dbserver-b")) == "not-described"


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


FAST_MONITOR = "database_monitor_1000@dbserver-b=7"
RECOVERED = simulation("storage database vip")
BLOCKED = simulation("storage database").replace('id="database"', 'id="database" blocked="true"')
IGNORED = RECOVERED.replace('id="database"', 'id="database" failure_ignored="true"')


@pytest.mark.parametrize(
    ("fast", "slow", "reason"),
    [
        (RECOVERED, RECOVERED, ""),
        (simulation("storage database vip", node="dbserver-b"), RECOVERED, ""),  # a restart in place
        (IGNORED, RECOVERED, ""),
        (IGNORED, IGNORED, "on-fail=ignore"),
        (BLOCKED, RECOVERED, "blocked; check on-fail of database_monitor_1000"),
        (RECOVERED, BLOCKED, "blocked; check on-fail of database_monitor_10000"),
        (simulation("storage"), RECOVERED, "database, vip would stay stopped"),
    ],
)
def test_each_monitor_must_lead_to_a_recovery(fast: str, slow: str, reason: str) -> None:
    problems = run(CRASH, {FAST_MONITOR: fast, "crm_simulate": slow})
    assert [reason in problem.text for problem in problems] == [True] * bool(reason)
    assert all(problem.severity is Severity.ERROR for problem in problems)


def test_a_database_without_a_monitor_is_an_error() -> None:
    assert run(cluster.check_resources_are_monitored, {}) == ()
    status = CRM_MON.replace(' interval="10000ms"', "").replace(' interval="1000ms"', "")  # as a probe is shown
    (problem,) = run(cluster.check_resources_are_monitored, {"crm_mon": status})
    assert problem.matches("monitor-off:database")


JOB = '<resource id="job" resource_agent="ocf:pacemaker:Dummy" role="Started" managed="true" failed="false"/>'
TROUBLES = {  # in crm_mon's output
    "banned": ("<bans>", '<bans><ban id="licence" resource="job" node="dbserver-a"/>'),
    "stopped": (JOB, JOB.replace("Started", "Stopped")),
    "unmanaged": (JOB, JOB.replace('managed="true"', 'managed="false"')),
    "failed": ("<bans>", '<failures><failure op_key="job_monitor_10000"/></failures><bans>'),
}
STORAGE = '<resource id="storage"'


def resource_set(*names: str) -> str:
    members = "".join(f'<resource_ref id="{name}"/>' for name in names)
    return f"<resource_set>{members}</resource_set>"


@pytest.mark.parametrize("target", ['rsc="g-db">', 'rsc-pattern="^g-">', f">{resource_set('g-db')}"])
def test_a_pin_is_found_however_it_names_the_resource(target: str) -> None:
    rules = f'<r><rsc_location node="dbserver-b" score="INFINITY" {target}</rsc_location></r>'
    (problem,) = run(placement.check_no_resource_pinned_to_node, {"cibadmin": rules})
    assert problem.matches("resource-pinned:g-db")


@pytest.mark.parametrize("trouble", TROUBLES)
@pytest.mark.parametrize(
    ("before", "constraint", "severity"),
    [
        ("</resources>", "", "warning"),
        ("</group>", "", "warning"),
        (STORAGE, "", "error"),
        ("</resources>", '<rsc_order first="job" then="g-db"/>', "error"),
        ("</resources>", '<rsc_order first="job" then="g-db" kind="Optional"/>', "warning"),
        ("</resources>", '<rsc_order first="database" then="job"/>', "warning"),
        ("</resources>", '<rsc_colocation rsc="vip" with-rsc="job" score="INFINITY"/>', "error"),
        ("</resources>", '<rsc_colocation rsc="vip" with-rsc="job" score="50"/>', "warning"),
        ("</resources>", f"<rsc_order>{resource_set('job', 'g-db')}</rsc_order>", "error"),
        ("</resources>", f"<rsc_order>{resource_set('g-db')}{resource_set('job')}</rsc_order>", "warning"),
        ("</resources>", f'<rsc_colocation score="INFINITY">{resource_set("job", "vip")}</rsc_colocation>', "error"),
        ("</resources>", '<rsc_colocation rsc="job" with-rsc="g-db" score="INFINITY"/>', "warning"),
    ],
)
def test_only_a_resource_that_the_service_needs_gives_an_error(
    trouble: str, before: str, constraint: str, severity: str
) -> None:
    status = CRM_MON.replace(before, JOB + before).replace(*TROUBLES[trouble])
    problems = run(cluster.check_pacemaker_resources, {"crm_mon": status, "cibadmin": f"<r>{constraint}</r>"})
    is_own_choice = (trouble, severity) == ("banned", "warning")
    assert [problem.severity for problem in problems] == ([] if is_own_choice else [severity])


@pytest.mark.parametrize("resource", ["fence-storage", "g-db", "vip"])
def test_a_ban_of_a_fence_device_or_of_the_service_is_an_error(resource: str) -> None:
    status = CRM_MON.replace("<bans>", f'<bans><ban id="cli-ban-it" resource="{resource}" node="dbserver-a"/>')
    (problem,) = run(cluster.check_pacemaker_resources, {"crm_mon": status})
    assert problem.severity is Severity.ERROR


@pytest.mark.parametrize(
    ("resource", "score", "end", "severity"),
    [
        ("g-db", "INFINITY", "2999-02-04 01:58:49 +08:00", "error"),
        ("g-db", "INFINITY", "2999-W05", "error"),
        ("g-db", "INFINITY", "2020-02-04 01:58:49 +08:00", ""),
        ("g-db", "INFINITY", "2020-02-04 01:58:49Z", ""),
        ("g-db", "50", "2999-02-04", ""),
        ("job", "INFINITY", "2999-02-04", ""),
    ],
)
def test_a_move_pins_a_resource_until_its_lifetime_ends(resource: str, score: str, end: str, severity: str) -> None:
    rules = f"""<r><rsc_location id="cli-prefer" rsc="{resource}"><rule score="{score}">
    <expression attribute="#uname" operation="eq" value="dbserver-b"/><date_expression operation="lt" end="{end}"/>
    </rule></rsc_location></r>"""
    problems = run(placement.check_no_resource_pinned_to_node, {"cibadmin": rules})
    assert " ".join(problem.severity for problem in problems) == severity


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
    [(1, "2Node", ""), (2, "", "failover-without-quorum"), (2, "AutoTieBreaker", "tie-not-known")],
)
def test_the_remaining_node_needs_the_quorum(quorum: int, flag: str, expected: str) -> None:
    answer = f"Total votes:  2\nQuorum:  {quorum}\nFlags: Quorate {flag}"
    assert codes(run(QUORUM, {"corosync-quorumtool": answer})) == expected


@pytest.mark.parametrize(
    ("old", "new", "expected", "while_standing_by"),
    [
        ("ce01,UP", "ce01,UP 1/2", "", ""),
        ("ce01,UP", "ce01,no check", "http-no-health-check", "http-no-health-check"),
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


def with_server(name: str, status: str, flags: int, weight: int = 1, weight_in_file: int = 1) -> dict[str, Answer]:
    """Return HAProxy's answer with this server added or replaced. Without a status, `show stat` does not list it."""
    rows = [row for row in STATISTICS.splitlines() if f",{name}," not in row]
    rows += [f"ce,{name},{status},{weight},2,127.0.0.1:8001"] if status else []
    state = (
        f"1\n# be_name srv_name srv_admin_state srv_uweight srv_iweight\nce {name} {flags} {weight} {weight_in_file}"
    )
    return {"python3": "\n".join([*rows, "", state])}


@pytest.mark.parametrize(
    ("answers", "real_server", "on_replica"),
    [
        pytest.param(with_server("spare1", "MAINT", 5), "warning", "", id="disabled in the file"),
        pytest.param(with_server("spare1", "DOWN", 0, 0, 0), "warning", "", id="weight 0 in the file"),
        pytest.param(with_server("spare1", "MAINT (resolution)", 32), "warning", "", id="an empty DNS slot"),
        pytest.param(with_server("spare1", "MAINT", 1), "error", "error", id="disabled at run time"),
        pytest.param(with_server("spare1", "UP", 0, 0, 1), "error", "error", id="weight 0 at run time"),
        pytest.param(with_server("spare1", "DOWN", 4), "error", "error", id="enabled at run time, and down"),
        pytest.param(with_server("ce01", "MAINT (resolution)", 32), "error", "error", id="a name is not resolved"),
        pytest.param(with_server("ce01", "MAINT", 5), "warning", "error", id="a replica has this program"),
        pytest.param(with_server("ce01", "", 0), "warning", "error", id="its backend is disabled"),
    ],
)
def test_what_the_file_declares_unused_is_no_error(answers: dict, real_server: str, on_replica: str) -> None:
    assert [problem.severity for problem in run(HAPROXY, answers)] == [real_server]
    assert " ".join(problem.severity for problem in run(HAPROXY, answers, replica())) == on_replica


@pytest.mark.parametrize(("routed", "severity"), [("ce", "error"), ("other", "warning")])
def test_a_backend_that_gets_requests_needs_a_program(routed: str, severity: str) -> None:
    answer = str(with_server("ce01", "MAINT", 5)["python3"]).replace("ce,ce00", "other,ce00")
    (problem,) = run(HAPROXY, {"python3": answer, "awk": f"socket /run/haproxy.sock\nrouted {routed}"})
    assert problem.severity == severity


def test_a_file_that_declares_every_server_unused_is_an_error() -> None:
    answer = str(with_server("ce01", "MAINT", 5)["python3"]).replace("ce,ce00,UP,1,2,127.0.0.1:8000\n", "")
    (problem,) = run(HAPROXY, {"python3": answer, "awk": "socket /run/haproxy.sock"})
    assert problem.severity is Severity.ERROR


@pytest.mark.parametrize(("port", "expected"), [("8080", ""), ("9090", "http-not-used")])
def test_a_single_program_is_expected_on_its_own_port(port: str, expected: str) -> None:
    statistics = STATISTICS.replace(CE01, "").replace(":8000", ":8080")
    assert codes(run(HAPROXY, {"python3": statistics, "sed": port}, replica("00"))) == expected


def test_a_real_server_needs_a_socket_only_if_it_runs_haproxy() -> None:
    assert codes(run(HAPROXY, {"awk": ""})) == "not-asked"
    assert run(HAPROXY, {"awk": "", "systemctl": (1, "")}) == ()


def with_health(colour: str | None, strategy: str, value: str) -> dict[str, Answer]:
    """Return the answers of a cluster whose passive node has the attribute `#health-disk`."""
    settings = f"""<r><nvpair name="node-health-strategy" value="{strategy}"/><node_state uname="dbserver-a"/>
    <nvpair name="#health-disk" value="{value}"/><node_state uname="dbserver-b"/>
    <nvpair name="#health-cpu" value="0"/></r>"""
    status = CRM_MON.replace(' health="green"', f' health="{colour}"' if colour else "", 1)
    return {"crm_mon": status, cluster.READ_HEALTH.split()[-1]: settings}


@pytest.mark.parametrize(
    ("colour", "strategy", "value", "severity"),
    [
        ("red", "migrate-on-red", "red", "error"),
        (None, "migrate-on-red", "red", "error"),
        ("red", "only-green", "-INFINITY", "error"),
        ("yellow", "only-green", "yellow", "error"),
        ("red", "none", "red", "warning"),
        ("red", "progressive", "red", "warning"),
        ("yellow", "migrate-on-red", "yellow", None),
    ],
)
def test_a_health_attribute_is_named_in_place_of_its_effects(colour, strategy: str, value: str, severity) -> None:
    answers = with_health(colour, strategy, value) | {"crm_simulate": simulation("")}
    problems = run(cluster.check_health_attributes, answers)
    expected = [("#health-disk", "dbserver-a", severity)] if severity else []
    assert [(problem.subject, problem.host, problem.severity) for problem in problems] == expected
    assert codes(run(SCHEDULER, answers)) == ("" if severity == "error" else "failover-blocked")


@pytest.mark.parametrize(("colour", "expected"), [("red", "node-health not-asked"), ("green", ""), (None, "")])
def test_health_attributes_need_no_right_until_a_node_shows_a_colour(colour: str | None, expected: str) -> None:
    answers = with_health(colour, "", "") | {cluster.READ_HEALTH.split()[-1]: (1, "")}
    assert codes(run(cluster.check_health_attributes, answers)) == expected

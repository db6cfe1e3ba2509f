"""`lab status` reports what would stop a failover, or keep HAProxy from a program, while clients are still served."""

from typing import NamedTuple

import pytest

from lab.core.problems import Problem, Severity
from lab.core.wait import wait_until
from lab.health.checks.replica import HAPROXY
from lab.health.runner import run_checks, run_replica_health_checks
from lab.health.targets import make_replica_health_check_targets
from lab.provision.hospital import SiteReplica
from lab.rehearsal.run.health import wait_for_steady_state
from tests.mutants.replica import passive

pytestmark = [pytest.mark.lab, pytest.mark.thorough, pytest.mark.catalogue]


class Breakage(NamedTuple):
    """A shell script, the problem that it must cause, and a part of that problem's text."""

    script: str
    symptom: str
    reason: str = ""


def create(section: str, xml: str) -> str:
    return f'cibadmin --create -o {section} -X "{xml}"\n'


def on_fail(action: str, monitor: str = "database-monitor") -> str:
    return f"""cibadmin --modify -o resources -X "<op id='{monitor}' on-fail='{action}'/>"\n"""


def tell_haproxy(command: str) -> str:
    return f"""python3 -c "import runpy; runpy.run_path('/opt/his/httpserver')['ask']('{command}')" """


JOB = create("resources", "<primitive id='job' class='ocf' provider='pacemaker' type='Dummy'/>")
SETTLE = "timeout 30 crm_resource --wait\n"
RULE = "<rule id='r' score='-INFINITY'><expression id='e' attribute='licensed' operation='not_defined'/></rule>"
BLOCKED = "failover-blocked:*database*"
CRASH = "crash-not-recovered:database"
# These run on the passive node. $1 is the active node, and $2 the passive one.
CLUSTER = {
    "colocation": Breakage(
        JOB
        + create("constraints", "<rsc_location id='home' rsc='job' node='$2' score='50000'/>")
        + SETTLE
        + create("constraints", "<rsc_colocation id='apart' rsc='g-db' with-rsc='job' score='-INFINITY'/>"),
        BLOCKED,
        "constraint apart",
    ),
    "node-attribute": Breakage(
        "crm_attribute -N $1 -n licensed -v yes\n"
        + create("constraints", f"<rsc_location id='licence' rsc='g-db'>{RULE}</rsc_location>"),
        BLOCKED,
        "constraint licence",
    ),
    "utilization": Breakage(
        "crm_attribute -N $1 -z -n cpu -v 4; crm_resource -r database -z -p cpu -v 2\n"
        "crm_attribute -n placement-strategy -v utilization",
        BLOCKED,
        "capacity",
    ),
    "order": Breakage(
        JOB
        + "crm_resource -r job --meta -p target-role -v Stopped\n"
        + SETTLE
        + create("constraints", "<rsc_order id='job-first' first='job' then='g-db' symmetrical='false'/>"),
        BLOCKED,
        "unrunnable job start",
    ),
    "fail-count": Breakage("attrd_updater -n 'fail-count-database#start_0' -U INFINITY", BLOCKED, "fail count"),
    "ban-of-a-member": Breakage("crm_resource --ban -r vip -N $2", "failover-blocked:*vip*", "cli-ban-vip"),
    "crash-blocks": Breakage(on_fail("block"), CRASH, "blocked"),
    "crash-stops": Breakage(on_fail("stop"), CRASH, "stay stopped"),
    "crash-is-ignored": Breakage(on_fail("ignore") + on_fail("ignore", "database-monitor-again"), CRASH, "ignore"),
    "no-monitor": Breakage(
        """for op in database-monitor database-monitor-again; do cibadmin --delete -X "<op id='$op'/>"; done""",
        "monitor-off:database",
    ),
    "moved-for-a-month": Breakage(
        "crm_resource --move -r g-db -N $2 --lifetime P30D\n" + SETTLE, "resource-pinned:g-db"
    ),
    "fence-hosts": Breakage(
        "for device in fence-$1 fence-storage; do crm_resource -r $device -p pcmk_host_list -v old-name; done",
        "failover-without-fencing",
    ),
    "fence-levels": Breakage(
        """for by in bmc storage; do cibadmin --modify -X "<fencing-level id='$1-by-$by' devices='gone'/>"; done""",
        "failover-without-fencing",
    ),
}
RESTORE_CLUSTER = f"""cibadmin --replace -o configuration -x /tmp/configuration.xml
attrd_updater -n 'fail-count-database#start_0' -D; {SETTLE}"""
UNUSED = "http-not-used:ce/ce01"
HTTP_SERVER = {
    "old-port": Breakage(tell_haproxy("set server ce/ce01 addr 127.0.0.1 port 8099"), "http-program-down:ce/ce01"),
    "port-of-ce00": Breakage(tell_haproxy("set server ce/ce01 addr 127.0.0.1 port 8000"), UNUSED, ":8000"),
    "maintenance": Breakage(tell_haproxy("disable server ce/ce01"), UNUSED, "MAINT"),
    "drained": Breakage("/opt/his/httpserver out 01", UNUSED, "DRAIN"),
    "weight": Breakage(tell_haproxy("set weight ce/ce01 0"), UNUSED, "weight"),
    "deleted": Breakage(f"sed -i '/server ce01/d' {HAPROXY}; systemctl restart haproxy", UNUSED, "configuration"),
    "frontend": Breakage(tell_haproxy("disable frontend his"), "http-not-used:his/FRONTEND"),
}
CHECKS = ("failover", "haproxy", "monitors", "constraints")


def find_problems(lab: SiteReplica) -> list[Problem]:
    servers = make_replica_health_check_targets(lab, lab.status(ask_servers=False))
    results = run_checks(servers, lambda check: check.name.startswith(CHECKS))
    return [problem for result in results for problem in result.problems]


def plant_and_expect(lab: SiteReplica, host: str, breakage: Breakage, restore: str) -> None:
    """Plant a breakage on a healthy replica, wait until it is reported for that server, and restore the server."""

    def find_expected() -> set[str]:
        errors = [problem for problem in find_problems(lab) if problem.severity is Severity.ERROR]
        return {error.text for error in errors if error.host == host and error.matches(breakage.symptom)}

    assert wait_for_steady_state(lab, quick=True) == []
    assert find_problems(lab) == []
    try:
        lab.exec(host, ["sh", "-ec", breakage.script, "sh", str(lab.find_active_node()), host], timeout=60)
        (text,) = wait_until(find_expected, 15, breakage.symptom, interval=1, context=lambda: str(find_problems(lab)))
    finally:
        lab.exec(host, ["sh", "-ec", restore], timeout=60)
    print(text)
    assert breakage.reason in text


@pytest.mark.parametrize("name", CLUSTER)
def test_a_blocked_failover_is_reported_with_its_reason(steady_lab: SiteReplica, name: str) -> None:
    host = passive(steady_lab)
    steady_lab.exec(host, ["sh", "-ec", "cibadmin --query -o configuration >/tmp/configuration.xml"])
    plant_and_expect(steady_lab, host, CLUSTER[name], RESTORE_CLUSTER)


@pytest.mark.parametrize("name", HTTP_SERVER)
def test_what_haproxy_does_not_use_is_reported(steady_lab: SiteReplica, name: str) -> None:
    steady_lab.exec("appserver-1", ["cp", HAPROXY, "/tmp/haproxy.cfg"])
    plant_and_expect(
        steady_lab, "appserver-1", HTTP_SERVER[name], f"cp /tmp/haproxy.cfg {HAPROXY}; systemctl restart haproxy"
    )


def test_a_banned_job_and_spare_slots_leave_the_replica_healthy(steady_lab: SiteReplica) -> None:
    host = passive(steady_lab)
    job = JOB + create("constraints", f"<rsc_location id='licence' rsc='job' node='{host}' score='-INFINITY'/>")
    slots = f"echo '    server-template spare 2 127.0.0.1:8009 disabled' >>{HAPROXY}; systemctl restart haproxy"
    servers = ("appserver-1", "appserver-2")
    try:
        steady_lab.exec(
            host, ["sh", "-ec", f"cibadmin --query -o configuration >/tmp/configuration.xml; {job}{SETTLE}"]
        )
        for server in servers:
            steady_lab.exec(server, ["sh", "-ec", f"cp {HAPROXY} /tmp/haproxy.cfg; {slots}"])
        assert wait_for_steady_state(steady_lab, 30) == []
        problems = run_replica_health_checks(steady_lab).problems
    finally:
        steady_lab.exec(host, ["sh", "-ec", RESTORE_CLUSTER], timeout=60)
        for server in servers:
            steady_lab.exec(server, ["sh", "-ec", f"cp /tmp/haproxy.cfg {HAPROXY}; systemctl restart haproxy"])
    assert problems == []


def test_a_red_health_attribute_is_named_in_place_of_the_simulations_advice(steady_lab: SiteReplica) -> None:
    host = passive(steady_lab)
    strategy, attribute = "crm_attribute --name node-health-strategy", "attrd_updater --name '#health-disk'"
    assert wait_for_steady_state(steady_lab, quick=True) == []
    try:
        script = f"{strategy} --update migrate-on-red; {attribute} --update red; {SETTLE}"
        steady_lab.exec(host, ["sh", "-ec", script], timeout=60)
        errors = run_replica_health_checks(steady_lab).errors
    finally:
        steady_lab.exec(host, ["sh", "-ec", f"{attribute} --delete; {strategy} --delete; {SETTLE}"], timeout=60)
    print(*(f"{error.host}: {error.text}" for error in errors), sep="\n")
    assert {error.host for error in errors if error.matches("node-health:#health-disk")} == {host}
    assert not any(error.matches("crash-not-recovered|failover-blocked") for error in errors)
    assert wait_for_steady_state(steady_lab, 60) == []

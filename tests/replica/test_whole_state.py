"""A rehearsal names every breakage of files, running settings and the data dictionary, and passes harmless changes."""

from dataclasses import replace
from uuid import uuid4

import httpx
import pytest

from lab import Hospital
from lab.core.wait import wait_until
from lab.health.runner import run_replica_health_checks
from lab.provision import replicas
from lab.provision.connections import connect_as_schema_owner, connect_as_system
from lab.provision.hospital import SiteReplica
from lab.rehearsal.runner import rehearse
from lab.replica.docker.changes import find_files_differing_from_image
from lab.replica.docker.facts import CIB_FILE
from lab.results.verdict import Finding, Outcome, Verdict
from lab.sample.operations import PATHS
from tests.mutants.replica import before_the_reads, one_node, passive

pytestmark = [pytest.mark.lab, pytest.mark.thorough, pytest.mark.catalogue]
REGISTRATION = {"schedule_id": 1, "registrar_id": 1, "patient_id": 1}
DBSQL = "/opt/oracle/bin/dbsql"
CONSOLE = """python3 -c "import socket as s; c = s.socket(s.AF_UNIX); c.connect('/run/haproxy/admin.sock')
c.send(b'set weight ce/ce01 0\\n'); c.recv(9)" """
# What the finding must name -> where, and the command. `sql` is a statement; `each` selects statements.
BREAKAGES = {
    "VIEW HIS.": ("each", "SELECT 'DROP VIEW ' || view_name FROM user_views"),
    "CONSTRAINT HIS.": (
        "each",
        "SELECT 'ALTER TABLE ' || table_name || ' DROP CONSTRAINT ' || constraint_name FROM user_constraints"
        " WHERE constraint_type = 'R'",
    ),
    "INDEX HIS.": ("each", "SELECT 'DROP INDEX ' || index_name FROM user_indexes WHERE uniqueness = 'NONUNIQUE'"),
    "USER INTRUDER": ("sql", "CREATE USER intruder IDENTIFIED BY secret1"),
    "GRANT INTRUDER.DBA": ("sql", "GRANT DBA TO intruder"),
    "GRANT PUBLIC.SELECT.HIS.PATIENTS": ("sql", "GRANT SELECT ON his.patients TO PUBLIC"),
    "TRIGGER HIS.PRICE_LIST_BU": ("sql", "ALTER TRIGGER his.price_list_bu DISABLE"),
    "SEQUENCE HIS.DEPARTMENTS_SEQ": ("sql", "ALTER SEQUENCE his.departments_seq RESTART START WITH 1"),
    "PROFILE DEFAULT.FAILED_LOGIN_ATTEMPTS": ("sql", "ALTER PROFILE DEFAULT LIMIT FAILED_LOGIN_ATTEMPTS 2"),
    "setting fsync": ("active", f"{DBSQL} 'ALTER SYSTEM SET fsync = off'; {DBSQL} 'SELECT pg_reload_conf()'"),
    "/usr/sbin/fence_lab_bmc": ("active", "printf '#!/bin/sh\\necho Status: OFF\\n' >/usr/sbin/fence_lab_bmc"),
    "/bin/postgres": ("passive", "rm /usr/lib/postgresql/*/bin/postgres"),
    "totem.token": ("passive", "corosync-cmapctl -s totem.token u32 9000"),
    "appserver-3: /etc/haproxy/haproxy.cfg": ("appserver-3", ": >/etc/haproxy/haproxy.cfg"),
    "/etc/his/password": ("appserver-3", "rm -r /etc/his; mkdir /etc/his"),
    "/etc/shadow": ("bmc-appserver-1", "chmod 666 /etc/shadow"),
    "haproxy ce/ce01": ("appserver-1", CONSOLE),
    "ce@00.service MemoryMax": ("appserver-2", "systemctl set-property --runtime ce@00 MemoryMax=3G"),
    "firewall rules: added `table inet planted`": ("appserver-2", "nft add table inet planted"),
}
HARMLESS = {
    "/etc/corosync/corosync.conf": ("passive", "echo '# checked today' >>/etc/corosync/corosync.conf"),
    "/etc/his/ce.env.bak": ("appserver-1", "cp -a /etc/his/ce.env /etc/his/ce.env.bak"),
    "/root/handover": ("active", "echo call the vendor >/root/handover"),
    "/etc/haproxy/haproxy.cfg": ("appserver-2", "echo >>/etc/haproxy/haproxy.cfg; systemctl reload haproxy"),
    "COMMENT HIS.PATIENTS": ("sql", "COMMENT ON TABLE his.patients IS 'reviewed'"),
    "": ("appserver-1", "touch /etc/his/ce.env /var/log/own.log /tmp/scratch"),
}


def plant(lab: SiteReplica, where: str, command: str) -> None:
    if where in ("sql", "each"):
        with (
            (connect_as_schema_owner if where == "each" else connect_as_system)(lab) as session,
            session.cursor() as cursor,
        ):
            session.call_timeout = 60_000
            for (statement,) in cursor.execute(command).fetchall() if where == "each" else [(command,)]:
                cursor.execute(statement)
        return
    host = {"active": str(lab.find_active_node()), "passive": passive(lab)}.get(where, where)
    lab.container(host).start()
    lab.exec(host, ["sh", "-ec", command])


def rehearse_with(lab: SiteReplica, changes: dict[str, tuple[str, str]]) -> tuple[Verdict, Finding]:
    """Rehearse a failover, and make the changes once both nodes are back."""
    scenario = replace(one_node().without_time_limits(), healthy_timeout_s=20.0)
    statements = [change for change in changes.values() if change[0] in ("sql", "each")]

    def change_dictionary(lab: SiteReplica) -> None:
        for change in statements:
            plant(lab, *change)

    def body(hospital: Hospital) -> None:
        before_the_reads(change_dictionary)(hospital)  # DDL needs locks that working clients hold
        (failed := hospital.active).inject("power-loss")
        hospital.wait_for_failover(from_=failed)
        hospital.repair()
        for change in changes.values():
            if change not in statements:
                plant(lab, *change)

    verdict = rehearse(Hospital(lab), scenario, body, print).verdict
    assert (finding := verdict.finding_of_checker("as-before"))
    assert not verdict.finding_of_checker("completed")
    print(finding.summary, *finding.details, sep="\n")
    assert [name for name in changes if name not in "\n".join(finding.details)] == []
    return verdict, finding


def test_harmless_changes_are_listed_and_pass(lab: SiteReplica) -> None:
    verdict, _finding = rehearse_with(lab, HARMLESS)
    assert [finding for finding in verdict.findings if finding.prevents_pass] == []


def test_every_breakage_is_reported(lab: SiteReplica) -> None:
    verdict, finding = rehearse_with(lab, BREAKAGES)
    assert verdict.verdict is finding.verdict is Outcome.FAIL
    assert any(error.matches("cannot-fence") for error in run_replica_health_checks(lab, measure=False).errors)
    spare = lab.container("appserver-3")
    from_the_layer = find_files_differing_from_image(spare)
    spare.attrs["GraphDriver"] = None
    assert find_files_differing_from_image(spare) == from_the_layer, "`docker diff` gives another answer"


def test_status_names_failing_operations_and_overwritten_files(lab: SiteReplica) -> None:
    assert not any(find_files_differing_from_image(lab.container(name)) for name in lab.topology.hosts), (
        "a reset restores every server"
    )
    plant(lab, "sql", "ALTER SEQUENCE his.registrations_seq RESTART START WITH 99999 MAXVALUE 99999 NOCACHE")
    with connect_as_schema_owner(lab) as session, session.cursor() as cursor:
        cursor.execute("SELECT registrations_seq.NEXTVAL FROM dual").fetchall()
    url = f"http://{lab.topology.host('appserver-1').addresses['lan']}{PATHS['register']}"
    for _attempt in range(3):
        print(
            httpx.post(url, json=REGISTRATION, headers={"Idempotency-Key": uuid4().hex, "Cookie": "HIS_CE=ce00"}).text
        )
    path = f"""$({DBSQL} "SELECT pg_relation_filepath('his.patients')")"""
    plant(lab, "active", f"shred --exact --iterations 1 /opt/oracle/oradata/standin/{path}")
    problems = run_replica_health_checks(lab).problems
    replicas.reset(lab)
    for symptom, code in (("operation-fails:register", 8004), ("sequence-exhausted", 8004), ("data-corrupt", 1578)):
        assert any(problem.matches(symptom) and f"ORA-{code:05}" in problem.text for problem in problems), problems


def test_a_reset_names_the_files_and_cluster_settings_that_it_discards(lab: SiteReplica) -> None:
    lab.exec("appserver-1", ["sed", "-i", "s/fall 2/fall 9/", "/etc/haproxy/haproxy.cfg"])
    lab.exec("dbserver-b", ["crm_attribute", "--node", "dbserver-b", "--name", "standby", "--update", "off"])
    lab.exec("dbserver-b", ["cibadmin", "--modify", "--xml-text", "<op id='database-monitor' on-fail='block'/>"])
    wait_until(
        lambda: not lab.exec("dbserver-b", ["grep", "block", CIB_FILE], check=False).status, 30, "the CIB's file"
    )
    lab.container("appserver-1").kill()
    assert replicas.reset(lab).discarded == ["cluster: op database-monitor", "appserver-1: /etc/haproxy/haproxy.cfg"]


def test_a_changed_fall_or_rise_is_found_although_the_file_is_as_before(lab: SiteReplica) -> None:
    script = """cd /etc/haproxy; cp -p haproxy.cfg /tmp; sed -i 's/fall 2 rise 1/fall 9 rise 4/' haproxy.cfg
systemctl reload haproxy; sleep 2; cp -p /tmp/haproxy.cfg ."""
    _verdict, finding = rehearse_with(lab, {"check_fall was 2, is 9": ("appserver-1", script)})
    assert finding.verdict is Outcome.FAIL
    assert "check_rise was 1, is 4" in str(finding.details)

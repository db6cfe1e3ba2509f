"""Incidents that the lab must name. They share one replica, and each test undoes its own."""

import json
import os
import subprocess
import sys
from dataclasses import replace
from threading import Event

import pytest

from lab import Hospital, wait_until
from lab.provision.hospital import SiteReplica
from lab.rehearsal.runner import rehearse
from lab.results.verdict import Outcome
from lab.verify.replica.trial_replica import make_scenario_without_fault
from tests.conftest import say

pytestmark = [pytest.mark.lab, pytest.mark.thorough, pytest.mark.timeout(1200)]
LAB = [sys.executable, "-m", "lab.cli"]
DUMP = "/opt/oracle/admin/dpdump/incident.dmp"
REPORTS = """
import os, threading, oracledb
env = os.environ
password = open(env["HIS_PASSWORD_FILE"]).read().strip()
def report():
    session = oracledb.connect(user=env["HIS_USER"], password=password, dsn=env["HIS_DSN"], program="statistics")
    session.call_timeout = 40000
    query = "SELECT COUNT(*) FROM patients a, patients b, patients c, patients d WHERE a.id + c.id > b.id + d.id"
    session.cursor().execute(query).fetchall()
for _ in range(12):
    threading.Thread(target=report).start()
"""
JOB = "systemd-run --quiet --collect --unit statistics -p RuntimeMaxSec=90 -p EnvironmentFile=/etc/his/ce.env"


def ask(lab: SiteReplica, command: str) -> dict:
    return json.loads(subprocess.run([*LAB, command, "--lab", lab.settings.name, "--json"], capture_output=True).stdout)


def run_sql(lab: SiteReplica, *statements: str) -> None:
    script = "".join(f"{statement};\n" for statement in (*statements, "COMMIT"))
    output = lab.exec(str(lab.find_active_node()), ["sqlplus", "-s", "/", "as", "sysdba"], stdin=script).stdout
    assert "ORA-" not in output, output


def test_each_line_of_a_pasted_block_runs(steady_lab: SiteReplica) -> None:
    shell = f"{' '.join(LAB)} shell --lab {steady_lab.settings.name}"
    block = f"{shell} -n appserver-1 hostname\n{shell} -n appserver-2 hostname\n"
    block += f"echo pipe | {shell} appserver-1 cat\nexit\n"
    keyboard, terminal = os.openpty()
    try:
        os.write(keyboard, block.encode())
        bash = ["setsid", "--ctty", "--wait", "bash", "--norc", "+o", "history", "-i"]
        result = subprocess.run(bash, stdin=terminal, stdout=subprocess.PIPE, stderr=terminal, text=True, timeout=120)
    finally:
        os.close(keyboard)
        os.close(terminal)
    assert result.stdout.split() == ["appserver-1", "appserver-2", "pipe"]


def test_an_overwritten_backup_is_not_ready(steady_lab: SiteReplica) -> None:
    node = str(steady_lab.find_active_node())
    export = ["expdp", 'userid="/ as sysdba"', "schemas=HIS", "directory=DATA_PUMP_DIR", "dumpfile=incident.dmp"]
    try:
        steady_lab.exec(node, ["runuser", "-u", "oracle", "--", *export, "nologfile=y"], timeout=300)
        before = ask(steady_lab, "ready")["procedures"]
        steady_lab.exec(node, ["shred", "--exact", "--iterations", "1", DUMP])
        after = ask(steady_lab, "ready")["procedures"]
    finally:
        steady_lab.exec(node, ["rm", "-f", DUMP])
    for name in ("3.1-both-nodes", "3.1.1-array"):
        assert before[name]["state"] in ("ready", "warning"), before[name]
        assert {"content-not-checked", "capacity-not-read"} <= {item["code"] for item in before[name]["not_checked"]}
        assert [item["code"] for item in after[name]["problems"]] == ["job-damaged"]


def test_an_emptied_table_is_named_and_the_copy_from_before_is_kept(steady_lab: SiteReplica) -> None:
    def nightly(*options: str) -> dict:
        output = steady_lab.exec("emergency-server", ["lab-emergency", "nightly", *options], timeout=600).stdout
        return json.loads(output.splitlines()[-1])

    run_sql(steady_lab, "CREATE TABLE his.members AS SELECT level AS id FROM dual CONNECT BY level <= 3498")
    good = nightly()["schema"]
    run_sql(steady_lab, "DELETE FROM his.members")
    later = [nightly()["schema"] for _ in range(2)]
    run_sql(steady_lab, "DROP TABLE his.members PURGE")
    assert good not in [*later, nightly()["schema"]]
    assert f"MEMBERS went from 3498 to 0 rows. {good}" in str(ask(steady_lab, "status")["problems"])
    assert good in nightly("--confirm-deletion", "MEMBERS")["retired"]
    assert "MEMBERS" not in str(ask(steady_lab, "status")["problems"])


def test_a_runaway_report_is_named_and_its_load_is_no_excuse(steady_lab: SiteReplica) -> None:
    finished = Event()

    def run_reports(hospital: Hospital) -> None:
        office = hospital.server("appserver-2")
        with hospital.disturbance("runaway report"):
            office.check_output(f"{JOB} /opt/his/venv/bin/python -c %s", REPORTS)
        hospital.wait_for_status("long-running:statistics")
        wait_until(lambda: office.run("systemctl is-active statistics").rc, 180, "the reports to end", interval=2)
        hospital.wait_for_service()
        finished.set()

    scenario = make_scenario_without_fault(steady_lab.site, "runaway report")
    scenario = replace(scenario, limits=replace(scenario.limits, rto_s=10))
    verdict = rehearse(Hospital(steady_lab), scenario, run_reports, say).verdict
    say(f"{verdict.verdict}: {verdict.figures}")
    assert finished.is_set(), verdict.findings
    assert verdict.verdict is not Outcome.UNKNOWN, verdict.findings[0]  # with many processors, there is no outage

"""HikariCP without a read time-out fails a power loss, the report names the setting, and `lab verify` accepts it."""

import json
import os
import subprocess
import sys
from pathlib import Path

import pytest

from lab.verify.against.git import run_git
from tests.conftest import NAME

from .test_own_jar import create_site_with_jar

pytestmark = [pytest.mark.thorough, pytest.mark.catalogue, pytest.mark.timeout(3600)]
APPLICATION = """
application:
  start: java -XX:TieredStopAtLevel=1 -Dhikaricp.configurationFile=hikari.properties -cp '*' Postings
  instances: 1
  packages: [default-jre-headless]
workload: {users: 2, hosts: [staff.example.org], kept: SELECT file_no FROM postings}
"""
SLOW_POSTING = "CREATE TRIGGER slow_posting BEFORE INSERT ON file_numbers BEGIN DBMS_SESSION.SLEEP(0.4); END;\n/\n"
SETTING = "oracle.jdbc.ReadTimeout=3000"


@pytest.fixture
def site(tmp_path: Path) -> Path:
    """A committed site whose pool has no read time-out, and is nearly always waiting for an answer."""
    folder = create_site_with_jar(tmp_path, APPLICATION)
    (folder / "application/hikari.properties").write_text("maximumPoolSize=1\n")
    (folder / "schema/040_slow_posting.sql").write_text(SLOW_POSTING)
    for name, old, new in (("site.yml", "# rto_s: 10", "rto_s: 40"), ("locustfile.py", "0.2, 0.6", "0.2, 0.2")):
        (folder / name).write_text((folder / name).read_text().replace(old, new))
    run_git(folder, "init")
    run_git(folder, "add", ".")
    run_git(folder, "-c", "user.name=DBA", "-c", "user.email=dba@example.org", "commit", "-m", "As in production")
    return folder


def test_the_read_timeout_that_the_report_names_gets_a_go(site: Path) -> None:
    with (site / "application/hikari.properties").open("a") as properties:
        properties.write(f"dataSource.{SETTING}\n")
    command = [sys.executable, "-m", "lab.cli", "--site", str(site), "verify", "--against", "HEAD", "--json"]
    command += ["--rehearse", "3.1-one-node", "--trigger", "power-loss"]
    environment = {**os.environ, "LAB_NAME": f"{NAME[:10]}-pool", "LAB_RUNS": str(site / "runs")}
    answer = json.loads(subprocess.run(command, env=environment, stdout=subprocess.PIPE, check=False).stdout)
    assert answer["decision"] == "GO", answer["reasons"]
    assert "may repair a failure" in answer["reasons"][0], answer["reasons"]
    before, after, _control = (
        {Path(run): json.loads(Path(run, "verdict.json").read_text()) for run in runs}
        for runs in answer["compared"][0]["runs"].values()
    )
    red_reports = [(run / "report.html").read_text() for run in before if before[run]["verdict"] == "fail"]
    assert red_reports
    assert all(f"HikariCP: {SETTING}); no such setting was found" in report for report in red_reports)
    for run, verdict in after.items():
        assert verdict["verdict"] == "pass"
        assert verdict["diagnosis"][0].startswith("the database was back after")
        assert f"{SETTING} (" in (run / "run.json").read_text()

"""No file that leaves the machine has a patient's data, although the site's rows, binds and logs have them.

Pipelines upload runs/ and the commands' output. A dossier and a bug report are passed on by hand.
"""

import json
import re
import shutil
import subprocess
import sys
import zipfile
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path

import pytest

from lab.core.settings import load_lab_settings
from lab.provision.connections import connect_as_schema_owner
from lab.provision.hospital import SiteReplica
from lab.results.history import REENTRY_CLIENT, first_success_per_operation, read_ledger
from lab.site.scaffold import create_site_folder_from_example, default_settings_for_new_site
from tests.conftest import NAME
from tests.leak_search import MARKS, find_marks
from tests.replica.test_own_site import OWN_APPLICATION, WORKLOAD

pytestmark = [pytest.mark.thorough, pytest.mark.timeout(1800)]
LAB = f"{NAME[:14]}-leaks"
MARKED_SITE = Path(__file__).parent / "marked_site"
LOG_PATIENTS = """    print(cursor.execute("SELECT * FROM patients").fetchall(), flush=True)\n    try:\n"""


@dataclass
class Pipeline:
    """A job that runs the lab's commands. All that it uploads or prints is in `outgoing`."""

    site: Path
    outgoing: Path

    def run(self, *arguments: str, status: int = 0) -> str:
        """Run a command, and return what it has printed."""
        command = [str(Path(sys.executable).with_name("lab")), *arguments]
        result = subprocess.run(command, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)
        print(result.stdout)
        with (self.outgoing / "job.log").open("a", encoding="utf-8") as log:
            log.write(result.stdout)
        assert find_marks(self.outgoing) == []
        assert result.returncode == status
        return result.stdout

    def find_latest_run(self) -> Path:
        return (self.outgoing / "runs" / "latest").resolve()


@pytest.fixture
def pipeline(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[Pipeline]:
    site, outgoing = tmp_path / "clinic", tmp_path / "outgoing"
    create_site_folder_from_example(site, {**default_settings_for_new_site(site), "rto_s": "3600"})
    for files in (OWN_APPLICATION, MARKED_SITE):
        shutil.copytree(files, site, dirs_exist_ok=True)
    with (site / "site.yml").open("a", encoding="utf-8") as file:
        file.write("application: {start: python3 server.py, health: /health}\n" + WORKLOAD)
        file.write("accept_missing: [INITIALS]\n")
    program = site / "application" / "server.py"
    program.write_text(program.read_text().replace("\n    try:\n", "\n" + LOG_PATIENTS))
    outgoing.mkdir()
    for name, value in {"LAB_SITE": site, "LAB_RUNS": outgoing / "runs", "LAB_NAME": LAB, "LAB_SIZE": "tiny"}.items():
        monkeypatch.setenv(name, str(value))
    yield Pipeline(site, outgoing)
    subprocess.run([sys.executable, "-m", "lab.cli", "down"], check=True)


def read_bug_report(pipeline: Pipeline) -> dict[str, str]:
    pipeline.run("doctor", "--bug-report")
    with zipfile.ZipFile(max(pipeline.outgoing.glob("runs/bug-report-*.zip"))) as archive:
        return {name: archive.read(name).decode() for name in archive.namelist()}


def test_runs_dossiers_and_bug_reports_have_no_patients_data(pipeline: Pipeline) -> None:
    pipeline.run("rehearse", "3.3.1-desktop", "--trigger", "cut-lan")
    passed = pipeline.find_latest_run()
    ledger = read_ledger(passed / "history.jsonl")
    assert any("ORA-20001" in (record.error or "") for record in ledger)
    assert any(record.server == "paper" and record.operation == "visit" for record in ledger)
    private = load_lab_settings(LAB).private_logs / passed.parent.name / passed.name
    assert MARKS[0] in (private / "appserver-1.log").read_text()

    pipeline.run("rehearse", "--all", "-k", "test_marked_assertion", status=1)
    wrong_row = pipeline.find_latest_run()
    report = (wrong_row / "report.html").read_text()
    assert "patients.sql" in report
    assert re.search(r"id ~[0-9a-f]{16}, name \*\*\*", report)
    assert "assert patients == []" in report
    logs = read_bug_report(pipeline)
    assert "call *** at tel.***" in logs["servers/dbserver-a.log"]
    assert "haproxy" in logs["servers/appserver-1.log"]

    pipeline.run("reset")
    pipeline.run("rehearse", "--all", "-k", "test_marked_playbook", status=1)
    failed_task = pipeline.find_latest_run()
    assert "Print the note, and fail" in json.loads((failed_task / "run.json").read_text())["problem"]
    timeline = (failed_task / "timeline.json").read_text()
    assert "test_no_note_is_left" in timeline
    assert MARKS[-1][-7:] + ")" not in timeline  # the end of a value that pytest has shortened
    assert any("fatal: [appserver-1]: FAILED!" in log for log in read_bug_report(pipeline).values())

    dossier = pipeline.outgoing / "dossier"
    pipeline.run("evidence", "write", str(passed), str(wrong_row), str(failed_task), "--out", str(dossier))
    assert any(dossier.rglob("*.pdf"))


@pytest.mark.catalogue
def test_the_emergency_servers_rows_stay_out_of_the_run(pipeline: Pipeline) -> None:
    pipeline.run("rehearse", "3.2.1-emergency-server")
    assert '"record": "not merged"' in (pipeline.find_latest_run() / "final.json").read_text()


@pytest.mark.catalogue
def test_lost_work_is_entered_again_with_values_that_no_file_has(pipeline: Pipeline) -> None:
    with (pipeline.site / "site.yml").open("a", encoding="utf-8") as file:
        file.write("standby: true\n")
    pipeline.run("rehearse", "-k", "test_main_room_is_lost")
    answers = first_success_per_operation(read_ledger(pipeline.find_latest_run() / "history.jsonl"))
    keys = {answer.key for answer in answers if answer.desk == REENTRY_CLIENT and answer.operation == "visit"}
    with connect_as_schema_owner(SiteReplica(load_lab_settings(LAB))) as connection:
        visits = connection.cursor().execute("SELECT file_no, id_number, phone FROM visits").fetchall()
    assert {(number, str(phone)) for key, number, phone in visits if key in keys} == {MARKS[-2:]}


@pytest.mark.catalogue
def test_a_refused_change_is_explained_without_the_rows(pipeline: Pipeline) -> None:
    change = pipeline.site / "change.yml"
    change.write_text("sql: admit.sql\nback: {sql: back.sql}\n")
    change.with_name("admit.sql").write_text("INSERT INTO visits SELECT name, id_number, phone, 9, id FROM patients;")
    change.with_name("back.sql").write_text("DELETE FROM visits WHERE ward = 9;")
    assert "ORA-20001" in pipeline.run("verify", str(change), status=2)
    assert any(pipeline.outgoing.glob("runs/verify/**/decision.html"))

"""A site's bug report has the lab's logs, and none of the patients' data in them."""

import json
import zipfile
from pathlib import Path

import pytest

from lab.core.settings import LabSettings
from lab.core.topology import read_topology
from lab.replica.docker import bug_report
from lab.replica.docker.execution import CompletedCommand
from tests.leak_search import find_marks

JOURNAL = """\
Wed 2027-01-06 05:00:01 UTC appserver-1 ce@00.service[71]: admitted 欧阳测隐
                                                           with Zyxwill
Jan 06 05:00:02 appserver-1 ce01[72]: admitted Quorbane
Wed 2027-01-06 05:00:03 UTC appserver-1 haproxy.service[9]: 10.0.0.1:5 503 "GET /patients/Zyxwill HTTP/1.1"
Wed 2027-01-06 05:00:04 UTC appserver-1 cron.service[8]: call 110101190001011239 at 13900001234
Wed 2027-01-06 05:00:05 UTC appserver-1 emergency.service[8]: ORA-20001: no bed for 欧阳测隐
Wed 2027-01-06 05:00:06 UTC appserver-1 init.scope[1]: ce@00.service: Main process exited
"""
ANSIBLE_LOG = """
PLAY [6.1-A print the note] ***
TASK [Read the note] ***
\x1b[0;31mfatal: [appserver-1]: FAILED! => {"stdout": "Zyxwill", "stderr": "ORA-00942"}\x1b[0m
ok: [appserver-2] => (item=Quorbane) => {
    "msg": "欧阳测隐"
}
"""


@pytest.fixture
def report(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> dict[str, str]:
    monkeypatch.setenv("LAB_STATE", str(tmp_path / "state"))
    monkeypatch.setenv("LAB_RUNS", str(tmp_path / "runs"))
    monkeypatch.setattr(bug_report, "run_in_container", lambda *_, **__: CompletedCommand(0, JOURNAL, ""))
    settings = LabSettings(site=str(tmp_path / "clinic"))
    files = {
        settings.state / "logs" / "6.1.log": ANSIBLE_LOG,
        settings.private_logs / "p" / "2027" / "appserver-1.log": "Zyxwill",
        tmp_path / "runs/p/2026/run.json": json.dumps({"site": "clinic", "schema": 7, "assertion": "Zyxwill"}),
        tmp_path / "runs/damaged/2026/run.json": '{"assertion": "Zyxwill", "si',
        tmp_path / "runs/q/2026/run.json": json.dumps({"site": "clinic", "schema": 8}),
        tmp_path / "runs/q/2026/final.json": json.dumps({"questions": [{"first": "zyh ZY0042, name ***"}]}),
        tmp_path / "runs/p/2027/run.json": json.dumps({"site": "clinic", "schema": 8, "problem": "ORA-20001: Zyxwill"}),
    }
    for path, text in files.items():
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(text)
    bug_report.write_bug_report(tmp_path / "out" / "report.zip", read_topology(settings), "true")
    with zipfile.ZipFile(tmp_path / "out" / "report.zip") as archive:
        return {name: archive.read(name).decode() for name in archive.namelist()}


def test_no_marked_value_is_in_the_report(report: dict[str, str], tmp_path: Path) -> None:
    assert find_marks(tmp_path / "out") == []
    assert len(find_marks(tmp_path)) == 5


def test_a_run_of_release_3_0_with_a_rows_keys_is_left_out(report: dict[str, str]) -> None:
    assert [name for name in report if name.endswith("/run.json")] == ["runs/p/2027/run.json"]


def test_the_labs_own_lines_and_error_codes_stay(report: dict[str, str]) -> None:
    entries = [line.partition("]: ")[2] for line in report["servers/appserver-1.log"].splitlines()]
    assert entries == ["call *** at ***", "ORA-20001: ***", "ce@00.service: Main process exited"]
    assert "TASK [Read the note] ***\nfatal: [appserver-1]: FAILED! ORA-00942\n" in report["lab/logs/6.1.log"]
    assert json.loads(report["runs/p/2027/run.json"])["problem"] == "ORA-20001: ***"

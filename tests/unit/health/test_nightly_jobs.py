"""The check of a nightly job's output and log, with this machine behind a stand-in for `ssh`."""

import os
from pathlib import Path

import pytest

from lab.health.check import EMERGENCY
from lab.health.checks.backups import check_nightly_db_copy_is_recent
from lab.health.readiness import ProcedureReadinessState, RecoveryReadinessReport
from lab.health.runner import RunnableHealthCheck
from lab.health.server import HealthCheckTarget
from lab.health.ssh import connect_over_ssh
from lab.plan.catalogue import read_emergency_plan
from lab.plan.production import ProductionServerSettings
from tests.unit.health.test_ready import BACKUPS, ENGLISH_END, SSH, write_program


@pytest.fixture(autouse=True)
def _server(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    write_program(tmp_path / "ssh", SSH)
    monkeypatch.setenv("PATH", f"{tmp_path}:{os.environ['PATH']}")
    (tmp_path / "copy.gpg").write_text("last night's")
    (tmp_path / "copy.log").write_text(ENGLISH_END)


def judge_copy(**job) -> tuple[int, str, list[str]]:
    """Return the exit status, the emergency server's state and the codes of its errors, with this nightly copy."""
    described = ProductionServerSettings(name="server", group="emergency", ansible_host="server", nightly_copy=job)
    procedure = read_emergency_plan().procedures[EMERGENCY]
    with connect_over_ssh(described) as host:
        server = HealthCheckTarget(described, host, [])
        server.site.append(server)
        result = RunnableHealthCheck(check_nightly_db_copy_is_recent, server, (procedure,)).run()
    assert all(problem.text.encode() for problem in result.problems)  # any file's name can be printed
    report = RecoveryReadinessReport([result], "", {})
    errors = [str(problem.code) for problem in report.problems(ProcedureReadinessState.BLOCKED)]
    return report.exit_status, report.state_by_procedure[EMERGENCY], errors


@pytest.mark.parametrize("case", ["expdp", "gzip", "another format", "unknown header"])
def test_an_exports_first_4_kib_without_a_log_are_not_checked(tmp_path: Path, case: str) -> None:
    name, content, _severity = BACKUPS[case]
    (tmp_path / name).write_bytes(content[:4096])
    assert judge_copy(files=f"{tmp_path}/a.*") == (2, "not checked", [])


def test_a_dump_that_marks_its_end_needs_no_log(tmp_path: Path) -> None:
    (tmp_path / "a.dmp").write_bytes(BACKUPS["stand-in"][1])
    assert judge_copy(files=f"{tmp_path}/a.*") == (0, "ready", [])


@pytest.mark.parametrize(("hours", "expected"), [(2, (0, "ready", [])), (24, (2, "not checked", []))])
def test_the_log_of_the_night_before_does_not_vouch_for_a_dump(tmp_path: Path, hours: int, expected) -> None:
    written = (tmp_path / "copy.gpg").stat().st_mtime - hours * 3600
    os.utime(tmp_path / "copy.log", (written, written))
    assert judge_copy(files=f"{tmp_path}/copy.gpg", log=f"{tmp_path}/copy.log") == expected


JOB = '已成功加载/卸载了主表 "SYSTEM"."NIGHT"\n作业 "SYSTEM"."NIGHT"'


@pytest.mark.parametrize(
    ("text", "encoding", "described", "is_success"),
    [
        (f"{JOB} 已于 01:10:07 成功完成\n", "gbk", {}, True),
        (f"{JOB} 已于 01:10:07 成功完成\n", "utf-8", {}, True),
        (f'. . exported "HIS"."收费"\n{ENGLISH_END}', "gbk", {}, True),
        ("备份结束\n", "gbk", {"success": "备份结束"}, True),
        (f"{JOB} 已于 01:10:07 成功完成\n", "gbk", {"success": "备份结束"}, False),
        (f"{JOB} 已经完成, 但是有 1 个错误\n", "gbk", {}, False),
        ("备份未成功完成\n", "gbk", {}, False),
    ],
)
def test_a_chinese_log_is_read(tmp_path: Path, text: str, encoding: str, described: dict, is_success) -> None:
    (tmp_path / os.fsdecode("导出.txt".encode(encoding))).write_bytes(text.encode(encoding))
    job = {"files": f"{tmp_path}/copy.gpg", "log": f"{tmp_path}/*.txt"} | described
    assert judge_copy(**job) == ((0, "ready", []) if is_success else (1, "not ready", ["job-failed"]))

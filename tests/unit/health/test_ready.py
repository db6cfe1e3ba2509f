"""`lab ready` from the command line to its answer, with this machine behind a stand-in for `ssh`."""

import gzip
import json
import os
import random
import re
import subprocess
import sys
from pathlib import Path

import pytest

from lab.cli import main
from lab.core.problems import Code, Problem, Severity
from lab.core.settings import PROJECT
from lab.health import runner
from lab.health.check import CHECKS, DESKTOP, ONE_NODE
from lab.health.checks import fencing
from lab.health.readiness import RecoveryReadinessReport
from lab.health.runner import CheckResult
from lab.health.server import HealthCheckTarget
from lab.plan.clause import ManualCommand
from lab.site.sensitive import readable_sensitive_file_warnings

pytestmark = pytest.mark.slow
COMMANDS = dict.fromkeys(("systemctl", "lab-emergency"), "cd /; LANG=C cat /etc/passwd | tail")
SSH = '[ "$1" = -S ] && exit; for last; do :; done; exec sh -c "$last"'
EMERGENCY = "3.2.1-emergency-server"
ENGLISH_END = 'Job "SYSTEM"."SYS_EXPORT_SCHEMA_01" successfully completed at 01:10:07\n'


def write_program(path: Path, text: str) -> None:
    path.write_text(f"#!/bin/sh\n{text}\n")
    path.chmod(0o755)


@pytest.fixture
def ready(tmp_path: Path, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]):
    programs = {"ssh": SSH, "chage": ":", "haproxy": ":"}
    programs |= {"df": ":", "systemctl": "[ $1 != show ] || printf 'Id=a\\nActiveState=active\\n'"}
    for name, text in programs.items():
        write_program(tmp_path / name, text)
    monkeypatch.setenv("PATH", f"{tmp_path}:{os.environ['PATH']}")
    for name in ("LAB_RUNS", "LAB_STATE"):
        monkeypatch.setenv(name, str(tmp_path))

    (tmp_path / "copy.gpg").write_text("last night's")
    (tmp_path / "copy.log").write_text(ENGLISH_END)
    sound = {"commands": COMMANDS, "nightly_copy": {"files": f"{tmp_path}/copy.gpg", "log": f"{tmp_path}/copy.log"}}

    def run(*options: str, group: str = "emergency", others: dict | None = None, **described) -> tuple[int, str]:
        groups = {group: {"hosts": {f"{group}-server": sound | described}}} | (others or {})
        (tmp_path / "hosts.yml").write_text(json.dumps({"all": {"children": groups}}))
        return main(["ready", "--inventory", str(tmp_path), *options]), capsys.readouterr().out

    return run


def read_outputs(ready, **described) -> tuple[int, dict, str]:
    """Return the exit status, the JSON and the text, after checking that all outputs give the same verdict."""
    status, text = ready(**described)
    json_status, output = ready("--json", **described)
    answer = json.loads(output)
    metrics_status, metrics = ready("--metrics", **described)
    assert (json_status, metrics_status, answer["ready"]) == (status, status, status == 0)
    assert f"\nlab_ready_status {status}.0\n" in metrics
    assert ("readiness is unknown" in text) == (status == 2)
    return status, answer, text


def test_one_ready_procedure_is_enough_beside_undescribed_parts_and_a_copys_content(ready) -> None:
    status, answer, text = read_outputs(ready)
    states = {name: procedure["state"] for name, procedure in answer["procedures"].items()}
    assert (status, states.pop(EMERGENCY), set(states.values())) == (0, "ready", {"not checked"}), text
    assert "content-not-checked" in [item["code"] for item in answer["procedures"][EMERGENCY]["not_checked"]]


def test_a_procedure_with_warnings_counts_as_ready(ready) -> None:
    status, answer, _text = read_outputs(ready, versions={"no-such-package": "1"})
    assert (status, answer["procedures"][EMERGENCY]["state"]) == (0, "warning")


def test_when_no_procedure_was_checked_the_status_is_2(ready) -> None:
    status, answer, text = read_outputs(ready, ssh=False)
    assert (status, {procedure["state"] for procedure in answer["procedures"].values()}) == (2, {"not checked"})
    assert text.splitlines()[-1].startswith("readiness is unknown: no procedure could be checked")


def describe_appserver(**described) -> dict:
    return {"appservers": {"hosts": {"web": described}}}


@pytest.fixture
def one_command(monkeypatch: pytest.MonkeyPatch) -> None:
    """Put `cat` in place of the runbooks' programs, which this machine lacks."""
    listed = HealthCheckTarget.list_runbook_commands
    monkeypatch.setattr(
        HealthCheckTarget, "list_runbook_commands", lambda *args: [ManualCommand((), "cat")] if listed(*args) else []
    )


@pytest.fixture
def without_haproxy(ready, tmp_path: Path) -> None:
    write_program(tmp_path / "systemctl", "[ $1 != is-active ]")
    write_program(tmp_path / "pgrep", "false")


@pytest.mark.parametrize("group", ["emergency", "appservers"])
def test_without_a_nightly_copy_the_emergency_server_is_not_checked(ready, one_command, without_haproxy, group):
    status, output = ready("--json", group=group, nightly_copy=None, units=[], others=describe_appserver(units=[]))
    procedures = json.loads(output)["procedures"]
    assert (procedures[EMERGENCY]["state"], procedures["3.1.2-appservers"]["state"]) == ("not checked", "ready"), output
    assert status == 0


def test_a_missing_answer_gives_2(ready, one_command, tmp_path: Path) -> None:
    # HAProxy runs, but its configuration cannot be read.
    write_program(tmp_path / "awk", 'case "$*" in *haproxy.cfg) exit 1;; esac; exec /usr/bin/awk "$@"')
    status, answer, text = read_outputs(ready, others=describe_appserver())
    assert (status, [item["code"] for item in answer["unanswered"]]) == (2, ["not-asked"])
    assert "readiness is unknown: web: HAProxy could not be asked" in text


def test_a_missing_right_gives_2_beside_a_ready_procedure_and_1_wins(ready, one_command, without_haproxy, tmp_path):
    write_program(tmp_path / "id", '[ "$*" = -u ] && echo 1000 || /usr/bin/id "$@"')
    write_program(tmp_path / "ssh", f'case "$*" in *emergency-server*) export REFUSED=1;; esac; {SSH}')
    write_program(tmp_path / "chage", '[ -z "$REFUSED" ]')
    described = {"units": [], "others": describe_appserver(units=[])}
    status, answer, text = read_outputs(ready, **described)
    assert (status, answer["procedures"]["3.1.2-appservers"]["state"]) == (2, "ready"), text
    assert {(item["code"], item["host"]) for item in answer["unanswered"]} == {("no-right", "emergency-server")}
    assert read_outputs(ready, **described, nightly_copy={"files": "/no/*.dmp"})[0] == 1


@pytest.mark.parametrize("has_ssh", [True, False])
def test_the_suites_junit_file_is_red_when_the_status_is_2(ready, tmp_path: Path, has_ssh: bool) -> None:
    assert ready(ssh=has_ssh)[0] == (0 if has_ssh else 2)
    suite = [sys.executable, "-m", "pytest", "lab/health/suite", "--inventory", tmp_path]
    result = subprocess.run([*suite, f"--junitxml={tmp_path}/junit.xml"], cwd=PROJECT, capture_output=True, text=True)
    failures = (tmp_path / "junit.xml").read_text().count("<failure")
    assert (result.returncode, failures) == ((0, 0) if has_ssh else (1, 1)), result.stdout


REMARKS = "content-not-checked|capacity-not-read|files-not-verified|not-rehearsed|expiry-not-read"
NO_RIGHT_CAN_SUPPLY = f"{REMARKS}|tie-not-known|program-too-old|fence-target-not-known|paths-not-known"


@pytest.mark.parametrize("code", [code for code in Code if code.severity is Severity.NOT_CHECKED], ids=str)
def test_each_kind_of_not_checked_gives_2_unless_undescribed_or_beyond_the_lab(code: Code) -> None:
    problem = Problem(code, "a", code.severity, code.message)
    results = [CheckResult("logon", "b", (DESKTOP,), ()), CheckResult("database", "a", (ONE_NODE,), (problem,))]
    is_harmless = problem.matches(f"not-described|no-ssh|job-end-not-known|rac-move-not-known|{NO_RIGHT_CAN_SUPPLY}")
    report = RecoveryReadinessReport(results, "", {})
    assert report.exit_status == (0 if is_harmless else 2)
    assert report.state_by_procedure[ONE_NODE] == ("ready" if problem.matches(REMARKS) else "not checked")


def test_an_old_pacemaker_does_not_change_the_status_of_a_pair_that_is_described_alone() -> None:
    results = [CheckResult("failover", "a", (ONE_NODE,), (Code.PROGRAM_TOO_OLD("crm_simulate"),))]
    answer = RecoveryReadinessReport([*results, CheckResult("nodes", "a", (ONE_NODE,), ())], "", {}).as_dict()
    assert answer["ready"]
    assert answer["procedures"][ONE_NODE]["links"] == {"failover": "not checked", "nodes": "ready"}


def test_a_restore_is_not_ready_without_a_described_backup(ready, one_command) -> None:
    answer = json.loads(ready("--json", group="dbservers", cluster_resources=[])[1])
    assert answer["procedures"]["3.1-both-nodes"]["links"]["last_backup"] == "not checked"


def test_an_account_from_a_directory_is_ready_without_its_expiry(ready, tmp_path: Path) -> None:
    write_program(tmp_path / "getent", '[ "$1" != -s ] && /usr/bin/getent "$@"')
    write_program(tmp_path / "chage", "echo chage: user does not exist in /etc/passwd >&2; exit 1")
    status, answer, text = read_outputs(ready)
    assert (status, answer["procedures"][EMERGENCY]["state"]) == (0, "ready"), text
    assert "expiry-not-read" in [item["code"] for item in answer["not_checked"]]


@pytest.mark.parametrize(("described", "is_unanswered"), [({}, False), ({"fence_test": "/no/test-fencing"}, True)])
def test_a_described_fence_test_must_exist(ready, monkeypatch, tmp_path, described: dict, is_unanswered: bool) -> None:
    write_program(tmp_path / "id", "echo 0")
    write_program(tmp_path / "crm_mon", """echo '<r><nodes><node online="true"/><node online="true"/></nodes></r>'""")
    monkeypatch.setattr(runner, "CHECKS", {check: CHECKS[check] for check in [fencing.check_fence_agent_reads_power]})
    answer = json.loads(ready("--json", group="dbservers", **described)[1])
    assert "fence_test" in [item["subject"] for item in answer["not_checked"]]
    assert [item["subject"] for item in answer["unanswered"]] == ["fence_test"] * is_unanswered


def test_a_missing_program_blocks_only_the_procedure_that_calls_it(ready) -> None:
    status, output = ready("--metrics", commands=COMMANDS | {"lab-emergency merge": "cat charges && /no/merge"})
    assert status == 1
    assert [line for line in output.splitlines() if line.startswith("lab_ready{")] == [
        'lab_ready{procedure="3.2.1-emergency-server"} 0.0',  # the nightly copy's database is not described
    ]
    assert 'lab_ready_reasons{procedure="3.2.1-nightly-copy",state="not ready"} 0.0' in output


@pytest.mark.parametrize("group", ["dbservers", "emergency"])
def test_without_a_described_database_its_procedures_are_not_checked(ready, monkeypatch, group: str) -> None:
    monkeypatch.setattr(HealthCheckTarget, "list_runbook_commands", lambda *_: [ManualCommand((), "cat")])
    procedures = json.loads(ready("--json", group=group, cluster_resources=[], fence_test="true")[1])["procedures"]
    assert procedures["3.2.1-nightly-copy"]["state"] == "not checked", procedures["3.2.1-nightly-copy"]


def test_the_reason_comes_first_in_the_readers_language(ready) -> None:
    status, output = ready("--lang", "zh", nightly_copy={"files": "/no/*.dmp"})
    assert status == 1
    assert output.startswith("无法执行：emergency-server：夜间拷贝不存在或无法读取：/no/*.dmp\n")


def test_a_server_that_does_not_answer_is_one_problem(ready, tmp_path: Path) -> None:
    (tmp_path / "ssh").write_text("#!/bin/sh\necho No route to host >&2; exit 255\n")
    assert [problem["code"] for problem in json.loads(ready("--json")[1])["problems"]] == ["unreachable"]


def test_a_program_is_looked_for_along_the_described_path(ready, tmp_path: Path) -> None:
    (tmp_path / "our bin").mkdir()
    (tmp_path / "our bin" / "our-merge").touch(0o755)
    commands = COMMANDS | {"lab-emergency merge": "our-merge"}
    assert ready(commands=commands, path=["/no", f"{tmp_path}/our bin"])[0] == 0


def test_a_training_command_warns_of_production_passwords(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("LAB_SITE", str(tmp_path))
    assert not readable_sensitive_file_warnings()
    (tmp_path / "production").mkdir()
    (tmp_path / "production/bmc.password").touch()
    assert "bmc.password" in readable_sensitive_file_warnings()[0]
    (tmp_path / "sysdg").touch(0o600)
    standby = {"data_guard": {"dsn": "dr/HIS", "user": "a", "password_file": str(tmp_path / "sysdg")}}
    inventory = {"all": {"children": {"standby": {"hosts": {"standby-server": standby}}}}}
    (tmp_path / "production/hosts.yml").write_text(json.dumps(inventory))
    assert "sysdg" in readable_sensitive_file_warnings()[0]


@pytest.mark.parametrize(("logon", "state"), [(None, "not checked"), ({"dsn": "dr/HIS", "user": "a"}, "not ready")])
def test_a_standby_whose_lag_was_not_read_is_never_ready(ready, logon: dict | None, state: str) -> None:
    commands = dict.fromkeys(("lab-standby", "lab-failover"), "cat")
    output = ready(group="standby", commands=commands, data_guard=logon)[1]
    assert re.search(f"dr-failover +{state}", output), output
    assert ("not yet been tried" in output) == bool(logon), output


NOISE = random.Random(0).randbytes(8192)
BACKUPS = {
    "noise": ("a.dmp", NOISE, "error"),
    "zeros": ("a.DMP", bytes(8192), "error"),
    "text": ("a.dmp", b"Your files are encrypted.\n", "error"),
    "cut off": ("a.dmp", b"STANDIN-DUMP-3E\n" + NOISE, "error"),
    "start overwritten": ("a.dmp", bytes(512) + NOISE + b"STANDIN-DUMP-END\n", "error"),
    "noise in place of gzip": ("a.dmp.gz", NOISE, "error"),
    "unknown header": ("a.dmp", b"\1\2" + bytes(4094), "warning"),
    "stand-in": ("a.dmp", b"STANDIN-DUMP-3E\n" + NOISE + b"STANDIN-DUMP-END\n", "not checked"),
    "expdp": ("a.dmp", b'\1\2"SYSTEM"."SYS_EXPORT_FULL_01"'.ljust(4096, b"\0") + NOISE, "not checked"),
    "exp": ("a.dmp", b"\3\3\x54EXPORT:V11.02.00\n" + NOISE, "not checked"),
    "gzip": ("a.dmp", gzip.compress(NOISE), "not checked"),
    "another format": ("a.dmp.gpg", NOISE, "not checked"),
}


@pytest.mark.parametrize("case", BACKUPS)
def test_a_backups_content_is_wrong_or_not_checked(ready, tmp_path: Path, case: str) -> None:
    name, content, severity = BACKUPS[case]
    dump = tmp_path / name
    dump.write_bytes(content)
    job = {"files": f"{tmp_path}/a.*", "log": f"{tmp_path}/copy.log"}
    output = ready("--json", group="dbservers", cluster_resources=[], backup=job)[1]
    result = json.loads(output)["procedures"]["3.1-both-nodes"]
    problems = result["problems"] + result["warnings"] + result["not_checked"]
    severities = [severity, "not checked"] if severity == "warning" else [severity]
    assert [problem["severity"] for problem in problems if problem["subject"] == str(dump)] == severities


def test_a_nightly_dump_of_noise_blocks_the_emergency_server_if_it_can_be_read(ready, tmp_path: Path) -> None:
    (tmp_path / "a.dmp").write_bytes(NOISE)
    job = {"files": f"{tmp_path}/*.dmp", "log": f"{tmp_path}/copy.log"}
    assert ready(nightly_copy=job)[0] == 1
    (tmp_path / "od").symlink_to("/bin/false")
    status, output = ready(nightly_copy=job)
    assert status == 0
    assert "not checked: emergency-server: the content of the nightly copy" in output


def test_a_programs_output_in_gbk_stops_no_check(ready, tmp_path: Path) -> None:
    (tmp_path / "df").write_bytes("#!/bin/sh\necho title; echo /dev/sdb 99% 1% /备份\n".encode("gbk"))
    assert [problem["code"] for problem in json.loads(ready("--json")[1])["problems"]] == ["disk-full"]

"""`lab ready` from the command line to its answer, with this machine behind a stand-in for `ssh`."""

import gzip
import json
import os
import random
import re
from pathlib import Path

import pytest

from lab.cli import main
from lab.plan.clause import ManualCommand
from lab.replica.health.server import HealthCheckTarget
from lab.replica.site.sensitive import readable_sensitive_file_warnings

pytestmark = pytest.mark.slow
COMMANDS = dict.fromkeys(("systemctl", "lab-emergency"), "cd /; LANG=C cat /etc/passwd | tail")


@pytest.fixture
def ready(tmp_path: Path, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]):
    programs = {"ssh": '[ "$1" = -S ] && exit; for last; do :; done; exec sh -c "$last"', "chage": ":"}
    programs |= {"df": ":", "systemctl": "[ $1 != show ] || printf 'Id=a\\nActiveState=active\\n'"}
    for name, text in programs.items():
        (tmp_path / name).write_text(f"#!/bin/sh\n{text}\n")
        (tmp_path / name).chmod(0o755)
    monkeypatch.setenv("PATH", f"{tmp_path}:{os.environ['PATH']}")
    for name in ("LAB_RUNS", "LAB_STATE"):
        monkeypatch.setenv(name, str(tmp_path))

    def run(*options: str, group: str = "emergency", **described: object) -> tuple[int, str]:
        hosts = {f"{group}-server": {"commands": COMMANDS, **described}}
        (tmp_path / "hosts.yml").write_text(json.dumps({"all": {"children": {group: {"hosts": hosts}}}}))
        return main(["ready", "--inventory", str(tmp_path), *options]), capsys.readouterr().out

    return run


def test_undescribed_parts_are_not_reported_ready(ready) -> None:
    status, output = ready("--json")
    answer = json.loads(output)
    assert status == 0, output
    assert answer["procedures"]["3.2.1-emergency-server"]["state"] == "ready", output
    assert answer["procedures"]["3.1-one-node"]["state"] == "not checked"
    assert ("not-described", "nightly_copy") in [(item["code"], item["subject"]) for item in answer["not_checked"]]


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
    output = ready("--json", group="dbservers", cluster_resources=[], backup={"files": f"{tmp_path}/a.*"})[1]
    result = json.loads(output)["procedures"]["3.1-both-nodes"]
    problems = result["problems"] + result["warnings"] + result["not_checked"]
    assert [problem["severity"] for problem in problems if problem["subject"] == str(dump)] == [severity]


def test_a_nightly_dump_of_noise_blocks_the_emergency_server_if_it_can_be_read(ready, tmp_path: Path) -> None:
    (tmp_path / "a.dmp").write_bytes(NOISE)
    job = {"files": f"{tmp_path}/*.dmp"}
    assert ready(nightly_copy=job)[0] == 1
    (tmp_path / "od").symlink_to("/bin/false")
    status, output = ready(nightly_copy=job)
    assert status == 0
    assert "not checked: emergency-server: the content of the nightly copy" in output

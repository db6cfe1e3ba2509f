"""The command that hands a dump over says what it sent, and refuses what it does not have."""

import hashlib
import json
import os
import subprocess
from pathlib import Path
from unittest.mock import MagicMock

import pytest

from lab.core.errors import StepFailed
from lab.core.settings import ANSIBLE
from lab.services.emergency.commands import MainServerDumpClient

COMMAND = ANSIBLE / "roles" / "dump_source" / "files" / "lab-dump-source"


@pytest.fixture
def command(tmp_path: Path) -> Path:
    """Provide the command with settings of its own, and one dump of three mebibytes."""
    (tmp_path / "night.dmp").write_bytes(bytes(range(256)) * 12_288)
    settings = tmp_path / "settings.env"
    settings.write_text(f"DIRECTORY={tmp_path}\nSCHEMA=HIS\nPARALLEL=2\nSTRAIGHT={tmp_path}/x\nPARFILE=/dev/null\n")
    made = tmp_path / "lab-dump-source"
    made.write_text(COMMAND.read_text().replace("/etc/lab-dump-source.env", str(settings)))
    return made


def run(command: Path, *words: str) -> subprocess.CompletedProcess[bytes]:
    return subprocess.run(["bash", str(command), *words], capture_output=True, timeout=60)


def test_dump_is_followed_by_its_size_and_checksum(command: Path) -> None:
    done = run(command, "fetch", "night.dmp")
    sent = (command.parent / "night.dmp").read_bytes()
    assert done.returncode == 0
    assert done.stdout == sent
    assert json.loads(done.stderr.splitlines()[-1]) == {"size": len(sent), "sha256": hashlib.sha256(sent).hexdigest()}


def test_a_dump_that_is_not_there_is_refused_by_name(command: Path) -> None:
    done = run(command, "fetch", "other.dmp")
    assert done.returncode == 1
    assert b"other.dmp cannot be read" in done.stderr
    assert done.stdout == b""


@pytest.mark.parametrize("words", [["fetch", "../night.dmp"], ["fetch", "/etc/passwd"], ["id"], []])
def test_other_commands_are_refused(command: Path, words: list[str]) -> None:
    done = run(command, *words)
    assert done.returncode == 2
    assert done.stdout == b""
    assert done.stderr.startswith(b"lab-dump-source: ")


def test_a_disconnected_caller_causes_failure(command: Path) -> None:
    broken = f"set -o pipefail; bash {command} fetch night.dmp | head -c 10 >/dev/null"
    assert subprocess.run(["bash", "-c", broken], capture_output=True, timeout=60).returncode != 0


def test_free_space_for_the_dump_is_checked(command: Path) -> None:
    assert run(command, "room", "new.dmp", "1000").returncode == 0
    full = run(command, "room", "new.dmp", str(1 << 59))
    assert full.returncode == 1
    assert b"MiB free" in full.stderr
    assert run(command, "room", "new.dmp", "much").returncode == run(command, "room", "new.dmp").returncode == 2


@pytest.mark.parametrize(
    ("status", "expdp_output", "good"),
    [
        (0, "", True),
        (5, 'ORA-39173: Encrypted data has been stored unencrypted in "X"\t\\', True),
        (5, "ORA-39127: unexpected error from call", True),
        (5, "ORA-39181: Only partial table data may be exported due to fine grain access control", False),
        (5, 'ORA-31693: Table data object "HIS"."DRUGS" failed to load/unload\nORA-01555: snapshot too old', False),
        (1, "ORA-39002: invalid operation\nORA-00439: feature not enabled: Dump File Encryption", False),
        (1, "LRM-00108: invalid positional parameter value 'as'", False),
        (137, "", False),
    ],
)
def test_an_export_reports_its_errors_and_fails_for_lost_rows(
    command: Path, monkeypatch: pytest.MonkeyPatch, status: int, expdp_output: str, good: bool
) -> None:
    expdp = command.with_name("expdp")
    expdp.write_text(f"#!/bin/sh\necho $* >$0.arguments\ncat >&2 <<'END'\n{expdp_output}\nEND\nexit {status}\n")
    expdp.chmod(0o755)
    sqlplus = command.with_name("sqlplus")
    sqlplus.write_text("#!/bin/sh\necho flashback_scn=42\n")
    sqlplus.chmod(0o755)
    monkeypatch.setenv("PATH", str(expdp.parent), prepend=os.pathsep)
    monkeypatch.setattr(MainServerDumpClient, "_build_ssh_command", lambda _, *words: ["bash", command, *words])
    client = MainServerDumpClient(MagicMock(), MagicMock(remaining_s=60))
    if good:
        reported = client.export("night.dmp", []).warning
    else:
        with pytest.raises(StepFailed, match="The export failed") as failure:
            client.export("night.dmp", [])
        reported = failure.value.format_one_line()
    assert bool(reported) == bool(status)
    assert all(line[:9] in reported for line in expdp_output.splitlines())
    assert "flashback_scn=42" in expdp.with_suffix(".arguments").read_text().split()
    sqlplus.write_text("#!/bin/sh\necho ORA-01034: ORACLE not available\n")
    assert b"ORA-01034" in run(command, "export", "night.dmp").stderr

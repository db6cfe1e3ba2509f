"""`lab measure` without a database. The workflow for Windows runs this file alone, beside the installed wheels."""

import os
import socket
import subprocess
import sys
from pathlib import Path

import pytest

LAB = "import sys; from lab.cli import main; sys.exit(main())"
DOUBLE = """import oracledb
from unittest.mock import Mock
from lab.measure import statements
oracledb.connect = Mock(return_value=Mock(instance_name="his1"))
rows = {statements.ROLE: [("HIS", "PRIMARY", "READ WRITE")]}
statements.query = lambda connection, statement: rows.get(statement, [])
"""
OPTIONS = "--user=probe --password-file=password --rto=60 --for=1 --timeout=1"
pytestmark = pytest.mark.thorough


def run(folder: Path, line: str, before: str = "") -> subprocess.CompletedProcess:
    (folder / "password").write_text("secret")
    variables = os.environ | {"LAB_RUNS": str(folder / "runs"), "LAB_STATE": str(folder / "state")}
    command = [sys.executable, "-c", before + LAB, *line.split()]
    return subprocess.run(command, cwd=folder, env=variables, input=b"", capture_output=True, timeout=120)


def test_a_run_is_measured_sealed_and_reported(tmp_path: Path) -> None:
    for line in (f"measure 127.0.0.1/HIS {OPTIONS}", "report --lang zh", "report --check measure"):
        result = run(tmp_path, line, DOUBLE)
        assert result.returncode == 0, result


def test_the_real_drivers_logon_to_a_silent_server_times_out(tmp_path: Path) -> None:
    with socket.create_server(("127.0.0.1", 0)) as server:
        result = run(tmp_path, f"measure 127.0.0.1:{server.getsockname()[1]}/HIS {OPTIONS}")
    assert result.returncode == 2, result
    assert b"logon timed out" in result.stderr, result

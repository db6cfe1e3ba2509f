"""Alembic and the ADBC driver against the stand-in: the small programs in python_tools/."""

from __future__ import annotations

import hashlib
import subprocess
import sys
from pathlib import Path

import pytest

from standin.tests.paths import DOWNLOADS

from .server_thread import ServerThread

pytestmark = pytest.mark.thorough
PYTHON = Path(__file__).with_name("python_tools")


@pytest.fixture(scope="session")
def programs() -> Path:
    """Where the programs of an environment with python_tools/requirements.txt are, which is made once."""
    wanted = PYTHON / "requirements.txt"
    place = DOWNLOADS / "cache" / f"python-tools-{hashlib.sha256(wanted.read_bytes()).hexdigest()[:16]}"
    if not (place / "complete").exists():
        uv = [sys.executable, "-m", "uv"]
        subprocess.run([*uv, "venv", "-q", "--clear", "--python", sys.executable, place], check=True)
        python = place / "bin" / "python"
        subprocess.run([*uv, "pip", "install", "-q", "--python", python, "-r", wanted], check=True, timeout=300)
        (place / "complete").touch()
    return place / "bin"


@pytest.mark.parametrize("program", ["migrate", "frames"])
def test_a_client_for_python_works(program: str, programs: Path, standin: ServerThread) -> None:
    command = [programs / "python", PYTHON / f"{program}.py", standin.dsn]
    done = subprocess.run(command, capture_output=True, text=True, timeout=180)
    assert done.returncode == 0, done.stderr

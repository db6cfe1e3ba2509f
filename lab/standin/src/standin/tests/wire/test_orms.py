"""What builds on Oracle's drivers, against the stand-in: small programs in standin/tests/wire/node_orms and
python_orms."""

from __future__ import annotations

import hashlib
import os
import shutil
import subprocess
import sys
from pathlib import Path

import pytest

from standin.tests.paths import DOWNLOADS

from .node_packages import installed, run
from .server_thread import ServerThread

pytestmark = pytest.mark.thorough
NODE, PYTHON = (Path(__file__).with_name(name) for name in ("node_orms", "python_orms"))


@pytest.mark.parametrize("client", ["knex", "kysely", "sequelize", "typeorm"])
def test_a_client_for_node_works(client: str, standin: ServerThread) -> None:
    answers = run(installed(NODE) / f"{client}.js", "his", "secret", standin.dsn)
    assert len(answers) > 3 and not {name: error for name, error in answers.items() if error}


@pytest.fixture(scope="session")
def programs() -> Path:
    """Where the programs of an environment with python_orms/requirements.txt are, which is made once."""
    wanted = PYTHON / "requirements.txt"
    place = DOWNLOADS / "cache" / f"python-orms-{hashlib.sha256(wanted.read_bytes()).hexdigest()[:16]}"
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


@pytest.mark.timeout(1200)
def test_dbt_builds_its_models_again_and_again(programs: Path, standin: ServerThread, tmp_path: Path) -> None:
    project = shutil.copytree(PYTHON / "wards", tmp_path / "wards")
    settings = {**os.environ, "STANDIN_PORT": str(standin.port), "ORA_PYTHON_DRIVER_TYPE": "thin"}
    for options in ([], [], ["--full-refresh"]):
        command = [programs / "dbt", "--no-use-colors", "build", "--profiles-dir", ".", *options]
        done = subprocess.run(command, cwd=project, env=settings, capture_output=True, text=True, timeout=380)
        assert done.returncode == 0, done.stdout

"""The role logical_backup on the stand-in's Data Pump: encrypted, kept elsewhere too, and no second copy left."""

from __future__ import annotations

import getpass
import json
import os
import subprocess
import sys
from collections.abc import Callable
from pathlib import Path

import psycopg
import pytest

from lab.core.settings import ANSIBLE
from standin.datapump.dumpfile import DumpReader
from standin.datapump.messages import JobFailed
from standin.pg.bootstrap import create_user
from tests.playbooks import unguarded

TOOLS = {"expdp": "datapump expdp", "impdp": "datapump impdp", "lab-dumpcheck": "datapump dumpcheck"}
Backup = Callable[..., subprocess.CompletedProcess[str]]


@pytest.fixture(scope="module")
def database(postgres_dsn: str) -> str:
    """Provide a database with one patient in the schema BACKED."""
    with psycopg.connect(postgres_dsn, autocommit=True) as connection:
        create_user(connection, "BACKED", "secret")
        connection.execute("CREATE TABLE backed.patients AS SELECT 'Zhang Wei'::text AS name")
    return postgres_dsn


@pytest.fixture
def backup(database: str, tmp_path: Path) -> Backup:
    """Apply the role locally with the stand-in's programs; calls to the remote store are recorded in `kept`."""
    for name, module in {**TOOLS, "sqlplus": "tools.sqlplus"}.items():
        program(tmp_path, name, f'exec {sys.executable} -m standin.{module} "$@"')
    program(tmp_path, "lab-emergency", f'echo "$@" >{tmp_path}/kept')
    settings = {
        "schema": "BACKED", "proof_schema": "BACKED_PROOF", "dumpfile": "backed.dmp", "directory": str(tmp_path),
        "path": str(tmp_path), "encryption_password": "a secret", "keeper": "localhost",
        "secret": str(tmp_path / "secret.par"), "user": getpass.getuser(),
    }  # fmt: skip
    role = {"role": "logical_backup", **{f"logical_backup_{name}": value for name, value in settings.items()}}
    play = [{"hosts": "localhost", "connection": "local", "gather_facts": False, "roles": [role]}]
    (tmp_path / "play.yml").write_text(json.dumps(play))
    sources = f"{ANSIBLE.parent}:{ANSIBLE.parent}/lab/standin/src"
    places = {"PATH": f"{tmp_path}:{os.environ['PATH']}", "PYTHONPATH": sources, "HOME": str(tmp_path)}
    own = {"STANDIN_DSN": database, "ANSIBLE_ROLES_PATH": unguarded("logical_backup", tmp_path)}
    own["ANSIBLE_FILTER_PLUGINS"] = str(ANSIBLE / "filter_plugins")
    command = [str(Path(sys.executable).with_name("ansible-playbook")), "-i", "localhost,", str(tmp_path / "play.yml")]

    def run(*words: str) -> subprocess.CompletedProcess[str]:
        # Not in the checkout, whose ansible.cfg loads the guard.
        env = {**os.environ, **places, **own, "ANSIBLE_PYTHON_INTERPRETER": sys.executable}
        return subprocess.run([*command, *words], cwd=tmp_path, env=env, capture_output=True, text=True, timeout=240)

    return run


def program(directory: Path, name: str, text: str) -> None:
    path = directory / name
    path.write_text(f"#!/bin/bash\n{text}\n")
    path.chmod(0o755)


def schemas(dsn: str) -> list[str]:
    with psycopg.connect(dsn) as connection:
        return [name for (name,) in connection.execute("SELECT nspname FROM pg_namespace WHERE nspname ~ '^backed'")]


@pytest.mark.thorough
def test_backup_is_encrypted_and_copied_and_its_test_restore_removed(
    backup: Backup, database: str, tmp_path: Path
) -> None:
    done = backup()
    assert done.returncode == 0, done.stdout[-2000:]
    assert schemas(database) == ["backed"]
    dump = tmp_path / "backed.dmp"
    with pytest.raises(JobFailed):
        DumpReader(dump, "", 1)
    assert DumpReader(dump, "a secret", 1).manifest.tables[0].rows == 1
    assert (tmp_path / "kept").read_text() == f"keep backed.dmp --size {dump.stat().st_size}\n"
    assert not (tmp_path / "secret.par").exists() and "a secret" not in done.stdout


@pytest.mark.thorough
def test_without_a_remote_store_a_backup_stays_local(backup: Backup, tmp_path: Path) -> None:
    done = backup("-e", "logical_backup_keeper=")
    assert done.returncode == 0, done.stdout[-2000:]
    assert (tmp_path / "backed.dmp").exists() and not (tmp_path / "kept").exists()


@pytest.mark.thorough
def test_a_failed_backup_leaves_no_copy_of_patient_data(backup: Backup, database: str, tmp_path: Path) -> None:
    program(tmp_path, "lab-dumpcheck", 'echo {\\"different\\": [\\"PATIENTS\\"]}; exit 1')
    done = backup()
    assert done.returncode == 2 and "The backup does not match" in done.stdout
    assert schemas(database) == ["backed"]
    assert not (tmp_path / "secret.par").exists() and not (tmp_path / "kept").exists()


@pytest.mark.thorough
def test_an_error_about_a_table_fails_a_backup_whose_rows_match(backup: Backup, tmp_path: Path) -> None:
    program(tmp_path, "expdp", f'{sys.executable} -m standin.datapump expdp "$@"; echo ORA-31693: lost >&2; exit 5')
    done = backup()
    assert done.returncode == 2 and "ORA-31693" in done.stdout and not (tmp_path / "kept").exists()
    assert "flashback_scn=" in (tmp_path / "export.log").read_text()
    assert "transform=oid:n" in (tmp_path / "import.log").read_text()

"""`lab-schema-rows` reports, per table, the rows missing from a backup."""

import os
import subprocess
import sys
from collections.abc import Callable
from pathlib import Path

import psycopg
import pytest

from lab.core.settings import ANSIBLE
from standin.pg.bootstrap import create_user

SCRIPT = ANSIBLE / "roles/db_engine/files/lab-schema-rows"
Ask = Callable[..., str]


@pytest.fixture(scope="module")
def ask(postgres_dsn: str, tmp_path_factory: pytest.TempPathFactory) -> Ask:
    """Runs the script where `sqlplus` is the stand-in's. COUNTED has 20 wards and 3 beds, its PROOF 18 wards."""
    with psycopg.connect(postgres_dsn, autocommit=True) as connection:
        for user, wards in (("COUNTED", 20), ("PROOF", 18)):
            create_user(connection, user, "secret")
            connection.execute(f"CREATE TABLE {user}.wards AS SELECT generate_series(1, {wards}) AS id")
        connection.execute("CREATE TABLE counted.beds AS SELECT generate_series(1, 3) AS id")
        connection.execute("ALTER TABLE counted.wards ADD PRIMARY KEY (id)")
        create_user(connection, "ODD", "secret")
    tmp_path = tmp_path_factory.mktemp("programs")
    sqlplus = tmp_path / "sqlplus"
    sqlplus.write_text(f'#!/bin/bash\nexec {sys.executable} -m standin.tools.sqlplus "$@"\n')
    sqlplus.chmod(0o755)
    env = {**os.environ, "PATH": f"{tmp_path}:{os.environ['PATH']}", "STANDIN_DSN": postgres_dsn}

    script = b'GRANT SELECT ON counted.wards TO proof;\nCREATE TABLE counted."history" AS SELECT 1 n FROM dual;\n'
    script += b'CREATE TABLE odd."OLD BEDS" (n NUMBER);\n'
    subprocess.run([sqlplus, "-s", "/", "as", "sysdba"], input=script, env=env, check=True)

    def run(*words: str, text: str = "") -> str:
        command = ["bash", "-c", SCRIPT.read_text(), SCRIPT.name, *words]
        return subprocess.run(command, input=text, env=env, capture_output=True, text=True, check=True).stdout

    return run


def test_rows_missing_from_a_backup_are_reported(ask: Ask) -> None:
    counted = ask("count", "COUNTED")
    assert counted.startswith('"history" 1\nBEDS 3\nWARDS 20\n')
    assert ask("missing", "COUNTED", text=counted) == ""
    assert ask("missing", "PROOF", text=counted).splitlines() == [
        '"history": 1 rows in the database, 0 in the backup',
        "BEDS: 3 rows in the database, 0 in the backup",
        "WARDS: 20 rows in the database, 18 in the backup",
        *(f"{kind}: 1 in the database, 0 in the backup" for kind in ("constraint", "grant", "index")),
    ]


def test_the_index_of_a_former_materialized_view_hides_no_lost_one(ask: Ask) -> None:
    counted = "BEDS 3\nindex 1\nmview WARDS\nmview DOCTOR'S 2\n"
    assert ask("missing", "COUNTED", text=counted) == "index: 1 in the database, 0 in the backup\n"


def test_a_missing_table_is_reported_even_without_rows_and_with_a_blank_in_its_name(ask: Ask) -> None:
    counted = ask("count", "ODD")
    assert ask("missing", "ODD", text=counted) == ""
    assert ask("missing", "PROOF", text=counted) == '"OLD BEDS": not in the backup\n'


@pytest.mark.parametrize("answer", ["ORA-01578: ORACLE data block corrupted", "ORA-00942: no such table", ""])
def test_an_unreadable_table_fails_the_count(tmp_path: Path, monkeypatch: pytest.MonkeyPatch, answer: str) -> None:
    sqlplus = tmp_path / "sqlplus"
    sqlplus.write_text(
        f"#!/bin/sh\ncase $(cat) in *all_tables*) echo '= BEDS\n= WARDS';; *) echo '{answer}\n= WARDS 2';; esac\n"
    )
    sqlplus.chmod(0o755)
    monkeypatch.setenv("PATH", str(tmp_path), prepend=os.pathsep)
    done = subprocess.run(["bash", SCRIPT, "count", "HIS"], capture_output=True, text=True)
    assert done.returncode == 1
    assert "BEDS" in done.stderr
    assert answer in done.stderr

"""A stand-in of the suite's own: a private PostgreSQL, the server as a process, and two empty accounts."""

from __future__ import annotations

import subprocess
import sys
import tempfile
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

import oracledb

from standin.pg.bootstrap import bootstrap
from standin.tests.paths import SOURCE

from ..postgres import running_postgres

# Of a database that lives for one run on the loopback.
MAIN, PROXY, ADMIN = "pythontest", "pythontestproxy", "system"
PASSWORD = "Suite-2026"
PRIVILEGES = "create procedure, create session, create table, create type, select any dictionary, unlimited tablespace"


@contextmanager
def running_standin(log: Path) -> Iterator[str]:
    """The connect string of a stand-in; gone at the end."""
    with running_postgres() as dsn, tempfile.TemporaryDirectory() as folder:
        bootstrap(dsn, PASSWORD)
        config = Path(folder) / "standin.toml"
        config.write_text(f'listen = "127.0.0.1"\nport = 0\n[database]\ndsn = "{dsn}"\n')
        command = [sys.executable, "-m", "standin", "--config", str(config)]
        with log.open("w") as errors:
            process = subprocess.Popen(command, cwd=SOURCE, stdout=subprocess.PIPE, stderr=errors, text=True)
        try:
            assert process.stdout is not None
            line = process.stdout.readline().strip()
            if not line:
                raise RuntimeError(f"the stand-in did not start: {log.read_text().strip()}")
            yield f"{line.rsplit(' ', 1)[1]}/XEPDB1"
        finally:
            process.terminate()
            process.wait(60)


def create_accounts(dsn: str) -> None:
    """Create the two users whose names the tests get in their environment. Raises oracledb.Error."""
    with oracledb.connect(user=ADMIN, password=PASSWORD, dsn=dsn) as connection, connection.cursor() as cursor:
        for user in (MAIN, PROXY):
            cursor.execute(f'create user {user} identified by "{PASSWORD}"')
            cursor.execute(f"grant {PRIVILEGES} to {user}")
        cursor.execute(f"alter user {PROXY} grant connect through {MAIN}")

"""Servers on loopback ports, over the fake database and over a private PostgreSQL."""

from __future__ import annotations

import gc
from collections import defaultdict
from collections.abc import Callable, Iterator
from contextlib import ExitStack
from pathlib import Path
from tempfile import TemporaryDirectory
from unittest.mock import patch

import oracledb
import pytest

from standin.config import ServerLimits, Settings
from standin.datapump import definitions

from .fake_database import FakeDatabase
from .postgres import binaries, running_postgres
from .server_thread import ServerThread

StartServer = Callable[..., ServerThread]
TABLE, IN_THE_GATE = 20, 4  # cases that make a table of statements, and which of them the gate takes: each fourth


@pytest.hookimpl(tryfirst=True)
def pytest_collection_modifyitems(items: list[pytest.Item]) -> None:
    """Of a table of statements the gate takes a sample; `make test-standin` takes them all."""
    tables = defaultdict[str, list[pytest.Item]](list)
    for item in items:
        if item.path.is_relative_to(Path(__file__).parent):
            tables[item.nodeid.partition("[")[0]].append(item)
    for cases in tables.values():
        if len(cases) >= TABLE:
            for place, case in enumerate(cases):
                if place % IN_THE_GATE:
                    case.add_marker(pytest.mark.thorough)


@pytest.fixture(autouse=True)
def collected_between_tests() -> Iterator[None]:
    """A cursor that is collected while the driver holds a lock of its own waits for that lock for ever."""
    gc.disable()
    yield
    gc.collect(1)


@pytest.fixture
def fake() -> FakeDatabase:
    """The database in memory."""
    return FakeDatabase()


@pytest.fixture
def start_server(fake: FakeDatabase) -> Iterator[StartServer]:
    """Start servers with settings of the test's own; all stop at its end."""
    with ExitStack() as stack:

        async def database() -> FakeDatabase:
            return fake

        def start(**changes: object) -> ServerThread:
            settings = Settings(listen="127.0.0.1", port=0, **changes)  # type: ignore[arg-type]
            return stack.enter_context(ServerThread(settings, database))

        yield start


@pytest.fixture
def server(start_server: StartServer) -> ServerThread:
    """A server over the fake database."""
    return start_server(limits=ServerLimits(cursors=60))


@pytest.fixture
def connection(server: ServerThread) -> Iterator[oracledb.Connection]:
    """A real client's session as HIS."""
    with oracledb.connect(user="his", password="secret", dsn=server.dsn) as session:
        yield session


@pytest.fixture(scope="session")
def postgres_dsn() -> Iterator[str]:
    """A private PostgreSQL with schema sys, SYS and SYSTEM (password `manager`) and HIS (password `secret`)."""
    import psycopg

    from standin.pg.bootstrap import bootstrap, create_user

    with running_postgres() as dsn, patch.object(definitions, "PG_DUMP", str(binaries() / "pg_dump")):
        bootstrap(dsn, "manager")
        with psycopg.connect(dsn, autocommit=True) as connection:
            create_user(connection, "HIS", "secret")
        yield dsn


@pytest.fixture(scope="session")
def standin(postgres_dsn: str) -> Iterator[ServerThread]:
    """The whole stand-in on a loopback port."""
    from standin.pg import open_database

    with ServerThread(Settings(listen="127.0.0.1", port=0), lambda: open_database({"dsn": postgres_dsn})) as server:
        yield server


@pytest.fixture
def his(standin: ServerThread) -> Iterator[oracledb.Connection]:
    """A session of HIS on the whole stand-in."""
    with oracledb.connect(user="his", password="secret", dsn=standin.dsn) as session:
        yield session


@pytest.fixture
def socket_folder() -> Iterator[Path]:
    """Provide a folder for Unix sockets. Their paths have at most 107 bytes, which a long $TMPDIR would exceed."""
    with TemporaryDirectory(dir="/tmp") as folder:
        yield Path(folder)

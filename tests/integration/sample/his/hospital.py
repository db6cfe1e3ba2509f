"""A hospital of its own for the HIS's tests: schema and data in a private stand-in, and two application programs."""

from collections.abc import Iterator
from contextlib import ExitStack, contextmanager
from dataclasses import dataclass
from pathlib import Path
from typing import Any
from uuid import uuid4

import oracledb
import psycopg
from starlette.testclient import TestClient

from lab.sample.his.app import make_app
from lab.sample.his.schema.seed import insert_initial_sample_data
from lab.sample.his.schema.versions import apply_missing_schema_files, read_schema_files
from lab.services.dbclient.settings import HisSettings
from standin.config import Settings
from standin.pg import open_database
from standin.pg.bootstrap import bootstrap, create_user
from standin.tests.wire.postgres import prepared, private_postgres
from standin.tests.wire.server_thread import ServerThread


@dataclass(frozen=True)
class Hospital:
    """A running test hospital. programs: CE00 and CE01. desks: what GET /api/desks says."""

    server: ServerThread
    programs: tuple[TestClient, TestClient]
    desks: dict[str, Any]
    settings: HisSettings
    postgres_dsn: str = ""

    def connect(self) -> oracledb.Connection:
        """Connect as the user HIS."""
        return oracledb.connect(user="his", password=self.settings.password, dsn=self.settings.dsn)

    def post(self, path: str, body: dict[str, Any], key: str | None = None, program: int = 0) -> Any:
        """Post one operation and return the HTTP response."""
        headers = {"Idempotency-Key": key or uuid4().hex}
        return self.programs[program].post(path, json=body, headers=headers)

    def registered(self) -> dict[str, Any]:
        """Register a patient and return the response."""
        schedule, registrar = self.desks["schedules"][0]["id"], self.desks["registrars"][0]
        body = {"schedule_id": schedule, "registrar_id": registrar, "patient_id": self.desks["patients"][0]}
        return dict(self.post("/api/registrations", body).json())

    def prescribed(self, *drugs: int, quantity: int = 2) -> dict[str, Any]:
        """Write a prescription and return the response."""
        lines = [{"drug_id": drug, "quantity": quantity} for drug in drugs or (1, 2)]
        body = {"registration_id": self.registered()["id"], "lines": lines}
        return dict(self.post("/api/prescriptions", body).json())

    def charge(self, prescription: int, cashier: int = 0, **options: Any) -> Any:
        """Return the response to charging a prescription."""
        body = {"prescription_id": prescription, "cashier_id": self.desks["cashiers"][cashier]}
        return self.post("/api/charges", body, **options)

    def dispense(self, prescription: int, **options: Any) -> Any:
        """Return the response to dispensing a prescription."""
        body = {"prescription_id": prescription, "pharmacist_id": self.desks["pharmacists"][0]}
        return self.post("/api/dispensings", body, **options)


@contextmanager
def hospital_of_its_own(password_file: Path) -> Iterator[Hospital]:
    """Start a hospital on a private PostgreSQL. The file with HIS's password is written here."""
    password_file.write_text("secret")
    with private_postgres(like=prepared(_furnish)) as postgres, ExitStack() as stack:
        server = stack.enter_context(_stand_in(postgres.dsn))
        settings = HisSettings(server.dsn, "his", password_file, request_timeout=30.0, call_timeout=25.0)
        programs = tuple(stack.enter_context(TestClient(make_app(settings))) for _ in range(2))
        desks = programs[0].get("/api/desks").json()
        yield Hospital(server, (programs[0], programs[1]), desks, settings, postgres.dsn)


def _stand_in(dsn: str) -> ServerThread:
    return ServerThread(Settings(listen="127.0.0.1", port=0), lambda: open_database({"dsn": dsn}))


def _furnish(dsn: str) -> None:
    """Load the hospital's schema and data."""
    bootstrap(dsn, "manager")
    with psycopg.connect(dsn, autocommit=True) as connection:
        create_user(connection, "HIS", "secret")
    with (
        _stand_in(dsn) as server,
        oracledb.connect(user="his", password="secret", dsn=server.dsn) as connection,
    ):
        apply_missing_schema_files(connection, read_schema_files())
        insert_initial_sample_data(connection, "tiny", 1)

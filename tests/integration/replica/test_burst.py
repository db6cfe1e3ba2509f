"""The commit burst's process against the stand-in."""

from contextlib import ExitStack

import oracledb
import pytest

from lab.core.wait import wait_until
from lab.rehearsal.run import burst
from lab.rehearsal.run.record import RunRecord
from lab.replica import burst_table
from lab.results.metadata import RunMetadata
from lab.results.store import create_run_folder

SECRETS = {"oracle_password": "manager", "burst_password": "Secret1"}


@pytest.fixture
def dsn(standin):
    burst_table.prepare_burst_table(standin.dsn, SECRETS, pytest.fail)
    yield standin.dsn
    with oracledb.connect(standin.dsn, user="system", password="manager") as system:
        system.cursor().execute(f"DROP USER {burst_table.ACCOUNT} CASCADE")


def test_a_burst_commits_until_a_long_injection_has_ended(dsn, tmp_path, monkeypatch):
    monkeypatch.setattr(burst, "MAX_BURST_S", 0)
    record = RunRecord(create_run_folder(RunMetadata(procedure="p"), tmp_path), print)
    with ExitStack() as cleanups:
        session = burst.BurstSession("slow fault", [], record, cleanups)
        session.start(dsn, SECRETS["burst_password"])
        wait_until(lambda: len(session._read_lines()) > 15, 60, "more commits")
        session.end_fault(record.now())
        assert session._process.wait(60) == 0
        result = session.look_for_rows(dsn, SECRETS["burst_password"])
    assert (result.missing, result.error, result.has_ended_early) == ([], "", False)
    assert result.acknowledged[-1] >= result.fault_ended

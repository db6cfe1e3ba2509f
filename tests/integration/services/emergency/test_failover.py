"""`lab-failover`: the numbers are reset once for each failover, and the old primary's extra rows are found."""

import json
import sys
from collections.abc import Iterator
from pathlib import Path
from unittest.mock import MagicMock

import oracledb
import pytest

from lab.core.errors import BadInput
from lab.provision.connections import connect_as_system
from lab.rehearsal.systems.copies.audit import CopyAudit
from lab.rehearsal.systems.standby import readings
from lab.sample.database import SampleDatabase
from lab.services.emergency import failover
from lab.services.emergency.failover import (
    FAILOVER_SEQUENCE_GAP,
    find_extra_rows,
    raise_sequences_once,
    read_new_primary,
)
from tests.integration.sample.his.hospital import Hospital, hospital_of_its_own
from tests.replica.test_standby_verdicts import ADD_NOTES, OBJECTS


@pytest.fixture(scope="module")
def sample(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Hospital]:
    with hospital_of_its_own(tmp_path_factory.mktemp("main") / "password") as hospital:
        yield hospital


@pytest.fixture
def sqlplus(sample: Hospital, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("STANDIN_DSN", sample.postgres_dsn)
    monkeypatch.setattr(failover, "SQLPLUS", (sys.executable, "-m", "standin.tools.sqlplus", *failover.SQLPLUS[1:]))


def next_card(connection: oracledb.Connection) -> int:
    return int(connection.cursor().execute("SELECT cards_seq.NEXTVAL FROM dual").fetchone()[0])


@pytest.mark.thorough
@pytest.mark.usefixtures("sqlplus")
def test_sequences_are_raised_once_for_each_failover_and_never_lowered(sample: Hospital, tmp_path: Path) -> None:
    with sample.connect() as connection:
        connection.cursor().execute("CREATE SEQUENCE a_short_seq MAXVALUE 99")
        for targets in (tmp_path / "first.json", tmp_path / "second.json"):
            before = next_card(connection)
            assert list(raise_sequences_once(targets)) == ["HIS.A_SHORT_SEQ"]
            assert (raised := next_card(connection)) > before + FAILOVER_SEQUENCE_GAP
            raise_sequences_once(targets)
            assert next_card(connection) == raised + 1
            assert targets.stat().st_mode & 0o777 == 0o600
        connection.cursor().execute("DROP SEQUENCE a_short_seq")


@pytest.mark.thorough
def test_rows_that_were_added_or_changed_only_on_the_old_primary_are_found(sample: Hospital) -> None:
    with sample.connect() as old, sample.connect() as new:  # each sees only its own uncommitted rows
        old.cursor().execute("INSERT INTO insurance_types VALUES (901, 'OLD', 'old', 'added')")
        old.cursor().execute("UPDATE insurance_types SET name_en = 'changed' WHERE id = 1")
        new.cursor().execute("INSERT INTO insurance_types VALUES (902, 'NEW', 'new', 'later')")
        assert sorted(row["NAME_EN"] for _, row in find_extra_rows(old, new)) == ["added", "changed"]


@pytest.mark.parametrize("role, activation", [("standby", "failover"), ("primary", "switchover")])
def test_the_commands_are_refused_without_a_failover(tmp_path: Path, role: str, activation: str) -> None:
    state, settings = tmp_path / "standby.json", tmp_path / "failover.json"
    state.write_text(json.dumps({"role": role, "activation": activation}))
    settings.write_text(json.dumps({"state_file": str(state)}))
    with pytest.raises(BadInput, match="No failover"):
        read_new_primary(settings)


@pytest.mark.thorough
@pytest.mark.usefixtures("sqlplus")
def test_the_lab_reads_the_sequences_services_and_rows_of_a_new_primary(
    sample: Hospital, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    lab, record = MagicMock(secrets={"oracle_password": "manager"}), MagicMock(now=lambda: 0.0)
    lab.database = SampleDatabase(MagicMock(owner="his"), sample.settings.dsn, "secret", {}, {})
    lab.topology.group.return_value = [MagicMock(addresses={"lan": "127.0.0.1"}, vars={readings.SERVICES: ["STOPPED"]})]
    lab.topology.service_addresses = {"db_vip": "127.0.0.1"}
    lab.settings.data_allowance_s = 0
    monkeypatch.setattr(readings, "find_dsn_of_site", lambda lab, site: sample.settings.dsn)
    monkeypatch.setattr(readings, "LOGON_TIMEOUT_S", 0)
    reader = readings.NewPrimaryReader(CopyAudit(lab, record))
    with connect_as_system(lab) as session, session.cursor() as cursor:
        session.autocommit = True
        for statement in (*OBJECTS, 'CREATE SEQUENCE lis."down & out" INCREMENT BY -5'):
            cursor.execute(statement)
        reader.read_baseline()
        reader.record_raised_sequences(json.dumps(raise_sequences_once(tmp_path / "targets.json")))
        cursor.execute("DELETE FROM his.ward_notes")
        sample.charge(sample.prescribed()["id"])
        reader.record_new_primary("dr")
        sample.charge(sample.prescribed()["id"])
        cursor.execute(ADD_NOTES)
        reader.record_new_primary("main")
        cursor.execute("DROP USER lis CASCADE")
    sequences, logons, _, comparison = (call.args[2].to_json() for call in record.add_timeline_entry.call_args_list)
    low = [name for name, increments in sequences["raised"].items() if increments != FAILOVER_SEQUENCE_GAP]
    assert low == sequences["by_hand"] == ["LIS.SHORT_SEQ"]
    assert "LIS.down & out" in sequences["raised"]
    assert [service for service, error in logons["services"].items() if error] == ["STOPPED"]
    assert comparison["differences"] == [{"part": "ward_notes", "problem": "missing", "count": 20, "columns": []}]


@pytest.mark.parametrize("output", ["", f"ORA-01219: database not open\n{failover.END_MARK}"])
def test_sequences_that_cannot_be_read_are_an_error(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, output: str
) -> None:
    monkeypatch.setattr(failover, "SQLPLUS", ("echo", output))
    with pytest.raises(BadInput):
        raise_sequences_once(tmp_path / "targets.json")


@pytest.mark.thorough
def test_a_wrong_password_names_both_files(sample: Hospital, tmp_path: Path) -> None:
    with (
        pytest.raises(BadInput) as error,
        failover.NewPrimary(sample.settings.dsn, "", "his", "old", tmp_path).connect(),
    ):
        pass
    assert all(
        path in error.value.format_one_line() for path in ("/etc/lab-standby/failover.json", "/etc/his/password")
    )

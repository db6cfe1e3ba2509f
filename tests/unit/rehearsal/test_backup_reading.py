"""The lab's own reading of the database after a backup."""

from threading import Event
from unittest.mock import MagicMock, Mock

import oracledb
import pytest

from lab.rehearsal.systems.copies import audit
from lab.rehearsal.systems.copies.backup import BackupAudit


def test_a_reading_that_hangs_does_not_hold_up_the_playbook() -> None:
    playbook_went_on = Event()
    reading_was_released = []

    def read_main_database(*_arguments: object, **_options: object) -> dict:
        reading_was_released.append(playbook_went_on.wait(10))
        return {}

    verifier = BackupAudit(Mock(read_main_database=read_main_database), {}, {})
    verifier.record_export_finished("dbserver-a", Mock(dumpfile="backup-1.dmp"))
    playbook_went_on.set()
    verifier.verify()
    assert reading_was_released == [True, True]  # a reading without a result is made again at the end


@pytest.mark.parametrize(("timeout", "messages"), [(0, 0), (0.1, 1)])
def test_only_a_reading_that_was_waited_for_is_said_to_have_failed(timeout: float, messages: int, monkeypatch) -> None:
    monkeypatch.setattr(audit, "connect_as_schema_owner", Mock(side_effect=oracledb.DatabaseError("DPY-4011")))
    record = MagicMock()
    assert audit.CopyAudit(Mock(), record).read_main_database(timeout_s=timeout) == {}
    assert record.say.call_count == messages

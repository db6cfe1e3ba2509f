"""What the final reads keep of earlier business. tests/integration/sample/his/test_departments.py does it with a
database."""

from collections import Counter
from contextlib import closing
from pathlib import Path
from unittest.mock import Mock

import pytest

from lab.rehearsal.readings.snapshots import Snapshots
from lab.rehearsal.run.clients import ReplicaState
from lab.results.history import ClientRequestState, LedgerFileWriter, LedgerRecord
from lab.results.metadata import RunMetadata, WorkloadParameters
from lab.sample.his.audit import rows_for_final_state_file
from lab.schema.tables.table_snapshot import TableSnapshot


def state(*keys: str) -> ReplicaState:
    return ReplicaState({"operations": TableSnapshot({"op_key": 0}, Counter((key,) for key in keys))}, {}, 0)


@pytest.mark.parametrize("answered", [["new"], ["old", "new"]])
def test_the_final_reads_have_every_operation_that_the_ledger_knows(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, answered: list[str]
) -> None:
    record, lab = Mock(now=lambda: 9.0), Mock()
    record.folder.run = RunMetadata(parameters=WorkloadParameters(run="run"))
    record.folder.ledger_path = tmp_path / "history.jsonl"
    lab.topology.hosts, lab.site.application_settings = {}, None
    lab.topology.settings.standby, lab.settings.state = False, tmp_path
    lab.database.final_rows = lambda before, after: rows_for_final_state_file(after, before)
    with closing(LedgerFileWriter(record.folder.ledger_path)) as ledger:
        for phase, key in [(ClientRequestState.INVOKE, "new"), *((ClientRequestState.OK, key) for key in answered)]:
            ledger.append(LedgerRecord(1.0, phase, "desk", "register", key, 1, "appserver-1"))
    monkeypatch.setattr(Snapshots, "_take_snapshot", lambda *_: state("old", "new"))
    assert [row["op_key"] for row in Snapshots(lab, record, state("old")).finish()["operations"]] == answered

from pathlib import Path

import pytest

from lab.core.errors import RunDataIncomplete
from lab.results.history import (
    ClientRequestState,
    IncrementalLedgerReader,
    LedgerFileWriter,
    LedgerRecord,
    first_success_per_operation,
    load_write_request_records,
)


def record(key: str, phase: ClientRequestState, time: float = 0.0) -> LedgerRecord:
    return LedgerRecord(time, phase, "window-1", "register", key, 1, "appserver-1", {"name": "王芳"}, None, None)


def test_history_round_trips(tmp_path: Path) -> None:
    path = tmp_path / "history.jsonl"
    writer = LedgerFileWriter(path)
    written = [record("a", ClientRequestState.INVOKE), record("a", ClientRequestState.OK, 0.5)]
    for entry in written:
        writer.append(entry)
    writer.close()
    assert load_write_request_records(path) == written


def test_a_half_written_last_line_is_left_out(tmp_path: Path) -> None:
    path = tmp_path / "history.jsonl"
    writer = LedgerFileWriter(path)
    writer.append(record("a", ClientRequestState.OK))
    writer.close()
    with path.open("a") as file:
        file.write('{"time": 1.0, "pha')
    assert [record.key for record in load_write_request_records(path)] == ["a"]


def test_a_damaged_line_in_the_middle_is_reported(tmp_path: Path) -> None:
    path = tmp_path / "history.jsonl"
    path.write_text("not json\n{}\n")
    with pytest.raises(RunDataIncomplete, match="history.jsonl:1"):
        load_write_request_records(path)


def test_a_run_without_history_cannot_be_judged(tmp_path: Path) -> None:
    with pytest.raises(RunDataIncomplete, match="no history"):
        load_write_request_records(tmp_path / "missing.jsonl")


def test_an_operation_acknowledged_twice_counts_once_and_info_not_at_all() -> None:
    history = [
        record("a", ClientRequestState.INFO),
        record("a", ClientRequestState.OK),
        record("a", ClientRequestState.OK),
        record("b", ClientRequestState.INFO),
    ]
    assert [record.key for record in first_success_per_operation(history)] == ["a"]


def test_a_growing_ledger_is_read_on_from_its_last_whole_line(tmp_path: Path) -> None:
    path = tmp_path / "history.jsonl"
    growing = IncrementalLedgerReader(path)
    assert growing.records == []
    writer = LedgerFileWriter(path)
    writer.append(record("a", ClientRequestState.INVOKE))
    line = path.read_bytes()
    with path.open("ab") as file:
        file.write(line[:20])
        file.flush()
        assert len(growing.records) == 1
        file.write(line[20:])
    assert growing.records == load_write_request_records(path)
    assert len(growing.records) == 2
    writer.close()
    assert len(growing.records) == 2, "its end is no record"


def test_a_damaged_line_in_a_growing_ledger_doubles_nothing(tmp_path: Path) -> None:
    path = tmp_path / "history.jsonl"
    LedgerFileWriter(path).append(record("a", ClientRequestState.OK))
    sound = path.read_text()
    path.write_text(f"{sound}not json\n{sound}")
    growing = IncrementalLedgerReader(path)
    for _ in range(2):
        with pytest.raises(RunDataIncomplete, match="history.jsonl:2"):
            _ = growing.records
    path.write_text(sound * 2)
    assert len(growing.records) == 2

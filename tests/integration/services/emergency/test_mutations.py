"""The checkers detect single defects planted in the opening and the merge, on real databases."""

from collections.abc import Iterator
from dataclasses import asdict
from typing import Any

import pytest

from lab.plan.limits import Limits
from lab.results.checkers.data.operations import (
    MAIN_BEFORE_MERGE,
    check_lost_operations,
    check_main_untouched,
    check_nothing_doubled,
    list_rows_created_on_main_system,
)
from lab.results.checkers.judge import run_checker
from lab.results.checkers.procedure import _find_emergency_db_opening_problems
from lab.results.history import EMERGENCY_SERVER, ClientRequestState, LedgerRecord
from lab.results.metadata import RunMetadata
from lab.results.run_data import RunData
from lab.results.verdict import Outcome
from lab.sample.checkers.data.reconciliation import check_emergency_marks
from lab.sample.emergency import activation, merge
from lab.sample.emergency.activation import activate_emergency_system
from lab.sample.emergency.merge_undo import undo_merge
from lab.sample.his.audit import rows_for_final_state_file
from lab.schema.tables.snapshot import read_snapshot
from lab.services.emergency.business import SEQUENCE_GAP
from tests.integration.sample.his.hospital import Hospital, hospital_of_its_own
from tests.integration.services.emergency.test_bad_merges import asked, changed, merged

CHECKS = {
    "emergency-marks": check_emergency_marks,
    "lost-operations": check_lost_operations,
    "nothing-doubled": check_nothing_doubled,
    "main-untouched": check_main_untouched,
}


class Day:
    """One visit on the emergency system and one before it on the main one."""

    def __init__(self, main: Hospital, emergency: Hospital) -> None:
        self.main, self.emergency = main, emergency
        script = emergency.prescribed(1)
        emergency.charge(script["id"], cashier=1)
        emergency.dispense(script["id"])
        operations = asked(emergency, "SELECT kind, op_key FROM operations ORDER BY created_at")
        records = [
            LedgerRecord(10.0 + at, ClientRequestState.INVOKE, "desk", kind, key, 1, EMERGENCY_SERVER)
            for at, (kind, key) in enumerate(operations)
        ]
        answers = [
            LedgerRecord(
                r.time + 0.5, ClientRequestState.OK, "desk", r.operation, r.key, 1, EMERGENCY_SERVER, response={}
            )
            for r in records
        ]
        self.history = tuple(records + answers)
        with main.connect() as connection:
            self.before = list_rows_created_on_main_system(rows_for_final_state_file(read_snapshot(connection), {}))

    def red(self) -> set[str]:
        """Merge twice, judge, and undo the batch; return the failing checkers."""
        merged(self.emergency, self.main, "M")
        again = {"record": "merged again", **asdict(merged(self.emergency, self.main, "M"))}
        return self.judged(again)

    def judged(self, again: dict[str, Any]) -> set[str]:
        with self.main.connect() as connection:
            final: dict[str, Any] = {
                table: tuple(rows) for table, rows in rows_for_final_state_file(read_snapshot(connection), {}).items()
            }
        final |= {"emergency": (again,), MAIN_BEFORE_MERGE: tuple(self.before)}
        run_data = RunData(RunMetadata(), Limits(), self.history, final=final)
        findings = [run_checker(name, check, run_data) for name, check in CHECKS.items()]
        assert all(finding.verdict is not Outcome.UNKNOWN for finding in findings), findings
        return {finding.checker for finding in findings if finding.verdict is Outcome.FAIL}

    def take_out(self) -> None:
        with self.main.connect() as connection:
            assert undo_merge(connection, "M").left == ()


@pytest.fixture(scope="module")
def pair(tmp_path_factory: pytest.TempPathFactory) -> Iterator[tuple[Hospital, Hospital]]:
    with (
        hospital_of_its_own(tmp_path_factory.mktemp("main") / "password") as main,
        hospital_of_its_own(tmp_path_factory.mktemp("copy") / "password") as emergency,
    ):
        main.charge(main.prescribed(1)["id"])
        yield main, emergency


@pytest.fixture(scope="module")
def opened_day(pair: tuple[Hospital, Hospital]) -> Day:
    main, emergency = pair
    with emergency.connect() as connection:
        activate_emergency_system(connection, "Zhao")
    return Day(main, emergency)


@pytest.fixture
def day(opened_day: Day) -> Iterator[Day]:
    yield opened_day
    opened_day.take_out()


@pytest.mark.thorough
def test_an_intact_merge_passes(day: Day) -> None:
    assert day.red() == set()


@pytest.mark.thorough
def test_a_merge_that_leaves_an_operation_out_fails(day: Day, monkeypatch: pytest.MonkeyPatch) -> None:
    real = merge._read_emergency_op_keys
    monkeypatch.setattr(merge, "_read_emergency_op_keys", lambda emergency: real(emergency)[:-1])
    assert day.red() == {"emergency-marks", "lost-operations"}


@pytest.mark.parametrize(
    "unmarked_table",
    [
        "CHARGES",
        *(pytest.param(t, marks=pytest.mark.thorough) for t in ("INVOICES", "DISPENSING_LINES", "STOCK_MOVEMENTS")),
    ],
)
def test_a_merge_without_the_mark_fails(day: Day, monkeypatch: pytest.MonkeyPatch, unmarked_table: str) -> None:
    real = merge._insert_rows

    def unmarked(cursor: Any, table: str, rows: Any, **more: Any) -> None:
        real(cursor, table, [{**row, "source": "MAIN"} for row in rows] if table == unmarked_table else rows, **more)

    monkeypatch.setattr(merge, "_insert_rows", unmarked)
    assert day.red() == {"emergency-marks"}


@pytest.mark.thorough
def test_a_merge_that_brings_a_row_twice_fails(day: Day, monkeypatch: pytest.MonkeyPatch) -> None:
    real = merge._insert_rows

    def doubling(cursor: Any, table: str, rows: Any, **more: Any) -> None:
        real(cursor, table, rows, **more)
        if table == "REGISTRATIONS":
            cursor.execute("ALTER TABLE registrations DROP CONSTRAINT registrations_op_key_uk")
            real(cursor, table, [{**row, "id": row["id"] + 7, "queue_no": row["queue_no"] + 7} for row in rows], **more)

    monkeypatch.setattr(merge, "_insert_rows", doubling)
    try:
        assert day.red() == {"emergency-marks", "nothing-doubled"}
    finally:
        changed(day.main, "DELETE FROM registrations WHERE id NOT IN (SELECT registration_id FROM prescriptions)")
        changed(day.main, "ALTER TABLE registrations ADD CONSTRAINT registrations_op_key_uk UNIQUE (op_key)")


@pytest.mark.thorough
def test_a_merge_that_writes_on_the_main_systems_rows_fails(day: Day, monkeypatch: pytest.MonkeyPatch) -> None:
    real = merge._advance_main_sequences

    def careless(emergency: Any, main: Any) -> None:
        real(emergency, main)
        main.cursor().execute("UPDATE prescriptions SET total = total + 1")
        main.commit()

    monkeypatch.setattr(merge, "_advance_main_sequences", careless)
    try:
        assert "main-untouched" in day.red()
    finally:
        changed(day.main, "UPDATE prescriptions SET total = total - 2")


@pytest.mark.thorough
def test_an_opening_that_skips_a_sequence_fails(
    pair: tuple[Hospital, Hospital], monkeypatch: pytest.MonkeyPatch
) -> None:
    _, emergency = pair
    numbers = "SELECT sequence_name, last_number, increment_by FROM user_sequences"
    before = {name: number for name, number, _ in asked(emergency, numbers)}
    monkeypatch.setattr(
        activation, "TO_RAISE", activation.TO_RAISE.replace("ORDER", "AND sequence_name <> 'INVOICES_SEQ' ORDER")
    )
    with emergency.connect() as connection:
        activate_emergency_system(connection, "Zhao", times_activated=1)
    raised = {name: (number - before[name]) / step for name, number, step in asked(emergency, numbers)}
    wrong = _find_emergency_db_opening_problems({"business": 0, "raised": raised})
    assert "the sequence INVOICES_SEQ was raised by 0, not 100000" in wrong
    halved = {name: by / 2 for name, by in raised.items() if by}
    assert set(halved.values()) == {float(SEQUENCE_GAP)}
    assert _find_emergency_db_opening_problems({"business": 0, "raised": halved}) == []

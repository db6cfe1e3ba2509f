"""A copy is compared with a source that keeps changing: damage is named, and the clients' writes are not."""

from dataclasses import replace
from pathlib import Path
from typing import Any
from unittest.mock import MagicMock

import pytest

from lab.plan.limits import Limits
from lab.rehearsal.systems.copies.audit import CopyAudit, UnreadableDatabaseCopy
from lab.rehearsal.systems.copies.mirror import compare_blocks
from lab.results.checkers.judge import run_checker
from lab.results.metadata import RunMetadata
from lab.results.run_data import SCHEMA_WITH_COMPARISONS, RunData
from lab.results.verdict import Outcome, Unchecked
from lab.sample.writes import SampleRowChangeRules
from lab.schema.tables.comparison import (
    GROUPED,
    SUMMED,
    Contents,
    CopyComparison,
    KeyedRows,
    PossibleRowChanges,
    compare_copy,
    count_unmerged_rows,
)
from lab.services.array.metadata import DATA_OFFSET
from tests.mutants.copies import with_difference
from tests.sample_site import CHECKERS
from tests.stored_values import make_entry
from tests.unit.results.checkers.sound_run import compared

Rows = list[tuple[Any, ...]]
COLUMNS = {
    "prescriptions": ("id", "op_key", "status"),
    "invoice_rolls": ("id", "next_no"),
    "stock": ("id", "pharmacy_id", "drug_id", "on_hand"),
    "stock_movements": ("id", "op_key", "pharmacy_id", "drug_id", "on_hand_after"),
    "staff": ("id", "name", "room"),
}
OLD, NEW = (1, "a", "CHARGED"), (2, "b", "DISPENSED")
MOVES = [(1, "b", 1, 7, 8), (2, "c", 1, 7, 10)]
STAFF = [(number, f"name {number}", number) for number in range(1, 40)]


def contents(**tables: Rows) -> Contents:
    return {name: KeyedRows.from_rows(COLUMNS[name], ("id",), rows) for name, rows in tables.items()}


def problems(result: CopyComparison) -> list[str]:
    return [" ".join([entry["problem"], *entry["columns"]]) for entry in result.differences]


@pytest.mark.parametrize(
    ("merged", "expected"),
    [
        ([(number, name, room + 1) for number, name, room in STAFF], "merged-differently room"),
        (STAFF[1:], "not-merged"),
        ([*STAFF[1:], (99, "of the main system", 1)], "not-merged"),
    ],
)
def test_a_column_that_the_merge_has_altered_is_named(merged: Rows, expected: str) -> None:
    result = count_unmerged_rows(contents(staff=[]), contents(staff=STAFF), contents(staff=merged), COLUMNS)
    assert problems(result) == [expected]


@pytest.mark.parametrize(
    "copied, expected",
    [
        ({}, []),
        ({"prescriptions": [OLD, (2, "b", "WRITTEN")], "stock_movements": MOVES[:1]}, []),
        ({"stock": [(1, 1, 7, 8)], "invoice_rolls": [(1, 7)]}, []),
        ({"stock": [(1, 1, 7, 9)]}, ["changed on_hand"]),
        ({"invoice_rolls": [(1, 4)]}, ["changed next_no"]),
        ({"prescriptions": [(1, "a", "WRITTEN")]}, ["changed status"]),
        ({"prescriptions": [OLD, (2, "b", "CANCELLED")], "stock_movements": MOVES}, ["changed status"]),
        ({"prescriptions": []}, ["missing"]),
        ({"prescriptions": [OLD, OLD]}, ["extra"]),
        ({"prescriptions": [OLD, NEW]}, ["torn"]),
    ],
)
def test_the_samples_copy_may_only_hold_states_that_existed(copied: dict[str, Rows], expected: list[str]) -> None:
    before = contents(prescriptions=[OLD], invoice_rolls=[(1, 5)], stock=[(1, 1, 7, 10)], stock_movements=[])
    after = {**before, **contents(prescriptions=[OLD, NEW], invoice_rolls=[(1, 9)], stock_movements=MOVES)}
    copy = {**before, **contents(**copied)}
    assert problems(compare_copy(before, copy, after, SampleRowChangeRules(transaction_column="op_key"))) == expected


@pytest.mark.parametrize(
    "writes, copied, expected",
    [
        (PossibleRowChanges({"staff": {"room"}}), [(1, "name 1", 5), *STAFF[1:]], []),
        (PossibleRowChanges({"staff": {"room"}}), [(1, "other", 1), *STAFF[1:]], ["changed name"]),
        (PossibleRowChanges({"staff": {"room"}}), [(*row[:2], 0) for row in STAFF], ["changed room"]),
        (PossibleRowChanges({"staff": {"room"}}), [*STAFF, (40, "other", 1)], ["changed name"]),
        (PossibleRowChanges(deletes={"staff"}), [*STAFF, (41, "hired and dismissed", 1)], []),
        (PossibleRowChanges(deletes={"staff"}), [], ["missing"]),
        (PossibleRowChanges(statements_known=False), [*STAFF, (40, "new", 2)], []),
        (PossibleRowChanges(statements_known=False), [(row[0], "same", row[2]) for row in STAFF], ["changed name"]),
    ],
)
def test_a_sites_copy_may_only_differ_where_clients_write(
    writes: PossibleRowChanges, copied: Rows, expected: list[str]
) -> None:
    before, after = contents(staff=STAFF), contents(staff=[*STAFF, (40, "new", 1)])
    assert problems(compare_copy(before, contents(staff=copied), after, writes)) == expected


@pytest.mark.parametrize(
    "offset, different", [(0, 0), (DATA_OFFSET, 1), (3 * DATA_OFFSET, 1)], ids=["metadata", "data", "hole"]
)
def test_one_byte_of_data_on_one_disk_is_a_difference(tmp_path: Path, offset: int, different: int) -> None:
    for name in "ab":
        with (tmp_path / name).open("wb") as disk:
            disk.write(b"x" * 2 * DATA_OFFSET)
            disk.truncate(4 * DATA_OFFSET)
            disk.seek(offset)
            disk.write(b"y" if name == "b" else b"")
    blocks, differing = compare_blocks(tmp_path / "a", tmp_path / "b", timeout_s=0)
    assert blocks
    assert differing == different


def test_a_copy_passes_only_if_it_was_compared_and_is_equal() -> None:
    run = RunData(RunMetadata(schema=SCHEMA_WITH_COMPARISONS), Limits(), timeline=(make_entry(1, "night"),))
    equal = compared(run, "night")
    second_night = replace(equal, timeline=(*equal.timeline, make_entry(2, "night")))
    different = with_difference(second_night, "night", part="staff", problem="changed", count=9, columns=["name"])
    checker = CHECKERS["copy-contents"]
    findings = [run_checker("", checker, run_data) for run_data in (run, equal, second_night, different)]
    assert checker.applies(run)
    assert [finding.verdict for finding in findings] == [Outcome.UNKNOWN, Outcome.PASS, Outcome.UNKNOWN, Outcome.FAIL]
    assert "staff: 9 rows differ from the source in name" in findings[-1].details[0]


def checksums(columns: tuple[str, ...], changed: int, value: int) -> Contents:
    """Return a table of ten groups, of which the first `changed` have another checksum."""
    groups = {group: (value if group < changed else 1,) * len(columns) for group in range(10)}
    return {"visits": KeyedRows(columns, (), groups)}


def compare_night(before: Contents, copy: Contents, after: Contents, monkeypatch: pytest.MonkeyPatch) -> list[str]:
    """Return the problems that the audit records for a nightly copy."""
    audit = CopyAudit(MagicMock(), record := MagicMock(now=lambda: 0.0), before)
    monkeypatch.setattr(audit, "read_main_database", lambda *_: after)
    monkeypatch.setattr(audit, "_read_emergency_schema_copy", lambda *_: copy)
    monkeypatch.setattr(audit, "read_allowed_changes", lambda: PossibleRowChanges(statements_known=False))
    monkeypatch.setattr(audit, "_list_tables_not_copied", list)
    audit.compare_new_nightly_copy("COPY1")
    return [difference.problem for difference in record.add_timeline_entry.call_args.args[2].differences]


@pytest.mark.parametrize("columns", [GROUPED, SUMMED])
@pytest.mark.parametrize(("unclear", "expected"), [(0, []), (5, []), (6, ["not-compared"]), (10, ["not-compared"])])
def test_a_table_with_mostly_skipped_groups_is_not_compared(
    columns: tuple[str, ...], unclear: int, expected: list[str], monkeypatch: pytest.MonkeyPatch
) -> None:
    before, copy, after = checksums(columns, 0, 1), checksums(columns, unclear, 2), checksums(columns, 10, 3)
    assert compare_night(before, copy, after, monkeypatch) == expected


def test_an_altered_table_is_not_compared_but_a_busy_one_is(monkeypatch: pytest.MonkeyPatch) -> None:
    altered = {"staff": KeyedRows.from_rows(("id",), ("id",), [(1,)])}
    assert compare_night(contents(staff=STAFF), contents(staff=[]), altered, monkeypatch) == ["not-compared"]
    before, copy, after = (contents(invoice_rolls=[(1, number)]) for number in (5, 7, 9))
    assert compare_night(before, copy, after, monkeypatch) == []


def test_a_skipped_table_could_not_be_checked_and_hides_no_difference() -> None:
    run = compared(RunData(RunMetadata(schema=SCHEMA_WITH_COMPARISONS), Limits()), "night", "backup")
    run = with_difference(run, "night", part="visits", problem="not-compared", count=1)
    finding = CHECKERS["copy-contents"](run)
    assert (finding.verdict, finding.unchecked) == (Outcome.UNKNOWN, Unchecked.COULD_NOT)
    assert "visits" in finding.details[0]
    run = with_difference(run, "backup", part="staff", problem="missing", count=1)
    assert CHECKERS["copy-contents"](run).verdict is Outcome.FAIL


def test_only_error_codes_are_kept_of_a_failed_restore() -> None:
    assert "Li Na" not in (
        line := UnreadableDatabaseCopy.from_program_output("ORA-02372: data for row: 'Li Na'").format_one_line()
    )
    assert "ORA-02372" in line

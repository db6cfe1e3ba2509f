"""An index serves a foreign key if it begins with the key's columns."""

from dataclasses import replace
from pathlib import Path

import pytest

from lab.core.settings import LabSettings
from lab.verify.answer.report import ChangeVerificationReport
from lab.verify.answer.wording import list_advice, list_reasons
from lab.verify.change.planned import PlannedProductionChange
from lab.verify.checks.foreign_keys import ForeignKey, match_keys_with_indexes
from lab.verify.findings import Finding
from lab.verify.selection.programme import RehearsalPlan
from lab.verify.steps.difference import compare_foreign_keys

INDEXED = ForeignKey("EMPLOYEES", "EMPLOYEES_GRADE_FK", ("GRADE",), has_index=True)
BARE = replace(INDEXED, has_index=False)
KEYS = [
    ("T.ONE_FK", 1, "T", "A"),
    ("T.TWO_FK", 1, "T", "B"),
    ("T.TWO_FK", 2, "T", "C"),
    ("U.ONE_FK", 1, "U", "A"),
]


def find_keys_without_index(keys: list, indexes: list) -> set[str]:
    return {key.name for key in match_keys_with_indexes(keys, indexes) if not key.has_index}


def compare(before: set[ForeignKey], after: set[ForeignKey]) -> ChangeVerificationReport:
    report = ChangeVerificationReport(PlannedProductionChange(), LabSettings(), RehearsalPlan([]), Path())
    report.results["comparing"] = list(compare_foreign_keys(report, before, after))
    return report


@pytest.mark.parametrize(
    ("before", "after", "stops", "is_named"),
    [
        (set(), BARE, False, True),
        (set(), INDEXED, False, False),
        ({BARE}, replace(BARE, name="RENAMED"), False, False),
        ({INDEXED}, BARE, True, False),
        ({INDEXED}, replace(BARE, name="MADE_AGAIN"), True, False),
        ({INDEXED}, replace(BARE, table="STAFF"), True, False),
        ({replace(INDEXED, name="SYS_C1")}, replace(BARE, name="SYS_C1", table="WARDS"), False, True),
    ],
)
def test_only_a_lost_index_stops_the_rehearsal(before: set, after: ForeignKey, stops: bool, is_named: bool) -> None:
    report = compare(before, {after})
    assert (report.must_stop, bool(list_advice(report))) == (stops, is_named)


@pytest.mark.parametrize(("violated", "is_named"), [("SYS_C7", True), ("OLD_FK", False)])
def test_a_violated_new_key_is_named_with_its_table_and_column(violated: str, is_named: bool) -> None:
    report = compare(set(), {replace(INDEXED, name="SYS_C1")})
    report.results["copying"] = [Finding.harm(f"ORA-02292: integrity constraint (COPY1.{violated}) violated")]
    assert ("EMPLOYEES.SYS_C1 (GRADE)" in list_reasons(report)[0]) is is_named


def test_only_leading_columns_of_the_same_table_count() -> None:
    assert find_keys_without_index(
        KEYS, [("I", 1, "T", "A"), ("J", 2, "T", "B"), ("J", 1, "T", "C"), ("K", 1, "U", "X")]
    ) == {"U.ONE_FK"}
    assert find_keys_without_index(KEYS, [("I", 2, "T", "A"), ("I", 1, "T", "B"), ("K", 1, "U", "A")]) == {
        "T.ONE_FK",
        "T.TWO_FK",
    }

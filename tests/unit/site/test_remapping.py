"""What Oracle's Data Pump leaves out of a site's schema is named."""

from pathlib import Path
from unittest.mock import MagicMock

import pytest

from lab.provision import dump
from lab.replica.docker.execution import CompletedCommand

REJECTED_ROW = """ORA-02374: conversion error loading table "A"."T"
ORA-12899: value too large for column NAME (actual: 9, maximum: 8)

ORA-02372: data for row: NAME : 'Zhang Wei'
"""
SKIPPED_TABLE = 'ORA-31693: Table data object "A"."T" failed to load/unload\nORA-01653: unable to extend table\n'


def import_with_log(monkeypatch: pytest.MonkeyPatch, log: str) -> tuple[str, list[str]]:
    run = MagicMock(return_value=CompletedCommand(5, "", log))
    monkeypatch.setenv(dump.PASSWORD, "secret")
    monkeypatch.setattr(dump, "run_in_container", run)
    monkeypatch.setattr(dump, "_upload_dump", MagicMock())
    (summary,), left_out = dump.import_dump(MagicMock(), Path("a.dmp"), "oracle-xe", "HIS", "A")
    return summary, [item.title for item in left_out]


@pytest.mark.parametrize(
    ("log", "left_out"),
    [
        ('. . imported "A"."T"   5.1 KB   40 out of 100 rows', ["INSERT T"]),
        (f'{REJECTED_ROW}. . imported "A"."T"   5.1 KB   40 out of 41 rows', ["INSERT T"]),
        (f'{SKIPPED_TABLE}. . imported "A"."U"   5.1 KB   40 rows', ["INSERT T"]),
        ('. . imported "A$"."T":"P1"   5 KB   30 rows\n. . imported "A$"."T":"P2"   5 KB   10 rows', []),
    ],
)
def test_only_loaded_rows_count(monkeypatch: pytest.MonkeyPatch, log: str, left_out: list[str]) -> None:
    summary, titles = import_with_log(monkeypatch, log)
    assert "40 rows in 1 tables" in summary
    assert "Zhang" not in summary
    assert titles == left_out


@pytest.mark.parametrize("before", ["", SKIPPED_TABLE])
@pytest.mark.parametrize("error", ['ORA-39346: data loss for object COMMENT:"A"."U"', "ORA-39127: unexpected error"])
def test_another_error_is_a_warning(monkeypatch: pytest.MonkeyPatch, before: str, error: str) -> None:
    summary, titles = import_with_log(monkeypatch, before + error)
    assert error[:9] in summary
    assert titles == (["INSERT T"] if before else [])


@pytest.mark.parametrize(
    ("log", "left_out"),
    [
        ('ORA-39083: Object type TRIGGER:"A"."AUDIT_T" failed to create with error:\nno table', ["TRIGGER AUDIT_T"]),
        ('ORA-39083: Object type OBJECT_GRANT:"A"."T" failed to create with error:\nno role', []),
        ("ORA-39117: Type needed to create table is not included in this operation.", ["TABLE a.dmp"]),
        ('ORA-31679: Table data object "A"."T" has long columns', ["INSERT T"]),
    ],
)
def test_a_loss_without_its_statement_is_listed(monkeypatch: pytest.MonkeyPatch, log: str, left_out: list[str]) -> None:
    assert import_with_log(monkeypatch, log)[1] == left_out

"""The names by which a change's file accepts the statements that the replica passes over."""

from unittest.mock import MagicMock

import pytest

from lab.schema.scripts.export_runner import run_statements_strictly
from lab.verify.change.planned import read_planned_change_file
from lab.verify.checks.passed_over import describe_untried_sql

WORK = "CREATE TABLE t (n NUMBER);"


def find(folder, sql, back="COMMIT;"):
    files = {"change.sql": sql, "back.sql": back, "change.yml": "{sql: change.sql, back: {sql: back.sql}}"}
    for name, text in files.items():
        (folder / name).write_text(text)
    change = read_planned_change_file(folder / "change.yml")
    findings = []
    for script in filter(None, (change.sql, change.back_sql)):
        result = run_statements_strictly(MagicMock(), script.statements)
        findings += describe_untried_sql(change, result, set(), "his", is_rollback=script is change.back_sql)
    return findings


@pytest.mark.parametrize(
    ("sql", "back", "names"),
    [
        (
            "ALTER USER lis ACCOUNT LOCK;\nDROP PUBLIC SYNONYM patients;\nDROP DATABASE LINK pacs;",
            "COMMIT;",
            ["ALTER USER LIS ACCOUNT LOCK", "DROP PUBLIC SYNONYM PATIENTS", "DROP DATABASE LINK PACS", "change.sql"],
        ),
        (
            WORK + "".join(f"DROP ROLE r{n};" for n in range(9)),
            "CREATE ROLE r1;",
            [f"DROP ROLE R{n}" for n in range(9)],
        ),
        (WORK + "CREATE PUBLIC SYNONYM t FOR t;", 'DROP PUBLIC SYNONYM "T"; DROP USER t;', ["DROP USER T"]),
        (WORK + "CREATE USER a IDENTIFIED BY b; ALTER USER a ACCOUNT LOCK;", "DROP USER a CASCADE;", []),
        (WORK + "DROP ROLE r;\nCREATE ROLE r;", "DROP ROLE r;\nCREATE ROLE r;", ["DROP ROLE R"]),
        (WORK + "CREATE DATABASE LINK a.b USING 'x';", "DROP DATABASE LINK a.c;", ["DROP DATABASE LINK A.C"]),
        (WORK + "CREATE OR REPLACE DIRECTORY d AS '/x';", "COMMIT;", ["CREATE OR REPLACE DIRECTORY D AS"]),
        ("CONNECT his/secret\nALTER SESSION SET EVENTS '1';\n" + WORK, "COMMIT;", []),
    ],
)
def test_each_statement_that_takes_something_away_is_named(tmp_path, sql, back, names):
    assert [finding.name for finding in find(tmp_path, sql, back) if finding.name] == names


def test_names_are_unique_and_have_no_password(tmp_path):
    findings = find(tmp_path, WORK + 'ALTER USER a IDENTIFIED BY "it\'s tiger";', "alter user a identified by tiger;")
    assert [finding.name for finding in findings] == ["ALTER USER A IDENTIFIED", "ALTER USER A IDENTIFIED (2)"]
    assert "tiger" not in str(findings).lower()


def test_a_plain_create_stays_a_remark(tmp_path):
    (remark,) = find(tmp_path, WORK + "CREATE ROLE r;")
    assert (remark.name, remark.message) == ("", "in change.sql, skipped (not part of a schema): CREATE ROLE r")


def test_accepted_names_are_text(tmp_path):
    (tmp_path / "a.sql").write_text(WORK)
    (tmp_path / "a.yml").write_text("{sql: a.sql, back: none, accept_untried: [DROP ROLE R (2), 2024]}")
    assert read_planned_change_file(tmp_path / "a.yml").accepted == ("DROP ROLE R (2)", "2024")

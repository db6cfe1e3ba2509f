"""What the reader of a change's SQL takes, and what it refuses before anything is built."""

from pathlib import Path

import pytest

from lab.core.errors import BadInput
from lab.replica.site.site import Site
from lab.verify.change_sql import read_change_script

SITE = Site(Path(), "clinic", "STAFF", character_set="ZHS16GBK", exported="HIS")


@pytest.fixture
def script(tmp_path: Path) -> Path:
    (parts := tmp_path / "release" / "parts").mkdir(parents=True)
    (parts / "Tables.sql").write_text("@@columns")
    (parts / "columns.sql").write_text("DROP TABLE his.t;")
    (tmp_path / "outside.sql").write_text("DROP TABLE t;")
    (parts / "link.sql").symlink_to(tmp_path / "outside.sql")
    return parts.parent / "change.sql"


@pytest.mark.parametrize(
    ("text", "last"),
    [
        (r"@parts\tables", "DROP TABLE STAFF.t"),
        (r"START D:\vendor\parts\TABLES.SQL", "DROP TABLE STAFF.t"),
        ("CONNECT his/tiger@production\nDELETE t\n/\n/* done */", "DELETE t"),
        ("EXEC p\nEXEC q;\nBEGIN r; END; -- r\n/\nDROP TABLE t;\n/", "DROP TABLE t"),
        ("DELETE t;\nCOMMIT;\n/", "COMMIT"),
        ("BEGIN p; END;\n/\nSHOW ERRORS", "BEGIN p; END;"),
        ("/* DELETE t;\n/\n*/ DELETE t;", "DELETE t"),
        ("DELETE his.t his WHERE his.n = 'his.t'", "DELETE STAFF.t his WHERE his.n = 'his.t'"),
    ],
)
def test_a_script_is_taken(script: Path, text: str, last: str) -> None:
    script.write_text(text)
    assert read_change_script(script, SITE)[-1].sql == last


@pytest.mark.parametrize(
    ("text", "error"),
    [
        ("UPDATE fees SET amount = amount + 10;\n/", "twice"),
        ("/* delete t */ delete t; -- all\r\n\r\nPROMPT done\r\n  /\r\n", "twice"),
        ("INSERT INTO t VALUES (1)\n/\n/", "twice"),
        ("BEGIN p; END;\n/\n/", "twice"),
        ("DECLARE n NUMBER; BEGIN p; END;\n/\n/", "twice"),
        ("CREATE PROCEDURE p IS BEGIN NULL; END;\nDROP TABLE t;", "End the program"),
        ("@../outside.sql", "`@` must"),
        ("@parts/link.sql", "`@` must"),
        ("@/etc/passwd", "`@` must"),
        ("@@columns.sql", "`@` must"),
        ("@@change.sql", "`@` must"),
        ("@parts/tables.sql tiger", "`@` must"),
        ("HOST echo tiger", "only SQL"),
        ("CONNECT lis/tiger", "account LIS"),
        ("ALTER SESSION SET CURRENT_SCHEMA = lis;", "account LIS"),
    ],
)
def test_a_script_is_refused_with_its_line(script: Path, text: str, error: str) -> None:
    script.write_text(f"COMMIT;\n{text}")
    with pytest.raises(BadInput, match=rf"{error}.*\(change.sql:2\)") as refusal:
        read_change_script(script, SITE)
    assert "tiger" not in str(refusal.value)


def test_a_new_password_of_the_owner_is_not_passed_over(script: Path) -> None:
    script.write_text("ALTER USER staff IDENTIFIED BY x; ALTER USER staff_2 ACCOUNT LOCK; CREATE DATABASE LINK l;")
    assert [bool(item.reason_not_to_run) for item in read_change_script(script, SITE)] == [False, True, True]

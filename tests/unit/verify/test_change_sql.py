"""What the reader of a change's SQL takes, and what it refuses before anything is built."""

from pathlib import Path

import pytest

from lab.core.errors import BadInput
from lab.site.site import Site
from lab.verify.change.sql import read_change_script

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
        ("SET DEFINE OFF; DROP TABLE t;", "DROP TABLE t"),
        ("DELETE t;\nSET COLSEP ';' -- a; drop\nEXIT SUCCESS;\n/\n-- end", "DELETE t"),
        ("GRANT SELECT,\nUPDATE ON t TO lis;\n@@parts/tables\n/\nEXIT", "DROP TABLE STAFF.t"),
        ("DELETE t;\nCOMMIT;\n/", "COMMIT"),
        ("BEGIN p; END;\n/\nSHOW ERRORS", "BEGIN p; END;"),
        ("/* DELETE t;\n/\n*/ DELETE t;", "DELETE t"),
        ("DELETE his.t his WHERE his.n = 'his.t'", "DELETE STAFF.t his WHERE his.n = 'his.t'"),
    ],
)
def test_a_script_is_taken(script: Path, text: str, last: str) -> None:
    script.write_text(text)
    assert read_change_script(script, SITE).statements[-1].sql == last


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
        ("ALTER SESSION SET CURRENT_SCHEMA = lis -- theirs\n;", "account LIS"),
        ("DELETE t;;\n/", "twice"),
        ("EXEC p\n/", "twice"),
        ("DELETE t;\nEXIT\nDROP TABLE t;", "EXIT"),
        ("CREATE PUBLIC SYNONYM v FOR v\nDROP TABLE t;", "semicolon"),
        ("GRANT SELECT ON t TO lis\nUPDATE t SET n = 1;", "semicolon"),
        ("CONNECT his/tiger; DROP TABLE t;", "semicolon"),
        ("BEGIN EXECUTE IMMEDIATE q'[DROP TABLE his.t]'; EXCEPTION WHEN OTHERS THEN NULL; END;", "account HIS"),
        ("BEGIN IF has_table('HIS') THEN EXECUTE IMMEDIATE 'DROP TABLE t'; END IF; END;", "account HIS"),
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


@pytest.mark.parametrize(
    ("called", "rest", "error"),
    [
        ("DELETE t;\nEXIT", "DROP TABLE t;", "EXIT"),
        ("@@columns\nQUIT;", "@@columns", "EXIT"),
        ("DELETE t;", "/", "twice"),
        ("@columns", "", "`@` must"),
    ],
)
def test_a_call_is_refused_if_sqlplus_would_run_something_else(
    script: Path, called: str, rest: str, error: str
) -> None:
    script.write_text(f"@parts/called\n{rest}")
    (script.parent / "parts/called.sql").write_text(called)
    (script.parent / "columns.sql").write_text("COMMIT;")
    with pytest.raises(BadInput, match=error):
        read_change_script(script, SITE)


@pytest.mark.parametrize(
    ("text", "is_sent"),
    [
        ("BEGIN DELETE t; DBMS_STATS.SET_TABLE_STATS(USER, 'T'); END;", True),
        ("DROP TABLESPACE users INCLUDING CONTENTS", True),
        ("DROP TABLESPACE of_this_change", False),
        ("CREATE /* for LIS */ DATABASE LINK l USING 'production'", False),
        ('CREATE DATABASE LINK"L"', False),
    ],
)
def test_what_may_change_data_is_sent_and_a_link_is_not(script: Path, text: str, is_sent: bool) -> None:
    script.write_text(text)
    assert bool(read_change_script(script, SITE).statements[0].reason_not_to_run) != is_sent


def test_a_new_password_of_the_owner_is_not_passed_over(script: Path) -> None:
    script.write_text("ALTER USER staff IDENTIFIED BY x; ALTER USER staff_2 ACCOUNT LOCK; CREATE DATABASE LINK l;")
    assert [bool(item.reason_not_to_run) for item in read_change_script(script, SITE).statements] == [False, True, True]

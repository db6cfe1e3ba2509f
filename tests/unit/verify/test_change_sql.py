"""What the reader of a change's SQL takes, and what it refuses before anything is built."""

import sys
from pathlib import Path

import pytest

from lab.core.errors import BadInput
from lab.schema.scripts import export_reader
from lab.site.loader import read_site
from lab.site.scaffold import create_site_folder_from_example, default_settings_for_new_site
from lab.site.site import Site
from lab.verify.against.used_files import find_used_paths
from lab.verify.change.sql import ScriptFolder, read_change_script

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


@pytest.mark.parametrize("text", ["CREATE ROLE r\n/* new;", "DELETE t;\n/* the end", "DELETE t\nWHERE a = q'[b';"])
def test_what_is_not_closed_hides_no_statement(script: Path, text: str) -> None:
    script.write_text(f"{text}\nDROP TABLE t;")
    with pytest.raises(BadInput, match=r"line 2: a comment or a string is not closed.*change\.sql"):
        read_change_script(script, SITE)


def count_calls(function, *arguments) -> int:
    events = []
    sys.setprofile(lambda _frame, event, _value: events.append(event))
    try:
        function(*arguments)
    finally:
        sys.setprofile(None)
    return events.count("call") + events.count("c_call")


def read_as_change(site: Path) -> None:
    assert not any(item.is_call for item in read_change_script(site / "schema/install.sql", SITE).statements)


def read_as_pull_request(site: Path) -> None:
    files = [path.relative_to(site) for path in site.glob("schema/**/*.sql")]
    assert find_used_paths(site, Path("schema/install.sql"), files, ScriptFolder(site / "schema")).names(
        Path("schema/v9/view.sql")
    )


@pytest.mark.parametrize("read", [read_as_change, read_as_pull_request, read_site])
@pytest.mark.parametrize("call", ["@v{}/view", r"@D:\vendor\v{}\view.sql"])
def test_the_work_grows_no_faster_than_the_number_of_called_scripts(tmp_path: Path, read, call: str) -> None:
    work = []
    for count in (10, 20, 60, 100):  # the first fills the caches
        create_site_folder_from_example(site := tmp_path / f"site{count}", default_settings_for_new_site(site))
        for number in range(count):
            (site / f"schema/v{number}").mkdir()
            (site / f"schema/v{number}/view.sql").write_text(f"CREATE VIEW v{number} AS SELECT 1 n FROM dual;")
        (site / "schema/install.sql").write_text("\n".join(map(call.format, range(count))))
        work.append(count_calls(read, site))
    assert work[3] - work[2] < 1.1 * (work[2] - work[1])


@pytest.mark.parametrize("string", ["'{}'", "q'[{}]'"])
def test_a_message_hides_a_long_string_without_searching_it(monkeypatch, string: str) -> None:
    searched = []
    monkeypatch.setattr(export_reader, "mask_data_in_error", lambda text: searched.append(text) or text)
    sql = "UPDATE t SET a = " + string.format("Wang''s " * 1000)
    assert export_reader.ExportedStatement(Path("a.sql"), sql).place_and_start == "a.sql: UPDATE t SET a = '***'"
    assert sum(map(len, searched)) < 100

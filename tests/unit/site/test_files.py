"""Every file of a site is used or named, before anything is built."""

from pathlib import Path
from unittest.mock import MagicMock

import oracledb
import pytest

from lab.cli import main
from lab.core.errors import BadInput
from lab.provision.dump import list_left_out_of_import
from lab.provision.trial_load import require_size_within_limit
from lab.schema.scripts.export_reader import ExportedStatement
from lab.schema.scripts.export_runner import run_exported_statements
from lab.site.loader import check_site, read_site
from lab.site.locust_imports import find_import_problems
from lab.site.scaffold import EXAMPLE, create_site_folder_from_example
from lab.site.unused_files import list_unused_files
from standin.api import mistake


def make_site(folder: Path, files: dict[str, str]) -> Path:
    create_site_folder_from_example(folder, {})
    for name, text in files.items():
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        (folder / name).write_text(text)
    return folder


@pytest.mark.parametrize(
    ("name", "text", "words"),
    [
        ("schema/030_TRIGGERS.SQL", "@missing", "one other script"),
        ("schema/040_billing.pkb", "START missing", "one other script"),
        ("schema/010_tables.sql.bak", "CREATE TABLE t (n NUMBER);", "cannot load"),
        ("schema/010_tables.sql.2024-01", "DROP TABLE t;", "cannot load"),
        ("schema/a.sql", "START user.sql his tiger", "`START user.sql ...` must"),
        ("schema/a.sql", "conn system/a\nconn his/a\nconn lis/a", "a second account"),
        ("schema/HIS.DMP", "", "patient data"),
        ("schema/rows.csv", "", "cannot load"),
        ("schema/old/t.sql", "COMMIT;", "would not be run"),
        ("schema/a.sql", "@../checks/half-done.sql", "one other script in schema/"),
        ("schema/a.sql", "@a", "would not be run"),
        ("schema/a.sql", "create table OUTPATIENT.VISITS (n NUMBER);", "OUTPATIENT is not `owner`"),
        ("schema/a.sql", 'INSERT INTO "LIS" . t VALUES (1);', "exported: LIS"),
        ("schema/a.sql", "ALTER SESSION SET CURRENT_SCHEMA = lis;", "LIS is not `owner`"),
        ("checks/A.SQL", "DELETE FROM t;", "not a SELECT"),
        ("locustfile.py", "from faker import Faker", "`faker` cannot be imported"),
    ],
)
def test_a_file_that_cannot_work_is_named(tmp_path: Path, name: str, text: str, words: str) -> None:
    problem = check_site(make_site(tmp_path, {name: text})).problems[0]
    assert problem.startswith(name)
    assert words in problem


@pytest.mark.parametrize(
    "script",
    [
        "INSERT ALL INTO employees VALUES (1 2) SELECT 1 FROM dual;",
        "MERGE INTO employees USING;",
        "HOST sqlldr control=rows.ctl",
        "ACCEPT ward\nINSERT INTO wards VALUES ('&ward');",
        "ALTER TABLE &owner..employees ADD UNIQUE (id);",
    ],
)
def test_whatever_may_leave_a_used_table_incomplete_must_be_accepted(tmp_path: Path, script: str) -> None:
    assert "accept_missing: [z.sql:1]" in check_site(make_site(tmp_path, {"schema/z.sql": script})).problems[0]


def test_called_scripts_run_once_and_in_the_callers_order(tmp_path: Path) -> None:
    files = {f"schema/{name}.sql": f"DROP TABLE {name[0]};" for name in ("TABLES/X", "INDEXES/X", "a")}
    files |= {"schema/all.sql": "@C:\\My export\\tables\\x.sql\n@@a\n@'INDEXES/X.sql';", "schema/empty.sql": ""}
    statements = read_site(make_site(tmp_path, files)).schema_statements
    assert [statement.sql[-1] for statement in statements if statement.sql.startswith("DROP")] == ["T", "a", "I"]


@pytest.mark.parametrize(
    ("order", "skipped"),
    [
        ("V1__a V1.2__b V1_10__c V2__d V10__e R__a_view R__b", "U2__d"),
        ("beforeMigrate z/V1__a a/V02__b V3__c afterMigrate", ""),
        ("B5__all V6__more", "V1__a V5__b B2__all"),
        ("2_tables 10_rows release-9/a release-10/a", ""),
        ("Sequences/s TABLES/t data/t indexes/i views/v triggers/t", ""),
    ],
)
def test_scripts_run_in_the_order_of_their_versions_and_kinds(tmp_path: Path, order: str, skipped: str) -> None:
    files = {f"schema/{name}.sql": f'DROP TABLE "{name}";' for name in f"{order} {skipped}".split()}
    site = read_site(make_site(tmp_path, files))
    assert [statement.subject[1] for statement in site.schema_statements if statement.verb == "DROP"] == order.split()
    assert list_unused_files(site) == sorted(f"schema/{name}.sql" for name in skipped.split())


def test_two_migrations_of_one_version_are_refused(tmp_path: Path) -> None:
    make_site(tmp_path, {"schema/V1__a.sql": "COMMIT;", "schema/mysql/V1.0__a.sql": "COMMIT;"})
    assert "the same version" in check_site(tmp_path).problems[0]


def test_the_check_parses_once_and_names_what_is_left_out(tmp_path: Path, monkeypatch, capsys) -> None:
    parser = MagicMock(wraps=mistake)
    monkeypatch.setattr("lab.schema.scripts.export_runner.mistake", parser)
    monkeypatch.setattr("lab.site.loader.mistake", parser)
    sql = "CREATE TABLE scans (f BFILE)"
    make_site(tmp_path, {"schema/a.sql": f"CREATE USER a IDENTIFIED BY VALUES 'S:1F';\n{sql};"})
    assert main(["site", "check", str(tmp_path)]) == 0
    assert [call.args for call in parser.call_args_list].count((sql,)) == 1
    output = capsys.readouterr().out
    assert "TABLE SCANS (schema/a.sql:2" in output
    assert "exclude=STATISTICS,USER" in output
    assert "No SQL has run" in output
    (tmp_path / "checks/scans.sql").write_text("SELECT 1 FROM scans;")
    assert check_site(tmp_path).problems[0].startswith("checks/scans.sql: it needs TABLE SCANS")


def test_what_impdp_could_not_create_is_left_out() -> None:
    output = """ORA-39083: Object type REF_CONSTRAINT:"STAFF"."F" failed to create with error:
ORA-00942: table or view does not exist

Failing sql is:
ALTER TABLE "STAFF"."T" ADD CONSTRAINT "F" FOREIGN KEY ("N") REFERENCES "LIS"."U" ("N") ENABLE

ORA-31693: Table data object "STAFF"."V" failed to load/unload and is being skipped due to error:
"""
    left_out = list_left_out_of_import(Path("a.dmp"), output)
    assert [(item.title, item.tables) for item in left_out] == [("CONSTRAINT F", ["T"]), ("INSERT V", ["V"])]


def test_data_beyond_the_engines_limit_are_refused_with_it() -> None:
    require_size_within_limit(5 << 30, "standin")
    with pytest.raises(BadInput, match="limit with oracle-xe is 4 GiB"):
        require_size_within_limit(5 << 30, "oracle-xe")


def test_a_tablespace_that_oracle_lacks_is_replaced() -> None:
    connection, sql = MagicMock(), "CREATE TABLE t (s CLOB DEFAULT 'tablespace x') "  # the stand-in accepts any name
    execute = connection.cursor().__enter__().execute
    execute.side_effect = [oracledb.DatabaseError(MagicMock(code=959)), *[MagicMock()] * 20]
    (note,), _left_out, _rejected = run_exported_statements(
        connection, [ExportedStatement(Path("a.sql"), sql + 'tablespace "DATA"')]
    )
    assert "USERS" in note
    assert execute.call_args_list[1].args == (sql + "TABLESPACE USERS",)


def test_imports_are_followed_into_own_modules_and_optional_ones_are_accepted(tmp_path: Path) -> None:
    locustfile = "import os.path, requests, zmq\nfrom workload import names\ntry:\n import ujson\nexcept: pass"
    make_site(tmp_path, {"locustfile.py": locustfile, "workload/names.py": "def f(): import yaml", "x.py": "import y"})
    (problem,) = find_import_problems(tmp_path)
    assert problem.startswith("workload/names.py: `yaml`")


def test_files_that_the_lab_does_not_read_are_listed(tmp_path: Path) -> None:
    unused = ["checks/a.txt", "drills/a.yaml", "plan/playbooks/9.yml", "rehearsals/a.py", "schema/a.log", "tables.sql"]
    make_site(tmp_path, dict.fromkeys([*unused, "Schema/a.sql", "schema/README.md", "schema/.keep", "runs/a"], ""))
    assert list_unused_files(read_site(tmp_path)) == ["Schema/", *unused]
    assert list_unused_files(read_site(EXAMPLE)) == []


@pytest.mark.thorough
def test_the_check_prints_what_is_not_used(tmp_path: Path, capsys: pytest.CaptureFixture[str]) -> None:
    make_site(tmp_path, {"tables.sql": "", "schema/a.sql": "CREATE USER lis IDENTIFIED BY tiger;"})
    assert main(["site", "check", str(tmp_path)]) == 0
    _password, note, warning, *_limits, summary, _next_step = capsys.readouterr().out.splitlines()
    assert note.endswith("CREATE USER lis")
    assert "tables.sql" in warning
    assert "see the warnings" in summary


def test_a_placeholder_is_refused_by_its_name(tmp_path: Path) -> None:
    script = "INSERT INTO letters VALUES ('${name}');\nCREATE TABLE ${owner}.a (n DATE); DROP TABLE ${owner}.a;"
    assert (
        "z.sql:2: the lab has no value for ${owner}"
        in check_site(make_site(tmp_path, {"schema/z.sql": script})).problems[0]
    )

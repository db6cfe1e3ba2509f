"""SQL and Oracle's files, as people and their tools save them."""

import tracemalloc
from pathlib import Path

import pytest

from lab.cli import main
from lab.core.errors import BadInput
from lab.replica.images.payload import ensure_application_tarball
from lab.schema.scripts.export_reader import read_export
from lab.schema.scripts.export_runner import predict_error
from lab.site.loader import check_site, read_site
from lab.site.operation import read_client_operation_file
from lab.site.unused_files import list_unused_files
from lab.workload.locust_users import list_locust_files
from tests.unit.site.test_files import make_site

OPERATION = "/*\nevery: 1\nbinds:\n  name: [{}]\n*/\nUPDATE employees SET name = :name;\n"
ENTRY = "(DESCRIPTION=(ADDRESS=(HOST=db-scan)(PORT=1521))(CONNECT_DATA=(SERVICE_NAME=clinic)))"
CHANGELOG = "--liquibase formatted sql\n\n"


def save_site(folder: Path, files: dict[str, bytes], settings: str = "") -> Path:
    make_site(folder, {"site.yml": f"name: office\nowner: STAFF\n{settings}"})
    (folder / "emergency").mkdir(exist_ok=True)
    for name, content in files.items():
        (folder / name).write_bytes(content)
    return folder


@pytest.mark.parametrize(
    ("encoding", "settings"),
    [
        ("gbk", "character_set: ZHS16GBK"),
        ("utf-16", "character_set: ZHS16GBK"),
        ("utf-8", "character_set: ZHS16GBK"),
        ("gbk", "encoding: GBK"),
        ("gbk", "encoding: gb2312\nengine: oracle-xe"),
    ],
)
def test_all_sql_keeps_its_text(tmp_path: Path, encoding: str, settings: str) -> None:
    texts = {
        "operations/rename.sql": OPERATION.format("急诊科, 收费处"),  # its statement is all ASCII
        "checks/a.sql": "SELECT id FROM employees WHERE name = '急诊科';",
        "emergency/open.sql": "UPDATE employees SET name = '急诊科';",
        "emergency/merge.sql": "INSERT INTO employees SELECT * FROM employees@emergency WHERE name = '急诊科';",
    }
    files = {name: text.replace("\n", "\r\n").encode(encoding) for name, text in texts.items()}
    site = read_site(save_site(tmp_path, files, settings))
    assert {operation.name: operation.binds for operation in site.operations}["rename"] == {
        "name": ["急诊科", "收费处"]
    }
    assert site.list_sql_by_file()["checks/a.sql"] == texts["checks/a.sql"]
    assert [*site.opening, *site.merge] == [texts["emergency/open.sql"][:-1], texts["emergency/merge.sql"][:-1]]


def test_a_header_in_gbk_above_a_statement_in_utf8_is_refused(tmp_path: Path) -> None:
    content = OPERATION.format("门诊").encode("gbk") + "UPDATE departments SET name = '收费';".encode()
    (problem,) = check_site(save_site(tmp_path, {"operations/a.sql": content}, "character_set: ZHS16GBK")).problems
    assert "neither all UTF-8 nor all GBK" in problem


def test_a_suffix_in_capitals_is_read_but_not_beside_its_twin(tmp_path: Path) -> None:
    save_site(tmp_path, {"operations/pay.SQL": OPERATION.format("Li").encode()})
    assert "pay" in read_site(tmp_path).operation_names
    (tmp_path / "operations/pay.sql").write_text(OPERATION.format("Li"))
    assert check_site(tmp_path).problems == ["operations/pay.sql: pay.SQL has the same name. Keep only one of them"]


@pytest.mark.parametrize(
    ("changesets", "expected"),
    [
        ("--changeset a:1\nDROP TABLE a\n\n-- changeset a:2\nDROP TABLE b", {4: "DROP TABLE a", 7: "DROP TABLE b"}),
        ("--changeset a:1\nDROP TABLE a\n--rollback CREATE TABLE a (n DATE);\n", {4: "DROP TABLE a"}),
        ("--changeset a:1\nBEGIN a; END;\n--changeset a:2\nCOMMIT;", {4: "BEGIN a; END;", 6: "COMMIT"}),
        ("--changeset a:1 endDelimiter:#\nBEGIN a; END;#\nCOMMIT\n#", {4: "BEGIN a; END;", 5: "COMMIT"}),
        ("--changeset a:1 endDelimiter:\\n/\nBEGIN a; END;/\nCOMMIT\n/", {4: "BEGIN a; END;", 5: "COMMIT"}),
        ("--changeset a:1 endDelimiter:GO\nDROP TABLE cargo\nGO", {4: "DROP TABLE cargo"}),
        ("--changeset a:1 dbms:mysql\nUSE his\n--changeset a:2 dbms:h2, oracle\nCOMMIT", {6: "COMMIT"}),
        ("--changeset a:1 ignore:true\nUSE his\n--changeset a:2 dbms:!mysql\nCOMMIT", {6: "COMMIT"}),
    ],
)
def test_a_changelog_is_split_as_liquibase_does(tmp_path: Path, changesets: str, expected: dict[int, str]) -> None:
    (tmp_path / "a.sql").write_text(CHANGELOG + changesets)
    statements = read_export(tmp_path / "a.sql")
    assert [(statement.line, statement.sql) for statement in statements] == [*expected.items()]
    assert not any(statement.ambiguity for statement in statements)


def test_only_a_changelog_has_changesets(tmp_path: Path) -> None:
    (tmp_path / "a.sql").write_text(sql := "DELETE FROM a\n-- changeset 12: only old rows\nWHERE n < 5")
    assert [statement.sql for statement in read_export(tmp_path / "a.sql")] == [sql]


def test_an_instruction_that_hides_lines_is_refused(tmp_path: Path) -> None:
    (tmp_path / "a.sql").write_text(f"{CHANGELOG}--changeset a:1\n--ignoreLines:1\nDROP TABLE a;")
    with pytest.raises(BadInput, match="only Liquibase can follow `--ignoreLines`"):
        read_export(tmp_path / "a.sql")


def test_only_the_oracle_files_that_connect_reads_count_as_used(tmp_path: Path) -> None:
    files = {"TNSNAMES.ORA": b"IFILE = D:\\admin\\His.ora", "his.ora": f"# 门诊\nHIS = {ENTRY}".encode("gbk")}
    save_site(tmp_path, {**files, "sqlnet.ora": b""}, "connect: {string: his}")
    (tmp_path / "tnsnames.ora").unlink()
    site = read_site(tmp_path)
    assert list_unused_files(site) == ["sqlnet.ora"]
    save_site(tmp_path, {"tnsnames.ora": f"HIS = {ENTRY}".encode()})
    assert list_unused_files(read_site(tmp_path)) == ["TNSNAMES.ORA", "his.ora", "sqlnet.ora", "tnsnames.ora"]


def test_an_unread_file_is_named_beside_the_errors(tmp_path: Path, capsys) -> None:
    files = {
        "tnsnames.ora": f"CLINIC.EXAMPLE.ORG = {ENTRY}".encode(),
        "sqlnet.ora": b"NAMES.DEFAULT_DOMAIN = example.org",
        "checks/a.sql": b"COMMIT;",
    }
    assert main(["site", "check", str(save_site(tmp_path, files, "connect: {string: CLINIC}"))]) == 2
    warning, no_alias, _bad_check = capsys.readouterr().out.splitlines()
    assert warning.startswith("warning: sqlnet.ora: the lab does not read this")
    assert "no alias CLINIC" in no_alias


@pytest.mark.parametrize(
    ("name", "content", "words"),
    [
        ("schema/a.sql", "COMMIT;".encode("utf-16-le"), "encoding is not UTF-8"),
        ("schema/a.sql", "COMMIT;".encode("utf-32"), "encoding is not UTF-8"),
        ("schema/a.sql", "CREATE TABLE a (n DATE)；\nCREATE TABLE b (n DATE);".encode(), "has '；', which is not"),
        ("checks/a.sql", "SELECT '，' FROM dual WHERE 1 = \u200b1".encode(), r"has '\u200b', which is not"),
        ("operations/a.sql", OPERATION.format("Li").replace(":name", "：name").encode(), "has '：', which is not"),
        ("tnsnames.ora", f"# 主库。\nHIS =\n{ENTRY[:-1]}）".encode("gbk"), "tnsnames.ora: line 3 has '）'"),
        ("tnsnames.ora", f"HIS ＝ {ENTRY}".encode(), "tnsnames.ora: line 1 has '＝'"),
        ("tnsnames.ora", f"HIS = {ENTRY}".replace(")(", ")\xa0(").encode(), r"HIS: the connect string contains '\xa0'"),
    ],
)
def test_a_message_names_the_encoding_or_a_mistyped_sign(tmp_path: Path, name: str, content: bytes, words: str) -> None:
    files = {"tnsnames.ora": f"HIS = {ENTRY}".encode(), name: content}
    _site, left_out, problems = check_site(save_site(tmp_path, files, "connect: {string: HIS}"))
    assert words in [*problems, *(item.error for item in left_out)][0]


@pytest.mark.parametrize("form", ["-- by Li\n{}", "\ufeff\ufeff{}", "{}\x1a\r\n"])
def test_what_editors_put_around_an_operation_is_passed_over(tmp_path: Path, form: str) -> None:
    (tmp_path / "a.sql").write_text(form.format(OPERATION.format("Li")))
    operation = read_client_operation_file(tmp_path / "a.sql")
    assert (operation.binds, len(operation.statements)) == ({"name": ["Li"]}, 1)


def test_a_literal_that_is_too_long_is_named_without_much_memory(tmp_path: Path) -> None:
    literal = "a" * 500_000
    (tmp_path / "a.sql").write_text(f"INSERT INTO notes VALUES ('{literal}');")
    (statement,) = read_export(tmp_path / "a.sql")
    tracemalloc.start()
    try:
        error, start = predict_error(statement), statement.place_and_start
        peak = tracemalloc.get_traced_memory()[1]
    finally:
        tracemalloc.stop()
    assert (error, start) == ("ORA-01704: string literal too long", "a.sql:1: INSERT INTO notes VALUES ('***')")
    assert peak < 20 * len(literal)


def test_an_archive_and_a_csv_file_may_have_a_suffix_in_capitals(tmp_path: Path) -> None:
    (tmp_path / "NAMES.CSV").touch()
    assert list_locust_files(tmp_path) == [tmp_path / "NAMES.CSV"]
    (tmp_path / "application").mkdir()
    (tarball := tmp_path / "application/HIS.TAR.GZ").touch()
    assert ensure_application_tarball(tarball.parent) == tarball

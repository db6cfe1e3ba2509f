"""A site's files are read in UTF-8, UTF-16 or the encoding that it declares, and never as garbage."""

import codecs
import json
from pathlib import Path
from unittest.mock import MagicMock

import pytest

from lab.cli import main
from lab.core.errors import BadInput
from lab.core.textfile import MAX_BYTES
from lab.core.yamlfile import load_yaml_unvalidated
from lab.provision.schema_load import read_schema_load
from lab.schema.scripts.export_reader import read_export
from lab.schema.scripts.left_out import SchemaLoad
from lab.site.loader import check_site, read_site
from lab.verify.change.migrations import Migration
from lab.verify.change.sql import read_change_script
from tests.unit.site.test_saved_files import OPERATION, save_site

GBK_SITE = "character_set: ZHS16GBK"
HEADING = "-- 文件已创建\r\nprompt 2020年\r\n/* 导出 */\r\n".encode("gbk")
VALID_UTF8_TOO = ["状态", "住院", "女", "3台", "医院", "药品", "小时", "X片", "未知", "癔病"]  # in GBK
SOUND = ["Müller", "café", "Lü", "Ärzte", "Łódź", "Dvořák", "Иванов", "я и он", "Αθήνα", "שלום", "مستشفى"]
SOUND += [
    "住院",
    "女士",
    "β受体",
    "37 °C",
    "µg",
    "μg",
    "3×4",
    "±0.5",
    "m³",
    "© 2020",
    "£5",
    "Oracle®",
    "garc\u0327on",
    "a\0b",
    "°",
    "🙂",
]


def read(folder: Path, content: bytes, settings: str = "") -> list[str]:
    (folder / "site.yml").write_text(f"name: office\n{settings}")
    (folder / "a.sql").write_bytes(content)
    return [statement.sql for statement in read_export(folder / "a.sql")]


def insert(text: str) -> str:
    return f"INSERT INTO t VALUES ('{text}')"


@pytest.mark.parametrize("heading", [b"", HEADING])
@pytest.mark.parametrize("settings", ["", GBK_SITE, "encoding: Windows-1251", "encoding: UTF-8"])
def test_utf8_keeps_its_text_at_every_site(tmp_path, settings, heading):
    for sql in map(insert, SOUND):
        assert read(tmp_path, heading + sql.encode(), settings) == [sql]


@pytest.mark.parametrize("heading", [b"", HEADING])
@pytest.mark.parametrize("word", VALID_UTF8_TOO)
def test_gbk_that_is_valid_utf8_is_read_only_where_it_is_declared(tmp_path, word, heading):
    assert word.encode("gbk").decode() != word
    content = heading + b"COMMIT;\n" + insert(word).encode("gbk")
    assert read(tmp_path, content, GBK_SITE) == ["COMMIT", insert(word)]
    with pytest.raises(BadInput, match=rf"Line {5 if heading else 2} is one text in UTF-8 .*a\.sql.*`encoding: GBK`"):
        read(tmp_path, content)


@pytest.mark.parametrize("settings", ["", GBK_SITE])
@pytest.mark.parametrize("word", ["未", "毛", "3楼", "ALT酶", "谢谢", "鲁", "庐", "藥品", "職"])
def test_text_that_fits_both_encodings_or_neither_is_refused(tmp_path, word, settings):
    content = insert(word).encode("gbk")
    with pytest.raises(BadInput, match=r"Line 1 is one text in UTF-8 and another in GBK.*with a BOM"):
        read(tmp_path, content, settings)
    assert read(tmp_path, codecs.BOM_UTF8 + content, settings) == [content.decode()]
    assert read(tmp_path, content, f"{settings}\nencoding: UTF-8") == [content.decode()]


@pytest.mark.parametrize(
    ("text", "encoding"),
    [("王玥, 堃和楼", "GBK"), ("Ärzte, 5 €", "Windows-1252"), ("Ні, Іван", "cp1251"), ("門診, 許", "Big5")],
)
def test_a_legacy_encoding_must_be_declared(tmp_path, text, encoding):
    content = f"-- {text}\r\n\r\n{insert(text)}".encode(encoding)
    assert read(tmp_path, content, f"encoding: {encoding}") == [insert(text)]
    with pytest.raises(BadInput, match=r"not UTF-8 in line 3 \(.*a\.sql\).*site\.yml, such as `encoding: GBK`"):
        read(tmp_path, content)


@pytest.mark.parametrize(
    ("first", "second", "settings"),
    [
        ("收费处".encode(), "门诊".encode("gbk"), GBK_SITE),
        ("收费".encode(), "门诊".encode("gbk"), GBK_SITE),  # all of it is valid GBK
        ("收费".encode(), "门诊".encode()[:-2], GBK_SITE),  # a tool has cut a character
        (b"a", "Café".encode("cp1252"), GBK_SITE),
        ("Müller".encode(), "Café".encode("cp1252"), "encoding: cp1252"),
    ],
)
def test_a_file_in_neither_encoding_of_its_site_is_refused(tmp_path, first, second, settings):
    with pytest.raises(BadInput, match=r"neither all UTF-8 nor all \w+: see line 2"):
        read(tmp_path, b"INSERT INTO t VALUES ('%s');\nINSERT INTO t VALUES ('%s');" % (first, second), settings)


@pytest.mark.parametrize("mark", [b"", codecs.BOM_UTF8])
@pytest.mark.parametrize("comment", ["门诊".encode("gbk"), "状态".encode("gbk"), b"\xff\x81"])
def test_a_comment_that_is_not_read_may_have_any_bytes(tmp_path, comment, mark):
    content = b"/* ? */\nREM ?\nCREATE TABLE t ( -- ?\nn DATE /* ?*/);\n-- ?".replace(b"?", comment)
    (sql,) = read(tmp_path, mark + content)
    assert sql.encode().endswith(b"*/)")


@pytest.mark.parametrize("word", ["门诊", "状态"])
@pytest.mark.parametrize(
    ("name", "text"),
    [
        ("schema/z.sql", "CREATE PROCEDURE p IS BEGIN\n-- {}\nNULL; END;"),
        ("schema/z.sql", "CREATE OR REPLACE VIEW v AS SELECT\n/* {} */ 1 n FROM dual"),
        ("schema/z.sql", "--liquibase formatted sql\n--changeset {}:1\nCOMMIT"),
        ("schema/z.sql", "COMMIT;\nEXEC p('{}')"),
        ("schema/z.sql", "/* a */ COMMENT ON TABLE t /* b\n*/ IS '-- {}'"),
        ("checks/z.sql", '\nSELECT 1 "{}" FROM dual'),
        ("operations/z.sql", "/*\ntitle: {}\nevery: 1\n*/ DELETE FROM employees"),
        ("emergency/merge.sql", "/*\nmay_differ: [t.{}]\n*/ INSERT INTO t SELECT * FROM t@emergency"),
        ("standby/counters.sql", "/*\nnumbers: SELECT {} FROM t\n*/ DELETE FROM t"),
    ],
)
def test_all_that_is_read_or_stored_needs_the_declared_encoding(tmp_path, name, text, word):
    (tmp_path / "standby").mkdir()
    (problem,) = check_site(save_site(tmp_path, {name: text.format(word).encode("gbk")})).problems
    assert problem.startswith(f"{name}: ")
    assert "line 2" in problem.lower()
    assert "`encoding: GBK`" in problem
    site, _left_out, problems = check_site(save_site(tmp_path, {}, "encoding: GBK"))
    assert not problems
    assert "changeset" in text or word in f"{site}{site.schema_statements}{site.list_sql_by_file()}"


def test_the_check_prints_one_line_and_fails(tmp_path, capsys):
    assert main(["site", "check", str(save_site(tmp_path, {"schema/z.sql": insert("门诊").encode("gbk")}))]) == 2
    (line,) = capsys.readouterr().out.splitlines()
    assert line.startswith("schema/z.sql: The file's encoding is not UTF-8 in line 1")


@pytest.mark.parametrize("name", ["Klingon", "UTF-16", "rot13", "unicode_escape", "cp037"])
def test_only_a_usable_encoding_can_be_declared(tmp_path, name):
    (problem,) = check_site(save_site(tmp_path, {}, f"encoding: {name}")).problems
    assert problem.startswith("site.yml: encoding")


def test_yaml_follows_the_same_rule(tmp_path):
    (tmp_path / "site.yml").write_text("title: Hôpital Général\nencoding: Windows-1252", "cp1252")
    assert load_yaml_unvalidated(tmp_path / "site.yml")["title"] == "Hôpital Général"
    (tmp_path / "site.yml").write_text(f"title: 医院\n{GBK_SITE}", "gbk")
    assert load_yaml_unvalidated(tmp_path / "site.yml")["title"] == "医院"
    (tmp_path / "site.yml").write_text("title: 医院", "gbk")
    with pytest.raises(BadInput, match="Line 1 is one text in UTF-8"):
        load_yaml_unvalidated(tmp_path / "site.yml")


def test_a_change_outside_the_site_has_the_selected_sites_encoding(tmp_path, monkeypatch):
    site = read_site(save_site(tmp_path / "site", {"operations/a.sql": OPERATION.format("Li").encode()}, GBK_SITE))
    (tmp_path / "change.sql").write_text("@V2__a.sql")
    (tmp_path / "V2__a.sql").write_text(insert("状态"), "gbk")
    with pytest.raises(BadInput, match=r"V2__a\.sql.*Save the file as UTF-8"):
        assert Migration(tmp_path, tmp_path).text
    monkeypatch.setenv("LAB_SITE", str(site.folder))
    assert insert("状态") in Migration(tmp_path, tmp_path).text
    assert read_change_script(tmp_path / "change.sql", site).statements[0].sql == insert("状态")


def test_big5_that_is_valid_utf8_is_read_as_declared(tmp_path):
    content = b"COMMENT ON TABLE t IS '\xcc\xac'"
    assert read(tmp_path, content, "encoding: Big5") == [content.decode("big5")] != [content.decode()]


def test_utf16_that_was_cut_is_refused(tmp_path):
    with pytest.raises(BadInput, match="line 2"):
        read(tmp_path, "COMMIT;\nCOMMIT;".encode("utf-16")[:-1])


def test_an_export_may_be_larger_than_yaml(tmp_path):
    sql = insert("门诊" + "a" * MAX_BYTES)
    assert read(tmp_path, sql.encode("gbk"), GBK_SITE) == [sql]


def test_a_stored_load_with_a_list_of_guesses_is_read():
    stored = {"left_out": [], "rejected": [], "tables": 3, "guessed_encodings": {"schema/a.sql": "GBK"}}
    cursor = MagicMock(**{"execute.return_value": [(json.dumps(stored),)]})
    assert read_schema_load(cursor) == SchemaLoad(tables=3)

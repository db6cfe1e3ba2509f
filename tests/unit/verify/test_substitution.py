"""SQL*Plus's DEFINE, in a change and in schema/. The results are by the SQL*Plus User's Guide."""

import pytest

from lab.core.errors import BadInput
from lab.site.loader import check_site, read_site
from lab.verify.change.sql import read_change_script
from tests.sample_site import SAMPLE
from tests.unit.site.test_files import make_site

CASES = [
    ("DEFINE campus = 2\nDELETE t WHERE id = &campus;", "DELETE t WHERE id = 2"),
    ("def a=t;\r\nDELETE &&A;", "DELETE t"),
    ("DEFINE a = fee -- the table\nDELETE &a.s WHERE &a..n = 1;", "DELETE fees WHERE fee.n = 1"),
    ("DEFINE a = 'it''''s 门诊'\nDELETE t WHERE n = '&a';", "DELETE t WHERE n = 'it''s 门诊'"),
    ("DEFINE a = \"'x', 'y'\"\nDELETE t WHERE n IN (&a);", "DELETE t WHERE n IN ('x', 'y')"),
    ("DEFINE a = 1\nDEFINE b = &a.0\nDEFINE a = 2\nDELETE t WHERE n = &b;", "DELETE t WHERE n = 10"),
    ("DEFINE 院区 = 2\nDELETE t WHERE id = &院区;", "DELETE t WHERE id = 2"),
    ("DELETE t WHERE n = 'R&D';", "DELETE t WHERE n = 'R&D'"),
    ("DEFINE d = 1\nSET DEFINE OFF\nDELETE t WHERE n = 'R&D';", "DELETE t WHERE n = 'R&D'"),
    ("DEFINE d = 1\nset echo on scan off\nDELETE t WHERE n = 'R&D';", "DELETE t WHERE n = 'R&D'"),
    ("DEFINE d = 1\nSET DEF OFF\nSET DEF ON\nDELETE t WHERE n = 'R&D';", "DELETE t WHERE n = 'R1'"),
    ("DEFINE d = 1\n/*\nSET DEFINE OFF\n*/\nDELETE t WHERE n = &d;", "DELETE t WHERE n = 1"),
    ("DEFINE d = 1\nSET DEFINE '^'\nDELETE t WHERE n = 'R&D^d';", "DELETE t WHERE n = 'R&D1'"),
    ("DEFINE d = 1\nSET ESCAPE ON\nDELETE t WHERE n = 'R\\&D&d';", "DELETE t WHERE n = 'R&D1'"),
    ("DEFINE d = 1\nSET CONCAT OFF\nDELETE t WHERE n = &d.5;", "DELETE t WHERE n = 1.5"),
    ("DEFINE d = 1\nDELETE t /* Q&A */ WHERE n = &d;", "DELETE t /* Q&A */ WHERE n = 1"),
    ("DEFINE d = 1\nBEGIN\nUPDATE t\nSET def = &d;\nEND;\n/", "BEGIN\nUPDATE t\nSET def = 1;\nEND;"),
    ("@@zz/values\nDELETE t WHERE n = '&a^a';", "DELETE t WHERE n = '&a7'"),
]
CALLED = {"zz/values.sql": "DEFINE a = 7\n@@sign", "zz/sign.sql": "SET DEFINE ^"}


def write_change(folder, text):
    (folder / "zz").mkdir()
    for name, content in {"patch.sql": text, **CALLED}.items():
        (folder / name).write_text(content, encoding="utf-8", newline="")
    return folder / "patch.sql"


@pytest.mark.parametrize(("text", "sql"), CASES)
def test_a_change_gets_its_values(tmp_path, text, sql):
    assert [item.sql for item in read_change_script(write_change(tmp_path, text), SAMPLE).statements] == [sql]


@pytest.mark.parametrize(
    ("text", "words"),
    [
        ("DEFINE a = 1\nDELETE t WHERE n = 'R&D';", "value of `&D`"),
        ("DEFINE a = 1\nUNDEFINE a\nDELETE t WHERE n = &a;", "value of `&a`"),
        ("DEFINE a = 1\nCOLUMN n NEW_VALUE a\nDELETE t WHERE n = &a;", "value of `&a`"),
        ("COMMIT;\nDEFINE a 1", "not of the form"),
        ("DEFINE a = xx" + "\nDEFINE a = &a&a" * 7, "more than 240"),
    ],
)
def test_what_sqlplus_would_ask_for_or_refuse_is_named_with_its_line(tmp_path, text, words):
    with pytest.raises(BadInput) as error:
        read_change_script(write_change(tmp_path, text), SAMPLE)
    assert words in error.value.what
    assert error.value.where == f"patch.sql:{text.count('\n') + 1}"


def test_in_a_schema_a_value_lasts_and_another_tools_text_stays(tmp_path):
    files = {"schema/x.sql": "DEFINE t = wards", "schema/y.sql": "CREATE TABLE &t (n CHAR(9) DEFAULT 'R&D');"}
    last = read_site(make_site(tmp_path, files)).schema_statements[-1]
    assert (last.subject, "'R&D'" in last.sql) == (("TABLE", "WARDS"), True)


def test_in_a_schema_an_unknown_name_is_an_error(tmp_path):
    (problem,) = check_site(make_site(tmp_path, {"schema/x.sql": "DEFINE t = a\nDROP TABLE &u;"})).problems
    assert "schema/x.sql:2" in problem
    assert "`&u`" in problem

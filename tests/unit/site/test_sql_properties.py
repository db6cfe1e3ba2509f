"""Properties of splitting SQL, on scripts that are generated from known statements."""

from contextlib import suppress

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from lab.core.errors import BadInput
from lab.schema.scripts.export_reader import read_export
from lab.services.dbclient.script import split_statements
from lab.site.operation import list_bind_names, read_client_operation_file

QUICK = settings(max_examples=40, derandomize=True, deadline=None, database=None)
SIGNS = [";", "\n/\n", "--", "/*", "*/", '"', "'", ":x", "&", "\nEXIT\n", "\n@a", " ", "急诊科"]
TEXTS = st.lists(st.sampled_from(SIGNS), max_size=4).map("".join)
STRINGS = TEXTS.map(lambda text: "'" + text.replace("'", "''") + "'") | TEXTS.map("q'[{}]'".format)
COMMENTS = st.one_of(
    TEXTS.map(lambda text: "--" + text.replace("\n", " ") + "\n"),
    TEXTS.map(lambda text: "/* " + text.replace("*/", "* /") + " */"),
)
VALUES = STRINGS | st.sampled_from(['"a;\'--b"', "4 / 2", "4\n/ 2", "seq.NEXTVAL"])
SQL = st.builds(
    "{} t\nSET a = {} {}, b = :bound".format, st.sampled_from(["UPDATE", "update"]), VALUES, COMMENTS | st.just("")
)
PROGRAMS = st.builds(
    "{} a := 4 / 2;\nEXIT; p({});\nEND;".format,
    st.sampled_from(["BEGIN", "declare a NUMBER; begin", "Create Or\n  Replace Procedure p IS BEGIN"]),
    STRINGS.filter(lambda text: "\n/\n" not in text),  # there, SQL*Plus ends the program too
)
BETWEEN = st.lists(COMMENTS | st.sampled_from(["\n", "\t", "\nPROMPT it's; done\n", "\nset define off\n"]), max_size=3)
SCRIPTS = st.lists(
    st.tuples(BETWEEN.map("".join), SQL, st.sampled_from([";", " ;\n", "\n/\n", "\n  /  \n"]))
    | st.tuples(BETWEEN.map("".join), PROGRAMS, st.just("\n/\n")),
    min_size=1,
    max_size=4,
)


@pytest.fixture(scope="module")
def path(tmp_path_factory):
    (folder := tmp_path_factory.mktemp("scripts")).joinpath("site.yml").write_text("character_set: ZHS16GBK")
    return folder / "a.sql"


def join(script):
    return "".join(map("".join, script))


@QUICK
@given(SCRIPTS)
def test_statements_come_back_whatever_is_in_and_between_them(script):
    assert list(split_statements(join(script))) == [sql for _before, sql, _end in script]


@QUICK
@given(SQL)
def test_no_string_or_comment_adds_or_hides_a_bind(sql):
    assert list_bind_names(sql) == ("bound",)


@QUICK
@given(SCRIPTS, st.sampled_from(["utf-8", "utf-8-sig", "utf-16", "gbk"]), st.sampled_from(["\n", "\r\n"]))
def test_a_file_has_the_same_statements_and_lines_however_it_is_saved(path, script, encoding, newline):
    path.write_text(join(script), encoding, newline=newline)
    expected = [((join(script[:n]) + before).count("\n") + 1, sql, "") for n, (before, sql, _end) in enumerate(script)]
    assert [(item.line, item.sql, item.ambiguity) for item in read_export(path)] == expected


@QUICK
@given(st.lists(SQL | PROGRAMS, min_size=1, max_size=4))
def test_a_changeset_needs_no_terminator(path, statements):
    changesets = (f"--changeset dba:{n}\n{sql}\n--rollback DROP TABLE t;\n" for n, sql in enumerate(statements))
    path.write_text("--liquibase formatted sql\n" + "".join(changesets), "utf-8")
    assert [statement.sql for statement in read_export(path)] == statements


@QUICK
@given(SCRIPTS, st.integers(0, 200), st.integers(0, 20), st.binary(max_size=3))
def test_a_damaged_operation_is_read_or_refused(path, script, place, removed, inserted):
    content = ("/*\nevery: 1\nbinds: {bound: [1]}\n*/" + join(script)).encode()
    path.write_bytes(content[:place] + inserted + content[place + removed :])
    with suppress(BadInput):
        assert all(sql.strip() for sql, _binds in read_client_operation_file(path).statements)

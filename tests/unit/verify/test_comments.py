"""The change board's page has no comments of a change's files, and all that runs."""

from dataclasses import replace
from pathlib import Path

import pytest

from lab.schema.scripts.export_reader import ExportedStatement
from lab.verify.answer.comments import drop_comments
from lab.verify.answer.page import write_decision_html
from lab.verify.change.sql import SqlScript
from tests.unit.verify.test_recorded import read_recording


@pytest.mark.parametrize(
    ("sql", "shown"),
    [
        ("ALTER TABLE t -- hush\n  -- hush\n  ADD/* hush\nhush */a DATE;", "ALTER TABLE t\n  ADD a DATE"),
        ("REM hush\nPROMPT hush\nCREATE TABLE t (\nremark DATE);", "CREATE TABLE t (\nremark DATE)"),
        (
            """SELECT '--a', q'[it's /* b */]', 1 "c--d" FROM t --hush""",
            """SELECT '--a', q'[it's /* b */]', 1 "c--d" FROM t""",
        ),
        ("INSERT /*+ append hush PARALLEL(t, 4) */ INTO t", "INSERT /*+ append PARALLEL(t, 4) */ INTO t"),
        ("SELECT --+ NO_INDEX(t i) 王芳\n1 /*+ hush */FROM t", "SELECT /*+ NO_INDEX(t i) */\n1  FROM t"),
        ("DROP TABLE t /* hush", "DROP TABLE t"),
        ("DROP TABLE t --rollback hush", "DROP TABLE t"),
    ],
)
def test_sql_loses_its_comments_and_keeps_strings_and_hints(sql: str, shown: str) -> None:
    assert drop_comments(sql, ".sql") == shown


def test_liquibases_directives_stay_without_their_values() -> None:
    head = "--liquibase formatted sql\n--changeset li:1\n"
    sql = "--comment: hush\nDROP INDEX i; -- hush\n--rollback UPDATE t\n--rollback SET a = 'hush'; -- hush\n"
    assert drop_comments(head + sql, ".SQL") == head + "DROP INDEX i;\n--rollback UPDATE t\n--rollback SET a = '***';\n"


@pytest.mark.parametrize(
    ("suffix", "text", "kept"),
    [
        (
            ".yml",
            "# hush\n- shell: | \n    sqlplus / <<EOF\n    --hush\n    SHUTDOWN; -- hush\n    EOF\n    ls --all\n",
            "ls --all",
        ),
        (".yml", '- name: The ward\'s 表 # hush\n  shell: echo "DROP TABLE t /* hush */;" | sqlplus /', "| sqlplus /"),
        (".yml", "- sql: 'UPDATE t SET a = ''--b'' -- hush'", "a = '--b'"),
        (".yaml", "- sql: |\n    /* hush */\n    BEGIN\n      a := 1; --hush\n    END;\n- [", "END;"),
        (".yml", '- shell: sqlplus / <<< "DROP INDEX i -- hush"', "DROP INDEX i"),
        (".json", '{"sql": "-- hush\\nDROP INDEX i"}', "DROP INDEX i"),
        (".xml", "<!-- hush --><sql>DROP INDEX i -- hush</sql><a/>", "</sql><a/>"),
        (".xml", "<sql><![CDATA[DELETE FROM t WHERE a > 1 AND b < 2 -- <hush>\n]]></sql>", "b < 2"),
    ],
)
def test_sql_in_a_playbook_or_changelog_loses_its_comments(suffix: str, text: str, kept: str) -> None:
    shown = drop_comments(text, suffix)
    assert "hush" not in shown
    assert kept in shown


def test_options_and_file_patterns_are_no_comments() -> None:
    playbook = (
        "---\n- name: Update the unit, and create user files\n  shell: |\n    systemctl enable \\\n      --now a\n"
        "    rm -- /tmp/*.log /var/*/a # b\n- sql: DROP INDEX i\n- command: ls --all '#1'\n"
    )
    assert drop_comments(playbook, ".yml") == playbook


def test_the_page_and_an_errors_place_have_no_comment(tmp_path: Path) -> None:
    statement = ExportedStatement(Path("a.sql"), "UPDATE /* Li's hush */ t SET name = 'hush' -- hush\nWHERE ward = 3")
    report = read_recording("token-6s")
    report.change, report.folder = replace(report.change, sql=SqlScript(statement.path, (statement,))), tmp_path
    page = write_decision_html(report, "").read_text()
    assert "WHERE ward = 3" in page
    assert "hush" not in page + statement.place_and_start

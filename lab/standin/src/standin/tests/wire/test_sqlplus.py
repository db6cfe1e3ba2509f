"""The stand-in's SQL*Plus, as scripts and a DBA in trouble use it."""

from __future__ import annotations

import os
import subprocess
import sys
from collections.abc import Callable
from pathlib import Path

import pytest

from standin.tests.paths import SOURCE

Run = Callable[..., subprocess.CompletedProcess[str]]


@pytest.fixture
def sqlplus(postgres_dsn: str, tmp_path: Path) -> Run:
    """Runs it on standard input, in an empty directory."""

    def run(text: str, *words: str) -> subprocess.CompletedProcess[str]:
        command = [sys.executable, "-m", "standin.tools.sqlplus", "-s", *(words or ("his/secret",))]
        env = {**os.environ, "STANDIN_DSN": postgres_dsn, "PYTHONPATH": str(SOURCE)}
        return subprocess.run(command, input=text, cwd=tmp_path, env=env, capture_output=True, text=True, timeout=120)

    return run


@pytest.mark.thorough
def test_rows_stand_in_columns_under_their_headings(sqlplus: Run) -> None:
    said = sqlplus(
        "select 'Zhang' as name, 42 as beds, 1/3 third from dual;\n"
        "column name format a10 heading Patient\ncolumn beds format 9,990.00\n"
        "select 'Zhang' as name, 1234.5 as beds from dual;\n"
    ).stdout
    assert said == (
        "\nNAME        BEDS      THIRD\n----- ---------- ----------\nZhang         42 .333333333\n"
        "\nPatient         BEDS\n---------- ---------\nZhang       1,234.50\n"
    )


@pytest.mark.thorough
def test_a_date_looks_as_the_session_wants_it(sqlplus: Run) -> None:
    said = sqlplus(
        "set heading off pagesize 0\nselect date '2026-12-20' from dual;\n"
        "alter session set nls_date_format = 'YYYY-MM-DD HH24:MI';\nselect date '2026-12-20' from dual;\n"
    ).stdout
    assert said.split("\n") == ["20-DEC-26", "", "Session altered.", "", "2026-12-20 00:00", ""]


def test_each_statement_is_answered_as_there(sqlplus: Run) -> None:
    said = sqlplus(
        "create table sp_t (n number(4) not null, t varchar2(20));\ninsert into sp_t values (1, 'a');\n"
        "update sp_t set n = 2 where n = 7;\nselect * from sp_t where n = 9;\nbegin null; end;\n/\ncommit;\n"
        "create or replace view sp_v as select * from sp_t;\ndesc sp_t\ndrop view sp_v;\ndrop table sp_t;\n"
    ).stdout
    lines = [line for line in said.split("\n") if line]
    assert lines == [
        "Table created.",
        "1 row created.",
        "0 rows updated.",
        "no rows selected",
        "PL/SQL procedure successfully completed.",
        "Commit complete.",
        "View created.",
        f" {'Name':<41} Null?    Type",
        f" {'-' * 41} -------- {'-' * 28}",
        f" {'N':<41} NOT NULL NUMBER(4)",
        f" {'T':<41}          VARCHAR2(20)",
        "View dropped.",
        "Table dropped.",
    ]


@pytest.mark.thorough
def test_variables_are_defined_asked_for_and_taken_from_results(sqlplus: Run) -> None:
    said = sqlplus(
        "set heading off pagesize 0\ndefine ward = 'North'\nselect '&ward', '&&bed' from dual;\n7\n"
        "select '&bed.a' from dual;\n"
        "column x new_value last\nselect 'seen' x from dual;\nprompt &last\n"
        "accept who prompt 'Who? '\nchief\nprompt &who\n"
        "define ward\nundefine ward\ndefine ward\nset define off\nprompt R&D\n"
    ).stdout
    assert said.split("\n") == [
        "North 7",
        "7a",
        "seen",
        "seen",
        "chief",
        'DEFINE WARD            = "North" (CHAR)',
        "SP2-0135: symbol ward is UNDEFINED",
        "R&D",
        "",
    ]


@pytest.mark.thorough
def test_bind_variables_go_into_programs_and_come_out(sqlplus: Run) -> None:
    said = sqlplus(
        "set heading off pagesize 0 feedback off serveroutput on\nvariable n number\nvariable t varchar2(20)\n"
        "exec :n := 41 + 1; :t := 'forty-two';\nprint n\nselect :t from dual;\n"
        "exec dbms_output.put_line('written ' || :n);\nselect :nobody from dual;\n"
    ).stdout
    assert [line.strip() for line in said.split("\n")] == [
        "42",
        "forty-two",
        "written 42",
        'SP2-0552: Bind variable "NOBODY" not declared.',
        "",
    ]


def test_scripts_call_one_another_with_arguments_and_are_spooled(sqlplus: Run, tmp_path: Path) -> None:
    (tmp_path / "inner").mkdir()
    (tmp_path / "outer.sql").write_text("prompt outer &1\n@inner/first two\n")
    (tmp_path / "inner" / "first.sql").write_text("prompt first &1\n@@second\n")
    (tmp_path / "inner" / "second.sql").write_text("prompt second\n")
    done = sqlplus("", "his/secret", "@outer", "one")
    assert done.stdout == "outer one\nfirst two\nsecond\n"
    said = sqlplus("spool log\nprompt kept\nspool off\nprompt lost\n@nosuch\n! echo from the shell\n").stdout
    assert (tmp_path / "log.lst").read_text() == "kept\n"
    assert 'SP2-0310: unable to open file "nosuch.sql"' in said
    assert "from the shell" in said


@pytest.mark.thorough
@pytest.mark.parametrize(
    ("how", "status", "goes_on"),
    [
        ("continue", 0, True),
        ("exit failure", 1, False),
        ("exit 7 rollback", 7, False),
        ("exit sql.sqlcode", 174, False),
    ],
)
def test_an_error_ends_a_script_as_whenever_says(sqlplus: Run, how: str, status: int, goes_on: bool) -> None:
    done = sqlplus(f"whenever sqlerror {how}\nselect * from nowhere;\nprompt went on\n")
    assert "ORA-00942" in done.stdout
    assert ("went on" in done.stdout, done.returncode) == (goes_on, status)


@pytest.mark.thorough
def test_settings_are_shown_and_what_is_missing_is_refused_by_name(sqlplus: Run) -> None:
    said = sqlplus(
        "show user\nshow linesize\nset nosuch 1\nset linesize 99999\nshow nosuch\nstartup\n"
        "show parameter open_cursors\n"
        "select 1 from dual;\n/\n",
        "system/manager",
    ).stdout
    for wanted in (
        'USER is "SYSTEM"',
        "linesize 80",
        'SP2-0158: unknown SET option "nosuch"',
        "SP2-0267: linesize option 99999 out of range (1 through 32767)",
        'SP2-0158: unknown SHOW option "nosuch"',
        "SP2-0734: STARTUP is not known here; the rest of the line is ignored.",
        "open_cursors                         300",
    ):
        assert wanted in said.split("\n"), said
    assert said.count("         1\n---") == 2, "a line / runs the last statement again"


@pytest.mark.thorough
def test_the_usual_start_of_a_script_is_understood(sqlplus: Run) -> None:
    done = sqlplus(
        "WHENEVER SQLERROR EXIT FAILURE ROLLBACK;\nWHENEVER OSERROR EXIT 9\nconn /as sysdba\n"
        "set line 200 pagesiz 0 sqlbl on longc 9999 trimspool on time on\n"
        "set serveroutput on size unlimited format wrapped feed off\n"
        "show user\nshow linesize\nshow feedback\nEXIT 3;\n",
        "-L",
        "/nolog",
    )
    assert done.stdout.splitlines() == ["Connected.", 'USER is "SYS"', "linesize 200", "feedback OFF"]
    assert done.returncode == 3


@pytest.mark.thorough
def test_chinese_text_keeps_its_columns(sqlplus: Run) -> None:
    said = sqlplus("column a format a6\nselect '张伟' a, 'x' b from dual;\n").stdout
    assert "张伟   x" in said.split("\n")


def test_commit_nowait_is_refused(sqlplus: Run) -> None:
    output = sqlplus("COMMIT WRITE BATCH NOWAIT;\n").stdout
    assert "ORA-03001" in output
    assert "Commit complete." not in output

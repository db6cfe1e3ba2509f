"""Short scripts with Oracle's documented answers (`scripts/*.sql`), each run by new users.

`## title` begins a script, and each further line is a statement. After one may stand `--> rows`, `--! pattern of its
error`, `--? pattern of its compilation error` or `--= line of DBMS_OUTPUT`. `@user` logs on anew; `{3: f#}` is short
for `f1, f2, f3`.
"""

from __future__ import annotations

import ast
import re
from collections.abc import Iterator
from pathlib import Path

import oracledb
import pytest

from .server_thread import ServerThread

USERS = ("zz_owner", "zz_other", "zz_chief")  # the last one is a DBA
PRIVILEGES = "connect, resource, create view, create synonym, create materialized view, unlimited tablespace"
SCRIPTS = {
    f"{path.stem}: {title}": text
    for path in sorted(Path(__file__).with_name("scripts").glob("*.sql"))
    for title, text in re.findall(r"^## (.*)\n((?:.+\n)+)", path.read_text(encoding="utf-8"), re.M)
}


@pytest.fixture
def dsn(standin: ServerThread) -> Iterator[str]:
    with oracledb.connect(user="system", password="manager", dsn=standin.dsn) as system:
        for user in USERS:
            system.cursor().execute(f"create user {user} identified by secret")
        system.cursor().execute(f"grant {PRIVILEGES} to {', '.join(USERS)}")
        system.cursor().execute(f"grant dba to {USERS[-1]}")
        yield standin.dsn
        for user in USERS:
            system.cursor().execute(f"drop user {user} cascade")


def repeated(match: re.Match[str]) -> str:
    return ", ".join(match[2].replace("#", str(number + 1)) for number in range(int(match[1])))


def output(cursor: oracledb.Cursor) -> Iterator[str]:
    line, status = cursor.var(str), cursor.var(int)
    while not cursor.callproc("dbms_output.get_line", [line, status])[1]:
        yield line.getvalue()


def check(cursor: oracledb.Cursor, sql: str, mark: str, expected: list[str]) -> None:
    if mark == "--!":
        with pytest.raises(oracledb.DatabaseError, match=expected[0]):
            list(cursor.execute(sql) or ())
        return
    rows = list(cursor.execute(sql) or ())
    errors = str(cursor.execute("select line || ': ' || text from user_errors").fetchall()) if cursor.warning else ""
    assert re.search(expected[0], errors) if mark == "--?" else not errors, errors
    if mark == "-->":
        assert rows == ast.literal_eval(expected[0])
    if mark == "--=":
        assert list(output(cursor)) == expected


@pytest.mark.parametrize("title", SCRIPTS)
def test_a_script_gets_oracles_answers(dsn: str, title: str) -> None:
    script = f"@{USERS[0]}\n" + re.sub(r"\{(\d+): (.*?)\}", repeated, SCRIPTS[title])
    for user, statements in re.findall(r"^@(.*)\n((?:[^@].*\n)+)", script, re.M):
        with oracledb.connect(user=user, password="secret", dsn=dsn) as connection:
            connection.cursor().callproc("dbms_output.enable")
            for sql, answers in re.findall(r"(.+)\n((?:--.*\n)*)", statements):
                print(sql)  # the last one shown has failed
                lines = [line[4:] for line in answers.splitlines()]
                check(connection.cursor(), sql.replace("\\n", "\n"), answers[:3], lines)

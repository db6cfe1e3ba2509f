"""Our SQL uses no word of Oracle's as a name: Oracle refuses it (ORA-01745, ORA-00904), the stand-in may not."""

import re
from collections.abc import Iterator
from pathlib import Path

from lab.core.settings import PROJECT
from standin.sql.reserved import RESERVED_IN_TABLES as RESERVED

PLACES = ("sample/his", "services/dbclient", "services/emergency", "sample/cashier", "rehearsal", "sample", "verify")
BIND = re.compile(r"(?<![\w:'\"/]):([a-z_]\w*)")
STATEMENT = re.compile(r"\b(SELECT|INSERT INTO|UPDATE|DELETE FROM|BEGIN|MERGE INTO|VALUES)\b")
TABLE = re.compile(r"CREATE TABLE (\w+) \((.*?)\n\);", re.DOTALL)


def binds(text: str) -> Iterator[str]:
    """Find the bind variables in strings that look like SQL."""
    for literal in re.findall(r'"""(.*?)"""|"([^"\n]*)"', text, re.DOTALL):
        sql = "".join(literal)
        if STATEMENT.search(sql):
            yield from BIND.findall(sql)


def files(*endings: str) -> list[Path]:
    return [path for place in PLACES for path in (PROJECT / "lab" / place).rglob("*") if path.suffix in endings]


def test_no_bind_variable_has_a_reserved_name() -> None:
    names = {(path.name, name) for path in files(".py") for name in binds(path.read_text(encoding="utf-8"))}
    assert len(names) > 100
    assert not [(file, name) for file, name in names if name.upper() in RESERVED]


def test_no_table_or_column_has_a_reserved_name() -> None:
    names: set[str] = set()
    for path in files(".sql"):
        for table, body in TABLE.findall(path.read_text(encoding="utf-8")):
            names |= {table, *re.findall(r"^  (\w+) ", body, re.MULTILINE)} - {"CONSTRAINT"}
    assert len(names) > 100
    assert not {name.upper() for name in names} & RESERVED


def test_a_planted_reserved_word_is_detected() -> None:
    assert list(binds('X = """SELECT 1 FROM t WHERE a = :rows AND b = :id"""; Y = "at 10:rows"')) == ["rows", "id"]

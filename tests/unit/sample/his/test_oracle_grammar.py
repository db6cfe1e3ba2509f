"""Every query and change that the hospital's programs keep as a text is Oracle's SQL, as the stand-in reads it."""

import ast
import re
from collections.abc import Iterator

import pytest

from lab.core.settings import PROJECT
from standin.interface import OraError
from standin.sql.statements import parse_statement
from standin.sql.translate import translate

# What a cashier's PC keeps itself is in SQLite; these two speak with the main database.
PROGRAMS = (
    "sample/his/**/*.py",
    "services/emergency/**/*.py",
    "sample/emergency/**/*.py",
    "sample/cashier/importer.py",
    "sample/cashier/posting.py",
)
STATEMENT = re.compile(r"\s*(SELECT|INSERT INTO|UPDATE|DELETE FROM|MERGE INTO|WITH)\b")
FILLED_IN = {r"WHERE \{\w+\}": "WHERE id = 1", r"\{\w+\}": "id"}  # what a program puts into a text


def statements() -> Iterator[tuple[str, str]]:
    """Find each SQL statement, with its location."""
    for path in (path for pattern in PROGRAMS for path in sorted((PROJECT / "lab").glob(pattern))):
        tree = ast.parse(path.read_text(encoding="utf-8"))
        pieces = {id(piece) for node in ast.walk(tree) if isinstance(node, ast.JoinedStr) for piece in node.values}
        for node in ast.walk(tree):
            if isinstance(node, ast.Constant) and isinstance(node.value, str) and id(node) not in pieces:
                text = node.value
                for place, word in FILLED_IN.items():
                    text = re.sub(place, word, text)
                if STATEMENT.match(text):
                    yield f"{path.name}:{node.lineno}", text


def problem(statement: str) -> str:
    """Return the statement's syntax problem, if any."""
    try:
        parse_statement(statement)
        translate(statement)
    except OraError as error:
        return str(error)
    return ""


def test_each_statement_is_valid_oracle_sql() -> None:
    known = list(statements())
    assert {place: wrong for place, text in known if (wrong := problem(text))} == {}
    assert len(known) > 150


@pytest.mark.parametrize("text", ["SELECT :date FROM dual", "SELECT id FROM patients LIMIT 1"])
def test_non_oracle_sql_is_detected(text: str) -> None:
    assert problem(text).startswith("ORA-")

"""Nothing is lost on the way into the tree: its text in Oracle's SQL is read as the same tree."""

from __future__ import annotations

from pathlib import Path

import pytest

from standin import sql
from standin.interface import OraError
from standin.tests.sql.mutants import compare
from standin.tests.sql.reprint import read, written
from standin.tests.wire.fuzzing.sql_texts import SEEDS


def test_statements_are_read_as_they_are_written() -> None:
    taken = 0
    for text in SEEDS:
        try:
            tree = read(text)
        except OraError:  # a refused one
            continue
        if tree is not None:
            taken += 1
            assert read(written(tree)) == tree, text
    assert taken > len(SEEDS) / 2


@pytest.mark.thorough
def test_changed_statements_are_read_as_they_are_written() -> None:
    figures = compare(5_000)
    assert not figures.wrong
    assert figures.compared > figures.tried / 10


def test_each_room_knows_only_those_before_it() -> None:
    rooms = ["reading", "checking", "rewriting", "writing"]
    for number, room in enumerate(rooms):
        for path in (Path(sql.__path__[0]) / room).glob("*.py"):
            text = path.read_text(encoding="utf-8")
            assert not [later for later in rooms[number + 1 :] if f"standin.sql.{later}" in text], path

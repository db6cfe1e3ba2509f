"""Nothing in lab/ is wired to the sample hospital outside the sample's own places, so that another one can take its
place."""

from __future__ import annotations

import ast
import re
from collections.abc import Iterator
from pathlib import Path

import pytest

from lab.sample.operations import PATHS
from lab.settings import DEFAULT_SUBNET, PROJECT

LAB = PROJECT / "lab"
# Its application, its emergency systems, its desks and its people; and what of other parts is in a folder `sample`.
SAMPLE = ("his", "cashier", "emergency", "workload")
ELSEWHERE = ("standin", "site/example")  # a database by itself; another hospital
TABLES = {
    name.lower()
    for script in (LAB / "his" / "schema").glob("*.sql")
    for name in re.findall(r"CREATE TABLE (\w+)", script.read_text(encoding="utf-8"))
}
# Of these names, some are also words of the lab's own: of its commands, its catalogue, and every hospital's ledger.
NAMES = (TABLES | PATHS.keys()) - {"operations", "departments", "register", "order"}
IN_SQL = re.compile(r"\b(?:FROM|JOIN|INTO|UPDATE|TABLE)\s+(?:HIS\.)?(\w+)")
# Of a host: the network itself is the lab's, for a site that gives it no other one.
ADDRESS = re.compile(rf"/api/\w|\b{re.escape(DEFAULT_SUBNET.rpartition('.0.')[0])}\.\d+\.\d*[1-9]")


def named(text: str) -> set[str]:
    """Which of the sample's tables, operations and addresses a text names."""
    tables = {name.lower() for name in IN_SQL.findall(text)} & TABLES
    return tables | ({text} & NAMES) | set(ADDRESS.findall(text))


def texts(path: Path) -> Iterator[tuple[int, str]]:
    """The texts of a program, docstrings left out; the lines of any other file."""
    content = path.read_text(encoding="utf-8")
    if path.suffix != ".py":
        yield from enumerate(content.splitlines(), 1)
        return
    tree = ast.parse(content)
    told = {id(node.value) for node in ast.walk(tree) if isinstance(node, ast.Expr)}
    for node in ast.walk(tree):
        if isinstance(node, ast.Constant) and isinstance(node.value, str) and id(node) not in told:
            yield node.lineno, node.value


def wired(path: Path) -> list[str]:
    """The lines of a file that name something of the sample."""
    place = path.relative_to(LAB)
    return [
        f"lab/{place}:{line} names {', '.join(sorted(found))}" for line, text in texts(path) if (found := named(text))
    ]


def files() -> Iterator[Path]:
    """Everything in lab/ that any hospital uses."""
    apart = [LAB / place for place in (*SAMPLE, *ELSEWHERE)]
    for path in sorted(LAB.rglob("*")):
        own = "sample" in path.relative_to(LAB).parts or any(place in path.parents for place in apart)
        if path.is_file() and path.suffix not in (".pyc", ".lock") and not own:
            yield path


def test_nothing_outside_the_samples_places_names_its_tables_desks_or_addresses() -> None:
    assert [line for path in files() for line in wired(path)] == []


@pytest.mark.parametrize(
    "text", ["SELECT id FROM patients", "triages", "charge", "/api/charges", "10.213.1.101", "DROP TABLE HIS.DRUGS"]
)
def test_what_names_the_sample_is_noticed(text: str) -> None:
    assert named(text)

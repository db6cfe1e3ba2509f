"""Nothing in lab/ is wired to the sample hospital outside the sample's own places, so that another one can take its
place."""

import ast
import re
import subprocess
import sys
from collections.abc import Callable, Iterator
from functools import cache
from pathlib import Path

import pytest

from lab.core.settings import DEFAULT_SUBNET, PROJECT
from lab.sample.operations import PATHS
from lab.site.loader import read_site

pytestmark = pytest.mark.style
LAB = PROJECT / "lab"
# Its application and its cashier's PC; and whatever is in a folder `sample`.
SAMPLE = ("sample/his", "sample/cashier")
ELSEWHERE = ("standin", "site/example")  # a database by itself; another hospital
TABLES = {
    name.lower()
    for script in (LAB / "sample/his" / "schema").glob("*.sql")
    for name in re.findall(r"CREATE TABLE (\w+)", script.read_text(encoding="utf-8"))
}
# Of these names, some are also words of the lab's own: of its commands, its catalogue, and every hospital's ledger.
NAMES = (TABLES | PATHS.keys()) - {"operations", "departments", "register", "order"}
IN_SQL = re.compile(r"\b(?:FROM|JOIN|INTO|UPDATE|TABLE)\s+(?:HIS\.)?(\w+)")
# Of a host: the network itself is the lab's, for a site that gives it no other one.
ADDRESS = re.compile(rf"/api/\w|\b{re.escape(DEFAULT_SUBNET.rpartition('.0.')[0])}\.\d+\.\d*[1-9]")
# As the name of a module or as a path. Import statements are left to the rules about layers.
MODULE = re.compile(r"\blab(?:[./]\w+)*[./](?:sample|his|cashier)\b|^\.?(?:sample|his)(?:$|/)")


def named(text: str) -> set[str]:
    """Return which of the sample's tables, operations and addresses a text names."""
    tables = {name.lower() for name in IN_SQL.findall(text)} & TABLES
    return tables | ({text.lower() if text.isupper() else text} & NAMES) | set(ADDRESS.findall(text))


@cache
def texts(path: Path) -> list[tuple[int, str]]:
    """Return the texts of a program, docstrings left out; the lines of any other file."""
    content = path.read_text(encoding="utf-8")
    if path.suffix != ".py":
        return list(enumerate(content.splitlines(), 1))
    tree = ast.parse(content)
    told = {id(node.value) for node in ast.walk(tree) if isinstance(node, ast.Expr)}
    constants = (node for node in ast.walk(tree) if isinstance(node, ast.Constant) and id(node) not in told)
    return [(node.lineno, node.value) for node in constants if isinstance(node.value, str)]


def wired(path: Path) -> list[str]:
    """Return the lines of a file that name something of the sample."""
    place = path.relative_to(LAB)
    return [
        f"lab/{place}:{line} names {', '.join(sorted(matches))}"
        for line, text in texts(path)
        if (matches := named(text))
    ]


def files() -> Iterator[Path]:
    """Everything in lab/ that any hospital uses."""
    apart = [LAB / place for place in (*SAMPLE, *ELSEWHERE)]
    for path in sorted(LAB.rglob("*")):
        own = "sample" in path.relative_to(LAB).parts or any(place in path.parents for place in apart)
        if path.is_file() and path.suffix not in (".pyc", ".lock", ".po") and not own:
            yield path


def test_only_the_sample_names_its_tables_desks_or_addresses() -> None:
    assert [line for path in files() for line in wired(path)] == []


def python_files_with(wanted: Callable[[str], object]) -> set[str]:
    """Name the modules outside the sample that have such a string."""
    return {path.name for path in files() if path.suffix == ".py" and any(wanted(text) for _, text in texts(path))}


def test_no_string_hides_an_import_of_the_sample() -> None:
    assert python_files_with(MODULE.search) == {"payload.py"}  # packs the application for its roles; imports nothing


IMPORT_ALL = """
import importlib, sys
for name in sys.argv[1:]:
    importlib.import_module(name)
    if "lab.sample" in sys.modules:
        sys.exit(f"{name} loads the sample")
"""
# They start a program when they are imported, or need what only their container has.
NOT_IMPORTED = ("cli/__main__", "replica/guard/__main__", "services/locust_runner/", "services/scan/__main__")


def import_all(*names: str) -> str:
    return subprocess.run(
        [sys.executable, "-W", "ignore", "-c", IMPORT_ALL, *names], capture_output=True, text=True
    ).stderr


def test_no_module_loads_the_sample_when_it_is_imported() -> None:
    places = [path.relative_to(LAB).with_suffix("") for path in files() if path.suffix == ".py"]
    names = [".".join(("lab", *place.parts)) for place in places if not str(place).startswith(NOT_IMPORTED)]
    assert "lab.results.checkers.judge" in names
    assert import_all(*(name.removesuffix(".__init__") for name in names)) == ""


def test_a_module_that_loads_the_sample_by_name_is_detected() -> None:
    assert import_all("lab.results.checkers.judge", "tests.sample_site") == "tests.sample_site loads the sample\n"


def test_no_module_asks_whether_a_site_is_the_sample() -> None:
    """The site's package may only be handed on, to load a hook."""
    asking = re.compile(r"\b(?:if|not|and|or) [\w.]*(?:site\.package|plugin_package|run\.site)\b|[=!]= DEFAULT_SITE")
    assert [path.name for path in files() if path.suffix == ".py" and asking.search(path.read_text())] == []


def test_no_string_names_a_department_of_the_sample() -> None:
    # These are also `lab doctor`, a ledger's records, and one of the two areas of every site's replica.
    departments = read_site(None).paper_forms_by_role.keys() - {"doctor", "records", "inpatient"}
    assert departments
    assert python_files_with(lambda text: text in departments) == set()


@pytest.mark.parametrize("text", ["lab.sample.site:SAMPLE", "lab/other/sample/books.py", "sample", ".sample"])
def test_a_hidden_import_is_detected(text: str) -> None:
    assert MODULE.search(text)


@pytest.mark.parametrize(
    "text",
    [
        "SELECT id FROM patients",
        "triages",
        "INVOICES",
        "charge",
        "/api/charges",
        "10.213.1.101",
        "DROP TABLE HIS.DRUGS",
    ],
)
def test_a_reference_to_the_sample_is_detected(text: str) -> None:
    assert named(text)

"""The parts of lab/ form layers without a ring, and none that every hospital uses imports the sample.

Imports inside functions and for type checking count like any other.
"""

from __future__ import annotations

import ast
import re
from collections import Counter
from collections.abc import Iterator

import pytest

from lab.core.settings import PROJECT

# From the bottom up. A part imports only from the lines above its own; what is in a folder `sample` is the sample's.
LAYERS = """
text plugins
capabilities errors interruption privacy terms typeface verdict array bmc dbclient standin
history problems state_diff settings snapshot statements waiting yamlfile emergency
comparison guard playbook topology workload
limits machine
evidence images seal
configuration store
faults
plan
checkers paper sampling
report site
provision
health
rehearsals
suites drills
console dossier verify site_check pytest_plugin
exercises
commands
cli
his cashier
sample
"""
LEVEL = {part: level for level, line in enumerate(LAYERS.splitlines()) for part in line.split()}


def part_of(module: str) -> str:
    names = module.split(".")
    return "sample" if "sample" in names else names[1]


def imported(module: str, source: str) -> Iterator[tuple[int, str]]:
    for node in ast.walk(ast.parse(source)):
        if isinstance(node, ast.Import):
            yield from ((node.lineno, alias.name) for alias in node.names)
        elif isinstance(node, ast.ImportFrom):
            origin = [*module.split(".")[: -node.level], *filter(None, [node.module])]
            yield from ((node.lineno, ".".join([*origin, alias.name])) for alias in node.names)


def upward(module: str, source: str) -> list[str]:
    own = part_of(module)
    others = [
        (line, name) for line, name in imported(module, source) if name.startswith("lab.") and part_of(name) != own
    ]
    return [f"{module}:{line} imports {name}" for line, name in others if LEVEL[part_of(name)] >= LEVEL[own]]


def test_every_part_imports_only_from_the_layers_below_it() -> None:
    files = (path for path in (PROJECT / "lab").rglob("*.py") if "example" not in path.parts)  # a user's files
    modules = {".".join(path.relative_to(PROJECT).with_suffix("").parts): path for path in files}
    assert {part_of(name) for name in modules} - {"__init__"} == LEVEL.keys(), "give a new part its line in LAYERS"
    assert [line for name, path in modules.items() for line in upward(name, path.read_text(encoding="utf-8"))] == []


@pytest.mark.parametrize(
    "source",
    [
        "if TYPE_CHECKING:\n    from lab.replica.provision import Lab",
        "def late():\n    import lab.training.drills.drill",
        "from lab import provision",
        "from ..rehearsals import stage",
        "from lab.sample.checkers import money",
        "from lab.sample.his.audit import Row",
    ],
)
def test_an_import_from_above_is_noticed(source: str) -> None:
    assert upward("lab.replica.site.site", source)


def test_no_two_classes_have_the_same_name() -> None:
    sources = (path.read_text(encoding="utf-8") for path in (PROJECT / "lab").rglob("*.py"))
    names = Counter(name for source in sources for name in re.findall(r"^class (\w+)", source, re.MULTILINE))
    assert [name for name, times in names.items() if times > 1] == []

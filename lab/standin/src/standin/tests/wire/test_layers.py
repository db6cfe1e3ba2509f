"""The wire half's layers: each imports only those before it, and nothing of the lab outside the stand-in. In the whole
stand-in, no two files need each other."""

from __future__ import annotations

import ast
from collections.abc import Iterator
from graphlib import CycleError, TopologicalSorter
from pathlib import Path

import pytest

STANDIN = Path(__file__).parents[6] / "lab" / "standin" / "src" / "standin"
ALLOWED = {
    "tns": {"tns"},
    "ttc": {"ttc", "tns", "interface", "identity"},
    "codecs": {"codecs", "ttc", "tns", "interface", "identity"},
    "auth": {"auth", "interface"},
    "session": {"session", "auth", "codecs", "ttc", "tns", "interface", "identity", "config", "logs", "patience"},
}


def imported(path: Path) -> set[str]:
    """The parts of standin that a module imports; `outside` for anything else of the lab."""
    modules = set()
    for node in ast.walk(ast.parse(path.read_text(encoding="utf-8"))):
        if isinstance(node, ast.ImportFrom) and node.level == 1:
            modules.add(path.parent.name)
        elif isinstance(node, ast.ImportFrom) and node.level == 2:
            modules.add((node.module or "").split(".")[0])
        elif isinstance(node, ast.ImportFrom) and (node.module or "").startswith("lab"):
            modules.add("outside")
    return modules


@pytest.mark.parametrize("layer", ALLOWED)
def test_layer_imports_only_those_before_it(layer: str) -> None:
    for path in (STANDIN / layer).glob("*.py"):
        assert imported(path) <= ALLOWED[layer], path.name


def test_a_forbidden_import_is_noticed(tmp_path: Path) -> None:
    module = tmp_path / "wrong.py"
    module.write_text("from lab.sample.his import thing\nfrom ..session import calls\n")
    assert imported(module) == {"outside", "session"}


def needed(node: ast.AST, package: list[str]) -> Iterator[str]:
    """What a module of this package imports when it runs, by full names; not what only annotations need."""
    for part in ast.iter_child_nodes(node):
        if isinstance(part, ast.If) and ast.unparse(part.test) == "TYPE_CHECKING":
            continue
        if isinstance(part, ast.ImportFrom):
            above = package[: len(package) - part.level + 1] if part.level else []
            module = ".".join([*above, *([part.module] if part.module else [])])
            yield from (module, *(f"{module}.{name.name}" for name in part.names))
        yield from needed(part, package)


def modules(root: Path) -> dict[str, set[str]]:
    """Each module below a folder, and which others it needs."""
    found = {}
    for path in root.rglob("*.py"):
        package = list(path.relative_to(root.parents[1]).parent.parts)
        name = ".".join(package if path.name == "__init__.py" else [*package, path.stem])
        found[name] = set(needed(ast.parse(path.read_text(encoding="utf-8")), package)) - {name}
    return {name: others & found.keys() for name, others in found.items()}


def test_no_two_files_need_each_other() -> None:
    TopologicalSorter(modules(STANDIN)).prepare()


def test_files_that_need_each_other_are_noticed(tmp_path: Path) -> None:
    folder = tmp_path / "lab" / "standin" / "src" / "standin"
    folder.mkdir(parents=True)
    (folder / "one.py").write_text("from standin.two import thing\n")
    (folder / "two.py").write_text("def late():\n    from .one import other\n")
    with pytest.raises(CycleError):
        TopologicalSorter(modules(folder)).prepare()

"""Check that the stand-in has no import cycle. import-linter checks its layers."""

from __future__ import annotations

import ast
from collections.abc import Iterator
from graphlib import CycleError, TopologicalSorter
from pathlib import Path

import pytest

from standin.tests.paths import SOURCE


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
        package = list(path.relative_to(root.parent).parent.parts)
        name = ".".join(package if path.name == "__init__.py" else [*package, path.stem])
        found[name] = set(needed(ast.parse(path.read_text(encoding="utf-8")), package)) - {name}
    return {name: others & found.keys() for name, others in found.items()}


def test_no_two_files_need_each_other() -> None:
    TopologicalSorter(modules(SOURCE / "standin")).prepare()


def test_files_that_need_each_other_are_noticed(tmp_path: Path) -> None:
    folder = tmp_path / "standin"
    folder.mkdir(parents=True)
    (folder / "one.py").write_text("from standin.two import thing\n")
    (folder / "two.py").write_text("def late():\n    from .one import other\n")
    with pytest.raises(CycleError):
        TopologicalSorter(modules(folder)).prepare()

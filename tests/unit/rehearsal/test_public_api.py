"""The rehearsals, which users copy, do not reach behind the public API. import-linter cannot see attributes."""

import ast
import re

import pytest

from lab.core.settings import PROJECT

# The attributes that lead from the API's objects into the lab, private ones, and the ways to hide a name.
INTERNAL = re.compile(r"context|replica|record|audit|clients|backend|people|centre|paper|_.+")
DYNAMIC = {"getattr", "attrgetter", "vars", "eval", "exec", "import_module", "importlib", "__import__"}


def is_internal(node: ast.AST) -> bool:
    match node:
        case ast.Attribute(attr=name):
            return bool(INTERNAL.fullmatch(name)) or name in DYNAMIC
        case ast.Name(id=name):
            return name in DYNAMIC
        case ast.ImportFrom(module=str(name)):  # a site's folder is no package, so import-linter skips it
            return name.startswith("lab.")
        case ast.alias(name=name):
            return name.partition(".")[0] == "lab"
    return False


def internal_uses(source: str) -> list[str]:
    return [ast.unparse(node) for node in ast.walk(ast.parse(source)) if is_internal(node)]


@pytest.mark.parametrize("folder", ["tests/rehearsals", "lab/site/example/rehearsals"])
@pytest.mark.style
def test_rehearsals_use_only_the_public_api(folder: str) -> None:
    uses = {path: internal_uses(path.read_text(encoding="utf-8")) for path in (PROJECT / folder).rglob("*.py")}
    assert uses, "see docs/reference/api.md"
    assert not {path: found for path, found in uses.items() if found}, "see docs/reference/api.md"


@pytest.mark.parametrize(
    "source",
    ["h.replica", "h.array.context", "s._hospital", "getattr(h, 'replica')", "from lab.core import x", "import lab"],
)
def test_a_way_round_the_api_is_found(source: str) -> None:
    assert internal_uses(source)

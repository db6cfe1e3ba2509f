"""Chinese messages are in the catalogue only, and no variable hides the function that looks them up."""

import ast
import re
import symtable
from pathlib import Path

import pytest

LAB = Path(__file__).parents[2] / "lab"
CHINESE = re.compile("[\u4e00-\u9fff]+")
# The sample's data and the patterns that find patients' data; then what always shows both languages at once.
DATA_FILES = ["his/data/*", "patients.py", "privacy.py"]
DATA_FILES += ["cashier/invoice.py", "cashier/reportpage.py", "cashier/page/index.html", "emergency/notification.py"]
OTHER_PROJECTS = {"example", "standin"}
# The language's name, a font's name, characters for probing fonts and widths, and sample values.
DATA_WORDS = {"中文", "宋体", "医", "一", "应急", "赵同一"}


def sources(*suffixes: str) -> dict[Path, str]:
    paths = [path.relative_to(LAB) for path in LAB.rglob("*") if path.suffix in suffixes]
    assert paths
    return {path: (LAB / path).read_text(encoding="utf-8") for path in paths if OTHER_PROJECTS.isdisjoint(path.parts)}


def chinese(source: str, suffix: str) -> set[str]:
    """Find the Chinese words of a file, apart from those in Python's comments and docstrings."""
    if suffix == ".py" and CHINESE.search(source):
        nodes = list(ast.walk(ast.parse(source)))
        docstrings = {node.value for node in nodes if isinstance(node, ast.Expr)}
        source = " ".join(
            str(node.value) for node in nodes if isinstance(node, ast.Constant) and node not in docstrings
        )
    return set(CHINESE.findall(source)) - DATA_WORDS


def hides_lookup(scope: symtable.SymbolTable) -> bool:
    """Tell whether this scope, or one within it, uses a `_` that is a variable."""
    if "_" in scope.get_identifiers():
        symbol = scope.lookup("_")
        if symbol.is_free() or (symbol.is_referenced() and not symbol.is_global()):
            return True
    return any(map(hides_lookup, scope.get_children()))


@pytest.mark.style
def test_the_source_has_no_chinese_message() -> None:
    messages = {
        str(path): words
        for path, source in sources(".py", ".j2", ".html", ".js").items()
        if not any(map(path.match, DATA_FILES)) and (words := chinese(source, path.suffix))
    }
    assert not messages, "write _(english), and see .github/CONTRIBUTING.md"


def test_no_variable_hides_the_lookup() -> None:
    users = {str(path): source for path, source in sources(".py").items() if re.search(r"\b_\(", source)}
    assert not [name for name, source in users.items() if hides_lookup(symtable.symtable(source, name, "exec"))]


@pytest.mark.parametrize("suffix", [".py", ".j2"])
def test_a_chinese_message_is_found(suffix: str) -> None:
    assert chinese('Text(f"{host} is down", f"{host} 已停机")', suffix) == {"已停机"}


@pytest.mark.parametrize("source", ['def f(): a, _ = b; _("c")', 'def f(_): return lambda: _("c")'])
def test_a_variable_that_hides_the_lookup_is_found(source: str) -> None:
    assert hides_lookup(symtable.symtable(source, "source", "exec"))

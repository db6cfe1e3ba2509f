"""Finding the imports of a locustfile that cannot work, without running it."""

import ast
import re
import sys
from collections.abc import Iterator
from pathlib import Path

from lab.core.errors import BadInput
from lab.core.text import _, labelled
from lab.workload.locust_users import LOCUSTFILE, RUNNER, list_locust_files

# Locust's libraries whose modules are not called like their distributions.
OTHER_MODULE_NAMES = ("engineio", "socketio", "websocket", "zmq", "zope")


def parse_python_file(path: Path) -> ast.Module:
    """Return a file's syntax tree. The file is not run. Raises BadInput if it has a syntax error."""
    try:
        tree = ast.parse(path.read_bytes(), str(path))
        compile(tree, str(path), "exec")
    except (SyntaxError, ValueError, OSError, MemoryError, RecursionError) as error:
        raise BadInput(_("invalid Python: {}").format(str(error) or type(error).__name__)) from None
    return tree


def find_import_problems(folder: Path) -> Iterator[str]:
    """Yield a message for each impossible import in the locustfile, and in the site's modules that it imports."""
    libraries = re.findall(r"(?m)^(\w+)==", (RUNNER / "requirements.lock").read_text().replace("-", "_"))
    files = [path.relative_to(folder) for path in list_locust_files(folder) if path.suffix == ".py"]
    modules = {".".join(file.with_suffix("").parts).removesuffix(".__init__"): file for file in files}
    own_names = {part for module in modules for part in module.split(".")}  # the file may extend sys.path
    available = {*sys.stdlib_module_names, *libraries, *OTHER_MODULE_NAMES, *own_names}
    message = _("{}: `{}` cannot be imported. Use only Python's own modules, Locust's, and .py files beside it")
    imported_files = [Path(LOCUSTFILE)]
    for file in imported_files:  # the list grows
        try:
            names = set(_list_required_imports(parse_python_file(folder / file)))
        except BadInput as error:
            yield labelled(str(file), error.what)
            continue
        imported_files += sorted({modules[name] for name in names & modules.keys()} - {*imported_files})
        for name in sorted({name.partition(".")[0] for name in names} - available):
            yield message.format(file, name)


def _list_required_imports(node: ast.AST) -> Iterator[str]:
    """Yield the imported names. Leave out those under `if` and `try`, which the file may not need."""
    if isinstance(node, ast.Import):
        yield from (alias.name for alias in node.names)
    elif isinstance(node, ast.ImportFrom) and node.module and not node.level:
        yield from (node.module, *(f"{node.module}.{alias.name}" for alias in node.names))
    elif not isinstance(node, ast.If | ast.Try | ast.expr):
        for child in ast.iter_child_nodes(node):
            yield from _list_required_imports(child)

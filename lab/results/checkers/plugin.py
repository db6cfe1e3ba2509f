"""What the default site adds to the judging of its runs."""

from __future__ import annotations

import pkgutil
from collections.abc import Callable, Mapping
from dataclasses import dataclass
from decimal import Decimal
from importlib import import_module
from types import ModuleType
from typing import Any

from lab.core.plugins import Plugin
from lab.results.checkers.checker import Checker


@dataclass(frozen=True)
class CheckersPlugin(Plugin):
    """A site's checkers, and what the common ones must know of its data.

    Attributes:
        checkers: By name. They judge only this site's runs.
        tables: Operation -> the table in which it leaves its own row.
        identity: The fields of an answer that a retry must not change.
        money: Returns the yuan that were paid or paid back with an answer.
    """

    module = "checkers"
    checkers: Mapping[str, Checker]
    tables: Mapping[str, str]
    identity: tuple[str, ...]
    money: Callable[[Mapping[str, Any]], Decimal]


def checkers_in(package: ModuleType) -> dict[str, Checker]:
    """Collect the CHECKER of each module of a package, named after its file."""
    names = (module.name for module in pkgutil.iter_modules(package.__path__) if not module.ispkg)
    modules = {name.replace("_", "-"): import_module(f"{package.__name__}.{name}") for name in names}
    return {name: module.CHECKER for name, module in modules.items() if hasattr(module, "CHECKER")}

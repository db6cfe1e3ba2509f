"""The plug-in through which the default site adds its checkers."""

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
    """A plug-in that supplies a site's own checkers and describes its data for the general checkers.

    Attributes:
        checkers: The site's checkers by name. They apply only to runs of this site.
        tables: For each operation, the table into which it inserts a row.
        identity: The response fields that must stay the same when a request is retried.
        money: A function that returns the amount paid or refunded in a response, in yuan.
    """

    module = "checkers"
    checkers: Mapping[str, Checker]
    tables: Mapping[str, str]
    identity: tuple[str, ...]
    money: Callable[[Mapping[str, Any]], Decimal]


def collect_checkers(package: ModuleType) -> dict[str, Checker]:
    """Collect the checkers of a package and its subpackages, keyed and sorted by id."""
    checkers = {
        member.name or name.removeprefix("check_").replace("_", "-"): member
        for module in pkgutil.walk_packages(package.__path__, f"{package.__name__}.")
        for name, member in vars(import_module(module.name)).items()
        if isinstance(member, Checker)
    }
    return dict(sorted(checkers.items()))

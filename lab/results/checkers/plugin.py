"""The hooks with which a site adds checkers, and tells the general ones about its data."""

import pkgutil
from collections.abc import Callable, Mapping
from dataclasses import dataclass, field
from decimal import Decimal
from importlib import import_module
from types import ModuleType
from typing import Any

from lab.core.plugins import Plugin, load_plugin
from lab.results.checkers.checker import Checker
from lab.results.records import invalid_value_error
from lab.results.run_data import RunData


@dataclass(frozen=True)
class CheckersPlugin(Plugin):
    """A site's own checkers, and what the general ones need to know about it.

    Attributes:
        checkers: Its checkers by name. They apply only to runs of this site.
        replaces: The general checkers whose work they do.
        tables: For each operation, the table into which it inserts a row. By default, all are in the lab's ledger.
        identity: The response fields that must stay the same when a request is retried.
        money: A function that returns the amount paid or refunded in a response, in yuan, if the site can tell.
        copies: The kinds of copy that only its runs compare with their source, each with the step that makes it.
        checks_counters: Whether its checkers judge the numbers after a failover, so that it needs no `counters.sql`.
        wrote_plan: Whether the built-in plan is its own, with all findings about that plan.
    """

    module = "checkers"
    checkers: Mapping[str, Checker] = field(default_factory=dict)
    replaces: tuple[str, ...] = ()
    tables: Mapping[str, str] = field(default_factory=dict)
    identity: tuple[str, ...] = ("id",)
    money: Callable[[Mapping[str, Any]], Decimal] | None = None
    copies: Mapping[str, str] = field(default_factory=dict)
    checks_counters: bool = False
    wrote_plan: bool = False


def load_run_hooks(run_data: RunData) -> CheckersPlugin:
    """Return the hooks of a run's site. Raises RunDataIncomplete if this lab lacks them."""
    try:
        return load_plugin(CheckersPlugin, run_data.run.plugin_package)
    except ImportError:
        raise invalid_value_error("run.json: package") from None


def collect_checkers(package: ModuleType) -> dict[str, Checker]:
    """Collect the checkers of a package and its subpackages, keyed and sorted by id."""
    checkers = {
        member.name or name.removeprefix("check_").replace("_", "-"): member
        for module in pkgutil.walk_packages(package.__path__, f"{package.__name__}.")
        for name, member in vars(import_module(module.name)).items()
        if isinstance(member, Checker)
    }
    return dict(sorted(checkers.items()))

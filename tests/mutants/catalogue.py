"""Discovery of the mutants in `stored/` and `live/`. An id is the Python name in lower case, with `-` for `_`."""

import pkgutil
from collections.abc import Iterator
from dataclasses import replace
from functools import cache
from importlib import import_module
from typing import Any

from tests.mutants.live_mutant import LiveMutant
from tests.mutants.mutant import Mutant


@cache
def read_mutants() -> tuple[Mutant, ...]:
    """Return the mutants of stored runs, sorted by id."""
    return tuple(_discover("stored"))


@cache
def read_live_mutants() -> tuple[LiveMutant, ...]:
    """Return the mutants of the running replica, sorted by id."""
    return tuple(_discover("live"))


def _discover(folder: str) -> Iterator[Any]:
    package = import_module(f"{__package__}.{folder}")
    mutants = {
        name.lower().replace("_", "-"): member
        for module in pkgutil.iter_modules(package.__path__, f"{package.__name__}.")
        for name, member in vars(import_module(module.name)).items()
        if isinstance(member, Mutant | LiveMutant)
    }
    return (replace(mutants[name], name=name) for name in sorted(mutants))

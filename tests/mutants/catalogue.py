"""All planted breakages: every module below `stored/` and `live/` has one as MUTANT. Those of the sample hospital's
data are in `sample/` there.
"""

from __future__ import annotations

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
    """Those of stored runs, in the order of their names."""
    return tuple(_named("stored"))


@cache
def read_live_mutants() -> tuple[LiveMutant, ...]:
    """Those of the running replica, in the order of their names."""
    return tuple(_named("live"))


def _named(folder: str) -> Iterator[Any]:
    package = import_module(f"{__package__}.{folder}")
    mutants = {
        name.lower().replace("_", "-"): member
        for module in pkgutil.iter_modules(package.__path__, f"{package.__name__}.")
        for name, member in vars(import_module(module.name)).items()
        if isinstance(member, Mutant | LiveMutant)
    }
    return (replace(mutants[name], name=name) for name in sorted(mutants))

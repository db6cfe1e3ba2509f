"""What a planted breakage is."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass

from lab.results.run_data import Evidence
from lab.results.verdict import Outcome

Plant = Callable[[Evidence], Evidence]


class NothingToBreak(Exception):
    """The run has nothing of the kind that is to be broken. Another one may."""


@dataclass(frozen=True)
class Mutant:
    """checker: must say why. plant: breaks one thing in the evidence of a passed run; raises NothingToBreak. procedure:
    whose run. says: what the checker has to say. site: it is for runs of your hospital, and only for those.
    exercise: it needs the run of an exercise with people. name, what: the file's name and its first line."""

    checker: str
    plant: Plant
    procedure: str = "3.1-one-node"
    says: Outcome = Outcome.FAIL
    site: bool = False
    exercise: bool = False
    name: str = ""
    what: str = ""


def mutant(
    checker: str,
    procedure: str = Mutant.procedure,
    *,
    says: Outcome = Outcome.FAIL,
    site: bool = False,
    exercise: bool = False,
) -> Callable[[Plant], Mutant]:
    """Turn the decorated function into a `Mutant`, with its docstring as the description."""
    return lambda plant: Mutant(checker, plant, procedure, says, site, exercise, what=plant.__doc__ or "")

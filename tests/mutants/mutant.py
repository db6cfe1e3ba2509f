"""The definition of a mutant of a stored run."""

from collections.abc import Callable
from dataclasses import dataclass

from lab.results.run_data import RunData
from lab.results.verdict import Outcome

Plant = Callable[[RunData], RunData]


class NothingToBreak(Exception):
    """This run lacks the data that the mutant changes. Another run may have it."""


@dataclass(frozen=True)
class Mutant:
    """A deliberate defect in a stored run that passed.

    Attributes:
        checker: The id of the checker that must report it.
        plant: Returns the run with the defect, or raises NothingToBreak.
        procedure: The procedure whose run it needs.
        says: The checker's expected outcome.
        site: It applies only to runs of a user's site.
        exercise: It needs the run of an exercise.
        name: Its id, set by the catalogue.
        what: Its description.
    """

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

"""The findings about the plan, from findings.yml."""

from dataclasses import dataclass
from functools import cache
from pathlib import Path

from lab.core.yamlfile import BilingualText, read_and_validate_yaml


@dataclass(frozen=True)
class PlanFinding:
    """One gap in the plan.

    Attributes:
        number: Its number on the page of findings.
        subjects: The ids of the clauses or procedures that it concerns. None at all means the whole plan.
    """

    number: int
    title: BilingualText
    proposal: BilingualText
    subjects: tuple[str, ...]


@cache
def read_plan_findings() -> tuple[PlanFinding, ...]:
    """Read all findings in the order of their numbers. Raises BadInput."""
    return read_and_validate_yaml(Path(__file__).with_suffix(".yml"), tuple[PlanFinding, ...])

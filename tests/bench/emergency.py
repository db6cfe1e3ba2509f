"""From the declaration to the first registration on the emergency server (RTO), and how old its copy is then (RPO)."""

from collections.abc import Sequence
from dataclasses import dataclass
from statistics import median
from typing import Any

from lab.core.text import Say
from lab.provision.hospital import SiteReplica
from lab.rehearsal.hospital import Hospital
from lab.rehearsal.runner import rehearse
from lab.rehearsal.suites.session import first_rehearsal_of_procedure
from tests.bench.figures import two_digits

PROCEDURE, TRIGGER, TARGET = "3.2.1-emergency-server", "power-loss", "everything"
BUDGET_MEDIAN_S = 20.0
RULES = "emergency-opened"  # the checker that knows both


@dataclass(frozen=True)
class Openings:
    """The timings of several openings of the emergency server.

    opening_s: seconds from the declaration to the first registration, one a day (None: there was none); copy_age_s: how
    old the copy was at the declaration, which is the business that is lost to it until the main database is back;
    verdicts, paths: of the runs.
    """

    opening_s: tuple[float | None, ...]
    copy_age_s: tuple[float | None, ...]
    verdicts: tuple[str, ...] = ()
    paths: tuple[str, ...] = ()

    @property
    def median_s(self) -> float | None:
        """The median opening time; None if a run had no opening."""
        known = [seconds for seconds in self.opening_s if seconds is not None]
        return round(median(known), 1) if known and len(known) == len(self.opening_s) else None

    @property
    def within_budget(self) -> bool:
        """Whether the median is within budget and every run passed and recorded its copy's age."""
        dated = all(age is not None for age in self.copy_age_s)
        passed = all(verdict == "pass" for verdict in self.verdicts)
        return self.median_s is not None and self.median_s <= BUDGET_MEDIAN_S and dated and passed

    def as_dict(self) -> dict[str, Any]:
        """Return the values for --json."""
        return {**vars(self), "median_s": self.median_s, "within_budget": self.within_budget}


def measure(lab: SiteReplica, runs: int, say: Say) -> Openings:
    """Repeatedly rehearse losing the main system, working on the emergency server and merging."""
    scenario = first_rehearsal_of_procedure(PROCEDURE, TRIGGER, TARGET)
    openings: list[float | None] = []
    ages: list[float | None] = []
    verdicts, paths = [], []
    for number in range(1, runs + 1):
        say(f"day {number} of {runs}")
        done = rehearse(Hospital(lab), scenario, scenario.call_test_function, say)
        figures = next((finding.figures for finding in done.verdict.findings if finding.checker == RULES), {})
        openings.append(figures.get("opening_s"))
        ages.append(figures.get("copy_age_s"))
        verdicts.append(str(done.verdict.verdict))
        paths.append(str(done.path))
    return Openings(tuple(openings), tuple(ages), tuple(verdicts), tuple(paths))


def lines(openings: Openings) -> list[str]:
    """Format the results as lines of text."""
    word = "within" if openings.within_budget else "over"
    return [
        f"declaration to first registration (RTO), s: {_seconds(openings.opening_s)}; "
        f"median {two_digits(openings.median_s)}, budget {BUDGET_MEDIAN_S:g}: {word}",
        f"age of the copy at the declaration (RPO), s: {_seconds(openings.copy_age_s)}; at a hospital, up to a day",
        f"verdicts: {', '.join(openings.verdicts)}",
    ]


def format_section(openings: Openings) -> str:
    """Return the result as Markdown sentences."""
    return (
        f"{openings.verdicts.count('pass')} of {len(openings.verdicts)} runs passed. "
        f"The times (RTO) were {_seconds(openings.opening_s)} s. The median is {_seconds([openings.median_s])} s, "
        f"and its budget {BUDGET_MEDIAN_S:g} s{'' if openings.within_budget else ': **not met**'}.\n"
        f"At the declaration, the copy was {_seconds(openings.copy_age_s)} s old (RPO); "
        "at a hospital, it is up to a day old."
    )


def _seconds(values: Sequence[float | None]) -> str:
    return ", ".join("none" if value is None else f"{value:.1f}" for value in values)

"""A run's headline figures, the outage (RTO) and the loss (RPO): what each finding adds, and how they combine."""

from collections.abc import Iterable, Mapping
from typing import Any

from lab.results.verdict import Finding, Outcome, Unchecked

OUTAGE_FIGURES = ("outage_s", "outage_limit_s", "outage_group", "simulated", "fallback_used", "waited_for_repair")
PLANNED_FIGURES = ("planned_s", "planned_longest_s", "planned_limit_s")


def pick_outage(finding: Finding) -> dict[str, Any]:
    """Pick the outage and the planned stop."""
    return {name: finding.figures.get(name) for name in (*OUTAGE_FIGURES, *PLANNED_FIGURES)}


def pick_lost_operations(finding: Finding) -> dict[str, Any]:
    """Pick the number of the ledger's operations that the database lacks; None if they were not looked for."""
    return {"operations": finding.figures.get("lost")}


def pick_lost_commits(finding: Finding) -> dict[str, Any]:
    """Pick the commit burst's lost rows. They count only if they fail the run."""
    return {"commits": finding.figures["lost"]} if finding.verdict is Outcome.FAIL else {}


def pick_unmerged(finding: Finding) -> dict[str, Any]:
    """Pick what the merge left out, and whether some of the emergency server's work was not looked for."""
    is_unknown = finding.verdict is Outcome.UNKNOWN or finding.unchecked is Unchecked.ACCEPTED
    return {"unmerged": finding.figures.get("missing"), "is_partial": is_unknown or finding.figures.get("unchecked")}


def combine_headlines(headlines: Iterable[Mapping[str, Any]]) -> dict[str, Any]:
    """Return the run's figures. `lost` is 0 only if all of the work was looked for; otherwise it is then None."""
    picked = {name: value for headline in headlines for name, value in headline.items()}
    # An operation that is missing after a merge can be in both counts.
    lost = max(picked.get("operations") or 0, picked.get("unmerged") or 0) + picked.get("commits", 0)
    is_complete = picked.get("operations") is not None and not picked.get("is_partial")
    times = {name: picked.get(name) for name in (*OUTAGE_FIGURES, *PLANNED_FIGURES)}
    return {**times, "lost": lost if lost or is_complete else None}

"""The findings of a checker that did not compare: it does not apply, it is beyond the lab, or it could not."""

from collections.abc import Collection, Mapping
from dataclasses import replace
from enum import Enum
from typing import Any

from lab.core.text import _
from lab.results.verdict import Finding, Outcome, Unchecked

NOT_REHEARSED = _("step {} was not rehearsed: the site has no {}")


class BeyondTheLab(Enum):
    """The closed list of what a pass may leave unchecked, because nothing that a site could add would help.

    Each value is the id of the checker.
    """

    UNKNOWN_WRITES = "data-kept"  # HTTP operations, dynamic SQL or views hide what the application may write
    LOCUST_REENTRY = "failover-losses"  # the lab cannot enter a lost request of a locustfile again
    CHANGED_ANSWERS = "right-answers"  # within `lab verify`, the change may alter the answers
    RESTORED_COMMITS = "lost-commits"  # the commits at the fault are in no backup
    OTHER_CLIENTS = "clients"  # `lab measure` cannot know whether their users have closed them


def does_not_apply(
    checker: str, summary: str, figures: Mapping[str, Any] | None = None, details: tuple[str, ...] = ()
) -> Finding:
    """Return the finding for a run that has nothing of the checker's kind. It changes no verdict."""
    return Finding(checker, Outcome.NOT_CHECKED, summary, figures or {}, details, unchecked=Unchecked.DOES_NOT_APPLY)


def beyond_the_lab(
    case: BeyondTheLab, summary: str, figures: Mapping[str, Any] | None = None, details: tuple[str, ...] = ()
) -> Finding:
    """Return the finding for a case of the closed list. It changes no verdict, but the run's row names it."""
    return Finding(case.value, Outcome.NOT_CHECKED, summary, figures or {}, details, unchecked=Unchecked.BEYOND_THE_LAB)


def could_not_check(
    checker: str, summary: str, figures: Mapping[str, Any] | None = None, details: tuple[str, ...] = ()
) -> Finding:
    """Return the "unknown" finding for what should have been checked. `summary` says what the site must add."""
    return Finding(checker, Outcome.UNKNOWN, summary, figures or {}, details, unchecked=Unchecked.COULD_NOT)


def settle_unchecked(finding: Finding, accepted: Collection[str]) -> Finding:
    """Make a "not checked" without a kind "unknown", and apply the site's `accept_unchecked`.

    A site accepts only what could not be checked: never a failure, a crash or missing evidence.
    """
    if finding.verdict is Outcome.NOT_CHECKED and not finding.unchecked:
        finding = replace(finding, verdict=Outcome.UNKNOWN, unchecked=Unchecked.COULD_NOT)
    if finding.unchecked is Unchecked.COULD_NOT and finding.checker in accepted:
        summary = _("accepted in site.yml: {}").format(finding.summary)
        return replace(finding, verdict=Outcome.NOT_CHECKED, summary=summary, unchecked=Unchecked.ACCEPTED)
    return finding

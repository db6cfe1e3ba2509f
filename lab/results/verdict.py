"""Judging: every checker gives a finding, the worst finding is the verdict."""

from collections.abc import Iterable, Mapping
from dataclasses import asdict, dataclass, field
from enum import StrEnum
from typing import Any

from lab.core.text import _, labelled, restored, translations
from lab.core.timing import TimingProfile

SCHEMA = 1


class Outcome(StrEnum):
    """The result of a check: "pass", "fail", "unknown" or "not checked".

    "Unknown" means that there was not enough data to decide. "Not checked" does not fail the run, and is no
    evidence that the plan works; `Unchecked` says why.
    """

    PASS = "pass"
    FAIL = "fail"
    UNKNOWN = "unknown"
    NOT_CHECKED = "not checked"


class Unchecked(StrEnum):
    """Why a checker did not compare. COULD_NOT makes its result "unknown"; with the others it is "not checked"."""

    DOES_NOT_APPLY = "does not apply"
    BEYOND_THE_LAB = "beyond the lab"
    COULD_NOT = "could not be checked"
    ACCEPTED = "accepted"  # could not be checked, and site.yml names the checker in `accept_unchecked`


MARKS = {
    Unchecked.BEYOND_THE_LAB: _("not checked, not supported"),
    Unchecked.ACCEPTED: _("not checked, accepted in site.yml"),
}
EXIT_STATUS = {Outcome.PASS: 0, Outcome.FAIL: 1, Outcome.UNKNOWN: 2}  # a command's exit status
SEVERITY = {Outcome.PASS: 0, Outcome.UNKNOWN: 1, Outcome.FAIL: 2}


def worst_outcome(outcomes: Iterable[Outcome]) -> Outcome:
    """Return the worst result, where "fail" is worse than "unknown", and "unknown" is worse than "pass".

    "Not checked" results are ignored. Return "fail" if no other result is given.
    """
    return max(filter(SEVERITY.__contains__, outcomes), key=SEVERITY.__getitem__, default=Outcome.FAIL)


@dataclass(frozen=True)
class Miss:
    """A period in which something took too long, or an answer was missing. Times are seconds since the run began.

    `limit_s` is how long the period was allowed to be. It is None if the period did not end in success.
    """

    start: float
    end: float
    limit_s: float | None = None


@dataclass(frozen=True)
class Finding:
    """The result of one checker for one run.

    Attributes:
        summary: The result as one line of text.
        figures: The measured numbers. Their names include the unit, as in `outage_s`.
        details: Further lines of text, such as one line for each problem.
        misses: If the check failed only for missed times or missing answers, their periods. They are not stored.
        unchecked: Why the checker did not compare, or compared only a part. Release 2.5 and earlier stored none.
        remark: A line for below the table. It is stored among the verdict's `caveats`.
        mark: A line for the run's row, which names a step that was not rehearsed or an exception to the check.
    """

    checker: str
    verdict: Outcome
    summary: str
    figures: Mapping[str, Any] = field(default_factory=dict)
    details: tuple[str, ...] = ()
    misses: tuple[Miss, ...] = field(default=(), compare=False)
    unchecked: Unchecked | None = None
    remark: str = field(default="", compare=False)
    mark: str = ""

    @property
    def prevents_pass(self) -> bool:
        """Whether this check's result is "fail" or "unknown", so that the whole run cannot pass."""
        return self.verdict in (Outcome.FAIL, Outcome.UNKNOWN)


@dataclass(frozen=True)
class Verdict:
    """The overall result of checking one run.

    Attributes:
        figures: The run's metrics. `outage_s` is the longest outage (RTO), and `lost` is the number of
            lost operations (RPO). Each is None if it was not measured. `operations` is the number of
            acknowledged operations, and `lasted_s` is the run's duration. See also `check_outage_within_limits`.
        caveats: Warnings that the run tested less than the emergency plan requires.
        starved: Whether the verdict is "unknown" because the machine's processors were saturated or too slow.
        timing: The name of the cluster's timing profile.
        diagnosis: Sentences that say when a site's database and application came back, and why.
        summary: Sentences that say what `broke`, what users `noticed` and what was `lost`. Empty before version 2.1.
            A run of `lab measure` has only `primary`, which says whether the primary moved.
    """

    procedure: str
    trigger: str
    target: str
    engine: str
    verdict: Outcome
    findings: tuple[Finding, ...]
    figures: Mapping[str, Any]
    limits: Mapping[str, Any]
    caveats: tuple[str, ...] = ()
    starved: bool = False
    timing: str = TimingProfile.DEFAULT.value
    diagnosis: tuple[str, ...] = ()
    summary: Mapping[str, str] = field(default_factory=dict)

    @property
    def checked_operations(self) -> int:
        """How many acknowledged operations were looked for in the database: on a site, only those with a key.

        The commits at the fault count only if some are lost, here and in the figure `lost`.
        """
        finding = self.finding_of_checker("lost-operations")
        count: int = (finding and finding.figures.get("acknowledged")) or self.figures.get("operations") or 0
        commits = self.finding_of_checker("lost-commits")
        if commits and commits.verdict is Outcome.FAIL:
            count += commits.figures["acknowledged"]
        return count

    def describe_unchecked(self) -> list[str]:
        """Return a line for each kind of check that the run lacks, although it may have passed."""
        lines: list[str] = []
        for kind, label in MARKS.items():
            if names := [finding.checker for finding in self.findings if finding.unchecked is kind]:
                lines.append(labelled(label, ", ".join(names)))
        return lines + [finding.mark for finding in self.findings if finding.mark]

    def as_dict(self) -> dict[str, Any]:
        """Return the verdict as a dictionary that can be written to verdict.json.

        The messages are in English. The key `zh` holds their Chinese translations.
        """
        values = asdict(self)
        for finding in values["findings"]:
            del finding["misses"], finding["remark"]
            if not finding["mark"]:
                del finding["mark"]
        return {"schema": SCHEMA, **values, "zh": translations(values)}

    def finding_of_checker(self, checker: str) -> Finding | None:
        """Return a checker's finding, or None if it did not run."""
        return next((finding for finding in self.findings if finding.checker == checker), None)


def verdict_from_dict(values: Mapping[str, Any]) -> Verdict:
    """Build a verdict from the values of `verdict.json`. Raises KeyError, TypeError or ValueError if invalid."""
    fields = restored(
        {name: value for name, value in values.items() if name not in ("schema", "zh")}, values.get("zh", {})
    )
    findings = tuple(map(_finding_from_dict, fields.pop("findings")))
    fields |= {name: tuple(fields.get(name, ())) for name in ("caveats", "diagnosis")}
    return Verdict(**{**fields, "verdict": Outcome(fields["verdict"]), "findings": findings})


def _finding_from_dict(values: Mapping[str, Any]) -> Finding:
    unchecked = Unchecked(values["unchecked"]) if values.get("unchecked") else None
    typed = {"verdict": Outcome(values["verdict"]), "details": tuple(values["details"]), "unchecked": unchecked}
    return Finding(**{**values, **typed})

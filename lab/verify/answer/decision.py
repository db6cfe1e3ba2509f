"""The rule that makes GO, NO-GO or CANNOT TELL from the findings."""

from collections.abc import Collection, Sequence
from dataclasses import dataclass

from lab.core.text import Text, _
from lab.verify.findings import Finding, Kind

GO, NO_GO, UNDECIDED = _("GO"), _("NO-GO"), _("CANNOT TELL")


@dataclass(frozen=True)
class Decision:
    """The answer, and what it rests on.

    Attributes:
        causes: The harms or the doubts behind the answer, the most serious first.
        missing: The planned steps without a result, if nothing else explains that.
        unaccepted: What was not tried, and prevents a GO until the change's file accepts it.
    """

    answer: Text
    causes: Sequence[Finding] = ()
    missing: Sequence[str] = ()
    unaccepted: Sequence[Finding] = ()

    @property
    def is_refused(self) -> bool:
        """Whether the change could not be made."""
        return any(cause.is_refusal for cause in self.causes)


def decide(findings: Sequence[Finding], skipped_steps: Sequence[str], accepted: Collection[str]) -> Decision:
    """Decide on a change. A GO needs a result from every planned step, so `skipped_steps` must be empty."""
    harms = [finding for finding in findings if finding.kind is Kind.HARM]
    doubts = [finding for finding in findings if finding.kind is Kind.DOUBT]
    refusals = [doubt for doubt in doubts if doubt.is_refusal]
    unaccepted = [finding for finding in findings if finding.name and not is_accepted(finding.name, accepted)]
    if harms:
        return Decision(NO_GO, [*harms, *refusals])
    if doubts:
        return Decision(UNDECIDED, refusals or doubts, unaccepted=unaccepted)
    if skipped_steps or unaccepted:
        return Decision(UNDECIDED, missing=skipped_steps, unaccepted=unaccepted)
    return Decision(GO)


def is_accepted(name: str, accepted: Collection[str]) -> bool:
    """Tell whether a name is among the accepted ones. Letter case and the number of spaces do not matter."""
    return name.casefold().split() in (other.casefold().split() for other in accepted)

"""The difference between a run's stored verdict and the one that today's checkers give it."""

from dataclasses import dataclass
from typing import Any

from lab.core.terms import translate_status_word
from lab.core.text import COMMA, Text, _, escaped
from lab.results.verdict import Finding, Outcome, Verdict

FIGURES = {
    "outage_s": _("outage {} s"),
    "planned_s": _("planned stop {} s"),
    "lost": _("lost: {}"),
    "operations": _("operations: {}"),
}


@dataclass(frozen=True)
class VerdictChange:
    """Two verdicts of one run that differ in their outcome, their engine or a main figure."""

    stored: Verdict
    today: Verdict

    def describe(self, *, is_sealed: bool) -> Text:
        """Return one line with both verdicts. Only a run with a valid seal is called intact."""
        message = (
            _("intact, but judged differently today. Stored: {}. Today: {}")
            if is_sealed
            else _("judged differently today. Stored: {}. Today: {}")
        )
        return escaped(message.format(_summarise(self.stored), _summarise(self.today)))

    def as_dict(self) -> dict[str, Any]:
        """Return both verdicts as plain values for JSON."""
        return {"stored": self.stored.as_dict(), "today": self.today.as_dict()}


def find_verdict_change(stored: Verdict, today: Verdict) -> VerdictChange | None:
    """Compare two verdicts of one run; None if they agree. A figure that was not stored is no difference."""
    same_figures = all(stored.figures[name] == today.figures.get(name) for name in FIGURES if name in stored.figures)
    if same_figures and (stored.verdict, stored.engine) == (today.verdict, today.engine):
        return None
    return VerdictChange(stored, today)


def make_unjudged_verdict(name: str, error: Exception) -> Verdict:
    """Return the verdict "unknown" for a run whose data cannot be read or judged."""
    finding = Finding("completed", Outcome.UNKNOWN, _("it cannot be judged: {}").format(error))
    return Verdict(name, "", "", "?", Outcome.UNKNOWN, (finding,), dict.fromkeys(FIGURES), {})


def _summarise(verdict: Verdict) -> Text:
    values = verdict.figures
    figures = [text.format(values[name]) for name, text in FIGURES.items() if values.get(name) is not None]
    return _("{} ({})").format(translate_status_word(verdict.verdict), COMMA.join([*figures, str(verdict.engine)]))

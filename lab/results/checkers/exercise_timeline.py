"""Figures from an exercise's timeline: waiting times, phases of each level change, and paper forms.

The checkers, the dossier and the exercise's big screen all use them. docs/contracts.md lists the marks.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass
from itertools import pairwise
from typing import Any, NamedTuple

from lab.results.run_data import Mark

REPAIR, TO_EMERGENCY, TO_PAPER = "3", "3 to 2", "2 to 1"  # what an outage calls for
OF_PEOPLE = ("detect", "decide", "declare", "switch", "announce")


class PhaseSpan(NamedTuple):
    """One phase, in seconds since the run began. end: None while it lasts."""

    name: str
    begin: float
    end: float | None


class Wait(NamedTuple):
    """From a fault to a department's first patient served again. seconds: None if that never happened. excused: the
    plan has this department wait."""

    department: str
    change: str
    seconds: float | None
    excused: bool


class Forms(NamedTuple):
    """Form numbers: all that were written, those that were not entered, and those entered more than once."""

    written: list[str]
    missing: list[str]
    twice: list[str]


@dataclass(frozen=True)
class Afternoon:
    """marks: in order of time. setting: `exercise` of run.json."""

    marks: Sequence[Mark]
    setting: Mapping[str, Any]

    def of(self, kind: str, change: str | None = None) -> list[Mark]:
        """The marks of a kind; of one change of level, if that is given."""
        return [one for one in self.marks if one.kind == kind and change in (None, one.detail.get("change"))]

    def first(self, kind: str, change: str) -> float | None:
        """When this happened first."""
        return next((one.time for one in self.of(kind, change)), None)

    @property
    def changes(self) -> list[str]:
        """Each outage, and the return."""
        return list(dict.fromkeys(one.detail["change"] for one in self.marks if one.kind in ("outage", "declared")))

    def waits(self) -> Iterator[Wait]:
        """For each outage and department."""
        for outage in self.of("outage"):
            change, later = outage.detail["change"], [one for one in self.of("served") if one.time > outage.time]
            for name in self.setting["departments"]:
                served = next((one.time - outage.time for one in later if one.detail["department"] == name), None)
                yield Wait(name, change, served, change == TO_EMERGENCY and name in self.setting["inpatient"])

    def phases(self, change: str) -> list[PhaseSpan]:
        """Those that have begun. If a step was skipped (no desk reported, say), the next one ends its phase too."""
        outage, served = self.first("outage", change), self.first("served", change)
        if change == REPAIR:
            return _consecutive_spans(("detect", "switch"), [outage, self.first("reported", change), served])
        declared, switched = self.first("declared", change), self.first("switched", change)
        if outage is None:
            spans = _consecutive_spans(("return",), [declared, switched])
        else:
            moments = [outage, self.first("reported", change), self.first("proposed", change), declared, switched]
            spans = _consecutive_spans(OF_PEOPLE[:-1], moments)
        if switched is None:
            return spans
        return [
            *spans,
            PhaseSpan("verify", switched, served),
            PhaseSpan("announce", switched, self._all_told(change, switched)),
        ]

    def peoples_share(self, change: str) -> float | None:
        """Seconds to notice, decide, declare, switch and tell; None for the return, and while one of them lasts."""
        spans = [one for one in self.phases(change) if one.name in OF_PEOPLE]
        if self.first("outage", change) is None or any(one.end is None for one in spans):
            return None
        return sum((one.end or 0.0) - one.begin for one in spans)

    def forms(self, stored: Collection[str] | None = None) -> Forms:
        """stored: the keys of the operations in the database; without them, the desks' word counts."""
        written = sorted(one.detail["form"] for one in self.of("written"))
        if stored is None:
            entries = self.of("entered")
        else:  # an entry whose answer was lost counts too; a look-up leaves no operation
            entries = [one for one in self.of("entering") if one.detail["key"] in stored]
            entries += [one for one in self.of("entered") if not one.detail["key"]]
        counts = Counter(one.detail["form"] for one in entries)
        return Forms(written, [one for one in written if not counts[one]], [one for one in written if counts[one] > 1])

    def ticks(self) -> list[Mark]:
        """The last tick of each line of the observers' sheets."""
        return list({(one.detail["of"], one.clause): one for one in self.of("tick")}.values())

    def _all_told(self, change: str, since: float) -> float | None:
        """When the last department that was present confirmed the notice."""
        present = {one.detail["department"] for one in self.of("joined") if one.time < since}
        told = {one.detail["department"]: one.time for one in reversed(self.of("confirmed", change))}
        wanted = present & set(self.setting["departments"])
        return max([since, *(told[name] for name in wanted)]) if wanted <= told.keys() else None


def _consecutive_spans(names: Sequence[str], moments: Sequence[float | None]) -> list[PhaseSpan]:
    ends = [min((one for one in moments[at:] if one is not None), default=None) for at in range(len(moments))]
    spans = zip(names, pairwise(ends), strict=True)
    return [PhaseSpan(name, begin, end) for name, (begin, end) in spans if begin is not None]

"""Is one build slower than another? Decided on pairs of runs that shared the machine in the same seconds.

Source of the method: Bulej et al., "Duet Benchmarking: Improving Measurement Accuracy in the Cloud" (ICPE 2020).
"""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from enum import StrEnum
from itertools import combinations_with_replacement
from statistics import median
from typing import Any

PAIRS = 5  # with fewer, a signed-rank test cannot reach ALARM
ALARM = 0.05  # significance level for "slower" and "faster"
OVERSIGHT = 0.1  # the same for "not slower by twice the margin"
MARGIN = (0.1, 0.5)  # share of the median before, and seconds: a difference below either does not matter


class Difference(StrEnum):
    """How the second build compares with the first one."""

    SLOWER = "slower"
    FASTER = "faster"
    SAME = "same"
    OPEN = "cannot tell"


@dataclass(frozen=True)
class Comparison:
    """before, after: seconds, pair by pair. margin: the least difference that matters, in seconds."""

    before: tuple[float, ...]
    after: tuple[float, ...]
    margin: float

    @property
    def differences(self) -> list[float]:
        """After minus before for each pair, in seconds."""
        return [after - before for before, after in zip(self.before, self.after, strict=True)]

    @property
    def difference(self) -> float:
        """The Hodges-Lehmann estimate in seconds, which one odd pair hardly moves; 0 without a pair."""
        return median([sum(two) / 2 for two in combinations_with_replacement(self.differences, 2)] or [0.0])

    @property
    def shift(self) -> Difference:
        """What the pairs so far show."""
        more, typical = self.differences, self.difference
        if len(more) < PAIRS:
            return Difference.OPEN
        noise = self.margin / 2  # five pairs of equal builds have the same sign once in sixteen comparisons
        if typical > self.margin:
            return Difference.SLOWER if _positive([one - noise for one in more], ALARM) else Difference.OPEN
        if typical < -self.margin and _positive([-one - noise for one in more], ALARM):
            return Difference.FASTER
        return Difference.SAME if _positive([2 * self.margin - one for one in more], OVERSIGHT) else Difference.OPEN

    def as_dict(self) -> dict[str, Any]:
        """Plain values, for reports."""
        times = {"before_s": list(self.before), "after_s": list(self.after)}
        return {**times, "difference_s": round(self.difference, 2), "change": str(self.shift)}


def compare(pairs: Iterable[tuple[float | None, float | None]], margin: tuple[float, float] = MARGIN) -> Comparison:
    """pairs: seconds before and after; one that lacks either is left out. margin: as MARGIN."""
    whole = [(one, other) for one, other in pairs if one is not None and other is not None]
    before, after = tuple(one for one, _ in whole), tuple(other for _, other in whole)
    return Comparison(before, after, max(margin[0] * median(before or [0.0]), margin[1]))


def _positive(values: Sequence[float], level: float) -> bool:
    """Wilcoxon's signed-rank test, one-sided."""
    from scipy import stats  # slow to import

    return float(stats.wilcoxon(values, alternative="greater", method="exact").pvalue) < level

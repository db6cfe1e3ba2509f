"""A test of whether one series of durations is longer than another. It assumes no particular distribution.

Sources: Mann and Whitney (1947) for the test; Hodges and Lehmann (1963) for the estimate and its bounds.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import asdict, dataclass
from enum import StrEnum
from functools import cache
from itertools import accumulate, count
from math import comb, inf, sqrt
from statistics import NormalDist, median
from typing import Any

MIN_RUNS = 3  # with the change, for "same"
MIN_ANSWERS = 4  # on each side; with fewer, there is no 95 % interval
SIGNIFICANCE = 0.025  # for "slower" and for "faster": each bound of a 95 % interval
EQUIVALENCE_SIGNIFICANCE = 0.1  # for "not slower by twice the margin"
MARGIN = (0.1, 0.5)  # share of the median before, and seconds: a difference below either does not matter
MAX_EXACT = 200  # differences; with more, the normal distribution is close enough


class SpeedComparisonOutcome(StrEnum):
    """The result of a timing comparison: with the change, the system is slower, faster or the same.

    OPEN means that the measurements do not allow a conclusion.
    """

    SLOWER = "slower"
    FASTER = "faster"
    SAME = "same"
    OPEN = "cannot tell"


@dataclass(frozen=True)
class DurationComparison:
    """Durations that were measured before a change, with it, and then again without it. All are in seconds."""

    before_s: Sequence[float]
    after_s: Sequence[float]
    again_s: Sequence[float] = ()

    @property
    def baseline_s(self) -> list[float]:
        """All durations without the change."""
        return [*self.before_s, *self.again_s]

    @property
    def margin_s(self) -> float:
        """The smallest difference that matters."""
        return max(MARGIN[0] * median(self.baseline_s or [0.0]), MARGIN[1])

    @property
    def difference_s(self) -> float | None:
        """The typical time that the change adds, or None if a side was not measured."""
        return estimate_shift(self.baseline_s, self.after_s)[0] if self.baseline_s and self.after_s else None

    @property
    def is_far_longer(self) -> bool:
        """Whether enough durations with the change are so long that more of them would add nothing."""
        threshold_s = max(self.baseline_s, default=inf) + 2 * self.margin_s
        return len(self.after_s) > MIN_RUNS and min(self.after_s) > threshold_s

    @property
    def conclusion(self) -> SpeedComparisonOutcome:
        """Whether the change makes the system slower, faster or neither.

        The machine's speed may drift, so a difference must show against the first series and against the third.
        One quick run in the third may be chance, so a difference of up to twice the margin needs MIN_RUNS there.
        For "same", neither of them may lie wholly below the second by twice the margin.
        One slow run may be chance too, so the typical difference is taken without the slowest run of those two.
        """
        if len(self.after_s) < MIN_RUNS or not self.baseline_s:
            return SpeedComparisonOutcome.OPEN
        margin = self.margin_s
        lower, upper = estimate_shift(self.baseline_s, self.after_s)[1:]
        shifts = [estimate_shift(series, self.after_s)[0] for series in (self.before_s, self.again_s) if series]
        is_confirmed = len(self.again_s) >= (1 if min(shifts) > 2 * margin else MIN_RUNS)
        if len(shifts) == 2 and is_confirmed and min(shifts) > margin and lower > margin / 2:
            return SpeedComparisonOutcome.SLOWER
        if max(shifts) < -margin and upper < -margin / 2:
            return SpeedComparisonOutcome.FASTER
        at_most = estimate_shift(self.baseline_s, self.after_s, EQUIVALENCE_SIGNIFICANCE)[2]
        gaps = [median(self.after_s) - max(series) for series in (self.before_s, self.again_s) if series]
        without_slowest_s = sorted(self.baseline_s)[:-1] or self.baseline_s
        typical = estimate_shift(without_slowest_s, self.after_s)[0]
        is_same = typical <= margin and max(at_most, *gaps) < 2 * margin
        return SpeedComparisonOutcome.SAME if is_same else SpeedComparisonOutcome.OPEN

    def as_dict(self) -> dict[str, Any]:
        """Return the measured durations, their estimated difference and the conclusion as a dict for JSON."""
        difference = self.difference_s and round(self.difference_s, 2)
        return {**asdict(self), "difference_s": difference, "change": str(self.conclusion)}


def estimate_shift(
    before: Sequence[float], after: Sequence[float], significance: float = SIGNIFICANCE
) -> tuple[float, float, float]:
    """Estimate how much larger the values `after` are, as (estimate, lower bound, upper bound).

    Each bound is wrong with the probability `significance` at most, and infinite if there are too few values.
    Raise StatisticsError if a side has none.
    """
    differences, m, n = sorted(new - old for new in after for old in before), len(before), len(after)
    if m * n > MAX_EXACT:
        rank = int(NormalDist(m * n / 2, sqrt(m * n * (m + n + 1) / 12)).inv_cdf(significance))
    else:
        tails = accumulate(_count_orders(m, n, inversions) for inversions in count())
        rank = next(rank for rank, orders in enumerate(tails) if orders > significance * comb(m + n, n))
    lower, upper = (differences[rank - 1], differences[-rank]) if rank > 0 else (-inf, inf)
    return median(differences), lower, upper


@cache
def _count_orders(m: int, n: int, inversions: int) -> int:
    """Count the orders of m old and n new values in which so many pairs have the new value first."""
    if inversions <= 0 or not (m and n):
        return int(inversions == 0)
    return _count_orders(m - 1, n, inversions - n) + _count_orders(m, n - 1, inversions)

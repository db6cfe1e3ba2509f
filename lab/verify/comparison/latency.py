"""Client response times, which reveal a lost index or a locked table that causes no outage."""

from collections.abc import Sequence
from dataclasses import dataclass
from functools import cache, cached_property
from itertools import accumulate, count
from math import comb, inf, sqrt
from statistics import NormalDist, median
from typing import Any

from lab.core.text import _
from lab.verify.comparison.measurement import Measurement
from lab.verify.comparison.rule import (
    MAX_RUNS,
    Runs,
    Series,
    StepComparison,
    describe_overload,
    needs_reliable_run,
    select_reliable,
)

# Each is a share of the median before, and milliseconds. The larger of the two applies.
NOISE = (0.2, 20.0)  # two runs of one replica, some minutes apart, may differ by this much
LIMIT = (0.5, 100.0)  # a user notices a larger slowdown
MIN_NEW_ERRORS = 3  # fewer may be time-outs on a busy machine
MIN_ANSWERS = 4  # on each side; with fewer, there is no 95 % interval
SIGNIFICANCE = 0.025  # of each bound of that interval
MAX_EXACT = 200  # differences; with more, the normal distribution is close enough


@dataclass(frozen=True)
class OperationLatency:
    """The response times and errors of one operation. Each pair of values is (without the change, with it)."""

    name: str
    before: Runs
    after: Runs

    @cached_property
    def times_ms(self) -> list[list[float]]:
        """The response times of the successful requests on each side."""
        return [self._list_times_ms(self.before), self._list_times_ms(self.after)]

    @property
    def medians_ms(self) -> list[float | None]:
        """The median response time on each side, or None for a side without an answer."""
        return [round(median(times), 1) if times else None for times in self.times_ms]

    @property
    def errors(self) -> list[int | None]:
        """The number of failed requests on each side, or None for a side without a request."""
        sides = (self.before, self.after)
        counts = ([run.errors[self.name] for run in runs if self.name in run.errors] for runs in sides)
        return [sum(side) if side else None for side in counts]

    @cached_property
    def shift_ms(self) -> tuple[float, float, float] | None:
        """The time that the change adds, with the bounds of its 95 % interval, or None with too few answers."""
        before, after = self.times_ms
        return estimate_shift(before, after) if min(len(before), len(after)) >= MIN_ANSWERS else None

    @property
    def slowdown(self) -> str:
        """A message with the figures if the operation is certainly slower with the change, or else ""."""
        if self.shift_ms and self.shift_ms[1] > min(self._threshold_ms(*NOISE), self._limit_ms):
            return _("`{}` is slower: {}").format(self.name, self._describe_times(self.shift_ms))
        return ""

    @property
    def differs(self) -> bool:
        """Whether the operation is slower or faster with the change, or may be."""
        is_faster = self.shift_ms and self.shift_ms[2] < -self._threshold_ms(*NOISE)
        return bool(self.slowdown or self.inconclusive_reason or is_faster)

    @property
    def reason_to_reject(self) -> str:
        """A message if the operation clearly fails more often, or is certainly slower than the limit, or else ""."""
        before, after = self.errors
        if before is not None and after is not None and after >= 2 * before * self._ratio_of_runs + MIN_NEW_ERRORS:
            return self._describe_errors()
        return self.slowdown if self.shift_ms and self.shift_ms[1] > self._limit_ms else ""

    @property
    def inconclusive_reason(self) -> str:
        """A message if the answers do not show that the operation keeps its limit, or else ""."""
        before, after = self.errors
        if not self.shift_ms or before is None or after is None:
            message = _("`{}` has too few answers to compare: {} before, {} after")
            return message.format(self.name, *map(len, self.times_ms))
        if self.shift_ms[2] > self._limit_ms:
            return _("`{}` may be too slow: {}").format(self.name, self._describe_times(self.shift_ms))
        return self._describe_errors() if after > before * self._ratio_of_runs else ""

    def as_dict(self) -> dict[str, Any]:
        """Return the figures as a dict for JSON. A figure that was not measured is None."""
        return {
            "median_ms": self.medians_ms,
            "difference_ms": self.shift_ms and round(self.shift_ms[0], 1),
            "interval_ms": self.shift_ms and [round(bound, 1) for bound in self.shift_ms[1:]],
            "answers": [len(times) for times in self.times_ms],
            "errors": self.errors,
        }

    @property
    def _ratio_of_runs(self) -> float:
        return len(self.after) / len(self.before)

    def _list_times_ms(self, runs: Runs) -> list[float]:
        return [time for run in runs for time in run.times_ms.get(self.name, ())]

    @property
    def _limit_ms(self) -> float:
        return min(self._threshold_ms(*LIMIT), 1000 * self.after[0].added_latency_limit_s)

    def _threshold_ms(self, share: float, minimum_ms: float) -> float:
        return max(share * median(self.times_ms[0]), minimum_ms)

    def _describe_times(self, shift_ms: tuple[float, float, float]) -> str:
        message = _("{:.0f} ms before, {:.0f} ms after, {:+.0f} ms ({:+.0f} to {:+.0f}), limit {:+.0f} ms")
        return message.format(*self.medians_ms, *shift_ms, self._limit_ms)

    def _describe_errors(self) -> str:
        return _("`{}` fails without a fault: {} errors before, {} after").format(self.name, *self.errors)


@dataclass
class LatencyComparison(StepComparison):
    """The runs in which the replica served clients without a fault, and the response times in them.

    An operation over its limit is treated like a late run: it is measured once more, and then gets a control.

    Attributes:
        is_skipped: Whether nothing is measured with the change, because it left the database untouched.
    """

    is_skipped: bool = False

    @property
    def added_or_removed_operations(self) -> list[str]:
        """The operations that the workload has on only one side, and that therefore cannot be compared."""
        old, new = ({name for run in runs for name in run.times_ms} for runs in (self.before, self.after))
        return sorted(old ^ new) if old and new else []

    @property
    def operations(self) -> list[OperationLatency]:
        """Each operation in the runs that were not overloaded. The largest slowdown comes first."""
        operations = self._compare(self.before, self.after)
        return sorted(operations, key=lambda item: -item.shift_ms[0] if item.shift_ms and item.slowdown else 0)

    def needs_run(self, series: Series) -> bool:
        """Tell whether the rule, or the response times, ask for a further run in this series."""
        if series == "before":
            return needs_reliable_run(self.before)
        if self.is_skipped:
            return False
        if super().needs_run(series):
            return True
        if any(run.has_damage for run in self.after[-1:]):
            return False
        if series == "control":
            return bool(self._find_harm(self.before)) and needs_reliable_run(self.control)
        measured = _select_measured(self.after)
        is_unclear = self.times_decide and any(item.inconclusive_reason for item in self.operations)
        may_repeat = max(len(measured), len(self.after) - len(measured)) < MAX_RUNS
        return may_repeat and (is_unclear or not measured)

    @property
    def reason_to_reject(self) -> str:
        """A failed check, or else an operation that also fails or is too slow compared with the control, or else ""."""
        harm = self._find_harm(self.before)
        confirmed = [harm[name] for name in self._find_harm(self.control) if name in harm]
        return super().reason_to_reject or next(map(self.add_oracle_error, confirmed), "")

    @property
    def suspicion(self) -> str:
        """What is wrong with an operation, or else with the runs."""
        harm = {} if any(run.failures for run in self.after) else self._find_harm(self.before)
        return next(iter(harm.values()), "") or super().suspicion

    @property
    def doubt(self) -> str:
        """Why these runs cannot support a GO, or "" if they can. Together, two runs may hide what one has shown."""
        reasons = [super().doubt]
        if self.after and not select_reliable(self.after):
            reasons.append(describe_overload(self.after))
        reasons += (item.inconclusive_reason for item in self.operations)
        for run in self.after:
            reasons += (item.reason_to_reject for item in self._compare(self.before, [run]))
        return next(filter(None, reasons), "")

    def _find_harm(self, without_change: Runs) -> dict[str, str]:
        """Return a message for each operation that fails or is too slow in both runs with the change, by its name."""
        runs = _select_measured(self.after)
        if len(runs) < MAX_RUNS or not self.times_decide:
            return {}
        first, second = (self._compare(without_change, [run]) for run in runs[-MAX_RUNS:])
        pairs = zip(first, second, strict=True)
        return {old.name: new.reason_to_reject for old, new in pairs if old.reason_to_reject and new.reason_to_reject}

    def _compare(self, without_change: Runs, with_change: Runs) -> list[OperationLatency]:
        before = _select_measured(without_change)
        after = _select_measured(with_change)
        names = dict.fromkeys(name for run in before for name in run.times_ms) if after else {}
        return [OperationLatency(name, before, after) for name in names if name not in self.added_or_removed_operations]


def _select_measured(runs: Runs) -> list[Measurement]:
    return [run for run in select_reliable(runs) if run.has_begun]


def estimate_shift(before: Sequence[float], after: Sequence[float]) -> tuple[float, float, float]:
    """Estimate how much larger the values `after` are, as (estimate, lower bound, upper bound).

    Each bound is wrong with the probability SIGNIFICANCE at most, and infinite if there are too few values.
    Raise StatisticsError if a side has none. Source: Hodges and Lehmann (1963).
    """
    differences, m, n = sorted(new - old for new in after for old in before), len(before), len(after)
    if m * n > MAX_EXACT:
        rank = int(NormalDist(m * n / 2, sqrt(m * n * (m + n + 1) / 12)).inv_cdf(SIGNIFICANCE))
    else:
        tails = accumulate(_count_orders(m, n, inversions) for inversions in count())
        rank = next(rank for rank, orders in enumerate(tails) if orders > SIGNIFICANCE * comb(m + n, n))
    lower, upper = (differences[rank - 1], differences[-rank]) if rank > 0 else (-inf, inf)
    return median(differences), lower, upper


@cache
def _count_orders(m: int, n: int, inversions: int) -> int:
    """Count the orders of m old and n new values in which so many pairs have the new value first."""
    if inversions <= 0 or not (m and n):
        return int(inversions == 0)
    return _count_orders(m - 1, n, inversions - n) + _count_orders(m, n - 1, inversions)

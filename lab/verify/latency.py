"""Client response times, which reveal a lost index or a locked table that causes no outage."""

from __future__ import annotations

from dataclasses import dataclass
from functools import cached_property
from statistics import median
from typing import Any

from lab.core.text import _
from lab.verify.comparison import MIN_ANSWERS, estimate_shift
from lab.verify.measurement import Measurement
from lab.verify.series import Series, StepComparison, describe_overload, select_reliable

# Each is a share of the median before, and milliseconds. The larger of the two applies.
NOISE = (0.1, 10.0)  # two runs of one replica may differ by this much
DRIFT = (0.2, 20.0)  # a slowdown against only one of the series without the change is named above this
LIMIT = (0.5, 100.0)  # a user notices a larger slowdown
MIN_NEW_ERRORS = 3  # fewer may be time-outs on a busy machine
MAX_RUNS = 3


@dataclass(frozen=True)
class OperationLatency:
    """The response times and errors of one operation. Each pair of values is (without the change, with it)."""

    name: str
    before: list[Measurement]
    after: list[Measurement]
    again: list[Measurement]

    @cached_property
    def times_ms(self) -> list[list[float]]:
        """The response times of the successful requests on each side."""
        return [self._list_times_ms(runs) for runs in (self.before + self.again, self.after)]

    @property
    def medians_ms(self) -> list[float | None]:
        """The median response time on each side, or None for a side without an answer."""
        return [round(median(times), 1) if times else None for times in self.times_ms]

    @property
    def errors(self) -> list[int | None]:
        """The number of failed requests on each side, or None for a side without a request."""
        sides = (self.before + self.again, self.after)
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
        if self.shift_ms and self._certain_shift_ms > min(self._threshold_ms(*NOISE), self._limit_ms):
            return _("`{}` is slower: {}").format(self.name, self._describe_times(self.shift_ms))
        return ""

    @property
    def possible_slowdown(self) -> str:
        """A message if the operation is slower than in only one of the series without the change, or else ""."""
        if self.slowdown or len(self._shifts_by_series_ms) < 2:
            return ""
        lower_bound_ms = max(lower for _estimate, lower, _upper in self._shifts_by_series_ms)
        return self._describe_drift() if lower_bound_ms > self._threshold_ms(*DRIFT) else ""

    @property
    def largest_shift_ms(self) -> float:
        """The time that the change adds, compared with the faster series without it. 0 with too few answers."""
        return max((estimate for estimate, _lower, _upper in self._shifts_by_series_ms), default=0.0)

    @property
    def reason_to_reject(self) -> str:
        """A message if the operation clearly fails more often, or is certainly slower than the limit, or else ""."""
        before, after = self.errors
        if before is not None and after is not None and after >= 2 * before * self._ratio_of_runs + MIN_NEW_ERRORS:
            return self._describe_errors()
        return self.slowdown if self.shift_ms and self._certain_shift_ms > self._limit_ms else ""

    @property
    def inconclusive_reason(self) -> str:
        """A message if the answers do not show that the operation keeps its limit, or else ""."""
        before, after = self.errors
        if not self.shift_ms or before is None or after is None:
            message = _("`{}` has too few answers to compare: {} before, {} after")
            return message.format(self.name, *map(len, self.times_ms))
        if self.shift_ms[2] > self._limit_ms:
            return _("`{}` may be too slow: {}").format(self.name, self._describe_times(self.shift_ms))
        if self.largest_shift_ms > self._limit_ms:
            return self._describe_drift()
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
        return len(self.after) / len(self.before + self.again)

    def _list_times_ms(self, runs: list[Measurement]) -> list[float]:
        return [time for run in runs for time in run.times_ms.get(self.name, ())]

    @cached_property
    def _certain_shift_ms(self) -> float:
        """The least that the change adds. A slowdown that stays after the rollback may be the machine's."""
        assert self.shift_ms
        return min(self.shift_ms[1], *(estimate for estimate, _lower, _upper in self._shifts_by_series_ms))

    @cached_property
    def _shifts_by_series_ms(self) -> list[tuple[float, float, float]]:
        """Like `shift_ms`, against the first and the third series separately. The machine may be slow in either."""
        series = filter(None, map(self._list_times_ms, (self.before, self.again)))
        return [estimate_shift(times, self.times_ms[1]) for times in series] if self.shift_ms else []

    @property
    def _limit_ms(self) -> float:
        return min(self._threshold_ms(*LIMIT), 1000 * self.after[0].added_latency_limit_s)

    def _threshold_ms(self, share: float, minimum_ms: float) -> float:
        return max(share * median(self.times_ms[0]), minimum_ms)

    def _describe_times(self, shift_ms: tuple[float, float, float]) -> str:
        message = _("{:.0f} ms before, {:.0f} ms after, {:+.0f} ms ({:+.0f} to {:+.0f}), limit {:+.0f} ms")
        return message.format(*self.medians_ms, *shift_ms, self._limit_ms)

    def _describe_drift(self) -> str:
        medians = [median(self._list_times_ms(runs)) for runs in (self.before, self.after, self.again)]
        message = _("`{}` may be slower: {:.0f} ms before, {:.0f} ms after, {:.0f} ms without it again")
        return message.format(self.name, *medians)

    def _describe_errors(self) -> str:
        return _("`{}` fails without a fault: {} errors before, {} after").format(self.name, *self.errors)


class LatencyComparison(StepComparison):
    """The runs in which the replica served clients without a fault, and the response times in them."""

    @property
    def added_or_removed_operations(self) -> list[str]:
        """The operations that the workload has on only one side, and that therefore cannot be compared."""
        old, new = ({name for run in runs for name in run.times_ms} for runs in (self.baseline, self.after))
        return sorted(old ^ new) if old and new else []

    @property
    def operations(self) -> list[OperationLatency]:
        """Each operation in the runs that were not overloaded. The largest slowdown comes first."""
        before, after, again = map(select_reliable, self.series.values())
        names = dict.fromkeys(name for run in before + again for name in run.times_ms) if after else {}
        operations = [
            OperationLatency(name, before, after, again)
            for name in names
            if name not in self.added_or_removed_operations
        ]
        return sorted(
            operations, key=lambda item: -item.largest_shift_ms if item.slowdown or item.possible_slowdown else 0
        )

    @property
    def reason_to_reject(self) -> str:
        """A failed check, or else an operation that fails or is too slow, or else ""."""
        reasons = (item.reason_to_reject for item in self.operations if self.times_decide)
        return super().reason_to_reject or next(map(self.prefix_with_new_oracle_error, filter(None, reasons)), "")

    @property
    def doubt(self) -> str:
        """Why these runs cannot support a GO, or "" if they can."""
        spoiled = (describe_overload(runs) for runs in self.series.values() if not select_reliable(runs))
        reasons = (*spoiled, super().doubt, *(item.inconclusive_reason for item in self.operations))
        return next(filter(None, reasons), "")

    def needs_run(self, series: Series, max_runs: int) -> bool:
        """Measure every series, because drift can hide a slowdown, and go on while an operation is unclear."""
        runs, operations = self.series[series], self.operations if self.times_decide else []
        if super().needs_run(series, MAX_RUNS):
            return True
        if series == "before" or len(runs) >= MAX_RUNS or self.breakage or super().doubt:
            return False
        if not select_reliable(runs) and operations:
            return True
        return not self.reason_to_reject and any(item.inconclusive_reason for item in operations)

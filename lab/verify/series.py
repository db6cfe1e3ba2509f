"""One step in three series of runs: before the change, with it, and again without it. What is the change's fault?"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, field, replace
from math import inf
from statistics import median
from typing import Any, Literal

from lab.core.text import SEMICOLON, _
from lab.verify.comparison import MIN_RUNS, DurationComparison, SpeedComparisonOutcome
from lab.verify.measurement import OUTAGE, FailureKind, Measurement

Series = Literal["before", "after", "again"]
Runs = Sequence[Measurement]
SERIES_NAMES: dict[Series, str] = {
    "before": _("before", context="verify"),
    "after": _("after", context="verify"),
    "again": _("without it again"),
}
MIN_PHASE_DIFFERENCE_S = 0.3
NOISE_FACTOR = 1.5  # of two equal builds on a busy machine, one outage may be up to so many times the other
WITHOUT_CHANGE, WITH_CHANGE = _("the replica without the change"), _("the replica with the change")
ALSO_WITHOUT_CHANGE = _("{}; this happens without the change")
FAILED_RUNS = _("{} did not pass {} of {} runs: {}")
OVERLOADED = _("the machine was overloaded or too slow")
LONGER_OUTAGE = _("the outage is longer: {:.1f} s before, {:.1f} s after")
CAUSE_AND_PLACE = _("{} [{}]")
CERTAIN = (FailureKind.DATA, FailureKind.STATE, FailureKind.TIME)


@dataclass
class StepComparison:
    """The runs of one rehearsal, or of one step without a fault.

    Attributes:
        is_first: Whether it is the most telling rehearsal, whose outages are always compared.
        may_be_timed: Whether its outages are compared if they look longer. Otherwise it only has to pass.
        times_decide: False if the unchanged replica has outages, or overloads the machine, even without a fault.
    """

    name: str
    before: list[Measurement] = field(default_factory=list)
    after: list[Measurement] = field(default_factory=list)
    again: list[Measurement] = field(default_factory=list)
    is_first: bool = False
    may_be_timed: bool = False
    times_decide: bool = True

    @property
    def series(self) -> dict[Series, list[Measurement]]:
        """The three series, in the order of time."""
        return {"before": self.before, "after": self.after, "again": self.again}

    @property
    def baseline(self) -> list[Measurement]:
        """All runs without the change."""
        return [*self.before, *self.again]

    @property
    def outages(self) -> DurationComparison:
        """The outages of the runs that are complete and were not overloaded."""
        valid = ([run for run in select_reliable(runs) if run.is_complete] for runs in self.series.values())
        return DurationComparison(*([run.outage_s or 0.0 for run in runs] for runs in valid))

    @property
    def medians_s(self) -> list[float | None]:
        """The outage of each series, as the answer shows it. Overloaded runs count only if there are no others."""
        return [_median_outage(select_reliable(runs) or runs) for runs in self.series.values()]

    @property
    def is_timed(self) -> bool:
        """Whether the outages must be compared."""
        outages = replace(self.outages, again_s=())  # a slow third series must not end the suspicion
        return self.is_first or (self.may_be_timed and (outages.difference_s or 0) > 2 * outages.margin_s)

    @property
    def lost_data(self) -> str:
        """A message if data were lost or wrong only with the change, however busy the machine was, or else ""."""
        return next(iter(self._describe_new_failures(self.after, FailureKind.DATA)), "")

    @property
    def breakage(self) -> str:
        """A message about a failure with the change that is not about time, or else "". One run is enough."""
        runs = select_reliable(self.after) if any(run.is_complete for run in self.baseline) else []
        return self.lost_data or next(iter(self._describe_new_failures(runs, FailureKind.STATE)), "")

    @property
    def missed_limit(self) -> str:
        """A message if most runs with the change miss a time limit that both other series keep, or else ""."""
        late = self._describe_new_failures(select_reliable(self.after), FailureKind.TIME)
        can_tell = self.times_decide and self.outages.baseline_s and not is_spoiled(self.after)
        return late[0] if can_tell and 2 * len(late) > len(select_reliable(self.after)) else ""

    @property
    def reason_to_reject(self) -> str:
        """The harm that the change does in this step, or ""."""
        is_slower = self.times_decide and self.may_be_timed and self.outages.conclusion is SpeedComparisonOutcome.SLOWER
        return self.breakage or self.missed_limit or (LONGER_OUTAGE.format(*self.medians_s) if is_slower else "")

    @property
    def looks_harmful(self) -> bool:
        """Whether only the third series is needed for a NO-GO, so that further rehearsals are skipped."""
        return bool(self.reason_to_reject) or (self.is_first and self.outages.is_far_longer)

    @property
    def repaired_failure(self) -> str:
        """The failure that every run without the change has, if every run with it passes, or else "".

        This takes two runs, or MIN_RUNS for a missed time limit, which may be chance. Whether a pool hangs
        depends on the moment of the fault, so two runs that never recovered also count among runs that passed.
        """
        red = self._runs_that_may_be_repaired
        only_late = any(run.is_complete and not _has_breakage(run) for run in red)
        if min(len(red), len(self.after)) < (MIN_RUNS if only_late else 2):
            return ""
        return (red[0].never_recovered and red[0].diagnosis) or red[0].reason

    @property
    def may_be_repaired(self) -> bool:
        """Whether runs without the change failed, and no run so far speaks against a repair."""
        return bool(self._runs_that_may_be_repaired)

    @property
    def doubt(self) -> str:
        """Why these runs cannot support a GO, or "" if they can."""
        if reason := self._describe_unexplained_failure():
            return reason
        if not self._needs_more_outages:
            return ""
        old, new = self.outages.baseline_s, self.outages.after_s
        if overload := describe_overload(self.after) or describe_overload(self.baseline):
            return overload
        if min(len(old), len(new)) < MIN_RUNS:
            return _("too few outages to compare: {} without the change, {} with it (--runs)").format(
                len(old), len(new)
            )
        message = _("the outages vary too much: {:.1f} to {:.1f} s without the change, {:.1f} to {:.1f} s with it")
        return message.format(min(old), max(old), min(new), max(new))

    def needs_run(self, series: Series, max_runs: int) -> bool:
        """Tell whether one more run in this series can change the answer. No series gets more than `max_runs`."""
        runs = self.series[series]
        reliable = len(select_reliable(runs))
        if len(runs) >= max_runs or self.breakage or any(map(is_spoiled, (runs, self.after))):
            return False
        if series == "before":
            return reliable < (max(2, max_runs // 3) if self.is_first else 1) if self.times_decide else not runs
        if not self.after:
            return series == "after"
        if self.may_be_repaired and not self.repaired_failure:
            return series == "again" or len(runs) < MIN_RUNS
        if not self.times_decide or is_spoiled(self.baseline):
            return False
        return self._needs_run_with_change(max_runs) if series == "after" else self._needs_run_again()

    def explain_repetition(self, series: Series) -> str:
        """Say, for the log, why `needs_run` wants another run."""
        if any(run.overloaded for run in self.series[series][-1:]):
            return "the last run was overloaded"
        if series == "before":
            return "the baseline has too few runs"
        if self.may_be_repaired:
            return "the change may repair a failure"
        if self.reason_to_reject:
            return f"this must be confirmed: {self.reason_to_reject}"
        return self.doubt or "the machine's speed may have changed since the first series"

    def prefix_with_new_oracle_error(self, reason: str) -> str:
        """Put an Oracle error before `reason`, if the clients got it repeatedly, and only with the change."""
        usual = {error for run in self.baseline for error in run.oracle_errors}
        errors = [e for run in self.after for e, times in run.oracle_errors.items() if times > 2 and e not in usual]
        return SEMICOLON.join((errors[0], reason)) if errors and not reason.startswith("ORA-") else reason

    @property
    def phase_time_differences(self) -> list[tuple[str, float]]:
        """The recovery phases that differ, each as (the event that ends it, the seconds that the change adds)."""
        before, after = (_median_phases(select_reliable(runs)) for runs in (self.baseline, self.after))
        steps, so_far = [], 0.0
        for name in sorted(before.keys() & after.keys(), key=before.__getitem__):
            difference = after[name] - before[name]
            if abs(difference - so_far) >= MIN_PHASE_DIFFERENCE_S:
                steps.append((name, round(difference - so_far, 1)))
            so_far = difference
        return steps

    def as_dict(self) -> dict[str, Any]:
        """Return the failures, the outages and the runs' folders as a dict for JSON."""
        return {
            "timed": self.is_timed,
            "broken": self.breakage or self.missed_limit,
            "broken_before": next((run.reason for run in self.baseline if _has_breakage(run)), ""),
            "repaired": self.repaired_failure,
            "outage": self.outages.as_dict(),
            "phases": dict(self.phase_time_differences),
            "cpu_pressure": {name: [run.cpu_pressure for run in runs] for name, runs in self.series.items()},
            "runs": {name: [run.folder for run in runs] for name, runs in self.series.items()},
        }

    def _needs_run_with_change(self, max_runs: int) -> bool:
        reliable = select_reliable(self.after)
        if not reliable or self.missed_limit:
            # If the third series is slower than the first, only enough outages can still show the difference.
            is_close = self.is_timed and min(self.outages.after_s, default=inf) < 2 * (self.medians_s[0] or 0)
            return len(reliable) < (MIN_RUNS + 1 if is_close else 2)
        if self._describe_final_doubt() or self.outages.is_far_longer:
            return False
        is_open = self._needs_more_outages or _mostly_fail(reliable)
        return is_open and (self.is_first or len(reliable) < max(MIN_RUNS + 1, 2 * max_runs // 3))

    def _needs_run_again(self) -> bool:
        if self.missed_limit:
            return not select_reliable(self.again)
        if self._describe_final_doubt() or is_spoiled(self.before):
            return False
        can_conclude = len(self.outages.after_s) >= MIN_RUNS
        return (self._needs_more_outages and can_conclude) or (self.is_first and not self.again)

    @property
    def _needs_more_outages(self) -> bool:
        if self.repaired_failure and any(run.never_recovered for run in self.baseline):  # any outage is shorter
            return False
        return self.is_timed and self.outages.conclusion is SpeedComparisonOutcome.OPEN

    @property
    def _runs_that_may_be_repaired(self) -> list[Measurement]:
        if any(run.failures for run in select_reliable(self.after) or self.after):
            return []
        runs = _select_evidence(self.baseline)
        red = [run for run in runs if run.failures and (run.is_complete or run.never_recovered)]
        return red if len(red) == len(runs) else [run for run in red if run.never_recovered]

    def _describe_unexplained_failure(self) -> str:
        if reason := self._describe_final_doubt():
            return reason
        runs = select_reliable(self.after) or self.after
        failed = [run for run in self.after if _has_breakage(run) or run.never_recovered]
        failed += [run for run in runs if run.failures and _mostly_fail(runs)]
        if failed and failed[0].overloaded:
            return SEMICOLON.join((describe_overload(self.after) or OVERLOADED, failed[0].reason))
        return failed[0].reason if failed else self._describe_occasional_failure()

    def _describe_occasional_failure(self) -> str:
        """Describe a limit that only some runs with the change miss, by more than noise, and no run without it."""
        runs = select_reliable(self.after)
        usual = {check for run in select_reliable(self.baseline) for check in run.failures}
        failed = [run for run in runs if run.failures.keys() - usual]
        if not self._describe_new_failures(failed, FailureKind.TIME):
            return ""
        return FAILED_RUNS.format(WITH_CHANGE, len(failed), len(runs), failed[0].reason)

    def _describe_final_doubt(self) -> str:
        """Describe a failure that is not the change's, and that more runs would not remove."""
        baseline, after = [] if self.repaired_failure else _select_evidence(self.baseline), select_reliable(self.after)
        for side, runs in ((WITHOUT_CHANGE, baseline), (WITH_CHANGE, after)):
            for run in (run for run in runs if not run.is_complete):
                return _("{}; so {} was not measured").format(run.reason, side)
        both_late = _mostly_fail(baseline) and _mostly_fail(after) and sum(bool(run.failures) for run in after) > 1
        for run in (run for run in baseline if _has_breakage(run) or (run.failures and both_late)):
            return ALSO_WITHOUT_CHANGE.format(run.reason)
        return ""

    def _describe_new_failures(self, runs: Runs, kind: FailureKind) -> list[str]:
        """Return a message for each of these runs that has a failure of this kind which the baseline has not."""
        messages = []
        for run in runs:
            new = [check for check in run.list_failed_checks(kind) if not self._is_shared(run, check)]
            if not new:
                continue
            text, (before, after, again) = run.failures[new[0]][1], self.medians_s
            before, limit = again if before is None else before, run.outage_limit_s
            if OUTAGE in new and run.is_complete and before is not None and after and limit and after > limit:
                message = _("the outage is too long: {:.1f} s before, {:.1f} s after, limit {:g} s")
                text = message.format(before, after, limit)
            messages.append(self.prefix_with_new_oracle_error(text))
        return messages

    def _is_shared(self, run: Measurement, check: str) -> bool:
        if run.failures[check][0] is not FailureKind.TIME:
            return any(check in other.list_failed_checks(*CERTAIN) for other in self.baseline)
        for runs in filter(None, map(select_reliable, (self.before, self.again))):
            usual_s = _median_outage(runs) or 0
            is_noise = check == OUTAGE and run.outage_s is not None and run.outage_s < NOISE_FACTOR * usual_s
            if is_noise or 2 * sum(check in other.failures for other in runs) >= len(runs):
                return True
        return False


def select_reliable(runs: Runs) -> list[Measurement]:
    """Return the runs during which the machine was not overloaded."""
    return [run for run in runs if not run.overloaded]


def describe_overload(runs: Runs) -> str:
    """Return a message if the machine was overloaded in half of these runs or more, or else ""."""
    pressures = [run.cpu_pressure or 0 for run in runs if run.overloaded]
    message = _("{} in {} of {} runs (CPU pressure {:.0%})")
    is_common = pressures and 2 * len(pressures) >= len(runs)
    return message.format(OVERLOADED, len(pressures), len(runs), max(pressures)) if is_common else ""


def _select_evidence(runs: Runs) -> list[Measurement]:
    return [run for run in runs if not run.overloaded or run.list_failed_checks(FailureKind.DATA)]


def is_spoiled(runs: Runs) -> bool:
    """Tell whether so many runs were overloaded that more of them are useless."""
    return sum(run.overloaded for run in runs) >= len(select_reliable(runs)) + MIN_RUNS


def _has_breakage(run: Measurement) -> bool:
    return bool(run.list_failed_checks(FailureKind.DATA, FailureKind.STATE))


def _mostly_fail(runs: Runs) -> bool:
    return 0 < len(runs) <= 2 * sum(bool(run.failures) for run in runs)


def _median_outage(runs: Runs) -> float | None:
    times = [run.outage_s for run in runs if run.outage_s is not None]
    return median(times) if times else None


def _median_phases(runs: Runs) -> dict[str, float]:
    names = {name for run in runs for name in run.phases_s}
    return {name: median(run.phases_s[name] for run in runs if name in run.phases_s) for name in names}

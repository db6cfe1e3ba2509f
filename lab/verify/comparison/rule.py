"""The rule that decides one step of `lab verify`: thresholds, one repetition and one control.

docs/reference/decision.md states it for users. Argo Rollouts decides in the same way.
"""

from collections.abc import Sequence
from dataclasses import dataclass, field
from itertools import product
from math import inf
from statistics import median
from typing import Any, Literal

from lab.core.text import COLON, SEMICOLON, _
from lab.verify.comparison.measurement import ABORT, ORACLE_ERROR, OUTAGE, WAIT, FailureKind, Measurement

Series = Literal["before", "after", "control"]
Runs = Sequence[Measurement]
SERIES_NAMES: dict[Series, str] = {
    "before": _("before", context="verify"),
    "after": _("after", context="verify"),
    "control": _("control", context="verify"),
}
FENCING_MARGIN_S = 0.5  # the time until fencing varies by about 0.1 s
OUTAGE_MARGIN_S = 1.5  # the outage varies by about 0.8 s
OUTAGE_MARGIN_SHARE = 0.15  # of a long recovery, such as Oracle's, which varies more
MAX_RUNS = 2  # of one kind in a series: a late run is repeated once, and so is an overloaded one
MIN_PHASE_DIFFERENCE_S = 0.3
WITHOUT_CHANGE, WITH_CHANGE = _("the replica without the change"), _("the replica with the change")
ALSO_WITHOUT_CHANGE = _("{}; this happens without the change")
FAILED_RUNS = _("{} did not pass {} of {} runs: {}")
NOT_MEASURED = _("{}; so {} was not measured")
OVERLOADED = _("the machine was overloaded or too slow")
CAUSE_AND_PLACE = _("{} [{}]")


@dataclass
class StepComparison:
    """The runs of one rehearsal, or of one step without a fault.

    Attributes:
        before: The runs before the change. For a commit, a rehearsal gets them after its first run with the commit.
        after: The runs with the change.
        control: The runs on a new replica without the change. They are made only to confirm a harm.
        is_timed: Whether its times are compared with those before the change, and not only held to their limits.
        is_fallback: Whether it rehearses a fallback system, of which an overloaded run shows nothing.
        can_repeat: False for applying and rolling back. Their one run is compared with `before`.
        times_decide: False if the unchanged replica has an outage even without a fault.
    """

    name: str
    before: list[Measurement] = field(default_factory=list)
    after: list[Measurement] = field(default_factory=list)
    control: list[Measurement] = field(default_factory=list)
    is_timed: bool = False
    is_fallback: bool = False
    can_repeat: bool = True
    times_decide: bool = True

    @property
    def series(self) -> dict[Series, list[Measurement]]:
        """The three lists of runs, in the order of time."""
        return {"before": self.before, "after": self.after, "control": self.control}

    @property
    def without_change(self) -> list[Measurement]:
        """All runs without the change."""
        return [*self.before, *self.control]

    @property
    def baseline(self) -> Measurement | None:
        """The slowest usable run before the change, with which times are compared."""
        return (
            max(_select_usable(self.before), key=lambda run: run.outage_s or 0, default=None) if self.is_timed else None
        )

    @property
    def medians_s(self) -> list[float | None]:
        """The outage of each series, as the answer shows it. Overloaded runs count only if there are no others."""
        return [_median([run.outage_s for run in select_reliable(runs) or runs]) for runs in self.series.values()]

    @property
    def late_runs(self) -> list[Measurement]:
        """The runs with the change that missed a limit or a threshold, and were not overloaded."""
        return [run for run in select_reliable(self.after) if self._is_late(run)]

    def needs_run(self, series: Series) -> bool:
        """Tell whether the rule asks for a further run in this series."""
        if series == "before":
            is_in_doubt = bool(self.late_runs) and len(self.before) < MAX_RUNS
            return self.is_timed and (is_in_doubt or needs_reliable_run(self.before))
        if series == "control":
            is_suspect = (self._is_broken and not self.before) or self._is_late_twice
            return is_suspect and not self.reason_to_reject and needs_reliable_run(self.control)
        if not self.after:
            return True
        run = self.after[-1]
        if self._is_broken or len(self.late_runs) >= MAX_RUNS:
            return False
        if run.overloaded and (run.failures or self._is_late(run)):
            return sum(run.overloaded for run in self.after) < MAX_RUNS
        return self.times_decide and self._is_late(run)

    @property
    def ends_trial(self) -> bool:
        """Whether no further step should run on this replica: the change is suspect, or the replica may be damaged."""
        is_damaged = any(run.has_damage for run in self.after[-1:])
        return is_damaged or bool(self.reason_to_reject or self.control) or self.needs_run("control")

    @property
    def lost_data(self) -> str:
        """A message if data were lost or wrong only with the change, however busy the machine was, or else ""."""
        return self._describe_new_failure(FailureKind.DATA)

    @property
    def breakage(self) -> str:
        """A message about a failure that only the change has, and that is not about time, or else ""."""
        return self._describe_new_failure(*FailureKind)

    @property
    def reason_to_reject(self) -> str:
        """The harm that the change does in this step, or ""."""
        if self.breakage or not self._is_late_twice:
            return self.breakage
        late = self.late_runs
        reference = _find_reference(self.control if self.can_repeat else self.before)
        if not self.control and len(_select_usable(self.before)) >= MAX_RUNS:
            reference = self.baseline or reference  # these ran after a run with the change, as a control does
        others = [reference, *(run for run in select_reliable(self.before) if run.failures)] if reference else []
        is_confirmed = others and all(_is_clearly_worse(run, other) for run, other in product(late, others))
        return self.suspicion if is_confirmed or all(map(self._is_fenced_later, late)) else ""

    @property
    def suspicion(self) -> str:
        """What is wrong with the runs with the change, whatever the cause is. There must be such a run."""
        run = next((run for run in reversed(self.late_runs) if run.failures), self.after[-1])
        if certain := self._list_certain_failures(self.after[-1]):
            return self._describe(self.after[-1], certain[0])
        before_s, after_s, control_s = self.medians_s
        before_s = control_s if before_s is None else before_s
        is_too_long = OUTAGE in run.failures and run.is_complete and (after_s or 0) > (run.outage_limit_s or inf)
        if is_too_long and before_s is not None:
            message = _("the outage is too long: {:.1f} s before, {:.1f} s after, limit {:g} s")
            return self.add_oracle_error(message.format(before_s, after_s, run.outage_limit_s))
        if run.failures or not self.baseline:
            return self._describe(run, next(iter(run.failures))) if run.failures else run.reason
        if self._is_fenced_later(run):
            message = _("the failed node is fenced later: after {:.1f} s instead of {:.1f} s")
            return message.format(run.fenced_s, self.baseline.fenced_s)
        return _("the outage is longer: {:.1f} s before, {:.1f} s after").format(before_s, after_s)

    @property
    def doubt(self) -> str:
        """Why these runs cannot support a GO, or "" if they can."""
        if self.before and not select_reliable(self.before):
            return describe_overload(self.before)
        for run in select_reliable(self.before):
            if not (run.is_complete or run.never_recovered):
                return NOT_MEASURED.format(run.reason, WITHOUT_CHANGE)
        if not self.after:
            return ""
        run = self.after[-1]
        if not (run.failures or self._is_late(run)):
            return self._describe_earlier_failure() if run.is_complete else NOT_MEASURED.format(run.reason, WITH_CHANGE)
        if any(run.failures.keys() & other.failures.keys() for other in select_reliable(self.without_change)):
            return ALSO_WITHOUT_CHANGE.format(self.suspicion)
        if self.control:
            return SEMICOLON.join((self.suspicion, self._describe_control()))
        if run.overloaded:
            return SEMICOLON.join((describe_overload(self.after), self.suspicion))
        return self.suspicion if run.is_complete else NOT_MEASURED.format(self.suspicion, WITH_CHANGE)

    @property
    def repaired_failure(self) -> str:
        """The failure of the run before the change, if the runs with it passed, or else "". It may be chance."""
        if not self.after or any(run.failures for run in self.after):
            return ""
        for run in select_reliable(self.before):
            if run.failures and (run.is_complete or run.never_recovered):
                return (run.never_recovered and run.diagnosis) or run.reason
        return ""

    def add_oracle_error(self, reason: str) -> str:
        """Put an Oracle error before `reason`, if the clients got it repeatedly, and only with the change."""
        usual = {error for run in self.without_change for error in run.oracle_errors}
        errors = [e for run in self.after for e, times in run.oracle_errors.items() if times > 2 and e not in usual]
        return SEMICOLON.join((errors[0], reason)) if errors and not reason.startswith("ORA-") else reason

    @property
    def phase_time_differences(self) -> list[tuple[str, float]]:
        """The recovery phases that differ, each as (the event that ends it, the seconds that the change adds)."""
        before, after = (_median_phases(select_reliable(runs)) for runs in (self.without_change, self.after))
        steps, so_far = [], 0.0
        for name in sorted(before.keys() & after.keys(), key=before.__getitem__):
            difference = after[name] - before[name]
            if abs(difference - so_far) >= MIN_PHASE_DIFFERENCE_S:
                steps.append((name, round(difference - so_far, 1)))
            so_far = difference
        return steps

    def as_dict(self) -> dict[str, Any]:
        """Return the harm, and the figures and the folder of each run by series, as a dict for JSON."""
        values: dict[str, Any] = {
            "timed": self.is_timed,
            "broken": self.reason_to_reject,
            "repaired": self.repaired_failure,
            "phases": dict(self.phase_time_differences),
        }
        for key in ("outage_s", "fenced_s", "cpu_pressure"):
            values[key] = {name: [getattr(run, key) for run in runs] for name, runs in self.series.items()}
        return values | {"runs": {name: [run.folder for run in runs] for name, runs in self.series.items()}}

    @property
    def _is_broken(self) -> bool:
        return any(map(self._list_certain_failures, self.after[-1:]))

    @property
    def _is_late_twice(self) -> bool:
        return self.times_decide and len(self.late_runs) >= (MAX_RUNS if self.can_repeat else 1)

    def _is_late(self, run: Measurement) -> bool:
        is_longer = self.baseline and _is_longer(run, self.baseline)
        return bool(run.list_failed_checks(FailureKind.TIME) or is_longer or self._is_fenced_later(run))

    def _is_fenced_later(self, run: Measurement) -> bool:
        usual_s = self.baseline.fenced_s if self.baseline else None
        return usual_s is not None and run.fenced_s is not None and run.fenced_s - usual_s >= FENCING_MARGIN_S

    def _list_certain_failures(self, run: Measurement) -> list[str]:
        """List the failed checks that neither chance nor the machine explains, the cause first."""
        checks = run.list_failed_checks(FailureKind.DATA)
        if not run.overloaded:
            checks += run.list_failed_checks(FailureKind.STATE)
        if ABORT in run.list_failed_checks(FailureKind.TIME, FailureKind.STATE):
            if ORACLE_ERROR.search(run.failures[ABORT][1]) or (run.failed_step and not run.overloaded):
                checks.append(ABORT)
            elif self.is_fallback:  # work that was not merged yet looks like lost data
                return [check for check in checks if check == ABORT]
        return [check for check in run.failures if check in checks]

    def _describe_new_failure(self, *kinds: FailureKind) -> str:
        others = self.without_change
        if not (self.after and others):
            return ""
        run = self.after[-1]
        for check in self._list_certain_failures(run):
            kind = run.failures[check][0]
            is_shared = any(check in other.failures and other.failures[check][0] is kind for other in others)
            is_data = kind is FailureKind.DATA and not self.is_fallback
            if kind in kinds and not is_shared and (is_data or any(other.is_complete for other in others)):
                return self._describe(run, check)
        return ""

    def _describe(self, run: Measurement, check: str) -> str:
        text = self.add_oracle_error(run.failures[check][1])
        return _("step {} fails: {}").format(run.failed_step, text) if run.failed_step else text

    def _describe_control(self) -> str:
        control = self.control[-1]
        if control.overloaded or control.failures:
            return COLON.join((WITHOUT_CHANGE, control.reason if control.failures else OVERLOADED))
        return _("the control without the change was not clearly better: {:.1f} s").format(control.outage_s or 0)

    def _describe_earlier_failure(self) -> str:
        """Describe a failure that a passed repetition does not excuse."""
        *earlier, passed = self.after
        for run in earlier:
            if not run.overloaded and run.failures and _is_clearly_worse(run, passed):
                return FAILED_RUNS.format(WITH_CHANGE, 1, len(self.after), run.reason)
            if not self.is_fallback and (run.never_recovered or run.list_failed_checks(FailureKind.STATE)):
                return SEMICOLON.join((OVERLOADED, run.reason))
        return ""


def outage_margin_s(reference: Measurement) -> float:
    """Return how much longer than this run's an outage must be to count. The wait for fencing hardly varies."""
    recovery_s = (reference.outage_s or 0) - (reference.fenced_s or 0)
    return max(OUTAGE_MARGIN_S, OUTAGE_MARGIN_SHARE * recovery_s)


def select_reliable(runs: Runs) -> list[Measurement]:
    """Return the runs during which the machine was not overloaded."""
    return [run for run in runs if not run.overloaded]


def needs_reliable_run(runs: Runs) -> bool:
    """Tell whether a series has no run yet, or only an overloaded one."""
    return len(runs) < MAX_RUNS and not select_reliable(runs)


def describe_overload(runs: Runs) -> str:
    """Say in how many of these runs the machine was overloaded. There must be one."""
    pressures = [run.cpu_pressure or 0 for run in runs if run.overloaded]
    return _("{} in {} of {} runs (CPU pressure {:.0%})").format(OVERLOADED, len(pressures), len(runs), max(pressures))


def _find_reference(runs: Runs) -> Measurement | None:
    return next(iter(_select_usable(runs)), None)


def _select_usable(runs: Runs) -> list[Measurement]:
    return [run for run in select_reliable(runs) if run.is_complete]


def _is_longer(run: Measurement, reference: Measurement) -> bool:
    return (run.outage_s or 0) - (reference.outage_s or 0) >= outage_margin_s(reference)


def _is_clearly_worse(run: Measurement, reference: Measurement) -> bool:
    """Tell whether a late run's outage is longer by the margin, or it alone misses another limit by that much."""
    if reference.never_recovered:
        return False
    missed = set(run.list_failed_checks(FailureKind.TIME)) - {OUTAGE, WAIT, *reference.failures}
    misses_clearly = any(run.excess_s.get(check, inf) >= OUTAGE_MARGIN_S for check in missed)
    return run.never_recovered or misses_clearly or _is_longer(run, reference)


def _median(values: Sequence[float | None]) -> float | None:
    measured = [value for value in values if value is not None]
    return median(measured) if measured else None


def _median_phases(runs: Runs) -> dict[str, float]:
    names = {name for run in runs for name in run.phases_s}
    return {name: median(run.phases_s[name] for run in runs if name in run.phases_s) for name in names}

"""All runs of one `lab verify`, and the findings that follow from them.

These findings are worked out anew each time, because a repetition or a control changes what an earlier run means.
"""

import logging
from collections.abc import Iterator
from dataclasses import dataclass, field, replace

from lab.core.text import _
from lab.results.checkers.overload import MIN_ADDED_CORES
from lab.verify.comparison.latency import LatencyComparison
from lab.verify.comparison.measurement import ABORT, OUTAGE, WAIT, WITHOUT_FAULT, FailureKind, Measurement
from lab.verify.comparison.rule import (
    CAUSE_AND_PLACE,
    FAILED_RUNS,
    MAX_RUNS,
    WITH_CHANGE,
    Series,
    StepComparison,
    select_reliable,
)
from lab.verify.findings import Finding

logger = logging.getLogger(__name__)
APPLYING, ROLLING_BACK = _("applying it"), _("rolling it back")
LATENCY_SKIPPED = _("the response times with the change, because it left the database untouched")


@dataclass
class Modification:
    """The run during which the change was applied or rolled back.

    Attributes:
        has_failed: Whether the action itself failed. Its step reports that, and only lost data count in the run.
        seconds_without_redundancy: The seconds by group of servers.
        rebooted: The servers that the lab rebooted afterwards.
    """

    run: Measurement
    has_failed: bool = False
    seconds_without_redundancy: dict[str, float] = field(default_factory=dict)
    rebooted: list[str] = field(default_factory=list)


@dataclass
class TrialRuns:
    """The runs of the fallback systems, those without a fault, those of each rehearsal, and the modifications."""

    fallbacks: list[StepComparison]
    compared: list[StepComparison]
    latency: LatencyComparison = field(default_factory=lambda: LatencyComparison(WITHOUT_FAULT))
    modifications: dict[str, Modification] = field(default_factory=dict)

    @property
    def measured_steps(self) -> list[StepComparison]:
        """The steps whose runs can be repeated, in the order in which they run."""
        return [*self.fallbacks, self.latency, *self.compared]

    def add(self, step: StepComparison, series: Series, run: Measurement) -> None:
        """Add a run to a step. An overload that the change itself causes is no excuse for it."""
        step.series[series].append(run)
        if series == "after" and self.added_load:
            logger.debug("an overload does not excuse this run: %s", self.added_load)
            step.after[-1] = replace(run, overloaded=False)
        for each in (self.latency, *self.compared):
            each.times_decide = not self.outage_without_fault

    def compare_modifications(self) -> list[StepComparison]:
        """Compare applying and rolling back, as far as they were run, with serving without a fault."""
        before, times_decide = self.latency.before, self.latency.times_decide
        return [
            StepComparison(name, before, [modification.run], can_repeat=False, times_decide=times_decide)
            for name, modification in self.modifications.items()
        ]

    @property
    def added_load(self) -> str:
        """A message if the machine had time to spare without the change, and the change uses much more, or else ""."""
        before = [run.replica_cores for run in self.latency.before[:1] if run.replica_cores and not run.overloaded]
        after = [run.replica_cores for run in self.latency.after if run.replica_cores]
        message = _("the change loads the servers: {:.1f} processors before, {:.1f} after")
        is_more = before and after and min(after) - before[0] >= MIN_ADDED_CORES
        return message.format(before[0], min(after)) if is_more else ""

    @property
    def outage_without_fault(self) -> str:
        """A message if the unchanged replica had an outage without a fault that the change does not repair."""
        late = [run for run in self.latency.before if _has_outage(run)]
        message = _("the replica has an outage without a fault and without the change, so no time decides: {}")
        return message.format(late[0].reason) if late and not self.latency.repaired_failure else ""

    @property
    def is_baseline_spoiled(self) -> bool:
        """Whether the runs without a fault and without the change allow no GO, whatever follows."""
        return self._is_machine_too_busy or any(not run.has_begun for run in self.latency.before[-1:])

    @property
    def ends_trial(self) -> bool:
        """Whether further runs with the change are useless. Another doubt leaves room for a NO-GO, so it is not."""
        broke_off = any(ABORT in modification.run.failures for modification in self.modifications.values())
        has_ended = any(step.ends_trial for step in (self.latency, *self.compared))
        return self.is_baseline_spoiled or broke_off or has_ended or any(step.reason_to_reject for step in self._steps)

    def list_missing(self) -> list[str]:
        """List the steps that lack a run which a GO needs."""
        has_run = {
            **{step.name: step.after for step in self.fallbacks},
            self.latency.name: self.latency.is_skipped or (self.latency.before and self.latency.after),
            **{step.name: step.after and (step.without_change or not step.is_timed) for step in self.compared},
            **{name: modification.run.has_begun for name, modification in self.modifications.items()},
        }
        return [name for name, done in has_run.items() if not done]

    def find_harms(self) -> Iterator[Finding]:
        """Yield the harm of each step that shows one."""
        if APPLYING in self.list_missing():
            return
        for step in self._steps:
            modification = self.modifications.get(step.name)
            if harm := step.lost_data if modification and modification.has_failed else step.reason_to_reject:
                yield Finding.harm(CAUSE_AND_PLACE.format(harm, step.name))

    def find_doubts(self) -> Iterator[Finding]:
        """Yield why the runs so far cannot support a GO."""
        if self.outage_without_fault:
            yield Finding.doubt(CAUSE_AND_PLACE.format(self.outage_without_fault, self.latency.name))
        for step in self._steps:
            runs_partly_unrepaired = step.name in self.modifications and self.latency.repaired_failure
            is_excused = runs_partly_unrepaired and _fails_only_as_before(step)
            if (step.after or step is self.latency) and step.doubt and not is_excused:
                yield Finding.doubt(CAUSE_AND_PLACE.format(step.doubt, step.name))
        if self._is_machine_too_busy:
            yield Finding.doubt(_("stop other work on this machine, and run the command again"))

    def find_remarks(self) -> Iterator[Finding]:
        """Yield what the answer must say about the runs, the most important first."""
        if self.added_load:
            yield Finding.caveat(self.added_load, _("it loads the servers"))
        slower = [operation for operation in self.latency.operations if operation.slowdown]
        for operation in slower:
            yield Finding.caveat(operation.slowdown, _("`{}` is slower").format(slower[0].name))
        for step in self.measured_steps:
            failed = [run for run in step.after if run.failures]
            if step.repaired_failure:
                message = _("this failure occurred only before the change: {}").format(step.repaired_failure)
                yield Finding.caveat(CAUSE_AND_PLACE.format(message, step.name), _("it may repair a failure"))
            elif failed and not (step.reason_to_reject or step.doubt):
                message = FAILED_RUNS.format(WITH_CHANGE, len(failed), len(step.after), failed[0].reason)
                yield Finding.caveat(CAUSE_AND_PLACE.format(message, step.name), _("a run passed only when repeated"))
        for name in self.latency.added_or_removed_operations:
            yield Finding.caveat(_("`{}` was not compared, because the workload has it on only one side").format(name))
        for step in self.compared:
            if len(step.late_runs) == 1 and not (step.late_runs[0].failures or step.doubt):
                yield Finding.caveat(
                    CAUSE_AND_PLACE.format(_("one run was late, but its repetition was not"), step.name)
                )
        if self.latency.is_skipped:
            yield Finding.limit(LATENCY_SKIPPED)

    @property
    def _steps(self) -> list[StepComparison]:
        modifications = self.compare_modifications()
        return [*self.fallbacks, *modifications[:1], self.latency, *self.compared, *modifications[1:]]

    @property
    def _is_machine_too_busy(self) -> bool:
        runs = self.latency.before
        is_spoiled = len(runs) >= MAX_RUNS and not select_reliable(runs)
        return is_spoiled or any(run.overloaded and _has_outage(run) for run in runs)


def _has_outage(run: Measurement) -> bool:
    return not {OUTAGE, WAIT}.isdisjoint(run.list_failed_checks(FailureKind.TIME))


def _fails_only_as_before(step: StepComparison) -> bool:
    usual = {check for run in step.before for check in run.failures}
    return not step.after[0].overloaded and step.after[0].failures.keys() <= usual

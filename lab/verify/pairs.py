"""The same rehearsal on both replicas at once: the same patients, and the same fault."""

from __future__ import annotations

import json
import re
from collections import Counter, defaultdict
from collections.abc import Iterator, Sequence
from contextlib import suppress
from dataclasses import dataclass, replace
from itertools import count
from statistics import median
from typing import Any, NamedTuple

from lab.core.errors import RunDataIncomplete
from lab.core.privacy import mask_data_in_error
from lab.core.text import SEMICOLON, Language, Say, Text, _, local
from lab.rehearsal.runner import RunResult
from lab.rehearsal.suites.marks import Rehearsal
from lab.results.checkers.judge import is_timing_only_failure
from lab.results.report.phases import seconds_from_fault_to_each_event
from lab.results.report.table import failure_reasons
from lab.results.run_data import load_run_data
from lab.results.verdict import Finding, Outcome
from lab.verify.comparison import MIN_PAIRS, PairedDurationComparison, SpeedComparisonOutcome, compare_paired_durations
from lab.verify.sides import (
    BUSY_CPU_PRESSURE,
    ComparedReplica,
    reduce_scenario_load_for_comparison,
    run_scenario_in_sync_on_replicas,
)

MIN_PHASE_DIFFERENCE_S = 0.3  # of a phase's difference
NOISE_FACTOR = 1.5  # of two equal builds on a busy machine, one outage may be up to so many times the other
PAIR_S, OVERHEAD_S = 42, 240  # on two cores: one pair of runs; building, changing and removing the replicas
WITHOUT_CHANGE = _("the replica without the change")
WITH_CHANGE = _("the replica with the change")
CAUSE_AND_PLACE = _("{} [{}]")
# An Oracle error with its text, except those that only say that the database cannot be reached.
ORACLE_ERROR = re.compile(r"ORA-(?!125|121[57]|031|0103[34]|01089|01109|01013)\d{5}(?:[^();\n]|; logon|\([^()]*\))*")


class BeforeAfterRuns(NamedTuple):
    """The results of two simultaneous runs: one on the unchanged replica, one on the changed replica."""

    before: RunResult
    after: RunResult

    def describe_regression(self, *, ignore_timing_failures: bool = False, shown_s: Sequence[float | None] = ()) -> str:
        """Describe a failure that occurs only in the run with the change, or return "" if there is none.

        If `ignore_timing_failures` is true, ignore failures that a slow test machine could have caused.
        `shown_s` has the table's two figures, which a message about the outage then quotes.
        """
        shared = {finding.checker for finding in _failing_findings(self.before)} | (
            {"outage"} if self._is_outage_increase_within_noise else set()
        )
        new_findings = [finding for finding in _failing_findings(self.after) if finding.checker not in shared]
        verdict = replace(self.after.verdict, findings=tuple(new_findings))
        failed = any(finding.verdict is Outcome.FAIL or finding.checker == "completed" for finding in new_findings)
        if (
            not failed
            or _has_lab_crashed(self.after)
            or abort_reason(self.before)
            or (ignore_timing_failures and _may_be_due_to_slow_machine(self.after, new_findings))
        ):
            return ""
        reason = failure_reason(replace(self.after, verdict=verdict))
        before, after = self.longest_outage_of_each_run
        limit = self.after.verdict.figures.get("outage_limit_s")
        if before is not None and after and limit and after > limit and reason.startswith("outage"):
            reason = _("the outage is too long: {:.1f} s before, {:.1f} s after, limit {:g} s").format(
                *(shown_s or (before, after)), limit
            )
        return self.prefix_with_new_oracle_error(reason)

    def prefix_with_new_oracle_error(self, reason: str) -> str:
        """Put an Oracle error before `reason`, if only the clients of the changed replica got it, and repeatedly."""
        before, after = map(_count_oracle_errors_of_clients, self)
        errors = [error for error, times in after.most_common() if times > 2 and error not in before]
        return SEMICOLON.join((errors[0], reason)) if errors and not reason.startswith("ORA-") else reason

    @property
    def missing_measurement(self) -> str:
        """A message if one of the runs broke off, could not be checked or has no outage figure, or else ""."""
        for side, run in zip((WITHOUT_CHANGE, WITH_CHANGE), self, strict=True):
            if _outage_seconds(run) is None or any(item.verdict is Outcome.UNKNOWN for item in run.verdict.findings):
                return _("{}; so {} was not measured").format(failure_reason(run), side)
        return ""

    @property
    def limit_missed_on_both_replicas(self) -> str:
        """A message if both runs missed a time limit of the plan, or else ""."""
        late = [
            [
                item
                for item in _failing_findings(run)
                if item.verdict is Outcome.FAIL and _may_be_due_to_slow_machine(run, [item])
            ]
            for run in self
        ]
        if not all(late):
            return ""
        message = _("both replicas miss the plan's limit{}. Before: {}. After: {}")
        return message.format(describe_cpu_pressure([self]), *(findings[0].summary for findings in late))

    @property
    def is_red_before_and_green_after(self) -> bool:
        """Whether the run fails without the change and passes with it.

        A run that broke off counts as failed only if its clients were never served again after the fault.
        """
        outage = self.before.verdict.finding_of_checker("outage")
        never_recovered = outage and outage.verdict is Outcome.FAIL and _outage_seconds(self.before) is None
        return (
            self.after.verdict.verdict is Outcome.PASS
            and self.before.verdict.verdict is Outcome.FAIL
            and bool(never_recovered or not self.missing_measurement)
        )

    @property
    def longest_outage_of_each_run(self) -> tuple[float | None, float | None]:
        """The longest outage of each run in seconds, as (unchanged replica, changed replica).

        A value is None if it was not measured.
        """
        return _outage_seconds(self.before), _outage_seconds(self.after)

    @property
    def _is_outage_increase_within_noise(self) -> bool:
        """Whether the outage with the change is less than NOISE_FACTOR times the outage without the change.

        Such a small increase can be random, even if only one of the two outages exceeds the time limit.
        """
        before, after = map(_outage_seconds, self)
        return before is not None and after is not None and after < NOISE_FACTOR * before


@dataclass(frozen=True)
class RehearsalComparisonResults:
    """The results of repeating one rehearsal on two replicas, one without a change and one with it.

    If `timed` is true, the outage durations are compared. Otherwise the rehearsal only has to pass.
    """

    scenario: Rehearsal
    pairs: tuple[BeforeAfterRuns, ...]
    timed: bool = True

    @property
    def outage_comparison(self) -> PairedDurationComparison:
        """The comparison of outage durations without and with the change.

        A pair of runs is included only if both were measured, and at least one of them kept the time limits.
        """
        valid = (pair for pair in self.pairs if not (pair.missing_measurement or pair.limit_missed_on_both_replicas))
        return compare_paired_durations(pair.longest_outage_of_each_run for pair in valid)

    @property
    def median_outages_s(self) -> list[float | None]:
        """The median outage without and with the change, as the answer shows it; None if none was measured."""
        sides = zip(*(pair.longest_outage_of_each_run for pair in self.pairs), strict=True)
        measured = ([seconds for seconds in side if seconds is not None] for side in sides)
        return [median(times) if times else None for times in measured]

    @property
    def repaired_failure(self) -> str:
        """The failure that every run without the change has, if every run with the change passes, or else "".

        This takes two pairs, or MIN_PAIRS for a missed time limit, which may be chance. Whether a pool hangs
        depends on the moment of the fault, so two runs that never recovered also count among runs that passed.
        """
        if len(stuck := self._pairs_stuck_only_without_change) >= 2:
            return SEMICOLON.join(stuck[0].before.verdict.diagnosis[:1]) or failure_reason(stuck[0].before)
        only_late = any(
            is_timing_only_failure(pair.before.verdict) and not pair.missing_measurement for pair in self.pairs
        )
        enough = len(self.pairs) >= (MIN_PAIRS if only_late else 2)
        repaired = enough and all(pair.is_red_before_and_green_after for pair in self.pairs)
        return failure_reason(self.pairs[0].before) if repaired else ""

    @property
    def _pairs_stuck_only_without_change(self) -> list[BeforeAfterRuns]:
        """The pairs whose run without the change never recovered, if all other pairs are green or repaired too."""
        failed = [pair for pair in self.pairs if any(run.verdict.verdict is not Outcome.PASS for run in pair)]
        repaired = all(pair.is_red_before_and_green_after for pair in failed)
        return [pair for pair in failed if repaired and _outage_seconds(pair.before) is None]

    @property
    def needs_more_outages(self) -> bool:
        """Whether the outages must be compared, and those measured so far allow no conclusion."""
        if self.repaired_failure and self._pairs_stuck_only_without_change:  # any outage is shorter than those
            return False
        return self.timed and self.outage_comparison.slower_or_faster_conclusion is SpeedComparisonOutcome.OPEN

    @property
    def failure_caused_by_change(self) -> str:
        """A description of the failure that the change causes, or "" if there is none.

        A failure such as lost or wrong data counts if it occurs once. An exceeded time limit counts only if
        it occurs in more than half of the pairs of runs.
        """
        final = [text for pair in self.pairs if (text := pair.describe_regression(ignore_timing_failures=True))]
        late = [text for pair in self.pairs if (text := pair.describe_regression(shown_s=self.median_outages_s))]
        return final[0] if final else late[0] if 2 * len(late) > len(self.pairs) else ""

    @property
    def failure_on_unchanged_replica(self) -> str:
        """The reason why a run failed on the unchanged replica, or "" if no run failed there.

        Failures that a slow test machine could have caused are ignored.
        """
        return next(
            (failure_reason(pair.before) for pair in self.pairs if not is_timing_only_failure(pair.before.verdict)), ""
        )

    @property
    def no_verdict_reason(self) -> str:
        """A message that explains why these runs cannot support a GO, or "" if they can.

        One pair in which both replicas miss a time limit is tolerated if most runs with the change pass.
        """
        if self.repaired_failure:
            return ""
        if missing := [text for pair in self.pairs if (text := pair.missing_measurement)]:
            return missing[0]
        if self.failure_on_unchanged_replica:
            return _("{}; this happens without the change").format(self.failure_on_unchanged_replica)
        late = [text for pair in self.pairs if (text := pair.limit_missed_on_both_replicas)]
        failed = [pair.after for pair in self.pairs if pair.after.verdict.verdict is not Outcome.PASS]
        if len(late) > 1 or 2 * len(failed) >= len(self.pairs):
            return late[0] if late else failure_reason(failed[0])
        return ""

    @property
    def can_stop_repeating_rehearsal(self) -> bool:
        """Whether the result is clear enough to stop repeating the rehearsal on the two replicas."""
        if any(pair.describe_regression(ignore_timing_failures=True) for pair in self.pairs):
            return True
        if self._pairs_stuck_only_without_change or all(pair.is_red_before_and_green_after for pair in self.pairs):
            return bool(self.repaired_failure) and not self.needs_more_outages
        if self.failure_caused_by_change:
            return len(self.pairs) > 1
        if self.failure_on_unchanged_replica or any(pair.missing_measurement for pair in self.pairs):
            return True
        if self.no_verdict_reason:
            both_late = sum(bool(pair.limit_missed_on_both_replicas) for pair in self.pairs)
            return both_late > 1 or len(self.pairs) >= MIN_PAIRS
        return not self.needs_more_outages

    @property
    def phase_time_differences(self) -> list[tuple[str, float]]:
        """The recovery phases that the change makes longer or shorter.

        Each item is (the name of the event that ends the phase, the seconds that the change adds).
        """
        before, after = map(_median_event_seconds_after_fault, zip(*self.pairs, strict=True))
        steps, so_far = [], 0.0
        for name in sorted(before.keys() & after.keys(), key=before.__getitem__):
            difference = after[name] - before[name]
            if abs(difference - so_far) >= MIN_PHASE_DIFFERENCE_S:
                steps.append((name, round(difference - so_far, 1)))
            so_far = difference
        return steps

    def as_dict(self) -> dict[str, Any]:
        """Return the rehearsal's failures, outage comparison and run folders as a dict for JSON."""
        return {
            **{name: getattr(self.scenario, name) for name in ("procedure", "trigger", "target")},
            "timed": self.timed,
            "broken": self.failure_caused_by_change,
            "broken_before": self.failure_on_unchanged_replica,
            "repaired": self.repaired_failure,
            "outage": self.outage_comparison.as_dict(),
            "phases": dict(self.phase_time_differences),
            "runs": {side: [str(getattr(pair, side).path) for pair in self.pairs] for side in BeforeAfterRuns._fields},
        }


def repeat_rehearsal_on_both_replicas(
    before: ComparedReplica, after: ComparedReplica, rehearsal: Rehearsal
) -> Iterator[BeforeAfterRuns]:
    """Repeat a rehearsal endlessly on both replicas at the same time, and yield each pair of results.

    Each repetition uses a new random seed for the workload. Raise LabError if a run is not possible.
    """
    for seed in count(1):
        yield BeforeAfterRuns(
            *run_scenario_in_sync_on_replicas(
                reduce_scenario_load_for_comparison(rehearsal, seed), before.rehearse, after.rehearse
            )
        )


@dataclass(frozen=True)
class BeforeAfterRehearsalPlan:
    """The rehearsals to run on both replicas, one without the change and one with it.

    Attributes:
        scenarios: The rehearsals whose outage durations may be compared. The first one is always
            repeated for this purpose, the others only while they seem slower with the change.
        max_repetitions: The maximum number of times that each rehearsal runs on each replica.
        once: Further rehearsals that only have to pass. Their outage durations are not compared.
    """

    scenarios: Sequence[Rehearsal]
    max_repetitions: int
    once: Sequence[Rehearsal] = ()

    @property
    def estimated_minutes(self) -> int:
        """The estimated minutes needed to build both replicas and run all rehearsals, with two CPU cores."""
        pairs = min(MIN_PAIRS, self.max_repetitions) + len(self.scenarios) - 1 + 4 * len(self.once)
        return round((OVERHEAD_S + pairs * PAIR_S) / 60)

    def run_comparisons(
        self, before: ComparedReplica, after: ComparedReplica, say: Say
    ) -> Iterator[RehearsalComparisonResults]:
        """Run each rehearsal on the replicas without and with the change, and yield its results.

        Stop after the first rehearsal in which the change causes a failure or a longer outage. Raise
        LabError if a run is not possible.
        """
        for scenario in (*self.scenarios, *self.once):
            yield (
                compared := self._compare_one_rehearsal(
                    scenario, repeat_rehearsal_on_both_replicas(before, after, scenario), say
                )
            )
            if (
                compared.failure_caused_by_change
                or compared.outage_comparison.slower_or_faster_conclusion is SpeedComparisonOutcome.SLOWER
            ):
                return

    def _compare_one_rehearsal(
        self, rehearsal: Rehearsal, pairs: Iterator[BeforeAfterRuns], say: Say
    ) -> RehearsalComparisonResults:
        compared = RehearsalComparisonResults(rehearsal, ())
        for number in range(1, self.max_repetitions + 1):
            say(_("{}: pair {}").format(rehearsal.name, number))
            compared = RehearsalComparisonResults(rehearsal, (*compared.pairs, next(pairs)))
            suspect = (
                rehearsal in self.scenarios
                and bool(compared.outage_comparison.differences)
                and compared.outage_comparison.estimated_difference_s > 2 * compared.outage_comparison.margin
            )
            compared = replace(compared, timed=suspect or rehearsal is self.scenarios[0])
            if compared.can_stop_repeating_rehearsal:
                break
        return compared


def abort_reason(run: RunResult) -> str:
    """Return why a run was aborted; empty if it completed."""
    return finding.summary if (finding := run.verdict.finding_of_checker("completed")) else ""


def failure_reason(run: RunResult) -> str:
    """Return why a run did not pass, beginning with the cause.

    That is an Oracle error, or else a failed health check, the reason for an abort, or the most serious finding.
    """
    by_severity = sorted(
        _failing_findings(run),
        key=lambda finding: (_may_be_due_to_slow_machine(run, [finding]), finding.verdict is not Outcome.FAIL),
    )
    causes = [*list_health_problems(run), *filter(None, [_remove_label(abort_reason(run))])]
    if error := ORACLE_ERROR.search("\n".join(reversed(causes))):
        return mask_data_in_error(error[0].strip())
    reasons = [*causes, *failure_reasons(replace(run.verdict, findings=tuple(by_severity)))]
    return mask_data_in_error(reasons[0]) if reasons else _("the run has no outage figure")


def list_health_problems(run: RunResult) -> list[str]:
    """List what the health checks found at the start and at the end of a run."""
    finding = run.verdict.finding_of_checker("steady-state")
    return [_remove_label(detail) for detail in finding.details] if finding else []


def has_reached_fault_or_change(run: RunResult) -> bool:
    """Return whether a run got as far as its fault, or as far as the change that it was to make."""
    with suppress(RunDataIncomplete):
        return bool(load_run_data(run.path).faults)
    return False


def describe_cpu_pressure(pairs: Sequence[BeforeAfterRuns]) -> str:
    """Return words to append to a message if the machine was busy during these runs, or else ""."""
    shares = [share for pair in pairs if (share := pair.before.verdict.figures.get("cpu_pressure")) is not None]
    busy = _(" on a busy machine (short of processors {:.0%} of the time)")
    return busy.format(median(shares)) if shares and median(shares) >= BUSY_CPU_PRESSURE else ""


def _remove_label(text: str) -> str:
    """Remove everything up to the first colon, in both languages."""
    return Text(*(re.sub(r"^.*?(: |：)", "", local(text, language), count=1) for language in Language))


def _count_oracle_errors_of_clients(run: RunResult) -> Counter[str]:
    with suppress(RunDataIncomplete):
        errors = (ORACLE_ERROR.search(record.error or "") for record in load_run_data(run.path).history)
        return Counter(mask_data_in_error(error[0].strip()) for error in errors if error)
    return Counter()


def _failing_findings(run: RunResult) -> list[Finding]:
    return [finding for finding in run.verdict.findings if finding.prevents_pass]


def _may_be_due_to_slow_machine(run: RunResult, findings: Sequence[Finding]) -> bool:
    """Return whether these failed checks are only timing failures, which a slow test machine can cause."""
    aborts = [finding for finding in run.verdict.findings if finding.checker == "completed"]
    return is_timing_only_failure(replace(run.verdict, findings=(*findings, *aborts)))


def _has_lab_crashed(run: RunResult) -> bool:
    """Return whether the run ended because the lab's own program crashed.

    Such a crash is not counted as a failure of the tested change.
    """
    return "crash" in json.loads((run.path / "run.json").read_text(encoding="utf-8"))


def _outage_seconds(run: RunResult) -> float | None:
    return run.verdict.figures.get("outage_s")


def _median_event_seconds_after_fault(runs: Sequence[RunResult]) -> dict[str, float]:
    """Map each recovery event's name to the seconds from the fault to that event, as a median of the runs."""
    times: dict[str, list[float]] = defaultdict(list)
    for run in runs:
        with suppress(RunDataIncomplete):
            for name, since in seconds_from_fault_to_each_event(load_run_data(run.path)).items():
                times[name].append(since)
    return {name: median(seconds) for name, seconds in times.items()}

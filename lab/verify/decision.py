"""Go or no-go, with the reason first."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from contextlib import suppress
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from lab.core.errors import RunDataIncomplete
from lab.core.privacy import mask_secrets
from lab.core.settings import LabSettings
from lab.core.text import COLON, COMMA, SEMICOLON, _
from lab.rehearsal.runner import RunResult
from lab.results.checkers.judge import is_timing_only_failure
from lab.results.verdict import Outcome
from lab.verify.change import PlannedProductionChange
from lab.verify.comparison import MIN_PAIRS, SpeedComparisonOutcome
from lab.verify.latency import LatencyComparison, longest_client_wait_and_operation
from lab.verify.leftovers import DbObjectOrSettingId
from lab.verify.pairs import (
    CAUSE_AND_PLACE,
    WITH_CHANGE,
    WITHOUT_CHANGE,
    BeforeAfterRehearsalPlan,
    BeforeAfterRuns,
    RehearsalComparisonResults,
    abort_reason,
    describe_cpu_pressure,
    failure_reason,
    has_reached_fault_or_change,
)
from lab.verify.reboots import RebootResult
from lab.verify.sides import WITHOUT_FAULT

GO, NO_GO, UNDECIDED = _("GO"), _("NO-GO"), _("CANNOT TELL")
APPLYING, ROLLING_BACK = _("applying it"), _("rolling it back")
COLUMN_TOO_NARROW_ERRORS = ("ORA-01441", "ORA-12899")


@dataclass
class ChangeVerificationReport:
    """The results of `lab verify`, which compares a replica with a change to a replica without it.

    Attributes:
        settings: The settings of both replicas.
        folder: The folder in which the runs are stored.
        refused: The error message if the change could not be applied.
        rollback_error: The error message if the rollback failed.
        applied: The runs recorded on both replicas while the change was being applied.
        taken_back: The runs recorded on both replicas during the rollback.
        latency: The response times of both replicas without a fault.
        objections: Problems found by static checks, such as a foreign key without an index.
        engine_differences: Messages about differences between the stand-in and Oracle that the change touches.
        left: The settings and database objects that the rollback did not restore.
        looked_at: The number of settings and database objects compared after the rollback.
        servers_left_down: Messages about servers that the change switched off, or rebooted without their units.
        seconds_without_redundancy: For applying and for rolling back, the seconds by group of servers.
    """

    change: PlannedProductionChange
    settings: LabSettings
    programme: BeforeAfterRehearsalPlan
    folder: Path
    refused: str = ""
    rollback_error: str = ""
    applied: BeforeAfterRuns | None = None
    taken_back: BeforeAfterRuns | None = None
    compared: list[RehearsalComparisonResults] = field(default_factory=list)
    latency: LatencyComparison = field(default_factory=LatencyComparison)
    objections: list[str] = field(default_factory=list)
    unexercised: list[str] = field(default_factory=list)
    engine_differences: list[str] = field(default_factory=list)
    left: Mapping[DbObjectOrSettingId, str] = field(default_factory=dict)
    looked_at: int = 0
    reboots: RebootResult = field(default_factory=RebootResult)
    servers_left_down: list[str] = field(default_factory=list)
    seconds_without_redundancy: dict[str, dict[str, float]] = field(default_factory=dict)

    @property
    def decision(self) -> str:
        """The decision on the change: GO (accept), NO_GO (reject) or UNDECIDED (results are inconclusive)."""
        return NO_GO if self.reasons_to_reject_change else UNDECIDED if self.inconclusive_reasons else GO

    @property
    def reasons(self) -> list[str]:
        """The messages that explain why the change is accepted, rejected or undecided, the most serious first."""
        but = _("no problems found, but {}")
        fine: str = but.format(self.unexercised[0]) if self.unexercised else _("no problems found")
        repairs = [
            CAUSE_AND_PLACE.format(_("the change repairs a failure: {}").format(failure), result.scenario.name)
            for result in self.compared
            if (failure := result.repaired_failure)
        ]
        slowdowns = [operation.slowdown for operation in self.latency.operations if operation.slowdown]
        first = SEMICOLON.join([*repairs[:1], *slowdowns[:1]]) or fine
        one_sided = _("`{}` was not compared, because the workload has it on only one side")
        remarks = [*repairs[1:], *slowdowns[1:], *map(one_sided.format, self.latency.added_or_removed_operations)]
        return [*map(mask_secrets, self.reasons_to_reject_change or self.inconclusive_reasons or [first, *remarks])]

    @property
    def untested_parts(self) -> list[str]:
        """Messages about the parts of the change that were not applied, not used, or not tried as on Oracle."""
        return [*map(mask_secrets, (*self.unexercised, *self.engine_differences))]

    @property
    def runs_without_fault(self) -> list[tuple[str, BeforeAfterRuns]]:
        """The pairs of runs in which no fault was injected, each with the name of its step."""
        steps = [
            (APPLYING, self.applied),
            *((WITHOUT_FAULT, pair) for pair in self.latency.pairs),
            (ROLLING_BACK, self.taken_back),
        ]
        return [(name, pair) for name, pair in steps if pair]

    @property
    def must_stop(self) -> bool:
        """Whether further steps are useless, because the answer is NO-GO or a step without a fault broke off."""
        broke_off = any(abort_reason(run) for _name, pair in self.runs_without_fault for run in pair)
        return bool(self.refused or broke_off or self.reboots.shared_problems or self.reasons_to_reject_change)

    @property
    def skipped_steps(self) -> list[str]:
        """The names of the planned steps and rehearsals that were not run. A GO has none."""
        rehearsals = [*self.programme.scenarios, *self.programme.once][len(self.compared) :]
        has_steps = bool(self.applied or (self.change.description_lines and not self.change.is_site_version))
        was_run = {
            APPLYING: not has_steps or (self.applied and has_reached_fault_or_change(self.applied.after)),
            WITHOUT_FAULT: self.latency.pairs,
            **{rehearsal.name: False for rehearsal in rehearsals},
            ROLLING_BACK: not has_steps or self.taken_back,
        }
        return [name for name, done in was_run.items() if not done]

    @property
    def reasons_to_reject_change(self) -> list[str]:
        """The problems for which the tested change must be rejected.

        The list is empty if the change could not be applied, because that result counts as inconclusive.
        The exception is a change that failed because the data do not fit into a column.
        """
        if self.servers_left_down:  # also if the playbook then failed while it waited for them
            return [CAUSE_AND_PLACE.format(text, APPLYING) for text in (*self.servers_left_down, self.refused) if text]
        if any(code in self.refused for code in COLUMN_TOO_NARROW_ERRORS):
            return [_("{}: a column is too narrow for the data").format(self.refused)]
        never_applied = self.refused or (self.applied and not has_reached_fault_or_change(self.applied.after))
        return [] if never_applied else list(self._find_reasons_to_reject())

    def _find_reasons_to_reject(self) -> Iterator[str]:
        if self.rollback_error:
            yield CAUSE_AND_PLACE.format(self.rollback_error, ROLLING_BACK)
        for name, pair in self.runs_without_fault:
            if not (name is ROLLING_BACK and self.rollback_error):
                yield from _problems_during_apply_or_rollback(name, pair)
        for result in self.compared:
            outages = result.outage_comparison
            if failure := result.failure_caused_by_change:
                yield CAUSE_AND_PLACE.format(failure, result.scenario.name)
            elif outages.slower_or_faster_conclusion is SpeedComparisonOutcome.SLOWER:
                longer = _("the outage is longer: {:.1f} s before, {:.1f} s after")
                yield CAUSE_AND_PLACE.format(longer.format(*result.median_outages_s), result.scenario.name)
        yield from self.objections
        yield from self.reboots.objections
        for operation in self.latency.operations:
            if operation.reason_to_reject:
                yield self.latency.pairs[-1].prefix_with_new_oracle_error(operation.reason_to_reject)
        no_rollback = _("the change's {0} has no rollback: add `back: {{{0}: …}}`")
        yield from map(no_rollback.format, self.change.script_kinds_without_rollback)
        for thing, how in self.left.items():
            yield _("rolling it back leaves {} ({})").format(thing.display_name, how)

    @property
    def inconclusive_reasons(self) -> list[str]:
        """The reasons why the verification is inconclusive."""
        if self.refused:
            return [_("{}: the change cannot be made").format(self.refused)]
        places = [(_inconclusive_reason_without_fault(pair), name) for name, pair in self.runs_without_fault]
        places += [(_inconclusive_reason(result), result.scenario.name) for result in self.compared]
        is_repair = any(result.repaired_failure for result in self.compared)
        places += [
            (_("{}; this happens without the change").format(failure_reason(pair.before)), name)
            for name, pair in self.runs_without_fault
            if not any(is_timing_only_failure(run.verdict) for run in pair)
            if name is WITHOUT_FAULT or not is_repair  # the other two steps run partly without the repair
        ]
        places += [(operation.inconclusive_reason, WITHOUT_FAULT) for operation in self.latency.operations]
        reasons: list[str] = [CAUSE_AND_PLACE.format(text, place) for text, place in places if text]
        reasons += map(_("{}; this happens without the change").format, self.reboots.shared_problems)
        return reasons or [_("a measurement is missing: {}").format(name) for name in self.skipped_steps]

    @property
    def unrelated_failure_notes(self) -> list[str]:
        """Messages about rehearsal runs that did not pass, where the tested change was not the cause."""
        conclusive = (
            result
            for result in self.compared
            if not (result.failure_caused_by_change or result.repaired_failure or _inconclusive_reason(result))
        )
        return [
            COLON.join((result.scenario.name, text)) for result in conclusive for text in _describe_failed_runs(result)
        ]

    def as_dict(self) -> dict[str, Any]:
        """Return the decision, its reasons and the measurements as a dict that can be written as JSON."""
        return {
            "change": self.change.title,
            "engine": self.settings.engine,
            "decision": self.decision,
            "reasons": self.reasons,
            "remarks": self.unrelated_failure_notes,
            "unexercised": self.untested_parts,
            "variables": {group: dict(values) for group, values in self.settings.variables.items()},
            "compared": [result.as_dict() for result in self.compared],
            "latency": {operation.name: operation.as_dict() for operation in self.latency.operations},
            "not_tried": self.skipped_steps,
            "applied_s": self.applied and longest_client_wait_s(self.applied.after),
            "taken_back_s": self.taken_back and longest_client_wait_s(self.taken_back.after),
            "rebooted": self.reboots.servers,
            "without_redundancy_s": self.seconds_without_redundancy,
            "left": [thing.display_name for thing in self.left],
            "folder": str(self.folder),
        }


def longest_client_wait_s(run: RunResult) -> float | None:
    """Return the most seconds that a client waited for a response, or None if that was not measured."""
    with suppress(RunDataIncomplete):
        return round(longest_client_wait_and_operation(run)[0], 2)
    return None


def longest_outages_or_waits_s(pair: BeforeAfterRuns) -> list[float | None]:
    """Return the figure that the answer shows for each run of a step without a fault; None if it is missing."""
    both = zip(map(longest_client_wait_s, pair), pair.longest_outage_of_each_run, strict=True)
    return [max((seconds for seconds in figures if seconds is not None), default=None) for figures in both]


def describe_outage_time_difference(result: RehearsalComparisonResults) -> str:
    """Return a text that says how many seconds longer or shorter the outage is with the tested change.

    The text also gives the range of the measured differences, and the recovery phases that differ.
    """
    outages = result.outage_comparison
    word = _("SLOWER") if outages.estimated_difference_s > 0 else _("faster")
    by = _("{} by {:.1f} s (pairs: {:+.1f} to {:+.1f})")
    where = COMMA.join(_("{} {:+.1f} s").format(*phase) for phase in result.phase_time_differences)
    amount = by.format(word, abs(outages.estimated_difference_s), min(outages.differences), max(outages.differences))
    return COLON.join(filter(None, (amount, where)))


def _problems_during_apply_or_rollback(action_name: str, pair: BeforeAfterRuns | None) -> Iterator[str]:
    """Yield a message if applying or rolling back the change caused a problem for the clients.

    A problem is a check that fails only on the changed replica, or a client that waits longer than the
    RTO only there, for example on a table lock. `action_name` names the action in the message.
    """
    if not pair or abort_reason(pair.before):
        return
    before, after = map(longest_client_wait_s, pair)
    if regression := pair.describe_regression(shown_s=longest_outages_or_waits_s(pair)):
        yield CAUSE_AND_PLACE.format(regression, action_name)
    elif before is not None and after is not None and after > (limit := pair.after.verdict.limits["rto_s"]) >= before:
        message = _("a client waited {:.1f} s for `{}`, limit {:g} s")
        wait = message.format(*longest_client_wait_and_operation(pair.after), limit)
        yield CAUSE_AND_PLACE.format(pair.prefix_with_new_oracle_error(wait), action_name)


def _inconclusive_reason_without_fault(pair: BeforeAfterRuns) -> str:
    if reason := pair.missing_measurement or pair.limit_missed_on_both_replicas:
        return reason
    before, after = map(longest_client_wait_s, pair)
    if before is None or after is None:
        return _("The ledger is empty")
    if min(before, after) > (limit := pair.after.verdict.limits["rto_s"]):
        message = _("clients of both replicas waited too long: {:.1f} s before, {:.1f} s after, limit {:g} s")
        return message.format(before, after, limit)
    outage = pair.after.verdict.finding_of_checker("outage")
    return outage.summary if outage and outage.prevents_pass else ""


def _inconclusive_reason(result: RehearsalComparisonResults) -> str:
    if result.no_verdict_reason or not result.needs_more_outages:
        return result.no_verdict_reason
    differences = result.outage_comparison.differences
    if len(differences) < MIN_PAIRS:
        few = _("too few outages to compare: {} of {} pairs (--runs)")
        return SEMICOLON.join((few.format(len(differences), MIN_PAIRS), *_describe_failed_runs(result)))
    wide = _("the pairs disagree, from {:+.1f} to {:+.1f} s{}")
    return SEMICOLON.join(
        (
            wide.format(min(differences), max(differences), describe_cpu_pressure(result.pairs)),
            *_describe_failed_runs(result),
        )
    )


def _describe_failed_runs(result: RehearsalComparisonResults) -> Iterator[str]:
    message = _("{} did not pass {} of {} runs{}: {}")
    for side, runs in zip((WITHOUT_CHANGE, WITH_CHANGE), zip(*result.pairs, strict=True), strict=True):
        if failed := [run for run in runs if run.verdict.verdict is not Outcome.PASS]:
            yield message.format(
                side, len(failed), len(runs), describe_cpu_pressure(result.pairs), failure_reason(failed[0])
            )

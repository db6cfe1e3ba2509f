"""Cluster safety: checkers for split brain, failover and the redundancy of the storage."""

from collections.abc import Iterator
from itertools import pairwise
from statistics import median
from typing import Any

from lab.core.errors import RunDataIncomplete
from lab.core.terms import translate_status_word
from lab.core.text import SEMICOLON, _
from lab.plan.limits import FailoverExpectation
from lab.results.analysis.windows import PeriodAfterFault, list_periods_after_faults, workload_end_time
from lab.results.checkers.checker import (
    SOAK,
    CheckerCategory,
    checker,
    get_run_purpose,
    has_procedure_or_step_with_prefix,
    has_second_site,
    is_disk_array_repair_run,
    is_escalation_run,
)
from lab.results.checkers.unchecked import does_not_apply
from lab.results.details import ArrayDetail
from lab.results.failovers import LAG_SAMPLES, SITE_SAMPLES
from lab.results.run_data import NodeStateSample, RunData
from lab.results.timeline import Kind, TimelineEntry
from lab.results.verdict import Finding, Miss, Outcome


@checker(CheckerCategory.CLUSTER_SAFETY, _("Was the database never open on two nodes?"), "3.1", drills=True)
def check_one_node_open(run_data: RunData) -> Finding:
    """Check that the database was never open on two nodes at once (split brain).

    The nodes are polled during the run. The result is "unknown" if the database was never seen open,
    or if polling paused for longer than the limit `sample_gap_s` after the first fault.
    """
    samples, limit = run_data.samples, run_data.limits.sample_gap_s
    split_brain = [sample for sample in samples if len(set(sample.open)) > 1]
    open_count = sum(bool(sample.open) for sample in samples)
    figures: dict[str, float] = {"samples": len(samples), "open_seen": open_count, "two_open": len(split_brain)}
    if split_brain:
        details = tuple(
            _("{:.3f} s: open on {}").format(sample.time, _(" and ").join(sample.open)) for sample in split_brain[:50]
        )
        return Finding(
            "one-node-open", Outcome.FAIL, _("two nodes open in {} samples").format(len(split_brain)), figures, details
        )
    if not open_count:
        raise RunDataIncomplete(_("No sample shows the database open: the sampler does not work"))
    gap, at = longest_gap_between_samples(samples, run_data.faults[0].time, workload_end_time(run_data))
    if gap > limit:
        raise RunDataIncomplete(
            _("No sample for {0:.1f} s from {1:.1f} s").format(gap, at), todo=_("The limit is {:g} s").format(limit)
        )
    figures["longest_gap_s"] = round(gap, 3)
    return Finding("one-node-open", Outcome.PASS, _("{} samples, never two nodes open").format(len(samples)), figures)


def longest_gap_between_samples(samples: tuple[NodeStateSample, ...], start: float, end: float) -> tuple[float, float]:
    """Find the longest period between `start` and `end` in which the database nodes were not polled.

    Return (duration, start time) of that period, both in seconds.
    """
    times = [start, *sorted(s.time for s in samples if start <= s.time <= end), end]
    return max((later - earlier, earlier) for earlier, later in zip(times, times[1:], strict=False))


@checker(
    CheckerCategory.CLUSTER_SAFETY,
    _("Was the storage refused to the second node?"),
    "3.1",
    lambda run: (
        not (has_procedure_or_step_with_prefix(run, "3.1.2-") or is_escalation_run(run) or get_run_purpose(run) == SOAK)
    ),
)
def check_storage_lock(run_data: RunData) -> Finding:
    """Check that the second node could not take the shared storage while the database was open.

    The result is "unknown" if the run never tried to take the storage.
    """
    tried = [sample for sample in run_data.samples if sample.lock_refused is not None]
    granted = [sample for sample in tried if sample.lock_refused is not True]
    if not tried:
        raise RunDataIncomplete(_("The run never tried to take the storage from the open node"))
    return Finding(
        "storage-lock",
        Outcome.FAIL if granted else Outcome.PASS,
        _("{} attempts to take the storage, {} granted").format(len(tried), len(granted)),
        {"tried": len(tried), "granted": len(granted)},
        tuple(
            _("{:.3f} s: taken while open on {}").format(sample.time, ", ".join(sample.open)) for sample in granted[:50]
        ),
    )


@checker(CheckerCategory.CLUSTER_SAFETY, _("Were there never two primaries?"), when=has_second_site, drills=True)
def check_one_primary(run_data: RunData) -> Finding:
    """Check that the databases in the two data centres never accepted writes at the same time.

    Both are polled during the run. The result is "unknown" if no poll showed a closed site for twice the limit
    `sample_gap_s` (a server may need that time to answer), or if a primary was never seen to accept writes.
    """
    samples, limit = run_data.final_rows(SITE_SAMPLES), 2 * run_data.limits.sample_gap_s
    both = [
        _("{:.3f} s: both data centres accept writes").format(row["time"])
        for row in samples
        if len(row["writable"]) > 1
    ]
    start, end = run_data.timeline_entries(Kind.WORKLOAD)[0].time, workload_end_time(run_data)
    proved = sorted(row["time"] for row in samples if row["closed"] and start < row["time"] < end)
    gap, at = max((later - earlier, earlier) for earlier, later in pairwise([start, *proved, end]))
    seen = {site for row in samples for site in row["writable"]}
    if not both and (not seen or {mark.detail.to for mark in run_data.timeline_entries(Kind.SITE_FAILOVER)} - seen):
        raise RunDataIncomplete(_("No sample shows the database open: the sampler does not work"))
    if not both and gap > limit:
        raise RunDataIncomplete(
            _("No sample for {0:.1f} s from {1:.1f} s").format(gap, at), todo=_("The limit is {:g} s").format(limit)
        )
    figures = {"samples": len(samples), "two_primaries": len(both), "longest_gap_s": round(gap, 3)}
    if lags := [row["lag_s"] for row in run_data.final_rows(LAG_SAMPLES)]:
        figures |= {"median_lag_s": round(median(lags), 2), "longest_lag_s": max(lags)}
    summary = _("{} samples of both data centres, {} with two primaries").format(len(samples), len(both))
    return Finding("one-primary", Outcome.FAIL if both else Outcome.PASS, summary, figures, tuple(both[:50]))


FAILOVER_S = 15.0  # before the database runs on the other node, in which the cluster has missed an answer
DATABASE_STAYED = _("after {} the database stayed on {}")
DATABASE_MOVED = _("after {} the database moved from {} to {}")


@checker(
    CheckerCategory.CLUSTER_SAFETY,
    _("Did the database fail over exactly when it had to?"),
    "3.1-one-automatic",
    name="takeover",
)
def check_failover_as_expected(run_data: RunData) -> Finding:
    """Check that a failover happened if it was required, and did not happen if it was forbidden.

    The check uses direct observations of the nodes, not the status that the cluster reports. The result
    is "unknown" unless the database was seen open both before and after each fault. A failover without a
    fault fails. An overloaded machine can cause one, because the cluster misses an answer.
    """
    expected = FailoverExpectation.ALLOWED if is_escalation_run(run_data) else run_data.limits.takeover
    if needless := tuple(_find_failovers_without_fault(run_data, expected)):
        lines = tuple(_("{:.1f} s: from {} to {}").format(*move) for move in needless)
        misses = tuple(Miss(time - FAILOVER_S, time) for time, _old, _new in needless)
        return Finding("takeover", Outcome.FAIL, _("the database failed over without a fault"), {}, lines, misses)
    if expected is FailoverExpectation.ALLOWED:
        return does_not_apply("takeover", _("the database may move or stay"))
    moves = [
        (span.fault, *_active_node_before_and_after_fault(run_data, span))
        for span in list_periods_after_faults(run_data)
    ]
    bad = [move for move in moves if _violates_failover_rule(expected, move[1], move[2])]
    moved = [f"{fault.name or fault.detail.fault}: {old} -> {new}" for fault, old, new in moves]
    details = tuple(
        (DATABASE_STAYED if old == new else DATABASE_MOVED).format(fault.name, old, new) for fault, old, new in bad
    )
    wrong = [fault for fault, _old, _new in bad]
    periods = tuple(Miss(span.start, span.end) for span in list_periods_after_faults(run_data) if span.fault in wrong)
    return Finding(
        "takeover",
        Outcome.FAIL if bad else Outcome.PASS,
        _("failover {}: {}").format(translate_status_word(expected.value), "; ".join(moved)),
        {"moved": sum(old != new for _, old, new in moves)},
        details,
        periods,
    )


def _find_failovers_without_fault(
    run_data: RunData, expected: FailoverExpectation
) -> Iterator[tuple[float, str | None, str | None]]:
    """Yield the time, the old node and the new node of each move that no fault and no runbook explains.

    A fault explains one move, until a runbook takes over. Where any failover is allowed, only the time before the
    first fault or step is judged.
    """
    steps = run_data.timeline_entries(Kind.STEP)
    faults = [mark for mark in run_data.timeline if mark.kind in ("fault", "loss", "change")]
    seen = [(mark.time, mark.detail.active) for mark in run_data.timeline_entries(Kind.STEADY)[:1]]
    seen += sorted((sample.time, sample.open[0]) for sample in run_data.samples if len(sample.open) == 1)
    moves = [(time, old, new) for (_since, old), (time, new) in pairwise(seen) if old not in (None, new)]
    last_move = 0.0
    for time, old, new in moves:
        since = max([last_move, *(step.time for step in steps if step.time <= time)])
        if expected is FailoverExpectation.ALLOWED:
            explained = any(mark.time <= time for mark in (*faults, *steps))
        else:
            explained = bool(steps) and steps[0].time <= time <= steps[-1].end
            explained |= any(fault.time <= time and since <= fault.end for fault in faults)
        if not explained:
            yield time, old, new
        last_move = time


def _violates_failover_rule(expectation: FailoverExpectation, node_before: str, node_after: str) -> bool:
    return (expectation is FailoverExpectation.REQUIRED and node_before == node_after) or (
        expectation is FailoverExpectation.FORBIDDEN and node_before != node_after
    )


def _active_node_before_and_after_fault(run_data: RunData, period: PeriodAfterFault) -> tuple[str, str]:
    end = period.end
    # A required failover must need no runbook. A forbidden one stays forbidden during it, up to a planned stop.
    if run_data.limits.takeover is FailoverExpectation.REQUIRED:
        steps = [mark.time for mark in run_data.timeline_entries(Kind.STEP) if mark.time > period.start]
        end = min([end, *steps])
    before = [sample.open for sample in run_data.samples if sample.time < period.start and sample.open]
    after = [sample.open for sample in run_data.samples if period.start <= sample.time <= end and sample.open]
    if not before or not after:
        raise RunDataIncomplete(_("No sample shows who had the database open before and after the fault"))
    others = [host for hosts in after for host in hosts if host not in before[-1]]
    return before[-1][0], others[-1] if others else before[-1][0]


DISKS, CONTROLLERS, PATHS = 2, 2, 4
IN_SYNC = "in sync"


@checker(
    CheckerCategory.CLUSTER_SAFETY,
    _("Is the disk array fully redundant again?"),
    "3.1.1",
    lambda run: (is_disk_array_repair_run(run) or "3.1.1-L" in run.run.clauses) and get_run_purpose(run) != SOAK,
)
def check_array_redundancy(run_data: RunData) -> Finding:
    """Check that the disk array detected the fault, and was fully redundant at the start and the end.

    If the run tests a second fault during a rebuild, the array must really be rebuilding at that time.
    The check needs the array's status before, during and after the fault. If a status is missing, the
    result is "unknown", unless the array already had a problem before the fault.
    """
    snapshots = {mark.name: mark for mark in run_data.timeline_entries(Kind.ARRAY)}
    missing = [name for name in ("before", "failed", "after") if name not in snapshots]
    early = (
        [_("before: {}").format(text) for text in _find_array_redundancy_problems(snapshots["before"])]
        if "before" in snapshots
        else []
    )
    if missing and early:  # which may be why the test stopped early
        return Finding("array-redundancy", Outcome.FAIL, SEMICOLON.join(early), {"rebuild_s": None}, tuple(early))
    if missing:
        raise RunDataIncomplete(_("The state of the array is not on record: {}").format(", ".join(missing)))
    problems = [
        *early,
        *([] if snapshots["failed"].detail.concerns else [_("the array did not notice that a part failed")]),
        *(
            []
            if _was_array_rebuilding_if_expected(snapshots)
            else [_("nothing was rebuilt when the second part failed")]
        ),
        *(_("after: {}").format(text) for text in _find_array_redundancy_problems(snapshots["after"])),
    ]
    rebuilds = [mark.until - mark.time for mark in run_data.timeline_entries(Kind.REBUILD) if mark.until is not None]
    figures: dict[str, Any] = {"rebuild_s": round(max(rebuilds), 1) if rebuilds else None}
    failed = SEMICOLON.join(snapshots["failed"].detail.concerns)
    return Finding(
        "array-redundancy",
        Outcome.FAIL if problems else Outcome.PASS,
        _("{}; {} problems").format(failed or _("no part failed"), len(problems)),
        figures,
        tuple(problems),
    )


def _was_array_rebuilding_if_expected(snapshots: dict[str, TimelineEntry[ArrayDetail]]) -> bool:
    return "rebuilding" not in snapshots or snapshots["rebuilding"].detail.health == "rebuilding"


def _find_array_redundancy_problems(snapshot: TimelineEntry[ArrayDetail]) -> list[str]:
    """List the reasons why the disk array is not fully redundant."""
    status = snapshot.detail
    answering = [name for name, role in status.controllers.items() if role in ("owner", "standby")]
    current = [disk for disk in status.disks if disk.state == IN_SYNC]
    paths = [state for state in (status.paths or {}).get(status.reserved_by, {}).values() if state != "failed"]
    lacking = []
    if len(answering) < CONTROLLERS or len(current) < DISKS:
        lacking.append(_("{} controllers answer, {} disks are in sync").format(len(answering), len(current)))
    if len(paths) < PATHS:
        lacking.append(_("{} paths of {}").format(len(paths), status.reserved_by or "-"))
    return lacking + [str(text) for text in status.concerns]

"""The one rule that tells whether the lab's machine, and not the plan, explains a failure.

Rehearsals and `lab verify` share it; docs/verdicts.md explains it. It looks only at `Finding.misses`.
A checker of data or of split brain reports none, so its failure is never excused.
"""

import logging
from collections.abc import Callable, Iterable, Sequence
from dataclasses import replace
from itertools import groupby
from math import inf
from statistics import median

from lab.core.text import _
from lab.results.run_data import CpuSample, RunData
from lab.results.timeline import Kind
from lab.results.verdict import Finding, Miss, Outcome

logger = logging.getLogger(__name__)
OVERLOAD = "overload"  # the id of the finding that gives the reason
OVERLOAD_CPU_PRESSURE = 0.8
MIN_ADDED_CORES = 0.5  # that a change or other work must use to be the cause of an overload
MIN_WORK_CORES = 0.25  # above the usual level; less is the noise of the cluster's monitors
RUNAWAY_SHARE = 0.6  # of a saturated machine; a database node that only recovers adds less than half
USUAL_SAMPLES = 5  # before the first fault; the clients work by then
BURST_S = 2.5  # a saturation that began so near to the fault may be the fault's, or the commit burst's
LAST_WAIT_S = 30.0  # the part of a wait that counts, if the lab has given it up
SATURATED = _(
    "this machine's processors were saturated from second {:.0f} to {:.0f} (CPU pressure {:.0%}), so the plan "
    "cannot be judged. Stop other work and other labs, or use more processors, and repeat the run"
)
OUTSIDE_LOAD = _(
    "work outside the lab used {:.1f} processors from second {:.0f} to {:.0f}, so the plan cannot be judged. "
    "Stop other work and other labs, also on the host if this is a virtual machine, and repeat the run"
)
TOO_SLOW = _(
    "this machine's processors need {:.1f} times the reference time, so the plan cannot be judged: "
    "{:.1f} s would be about {:.1f} s, limit {:.1f} s. Repeat the run on a faster machine"
)


def explain_by_overload(run_data: RunData, findings: Sequence[Finding]) -> Finding | None:
    """Return an "unknown" finding with the reason and the remedy, if the machine explains every failure of a run.

    Return None if nothing failed, or if one failure remains unexplained.
    """
    misses: list[Miss] = []
    for finding in findings:
        follows_abort = finding.checker == "steps-in-order" and run_data.run.problem
        if finding.verdict is Outcome.FAIL and not follows_abort:
            if not finding.misses:
                logger.debug("%s has failed, and not by a missed time: no load excuses that", finding.checker)
                return None
            misses += finding.misses
    if not misses and (given_up := run_data.run.timed_out_s) is not None:
        misses.append(Miss(max(0.0, given_up - LAST_WAIT_S), given_up))
    misses.sort(key=lambda miss: miss.end - miss.start, reverse=True)
    reasons = [explain_miss(run_data, miss) for miss in misses]
    for miss, reason in zip(misses, reasons, strict=True):
        logger.debug("the miss from %.1f to %.1f s: %s", miss.start, miss.end, reason or "not the machine's fault")
    return Finding(OVERLOAD, Outcome.UNKNOWN, reasons[0]) if reasons and all(reasons) else None


def explain_miss(run_data: RunData, miss: Miss) -> str:
    """Return how the machine explains a missed time or a missing answer, or "" if it does not.

    Without the time that the machine took, the limit must be kept. A miss without a limit must be less than half.
    """
    samples = _cut_samples(run_data, miss.start, miss.end)
    seconds = miss.end - miss.start
    pressure = cpu_pressure_between(run_data, miss.start, miss.end) or 0
    saturated = SATURATED.format(miss.start, miss.end, pressure)
    allowed_s = seconds / 2 if miss.limit_s is None else miss.limit_s
    is_mostly_saturated = _integrate(samples, _is_saturated) > max(seconds / 2, seconds - (miss.limit_s or 0))
    is_cause_unknown = not any(sample.servers for sample in run_data.cpu)
    if is_cause_unknown and (pressure >= OVERLOAD_CPU_PRESSURE or is_mostly_saturated):
        return saturated
    if not samples:
        return ""
    load = _Load(run_data)
    slowness = max(1, median_slowness(samples) or 1)
    share_of_work = load.is_saturated_by_usual_work if miss.limit_s is None else load.share_of_work
    waited_s = _integrate(samples, load.share_of_waiting)
    work_s = _integrate(samples, lambda sample: (1 - load.share_of_waiting(sample)) * share_of_work(sample))
    slower_s = work_s - work_s / slowness  # only work is shorter on faster processors; a time-out is not
    expected_s = seconds - waited_s - slower_s
    if expected_s > allowed_s or expected_s == seconds:
        return ""
    if waited_s <= slower_s and miss.limit_s is not None:
        return TOO_SLOW.format(slowness, seconds, expected_s, allowed_s)
    outside = _mean(samples, lambda sample: sample.outside or 0)
    return OUTSIDE_LOAD.format(outside, miss.start, miss.end) if outside >= MIN_ADDED_CORES else saturated


def share_lost_to_outside_load(sample: CpuSample) -> float:
    """Return the share (0 to 1) of the waiting that outside load explains: all, if it equals the servers' load."""
    servers = sum(sample.servers.values())
    outside = sample.busy - servers if sample.outside is None else sample.outside
    return outside / max(outside, servers) if outside >= MIN_ADDED_CORES else 0.0


def cpu_pressure_between(run_data: RunData, start: float, end: float) -> float | None:
    """Return the mean CPU pressure (0 to 1) of a period; None if not measured. Older runs have only one figure."""
    if not run_data.cpu:
        return run_data.cpu_pressure
    samples = [sample for sample in _cut_samples(run_data, start, end) if sample.pressure is not None]
    return round(_mean(samples, lambda sample: sample.pressure or 0), 2) if samples else None


def median_slowness(samples: Sequence[CpuSample]) -> float | None:
    """Return how many times longer than on the reference machine the fixed loop took; None if not measured."""
    values = [sample.slowness for sample in samples if sample.slowness]
    return round(median(values), 2) if values else None


class _Load:
    """The load in a run's samples, compared with its usual level."""

    def __init__(self, run_data: RunData) -> None:
        cpu = run_data.cpu
        fault = min(
            (entry.time for entry in run_data.timeline_entries(Kind.FAULT, Kind.LOSS, Kind.CHANGE)), default=inf
        )
        before = [sample for sample in cpu if sample.end <= fault][-USUAL_SAMPLES:] or cpu
        hosts = set[str]().union(*(sample.servers for sample in cpu))
        self._usual_busy = _lower_quartile([sample.busy for sample in cpu])
        self._usual = {host: _lower_quartile([sample.servers.get(host, 0.0) for sample in before]) for host in hosts}
        self._nodes = set[str]().union(*(sample.open for sample in run_data.samples))
        self._inherited: list[tuple[float, float]] = []  # saturation that no fault has begun
        for is_saturated, group in groupby(cpu, _is_saturated):
            period = list(group)
            since_fault_s = period[0].start - fault
            if is_saturated and (since_fault_s < -BURST_S or (period[0].checking and since_fault_s > BURST_S)):
                self._inherited.append((period[0].start, period[-1].end))

    def share_of_waiting(self, sample: CpuSample) -> float:
        """Return the share (0 to 1) of a sample that was lost to a load which the servers did not add."""
        if not self._usual:  # no server was measured
            return 0.0
        if not _is_saturated(sample):
            return (sample.pressure or 0) * share_lost_to_outside_load(sample)
        is_inherited = any(start <= sample.start < end for start, end in self._inherited)
        return 1.0 if is_inherited and self.is_saturated_by_usual_work(sample) else share_lost_to_outside_load(sample)

    def is_saturated_by_usual_work(self, sample: CpuSample) -> bool:
        """Tell whether a sample is saturated, and no server has added half of the machine's work."""
        return _is_saturated(sample) and self._most_added(sample, sample.servers) < sample.busy / 2

    def share_of_work(self, sample: CpuSample) -> float:
        """Estimate the share (0 to 1) of a sample in which the machine or one server worked above its usual level.

        Each server counts by itself, because an outage frees processors elsewhere. Work also waits for a processor.
        A runaway load on a database node is no work: faster processors may not end it sooner.
        """
        if _is_saturated(sample):
            return float(self._most_added(sample, self._nodes) < max(1, RUNAWAY_SHARE * sample.busy))
        pressure = sample.pressure or 0
        added = max(sample.busy - self._usual_busy, self._most_added(sample, sample.servers))
        work = min(1.0, added * (1 + pressure)) if added >= MIN_WORK_CORES else 0.0
        return max(work, pressure)

    def _most_added(self, sample: CpuSample, hosts: Iterable[str]) -> float:
        return max((sample.servers.get(host, 0.0) - self._usual.get(host, 0.0) for host in hosts), default=0.0)


def _is_saturated(sample: CpuSample) -> bool:
    return (sample.pressure or 0) >= OVERLOAD_CPU_PRESSURE


def _lower_quartile(values: Sequence[float]) -> float:
    return sorted(values)[len(values) // 4]


def _cut_samples(run_data: RunData, start: float, end: float) -> list[CpuSample]:
    samples = []
    for sample in run_data.cpu:
        if max(sample.start, start) < min(sample.end, end):
            samples.append(replace(sample, start=max(sample.start, start), end=min(sample.end, end)))
    return samples


def _integrate(samples: Sequence[CpuSample], value_of: Callable[[CpuSample], float]) -> float:
    return sum((sample.end - sample.start) * value_of(sample) for sample in samples)


def _mean(samples: Sequence[CpuSample], value_of: Callable[[CpuSample], float]) -> float:
    return _integrate(samples, value_of) / _integrate(samples, lambda sample: 1)

"""The one rule that tells whether the lab's machine, and not the plan, explains a failure.

Rehearsals and `lab verify` share it; docs/design/verdicts.md explains it. It looks only at `Finding.misses`.
A checker of data or of split brain reports none, so its failure is never excused.
"""

from __future__ import annotations

import logging
from collections import defaultdict
from collections.abc import Callable, Sequence
from dataclasses import replace
from statistics import median

from lab.core.text import _
from lab.results.run_data import CpuSample, RunData
from lab.results.timeline import Kind
from lab.results.verdict import Finding, Miss, Outcome

logger = logging.getLogger(__name__)
OVERLOAD = "overload"  # the id of the finding that gives the reason
OVERLOAD_CPU_PRESSURE = 0.8
MIN_ADDED_CORES = 0.5  # that a fault or a change must use to be the cause of an overload
MIN_WORK_CORES = 0.25  # above the usual level; less is the noise of the cluster's monitors
LAST_WAIT_S = 30.0  # the part of a wait that counts, if the lab has given it up
SATURATED = _(
    "this machine's processors were saturated from second {:.0f} to {:.0f} (CPU pressure {:.0%}), so the plan "
    "cannot be judged. Stop other work and other labs, or use more processors, and repeat the run"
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
    """Return how the machine explains a missed time or a missing answer, or "" if it does not."""
    loaded = _find_servers_loaded_by_disturbance(run_data, miss)
    if _is_loaded_by_fault(run_data, miss) or loaded.intersection(_find_active_nodes(run_data, miss.start)):
        return ""
    if loaded:  # the saturation is the test's own, but work such as a program's start is shorter on a faster machine
        return _explain_by_slowness(run_data, miss)
    return _explain_by_saturation(run_data, miss) or _explain_by_slowness(run_data, miss)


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


def _explain_by_saturation(run_data: RunData, miss: Miss) -> str:
    """Explain a miss that was saturated on average, or for most of its time and for as long as it was late."""
    pressure = cpu_pressure_between(run_data, miss.start, miss.end) or 0
    samples = _cut_samples(run_data, miss.start, miss.end)
    saturated_s = _integrate(samples, lambda sample: (sample.pressure or 0) >= OVERLOAD_CPU_PRESSURE)
    seconds = miss.end - miss.start
    if pressure >= OVERLOAD_CPU_PRESSURE or saturated_s > max(seconds / 2, seconds - (miss.limit_s or 0)):
        return SATURATED.format(miss.start, miss.end, pressure)
    return ""


def _explain_by_slowness(run_data: RunData, miss: Miss) -> str:
    """Explain a miss that would have kept its limit if its work had been done at the reference speed.

    Only work becomes shorter on faster processors, and a time-out does not.
    """
    samples = _cut_samples(run_data, miss.start, miss.end)
    slowness = median_slowness(samples) or 1
    if miss.limit_s is None or slowness <= 1:
        return ""
    work_s = _count_seconds_of_work(run_data, samples)
    seconds = miss.end - miss.start
    expected_s = seconds - work_s + work_s / slowness
    return TOO_SLOW.format(slowness, seconds, expected_s, miss.limit_s) if expected_s <= miss.limit_s < seconds else ""


def _count_seconds_of_work(run_data: RunData, samples: Sequence[CpuSample]) -> float:
    """Estimate for how long, in these samples, the machine or one server worked above its usual level.

    Each server counts by itself, because an outage frees processors elsewhere. Work also waits for a processor.
    More than one processor at a time counts as one, because that work is parallel.
    """
    usual_busy = _lower_quartile([sample.busy for sample in run_data.cpu])
    usual_cores = {}
    for host in set[str]().union(*(sample.servers for sample in samples)):
        usual_cores[host] = _lower_quartile([sample.servers.get(host, 0.0) for sample in run_data.cpu])

    def share_of_work(sample: CpuSample) -> float:
        by_server = [cores - usual_cores[host] for host, cores in sample.servers.items()]
        added = max([sample.busy - usual_busy, *by_server])
        return min(1.0, added * (1 + (sample.pressure or 0))) if added >= MIN_WORK_CORES else 0.0

    return _integrate(samples, share_of_work)


def _lower_quartile(values: Sequence[float]) -> float:
    return sorted(values)[len(values) // 4]


def _is_loaded_by_fault(run_data: RunData, miss: Miss) -> bool:
    """Tell whether a fault that was active in this period kept its own server, or the database's node, busy.

    That is measured until the first repair or runbook step, whose work is not the fault's.
    """
    heals = run_data.timeline_entries(Kind.HEAL)
    for fault in run_data.timeline_entries(Kind.FAULT, Kind.LOSS, Kind.CHANGE):
        own_heals = [heal.time for heal in heals if heal.name == fault.name and heal.time > fault.time]
        healed = min(own_heals, default=run_data.end)
        if not fault.detail.host or miss.end < fault.time or miss.start > healed:
            continue
        steps = [step.time for step in run_data.performed_steps if step.time > fault.time]
        before = _cut_samples(run_data, fault.time - LAST_WAIT_S, fault.time)
        after = _cut_samples(run_data, fault.time, min([healed, *steps]))
        for host in (*fault.detail.host.split(", "), *_find_active_nodes(run_data, fault.time)):
            if before and after and _median_cores(after, host) - _median_cores(before, host) >= MIN_ADDED_CORES:
                return True
    return False


def _find_servers_loaded_by_disturbance(run_data: RunData, miss: Miss) -> set[str]:
    """Return the servers that a `hospital.disturbance` kept busy for most of this period.

    A disturbance names no server and no end. Besides the database's node, a server counts if it did
    most of the machine's work.
    """
    clients_began = min((record.time for record in run_data.history), default=0.0)
    loaded = set()
    for fault in run_data.timeline_entries(Kind.FAULT):
        before = _cut_samples(run_data, max(clients_began, fault.time - LAST_WAIT_S), fault.time)
        if fault.detail.host or not before:
            continue
        end = min(miss.end, _find_start_of_other_work(run_data, fault.time))
        active = _find_active_nodes(run_data, fault.time)
        busy_s: dict[str, float] = defaultdict(float)
        for sample in _cut_samples(run_data, max(miss.start, fault.time), end):
            for host, cores in sample.servers.items():
                has_risen = cores - _median_cores(before, host) >= MIN_ADDED_CORES
                if has_risen and (host in active or cores >= sample.busy / 2):
                    busy_s[host] += sample.end - sample.start
        loaded |= {host for host, seconds in busy_s.items() if seconds > (miss.end - miss.start) / 2}
    return loaded


def _find_start_of_other_work(run_data: RunData, after: float) -> float:
    """Return when the next fault, repair, nightly copy, runbook step or recovery of the database began."""
    active = _find_active_nodes(run_data, after)
    times = [sample.time for sample in run_data.samples if sample.open != active]
    times += [entry.time for entry in run_data.timeline_entries(Kind.FAULT, Kind.LOSS, Kind.HEAL)]
    times += [entry.time for entry in run_data.timeline_entries(Kind.NIGHT)]
    times += [step.time for step in run_data.performed_steps]
    return min((time for time in times if time > after), default=run_data.end)


def _find_active_nodes(run_data: RunData, time: float) -> Sequence[str]:
    nodes = [sample.open for sample in run_data.samples if sample.time < time]
    return nodes[-1] if nodes else ()


def _median_cores(samples: Sequence[CpuSample], host: str) -> float:
    return median(sample.servers.get(host, 0.0) for sample in samples)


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

"""Never two nodes with the database open at once."""

from __future__ import annotations

from lab.core.errors import CannotJudge
from lab.core.text import Text
from lab.results.checkers.checker import (
    Checker,
)
from lab.results.checkers.windows import workload_end
from lab.results.run_data import Evidence, Sample
from lab.results.verdict import Finding, Outcome


def check(evidence: Evidence) -> Finding:
    """Fails where a sample shows two nodes open. Its positive control: unknown where no sample ever saw an open node,
    or where the samples leave a gap longer than `sample_gap_s` between the run's first fault and the workload's
    end."""
    samples, limit = evidence.samples, evidence.limits.sample_gap_s
    double = [sample for sample in samples if len(set(sample.open)) > 1]
    seen = sum(bool(sample.open) for sample in samples)
    figures: dict[str, float] = {"samples": len(samples), "open_seen": seen, "two_open": len(double)}
    if double:
        details = tuple(
            Text("{:.3f} s: open on {}", "第 {:.3f} 秒：同时在 {} 上打开").format(
                sample.time, Text(" and ", " 和 ").join(sample.open)
            )
            for sample in double[:50]
        )
        return Finding(
            "one-node-open",
            Outcome.FAIL,
            Text(f"two nodes open in {len(double)} samples", f"{len(double)} 次采样中数据库同时在两个节点上打开"),
            figures,
            details,
        )
    if not seen:
        raise CannotJudge(
            Text("No sample ever saw the database open: the sampler is blind", "所有采样都未见数据库打开：采样失效")
        )
    gap, at = longest_gap(samples, evidence.faults[0].time, workload_end(evidence))
    if gap > limit:
        raise CannotJudge(
            Text(f"No sample for {gap:.1f} s from {at:.1f} s", f"从第 {at:.1f} 秒起有 {gap:.1f} 秒没有采样"),
            todo=Text(f"The limit is {limit:g} s", f"上限为 {limit:g} 秒"),
        )
    figures["longest_gap_s"] = round(gap, 3)
    return Finding(
        "one-node-open",
        Outcome.PASS,
        Text(f"{len(samples)} samples, never two nodes open", f"{len(samples)} 次采样，数据库从未同时在两个节点上打开"),
        figures,
    )


def longest_gap(samples: tuple[Sample, ...], start: float, end: float) -> tuple[float, float]:
    """The longest time without a sample between start and end, and when it began (seconds)."""
    times = [start, *sorted(s.time for s in samples if start <= s.time <= end), end]
    return max((later - earlier, earlier) for earlier, later in zip(times, times[1:], strict=False))


CHECKER = Checker(
    check,
    Text("Was the database never open on two nodes?", "数据库是否从未同时在两台服务器上打开？"),
    "3.1",
    drills=True,
)

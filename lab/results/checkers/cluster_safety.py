"""Cluster safety: checkers for split brain, failover and the redundancy of the storage."""

from __future__ import annotations

from typing import Any

from lab.core.errors import CannotJudge
from lab.core.terms import term
from lab.core.text import SEMICOLON, Text
from lab.plan.limits import FailoverRule
from lab.results.checkers.checker import (
    SOAK,
    Heading,
    checker,
    escalates,
    follows_procedure,
    purpose,
    repairs_the_array,
)
from lab.results.checkers.windows import FaultWindow, fault_windows, workload_end
from lab.results.run_data import Mark, RunData, Sample
from lab.results.verdict import Finding, Outcome


@checker(
    Heading.CLUSTER_SAFETY,
    Text("Was the database never open on two nodes?", "数据库是否从未同时在两台服务器上打开？"),
    "3.1",
    drills=True,
)
def check_one_node_open(evidence: RunData) -> Finding:
    """Check that no sample shows the database open on two nodes.

    Unknown if no sample shows it open at all, or if samples are more than `sample_gap_s` apart between the first fault
    and the end of the workload.
    """
    samples, limit = evidence.samples, evidence.limits.sample_gap_s
    split_brain = [sample for sample in samples if len(set(sample.open)) > 1]
    open_count = sum(bool(sample.open) for sample in samples)
    figures: dict[str, float] = {"samples": len(samples), "open_seen": open_count, "two_open": len(split_brain)}
    if split_brain:
        details = tuple(
            Text("{:.3f} s: open on {}", "第 {:.3f} 秒：同时在 {} 上打开").format(
                sample.time, Text(" and ", " 和 ").join(sample.open)
            )
            for sample in split_brain[:50]
        )
        return Finding(
            "one-node-open",
            Outcome.FAIL,
            Text(
                f"two nodes open in {len(split_brain)} samples",
                f"{len(split_brain)} 次采样中数据库同时在两个节点上打开",
            ),
            figures,
            details,
        )
    if not open_count:
        raise CannotJudge(
            Text("No sample shows the database open: the sampler does not work", "所有采样都未见数据库打开：采样失效")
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
    """Return the length and start, in seconds, of the longest gap in the samples between `start` and `end`."""
    times = [start, *sorted(s.time for s in samples if start <= s.time <= end), end]
    return max((later - earlier, earlier) for earlier, later in zip(times, times[1:], strict=False))


@checker(
    Heading.CLUSTER_SAFETY,
    Text("Was the storage refused to the second node?", "第二台服务器是否无法占用存储？"),
    "3.1",
    lambda run: not (follows_procedure(run, "3.1.2-") or escalates(run) or purpose(run) == SOAK),
)
def check_storage_lock(evidence: RunData) -> Finding:
    """Check that every attempt to take the storage of an open database was refused. Unknown without an attempt."""
    tried = [sample for sample in evidence.samples if sample.lock_refused is not None]
    granted = [sample for sample in tried if not sample.lock_refused]
    if not tried:
        raise CannotJudge(
            Text("The run never tried to take the storage from the open node", "没有尝试从主节点抢占存储")
        )
    return Finding(
        "storage-lock",
        Outcome.FAIL if granted else Outcome.PASS,
        Text(
            f"{len(tried)} attempts to take the storage, {len(granted)} granted",
            f"尝试抢占存储 {len(tried)} 次，成功 {len(granted)} 次",
        ),
        {"tried": len(tried), "granted": len(granted)},
        tuple(
            Text("{:.3f} s: taken while open on {}", "第 {:.3f} 秒：数据库在 {} 上打开时存储被抢占").format(
                sample.time, ", ".join(sample.open)
            )
            for sample in granted[:50]
        ),
    )


DATABASE_STAYED = Text("after {} the database stayed on {}", "{} 之后数据库仍在 {} 上")
DATABASE_MOVED = Text("after {} the database moved from {} to {}", "{} 之后数据库从 {} 切换到了 {}")


@checker(
    Heading.CLUSTER_SAFETY,
    Text("Did the database fail over exactly when it had to?", "数据库是否该切换时切换、不该切换时不动？"),
    "3.1-one-automatic",
    lambda run: not escalates(run),
)
def check_takeover(evidence: RunData) -> Finding:
    """Check that a failover happened if it was required, and did not if it was forbidden.

    Uses the samples of the open node, not the cluster's own status. Unknown without samples before and after a fault.
    """
    expected = evidence.limits.takeover
    if expected is FailoverRule.ALLOWED:
        return Finding(
            "takeover", Outcome.NOT_CHECKED, Text("the database may move or stay", "数据库可以切换，也可以不切换")
        )
    moves = [(span.fault, *_active_node_before_and_after(evidence, span)) for span in fault_windows(evidence)]
    bad = [move for move in moves if _violates_expectation(expected, move[1], move[2])]
    moved = [f"{fault.name or fault.detail.get('fault')}: {old} -> {new}" for fault, old, new in moves]
    details = tuple(
        (DATABASE_STAYED if old == new else DATABASE_MOVED).format(fault.name, old, new) for fault, old, new in bad
    )
    return Finding(
        "takeover",
        Outcome.FAIL if bad else Outcome.PASS,
        Text("failover {}: {}", "{}接管：{}").format(term(expected.value), "; ".join(moved)),
        {"moved": sum(old != new for _, old, new in moves)},
        details,
    )


def _violates_expectation(wanted: FailoverRule, old: str, new: str) -> bool:
    return (wanted is FailoverRule.REQUIRED and old == new) or (wanted is FailoverRule.FORBIDDEN and old != new)


def _active_node_before_and_after(run_data: RunData, span: FaultWindow) -> tuple[str, str]:
    steps = [mark.time for mark in run_data.marks("step") if mark.time > span.start]
    end = min([span.end, *steps])
    before = [sample.open for sample in run_data.samples if sample.time < span.start and sample.open]
    after = [sample.open for sample in run_data.samples if span.start <= sample.time <= end and sample.open]
    if not before or not after:
        raise CannotJudge(
            Text(
                "No sample shows who had the database open before and after the fault",
                "采样未显示故障前后数据库在哪个节点上",
            )
        )
    others = [host for hosts in after for host in hosts if host not in before[-1]]
    return before[-1][0], others[-1] if others else before[-1][0]


DISKS, CONTROLLERS, PATHS = 2, 2, 4
IN_SYNC = "in sync"


@checker(
    Heading.CLUSTER_SAFETY,
    Text("Is the disk array fully redundant again?", "磁盘阵列是否恢复了完全冗余？"),
    "3.1.1",
    lambda run: (repairs_the_array(run) or "3.1.1-L" in run.run.get("clauses", ())) and purpose(run) != SOAK,
)
def check_array_redundancy(evidence: RunData) -> Finding:
    """Check that the disk array detected the fault, and was fully redundant before it and at the end.

    It must also be rebuilding when a second fault is injected. Unknown if one of the three status snapshots is missing,
    unless the first already shows a problem.
    """
    snapshots = {mark.name: mark for mark in evidence.marks("array")}
    missing = [name for name in ("before", "failed", "after") if name not in snapshots]
    early = (
        [Text("before: {}", "演练前：{}").format(text) for text in _redundancy_problems(snapshots["before"])]
        if "before" in snapshots
        else []
    )
    if missing and early:  # which may be why the test stopped early
        return Finding("array-redundancy", Outcome.FAIL, SEMICOLON.join(early), {"rebuild_s": None}, tuple(early))
    if missing:
        raise CannotJudge(
            Text("The state of the array is not on record: {}", "缺少磁盘阵列的状态记录：{}").format(", ".join(missing))
        )
    problems = [
        *early,
        *(
            []
            if snapshots["failed"].detail["concerns"]
            else [Text("the array did not notice that a part failed", "磁盘阵列没有发现部件故障")]
        ),
        *(
            []
            if _was_rebuilding(snapshots)
            else [Text("nothing was rebuilt when the second part failed", "第二个部件故障时没有正在进行的重建")]
        ),
        *(Text("after: {}", "演练后：{}").format(text) for text in _redundancy_problems(snapshots["after"])),
    ]
    rebuilds = [mark.until - mark.time for mark in evidence.marks("rebuild") if mark.until is not None]
    figures: dict[str, Any] = {"rebuild_s": round(max(rebuilds), 1) if rebuilds else None}
    failed = SEMICOLON.join(snapshots["failed"].detail["concerns"])
    return Finding(
        "array-redundancy",
        Outcome.FAIL if problems else Outcome.PASS,
        Text("{}; {} problems", "{}；{} 处问题").format(
            failed or Text("no part failed", "没有部件故障"), len(problems)
        ),
        figures,
        tuple(problems),
    )


def _was_rebuilding(snapshots: dict[str, Mark]) -> bool:
    return "rebuilding" not in snapshots or snapshots["rebuilding"].detail["health"] == "rebuilding"


def _redundancy_problems(snapshot: Mark) -> list[str]:
    """List the reasons why the disk array is not fully redundant."""
    status = snapshot.detail
    answering = [name for name, role in status["controllers"].items() if role in ("owner", "standby")]
    current = [disk for disk in status["disks"] if disk["state"] == IN_SYNC]
    paths = [state for state in (status["paths"] or {}).get(status["reserved_by"], {}).values() if state != "failed"]
    lacking = []
    if len(answering) < CONTROLLERS or len(current) < DISKS:
        lacking.append(
            Text(
                f"{len(answering)} controllers answer, {len(current)} disks are in sync",
                f"{len(answering)} 个控制器有应答，{len(current)} 块磁盘已同步",
            )
        )
    if len(paths) < PATHS:
        lacking.append(Text("{} paths of {}", "{1} 只有 {0} 条路径").format(len(paths), status["reserved_by"] or "-"))
    return lacking + [str(text) for text in status["concerns"]]

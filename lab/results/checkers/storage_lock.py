"""A second node cannot take the storage: this was tried on purpose, and refused."""

from __future__ import annotations

from lab.core.errors import CannotJudge
from lab.core.text import Text
from lab.results.checkers.checker import (
    SOAK,
    Checker,
    escalates,
    follows,
    purpose,
)
from lab.results.run_data import Evidence
from lab.results.verdict import Finding, Outcome


def check(evidence: Evidence) -> Finding:
    """Fails where an attempt to take the storage of an open database succeeded. Unknown if none was made: a lock that
    was not tested proves nothing."""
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


CHECKER = Checker(
    check,
    Text("Was the storage refused to the second node?", "第二台服务器是否无法占用存储？"),
    "3.1",
    lambda run: not (follows(run, "3.1.2-") or escalates(run) or purpose(run) == SOAK),
)

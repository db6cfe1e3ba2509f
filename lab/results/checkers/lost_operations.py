"""Acknowledged operations that are not in the database at the end (RPO)."""

from __future__ import annotations

from collections import Counter

from lab.core.errors import CannotJudge
from lab.core.text import Text
from lab.results.checkers.checker import (
    Checker,
)
from lab.results.checkers.tables import own_tables
from lab.results.history import acknowledged
from lab.results.run_data import Evidence
from lab.results.verdict import Finding, Outcome


def check(evidence: Evidence) -> Finding:
    """Fails where the client was told "done" and the operation's row is missing. `info` counts as neither lost nor
    kept. Unknown without final reads, or for an operation whose table is not known."""
    confirmed = acknowledged(evidence.history)
    tables = own_tables(evidence)
    strange = sorted({record.operation for record in confirmed} - set(tables))
    if strange:
        raise CannotJudge(
            Text("No table is known for the operations {}", "不知道业务 {} 对应哪张表").format(", ".join(strange))
        )
    kept = {op: {row["op_key"] for row in evidence.rows(table)} for op, table in tables.items()}
    lost = [record for record in confirmed if record.key not in kept[record.operation]]
    kinds = Counter(record.operation for record in lost)
    return Finding(
        "lost-operations",
        Outcome.FAIL if lost or not confirmed else Outcome.PASS,
        Text(
            f"{len(lost)} of {len(confirmed)} acknowledged operations lost",
            f"已确认的 {len(confirmed)} 笔业务中丢失 {len(lost)} 笔",
        ),
        {"lost": len(lost), "acknowledged": len(confirmed), **{f"lost {kind}": n for kind, n in kinds.items()}},
        tuple(
            Text(
                "{} {} acknowledged at {:.3f} s by {} is missing",
                "{0} {1} 已由 {3} 在第 {2:.3f} 秒确认，但数据库中没有",
            ).format(r.operation, r.key, r.time, r.server)
            for r in lost[:50]
        ),
    )


CHECKER = Checker(check, Text("Is every acknowledged operation stored?", "已确认的业务是否都已保存？"), drills=True)

"""Operations that are in the database although clients were told that they had certainly not been done."""

from __future__ import annotations

from lab.core.text import Text
from lab.results.checkers.attempts import attempts
from lab.results.checkers.checker import (
    Checker,
)
from lab.results.checkers.tables import own_tables
from lab.results.history import Phase
from lab.results.run_data import Evidence
from lab.results.verdict import Finding, Outcome


def check(evidence: Evidence) -> Finding:
    """Fails where every attempt of an operation ended in `fail` and yet its row exists: a person who is told "not done"
    repeats the work by hand, and the patient pays twice. Unknown without final reads."""
    phases: dict[str, set[Phase]] = {}
    for attempt in attempts(evidence.history):
        phases.setdefault(attempt.key, set()).add(attempt.phase)
    refused = {key for key, seen in phases.items() if seen == {Phase.FAIL}}
    stored = {row["op_key"] for table in own_tables(evidence).values() for row in evidence.rows(table)}
    wrong = sorted(refused & stored)
    return Finding(
        "refused-stayed-out",
        Outcome.FAIL if wrong else Outcome.PASS,
        Text(
            f"{len(wrong)} of {len(refused)} refused operations were carried out",
            f"被拒绝的 {len(refused)} 笔业务中有 {len(wrong)} 笔仍被执行",
        ),
        {"refused": len(refused), "done_all_the_same": len(wrong)},
        tuple(Text(f"{key} was refused and is stored", f"{key} 已被拒绝，却存入了数据库") for key in wrong[:50]),
    )


CHECKER = Checker(check, Text("Did refused operations leave no trace?", "被拒绝的业务是否确未执行？"), drills=True)

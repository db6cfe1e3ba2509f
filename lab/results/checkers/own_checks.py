"""What your hospital asks of its data at the end: statements that must return no row."""

from __future__ import annotations

from lab.core.text import Text
from lab.results.checkers.checker import (
    Checker,
)
from lab.results.run_data import Evidence
from lab.results.verdict import Finding, Outcome


def check(evidence: Evidence) -> Finding:
    """Fails where a statement of the site's `checks/` returned a row. A row that holds an operation's key tells which
    one it was. Unknown without final reads."""
    asked = evidence.rows("questions")
    wrong = [
        Text("{} returned {}{}", "{} 查出 {}{}").format(row["check"], row["first"], _more(row["rows"] - 1))
        for row in asked
        if row["rows"]
    ]
    return Finding(
        "own-checks",
        Outcome.FAIL if wrong else Outcome.PASS if asked else Outcome.NOT_CHECKED,
        Text(
            f"{len(asked)} statements, {len(wrong)} returned a row", f"{len(asked)} 条检查语句，{len(wrong)} 条查出问题"
        ),
        {"statements": len(asked), "returned": len(wrong)},
        tuple(wrong[:50]),
    )


def _more(rows: int) -> str:
    return Text(", and {} more", "，另有 {} 行").format(rows) if rows else ""


CHECKER = Checker(
    check,
    Text("Do the site's own checks find nothing?", "贵院自己的检查是否全部通过？"),
    when=lambda run: bool(run.run.get("site")),
    drills=True,
)

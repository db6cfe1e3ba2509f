"""A site's data are unchanged, but for what its operations touch (`lab/replica/site/reach.py`)."""

from __future__ import annotations

from lab.core.text import Text
from lab.results.checkers.checker import CHANGE, Checker, has_states, purpose
from lab.results.run_data import Evidence
from lab.results.verdict import Finding, Outcome

WORDS = {"gone": Text("are gone or changed", "丢失或被改动"), "new": Text("are new or changed", "新增或被改动")}


def check(evidence: Evidence) -> Finding:
    """Fails where a table has lost, changed or gained rows in a way that none of the site's statements can cause.
    Unknown where the data were not compared. Where an application hides its statements, they are not checked."""
    tables = evidence.states["tables"]
    wrong = [
        Text(
            "{}: {} rows {}, which no operation explains; it had {}", "{}：{} 行{}，且没有对应的业务；原有 {} 行"
        ).format(name, table[what], words, table["rows"])
        for name, table in tables.items()
        for what, words in WORDS.items()
        if table[what] and what not in table["explain"]
    ]
    if not tables:
        return Finding(
            "data-kept",
            Outcome.NOT_CHECKED,
            Text(
                "not compared: the statements do not show what the operations touch",
                "未比对：从语句看不出业务涉及哪些表",
            ),
        )
    return Finding(
        "data-kept",
        Outcome.FAIL if wrong else Outcome.PASS,
        Text(
            f"{len(tables)} tables compared, {len(wrong)} differences",
            f"比对了 {len(tables)} 张表，{len(wrong)} 处不一致",
        ),
        {"tables": len(tables)},
        tuple(wrong[:50]),
    )


CHECKER = Checker(
    check,
    Text("Is everything that no operation touches unchanged?", "业务未涉及的数据是否保持原样？"),
    when=lambda run: bool(run.run.get("site")) and has_states(run) and purpose(run) != CHANGE,
    drills=True,
)

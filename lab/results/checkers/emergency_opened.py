"""The emergency system was declared, opened in order and in time, closed and merged, and all of it is on record."""

from __future__ import annotations

from typing import Any

from lab.core.errors import CannotJudge
from lab.core.text import Text
from lab.results.checkers.checker import (
    Checker,
    uses_the_emergency_system,
)
from lab.results.history import acknowledged
from lab.results.run_data import Evidence, Row
from lab.results.verdict import Finding, Outcome

SYSTEM = "emergency-server"
MARK = "EMERGENCY"  # the `source` of its rows
DECISION = "use the emergency system"
RAISED = 100_000
NOTED = ("who", "declared", "opened", "closed", "merged")


def check(evidence: Evidence) -> Finding:
    """Fails where no emergency was declared with the copy's age on record; the copy was opened with the main
    system's business still in it, or with a sequence not raised by exactly RAISED increments; work began before the
    declaration, or later than `opening_s` after it; or one of NOTED is not on record. Unknown if not observed."""
    day = {str(row["record"]): row for row in evidence.rows("emergency")}
    if missing := [name for name in ("opened copy", "opening") if name not in day]:
        raise CannotJudge(
            Text("The record of the day on the emergency system lacks {}", "应急系统的运行记录缺少 {}").format(
                ", ".join(missing)
            )
        )
    begin, figures = _begin(evidence)
    wrong = [
        *begin,
        *_opened(day["opened copy"]),
        *(Text("not on record: {}", "缺少记录：{}").format(name) for name in NOTED if not day["opening"].get(name)),
    ]
    return Finding(
        "emergency-opened",
        Outcome.FAIL if wrong else Outcome.PASS,
        Text(
            "first operation {} s after the declaration, copy {} s old (RPO), {} rules broken",
            "宣布启用后 {} 秒办成第一笔业务，拷贝落后 {} 秒（RPO），违反 {} 条规定",
        ).format(figures["opening_s"], figures["copy_age_s"], len(wrong)),
        figures,
        tuple(wrong),
    )


def _begin(evidence: Evidence) -> tuple[list[Text], dict[str, Any]]:
    fault = evidence.faults[0].time
    decisions = [mark for mark in evidence.marks("decision") if mark.time >= fault and mark.name == DECISION]
    works = [record.time for record in acknowledged(evidence.history) if record.server == SYSTEM]
    figures: dict[str, Any] = {"opening_s": None, "copy_age_s": None}
    if not decisions or not works:
        return [
            Text("the emergency was never declared", "未宣布启用应急系统")
            if not decisions
            else Text("nothing was done on the emergency system", "应急系统上没有办理业务")
        ], figures
    decision, first = decisions[0], min(works)
    age = decision.detail.get("copy_age_s")
    figures = {"opening_s": round(first - decision.time, 1), "copy_age_s": age}
    wrong = (
        [] if decision.detail.get("who") else [Text("the declaration does not say who made it", "启用通知未注明宣布人")]
    )
    wrong += (
        []
        if isinstance(age, int | float)
        else [Text("the declaration does not give the age of the copy", "启用通知未注明拷贝的时间")]
    )
    wrong += [Text("work began before the declaration", "宣布启用前就已开始办理业务")] if first < decision.time else []
    late, limit = first - decision.time, evidence.limits.opening_s
    return wrong + (
        [
            Text(
                f"work began {late:.1f} s after the declaration, limit {limit:g} s",
                f"宣布启用后 {late:.1f} 秒才开始办理业务，时限 {limit:g} 秒",
            )
        ]
        if late > limit
        else []
    ), figures


def _opened(row: Row) -> list[Text]:
    wrong = (
        [
            Text(
                "it was opened with {} rows of the main system's business", "启用时仍留有主系统的 {} 行业务数据"
            ).format(row["business"])
        ]
        if row["business"]
        else []
    )
    wrong += [] if row["raised"] else [Text("no sequence is on record", "没有序列的记录")]
    return wrong + [
        Text("the sequence {} was raised by {:g}, not {}", "序列 {} 调高了 {:g}，应为 {}").format(name, by, RAISED)
        for name, by in row["raised"].items()
        if by != RAISED
    ]


CHECKER = Checker(
    check,
    Text("Was the emergency system opened properly and in time?", "应急系统是否按规定及时启用？"),
    "3.2.1",
    uses_the_emergency_system,
)

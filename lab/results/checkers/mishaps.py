"""What must be refused was tried and refused, and what was interrupted half-way reported its failure."""

from __future__ import annotations

from lab.core.errors import CannotJudge
from lab.core.text import Text, labelled
from lab.results.checkers.checker import (
    MISHAPS,
    Checker,
    purpose,
)
from lab.results.run_data import Evidence, Mark
from lab.results.verdict import Finding, Outcome

REFUSED, LISTED, BROKEN_OFF, AGAIN = "refused", "listed", "broken off", "done again"
OWN_LINE = "lab-emergency: "
# What a rehearsal of mishaps has to have tried, by the beginning of the name, and how often at least.
TRIED = {
    "declared while the main system is up": 1,
    "split business merged": 1,
    "declared with a stale copy": 1,
    "declared twice": 1,
    "opened before the declaration": 1,
    "the raising of the sequences killed": 3,
    "opened twice": 1,
    "sequences raised again": 1,
    "tables emptied again": 1,
    "a night while it is in use": 1,
    "merged before it is closed": 1,
    "the merge broken off in the middle": 2,
    "the day gone on with": 1,
    "merged with empty shelves": 1,
}


def check(evidence: Evidence) -> Finding:
    """Fails where one of TRIED was not tried; something that must be refused was done, or was refused without a
    one-line message; a conflict was not listed; or an interrupted command reported success. Unknown where nothing was
    tried."""
    tried = evidence.marks("attempt")
    if not tried:
        raise CannotJudge(Text("No mishap was tried", "没有尝试任何误操作"))
    wrong = [labelled(mark.name, text) for mark in tried if (text := _fault(mark))]
    for name, least in TRIED.items():
        times = sum(mark.name.startswith(name) for mark in tried)
        wrong += (
            [Text("{}: tried {} times, not {}", "{}：尝试了 {} 次，应为 {} 次").format(name, times, least)]
            if times < least
            else []
        )
    return Finding(
        "mishaps",
        Outcome.FAIL if wrong else Outcome.PASS,
        Text(f"{len(tried)} mishaps, {len(wrong)} handled wrongly", f"{len(tried)} 种误操作，{len(wrong)} 种处理不当"),
        {"mishaps": len(tried)},
        tuple(wrong),
    )


def _fault(mark: Mark) -> str:
    status, said = mark.detail["status"], str(mark.detail["said"])
    match mark.detail["wanted"]:
        case "refused":
            if status != 2:
                return Text("it was not refused (exit status {})", "未被拒绝（退出码 {}）").format(status)
            return (
                ""
                if said.startswith(OWN_LINE)
                else Text("it was refused without a clear message: {}", "已被拒绝，但提示不清楚：{}").format(said[:80])
            )
        case "listed":
            return (
                ""
                if status == 1
                else Text("nothing was listed (exit status {})", "没有列出任何内容（退出码 {}）").format(status)
            )
        case "broken off":
            return "" if status else Text("it reported success", "误报成功")
    return (
        ""
        if status == 0
        else Text("it failed (exit status {}): {}", "执行失败（退出码 {}）：{}").format(status, said[:80])
    )


CHECKER = Checker(
    check,
    Text("Were operators' mistakes refused or reported?", "误操作是否被拒绝或报告？"),
    "3.2.1",
    lambda run: purpose(run) == MISHAPS or bool(run.marks("attempt")),
)

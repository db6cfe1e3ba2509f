"""The disk array: fully redundant before the fault, missing one part after it, and fully redundant again at the end."""

from __future__ import annotations

from typing import Any

from lab.core.errors import CannotJudge
from lab.core.text import SEMICOLON, Text
from lab.results.checkers.checker import (
    SOAK,
    Checker,
    purpose,
    repairs_the_array,
)
from lab.results.run_data import Evidence, Mark
from lab.results.verdict import Finding, Outcome

DISKS, CONTROLLERS, PATHS = 2, 2, 4
IN_SYNC = "in sync"


def check(evidence: Evidence) -> Finding:
    """Fails where the array was not redundant before the fault or at the end, did not detect the fault, or was not
    rebuilding when a second fault struck. Unknown where one of the three looks at it is missing, unless the first one
    has shown enough."""
    looks = {mark.name: mark for mark in evidence.marks("array")}
    missing = [name for name in ("before", "failed", "after") if name not in looks]
    early = (
        [Text("before: {}", "演练前：{}").format(text) for text in _lacking(looks["before"])]
        if "before" in looks
        else []
    )
    if missing and early:  # which may be why the story broke off
        return Finding("array-redundancy", Outcome.FAIL, SEMICOLON.join(early), {"rebuild_s": None}, tuple(early))
    if missing:
        raise CannotJudge(
            Text("The state of the array is not on record: {}", "缺少磁盘阵列的状态记录：{}").format(", ".join(missing))
        )
    wrong = [
        *early,
        *(
            []
            if looks["failed"].detail["concerns"]
            else [Text("the array did not notice that a part failed", "磁盘阵列没有发现部件故障")]
        ),
        *(
            []
            if _rebuilding(looks)
            else [Text("nothing was rebuilt when the second part failed", "第二个部件故障时没有正在进行的重建")]
        ),
        *(Text("after: {}", "演练后：{}").format(text) for text in _lacking(looks["after"])),
    ]
    rebuilds = [mark.until - mark.time for mark in evidence.marks("rebuild") if mark.until is not None]
    figures: dict[str, Any] = {"rebuild_s": round(max(rebuilds), 1) if rebuilds else None}
    failed = SEMICOLON.join(looks["failed"].detail["concerns"])
    return Finding(
        "array-redundancy",
        Outcome.FAIL if wrong else Outcome.PASS,
        Text("{}; {} problems", "{}；{} 处问题").format(failed or Text("no part failed", "没有部件故障"), len(wrong)),
        figures,
        tuple(wrong),
    )


def _rebuilding(looks: dict[str, Mark]) -> bool:
    return "rebuilding" not in looks or looks["rebuilding"].detail["health"] == "rebuilding"


def _lacking(look: Mark) -> list[str]:
    """What this array lacks of full redundancy."""
    seen = look.detail
    answering = [name for name, role in seen["controllers"].items() if role in ("owner", "standby")]
    current = [disk for disk in seen["disks"] if disk["state"] == IN_SYNC]
    paths = [state for state in (seen["paths"] or {}).get(seen["reserved_by"], {}).values() if state != "failed"]
    lacking = []
    if len(answering) < CONTROLLERS or len(current) < DISKS:
        lacking.append(
            Text(
                f"{len(answering)} controllers answer, {len(current)} disks are in sync",
                f"{len(answering)} 个控制器有应答，{len(current)} 块磁盘已同步",
            )
        )
    if len(paths) < PATHS:
        lacking.append(Text("{} paths of {}", "{1} 只有 {0} 条路径").format(len(paths), seen["reserved_by"] or "-"))
    return lacking + [str(text) for text in seen["concerns"]]


CHECKER = Checker(
    check,
    Text("Is the disk array fully redundant again?", "磁盘阵列是否恢复了完全冗余？"),
    "3.1.1",
    lambda run: (repairs_the_array(run) or "3.1.1-L" in run.run.get("clauses", ())) and purpose(run) != SOAK,
)

"""The move to PCs and paper was declared, on evidence, before any desk made it."""

from __future__ import annotations

from lab.core.errors import CannotJudge
from lab.core.text import Text
from lab.results.checkers.checker import (
    Checker,
    works_offline,
)
from lab.results.history import acknowledged
from lab.results.run_data import Evidence
from lab.results.verdict import Finding, Outcome

SILENCE_SECONDS = 5.0
OFFLINE = ("PC", "paper")  # what the ledger calls them begins with this
DECISION = "use the desktop system"


def check(evidence: Evidence) -> Finding:
    """Fails where no decision followed the fault, it came while desks were still being answered (less than
    SILENCE_SECONDS of silence), or something was charged on a PC, or written on paper, before the decision. Unknown
    where nothing was."""
    fault = evidence.faults[0].time
    charges = [record.time for record in acknowledged(evidence.history) if record.server.startswith(OFFLINE)]
    if not charges:
        raise CannotJudge(Text("Nothing was charged on a PC or written on paper", "既没有单机收费，也没有手工单据"))
    first = min(charges)
    decisions = [mark for mark in evidence.marks("decision") if mark.time >= fault and mark.name == DECISION]
    wrong = [] if decisions else [Text("no decision to use the desktop system is on record", "没有启用单机系统的决定")]
    for mark in decisions:
        silence = float(mark.detail.get("silent_s", 0.0))
        wrong += [] if mark.detail.get("who") else [Text("the decision does not say who made it", "决定未注明决定人")]
        wrong += (
            [Text(f"decided after only {silence:.1f} s of silence", f"系统无应答仅 {silence:.1f} 秒就作出了决定")]
            if silence < SILENCE_SECONDS
            else []
        )
    if decisions and first < decisions[0].time:
        wrong.append(
            Text("charged at {:.1f} s, decided at {:.1f} s", "第 {:.1f} 秒已收费，第 {:.1f} 秒才作出决定").format(
                first, decisions[0].time
            )
        )
    decided = decisions[0].time - fault if decisions else None
    return Finding(
        "declared",
        Outcome.FAIL if wrong else Outcome.PASS,
        Text(
            "first charge on a PC {:.1f} s after the fault, {} problems",
            "故障后 {:.1f} 秒完成第一笔单机收费，{} 处问题",
        ).format(first - fault, len(wrong)),
        {"decided_s": None if decided is None else round(decided, 1), "first_charge_s": round(first - fault, 1)},
        tuple(wrong),
    )


CHECKER = Checker(
    check,
    Text("Was offline work declared before it began?", "单机和手工作业是否先宣布、后开始？"),
    "3.3.1-not-soon",
    works_offline,
)

"""Every lettered step of the procedure: done, successful, in the plan's order."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable
from itertools import groupby, pairwise

from lab.core.terms import term
from lab.core.text import Text
from lab.results.checkers.checker import (
    Checker,
)
from lab.results.run_data import Evidence, Mark
from lab.results.verdict import Finding, Outcome


def check(evidence: Evidence) -> Finding:
    """Fails where a step of `owed.procedure` or `owed.inside` is missing, failed, was done twice, began before the
    step ahead of it in its own procedure ended, is an unanswered human step, or reported a repair that came
    later. Passes where the rehearsal has no procedure."""
    owed = evidence.owed
    wanted = (*owed.procedure, *owed.inside)
    steps = {mark.clause: mark for mark in evidence.marks("step")}
    wrong: list[str] = [
        Text(f"{clause} was not performed", f"{clause} 未执行") for clause in wanted if clause not in steps
    ]
    done = [steps[clause] for clause in wanted if clause in steps]
    every = [mark for mark in evidence.marks("step") if mark.clause in wanted]
    wrong += [text for mark in every if (text := _fault(mark) or _unrepaired(mark, evidence))]
    plays = Counter((mark.clause, mark.name) for mark in every)
    wrong += [
        Text(f"{clause} was done {times} times", f"{clause} 执行了 {times} 次")
        for (clause, _), times in plays.items()
        if times > wanted.count(clause)
    ]
    for _, inside in groupby(owed.inside, key=_section):
        wrong += _out_of_order([steps[clause] for clause in inside if clause in steps])
    wrong += _out_of_order([steps[clause] for clause in owed.procedure if clause in steps])
    return Finding(
        "steps-in-order",
        Outcome.FAIL if wrong else Outcome.PASS,
        Text(
            f"{len(done)} of {len(wanted)} steps performed, {len(wrong)} problems",
            f"{len(wanted)} 个步骤已执行 {len(done)} 个，{len(wrong)} 处问题",
        )
        if wanted
        else Text("no procedure rehearsed", "未演练处置步骤"),
        {"steps": len(done), "seconds": round(sum(mark.end - mark.time for mark in done), 1)},
        tuple(wrong),
    )


def _section(clause: str) -> str:
    """The plan's section that a clause is in: 3.2.1 of 3.2.1-F."""
    return clause.partition("-")[0]


def _out_of_order(steps: Iterable[Mark]) -> list[Text]:
    return [
        Text("{} began before {} had ended", "{1} 尚未结束，{0} 就已开始").format(after.clause, before.clause)
        for before, after in pairwise(steps)
        if after.time < before.end
    ]


def _unrepaired(step: Mark, evidence: Evidence) -> str:
    """The next steps switch the server on, so the cause of its failure must be gone when this one ends."""
    if step.detail.get("said") != "repaired":
        return ""
    struck = {mark.name for mark in evidence.marks("fault") if mark.time < step.time}
    healed = {mark.name for mark in evidence.marks("heal") if mark.time <= step.end}
    later = (struck - healed) & {mark.name for mark in evidence.marks("heal")}
    return (
        Text("{} ended before {} was repaired", "{1} 尚未修复，{0} 就已结束").format(
            step.clause, ", ".join(sorted(later))
        )
        if later
        else ""
    )


def _fault(mark: Mark) -> str:
    if mark.detail.get("status") != "ok":
        return Text("{} ended {}", "{} 的结果：{}").format(
            mark.clause, term(mark.detail.get("status", Text("without a result", "没有结果")))
        )
    if mark.until is None:
        return Text("{} never ended", "{} 一直未结束").format(mark.clause)
    if mark.detail.get("human") and not mark.detail.get("answered_by"):
        return Text("{} is a manual step and was not confirmed", "{} 是人工步骤，但未经确认").format(mark.clause)
    return ""


CHECKER = Checker(check, Text("Was every step done, in order?", "各步骤是否按顺序完成？"))

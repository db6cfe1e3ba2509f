"""Every change of the plan's level: who decided it and on what evidence, and each of its phases within its budget."""

from __future__ import annotations

from lab.core.errors import CannotJudge
from lab.core.terms import term
from lab.core.text import Text, labelled
from lab.results.checkers.checker import (
    Checker,
)
from lab.results.run_data import Evidence, Mark
from lab.results.verdict import Finding, Outcome

WORSE = ("detect", "decide", "declare", "switch", "verify", "announce")
BETTER = ("return", "verify", "announce")
IN_SOMEBODYS_NAME = ("decide", "declare")


def phases_of(change: str) -> tuple[str, ...]:
    """The phases of a change, `3 to 2`: level 1 is the worst. Raises ValueError for anything else."""
    before, _, after = change.partition(" to ")
    return WORSE if int(after) < int(before) else BETTER


def check(evidence: Evidence) -> Finding:
    """Fails where a change of `limits.level_changes` did not happen in its order, lacks a phase, exceeded a budget, or
    was decided or declared without a name or without evidence. Unknown where the run has none."""
    limits, phases = evidence.limits, evidence.marks("phase")
    if not limits.level_changes:
        raise CannotJudge(Text("This rehearsal has no change of level", "本次演练没有级别变更"))
    wrong, seconds = [], {}
    begun: list[float] = []
    for change in limits.level_changes:
        phase_of = {mark.name: mark for mark in phases if mark.detail.get("change") == change}
        for name in phases_of(change):
            mark = phase_of.get(name)
            if mark is None or mark.until is None:
                wrong.append(
                    Text("{}: {} {}", "{}：{} {}").format(
                        change,
                        term(name),
                        Text("did not happen", "未发生") if mark is None else Text("never ended", "一直未结束"),
                    )
                )
                continue
            seconds[f"{change}, {name}"] = round(mark.until - mark.time, 1)
            wrong += [labelled(change, text) for text in _faults(mark, getattr(limits, f"{name}_s"))]
        begun += [min(mark.time for mark in phase_of.values())] if phase_of else []
    wrong += [] if begun == sorted(begun) else [Text("the changes came in the wrong order", "级别变更的顺序不对")]
    return Finding(
        "level-changes",
        Outcome.FAIL if wrong else Outcome.PASS,
        Text("{}: {} phases, {} problems", "{}：{} 个阶段，{} 处问题").format(
            ", ".join(limits.level_changes), len(seconds), len(wrong)
        ),
        seconds,
        tuple(wrong),
    )


def _faults(mark: Mark, budget: float) -> list[Text]:
    took = (mark.until or mark.time) - mark.time
    problems = (
        [
            Text("{} took {:.1f} s, budget {:g} s", "{}用时 {:.1f} 秒，时限 {:g} 秒").format(
                term(mark.name), took, budget
            )
        ]
        if took > budget
        else []
    )
    if mark.name in IN_SOMEBODYS_NAME:
        problems += (
            []
            if mark.detail.get("who")
            else [Text("{}: does not say who did it", "{}：未注明执行人").format(term(mark.name))]
        )
        problems += (
            []
            if mark.detail.get("evidence")
            else [Text("{}: gives no evidence", "{}：没有依据").format(term(mark.name))]
        )
    return problems


CHECKER = Checker(
    check,
    Text("Was each change of level decided and completed in time?", "每次级别变更是否有人决定并按时完成？"),
    when=lambda run: bool(run.limits.level_changes),
    drills=True,
)

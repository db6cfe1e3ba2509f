"""In an exercise with people, every department served a patient again in time after each fault."""

from __future__ import annotations

from lab.core.errors import CannotJudge
from lab.core.text import Text
from lab.plan.catalogue import read_catalogue
from lab.results.checkers.afternoon import Afternoon, Wait
from lab.results.checkers.checker import EXERCISE, Checker, purpose
from lab.results.run_data import Evidence
from lab.results.verdict import Finding, Outcome


def check(evidence: Evidence) -> Finding:
    """Fails where a department of the programme served no patient after a fault, or later than `rto_s`; not where the
    plan has it wait. Unknown for an exercise that was closed before its fault."""
    afternoon, limit = Afternoon(evidence.timeline, evidence.run.get("exercise", {})), evidence.limits.rto_s
    if not afternoon.of("outage"):
        raise CannotJudge(Text("The exercise was closed before its fault", "演练在注入故障前就已结束"))
    waits = [one for one in afternoon.waits() if not one.excused]
    late = [one for one in waits if one.seconds is None or one.seconds > limit]
    measured = [round(one.seconds, 1) for one in waits if one.seconds is not None]
    return Finding(
        "departments-served",
        Outcome.FAIL if late else Outcome.PASS,
        Text("{} of {} departments served patients again in time", "{1} 个科室中 {0} 个按时恢复接诊").format(
            len({one.department for one in waits} - {one.department for one in late}),
            len({one.department for one in waits}),
        ),
        {"outage_s": max(measured) if measured and len(measured) == len(waits) else None, "late": len(late)},
        tuple(dict.fromkeys(_why(one, limit) for one in late)),
    )


def _why(wait: Wait, limit: float) -> Text:
    name = read_catalogue().roles.get(wait.department, wait.department)
    if wait.seconds is None:
        return Text("{}: no patient was served after the fault", "{}：故障后没有再接诊患者").format(name)
    late = Text("{}: first patient after {:.0f} s, limit {:g} s", "{}：{:.0f} 秒后才恢复接诊，时限 {:g} 秒")
    return late.format(name, wait.seconds, limit)


CHECKER = Checker(
    check,
    Text("Did every department serve patients again in time?", "各科室是否按时恢复接诊？"),
    when=lambda run: purpose(run) == EXERCISE,
    drills=True,
    timed=True,
)

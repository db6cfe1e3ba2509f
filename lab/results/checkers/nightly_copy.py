"""The nightly copies of a run are complete, verified and in time. A failed one leaves the previous copy in use, and an
alarm."""

from __future__ import annotations

from datetime import datetime, timedelta
from itertools import pairwise

from lab.core.errors import CannotJudge
from lab.core.text import Text, labelled
from lab.results.checkers.checker import (
    Checker,
    follows,
)
from lab.results.history import Phase
from lab.results.run_data import Evidence, Mark
from lab.results.verdict import Finding, Outcome

SECONDS_OF_DOUBT = 10.0  # between the clocks of the lab and of the database
STAGES = ("begin", "export", "copy", "import", "verify", "switch")


def check(evidence: Evidence) -> Finding:
    """Fails where a successful copy lacks a stage, has no rows or an alarm, took longer than `night_s` or a stage
    longer than its own limit, or brought data older than what desks had been told was stored; where a failed copy
    changed the copy in use, or left no alarm; where no copy succeeded, or one succeeded during a fault; where a missed
    copy raised no alert; where a copy in use has changed; and where a change of the main system did not arrive. Unknown
    without a nightly copy."""
    nights = evidence.marks("night")
    if not nights:
        raise CannotJudge(Text("The run has no nightly copy", "本次演练没有夜间拷贝"))
    wrong = [labelled(mark.name, text) for mark in nights for text in _faults(mark, evidence)]
    wrong += [
        Text("{}: no alert was sent", "{}：没有发出通知").format(mark.name)
        for mark in evidence.marks("missed-night")
        if not _told(mark)
    ]
    wrong += [*_spoiled_copies(evidence), *_lost_changes(evidence)]
    good = [mark for mark in nights if not mark.detail.get("failed")]
    wrong += [] if good else [Text("no nightly copy succeeded", "没有一次夜间拷贝成功")]
    longest = max((mark.end - mark.time for mark in good), default=0.0)
    first = dict(good[0].detail.get("seconds") or {}) if good else {}
    return Finding(
        "nightly-copy",
        Outcome.FAIL if wrong else Outcome.PASS,
        Text(
            "{} of {} nightly copies succeeded, the longest in {:.1f} s, {} problems",
            "{1} 次夜间拷贝中成功 {0} 次，最长用时 {2:.1f} 秒，{3} 处问题",
        ).format(len(good), len(nights), longest, len(wrong)),
        {"nights": len(nights), "longest_s": round(longest, 1), **{f"{name}_s": s for name, s in first.items()}},
        tuple(wrong),
    )


def _faults(mark: Mark, evidence: Evidence) -> list[Text]:
    detail = mark.detail
    if detail.get("failed"):
        wrong = (
            [] if detail.get("alarm") and _told(mark) else [Text("it failed without an alarm", "拷贝失败却没有告警")]
        )
        same = detail.get("before") == detail.get("after")
        return (
            wrong
            if same
            else [
                *wrong,
                Text("it failed and replaced {} by {}", "拷贝失败，却把 {} 换成了 {}").format(
                    detail.get("before"), detail.get("after")
                ),
            ]
        )
    copy, seconds = detail.get("copy") or {}, detail.get("seconds") or {}
    wrong = [Text(f"the stage {stage} is missing", f"缺少 {stage} 阶段") for stage in STAGES if stage not in seconds]
    wrong += [] if copy.get("rows") and copy.get("tables") else [Text("nothing was compared", "没有进行比对")]
    wrong += _older(mark, evidence)
    wrong += [Text("it succeeded, and yet there is an alarm", "拷贝成功却有告警")] if detail.get("alarm") else []
    wrong += (
        [Text("the old copy is still in use", "仍在使用旧拷贝")] if detail.get("before") == detail.get("after") else []
    )
    wrong += [Text("it succeeded during the fault", "故障期间却报告成功")] if _during_fault(mark, evidence) else []
    limit = evidence.limits.night_s
    wrong += (
        [Text("it took {:.0f} s, limit {:g} s", "用时 {:.0f} 秒，时限 {:g} 秒").format(mark.end - mark.time, limit)]
        if mark.end - mark.time > limit
        else []
    )
    stages = {"export": evidence.limits.export_s, "copy": evidence.limits.copy_s, "import": evidence.limits.import_s}
    wrong += [
        Text("the stage {} took {:.0f} s, limit {:g} s", "{} 阶段用时 {:.0f} 秒，时限 {:g} 秒").format(
            stage, seconds[stage], most
        )
        for stage, most in stages.items()
        if seconds.get(stage, 0.0) > most
    ]
    busy = [r for r in evidence.history if r.phase is Phase.OK and mark.time <= r.time <= mark.end]
    return (
        wrong
        if busy
        else [
            *wrong,
            Text(
                "the main database was idle, which proves nothing about a busy one",
                "主数据库当时空闲，不能说明繁忙时的情况",
            ),
        ]
    )


def _older(mark: Mark, evidence: Evidence) -> list[Text]:
    """Detects yesterday's dump under today's name: operations from before the copy began are missing in it."""
    newest = (mark.detail.get("copy") or {}).get("newest")
    done = [record.time for record in evidence.history if record.phase is Phase.OK and record.time < mark.time]
    if not newest or not done:
        return []
    last = datetime.fromisoformat(evidence.run["started"]).replace(tzinfo=None) + timedelta(seconds=done[-1])
    if datetime.fromisoformat(newest) >= last - timedelta(seconds=SECONDS_OF_DOUBT):
        return []
    return [
        Text(
            "its last operation is of {}, but the main system's last one before the copy is of {}",
            "拷贝中最后一笔业务的时间是 {}，而主系统在拷贝前的最后一笔是 {}",
        ).format(newest, last)
    ]


def _told(mark: Mark) -> bool:
    """Whether the problem is visible and, if there is an alarm, people were notified. A copy that is merely old raises
    no alarm yet."""
    alarm, notice = mark.detail.get("alarm"), mark.detail.get("notice")
    return bool(mark.detail["concerns"] and (notice or not alarm))


def _during_fault(mark: Mark, evidence: Evidence) -> bool:
    faults, heals = evidence.marks("fault"), evidence.marks("heal")
    return any(
        fault.time <= mark.time and not any(fault.end <= heal.time <= mark.time for heal in heals) for fault in faults
    )


def _spoiled_copies(evidence: Evidence) -> list[Text]:
    looks = evidence.marks("copy")
    return [
        Text("the copy {} is no longer what it was", "拷贝 {} 已被改动").format(now.name)
        for before, now in pairwise(looks)
        if before.name == now.name and before.detail != now.detail
    ]


def _lost_changes(evidence: Evidence) -> list[Text]:
    looks, wrong = evidence.marks("copy"), []
    for change in evidence.marks("change"):
        before = [mark.detail["columns"] for mark in looks if mark.time <= change.time]
        after = [mark.detail["columns"] for mark in looks if mark.time > change.time]
        if not before or not after or after[0] <= before[-1]:
            wrong.append(Text("{}: the change is not in the copy", "{}：拷贝中没有这项变更").format(change.name))
    return wrong


CHECKER = Checker(
    check,
    Text("Was the nightly copy complete and in time?", "夜间复制是否完整、按时？"),
    "3.2.1",
    lambda run: follows(run, "3.2.1-"),
)

"""Data (RPO): checkers for backups, nightly copies and mirrored disks."""

from __future__ import annotations

from collections import Counter
from datetime import datetime, timedelta
from itertools import pairwise

from lab.core.errors import CannotJudge
from lab.core.text import COMMA, SEMICOLON, Text, labelled
from lab.results.checkers.checker import CHANGE, Heading, checker, follows_procedure, purpose, repairs_the_array
from lab.results.history import Phase
from lab.results.run_data import SCHEMA_WITH_COMPARISONS, Mark, Row, RunData
from lab.results.verdict import Finding, Outcome

COPY_LABELS = {
    "night": Text("nightly copy", "夜间拷贝"),
    "stored": Text("stored nightly copy", "已保存的夜间拷贝"),
    "opened": Text("opened nightly copy", "已启用的夜间拷贝"),
    "merge": Text("main database after the merge from", "回并后的主数据库，数据来自"),
    "backup": Text("restored backup", "恢复出的备份"),
    "kept-backup": Text("second backup file", "备份的第二份文件"),
    "mirror": Text("mirror", "镜像"),
    "base-data": Text("base data", "基础数据"),
}
DIFFERENCE_TEXTS = {
    "changed": Text("{0}: {1} rows differ from the source in {2}", "{0}：{1} 行的 {2} 与源数据不同"),
    "missing": Text("{0}: {1} rows of the source are missing", "{0}：缺少源数据中的 {1} 行"),
    "extra": Text("{0}: {1} rows are not in the source", "{0}：有 {1} 行不在源数据中"),
    "not-merged": Text("{0}: {1} rows are missing or have other values", "{0}：{1} 行缺失或内容不同"),
    "no-table": Text("the table {0} is missing", "缺少表 {0}"),
    "extra-table": Text("the table {0} is not in the source", "表 {0} 不在源数据中"),
    "columns": Text("{0}: the columns differ: {2}", "{0}：列不一致：{2}"),
    "behind": Text("sequences are missing or lower than in the source: {2}", "序列缺失或小于源数据中的值：{2}"),
    "torn": Text("{1} transactions were copied only in part", "{1} 个事务只复制了一部分"),
    "blocks": Text("{0}: {1} blocks differ from the first disk", "{0}：{1} 个数据块与第一块磁盘不同"),
    "file": Text("the file on {0} is missing or differs from the original", "{0} 上的文件缺失或与原文件不同"),
    "unreadable": Text("it cannot be read: {0}", "无法读取：{0}"),
}


def _has_copies(run: RunData) -> bool:
    expected = (
        follows_procedure(run, "3.1.1-", "3.2.1-") or run.required_steps.backup or _required_comparisons(run).total()
    )
    recorded = run.run.get("schema", 0) >= SCHEMA_WITH_COMPARISONS and purpose(run) != CHANGE
    return bool(run.marks("comparison") or (recorded and expected))


@checker(
    Heading.DATA,
    Text("Does every copy hold what its source held?", "各份拷贝的内容是否与源数据一致？"),
    when=_has_copies,
)
def check_copy_contents(evidence: RunData) -> Finding:
    """Check that every copy is readable and equals its source. Unknown if a required comparison is missing."""
    marks = evidence.marks("comparison")
    problems = [_describe_difference(mark, difference) for mark in marks for difference in mark.detail["differences"]]
    lacking = _required_comparisons(evidence) - Counter(
        mark.detail["copy"] for mark in marks if mark.detail["compared"]
    )
    if lacking and not problems:
        names = SEMICOLON.join(COPY_LABELS[kind] for kind in lacking)
        raise CannotJudge(Text("Not compared with its source: {}", "未与源数据比对：{}").format(names))
    if not marks:
        return Finding("copy-contents", Outcome.NOT_CHECKED, Text("no copy was made", "没有生成拷贝"))
    figures = {name: round(sum(mark.detail[name] for mark in marks), 2) for name in ("compared", "in_flux", "seconds")}
    summary = Text(
        "{} comparisons of a copy with its source, {} differences; {} rows were being written and not compared exactly",
        "拷贝与源数据比对 {} 次，{} 处不一致；{} 行当时正在写入，未精确比对",
    ).format(len(marks), len(problems), figures["in_flux"])
    return Finding("copy-contents", Outcome.FAIL if problems else Outcome.PASS, summary, figures, tuple(problems[:50]))


def _describe_difference(mark: Mark, difference: Row) -> str:
    columns = COMMA.join(difference.get("columns", ()))
    problem = DIFFERENCE_TEXTS[difference["problem"]].format(difference["part"], difference["count"], columns)
    return labelled(COPY_LABELS[mark.detail["copy"]] + f" {mark.name}", problem)


def _required_comparisons(run_data: RunData) -> Counter[str]:
    """Count the comparisons that the run must have, by kind."""
    steps = {mark.clause for mark in run_data.marks("step") if mark.detail.get("status") == "ok"}
    return Counter(
        {
            "night": sum(not mark.detail.get("failed") for mark in run_data.marks("night")),
            "opened": "3.2.1-M" in steps,
            "merge": "3.2.1-P" in steps,
            "backup": run_data.required_steps.backup in steps,
            "mirror": repairs_the_array(run_data),
            "base-data": "3.3.1-A" in steps and not run_data.run.get("site"),
        }
    )


@checker(
    Heading.DATA,
    Text("Do the mirrored disks hold the same data?", "镜像磁盘的数据是否一致？"),
    "3.1.1",
    repairs_the_array,
)
def check_copies_equal(evidence: RunData) -> Finding:
    """Check that each scrub of the mirrored disks read data and corrected none. Unknown without a scrub."""
    scrubs = [mark.detail for mark in evidence.marks("scrub")]
    if not scrubs:
        raise CannotJudge(Text("The array's disks were not compared", "没有比对阵列的两块磁盘"))
    problems = [
        Text("{} bytes differed or did not match their checksum", "{} 字节不一致或与校验和不符").format(
            scrub["corrected"]
        )
        for scrub in scrubs
        if scrub["corrected"]
    ]
    problems += [Text("nothing was read", "没有读到数据") for scrub in scrubs if not scrub["read"]]
    read = sum(scrub["read"] for scrub in scrubs)
    outcome = Outcome.FAIL if problems else Outcome.PASS
    return Finding(
        "copies-equal",
        outcome,
        Text("{} bytes compared", "比对了 {} 字节").format(read),
        {"compared": read},
        tuple(problems),
    )


@checker(Heading.DATA, Text("Can the backup be restored in full?", "备份能否完整恢复？"))
def check_proved_backup(evidence: RunData) -> Finding:
    """Check that the backup is not empty, has all earlier rows of the database, and equals its restore.

    Unknown if the backup step recorded no figures. "Not checked" if the rehearsal takes no backup.
    """
    clause = evidence.required_steps.backup
    if not clause:
        return Finding("proved-backup", Outcome.NOT_CHECKED, Text("this rehearsal has no backup", "本次演练不含备份"))
    backups = [
        mark.detail["backup"] for mark in evidence.marks("step") if mark.clause == clause and "backup" in mark.detail
    ]
    if not backups:
        raise CannotJudge(Text(f"The step {clause} recorded no figures of a backup", f"步骤 {clause} 没有记录备份数据"))
    backup = backups[-1]
    problems = [str(text) for text in backup.get("missing", ())]
    if not backup["tables"] or not backup["rows_exported"] or not backup.get("counted", 1):
        problems.append(Text("the backup is empty", "备份为空"))
    if backup["rows_exported"] != backup["rows_restored"]:
        problems.append(
            Text("{} rows exported, {} restored", "导出 {} 行，恢复 {} 行").format(
                backup["rows_exported"], backup["rows_restored"]
            )
        )
    if backup["checksums_equal"] is not True:
        problems.append(Text("the checksums differ", "校验和不一致"))
    summary = Text("{} tables, {} rows restored, {} differences", "{} 张表，恢复 {} 行，{} 处不一致").format(
        backup["tables"], backup["rows_restored"], len(problems)
    )
    return Finding("proved-backup", Outcome.FAIL if problems else Outcome.PASS, summary, dict(backup), tuple(problems))


CLOCK_SKEW_S = 10.0  # between the clocks of the lab and of the database
NIGHTLY_COPY_STAGES = ("begin", "export", "copy", "import", "verify", "switch")


@checker(
    Heading.DATA,
    Text("Was the nightly copy complete and in time?", "夜间复制是否完整、按时？"),
    "3.2.1",
    lambda run: follows_procedure(run, "3.2.1-"),
)
def check_nightly_copy(evidence: RunData) -> Finding:
    """Check that the nightly copies are complete, verified and in time.

    Fails if a successful copy lacks a stage, has no rows or an alarm, took longer than `night_s` or a stage longer than
    its own limit, or brought data older than what clients had been told was stored; if a failed copy changed the copy
    in use, or left no alarm; if no copy succeeded, or one succeeded during a fault; if a missed copy raised no alert;
    if a copy in use has changed; and if a change of the main system did not arrive. Unknown without a nightly copy.
    """
    nights = evidence.marks("night")
    if not nights:
        raise CannotJudge(Text("The run has no nightly copy", "本次演练没有夜间拷贝"))
    problems = [labelled(mark.name, text) for mark in nights for text in _nightly_copy_problems(mark, evidence)]
    problems += [
        Text("{}: no alert was sent", "{}：没有发出通知").format(mark.name)
        for mark in evidence.marks("missed-night")
        if not _was_reported(mark)
    ]
    problems += [*_modified_copies(evidence), *_lost_changes(evidence)]
    good = [mark for mark in nights if not mark.detail.get("failed")]
    problems += [] if good else [Text("no nightly copy succeeded", "没有一次夜间拷贝成功")]
    longest = max((mark.end - mark.time for mark in good), default=0.0)
    first = dict(good[0].detail.get("seconds") or {}) if good else {}
    return Finding(
        "nightly-copy",
        Outcome.FAIL if problems else Outcome.PASS,
        Text(
            "{} of {} nightly copies succeeded, the longest in {:.1f} s, {} problems",
            "{1} 次夜间拷贝中成功 {0} 次，最长用时 {2:.1f} 秒，{3} 处问题",
        ).format(len(good), len(nights), longest, len(problems)),
        {"nights": len(nights), "longest_s": round(longest, 1), **{f"{name}_s": s for name, s in first.items()}},
        tuple(problems),
    )


def _nightly_copy_problems(mark: Mark, run_data: RunData) -> list[Text]:
    detail = mark.detail
    if detail.get("failed"):
        problems = (
            []
            if detail.get("alarm") and _was_reported(mark)
            else [Text("it failed without an alarm", "拷贝失败却没有告警")]
        )
        same = detail.get("before") == detail.get("after")
        return (
            problems
            if same
            else [
                *problems,
                Text("it failed and replaced {} by {}", "拷贝失败，却把 {} 换成了 {}").format(
                    detail.get("before"), detail.get("after")
                ),
            ]
        )
    copy, seconds = detail.get("copy") or {}, detail.get("seconds") or {}
    problems = [
        Text(f"the stage {context} is missing", f"缺少 {context} 阶段")
        for context in NIGHTLY_COPY_STAGES
        if context not in seconds
    ]
    problems += [] if copy.get("rows") and copy.get("tables") else [Text("nothing was compared", "没有进行比对")]
    problems += _stale_dump_problems(mark, run_data)
    problems += [Text("it succeeded, and yet there is an alarm", "拷贝成功却有告警")] if detail.get("alarm") else []
    problems += (
        [Text("the old copy is still in use", "仍在使用旧拷贝")] if detail.get("before") == detail.get("after") else []
    )
    problems += [Text("it succeeded during the fault", "故障期间却报告成功")] if _during_fault(mark, run_data) else []
    limit = run_data.limits.night_s
    problems += (
        [Text("it took {:.0f} s, limit {:g} s", "用时 {:.0f} 秒，时限 {:g} 秒").format(mark.end - mark.time, limit)]
        if mark.end - mark.time > limit
        else []
    )
    stages = {"export": run_data.limits.export_s, "copy": run_data.limits.copy_s, "import": run_data.limits.import_s}
    problems += [
        Text("the stage {} took {:.0f} s, limit {:g} s", "{} 阶段用时 {:.0f} 秒，时限 {:g} 秒").format(
            context, seconds[context], stage_limit
        )
        for context, stage_limit in stages.items()
        if seconds.get(context, 0.0) > stage_limit
    ]
    busy = [r for r in run_data.history if r.phase is Phase.OK and mark.time <= r.time <= mark.end]
    return (
        problems
        if busy
        else [
            *problems,
            Text(
                "the main database was idle, which proves nothing about a busy one",
                "主数据库当时空闲，不能说明繁忙时的情况",
            ),
        ]
    )


def _stale_dump_problems(mark: Mark, run_data: RunData) -> list[Text]:
    """Report an old dump under today's name: it lacks operations from before the copy began."""
    newest = (mark.detail.get("copy") or {}).get("newest")
    commit_times = [record.time for record in run_data.history if record.phase is Phase.OK and record.time < mark.time]
    if not newest or not commit_times:
        return []
    last = datetime.fromisoformat(run_data.run["started"]).replace(tzinfo=None) + timedelta(seconds=commit_times[-1])
    if datetime.fromisoformat(newest) >= last - timedelta(seconds=CLOCK_SKEW_S):
        return []
    return [
        Text(
            "its last operation is of {}, but the main system's last one before the copy is of {}",
            "拷贝中最后一笔业务的时间是 {}，而主系统在拷贝前的最后一笔是 {}",
        ).format(newest, last)
    ]


def _was_reported(mark: Mark) -> bool:
    """Return whether the problem is visible, and any alarm was sent out. A copy that is only old has no alarm."""
    alarm, notice = mark.detail.get("alarm"), mark.detail.get("notice")
    return bool(mark.detail["concerns"] and (notice or not alarm))


def _during_fault(mark: Mark, run_data: RunData) -> bool:
    faults, heals = run_data.marks("fault"), run_data.marks("heal")
    return any(
        fault.time <= mark.time and not any(fault.end <= heal.time <= mark.time for heal in heals) for fault in faults
    )


def _modified_copies(run_data: RunData) -> list[Text]:
    snapshots = run_data.marks("copy")
    return [
        Text("the copy {} is no longer what it was", "拷贝 {} 已被改动").format(now.name)
        for before, now in pairwise(snapshots)
        if before.name == now.name and before.detail != now.detail
    ]


def _lost_changes(run_data: RunData) -> list[Text]:
    snapshots, problems = run_data.marks("copy"), []
    for change in run_data.marks("change"):
        before = [mark.detail["columns"] for mark in snapshots if mark.time <= change.time]
        after = [mark.detail["columns"] for mark in snapshots if mark.time > change.time]
        if not before or not after or after[0] <= before[-1]:
            problems.append(Text("{}: the change is not in the copy", "{}：拷贝中没有这项变更").format(change.name))
    return problems

"""Every second copy of the data holds what its source held, by the rehearsal's own reading of both sides."""

from __future__ import annotations

from collections import Counter

from lab.core.errors import CannotJudge
from lab.core.text import COMMA, SEMICOLON, Text, labelled
from lab.results.checkers.checker import CHANGE, Checker, follows, purpose, repairs_the_array
from lab.results.run_data import WITH_COMPARISONS, Evidence, Mark, Row
from lab.results.verdict import Finding, Outcome

COPIES = {
    "night": Text("nightly copy", "夜间拷贝"),
    "stored": Text("stored nightly copy", "已保存的夜间拷贝"),
    "opened": Text("opened nightly copy", "已启用的夜间拷贝"),
    "merge": Text("main database after the merge from", "回并后的主数据库，数据来自"),
    "backup": Text("restored backup", "恢复出的备份"),
    "kept-backup": Text("second backup file", "备份的第二份文件"),
    "mirror": Text("mirror", "镜像"),
    "base-data": Text("base data", "基础数据"),
}
PROBLEMS = {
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


def check(evidence: Evidence) -> Finding:
    """Fail where a copy differs from its source, or cannot be read. Unknown where a copy was not compared."""
    marks = evidence.marks("comparison")
    wrong = [_described(mark, difference) for mark in marks for difference in mark.detail["differences"]]
    lacking = _required(evidence) - Counter(mark.detail["copy"] for mark in marks if mark.detail["compared"])
    if lacking and not wrong:
        names = SEMICOLON.join(COPIES[kind] for kind in lacking)
        raise CannotJudge(Text("Not compared with its source: {}", "未与源数据比对：{}").format(names))
    if not marks:
        return Finding("copy-contents", Outcome.NOT_CHECKED, Text("no copy was made", "没有生成拷贝"))
    figures = {name: round(sum(mark.detail[name] for mark in marks), 2) for name in ("compared", "in_flux", "seconds")}
    summary = Text(
        "{} comparisons of a copy with its source, {} differences; {} rows were being written and not compared exactly",
        "拷贝与源数据比对 {} 次，{} 处不一致；{} 行当时正在写入，未精确比对",
    ).format(len(marks), len(wrong), figures["in_flux"])
    return Finding("copy-contents", Outcome.FAIL if wrong else Outcome.PASS, summary, figures, tuple(wrong[:50]))


def _described(mark: Mark, difference: Row) -> str:
    columns = COMMA.join(difference.get("columns", ()))
    problem = PROBLEMS[difference["problem"]].format(difference["part"], difference["count"], columns)
    return labelled(COPIES[mark.detail["copy"]] + f" {mark.name}", problem)


def _required(evidence: Evidence) -> Counter[str]:
    """Count the comparisons that the run must have, by kind."""
    steps = {mark.clause for mark in evidence.marks("step") if mark.detail.get("status") == "ok"}
    return Counter(
        {
            "night": sum(not mark.detail.get("failed") for mark in evidence.marks("night")),
            "opened": "3.2.1-M" in steps,
            "merge": "3.2.1-P" in steps,
            "backup": evidence.owed.backup in steps,
            "mirror": repairs_the_array(evidence),
            "base-data": "3.3.1-A" in steps and not evidence.run.get("site"),
        }
    )


def _has_copies(run: Evidence) -> bool:
    expected = follows(run, "3.1.1-", "3.2.1-") or run.owed.backup or _required(run).total()
    recorded = run.run.get("schema", 0) >= WITH_COMPARISONS and purpose(run) != CHANGE
    return bool(run.marks("comparison") or (recorded and expected))


CHECKER = Checker(
    check, Text("Does every copy hold what its source held?", "各份拷贝的内容是否与源数据一致？"), when=_has_copies
)

"""The backup was restored and compared, with itself and with the database: a backup that was merely taken proves
nothing."""

from __future__ import annotations

from lab.core.errors import CannotJudge
from lab.core.text import Text
from lab.results.checkers.checker import (
    Checker,
)
from lab.results.run_data import Evidence
from lab.results.verdict import Finding, Outcome


def check(evidence: Evidence) -> Finding:
    """Fails where the backup is empty, lacks rows that the database had before it, or differs from its own restore.
    Unknown where the step of `owed.backup` recorded no figures. Passes where the rehearsal takes no backup."""
    clause = evidence.owed.backup
    if not clause:
        return Finding("proved-backup", Outcome.NOT_CHECKED, Text("this rehearsal has no backup", "本次演练不含备份"))
    backups = [
        mark.detail["backup"] for mark in evidence.marks("step") if mark.clause == clause and "backup" in mark.detail
    ]
    if not backups:
        raise CannotJudge(Text(f"The step {clause} recorded no figures of a backup", f"步骤 {clause} 没有记录备份数据"))
    backup = backups[-1]
    wrong = [str(text) for text in backup.get("missing", ())]
    if not backup["tables"] or not backup["rows_exported"] or not backup.get("counted", 1):
        wrong.append(Text("the backup is empty", "备份为空"))
    if backup["rows_exported"] != backup["rows_restored"]:
        wrong.append(
            Text("{} rows exported, {} restored", "导出 {} 行，恢复 {} 行").format(
                backup["rows_exported"], backup["rows_restored"]
            )
        )
    if backup["checksums_equal"] is not True:
        wrong.append(Text("the checksums differ", "校验和不一致"))
    summary = Text("{} tables, {} rows restored, {} differences", "{} 张表，恢复 {} 行，{} 处不一致").format(
        backup["tables"], backup["rows_restored"], len(wrong)
    )
    return Finding("proved-backup", Outcome.FAIL if wrong else Outcome.PASS, summary, dict(backup), tuple(wrong))


CHECKER = Checker(check, Text("Can the backup be restored in full?", "备份能否完整恢复？"))

"""The training record that an inspector is shown: a line for each person and drill, and room for signatures."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any

from lab.core.text import COLON, COMMA, Language, Text
from lab.plan.catalogue import read_catalogue
from lab.training.drills.debrief import VERDICTS
from lab.training.drills.drill import Drill, read_drills
from lab.training.drills.score import PASS_SCORE
from lab.training.drills.words import server_time

TITLE = Text("Training record: IT emergency plan", "信息系统应急预案培训演练记录")
# Heading and width in mm.
COLUMNS = {
    "date": (Text("Date", "日期"), 23),
    "department": (Text("Department", "科室"), 25),
    "staff_number": (Text("Staff no.", "工号"), 19),
    "who": (Text("Name", "姓名"), 22),
    "drill": (Text("Drill", "演练科目"), 38),
    "clause": (Text("Clause", "预案条款"), 30),
    "points": (Text("Score", "得分"), 13),
    "passed": (Text("Result", "结论"), 20),
    "hints": (Text("Hints", "提示次数"), 13),
    "attempts": (Text("Attempts", "演练次数"), 19),
    "instructor": (Text("Instructor", "教员"), 21),
}
CAUSE_VIEWED_NOTE = Text(
    "* The instructor's view of the cause was opened during this attempt.", "* 该次演练期间曾在教员视图中查看故障原因。"
)
RULES = Text(
    "Practised on a replica (database engine: {}). Each line is the best attempt. Half of the score is the patients' "
    "waiting and half the handling; {} of 100 pass, and any loss of data fails.",
    "演练在系统副本上进行（数据库引擎：{}）。每行为成绩最好的一次。"
    "患者等待和处置过程各占 50 分，{} 分合格；丢失数据即不合格。",
)
SIGNERS = (
    Text("Instructor's signature", "教员签名"),
    Text("Head of department's signature", "科室负责人签名"),
    Text("Date and stamp", "日期（盖章）"),
)
Entry = Mapping[str, Any]


def rows(entries: Sequence[Entry]) -> list[dict[str, str]]:
    """Return each person's best attempt at each drill, keyed like COLUMNS.

    Personal details that were given later also apply to earlier drills.
    """
    drills, attempts = {drill.id: drill for drill in read_drills()}, dict[tuple[str, ...], list[Entry]]()
    for entry in entries:
        first = next((other for other in entries if other["who"] == entry["who"] and other["staff_number"]), entry)
        completed = {**entry, **{name: entry[name] or first[name] for name in ("staff_number", "department")}}
        attempts.setdefault((completed["who"], completed["staff_number"], completed["drill"]), []).append(completed)
    return [_row(attempts[key], drills.get(key[-1])) for key in sorted(attempts, key=lambda key: key[:2])]


def _row(attempts: Sequence[Entry], drill: Drill | None) -> dict[str, str]:
    best = max(attempts, key=lambda entry: (entry["points"], entry["at"]))
    return {name: str(best.get(name, "")) for name in COLUMNS} | {
        "date": f"{server_time(best['at'], best['zone']):%Y-%m-%d}",
        "drill": COLON.join([read_catalogue().title(drill.procedure), drill.title]) if drill else best["drill"],
        "clause": _clauses(drill) if drill else "",
        "passed": VERDICTS[best["passed"]] + (" *" if best.get("looked") else ""),
        "attempts": str(len(attempts)),
    }


def _clauses(drill: Drill) -> str:
    """Format the drill's clauses in the plan's numbering, such as `3.1.1 C D E`."""
    plan = read_catalogue()
    letters = [plan.clause(step.clause).letter for step in drill.owed]
    return " ".join([plan.procedure(drill.procedure).clauses[0].section, *letters]).strip()


def record_pdf(entries: Sequence[Entry], hospital: str, language: Language) -> bytes:
    """Render the training record as an A4 landscape PDF. Unknown fields stay blank."""
    from lab.plan.paper.sheet import Sheet  # slow to import

    sheet, (heads, widths) = Sheet(TITLE, language, wide=True), zip(*COLUMNS.values(), strict=True)
    sheet.write(TITLE, size=18)
    sheet.write(COLON.join([Text("Hospital", "医院"), hospital or "_" * 40]), size=11)
    lines = [[*row.values(), ""] for row in rows(entries)]
    sheet.table([[*heads, Text("Signature", "本人签名")], *lines], [*widths, 24], padding=6)
    sheet.write(RULES.format(COMMA.join(sorted({entry.get("engine", "?") for entry in entries})), PASS_SCORE))
    if any(entry.get("looked") for entry in entries):
        sheet.write(CAUSE_VIEWED_NOTE)
    sheet.table([SIGNERS, [""] * len(SIGNERS)], padding=6, blank=8)
    return sheet.pdf()

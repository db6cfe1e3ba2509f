"""The merge only adds: everything that the main system had done before it is unchanged."""

from __future__ import annotations

from typing import Any

from lab.core.errors import CannotJudge
from lab.core.text import COMMA, Text
from lab.results.checkers.checker import (
    Checker,
    uses_the_emergency_system,
)
from lab.results.checkers.emergency_opened import MARK
from lab.results.run_data import Evidence, Row
from lab.results.verdict import Finding, Outcome

BEFORE = "main_before_merge"
GOES_ON = ("status",)  # what the main system's own business changes afterwards
TELLING = {"id", "kind"}  # a row without either cannot be told from the others of its operation


def check(evidence: Evidence) -> Finding:
    """Fails where a row that the main database had when it came back is gone, or has changed in a column that must stay
    as it was. Business from before the run is left to `right-data`. Unknown where the database was not read before
    the merge."""
    looked = (evidence.final or {}).get(BEFORE)
    if not looked:
        raise CannotJudge(Text("The main database was not read before the merge", "回并前没有读取主数据库"))
    now = {name: {_key(row): row for row in rows} for name, rows in (evidence.final or {}).items()}
    wrong = []
    for row in looked:
        table = str(row["table"])
        kept = now.get(table, {}).get(_key(row))
        if kept is None:
            wrong.append(Text("{} is no longer in {}", "{} 已不在 {} 中").format(row["op_key"], table))
        elif changed := _changed(row, kept):
            wrong.append(Text("{} in {}: {}", "{1} 中的 {0}：{2}").format(row["op_key"], table, COMMA.join(changed)))
    return Finding(
        "main-untouched",
        Outcome.FAIL if wrong else Outcome.PASS,
        Text(
            f"{len(looked)} rows of the main system, {len(wrong)} changed",
            f"主系统的 {len(looked)} 行数据中有 {len(wrong)} 行被改动",
        ),
        {"rows": len(looked), "faults": len(wrong)},
        tuple(wrong[:50]),
    )


def rows_before(final: Any) -> list[dict[str, Any]]:
    """The main system's own rows in the tables of the final reads, each with its table's name: what `check`
    compares."""
    return [
        {"table": table, **row}
        for table, rows in final.items()
        for row in rows
        if "op_key" in row and row.get("source") != MARK and TELLING & row.keys()
    ]


def _key(row: Row) -> tuple[Any, ...]:
    return row.get("op_key"), row.get("line_no"), row.get("id")


def _changed(before: Row, now: Row) -> list[str]:
    return [
        Text("{} was {}, is {}", "{} 原为 {}，现为 {}").format(name, value, now.get(name))
        for name, value in before.items()
        if name not in ("table", *GOES_ON) and now.get(name) != value
    ]


CHECKER = Checker(
    check,
    Text("Did the merge leave the main system's rows alone?", "数据合并是否未改动主系统原有的记录？"),
    "3.2.1-P",
    uses_the_emergency_system,
)

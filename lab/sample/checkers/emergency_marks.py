"""The merge: every acknowledged operation of the emergency system is in the main database once, with its mark on each
row, and nothing else has the mark."""

from __future__ import annotations

from collections.abc import Iterator

from lab.core.errors import CannotJudge
from lab.core.text import Text
from lab.results.checkers.checker import (
    Checker,
    uses_the_emergency_system,
)
from lab.results.checkers.emergency_opened import MARK, SYSTEM
from lab.results.history import acknowledged
from lab.results.run_data import Evidence
from lab.results.verdict import Finding, Outcome
from lab.sample.operations import OWN_TABLE


def check(evidence: Evidence) -> Finding:
    """Fails where such an operation is missing or doubled; one of its rows in any table lacks the mark; another
    system's row has the mark; ids of both systems overlap; or a repeated merge carried something over or listed a
    conflict. Rows that earlier days marked are ignored. Unknown where the emergency system acknowledged nothing, or the
    merge was not repeated."""
    records = [record for record in acknowledged(evidence.history) if record.server == SYSTEM]
    if not records:
        raise CannotJudge(Text("The emergency system acknowledged nothing", "应急系统没有确认任何业务"))
    again = [row for row in evidence.rows("emergency") if row.get("record") == "merged again"]
    if not again:
        raise CannotJudge(Text("The day was not merged a second time", "没有进行第二次回并"))
    keys = {record.key for record in records}
    before = {key for row in evidence.rows("emergency") for key in row.get("marked_before", ())}
    asked = {record.key for record in evidence.history if record.server == SYSTEM}
    wrong = [*_unmarked(evidence, keys), *_foreign(evidence, asked | before)]
    for operation, table in OWN_TABLE.items():
        rows = [row for row in evidence.rows(table) if row["op_key"] not in before]
        marked = [row["op_key"] for row in rows if row["source"] == MARK]
        wanted = {record.key for record in records if record.operation == operation}
        wrong += [
            Text(f"{key} is not in {table} with the emergency mark", f"{table} 中没有带应急标记的 {key}")
            for key in sorted(wanted - set(marked))
        ]
        wrong += [
            Text("{} is in {} {} times", "{} 在 {} 中出现 {} 次").format(key, table, marked.count(key))
            for key in set(marked)
            if marked.count(key) > 1
        ]
        wrong += _overlap(table, rows)
    for row in again:
        wrong += (
            [Text("merging again carried {} operations over", "再次回并又带入了 {} 笔业务").format(row["new"])]
            if row["new"]
            else []
        )
        wrong += [
            Text("left to settle: {}: {}", "待人工处理：{}：{}").format(one["op_key"], one["why"])
            for one in row["conflicts"]
        ]
    return Finding(
        "emergency-marks",
        Outcome.FAIL if wrong else Outcome.PASS,
        Text(
            f"{len(records)} operations of the emergency system, {len(wrong)} problems",
            f"应急系统办理 {len(records)} 笔业务，{len(wrong)} 处问题",
        ),
        {"operations": len(records), "faults": len(wrong)},
        tuple(wrong[:50]),
    )


def _unmarked(evidence: Evidence, keys: set[str]) -> Iterator[str]:
    for table, rows in (evidence.final or {}).items():
        for row in rows:
            if row.get("op_key") in keys and row.get("source", MARK) != MARK:
                yield Text("{} in {} lacks the emergency mark", "{1} 中的 {0} 缺少应急标记").format(
                    row["op_key"], table
                )


def _foreign(evidence: Evidence, own: set[str]) -> Iterator[str]:
    for table, rows in (evidence.final or {}).items():
        for row in rows:
            if row.get("source") == MARK and row["op_key"] not in own:
                yield Text(
                    "{} in {} has the emergency mark but is not from the emergency system",
                    "{1} 中的 {0} 带有应急标记，却并非来自应急系统",
                ).format(row["op_key"], table)


def _overlap(table: str, rows: object) -> list[str]:
    """Sequences raised by 100,000: no id of the main system's later rows is among the emergency system's."""
    own_rows = list(rows) if isinstance(rows, tuple | list) else []
    marked = [row["id"] for row in own_rows if row["source"] == MARK]
    main = [row["id"] for row in own_rows if row["source"] == "MAIN"]
    if not marked or not main:
        return []
    inside = [one for one in main if min(marked) <= one <= max(marked)]
    return (
        [
            Text(
                f"{table}: {len(inside)} ids of the main system lie in the emergency system's range",
                f"{table}：主系统有 {len(inside)} 个编号落在应急系统的号段内",
            )
        ]
        if inside
        else []
    )


CHECKER = Checker(
    check,
    Text("Was all emergency business merged once, and marked?", "应急业务是否全部合并且带有标记？"),
    "3.2.1-P",
    uses_the_emergency_system,
)

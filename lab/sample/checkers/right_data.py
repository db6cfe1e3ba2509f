"""The database at the end is the one before plus the ledger's operations: every table and column, master data too."""

from __future__ import annotations

import json
from collections import defaultdict
from collections.abc import Iterator
from typing import Any

from lab.core.text import COMMA, Text, labelled
from lab.results.checkers.checker import CHANGE, Checker, has_states, purpose
from lab.results.checkers.emergency_opened import MARK
from lab.results.run_data import Evidence, Row
from lab.results.verdict import Finding, Outcome
from lab.sample.checkers.books import KEYS, BookEntry, Impossible, Tables
from lab.sample.checkers.carried_out import carried_out
from lab.sample.checkers.rules import PAPER, RULES
from lab.sample.his.audit import checksum

# New rows count in these, and in every table in which the model has rows. A table that a release adds for itself is
# unknown to the model, but what it held before must stay.
MASTER_DATA = ("drugs", "insurance_types", "insured_persons", "merged_operations", "emergency_openings")
NOT_COMPARED = ("health_checks", PAPER)  # every health check rewrites its row


def check(evidence: Evidence) -> Finding:
    """Fails where a row or a cell differs from the reference model's (`rules.py`), a desk was told something else, or
    an operation was carried out against the rules. While `lab verify` makes a change, which may alter master data and
    rules at any moment, only earlier business is compared. Unknown where the data were not read before and after."""
    tables = evidence.states["tables"]
    before, books, stored = (
        Tables({name: rows[side] for name, rows in tables.items()}) for side in ("before", "before", "after")
    )
    if purpose(evidence) == CHANGE:
        wrong = list(_earlier_business(before, stored))
    else:
        refuted = [
            text for one in carried_out(evidence, before, stored) for text in _enter(BookEntry(books, stored, one))
        ]
        known = [
            name for name in list(books.rows) if name not in NOT_COMPARED and (name in MASTER_DATA or books.rows[name])
        ]
        wrong = [*refuted, *(text for name in known for text in _table(name, books, stored)), *_shelves(before, stored)]
        wrong += _final_reads(evidence)
    rows = sum(len(table["after"]) + table["unchanged"] for table in tables.values())
    return Finding(
        "right-data",
        Outcome.FAIL if wrong else Outcome.PASS,
        Text(
            "{} rows of {} tables compared with the model, {} differences",
            "{1} 张表的 {0} 行数据与模型比对，{2} 处不一致",
        ).format(rows, len(tables), len(wrong)),
        {"rows": rows, "differences": len(wrong)},
        tuple(wrong[:50]),
    )


def _enter(entry: BookEntry) -> Iterator[str]:
    operation = entry.operation
    own = {"op_key": operation.key, "source": operation.source}
    moment = entry.moment(entry.given("operations", "created_at"))
    program = {"instance": operation.answer["instance"]} if "instance" in operation.answer else {}
    entry.books.add("operations", {**own, **program, "kind": operation.kind, "created_at": moment})
    if operation.source == MARK:
        entry.books.add("merged_operations", own)
    try:
        due = RULES[operation.kind](entry, operation.request)
    except Impossible as why:
        yield Text("{} {} was carried out, but {}", "{} {} 已执行，但 {}").format(operation.kind, operation.key, why)
        return
    kept = json.loads(entry.given("operations", "answer") or "{}")
    for who, right, told in (
        (Text("the desk was", "窗口得到"), due, operation.answer),
        (Text("a retry would be", "重试将得到"), operation.answer, kept),
    ):
        for text in () if told.items() <= right.items() else _cells(right, told):
            yield Text("{} {}{}: {} told {}", "{} {}{}：{}的应答是 {}").format(
                operation.kind, operation.key, _whose(due, entry.books), who, text
            )


def _cells(due: Row, found: Row) -> Iterator[str]:
    """The differences in what both have."""
    for name, value in due.items():
        if name == "lines" and len(value) == len(found.get(name, ())):
            yield from (text for pair in zip(value, found[name], strict=True) for text in _cells(*pair))
        elif found.get(name, value) != value:
            yield Text("{} {} instead of {}", "{} 为 {}，应为 {}").format(name, found[name], value)


def _table(name: str, books: Tables, stored: Tables) -> Iterator[str]:
    left = defaultdict(list)
    for row in stored.rows[name]:
        left[_key(name, row)].append(row)
    for due in books.rows[name]:
        rows = left[_key(name, due)]
        if not rows:
            yield Text("{} is missing", "缺少 {}").format(_called(name, due, books))
        elif not due.items() <= (found := rows.pop()).items():
            yield labelled(
                _called(name, due, books), COMMA.join(_cells(due, found)) or Text("a column is gone", "少了一列")
            )
    yield from (
        Text("{} was made by no operation", "{} 没有对应的业务").format(_called(name, row, books))
        for rows in left.values()
        for row in rows
    )


def _key(table: str, row: Row) -> tuple[Any, ...]:
    return tuple(map(row.get, KEYS.get(table, ("id",))))


def _called(table: str, row: Row, books: Tables) -> str:
    """`registration 7788 of 李娜`."""
    number = "/".join(str(part or row.get("op_key")) for part in _key(table, row))
    whose = _whose({"patient_id": row["id"]} if table == "patients" else row, books)
    return f"{table.removesuffix('s').replace('_', ' ')} {row.get('invoice_no', number)}{whose}"


def _whose(row: Row, books: Tables) -> str:
    for parent in ("patient", "registration", "prescription", "examination", "invoice", "dispensing", "admission"):
        if number := row.get(f"{parent}_id"):
            for found in books.all(f"{parent}s", id=number):
                return Text(" of {}", "（{}）").format(found["name"]) if parent == "patient" else _whose(found, books)
    return ""


def _shelves(before: Tables, stored: Tables) -> Iterator[str]:
    """In whatever order the pharmacists worked, each movement begins at a level at which another one ended. A merge
    may have waited for a stocktaking in between."""
    for old in before.rows["stock"]:
        shelf = {name: old[name] for name in KEYS["stock"]}
        moves = stored.all("stock_movements", **shelf)
        begins = [move["on_hand_after"] - move["quantity"] for move in moves]
        begins.append(old["on_hand"] + sum(move["quantity"] for move in moves))
        ends = [old["on_hand"], *(move["on_hand_after"] for move in moves)]
        if sorted(begins) != sorted(ends) and all(move["source"] != MARK for move in moves):
            yield Text(
                "{}: the levels of its movements do not follow from each other", "{}：各次出入库的结存前后不衔接"
            ).format(_called("stock", old, before))


def _final_reads(evidence: Evidence) -> Iterator[str]:
    """The other checkers read final.json, which must be of the same database at the same moment."""
    for name, table in evidence.states["tables"].items():
        if name not in (evidence.final or {}):
            continue
        if "checksum" in table and table["checksum"] != checksum(evidence.rows(name), but=table["after"]):
            yield Text(
                "earlier rows in the final reads of {} are not as they were", "{} 的最终数据中，以前的记录与原来不同"
            ).format(name)
        if name != "daily_charges":  # of which it has only the first lines
            rows = {_key(name, row): row for row in evidence.rows(name)}
            whole = len(evidence.rows(name)) == len(table["after"]) + table["unchanged"]  # money, and in older runs
            earlier = {_key(name, row): row for row in table["before"]}
            due = [row for row in table["after"] if whole or earlier.get(_key(name, row)) != row]
            same = whole or len(evidence.rows(name)) == len(due)
            pairs = ((row, rows.get(_key(name, row))) for row in due)
            if not same or any(final is None or any(_cells(final, row)) for row, final in pairs):
                yield Text(
                    "the final reads of {} are not of this run's end", "{} 的最终数据不是本次演练结束时读取的"
                ).format(name)


def _earlier_business(before: Tables, stored: Tables) -> Iterator[str]:
    for name, rows in list(before.rows.items()):
        now = {_key(name, row): row for row in stored.rows[name]}
        for row in (one for one in rows if "op_key" in one):
            lasting = {column: value for column, value in row.items() if column != "status" and value is not None}
            found = now.get(_key(name, row))
            yield from (
                labelled(_called(name, row, before), text) for text in (_cells(lasting, found) if found else ["gone"])
            )


CHECKER = Checker(
    check,
    Text("Is the whole database what it should be?", "整个数据库是否与应有的状态一致？"),
    when=has_states,
    drills=True,
)

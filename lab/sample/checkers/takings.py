"""The cashiers' takings before, during and after the use of the emergency system: kept apart, and adding up."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterator
from decimal import Decimal

from lab.core.errors import CannotJudge
from lab.core.terms import term
from lab.core.text import COMMA, Text
from lab.results.checkers.checker import (
    Checker,
    uses_the_emergency_system,
)
from lab.results.checkers.emergency_opened import DECISION, MARK, SYSTEM
from lab.results.history import Phase
from lab.results.run_data import Evidence, Row
from lab.results.verdict import Finding, Outcome
from lab.sample.checkers.amounts import amount

PERIODS = ("before", "during", "after")
MONEY = (("invoices", 1), ("refunds", -1))


def check(evidence: Evidence) -> Finding:
    """Fails where a cashier's takings of one of PERIODS differ from the rows of the main database, do not add up to the
    total, or lack something that the emergency system took; and where an operation that was confirmed to a cashier is
    in another period than the desk's ledger says. Unknown where the takings were not calculated."""
    reports = [row for row in evidence.rows("emergency") if row.get("record") == "takings"]
    if not reports:
        raise CannotJudge(Text("The takings were not calculated", "没有统计收款"))
    report = reports[-1]
    declared = str(report["since"])
    wrong = [*report["differences"], *_apart(evidence, report, declared), *_by_ledger(evidence, declared)]
    wrong += [
        Text("cashier {}: the periods do not add up to {}", "收费员 {}：各时段之和不等于 {}").format(
            cashier, own["total"]
        )
        for cashier, own in report["cashiers"].items()
        if sum((amount(own[period]) for period in PERIODS), Decimal(0)) != amount(own["total"])
    ]
    sums = {period: sum((amount(own[period]) for own in report["cashiers"].values()), Decimal(0)) for period in PERIODS}
    return Finding(
        "takings",
        Outcome.FAIL if wrong else Outcome.PASS,
        COMMA.join(Text("{} {} yuan", "{} {} 元").format(term(period), total) for period, total in sums.items())
        + Text(f", {len(wrong)} problems", f"，{len(wrong)} 处问题"),
        {period: str(total) for period, total in sums.items()},
        tuple(wrong[:50]),
    )


def _period(row: Row, declared: str) -> str:
    if row["source"] == MARK:
        return "during"
    return "before" if row["taken_at"] < declared else "after"


def _of_the_day(row: Row, declared: str) -> bool:
    return str(row["taken_at"]) >= (declared if row["source"] == MARK else declared[:10])


def _apart(evidence: Evidence, report: Row, declared: str) -> Iterator[str]:
    books: dict[tuple[str, str], Decimal] = defaultdict(Decimal)
    for table, sign in MONEY:
        for row in evidence.rows(table):
            if _of_the_day(row, declared):
                books[str(row["cashier"]), _period(row, declared)] += sign * amount(row["patient_share"])
    for cashier in sorted({name for name, _ in books} | report["cashiers"].keys()):
        own = report["cashiers"].get(cashier, {})
        for period in PERIODS:
            if amount(own.get(period, "0.00")) != books[cashier, period]:
                yield Text(
                    "cashier {}, {}: {} reported, {} in the books", "收费员 {}，{}：报表为 {}，账面为 {}"
                ).format(cashier, term(period), own.get(period), books[cashier, period])


def _by_ledger(evidence: Evidence, declared: str) -> Iterator[str]:
    """Operations that, by the time of their confirmation, can only belong to certain periods."""
    decisions = [mark.time for mark in evidence.marks("decision") if mark.name == DECISION]
    if not decisions:
        return
    of_the_day = (row for table, _ in MONEY for row in evidence.rows(table) if _of_the_day(row, declared))
    rows = {row["op_key"]: _period(row, declared) for row in of_the_day}
    asked = {record.key: record.time for record in reversed(evidence.history) if record.phase is Phase.INVOKE}
    for record in evidence.history:
        if record.phase is not Phase.OK or record.key not in rows:
            continue
        possible = {"during"} if record.server == SYSTEM else {"before", "after"}
        possible -= {"after"} if record.time < decisions[0] else set()
        possible -= {"before"} if asked.get(record.key, record.time) > decisions[-1] else set()
        if rows[record.key] not in possible:
            yield Text(
                "{} is counted in the takings {}, but was done at {:.1f} s",
                "{} 计入了“{}”时段的收款，实际办理于第 {:.1f} 秒",
            ).format(record.key, term(rows[record.key]), record.time)


CHECKER = Checker(
    check,
    Text("Were the takings of each period kept apart?", "各时段的收款是否分开结算？"),
    "3.2.1-P",
    uses_the_emergency_system,
)

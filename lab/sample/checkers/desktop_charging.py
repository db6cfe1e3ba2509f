"""Charging on the cashiers' PCs: the right prices, the right people, and all of it in the main system afterwards."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator, Sequence
from decimal import Decimal

from lab.core.terms import term
from lab.core.text import Text, labelled
from lab.results.checkers.checker import (
    Checker,
    works_offline,
)
from lab.results.run_data import Evidence, Row
from lab.results.verdict import Finding, Outcome
from lab.sample.checkers.amounts import amount

KINDS = {"printed", "handwritten"}
MONEY = ("total", "insurance_share", "patient_share")


def check(evidence: Evidence) -> Finding:
    """Fails where a PC did not use the newest export's prices or did not load them at log-on; a charge of drugs has no
    pharmacist, an insured patient no card and unit number, or another patient no name; a kind of prescription is
    missing; a shift's drawer does not balance, or its takings from before the switch were not kept apart; a number was
    used twice; or the main system does not have every charge exactly once and to the cent. Fails without a charge.
    Unknown without the PCs' records."""
    rows = evidence.rows("desktop")
    charges = [row for row in rows if row["record"] == "charge"]
    pcs = [row for row in rows if row["record"] == "pc"]
    wrong = [
        *(problem for pc in pcs for problem in _pc(pc)),
        *(problem for charge in charges for problem in _charge(charge)),
        *_kinds(charges),
        *_drawers([row for row in rows if row["record"] == "shift"]),
        *_numbers(charges),
        *_imported(charges, evidence.rows("invoices")),
    ]
    wrong += [] if charges else [Text("nothing was charged on a PC", "没有单机收费")]
    yuan = sum((amount(row["total"]) for row in charges), Decimal(0))
    return Finding(
        "desktop-charging",
        Outcome.FAIL if wrong else Outcome.PASS,
        Text("{} charges on {} PCs, {} yuan, {} problems", "{1} 台单机收费 {0} 笔，共 {2} 元，{3} 处问题").format(
            len(charges), len(pcs), yuan, len(wrong)
        ),
        {"charges": len(charges), "pcs": len(pcs), "yuan": str(yuan), "faults": len(wrong)},
        tuple(wrong[:50]),
    )


def _pc(pc: Row) -> Iterator[Text]:
    name, versions, exported = pc["pc"], pc["versions"], pc["exported"]
    if versions.get("log-on") != exported[0]:
        yield Text("{}: log-on loaded version {}, but {} was exported", "{}：登录时载入版本 {}，而导出的是 {}").format(
            name, versions.get("log-on"), exported[0]
        )
    if versions.get("approved") != exported[-1]:
        yield Text("{}: version {} was approved, but the newest is {}", "{}：核准的版本是 {}，而最新的是 {}").format(
            name, versions.get("approved"), exported[-1]
        )
    if pc["new_when_imported_again"]:
        yield Text("{}: the second import added {} charges again", "{}：第二次导入又增加了 {} 笔收费").format(
            name, pc["new_when_imported_again"]
        )
    yield from (labelled(name, problem) for problem in [*pc["conflicts"], *pc["audit_problems"]])


def _charge(charge: Row) -> Iterator[Text]:
    name = Text("invoice {}", "发票 {}").format(charge["invoice_no"])
    if any(line["drug_id"] for line in charge["lines"]) and not charge["pharmacist_id"]:
        yield Text("{}: drugs were priced without the pharmacy", "{}：药品未经药房划价").format(name)
    if charge["insurance_type"] and not (charge["insurance_no"] and charge["unit_no"]):
        yield Text("{}: an insured patient without card and unit number", "{}：医保患者缺少卡号和单位编号").format(name)
    if not charge["insurance_type"] and not charge["patient_name"]:
        yield Text("{}: a patient without a name", "{}：患者没有姓名").format(name)


def _kinds(charges: Sequence[Row]) -> list[Text]:
    missing = KINDS - {row["prescription_kind"] for row in charges}
    insured = {bool(row["insurance_type"]) for row in charges}
    problems = [
        Text("no {} prescription was charged", "没有对{}处方收费").format(term(kind)) for kind in sorted(missing)
    ]
    return problems + (
        []
        if len(insured) == 2 or not charges
        else [Text("insured and uninsured patients were not both charged", "收费未同时涵盖医保和自费患者")]
    )


def _drawers(shifts: Sequence[Row]) -> Iterator[Text]:
    for shift in shifts:
        name = Text("{} shift {}", "{} 班次 {}").format(shift["pc"], shift["shift"])
        if shift["closed_at"] is None:
            yield Text("{} was never closed", "{} 未结账").format(name)
        elif amount(shift["difference"]) != 0:
            yield Text("{}: the drawer is off by {} yuan", "{}：现金相差 {} 元").format(name, shift["difference"])
        if shift["cash_before"] is None:
            yield Text(
                "{}: the takings from before the switch were not kept apart", "{}：切换前的收款没有分开存放"
            ).format(name)


def _numbers(charges: Sequence[Row]) -> Iterator[Text]:
    used = Counter(row["invoice_no"] for row in charges)
    yield from (
        Text(f"invoice {number} was used {times} times", f"发票 {number} 使用了 {times} 次")
        for number, times in used.items()
        if times > 1
    )


def _imported(charges: Sequence[Row], invoices: Sequence[Row]) -> Iterator[Text]:
    stored: dict[str, list[Row]] = {}
    for row in invoices:
        stored.setdefault(row["op_key"], []).append(row)
    for charge in charges:
        rows = stored.get(charge["op_key"], [])
        if len(rows) != 1:
            yield Text(
                "invoice {} is {} times in the main system instead of once", "发票 {} 在主系统中出现 {} 次，应为 1 次"
            ).format(charge["invoice_no"], len(rows))
        elif any(amount(rows[0][name]) != amount(charge[name]) for name in MONEY):
            yield Text("invoice {}: the amounts in the main system differ", "发票 {}：主系统中的金额不一致").format(
                charge["invoice_no"]
            )


CHECKER = Checker(
    check,
    Text("Were the PCs' charges right, and all imported?", "单机收费是否正确并已全部导入？"),
    "3.3.1",
    works_offline,
)

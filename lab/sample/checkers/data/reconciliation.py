"""Data (RPO): checkers for invoice numbers, and for the data merged or imported from a fallback system."""

from __future__ import annotations

import re
from collections import Counter, defaultdict
from collections.abc import Iterable, Iterator, Sequence
from decimal import Decimal
from itertools import pairwise

from lab.core.errors import CannotJudge
from lab.core.terms import term
from lab.core.text import Text, labelled
from lab.results.checkers.checker import Heading, checker, uses_the_emergency_system, works_offline
from lab.results.checkers.procedure import EMERGENCY_SERVER, EMERGENCY_SOURCE
from lab.results.history import acknowledged
from lab.results.run_data import Row, RunData
from lab.results.verdict import Finding, Outcome
from lab.sample.checkers.books import amount
from lab.sample.operations import OPERATION_TABLES

RUN_KEY_PREFIX = re.compile("[0-9a-f]{8}-")  # what the keys of a rehearsal's operations begin with


@checker(Heading.DATA, Text("Is no invoice number repeated or skipped?", "发票号是否无重号、无跳号？"), drills=True)
def check_invoice_numbers(evidence: RunData) -> Finding:
    """Check that no invoice number is repeated or skipped.

    Fails if a number occurs twice, or a roll has a gap between its first and last used number that is no spoiled form
    (`spoiled_invoices` of the final reads). A gap before a number of an earlier run was judged with that one. Unknown
    without final reads or for a number that ends in no digits.
    """
    rows = evidence.rows("invoices")
    run_prefix = str((evidence.run.get("parameters") or {}).get("run", ""))
    problems = [*_repeated_numbers(rows), *_skipped_numbers(rows, _voided_numbers(evidence), run_prefix)]
    return Finding(
        "invoice-numbers",
        Outcome.FAIL if problems else Outcome.PASS,
        Text("{} numbers on {} rolls, {} problems", "{1} 卷发票共 {0} 个号码，{2} 处问题").format(
            len(rows), len({row["roll"] for row in rows}), len(problems)
        ),
        {"numbers": len(rows), "faults": len(problems)},
        tuple(problems[:50]),
    )


def _repeated_numbers(rows: Iterable[Row]) -> list[str]:
    counts = Counter(str(row["invoice_no"]) for row in rows)
    return [
        Text(f"invoice {number} is used {n} times", f"发票 {number} 使用了 {n} 次")
        for number, n in counts.items()
        if n > 1
    ]


def _voided_numbers(run_data: RunData) -> set[int]:
    return {int(row["invoice_no"]) for row in (run_data.final or {}).get("spoiled_invoices", ())}


def _skipped_numbers(rows: Iterable[Row], spoiled: set[int], run: str) -> list[str]:
    """Report gaps in the invoice rolls. `run` is the prefix of this run's operation keys."""
    rolls: dict[str, dict[int, bool]] = defaultdict(dict)
    for row in rows:
        key = str(row.get("op_key", ""))
        rolls[str(row["roll"])][_numeric_part(row["invoice_no"])] = key.startswith(run) or not RUN_KEY_PREFIX.match(key)
    return [
        Text("roll {}: {} is skipped", "发票卷 {}：跳过了 {}").format(roll, number)
        for roll, used in rolls.items()
        for before, after in pairwise(sorted(used))
        if used[after]
        for number in sorted(set(range(before + 1, after)) - spoiled)[:20]
    ]


def _numeric_part(invoice_no: object) -> int:
    digits = re.search(r"\d+$", str(invoice_no))
    if not digits:
        raise CannotJudge(
            Text(f"Invoice number {invoice_no!r} does not end in digits", f"发票号 {invoice_no!r} 不以数字结尾")
        )
    return int(digits.group())


@checker(
    Heading.DATA,
    Text("Was all emergency business merged once, and marked?", "应急业务是否全部合并且带有标记？"),
    "3.2.1-P",
    uses_the_emergency_system,
)
def check_emergency_marks(evidence: RunData) -> Finding:
    """Check that each acknowledged operation of the emergency system was merged once, and marked in `source`.

    Fails if such an operation is missing or doubled; one of its rows in any table lacks the mark; another system's row
    has the mark; ids of both systems overlap; or a repeated merge carried something over or listed a conflict. Rows
    that earlier days marked are ignored. Unknown if the emergency system acknowledged nothing, or the merge was not
    repeated.
    """
    records = [record for record in acknowledged(evidence.history) if record.server == EMERGENCY_SERVER]
    if not records:
        raise CannotJudge(Text("The emergency system acknowledged nothing", "应急系统没有确认任何业务"))
    again = [row for row in evidence.rows("emergency") if row.get("record") == "merged again"]
    if not again:
        raise CannotJudge(Text("The day was not merged a second time", "没有进行第二次回并"))
    keys = {record.key for record in records}
    before = {key for row in evidence.rows("emergency") for key in row.get("marked_before", ())}
    requested = {record.key for record in evidence.history if record.server == EMERGENCY_SERVER}
    problems = [*_unmarked_rows(evidence, keys), *_wrongly_marked_rows(evidence, requested | before)]
    for operation, table in OPERATION_TABLES.items():
        rows = [row for row in evidence.rows(table) if row["op_key"] not in before]
        marked = [row["op_key"] for row in rows if row["source"] == EMERGENCY_SOURCE]
        wanted = {record.key for record in records if record.operation == operation}
        problems += [
            Text(f"{key} is not in {table} with the emergency mark", f"{table} 中没有带应急标记的 {key}")
            for key in sorted(wanted - set(marked))
        ]
        problems += [
            Text("{} is in {} {} times", "{} 在 {} 中出现 {} 次").format(key, table, marked.count(key))
            for key in set(marked)
            if marked.count(key) > 1
        ]
        problems += _id_range_overlap(table, rows)
    for row in again:
        problems += (
            [Text("merging again carried {} operations over", "再次回并又带入了 {} 笔业务").format(row["new"])]
            if row["new"]
            else []
        )
        problems += [
            Text("left to settle: {}: {}", "待人工处理：{}：{}").format(conflict["op_key"], conflict["why"])
            for conflict in row["conflicts"]
        ]
    return Finding(
        "emergency-marks",
        Outcome.FAIL if problems else Outcome.PASS,
        Text(
            f"{len(records)} operations of the emergency system, {len(problems)} problems",
            f"应急系统办理 {len(records)} 笔业务，{len(problems)} 处问题",
        ),
        {"operations": len(records), "faults": len(problems)},
        tuple(problems[:50]),
    )


def _unmarked_rows(run_data: RunData, keys: set[str]) -> Iterator[str]:
    for table, rows in (run_data.final or {}).items():
        for row in rows:
            if row.get("op_key") in keys and row.get("source", EMERGENCY_SOURCE) != EMERGENCY_SOURCE:
                yield Text("{} in {} lacks the emergency mark", "{1} 中的 {0} 缺少应急标记").format(
                    row["op_key"], table
                )


def _wrongly_marked_rows(run_data: RunData, emergency_keys: set[str]) -> Iterator[str]:
    for table, rows in (run_data.final or {}).items():
        for row in rows:
            if row.get("source") == EMERGENCY_SOURCE and row["op_key"] not in emergency_keys:
                yield Text(
                    "{} in {} has the emergency mark but is not from the emergency system",
                    "{1} 中的 {0} 带有应急标记，却并非来自应急系统",
                ).format(row["op_key"], table)


def _id_range_overlap(table: str, rows: object) -> list[str]:
    """Report ids of the main system in the emergency system's range, which the raised sequences must prevent."""
    own_rows = list(rows) if isinstance(rows, tuple | list) else []
    marked = [row["id"] for row in own_rows if row["source"] == EMERGENCY_SOURCE]
    main = [row["id"] for row in own_rows if row["source"] == "MAIN"]
    if not marked or not main:
        return []
    inside = [row_id for row_id in main if min(marked) <= row_id <= max(marked)]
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


PRESCRIPTION_KINDS = {"printed", "handwritten"}
MONEY_COLUMNS = ("total", "insurance_share", "patient_share")


@checker(
    Heading.DATA,
    Text("Were the PCs' charges right, and all imported?", "单机收费是否正确并已全部导入？"),
    "3.3.1",
    works_offline,
)
def check_desktop_charging(evidence: RunData) -> Finding:
    """Check that offline charges on the cashiers' PCs were correct and all imported.

    Fails if a PC did not use the newest export's prices or did not load them at log-on; a charge of drugs has no
    pharmacist, an insured patient no card and unit number, or another patient no name; a kind of prescription is
    missing; a shift's drawer does not balance, or its takings from before the switch were not kept apart; a number was
    used twice; or the main system does not have every charge exactly once and to the cent. Fails without a charge.
    Unknown without the PCs' records.
    """
    rows = evidence.rows("desktop")
    charges = [row for row in rows if row["record"] == "charge"]
    pcs = [row for row in rows if row["record"] == "pc"]
    problems = [
        *(problem for pc in pcs for problem in _pc_problems(pc)),
        *(problem for charge in charges for problem in _charge_problems(charge)),
        *_missing_charge_kinds(charges),
        *_cash_drawer_problems([row for row in rows if row["record"] == "shift"]),
        *_repeated_pc_numbers(charges),
        *_import_problems(charges, evidence.rows("invoices")),
    ]
    problems += [] if charges else [Text("nothing was charged on a PC", "没有单机收费")]
    yuan = sum((amount(row["total"]) for row in charges), Decimal(0))
    return Finding(
        "desktop-charging",
        Outcome.FAIL if problems else Outcome.PASS,
        Text("{} charges on {} PCs, {} yuan, {} problems", "{1} 台单机收费 {0} 笔，共 {2} 元，{3} 处问题").format(
            len(charges), len(pcs), yuan, len(problems)
        ),
        {"charges": len(charges), "pcs": len(pcs), "yuan": str(yuan), "faults": len(problems)},
        tuple(problems[:50]),
    )


def _pc_problems(pc: Row) -> Iterator[Text]:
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


def _charge_problems(charge: Row) -> Iterator[Text]:
    name = Text("invoice {}", "发票 {}").format(charge["invoice_no"])
    if any(line["drug_id"] for line in charge["lines"]) and not charge["pharmacist_id"]:
        yield Text("{}: drugs were priced without the pharmacy", "{}：药品未经药房划价").format(name)
    if charge["insurance_type"] and not (charge["insurance_no"] and charge["unit_no"]):
        yield Text("{}: an insured patient without card and unit number", "{}：医保患者缺少卡号和单位编号").format(name)
    if not charge["insurance_type"] and not charge["patient_name"]:
        yield Text("{}: a patient without a name", "{}：患者没有姓名").format(name)


def _missing_charge_kinds(charges: Sequence[Row]) -> list[Text]:
    missing = PRESCRIPTION_KINDS - {row["prescription_kind"] for row in charges}
    insured = {bool(row["insurance_type"]) for row in charges}
    problems = [
        Text("no {} prescription was charged", "没有对{}处方收费").format(term(kind)) for kind in sorted(missing)
    ]
    return problems + (
        []
        if len(insured) == 2 or not charges
        else [Text("insured and uninsured patients were not both charged", "收费未同时涵盖医保和自费患者")]
    )


def _cash_drawer_problems(shifts: Sequence[Row]) -> Iterator[Text]:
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


def _repeated_pc_numbers(charges: Sequence[Row]) -> Iterator[Text]:
    used = Counter(row["invoice_no"] for row in charges)
    yield from (
        Text(f"invoice {number} was used {times} times", f"发票 {number} 使用了 {times} 次")
        for number, times in used.items()
        if times > 1
    )


def _import_problems(charges: Sequence[Row], invoices: Sequence[Row]) -> Iterator[Text]:
    stored: dict[str, list[Row]] = {}
    for row in invoices:
        stored.setdefault(row["op_key"], []).append(row)
    for charge in charges:
        rows = stored.get(charge["op_key"], [])
        if len(rows) != 1:
            yield Text(
                "invoice {} is {} times in the main system instead of once", "发票 {} 在主系统中出现 {} 次，应为 1 次"
            ).format(charge["invoice_no"], len(rows))
        elif any(amount(rows[0][name]) != amount(charge[name]) for name in MONEY_COLUMNS):
            yield Text("invoice {}: the amounts in the main system differ", "发票 {}：主系统中的金额不一致").format(
                charge["invoice_no"]
            )

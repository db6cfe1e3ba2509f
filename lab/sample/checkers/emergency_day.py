"""The day on the emergency system: every department's own rule was kept."""

from __future__ import annotations

from lab.core.errors import CannotJudge
from lab.core.text import Text
from lab.results.checkers.checker import (
    Checker,
    uses_the_emergency_system,
)
from lab.results.checkers.emergency_opened import SYSTEM
from lab.results.history import acknowledged
from lab.results.run_data import Evidence, Row
from lab.results.verdict import Finding, Outcome

REFUSED = "emergency_outpatients_only"
RECORDS = ("opening", "queue", "free", "by-hand", "reconciliation", "inpatient", "banner", "cashier")


def check(evidence: Evidence) -> Finding:
    """Fails where a patient was called out of the order of the slips; a cashier's first invoice does not have the
    number that was set; a registration was not free, or under another card; an inpatient was served; a page does not
    give the date of its data; or drugs dispensed by hand were not settled piece by piece and signed for. Unknown where
    the day was not recorded."""
    day: dict[str, list[Row]] = {}
    for row in evidence.rows("emergency"):
        day.setdefault(str(row["record"]), []).append(row)
    missing = [name for name in RECORDS if name not in day]
    if missing:
        raise CannotJudge(
            Text("The record of the day on the emergency system lacks {}", "应急系统的运行记录缺少 {}").format(
                ", ".join(missing)
            )
        )
    wrong = [
        *_queue(day["queue"][0]),
        *_cashiers(evidence, day["cashier"]),
        *_free(day["free"][0]),
        *_by_hand(day["by-hand"][0]),
        *_inpatients(day["inpatient"][0]),
        *_banner(day["banner"][0], day["opening"][0]),
        *_reconciled(day["by-hand"][0], day["reconciliation"][0]),
    ]
    return Finding(
        "emergency-day",
        Outcome.FAIL if wrong else Outcome.PASS,
        Text(f"{len(wrong)} rules broken", f"违反 {len(wrong)} 条规定"),
        details=tuple(wrong),
    )


def _queue(row: Row) -> list[Text]:
    called = sorted(row["called"], key=lambda pair: pair[1])
    slips = [slip for slip, _ in called]
    wrong = [] if slips else [Text("no patient was called", "没有叫号")]
    return (
        wrong
        if slips == sorted(slips)
        else [*wrong, Text("patients were not called by the time on their slips", "没有按挂号单上的时间叫号")]
    )


def _cashiers(evidence: Evidence, rows: list[Row]) -> list[Text]:
    charges = [r for r in acknowledged(evidence.history) if r.server == SYSTEM and r.operation == "charge"]
    wrong = []
    for row in rows:
        numbers = [
            int((r.response or {})["invoice_no"])
            for r in charges
            if (r.response or {}).get("cashier_id") == row["cashier"]
        ]
        if numbers and min(numbers) != row["set_to"]:
            wrong.append(
                Text(
                    "cashier {} set invoice number {} but began with {}",
                    "收费员 {} 设定的发票号是 {}，却从 {} 开始使用",
                ).format(row["cashier"], row["set_to"], min(numbers))
            )
    known = {row["cashier"] for row in rows}
    return wrong + [
        Text(f"cashier {number} charged without setting a number", f"收费员 {number} 未设定发票号就收费")
        for number in sorted({(r.response or {}).get("cashier_id", 0) for r in charges} - known)
    ]


def _free(row: Row) -> list[Text]:
    places = row["registrations"]
    wrong = [] if places else [Text("no patient was registered again", "没有患者重新挂号")]
    wrong += [
        Text("registration {} cost {} yuan instead of nothing", "挂号 {} 应免费，却收了 {} 元").format(
            one["id"], one["fee"]
        )
        for one in places
        if float(one["fee"]) != 0
    ]
    return wrong + [
        Text("registration {} is under card {}, the paper says {}", "挂号 {} 的卡号是 {}，单据上是 {}").format(
            one["id"], one["card_no"], one["card_on_paper"]
        )
        for one in places
        if one["card_no"] != one["card_on_paper"]
    ]


def _by_hand(row: Row) -> list[Text]:
    handed = {visit["prescription_id"] for visit in row["handed_out"]}
    settled = {one["prescription_id"]: one for one in row["settled"]}
    wrong = [] if handed else [Text("nothing was dispensed by hand", "没有手工发药")]
    wrong += [
        Text(f"prescription {number} was dispensed by hand and not settled", f"处方 {number} 手工发药后未核销")
        for number in sorted(handed - settled.keys())
    ]
    wrong += [
        Text("prescription {} had no stamp", "处方 {} 没有盖章").format(visit["prescription_id"])
        for visit in row["handed_out"]
        if not visit["invoice_no"]
    ]
    return wrong + [
        Text(f"prescription {number}: the quantities dispensed by hand differ", f"处方 {number}：手工发药的数量不符")
        for number, one in settled.items()
        if not one["equal"]
    ]


def _reconciled(by_hand: Row, row: Row) -> list[Text]:
    """The pharmacy's list: every piece that was dispensed is on it and once in the main system, and a person signed
    it."""
    pieces: dict[str, int] = {}
    for visit in by_hand["handed_out"]:
        for drug, quantity in visit.get("lines", ()):
            pieces[str(drug)] = pieces.get(str(drug), 0) + quantity
    wrong = (
        []
        if row.get("signed")
        else [Text("the list of what was dispensed by hand is unsigned", "手工发药清单没有签字")]
    )
    wrong += (
        []
        if row.get("open_before")
        else [Text("the list showed no difference before it was settled", "核销前清单未显示差额")]
    )
    wrong += (
        []
        if row["drugs"].keys() == pieces.keys()
        else [Text("the drugs on the list are not those that were handed out", "清单上的药品与实发不符")]
    )
    return wrong + [
        Text(
            "drug {}: {} on the list, {} by hand, {} in the system", "药品 {}：清单 {}，手工发出 {}，系统中 {}"
        ).format(drug, one["by_hand"], pieces.get(drug, 0), one["in_system"])
        for drug, one in row["drugs"].items()
        if not one["by_hand"] == one["in_system"] == pieces.get(drug, 0)
    ]


def _inpatients(row: Row) -> list[Text]:
    wrong = [] if row["answers"] else [Text("no inpatient was refused", "没有拒绝住院业务的记录")]
    return wrong + [
        Text("an inpatient's request was answered {}", "住院业务得到的应答是 {}").format(answer)
        for answer in row["answers"]
        if answer != REFUSED
    ]


def _banner(row: Row, opening: Row) -> list[Text]:
    wrong = [] if row["pages"] else [Text("no page was checked", "没有检查任何页面")]
    return wrong + [
        Text("the page {} dates its data {}; they are of {}", "页面 {} 标注的数据时间：{}；实际为 {}").format(
            path, moment or Text("not at all", "未标注"), opening["moment"]
        )
        for path, moment in row["pages"].items()
        if moment != opening["moment"]
    ]


CHECKER = Checker(
    check,
    Text("Did the departments keep the emergency system's rules?", "各科室是否遵守应急系统的使用规定？"),
    "3.2.1",
    uses_the_emergency_system,
)

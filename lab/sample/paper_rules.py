"""Checks of the plan's rules for work on paper. Each yields violations that begin with the clause number."""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable, Iterator

from lab.core.text import Text
from lab.sample.sheets import DutyNotice, Invoice, OrderSheet, PaperExamination, PaperRecords, PharmacyVisit

ENTERS_CARD = {"laboratory": "4.2.7-2", "imaging": "4.2.8-2"}
CHECKS_STAMP = {"laboratory": "4.2.7-1", "imaging": "4.2.8-1", "function-examination": "4.2.9-1"}


def may_dispense(script: OrderSheet, invoice: Invoice | None) -> bool:
    """Return whether there is a stamped invoice, and a printed or stamped prescription (4.2.6)."""
    return invoice is not None and invoice.stamped and (script.printed or script.stamped)


def check_pharmacy(day: PaperRecords) -> Iterator[str]:
    """Check that the pharmacy dispensed exactly the stamped prescriptions, once each, and kept them."""
    for visit in day.visits:
        yield from _check_visit(visit)
    served = Counter(visit.script.number for visit in day.visits if visit.outcome == "dispensed")
    yield from (
        Text("4.2.6-3 prescription {} was dispensed {} times", "4.2.6-3 处方 {} 发药 {} 次").format(number, times)
        for number, times in served.items()
        if times > 1
    )


def _check_visit(visit: PharmacyVisit) -> Iterator[str]:
    name, allowed = visit.script.number, may_dispense(visit.script, visit.invoice)
    if visit.outcome not in ("dispensed", "to-cashier"):
        yield Text("4.2.6 prescription {} has the unknown outcome {}", "4.2.6 处方 {} 的处理结果 {} 无法识别").format(
            name, visit.outcome
        )
    if visit.outcome == "dispensed" and not allowed:
        clause = "4.2.6-1" if visit.script.printed else "4.2.6-2"
        yield Text("{} prescription {} was dispensed without its stamps", "{} 处方 {} 未盖章就发了药").format(
            clause, name
        )
    if visit.outcome == "to-cashier" and allowed:
        yield Text(
            "4.2.6 prescription {} was paid and stamped, but sent to the cashier",
            "4.2.6 处方 {} 已缴费盖章，却被退回收费处",
        ).format(name)
    if visit.outcome == "dispensed" and not visit.kept:
        yield Text("4.2.6-3 prescription {} was not kept", "4.2.6-3 处方 {} 未留存").format(name)


def check_examinations(day: PaperRecords) -> Iterator[str]:
    """Check that examinations had a stamped invoice (3.3.1-G), and that the right card number was entered."""
    for exam in day.examinations:
        yield from _check_examination(exam)


def _check_examination(exam: PaperExamination) -> Iterator[str]:
    if exam.department not in CHECKS_STAMP:
        yield Text("3.3.1-G request {} at the unknown department {}", "3.3.1-G 申请单 {} 的科室 {} 无法识别").format(
            exam.request.number, exam.department
        )
        return
    stamped = exam.invoice is not None and exam.invoice.stamped
    if exam.outcome == "done" and not stamped:
        yield Text("{} request {} was done without a stamp", "{} 申请单 {} 未盖章就做了检查").format(
            CHECKS_STAMP[exam.department], exam.request.number
        )
    if exam.outcome == "to-cashier" and stamped:
        yield Text(
            "3.3.1-G request {} was paid and stamped, but sent away", "3.3.1-G 申请单 {} 已缴费盖章，却被拒绝"
        ).format(exam.request.number)
    wrong_card = exam.outcome == "done" and exam.entered_card != exam.request.card_no
    if exam.department in ENTERS_CARD and (wrong_card or not exam.request.card_no):
        yield Text("{} request {}: card {!r} was entered", "{} 申请单 {}：录入的卡号是 {!r}").format(
            ENTERS_CARD[exam.department], exam.request.number, exam.entered_card
        )


def check_slips(day: PaperRecords) -> Iterator[str]:
    """Check that each registration slip has a card number, a unique number, and a time within the outage."""
    yield from (
        Text("4.2.1-3 slip {} has no card number", "4.2.1-3 挂号单 {} 没有卡号").format(slip.number)
        for slip in day.slips
        if not slip.card_no.strip()
    )
    used = Counter(slip.number for slip in day.slips)
    yield from (
        Text("4.2.1-1 slip number {} was used {} times", "4.2.1-1 挂号单号 {} 使用了 {} 次").format(number, times)
        for number, times in used.items()
        if times > 1
    )
    outside = [slip for slip in day.slips if not day.began <= slip.written_at <= day.ended]
    yield from (
        Text("4.2.1-2 slip {} was written outside the agreed time", "4.2.1-2 挂号单 {} 不是在约定时间内填写的").format(
            slip.number
        )
        for slip in outside
    )


def check_doctors(day: PaperRecords) -> Iterator[str]:
    """Check that no prescription or request was printed during the work on paper."""
    scripts = [visit.script for visit in day.visits] + [exam.request for exam in day.examinations]
    for script in scripts:
        if script.printed and day.began <= script.written_at <= day.ended:
            yield Text(
                "4.2.4-1 {} was printed while the workstations should not have been used",
                "4.2.4-1 工作站停用期间打印了 {}",
            ).format(script.number)


def check_record_numbers(day: PaperRecords) -> Iterator[str]:
    """Check that each handwritten record number is unique and was entered after recovery."""
    for record in day.records:
        if record.entered_at is None:
            yield Text("4.2.2-3 record {} was never registered again", "4.2.2-3 病案 {} 未补登记").format(record.number)
        elif record.entered_at < day.ended:
            yield Text(
                "4.2.2-3 record {} was registered before recovery", "4.2.2-3 病案 {} 在系统恢复前就已登记"
            ).format(record.number)
    counts = Counter(record.number for record in day.records)
    yield from (
        Text("4.2.2-1 record number {} was given {} times", "4.2.2-1 病案号 {} 发放了 {} 次").format(number, times)
        for number, times in counts.items()
        if times > 1
    )


def check_settlements(day: PaperRecords) -> Iterator[str]:
    """Check that inpatient settlements were postponed, and that the patients were told."""
    informed = {notice.to for notice in day.notices if notice.clause == "4.2.10-1"}
    for settlement in day.settlements:
        if day.began <= settlement.at <= day.ended:
            yield Text(
                f"4.2.10-1 an inpatient settlement at {settlement.at:.0f} s was not postponed",
                f"4.2.10-1 第 {settlement.at:.0f} 秒的住院结算没有暂缓",
            )
        asked_at = settlement.asked_at
        if asked_at is not None and day.began <= asked_at <= day.ended and settlement.patient not in informed:
            yield Text(
                "4.2.10-1 {} was not told that the settlement is postponed", "4.2.10-1 未告知 {} 结算暂缓"
            ).format(settlement.patient)


def check_record_cards(day: PaperRecords) -> Iterator[str]:
    """Check that a record card was delivered for each patient registered on paper."""
    carried = {card.card_no: card for card in day.cards}
    for slip in day.slips:
        card = carried.get(slip.card_no)
        if card is None:
            yield Text("4.2.2-2 the record card of {} was not delivered", "4.2.2-2 {} 的病案卡未送达").format(
                slip.card_no
            )
        elif card.brought_at < card.handed_at:
            yield Text(
                "4.2.2-2 the record of {} came before its card was handed over", "4.2.2-2 {} 的病案在交卡前就已送出"
            ).format(slip.card_no)


def check_notices(day: PaperRecords) -> Iterator[str]:
    """Check that the staff gave the required notices.

    Doctors explain the pricing of handwritten orders, and nurses explain the outage. Cashiers talk to the information
    centre before the first patient and after the last.
    """
    notices: dict[str, list[DutyNotice]] = {}
    for notice in day.notices:
        notices.setdefault(notice.clause, []).append(notice)
    papers = [visit.script for visit in day.visits] + [exam.request for exam in day.examinations]
    explained = {notice.to for notice in notices.get("4.2.4-2", [])}
    for script in papers:
        if not script.printed and script.card_no not in explained:
            yield Text("4.2.4-2 the pricing was not explained to {}", "4.2.4-2 未向 {} 说明划价办法").format(
                script.card_no
            )
    if day.slips and not any(day.began <= notice.at <= day.ended for notice in notices.get("4.2.5-1", [])):
        yield Text("4.2.5-1 the situation was not explained to the waiting patients", "4.2.5-1 未向候诊患者说明情况")
    calls, served = [notice.at for notice in notices.get("4.2.3-1", [])], [visit.at for visit in day.visits]
    if served and not (calls and min(calls) <= min(served) and max(calls) >= max(served)):
        yield Text(
            "4.2.3-1 the cashiers and the information centre did not stay in touch",
            "4.2.3-1 收费处与信息中心没有保持联系",
        )


RULES: dict[str, Callable[[PaperRecords], Iterator[str]]] = {
    "pharmacy": check_pharmacy,
    "examinations": check_examinations,
    "slips": check_slips,
    "doctors": check_doctors,
    "records": check_record_numbers,
    "inpatient": check_settlements,
    "record cards": check_record_cards,
    "explanations": check_notices,
}


def broken_rules(day: PaperRecords) -> list[str]:
    """List all violations of the paper rules. Using no paper at all is one, because it proves nothing."""
    problems = [problem for rule in RULES.values() for problem in rule(day)]
    if not (day.slips or day.visits or day.examinations):
        problems.append(Text("3.3.1 no paper was used, which proves nothing", "3.3.1 没有使用手工单据，无法说明问题"))
    return problems

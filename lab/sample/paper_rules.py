"""Checks of the plan's rules for work on paper. Each yields violations that begin with the clause number."""

from collections import Counter
from collections.abc import Callable, Iterator

from lab.core.text import _
from lab.sample.sheets import (
    Invoice,
    MedicalExamRequestedOnPaper,
    PaperRecords,
    PharmacyVisit,
    PrescriptionOrExamSheet,
    RequiredStaffNotice,
)

ENTERS_CARD = {"laboratory": "4.2.7-2", "imaging": "4.2.8-2"}
CHECKS_STAMP = {"laboratory": "4.2.7-1", "imaging": "4.2.8-1", "function-examination": "4.2.9-1"}


def may_dispense_paper_prescription(prescription: PrescriptionOrExamSheet, invoice: Invoice | None) -> bool:
    """Return whether the pharmacy may dispense the paper prescription `prescription` (plan clause 4.2.6).

    The invoice must have the cashier's stamp. A handwritten prescription must have the stamp too.
    """
    return invoice is not None and invoice.stamped and (prescription.printed or prescription.stamped)


def find_pharmacy_rule_violations(paper_records: PaperRecords) -> Iterator[str]:
    """Yield a message for each violation of the pharmacy's rules for work on paper.

    The pharmacy must dispense a prescription if, and only if, the cashier's stamps prove payment.
    It must dispense each prescription only once, and must keep the paper.
    """
    for visit in paper_records.visits:
        yield from _find_pharmacy_visit_violations(visit)
    served = Counter(visit.script.number for visit in paper_records.visits if visit.outcome == "dispensed")
    yield from (
        _("4.2.6-3 prescription {} was dispensed {} times").format(number, times)
        for number, times in served.items()
        if times > 1
    )


def _find_pharmacy_visit_violations(visit: PharmacyVisit) -> Iterator[str]:
    name, allowed = visit.script.number, may_dispense_paper_prescription(visit.script, visit.invoice)
    if visit.outcome not in ("dispensed", "to-cashier"):
        yield _("4.2.6 prescription {} has the unknown outcome {}").format(name, visit.outcome)
    if visit.outcome == "dispensed" and not allowed:
        clause = "4.2.6-1" if visit.script.printed else "4.2.6-2"
        yield _("{} prescription {} was dispensed without its stamps").format(clause, name)
    if visit.outcome == "to-cashier" and allowed:
        yield _("4.2.6 prescription {} was paid and stamped, but sent to the cashier").format(name)
    if visit.outcome == "dispensed" and not visit.kept:
        yield _("4.2.6-3 prescription {} was not kept").format(name)


def find_examination_rule_violations(paper_records: PaperRecords) -> Iterator[str]:
    """Yield a message for each medical examination that broke the rules for work on paper.

    An examination must be done if, and only if, its invoice is stamped as paid (plan clause 3.3.1-G).
    The laboratory and the imaging department must also enter the patient's correct card number.
    """
    for exam in paper_records.examinations:
        yield from _find_violations_in_one_examination(exam)


def _find_violations_in_one_examination(exam: MedicalExamRequestedOnPaper) -> Iterator[str]:
    if exam.department not in CHECKS_STAMP:
        yield _("3.3.1-G request {} at the unknown department {}").format(exam.request.number, exam.department)
        return
    stamped = exam.invoice is not None and exam.invoice.stamped
    if exam.outcome == "done" and not stamped:
        yield _("{} request {} was done without a stamp").format(CHECKS_STAMP[exam.department], exam.request.number)
    if exam.outcome == "to-cashier" and stamped:
        yield _("3.3.1-G request {} was paid and stamped, but sent away").format(exam.request.number)
    wrong_card = exam.outcome == "done" and exam.entered_card != exam.request.card_no
    if exam.department in ENTERS_CARD and (wrong_card or not exam.request.card_no):
        yield _("{} request {}: card {!r} was entered").format(
            ENTERS_CARD[exam.department], exam.request.number, exam.entered_card
        )


def find_registration_slip_problems(paper_records: PaperRecords) -> Iterator[str]:
    """Yield a message for each problem with the paper forms that registered patients in the outage.

    Each form must have the patient's card number and a unique serial number, and must have been written
    during the outage.
    """
    yield from (
        _("4.2.1-3 slip {} has no card number").format(slip.number)
        for slip in paper_records.slips
        if not slip.card_no.strip()
    )
    used = Counter(slip.number for slip in paper_records.slips)
    yield from (
        _("4.2.1-1 slip number {} was used {} times").format(number, times)
        for number, times in used.items()
        if times > 1
    )
    outside = [
        slip for slip in paper_records.slips if not paper_records.began <= slip.written_at <= paper_records.ended
    ]
    yield from (_("4.2.1-2 slip {} was written outside the agreed time").format(slip.number) for slip in outside)


def find_orders_printed_during_outage(paper_records: PaperRecords) -> Iterator[str]:
    """Yield a message for each prescription or examination request that was printed during the outage.

    During the outage, doctors must write by hand and must not use their computers.
    """
    scripts = [visit.script for visit in paper_records.visits] + [exam.request for exam in paper_records.examinations]
    for script in scripts:
        if script.printed and paper_records.began <= script.written_at <= paper_records.ended:
            yield _("4.2.4-1 {} was printed while the workstations should not have been used").format(script.number)


def find_medical_record_number_problems(paper_records: PaperRecords) -> Iterator[str]:
    """Yield a message for each problem with the medical record numbers written by hand in the outage.

    Each number must be unique, and must be entered into the main system after the outage has ended.
    """
    for record in paper_records.records:
        if record.entered_at is None:
            yield _("4.2.2-3 record {} was never registered again").format(record.number)
        elif record.entered_at < paper_records.ended:
            yield _("4.2.2-3 record {} was registered before recovery").format(record.number)
    counts = Counter(record.number for record in paper_records.records)
    yield from (
        _("4.2.2-1 record number {} was given {} times").format(number, times)
        for number, times in counts.items()
        if times > 1
    )


def find_inpatient_billing_violations(paper_records: PaperRecords) -> Iterator[str]:
    """Yield a message for each violation of the rule that inpatients pay final bills after the outage.

    A patient who asks to pay during the outage must also be told to wait.
    """
    informed = {notice.to for notice in paper_records.notices if notice.clause == "4.2.10-1"}
    for settlement in paper_records.settlements:
        if paper_records.began <= settlement.at <= paper_records.ended:
            yield _("4.2.10-1 an inpatient settlement at {:.0f} s was not postponed").format(settlement.at)
        asked_at = settlement.asked_at
        if (
            asked_at is not None
            and paper_records.began <= asked_at <= paper_records.ended
            and settlement.patient not in informed
        ):
            yield _("4.2.10-1 {} was not told that the settlement is postponed").format(settlement.patient)


def find_medical_record_request_problems(paper_records: PaperRecords) -> Iterator[str]:
    """Yield a message for each medical record that was not requested correctly during the outage.

    For each patient registered on paper, the staff must hand over a request card to get the medical
    record. It is a violation if the card is missing, or if the record arrived before the handover.
    """
    carried = {card.card_no: card for card in paper_records.cards}
    for slip in paper_records.slips:
        card = carried.get(slip.card_no)
        if card is None:
            yield _("4.2.2-2 the record card of {} was not delivered").format(slip.card_no)
        elif card.brought_at < card.handed_at:
            yield _("4.2.2-2 the record of {} came before its card was handed over").format(slip.card_no)


def find_missing_staff_notifications(paper_records: PaperRecords) -> Iterator[str]:
    """Yield a message for each case in which the staff did not inform someone as the plan requires.

    Doctors must tell patients how handwritten orders are priced. Nurses must explain the outage.
    Cashiers must contact the IT department before the first patient and after the last patient.
    """
    notices: dict[str, list[RequiredStaffNotice]] = {}
    for notice in paper_records.notices:
        notices.setdefault(notice.clause, []).append(notice)
    papers = [visit.script for visit in paper_records.visits] + [exam.request for exam in paper_records.examinations]
    explained = {notice.to for notice in notices.get("4.2.4-2", [])}
    for script in papers:
        if not script.printed and script.card_no not in explained:
            yield _("4.2.4-2 the pricing was not explained to {}").format(script.card_no)
    if paper_records.slips and not any(
        paper_records.began <= notice.at <= paper_records.ended for notice in notices.get("4.2.5-1", [])
    ):
        yield _("4.2.5-1 the situation was not explained to the waiting patients")
    calls, served = [notice.at for notice in notices.get("4.2.3-1", [])], [visit.at for visit in paper_records.visits]
    if served and not (calls and min(calls) <= min(served) and max(calls) >= max(served)):
        yield _("4.2.3-1 the cashiers and the information centre did not stay in touch")


RULES: dict[str, Callable[[PaperRecords], Iterator[str]]] = {
    "pharmacy": find_pharmacy_rule_violations,
    "examinations": find_examination_rule_violations,
    "slips": find_registration_slip_problems,
    "doctors": find_orders_printed_during_outage,
    "records": find_medical_record_number_problems,
    "inpatient": find_inpatient_billing_violations,
    "record cards": find_medical_record_request_problems,
    "explanations": find_missing_staff_notifications,
}


def list_rule_violations(paper_records: PaperRecords) -> list[str]:
    """List all violations of the plan's rules for working on paper during an outage.

    A rehearsal that used no paper also counts as a violation, because it did not test the rules.
    """
    problems = [problem for rule in RULES.values() for problem in rule(paper_records)]
    if not (paper_records.slips or paper_records.visits or paper_records.examinations):
        problems.append(_("3.3.1 no paper was used, which proves nothing"))
    return problems

"""Whatever a PC accepts is imported: on the right patient, once, and at once or after `--settle`."""

from dataclasses import replace
from datetime import timedelta

import pytest

from lab.core.errors import BadInput
from tests.integration.sample.cashier.patients import booked_on, charge_in_main, examination_items, new_visitor

PAID = "already_charged"


@pytest.fixture
def anna(day):
    return new_visitor(day)


@pytest.fixture
def scan(day):
    return examination_items(day)[0]


def sell_scans(day, *items, number="", **typed):
    return day.sell(number, lines=tuple((item, 1) for item in items), prescription_kind="request", **typed)


def only_conflict(day):
    (conflict,) = day.imported().conflicts
    return conflict.why


def is_clean(day, *decisions):
    """Whether this import and the next one, which needs no decisions, both end with 0."""
    return day.settled(*decisions).totals_match_without_conflicts and day.imported().totals_match_without_conflicts


def test_the_least_that_the_page_takes_is_imported_at_once(day, anna, scan):
    insured, prescription = new_visitor(day), anna.prescribe(3, 4)
    no_card = sell_scans(day, scan, patient_name="路人\x00甲")
    only_insurance = sell_scans(day, scan, patient_name="", **insured.insure())
    small_letters = sell_scans(
        day, scan, patient_name=anna.name.replace("Anna ", "ＡＮＮＡ"), card_no=anna.card.lower()
    )
    no_number = day.sell("", 4, 3, patient_name=anna.name)
    assert is_clean(day)
    assert booked_on(day, no_card) == (f"T{no_card['invoice_no']}", "路人甲")
    assert [booked_on(day, sale)[0] for sale in (only_insurance, small_letters, no_number)] == [
        insured.card, anna.card, anna.card,
    ]  # fmt: skip
    assert charge_in_main(day, prescription_id=prescription) == PAID


def test_examinations_that_a_pc_charged_are_not_charged_again(day, anna):
    first, second, third, *_ = examination_items(day)
    orders = [anna.request(item) for item in (first, second, third, third)]
    sell_scans(day, first, second, patient_name=anna.name)
    sell_scans(day, third, number=str(orders[2]), patient_name=anna.name, card_no=anna.card)
    assert is_clean(day)
    assert [charge_in_main(day, examination_id=order) for order in orders] == [PAID, PAID, PAID, ""]


def test_a_mistyped_card_is_never_booked_on_a_stranger(day, anna, scan):
    sale = sell_scans(day, scan, patient_name=anna.name, card_no=new_visitor(day).card)
    assert f"another name than the invoice; see --settle {sale['invoice_no']} card=CARD" in only_conflict(day)
    assert booked_on(day, sale) is None
    assert is_clean(day, (sale["invoice_no"], f"card={anna.card}"))
    assert booked_on(day, sale)[0] == anna.card
    assert day.settled((sale["invoice_no"], f"card={anna.card}")).conflicts == ()
    assert "has no effect" in day.settled((sale["invoice_no"], "card=none")).conflicts[0].why


@pytest.mark.thorough
@pytest.mark.parametrize("with_card", [True, False])
def test_a_mistyped_prescription_number_does_not_pay_for_a_stranger(day, anna, with_card):
    own, other = anna.prescribe(5), new_visitor(day).prescribe(5)
    sale = day.sell(str(other), 5, prescription_kind="printed", patient_name=anna.name, card_no=anna.card * with_card)
    assert "card=CARD" in only_conflict(day)
    assert is_clean(day, (sale["invoice_no"], f"card={anna.card}"))
    assert [charge_in_main(day, prescription_id=order) for order in (own, other)] == [PAID, ""]


@pytest.mark.thorough
def test_a_name_alone_does_not_choose_between_namesakes(day, anna, scan):
    order, twin = anna.request(scan), new_visitor(day, anna.name)
    sale = sell_scans(day, scan, patient_name=anna.name)
    assert "several patients have this name" in only_conflict(day)
    assert is_clean(day, (sale["invoice_no"], f"card={twin.card}"))
    assert charge_in_main(day, examination_id=order) == ""


@pytest.mark.thorough
def test_an_examination_that_the_main_system_charged_before_the_import_is_a_conflict(day, anna, scan):
    last_week, order = anna.request(scan), anna.request(scan)
    charge_in_main(day, examination_id=last_week)
    sale = sell_scans(day, scan, patient_name=anna.name, card_no=anna.card)
    assert charge_in_main(day, examination_id=order) == ""
    assert f"examination {order} is charged already" in only_conflict(day)
    assert is_clean(day, (sale["invoice_no"], "examination=none"))


@pytest.mark.thorough
def test_a_request_that_is_entered_later_is_found_with_or_without_its_number(day, anna):
    first, second, *_ = examination_items(day)
    sell_scans(day, first, number="jc 7", patient_name=anna.name)
    sell_scans(day, second, patient_name=anna.name)
    orders = anna.request(first, key="PAPER-JC7"), anna.request(second)
    assert is_clean(day)
    assert [charge_in_main(day, examination_id=order) for order in orders] == [PAID, PAID]


@pytest.mark.thorough
def test_a_refund_frees_all_examinations_of_its_invoice(day, anna):
    items = examination_items(day)[:2]
    orders = [anna.request(item) for item in items * 2]
    on_pc, in_main = (sell_scans(day, *items, patient_name=anna.name) for _ in range(2))
    assert is_clean(day)
    day.take_back(on_pc, "refund")
    body = {"invoice_no": in_main["invoice_no"], "cashier_id": day.cashier.employee_id}
    day.hospital.post("/api/refunds", body).raise_for_status()
    assert is_clean(day)
    assert [charge_in_main(day, examination_id=order) for order in orders] == ["examination_cancelled"] * 2 + [""] * 2


@pytest.mark.thorough
def test_a_refund_ends_the_conflict_of_its_sale(day, anna, scan):
    sale = sell_scans(day, scan, patient_name="", card_no="no such card", **anna.insure())
    assert "no patient with card" in only_conflict(day)
    day.take_back(sale, "refund")
    assert is_clean(day)


@pytest.mark.thorough
def test_an_insurance_that_the_patient_lacks_needs_its_own_decision(day, anna, scan):
    sale = sell_scans(day, scan, patient_name=anna.name, **new_visitor(day).insure())
    card = sale["invoice_no"], f"card={anna.card}"
    assert "has no insurance" in day.settled(card).conflicts[0].why
    assert is_clean(day, card, (sale["invoice_no"], "insurance=unchecked"))


@pytest.mark.thorough
def test_drugs_wait_for_their_prescription_or_a_decision(day, anna):
    sales = [day.sell("", drug, patient_name=anna.name) for drug in (6, 7)]
    assert ["doctor's page" in conflict.why for conflict in day.imported().conflicts] == [True, True]
    anna.prescribe(6)
    foreign = sales[1]["invoice_no"], f"prescription={new_visitor(day).prescribe(7)}"
    assert "of another patient" in day.settled(foreign, (foreign[0], f"card={anna.card}")).conflicts[0].why
    assert is_clean(day, (sales[1]["invoice_no"], "prescription=none"))


@pytest.mark.thorough
def test_a_bad_decision_imports_nothing(day, scan):
    sale = sell_scans(day, scan, patient_name="乙")
    number = sale["invoice_no"]
    for decisions in ([(1, "card=none")], [(number, "card")], [(number, "card=a"), (number, "card=b")]):
        with pytest.raises(BadInput):
            day.settled(*decisions)
    assert booked_on(day, sale) is None


@pytest.mark.thorough
def test_an_invoice_whose_code_does_not_fit_stays_in_the_sample(day, scan):
    for _ in range(5):
        sell_scans(day, scan, patient_name="丙")
    collected, papers = day.collected(), day.papers()

    def wanted(codes):
        conflicts = day.imported(collected, replace(papers, invoices=codes)).conflicts
        return [int(conflict.why.split()[-2]) for conflict in conflicts if "read the check code" in conflict.why]

    first, *others = wanted({})
    assert (len(others), wanted({first: "wrong"})) == (2, others)
    typed = {number: code.replace("-", "").upper() for number, code in papers.invoices.items()}
    assert day.imported(collected, replace(papers, invoices=typed)).conflicts == ()
    assert "no such number" in day.imported(collected, replace(papers, invoices={**typed, 1: "a"})).conflicts[0].why


@pytest.mark.parametrize(("unit", "why"), [("U8", "has another unit"), ("U7", "of the same unit has")])
def test_a_mistyped_insurance_number_is_not_booked_on_a_stranger(day, anna, unit, why):
    item = examination_items(day)[-1]
    order, typed = anna.request(item), anna.insure("U7")
    typed["insurance_no"] = new_visitor(day).insure(unit)["insurance_no"]
    sale = sell_scans(day, item, patient_name="", **typed)
    assert why in only_conflict(day)
    assert is_clean(day, (sale["invoice_no"], f"card={anna.card}"))
    assert charge_in_main(day, examination_id=order) == PAID


@pytest.mark.parametrize("with_card", [True, False])
def test_a_prescription_that_the_main_system_charged_is_not_to_be_entered_again(day, anna, with_card):
    sale = day.sell("", 8, patient_name=anna.name, card_no=anna.card * with_card)
    assert charge_in_main(day, prescription_id=(order := anna.prescribe(8))) == ""
    assert f"prescription {order} is charged already; if that is this paper, the patient has paid" in only_conflict(day)
    assert is_clean(day, (sale["invoice_no"], "prescription=none"))
    assert booked_on(day, sale)[0] == anna.card


@pytest.mark.thorough
@pytest.mark.parametrize(("number", "is_paid_first"), [("", False), ("J9", False), ("", True)])
def test_an_examination_that_was_paid_twice_is_a_conflict(day, anna, scan, number, is_paid_first):
    if is_paid_first:
        charge_in_main(day, examination_id=(order := anna.request(scan)))
    sell_scans(day, scan, number=number, patient_name=anna.name)
    if not is_paid_first:
        charge_in_main(day, examination_id=(order := anna.request(scan)))
    assert f"examination {order} is charged already" in only_conflict(day)


@pytest.mark.thorough
def test_two_examinations_of_one_handwritten_request_are_both_paid(day, anna):
    items = examination_items(day)[:2]
    sell_scans(day, *items, number="检 8", patient_name=anna.name)
    orders = [anna.request(item, key=f"PAPER-%E6%A3%808/{item}") for item in items]
    assert is_clean(day)
    assert [charge_in_main(day, examination_id=order) for order in orders] == [PAID, PAID]


@pytest.mark.thorough
def test_a_pc_that_was_set_up_again_is_imported_beside_its_earlier_sales(day, begin_day, scan):
    day.take_back(sell_scans(day, scan, patient_name="丁"))
    sell_scans(day, scan, patient_name="丁")
    assert is_clean(day)
    again = begin_day(pc=day.parts.identity.pc_no)
    again.sold = day.sold
    again.take_back(sell_scans(again, scan, patient_name="戊"))
    sale = sell_scans(again, scan, scan, patient_name="戊")
    assert is_clean(again)
    assert booked_on(again, sale)[1] == "戊"
    assert is_clean(day)


def test_invoices_and_refunds_keep_the_time_of_the_sale(day, scan):
    day.world.clock.ahead = timedelta(hours=-30)
    sale = sell_scans(day, scan, patient_name="己")
    day.take_back(sale)
    day.world.clock.ahead = timedelta()
    assert is_clean(day)
    age = "ROUND((SYSDATE - CAST(created_at AS DATE)) * 24)"
    tables = ("invoices", "charges", "refunds")
    assert [day.asked(f"SELECT {age} FROM {name} WHERE op_key LIKE '{sale['op_key']}%'") for name in tables] == [
        [(30,)]
    ] * 3


@pytest.mark.thorough
def test_a_sale_under_a_mistyped_number_is_booked_under_that_of_its_paper(day, scan):
    paper, data = day.shift().next_no, day.parts.require_reference_data()
    day.parts.shifts.set_next_invoice_number(day.cashier, data, paper + 90, "new roll")
    sell_scans(day, scan, patient_name="庚")
    day.parts.shifts.set_next_invoice_number(day.cashier, data, paper + 1, "typo")
    sell_scans(day, scan, patient_name="辛")
    mistyped, gap = (conflict.why for conflict in day.imported().conflicts)
    assert f"went back to {paper + 1}" in mistyped
    assert gap.startswith(f"invoice {paper}: no sale has it")
    assert is_clean(day, (paper + 90, f"number={paper}"))
    assert day.asked(f"SELECT next_no FROM invoice_rolls WHERE id = {day.shift().roll}") == [(paper + 2,)]

"""What a thief with a shell and a cashier's password on one PC tries on the main system."""

from dataclasses import replace

from lab.sample.cashier.collection import verify_and_parse_transaction_file
from lab.sample.cashier.importer import ValuesFromPaperPrintouts
from lab.sample.cashier.inspection import RecordValidator
from tests.integration.sample.cashier.day import Day
from tests.unit.sample.cashier.test_thief import cheap
from tests.unit.sample.cashier.thief import Records, Thief, adding


def thief_at(day: Day) -> Thief:
    """Stop the program and return a thief who knows the cashier's password."""
    day.parts.store.close()
    return Thief(day.world.directory, "main")


def test_an_underpriced_sale_is_not_imported(day: Day) -> None:
    day.entered("T1", 1)
    invoice = day.sell("T1", 1)["invoice_no"]
    forged = verify_and_parse_transaction_file(thief_at(day).file(cheap), day.world.public)
    done = day.imported(forged)
    assert done.new == 0
    assert not done.totals_match_without_conflicts
    assert done.conflicts[0].why.startswith(f"charge of invoice {invoice}: 0.01 of 0.01 yuan were charged")


def test_an_invoice_of_the_main_system_stays_paid(day: Day) -> None:
    taken = day.hospital.charge(day.hospital.prescribed()["id"], cashier=3).json()
    ((op_key,),) = day.asked(f"SELECT op_key FROM invoices WHERE invoice_no = {taken['invoice_no']}")
    money = {name: f"-{taken[name]}" for name in ("total", "insurance_share", "patient_share")}
    own = {
        "op_key": f"{day.parts.identity.source_column_value}-r",
        "id": day.parts.identity.global_row_id(1),
        "of": op_key,
        "at": day.world.clock().isoformat(),
    }
    entry = {"record": "refund", "invoice_no": taken["invoice_no"], "cashier_id": day.cashier.employee_id}
    for source in ("MAIN", day.parts.identity.source_column_value):
        refund = adding(**{**own, **entry, **money, "source": source})
        done = day.imported(verify_and_parse_transaction_file(thief_at(day).file(refund), day.world.public))
        assert done.new == 0
        assert str(taken["invoice_no"]) in done.conflicts[0].why
    assert day.asked(f"SELECT status FROM invoices WHERE op_key = '{op_key}'") == [("PAID",)]


def test_a_sale_deleted_before_its_report_was_printed_leaves_a_form_without_a_sale(day: Day) -> None:
    """The report is printed from what the thief left, so its proof fits; the numbers on the forms do not."""
    for number in ("T3", "T4", "T5"):
        day.entered(number, 1)
    gone, *_ = [day.sell(number, 1) for number in ("T3", "T4", "T5")]
    day.collected()

    def without(records: Records) -> Records:
        return [record for record in records if record["op_key"] != gone["op_key"]]

    forged = verify_and_parse_transaction_file(thief_at(day).file(without), day.world.public)
    done = day.imported(forged)
    assert f"invoice {gone['invoice_no']}: no sale has it; ask for the form" in [
        conflict.why for conflict in done.conflicts
    ]
    settled = day.imported(forged, ValuesFromPaperPrintouts(spoiled=(gone["invoice_no"],)))
    assert "no sale has it" not in str(settled.conflicts)


def test_an_insurance_that_the_patient_does_not_have_pays_nothing(day: Day) -> None:
    day.entered("T6", 1)
    insurance = day.parts.require_reference_data().rates[0].type_code
    day.sell("T6", 1, insurance_type=insurance, insurance_no="not-his", unit_no="1")
    (conflict,) = day.imported().conflicts
    assert "no patient with insurance card 'not-his'" in conflict.why


def test_a_stolen_sale_cannot_hide_behind_a_record_that_was_imported_before(day: Day) -> None:
    day.entered("T7", 1)
    old = day.sell("T7", 1)
    assert day.imported().totals_match_without_conflicts
    stolen = day.sell("T8", 1)["invoice_no"]
    forged = verify_and_parse_transaction_file(
        thief_at(day).file(lambda _: [{**old, "invoice_no": stolen}]), day.world.public
    )
    assert day.imported(forged).conflicts[0].why.endswith(f"{stolen}: another record was imported under its key")


def test_cash_that_was_booked_on_the_patients_insurance_does_not_fit_the_printed_invoice(day: Day) -> None:
    card, kind, number = day.asked(
        """SELECT p.card_no, t.code, i.insurance_no FROM insured_persons i JOIN patients p ON p.id = i.patient_id
        JOIN insurance_types t ON t.id = i.insurance_type_id WHERE i.valid_to IS NULL OR i.valid_to > SYSDATE"""
    )[0]
    lines = (
        (
            next(
                item.id
                for item in day.parts.require_reference_data().items
                if not item.drug_id and item.insurance_class == "A"
            ),
            1,
        ),
    )
    paid = day.sell("T9", lines=lines, prescription_kind="request", card_no=card)
    cost = day.parts.sales_service.price(lines, kind)
    booked = {
        **paid,
        **cost.totals_as_text(),
        "lines": cost.as_invoice_lines(),
        "insurance_type": kind,
        "insurance_no": number,
    }
    assert booked["patient_share"] != paid["patient_share"]
    forged = verify_and_parse_transaction_file(thief_at(day).file(lambda _: [booked]), day.world.public)
    assert f"--invoice {paid['invoice_no']} CODE" in day.imported(forged, ValuesFromPaperPrintouts()).conflicts[-1].why
    assert "the check code on its copy does not fit" in day.imported(forged).conflicts[0].why


def test_a_price_list_that_was_approved_for_another_day_does_not_count(day: Day) -> None:
    today = day.parts.require_reference_data()
    older = replace(today, version=today.version - 1)
    sale = {**day.sell("T10", 1), "base_version": older.version}
    forged = verify_and_parse_transaction_file(thief_at(day).file(lambda _: [sale]), day.world.public)
    why = RecordValidator(forged, {price_list.version: price_list for price_list in (older, today)}).rejection_reason(
        sale
    )
    assert why.endswith(f"by price list {older.version} while {today.version} was approved")

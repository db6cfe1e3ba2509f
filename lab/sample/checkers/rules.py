"""The reference model of the hospital: what each operation does to the data, written without the application's code.

A rule applies its operation to the model's tables and returns the expected answer. The database is free to choose
ids, card, queue and invoice numbers, and any moment between request and answer.
"""

from collections.abc import Callable, Sequence
from decimal import Decimal
from typing import Any

from lab.core.text import _
from lab.results.run_data import Row
from lab.sample.checkers.books import (
    BusinessRuleViolation,
    Cells,
    ExpectedRowsContext,
    format_yuan,
    op_key_for_paper_form,
    sum_money_column,
)

PERSON = ("name", "pinyin", "sex", "born_on", "id_number", "phone", "address")
PAPER = "charged forms"  # a table that only the model has
MONEY = ("total", "insurance_share", "patient_share")


def _add_expected_rows_register(context: ExpectedRowsContext, request: Row) -> Cells:
    schedule, patient = (
        context.expected.require_row("schedules", id=request["schedule_id"]),
        _find_or_add_patient(context, request),
    )
    day = {
        "schedule_id": schedule["id"],
        "visit_on": context.expected_date(context.value_chosen_by_database("registrations", "visit_on")),
    }
    queue = (
        context.expected.find_rows("queue_numbers", **day)
        or [context.expected.add_row("queue_numbers", {**day, "issued": 0})]
    )[0]
    queue["issued"] += 1
    cells = {name: schedule[name] for name in ("department_id", "doctor_id")} | day
    cells |= {
        "fee": "0.00" if request.get("free") else schedule["fee"],
        "queue_no": context.value_chosen_by_database("registrations", "queue_no"),
    }
    row = context.add_expected_row("registrations", "registrar_id", patient_id=patient["id"], status="WAITING", **cells)
    answer = {**row, "card_no": patient["card_no"], "visit_on": row["visit_on"][:10]}
    if context.operation.source != "MAIN":
        del answer["queue_no"]  # the merge gives a new one
    return answer


def _find_or_add_patient(context: ExpectedRowsContext, request: Row) -> Cells:
    if not request.get("patient"):
        who = {"id": request["patient_id"]} if request.get("patient_id") else {"card_no": request["card_no"]}
        return context.expected.require_row("patients", **who)
    number = context.operation.answer.get("patient_id") or context.value_chosen_by_database(
        "registrations", "patient_id"
    )
    given = (context.stored.find_rows("patients", id=number) or [{}])[0]
    person = {name: request["patient"].get(name) for name in PERSON}
    person["born_on"] = person["born_on"] and f"{person['born_on'][:10]} 00:00:00.000000"
    card = {
        "id": number,
        "card_no": given.get("card_no"),
        "created_at": context.expected_timestamp(given.get("created_at")),
    }
    return context.expected.add_row("patients", {**card, **person, "source": context.operation.source})


def _add_expected_rows_triage(context: ExpectedRowsContext, request: Row) -> Cells:
    context.require_and_update_row_status("registrations", request["registration_id"], "WAITING")
    _require_no_matching_row(context, "triages", registration_id=request["registration_id"])
    return context.add_expected_row("triages", "registration_id", "nurse_id", "urgency", "temperature", "complaint")


def _require_no_matching_row(context: ExpectedRowsContext, table: str, **column_values: Any) -> None:
    for earlier in context.expected.find_rows(table, **column_values):
        raise BusinessRuleViolation(_("{} had already done it").format(earlier["op_key"]))


def _mark_patient_seen_by_doctor(context: ExpectedRowsContext, request: Row) -> Cells:
    visit = context.require_and_update_row_status(
        "registrations", request["registration_id"], "WAITING", "SEEN", new_status="SEEN"
    )
    doctor = request.get("doctor_id") or visit["doctor_id"]
    return {"registration_id": visit["id"], "patient_id": visit["patient_id"], "doctor_id": doctor}


def _add_expected_rows_prescribe(context: ExpectedRowsContext, request: Row) -> Cells:
    # First, so that a missing price leaves no prescription without a total in the model.
    prices = [context.expected.require_row("price_list", drug_id=line["drug_id"])["price"] for line in request["lines"]]
    row, lines = (
        context.add_expected_row(
            "prescriptions", "note", status="WRITTEN", **_mark_patient_seen_by_doctor(context, request)
        ),
        [],
    )
    for number, (line, price) in enumerate(zip(request["lines"], prices, strict=True), 1):
        cells = {name: line.get(name) for name in ("drug_id", "quantity", "directions")}
        cells |= {"unit_price": price, "amount": format_yuan(line["quantity"] * Decimal(price))}
        lines.append(context.add_expected_row("prescription_lines", line_no=number, prescription_id=row["id"], **cells))
    row["total"] = sum_money_column(lines)
    return {**row, "lines": lines}


def _add_expected_rows_request_exam(context: ExpectedRowsContext, request: Row) -> Cells:
    item = context.expected.require_row("price_list", id=request["item_id"])
    departments = context.expected.find_rows("departments", kind=item["category"], active="Y")
    cells = {
        "price": item["price"],
        "department_id": min((department["id"] for department in departments), default=None),
    }
    return context.add_expected_row(
        "examinations", "item_id", "note", status="REQUESTED", **cells, **_mark_patient_seen_by_doctor(context, request)
    )


def _add_expected_rows_accept_exam(context: ExpectedRowsContext, request: Row) -> Cells:
    context.require_and_update_row_status("examinations", request["examination_id"], "REQUESTED", new_status="ACCEPTED")
    return context.add_expected_row("exam_acceptances", "examination_id", "technician_id")


def _add_expected_rows_report_exam(context: ExpectedRowsContext, request: Row) -> Cells:
    context.require_and_update_row_status("examinations", request["examination_id"], "ACCEPTED", new_status="REPORTED")
    return context.add_expected_row("exam_results", "examination_id", "technician_id", "findings")


def _add_expected_rows_charge(context: ExpectedRowsContext, request: Row) -> Cells:
    if "prescription_kind" in request:
        return _add_expected_rows_offline_charge(context, request)
    if request.get("prescription_id"):
        return _expect_prescription_charge_rows(context, request["prescription_id"])
    examination = context.require_and_update_row_status(
        "examinations", request["examination_id"], "REQUESTED", "ACCEPTED", "REPORTED"
    )
    _require_no_matching_row(context, "exam_charges", examination_id=examination["id"])
    item = {**context.expected.require_row("price_list", id=examination["item_id"]), "price": examination["price"]}
    invoice = _add_expected_invoice(context, examination["patient_id"], [(item, {"quantity": 1})])
    context.add_expected_row("exam_charges", "examination_id", invoice_id=invoice["id"])
    return invoice


def _add_expected_rows_offline_charge(context: ExpectedRowsContext, request: Row) -> Cells:
    """Add the expected invoice for a charge that a cashier PC made offline.

    The amounts are computed from the main database's prices and insurance data, not from the PC's copy.
    """
    form = request["prescription_no"]
    _require_no_matching_row(context, PAPER, form=form)
    context.expected.add_row(PAPER, {"form": form, "op_key": context.operation.key})
    if request["prescription_kind"] == "request":
        sold = [
            (context.expected.require_row("price_list", id=item), {"quantity": pieces})
            for item, pieces in request["lines"]
        ]
        patient_id = _find_or_add_patient(context, request)["id"]
        invoice = _add_expected_invoice(context, patient_id, sold)
        if paid := context.value_chosen_by_database("exam_charges", "examination_id"):  # ordered before the outage
            context.expected.require_row("examinations", id=paid, patient_id=patient_id, item_id=sold[0][0]["id"])
            _require_no_matching_row(context, "exam_charges", examination_id=paid)
            context.add_expected_row("exam_charges", examination_id=paid, invoice_id=invoice["id"])
        return invoice
    where: Cells = (
        {"id": int(form)} if request["prescription_kind"] == "printed" else {"op_key": op_key_for_paper_form(form)}
    )
    return _expect_prescription_charge_rows(context, context.expected.require_row("prescriptions", **where)["id"])


def _expect_prescription_charge_rows(context: ExpectedRowsContext, prescription_id: int) -> Cells:
    patient = context.require_and_update_row_status("prescriptions", prescription_id, "WRITTEN", new_status="CHARGED")[
        "patient_id"
    ]
    lines = sorted(
        context.expected.find_rows("prescription_lines", prescription_id=prescription_id),
        key=lambda line: line["line_no"],
    )
    return _add_expected_invoice(
        context,
        patient,
        [(context.expected.require_row("price_list", drug_id=line["drug_id"]), line) for line in lines],
    )


def _add_expected_invoice(
    context: ExpectedRowsContext, patient_id: int, sold_items: Sequence[tuple[Row, Row]]
) -> Cells:
    """Add an invoice and its lines to the expected rows.

    `sold_items` lists (price list item, prescription line) pairs. For an item without a prescription, the
    second element contains only the quantity.
    """
    fields = {**context.operation.answer, **context.operation.request}
    number, cashier = (
        fields.get("invoice_no") or context.value_chosen_by_database("invoices", "invoice_no") or 0,
        fields["cashier_id"],
    )
    rolls = context.expected.find_rows("invoice_rolls", cashier_id=cashier)
    roll = next((candidate for candidate in rolls if candidate["first_no"] <= number <= candidate["last_no"]), None)
    if roll is None:
        raise BusinessRuleViolation(_("invoice {} is on no roll of cashier {}").format(number, cashier))
    roll["next_no"] = max(roll["next_no"], number + 1)
    head = {"invoice_no": number, "roll_id": roll["id"], "cashier_id": cashier, "patient_id": patient_id}
    row, lines = context.add_expected_row("invoices", status="PAID", **head), []
    for place, (item, line) in enumerate(sold_items, 1):
        cells = {"prescription_id": line.get("prescription_id"), "prescription_line_id": line.get("id")}
        cells |= context.calculate_item_price(item, line["quantity"], patient_id)
        lines.append(
            context.add_expected_row("charges", line_no=place, invoice_id=row["id"], item_id=item["id"], **cells)
        )
    row |= _sum_total_and_insurance(lines)
    row["patient_share"] = format_yuan(Decimal(row["total"]) - Decimal(row["insurance_share"]))
    return {**row, "roll": roll["id"], "lines": lines}


def _sum_total_and_insurance(lines: Sequence[Row]) -> Cells:
    return {"total": sum_money_column(lines), "insurance_share": sum_money_column(lines, "insurance_share")}


def _add_expected_rows_dispense(context: ExpectedRowsContext, request: Row) -> Cells:
    context.require_and_update_row_status(
        "prescriptions", request["prescription_id"], "CHARGED", new_status="DISPENSED"
    )
    pharmacy, lines = _add_expected_stock_movements(context, request, -1, "DISPENSE")
    row = context.add_expected_row("dispensings", "prescription_id", "pharmacist_id", pharmacy_id=pharmacy)
    for number, line in enumerate(lines, 1):
        cells = {"prescription_line_id": line["id"], "drug_id": line["drug_id"], "quantity": line["quantity"]}
        context.add_expected_row("dispensing_lines", line_no=number, dispensing_id=row["id"], **cells)
    return {**row, "lines": lines}


def _add_expected_rows_return_drugs(context: ExpectedRowsContext, request: Row) -> Cells:
    context.require_and_update_row_status("prescriptions", request["prescription_id"], "DISPENSED")
    _require_no_matching_row(context, "drug_returns", prescription_id=request["prescription_id"])
    pharmacy, lines = _add_expected_stock_movements(context, request, 1, "RETURN")
    row = context.add_expected_row("drug_returns", "prescription_id", "pharmacist_id", "reason", pharmacy_id=pharmacy)
    return {**row, "lines": lines}


def _add_expected_stock_movements(
    context: ExpectedRowsContext, request: Row, sign: int, reason: str
) -> tuple[int, list[Cells]]:
    pharmacy = context.expected.require_row("employees", id=request["pharmacist_id"])["department_id"]
    written = context.expected.find_rows("prescription_lines", prescription_id=request["prescription_id"])
    lines = sorted(written, key=lambda line: (line["drug_id"], line["line_no"]))
    for number, line in enumerate(lines, 1):
        shelf, pieces = {"pharmacy_id": pharmacy, "drug_id": line["drug_id"]}, sign * line["quantity"]
        context.expected.require_row("stock", **shelf)["on_hand"] += pieces
        context.add_expected_row("stock_movements", line_no=number, quantity=pieces, reason=reason, **shelf)
    return pharmacy, lines


def _add_expected_rows_refund(context: ExpectedRowsContext, request: Row) -> Cells:
    invoice = context.expected.require_row("invoices", invoice_no=request["invoice_no"])
    context.require_and_update_row_status("invoices", invoice["id"], "PAID", new_status="REFUNDED")
    for number in {
        line["prescription_id"] for line in context.expected.find_rows("charges", invoice_id=invoice["id"])
    } - {None}:
        returned = context.expected.find_rows("drug_returns", prescription_id=number)
        context.require_and_update_row_status(
            "prescriptions", number, "DISPENSED" if returned else "CHARGED", new_status="CANCELLED"
        )
    for paid in context.expected.find_rows("exam_charges", invoice_id=invoice["id"]):
        context.require_and_update_row_status(
            "examinations", paid["examination_id"], "REQUESTED", new_status="CANCELLED"
        )
    return context.add_expected_row(
        "refunds", "cashier_id", invoice_id=invoice["id"], **{name: invoice[name] for name in MONEY}
    )


def _add_expected_rows_admit(context: ExpectedRowsContext, request: Row) -> Cells:
    return context.add_expected_row(
        "admissions", "ward_id", "clerk_id", patient_id=_find_or_add_patient(context, request)["id"], status="ADMITTED"
    )


def _add_expected_rows_deposit(context: ExpectedRowsContext, request: Row) -> Cells:
    stay = context.require_and_update_row_status("admissions", request["admission_id"], "ADMITTED")
    row = context.add_expected_row(
        "deposits", "admission_id", "cashier_id", amount=format_yuan(Decimal(request["amount"]))
    )
    return {**row, "deposited": sum_money_column(context.expected.find_rows("deposits", admission_id=stay["id"]))}


def _add_expected_rows_order(context: ExpectedRowsContext, request: Row) -> Cells:
    context.require_and_update_row_status("admissions", request["admission_id"], "ADMITTED")
    cells = {"quantity": request.get("quantity", 1), "status": "ACTIVE"}
    return context.add_expected_row("ward_orders", "admission_id", "doctor_id", "item_id", "term", **cells)


def _add_expected_rows_charge_day(context: ExpectedRowsContext, request: Row) -> Cells:
    stay, lines = (
        context.require_and_update_row_status("admissions", request["admission_id"], "ADMITTED"),
        list[Cells](),
    )
    day = context.expected_date(context.value_chosen_by_database("daily_charges", "charged_on", line_no=1))
    for order in sorted(context.expected.find_rows("ward_orders", admission_id=stay["id"]), key=lambda row: row["id"]):
        place = len(lines) + 1
        cells = {"order_id": order["id"], "charged_on": day}
        if order["status"] == "ACTIVE" and not context.expected.find_rows("daily_charges", **cells):
            item = context.expected.require_row("price_list", id=order["item_id"])
            cells |= context.calculate_item_price(item, order["quantity"], stay["patient_id"])
            lines.append(context.add_expected_row("daily_charges", "admission_id", line_no=place, **cells))
            context.require_and_update_row_status(
                "ward_orders", order["id"], "ACTIVE", new_status="ENDED" if order["term"] == "ONCE" else ""
            )
    return {**_sum_total_and_insurance(lines), "lines": lines}


def _add_expected_rows_settle(context: ExpectedRowsContext, request: Row) -> Cells:
    stay = {
        "admission_id": context.require_and_update_row_status(
            "admissions", request["admission_id"], "ADMITTED", new_status="DISCHARGED"
        )["id"]
    }
    for order in context.expected.find_rows("ward_orders", **stay):
        context.require_and_update_row_status("ward_orders", order["id"], order["status"], new_status="ENDED")
    bill = {
        **_sum_total_and_insurance(context.expected.find_rows("daily_charges", **stay)),
        "deposited": sum_money_column(context.expected.find_rows("deposits", **stay)),
    }
    due = Decimal(bill["total"]) - Decimal(bill["insurance_share"]) - Decimal(bill["deposited"])
    return context.add_expected_row("settlements", "cashier_id", due=format_yuan(due), **stay, **bill)


RULES: dict[str, Callable[[ExpectedRowsContext, Row], Cells]] = {
    rule.__name__.removeprefix("_add_expected_rows_"): rule
    for rule in (
        *(
            _add_expected_rows_register,
            _add_expected_rows_triage,
            _add_expected_rows_prescribe,
            _add_expected_rows_request_exam,
            _add_expected_rows_accept_exam,
            _add_expected_rows_report_exam,
            _add_expected_rows_charge,
            _add_expected_rows_dispense,
        ),
        *(
            _add_expected_rows_return_drugs,
            _add_expected_rows_refund,
            _add_expected_rows_admit,
            _add_expected_rows_deposit,
            _add_expected_rows_order,
            _add_expected_rows_charge_day,
            _add_expected_rows_settle,
        ),
    )
}

"""Insertion of a PC's charges, voids and refunds into the main database."""

from __future__ import annotations

from decimal import Decimal
from typing import Any

import oracledb

from lab.sample.cashier.matching import Match, Record, match_sale, to_database_time
from lab.sample.cashier.settling import Decisions, ImportConflict

NEW_PATIENT = """
INSERT INTO patients (id, card_no, name, sex, source) VALUES (patients_seq.NEXTVAL, :card_no, :name, 'U', :source)
RETURNING id INTO :id"""
LINES = "SELECT drug_id, quantity, id FROM prescription_lines WHERE prescription_id = :id"
ROLL = """
SELECT id FROM invoice_rolls WHERE cashier_id = :cashier_id AND :invoice_no BETWEEN first_no AND last_no FOR UPDATE"""
MOVE_ROLL = "UPDATE invoice_rolls SET next_no = GREATEST(next_no, :next_no) WHERE id = :roll_id"
NUMBER_USED = "SELECT op_key FROM invoices WHERE invoice_no = :invoice_no"
INVOICE = """
INSERT INTO invoices (id, op_key, source, invoice_no, roll_id, cashier_id, patient_id, total, insurance_share,
                      patient_share, created_at)
VALUES (:id, :op_key, :source, :invoice_no, :roll_id, :cashier_id, :patient_id, :total, :insurance_share,
        :patient_share, :created_at)"""
CHARGE = """
INSERT INTO charges (id, op_key, line_no, source, invoice_id, prescription_id, prescription_line_id, item_id, quantity,
                     unit_price, amount, insurance_share, created_at)
VALUES (charges_seq.NEXTVAL, :op_key, :line_no, :source, :invoice_id, :prescription_id, :prescription_line_id, :item_id,
        :quantity, :unit_price, :amount, :insurance_share, :created_at)"""
CHARGED = "UPDATE prescriptions SET status = 'CHARGED' WHERE id = :id AND status = 'WRITTEN'"
EXAMINATION_PAID = """
INSERT INTO exam_charges (id, op_key, source, examination_id, invoice_id)
VALUES (exam_charges_seq.NEXTVAL, :op_key, :source, :examination_id, :invoice_id)"""
OWN_INVOICE = "SELECT id, status FROM invoices WHERE op_key = :charge AND source = :source FOR UPDATE"
INVOICE_PRESCRIPTIONS = (
    "SELECT DISTINCT prescription_id FROM charges WHERE invoice_id = :id AND prescription_id IS NOT NULL"
)
STATUS = "SELECT status FROM prescriptions WHERE id = :id FOR UPDATE"
RETURNED = "SELECT id FROM drug_returns WHERE prescription_id = :id"
SET_STATUS = "UPDATE prescriptions SET status = :status WHERE id = :id"
UNLINK_CHARGES = "UPDATE charges SET prescription_id = NULL, prescription_line_id = NULL WHERE prescription_id = :id"
UNLINK_EXAMINATIONS = "DELETE FROM exam_charges WHERE invoice_id = :id"
REFUND = """
INSERT INTO refunds (id, op_key, source, invoice_id, cashier_id, total, insurance_share, patient_share, created_at)
VALUES (:id, :op_key, :source, :invoice_id, :cashier_id, :total, :insurance_share, :patient_share, :created_at)"""
MARK_REFUNDED = "UPDATE invoices SET status = 'REFUNDED' WHERE id = :id"
FREE_ID = """
SELECT CASE WHEN MIN(id) = :id THEN MAX(id) + 1 ELSE :id END FROM {table} WHERE id >= :id AND source = :source"""
MONEY = ("total", "insurance_share", "patient_share")


def insert_invoice(cursor: oracledb.Cursor, record: Record, decisions: Decisions, is_voided: bool) -> dict[str, Any]:
    """Insert an invoice from a cashier PC, with its lines, and mark its orders as paid. Raises ImportConflict.

    `is_voided` means that the PC later voided or refunded the invoice. Such an invoice is not linked to its
    orders, because another invoice may have paid for them.
    """
    number = int(decisions.get("number", record["invoice_no"]))
    roll_id = _require_roll_of_unused_number(cursor, record["cashier_id"], number)
    fields = _choose_fields(cursor, record, "invoices")
    match = match_sale(cursor, record, fields["created_at"], decisions, is_voided)
    patient_id = match.patient_id or _insert_patient_without_card(cursor, record, number)
    money = {name: Decimal(record[name]) for name in MONEY}
    cursor.setinputsizes(created_at=oracledb.DB_TYPE_TIMESTAMP)
    cursor.execute(INVOICE, {**fields, **money, "patient_id": patient_id, "invoice_no": number, "roll_id": roll_id})
    _insert_lines(cursor, {**record, **fields}, match.prescription_id)
    _mark_orders_as_paid(cursor, {**record, **fields}, match)
    cursor.execute(MOVE_ROLL, roll_id=roll_id, next_no=number + 1)
    return {"id": fields["id"], "invoice_no": number, "total": record["total"]}


def _choose_fields(cursor: oracledb.Cursor, record: Record, table: str) -> dict[str, Any]:
    """Return the columns that invoices and refunds share. A PC that was set up again gives its ids once more."""
    (free_id,) = cursor.execute(FREE_ID.format(table=table), id=record["id"], source=record["source"]).fetchone()
    fields = {name: record[name] for name in ("op_key", "source", "cashier_id")}
    return {**fields, "id": int(free_id), "created_at": to_database_time(cursor, record["at"])}


def _require_roll_of_unused_number(cursor: oracledb.Cursor, cashier_id: int, number: int) -> int:
    roll = cursor.execute(ROLL, cashier_id=cashier_id, invoice_no=number).fetchone()
    if roll is None:
        raise ImportConflict(f"invoice {number} is on no roll of cashier {cashier_id}", "number=NUMBER")
    if used := cursor.execute(NUMBER_USED, invoice_no=number).fetchone():
        raise ImportConflict(
            f"invoice {number} is already in the main system, as {used[0]}: compare both with the paper",
            "number=NUMBER",
        )
    return int(roll[0])


def _insert_patient_without_card(cursor: oracledb.Cursor, record: Record, invoice_no: int) -> int:
    name = "".join(filter(str.isprintable, " ".join(record["patient_name"].split())))[:60]
    new_id = cursor.var(int)
    cursor.execute(NEW_PATIENT, card_no=f"T{invoice_no}", name=name or "?", source=record["source"], id=new_id)
    return int(new_id.getvalue()[0])


def _insert_lines(cursor: oracledb.Cursor, record: Record, prescription_id: int | None) -> None:
    prescribed = cursor.execute(LINES, id=prescription_id).fetchall() if prescription_id else []
    rows = []
    for line in record["lines"]:
        parent = next((row for row in prescribed if row[:2] == (line["drug_id"], line["quantity"])), None)
        if parent:
            prescribed.remove(parent)
        rows.append({
            "op_key": record["op_key"], "source": record["source"], "invoice_id": record["id"],
            "created_at": record["created_at"],
            **{name: line[name] for name in ("line_no", "item_id", "quantity")},
            **{name: Decimal(line[name]) for name in ("unit_price", "amount", "insurance_share")},
            "prescription_id": parent and prescription_id, "prescription_line_id": parent and int(parent[2]),
        })  # fmt: skip
    cursor.setinputsizes(created_at=oracledb.DB_TYPE_TIMESTAMP)
    cursor.executemany(CHARGE, rows)


def _mark_orders_as_paid(cursor: oracledb.Cursor, record: Record, match: Match) -> None:
    if match.prescription_id:
        cursor.execute(CHARGED, id=match.prescription_id)
        if not cursor.rowcount:
            raise ImportConflict(f"prescription {match.prescription_id} has just been changed: import again")
    for position, examination_id in enumerate(match.examination_ids):
        key = f"{record['op_key']}-{position}" if position else record["op_key"]
        cursor.execute(
            EXAMINATION_PAID,
            op_key=key,
            source=record["source"],
            examination_id=examination_id,
            invoice_id=record["id"],
        )


def insert_refund(cursor: oracledb.Cursor, record: Record, decisions: Decisions) -> dict[str, Any]:
    """Insert a cashier PC's refund into the main database, and mark the invoice as refunded.

    Each order on the invoice becomes unpaid. A prescription is cancelled if its drugs were returned.
    """
    cursor.execute(OWN_INVOICE, charge=record["of"], source=record["source"])
    row = cursor.fetchone()
    if row is None:
        raise ImportConflict("its charge is not in the main system: settle that first")
    fields = _choose_fields(cursor, record, "refunds")
    answer = {"id": fields["id"], "of": record["of"], "total": record["total"]}
    if row[1] != "PAID":
        if "refund" not in decisions:
            raise ImportConflict("its charge was taken back there too, so it was paid back twice", "refund=twice")
        return {**answer, "paid_twice": record["patient_share"], "cashier_id": record["cashier_id"]}
    invoice = int(row[0])
    cursor.execute(INVOICE_PRESCRIPTIONS, id=invoice)
    for (prescription,) in cursor.fetchall():
        _undo_prescription_payment(cursor, int(prescription))
    cursor.setinputsizes(created_at=oracledb.DB_TYPE_TIMESTAMP)
    cursor.execute(REFUND, {**fields, **{name: -Decimal(record[name]) for name in MONEY}, "invoice_id": invoice})
    cursor.execute(UNLINK_EXAMINATIONS, id=invoice)
    cursor.execute(MARK_REFUNDED, id=invoice)
    return answer


def _undo_prescription_payment(cursor: oracledb.Cursor, prescription_id: int) -> None:
    """Set a prescription back to unpaid because its invoice is refunded.

    If the patient received the drugs and returned them, cancel the prescription instead.
    Raises ImportConflict if the patient still has the drugs.
    """
    cursor.execute(STATUS, id=prescription_id)
    (status,) = cursor.fetchone()
    if status == "CHARGED":
        cursor.execute(UNLINK_CHARGES, id=prescription_id)
        cursor.execute(SET_STATUS, id=prescription_id, status="WRITTEN")
        return
    cursor.execute(RETURNED, id=prescription_id)
    if cursor.fetchone() is None:
        raise ImportConflict(f"prescription {prescription_id} is handed out: take the drugs back, then import again")
    cursor.execute(SET_STATUS, id=prescription_id, status="CANCELLED")

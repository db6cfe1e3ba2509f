"""Refund: an invoice is taken back whole; its number stays used, and what was charged on it is cancelled."""

from __future__ import annotations

from decimal import Decimal

import oracledb

from lab.services.dbclient.operations import Answer, Request
from lab.services.dbclient.refusals import RequestRefusedError, not_found

INVOICE = """
SELECT id, status, total, insurance_share, patient_share FROM invoices WHERE invoice_no = :invoice_no FOR UPDATE"""
CASHIER = "SELECT id FROM employees WHERE id = :id AND duty = 'CASHIER'"
PRESCRIPTIONS = """
SELECT DISTINCT prescription_id FROM charges WHERE invoice_id = :id AND prescription_id IS NOT NULL
ORDER BY prescription_id"""
PRESCRIPTION = "SELECT status FROM prescriptions WHERE id = :id FOR UPDATE"
RETURNED = "SELECT id FROM drug_returns WHERE prescription_id = :id"
EXAMINATION = """
SELECT e.id, e.status FROM examinations e JOIN exam_charges c ON c.examination_id = e.id
WHERE c.invoice_id = :id FOR UPDATE"""
CANCEL_EXAMINATION = "UPDATE examinations SET status = 'CANCELLED' WHERE id = :id"
REFUND = """
INSERT INTO refunds (id, op_key, invoice_id, cashier_id, total, insurance_share, patient_share)
VALUES (refunds_seq.NEXTVAL, :op_key, :invoice_id, :cashier_id, :total, :insurance_share, :patient_share)
RETURNING id INTO :id"""
MARK_REFUNDED = "UPDATE invoices SET status = 'REFUNDED' WHERE id = :id"
CANCELLED = "UPDATE prescriptions SET status = 'CANCELLED' WHERE id = :id"
MONEY = ("total", "insurance_share", "patient_share")


async def refund(cursor: oracledb.AsyncCursor, request: Request) -> Answer:
    """Refund a whole invoice, and cancel the prescriptions and examinations on it.

    Raises RequestRefusedError if the invoice was already refunded, the patient still has the drugs, or the
    examination has begun.
    """
    invoice_no, cashier_id = request.body["invoice_no"], request.body["cashier_id"]
    await cursor.execute(INVOICE, invoice_no=invoice_no)
    invoice = await cursor.fetchone()
    if invoice is None:
        raise not_found("invoice", invoice_no)
    if invoice[1] != "PAID":
        raise RequestRefusedError(409, "already_refunded", f"Invoice {invoice_no} is {invoice[1].lower()}")
    await cursor.execute(CASHIER, id=cashier_id)
    if await cursor.fetchone() is None:
        raise not_found("cashier", cashier_id)
    cancelled = await _cancel_prescriptions(cursor, invoice[0])
    await _cancel_examinations(cursor, invoice[0])
    money = dict(zip(MONEY, (Decimal(value) for value in invoice[2:]), strict=True))
    new_id = cursor.var(int)
    head = {"op_key": request.key, "invoice_id": invoice[0], "cashier_id": cashier_id, "id": new_id}
    await cursor.execute(REFUND, {**head, **money})
    await cursor.execute(MARK_REFUNDED, id=invoice[0])
    amounts = {name: f"{value:.2f}" for name, value in money.items()}
    answer = {"id": int(new_id.getvalue()[0]), "invoice_no": invoice_no, "cashier_id": cashier_id}
    return {**answer, **amounts, "prescriptions": cancelled}


async def _cancel_prescriptions(cursor: oracledb.AsyncCursor, invoice_id: int) -> list[int]:
    """Cancel the invoice's prescriptions and return their ids."""
    await cursor.execute(PRESCRIPTIONS, id=invoice_id)
    identities = [int(row[0]) for row in await cursor.fetchall()]
    for prescription_id in identities:
        await cursor.execute(PRESCRIPTION, id=prescription_id)
        row = await cursor.fetchone()
        await cursor.execute(RETURNED, id=prescription_id)
        if row is not None and row[0] == "DISPENSED" and await cursor.fetchone() is None:
            raise RequestRefusedError(
                409, "not_returned", f"Prescription {prescription_id} is dispensed: send the patient to the pharmacy"
            )
        await cursor.execute(CANCELLED, id=prescription_id)
    return identities


async def _cancel_examinations(cursor: oracledb.AsyncCursor, invoice_id: int) -> None:
    await cursor.execute(EXAMINATION, id=invoice_id)
    for examination_id, status in await cursor.fetchall():
        if status != "REQUESTED":
            why = f"Examination {examination_id} is {status.lower()}: it stays paid"
            raise RequestRefusedError(409, "examined", why)
        await cursor.execute(CANCEL_EXAMINATION, id=examination_id)

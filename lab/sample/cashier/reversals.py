"""Reversal of a whole invoice, with a reason and a witness: a void in the same shift, or a refund later."""

from __future__ import annotations

import json
from collections.abc import Mapping
from typing import Any

from lab.core.text import Text, _
from lab.sample.cashier.audit import AuditTrail, Clock, hash_transaction_record, utc_now
from lab.sample.cashier.identity import PcIdentity
from lab.sample.cashier.localstore import EncryptedSqliteStore
from lab.sample.cashier.reference_data import Employee, OfflineReferenceData
from lab.sample.cashier.refusal import BusinessRuleError, NeedsConfirmation
from lab.sample.cashier.shifts import require_shift
from lab.sample.cashier.typed_numbers import find_employee
from lab.sample.cashier.users import PcUser

KINDS = ("void", "refund")


def find_reversal_kind(store: EncryptedSqliteStore, sale_key: str) -> str:
    """Return "void" or "refund" if the sale with this op_key was taken back, or else ""."""
    row = store.row("SELECT json_extract(record, '$.record') FROM reversal WHERE sale = ?", sale_key)
    return str(row[0]) if row else ""


def _describe_reversal(kind: str, sale: Mapping[str, Any]) -> Text:
    items = ", ".join(f"{line['name']} x {line['quantity']}" for line in sale["lines"])
    void = _("Void invoice {} of {} ({}), and give back ¥{}?")
    refund = _("Refund invoice {} of {} ({}), and give back ¥{}?")
    patient = sale["patient_name"] or sale["insurance_no"]
    return (void if kind == "void" else refund).format(sale["invoice_no"], patient, items, sale["patient_share"])


class VoidAndRefundService:
    """The service that voids and refunds the invoices that this PC issued.

    Other invoices must be refunded in the main system after the outage.
    """

    def __init__(
        self,
        store: EncryptedSqliteStore,
        identity: PcIdentity,
        audit: AuditTrail,
        data: OfflineReferenceData,
        clock: Clock = utc_now,
    ) -> None:
        self._store, self._identity, self._audit, self._clock = store, identity, audit, clock
        self._staff = data.employees

    def void_or_refund(
        self, user: PcUser, kind: str, invoice_no: int, reason: str, witness_staff_no: str, *, ask: bool = False
    ) -> dict[str, Any]:
        """Void or refund an invoice. `witness_staff_no` is the staff number of a second person.

        Raises:
            BusinessRuleError: The invoice is unknown or already reversed, the reason or witness is missing, or a void
                is for another shift's sale.
            NeedsConfirmation: `ask` is set. The message describes the invoice.
        """
        with self._store.transaction():
            shift = require_shift(self._store, user)
            sale = self._require_sale_not_yet_refunded(invoice_no)
            self._require_kind_and_reason(kind, reason)
            witness = self._require_witness(user, witness_staff_no)
            if kind == "void" and sale["shift"] != shift.id:
                raise BusinessRuleError("other_shift", _("Void is for this shift's invoices: use refund"))
            if ask:
                raise NeedsConfirmation(_describe_reversal(kind, sale))
            record = {
                "record": kind, "op_key": f"{sale['op_key']}-r", "batch": shift.batch,
                "source": self._identity.source_column_value,
                "at": self._clock().isoformat(),
                "id": self._identity.global_row_id(self._store.next_counter_value("id")),
                "of": sale["op_key"], "invoice_no": invoice_no, "cashier_id": user.employee_id,
                "witness_id": witness.id, "reason": reason.strip(), "total": f"-{sale['total']}",
                "insurance_share": f"-{sale['insurance_share']}", "patient_share": f"-{sale['patient_share']}",
            }  # fmt: skip
            values = (record["op_key"], record["id"], shift.batch, shift.id, sale["op_key"])
            sql = "INSERT INTO reversal (op_key, id, batch, shift, sale, record) VALUES (?, ?, ?, ?, ?, ?)"
            self._store.execute(sql, *values, json.dumps(record, ensure_ascii=False))
            details = {name: record[name] for name in ("op_key", "invoice_no", "total", "reason", "witness_id")}
            self._audit.write(user.name, kind, **details, record=hash_transaction_record(record))
        return record

    def _require_sale_not_yet_refunded(self, invoice_no: int) -> dict[str, Any]:
        row = self._store.row("SELECT record, shift, op_key FROM sale WHERE invoice_no = ?", invoice_no)
        if not row:
            raise BusinessRuleError("unknown_invoice", _("Invoice {} was not made on this PC").format(invoice_no))
        if find_reversal_kind(self._store, row[2]):
            raise BusinessRuleError("taken_back", _("Invoice {} is already reversed").format(invoice_no))
        return {**json.loads(row[0]), "shift": row[1]}

    def _require_kind_and_reason(self, kind: str, reason: str) -> None:
        if kind not in KINDS:
            raise BusinessRuleError("kind", _("Use one of {}", context="cashier").format(", ".join(KINDS)))
        if not reason.strip():
            raise BusinessRuleError("no_reason", _("Enter a reason"))

    def _require_witness(self, user: PcUser, staff_no: str) -> Employee:
        witness = find_employee(self._staff, staff_no)
        if witness is None or witness.id == user.employee_id:
            raise BusinessRuleError("no_witness", _("Enter the staff number of a second person"))
        return witness

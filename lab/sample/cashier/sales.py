"""Charging: price the lines, take the next invoice number, keep the sale and its print job, all in one commit."""

from __future__ import annotations

import json
import re
from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from decimal import Decimal
from typing import Any

from lab.core.text import Text, _
from lab.sample.cashier.approval import find_open_emergency_charging_batch
from lab.sample.cashier.audit import AuditTrail, Clock, hash_transaction_record, utc_now
from lab.sample.cashier.identity import PcIdentity
from lab.sample.cashier.localstore import EncryptedSqliteStore
from lab.sample.cashier.money import SalePrice
from lab.sample.cashier.pricelist import PriceList
from lab.sample.cashier.pricing import PriceCalculator
from lab.sample.cashier.reference_data import OfflineReferenceData
from lab.sample.cashier.refusal import BusinessRuleError, NeedsConfirmation
from lab.sample.cashier.reversals import find_reversal_kind
from lab.sample.cashier.shifts import Shift, require_shift, require_unused_number
from lab.sample.cashier.typed_numbers import find_employee, is_same_identifier
from lab.sample.cashier.users import PcUser

PRESCRIPTIONS = ("printed", "handwritten", "request")
COPIED_FIELDS = (  # of a sale into its record
    "prescription_kind", "prescription_no", "card_no", "patient_name", "insurance_type", "insurance_no", "unit_no",
)  # fmt: skip
PAID_PRESCRIPTIONS = """
SELECT invoice_no, json_extract(record, '$.prescription_no') FROM sale
WHERE (json_extract(record, '$.prescription_kind') = 'request') = ? AND json_extract(record, '$.prescription_no') <> ''
  AND op_key NOT IN (SELECT sale FROM reversal)
ORDER BY id DESC"""


@dataclass(frozen=True)
class Sale:
    """A sale as the cashier enters it.

    Attributes:
        key: An idempotency key from the page, so that pressing Enter twice charges once.
        invoice_no: The number on the form in the printer.
        lines: (item id, quantity).
        tendered: The cash received, in yuan.
        pharmacist: The staff number of the person who guided the pricing.
        insurance_type: The insurance's code; empty for an uninsured patient.
    """

    key: str
    invoice_no: int
    lines: tuple[tuple[int, int], ...]
    prescription_kind: str
    tendered: Decimal
    pharmacist: str = ""
    prescription_no: str = ""
    card_no: str = ""
    patient_name: str = ""
    insurance_type: str = ""
    insurance_no: str = ""
    unit_no: str = ""


class SalesService:
    """The service that prices and records sales on one cashier PC, using one version of the price list."""

    def __init__(
        self,
        store: EncryptedSqliteStore,
        identity: PcIdentity,
        audit: AuditTrail,
        data: OfflineReferenceData,
        items: PriceList,
        clock: Clock = utc_now,
    ) -> None:
        self._store, self._identity, self._audit, self._clock = store, identity, audit, clock
        self._data, self._pricing = data, PriceCalculator(data, items.items)
        self._pharmacists = [employee for employee in data.employees if employee.duty == "PHARMACIST"]

    def price(self, item_quantities: tuple[tuple[int, int], ...], insurance_type: str) -> SalePrice:
        """Calculate the price of a sale from (item id, quantity) pairs, without saving anything.

        Raises BusinessRuleError for an unknown item or insurance type, or an invalid quantity or number of pairs.
        """
        return self._pricing.price(item_quantities, insurance_type)

    def charge(self, user: PcUser, sale: Sale, *, warn: bool = False) -> dict[str, Any]:
        """Commit a sale and return its record. Repeating the same sale under its key returns the same record.

        Raises:
            BusinessRuleError: Nothing was charged, and no invoice number was used.
            NeedsConfirmation: `warn` is set, and the sale is probably a mistake.
        """
        key = self._make_idempotency_key(sale.key)
        with self._store.transaction():
            if stored := self.find_by_key(sale.key):
                self._require_repetition(user, sale, stored)
                return {**stored, "replayed": True}
            shift = self._require_shift_for_sale(user, sale)
            price = self._validate_and_price(user, sale)
            if warn and (warnings := list(self._find_warnings(sale))):
                raise NeedsConfirmation(Text(" ", "").join(warnings))
            record = self._build_charge_record(user, sale, key, shift, price)
            self._save_sale_and_queue_print_job(user, record, shift)
        return record

    def find_by_key(self, key: str) -> dict[str, Any] | None:
        """Return the record that was charged under this key of the page, or None."""
        row = self._store.row("SELECT record FROM sale WHERE op_key = ?", self._make_idempotency_key(key))
        return json.loads(row[0]) if row else None

    def _require_repetition(self, user: PcUser, sale: Sale, stored: Mapping[str, Any]) -> None:
        """Refuse a sale unless it is the stored one, and that is still paid."""
        lines = tuple((line["item_id"], line["quantity"]) for line in stored["lines"])
        if lines != sale.lines or not self._build_entered_fields(user, sale).items() <= stored.items():
            text = _("The sale before this one was charged: invoice {}, ¥{}. Void it if this sale replaces it")
            raise BusinessRuleError("key_reused", text.format(stored["invoice_no"], stored["total"]))
        if find_reversal_kind(self._store, stored["op_key"]):
            raise BusinessRuleError("key_reused", _("Invoice {} is already reversed").format(stored["invoice_no"]))

    def _find_warnings(self, sale: Sale) -> Iterator[Text]:
        is_request = sale.prescription_kind == "request"  # request forms are numbered apart from prescriptions
        paid = self._store.rows(PAID_PRESCRIPTIONS, is_request) if sale.prescription_no else []
        for invoice_no, number in paid:
            if is_same_identifier(number, sale.prescription_no):
                yield _("This PC has already charged prescription {}, on invoice {}.").format(number, invoice_no)
                break
        if not sale.insurance_type and (sale.insurance_no or sale.unit_no):
            yield _("There are insurance numbers, but no insurance is chosen: the patient would pay everything.")

    def _validate_and_price(self, user: PcUser, sale: Sale) -> SalePrice:
        price = self.price(sale.lines, sale.insurance_type)
        self._require_patient_identification(sale)
        self._require_pharmacist_for_drug_sale(user, sale, price)
        if sale.prescription_kind not in PRESCRIPTIONS:
            raise BusinessRuleError("prescription", _("Choose the prescription type"))
        if sale.tendered < price.patient_share:
            raise BusinessRuleError("too_little", _("{} yuan is due").format(price.patient_share))
        return price

    def _require_shift_for_sale(self, user: PcUser, sale: Sale) -> Shift:
        batch, shift = find_open_emergency_charging_batch(self._store), require_shift(self._store, user)
        if batch is None or batch.base_version != self._data.version:
            raise BusinessRuleError("not_approved", _("This version of the base data is not approved"))
        if shift.next_no > shift.last_no:
            raise BusinessRuleError("roll_used_up", _("The roll is used up: enter the first number of a new one"))
        if sale.invoice_no != shift.next_no:
            raise BusinessRuleError(
                "other_number",
                _("The next invoice is {}, not {}: compare with the paper in the printer").format(
                    shift.next_no, sale.invoice_no
                ),
            )
        require_unused_number(self._store, shift.next_no)
        return shift

    def _build_charge_record(
        self, user: PcUser, sale: Sale, key: str, shift: Shift, sale_price: SalePrice
    ) -> dict[str, Any]:
        return {
            "record": "charge", "op_key": key, "batch": shift.batch, "source": self._identity.source_column_value,
            "at": self._clock().isoformat(), "id": self._identity.global_row_id(self._store.next_counter_value("id")),
            **self._build_entered_fields(user, sale), "roll_id": shift.roll, "base_version": self._data.version,
            **sale_price.totals_as_text(), "change": f"{sale.tendered - sale_price.patient_share:.2f}",
            "lines": sale_price.as_invoice_lines(),
        }  # fmt: skip

    def _build_entered_fields(self, user: PcUser, sale: Sale) -> dict[str, Any]:
        """Return the fields of a record that come from the cashier, except the lines."""
        pharmacist = find_employee(self._pharmacists, sale.pharmacist)
        return {
            "invoice_no": sale.invoice_no,
            "cashier_id": user.employee_id,
            "pharmacist_id": pharmacist.id if pharmacist else sale.pharmacist or None,  # unknown: equals no record's
            **{name: getattr(sale, name) for name in COPIED_FIELDS},
            "tendered": f"{sale.tendered:.2f}",
        }

    def _save_sale_and_queue_print_job(self, user: PcUser, record: Mapping[str, Any], shift: Shift) -> None:
        text = json.dumps(record, ensure_ascii=False)
        values = (record["op_key"], record["id"], shift.batch, shift.id, record["invoice_no"], text)
        sql = "INSERT INTO sale (op_key, id, batch, shift, invoice_no, record) VALUES (?, ?, ?, ?, ?, ?)"
        self._store.execute(sql, *values)
        self._store.execute("UPDATE shift SET next_no = next_no + 1 WHERE id = ?", shift.id)
        job = "INSERT INTO print_job (sale, reprint, state) VALUES (?, 0, 'waiting')"
        self._store.execute(job, record["op_key"])
        details = {name: record[name] for name in ("op_key", "invoice_no", "total")}
        self._audit.write(user.name, "charge", **details, record=hash_transaction_record(record))

    def _make_idempotency_key(self, key: str) -> str:
        if not re.fullmatch(r"[0-9a-zA-Z-]{8,40}", key):
            raise BusinessRuleError("bad_key", _("The page sent no proper key: load it again"))
        return f"{self._identity.source_column_value}-{key}"

    def _require_patient_identification(self, sale: Sale) -> None:
        if sale.insurance_type and not (sale.insurance_no.strip() and sale.unit_no.strip()):
            raise BusinessRuleError(
                "insured_who", _("An insured patient needs the insurance card number and the unit number")
            )
        if not sale.insurance_type and not sale.patient_name.strip():
            raise BusinessRuleError("patient_who", _("Enter the patient's name"))

    def _require_pharmacist_for_drug_sale(self, user: PcUser, sale: Sale, sale_price: SalePrice) -> None:
        if not any(line.item.drug_id for line in sale_price.lines) and not sale.pharmacist:
            return
        pharmacist = find_employee(self._pharmacists, sale.pharmacist)
        if pharmacist is None and sale.pharmacist:
            raise BusinessRuleError("no_pharmacist", _("No pharmacist has the staff number {}").format(sale.pharmacist))
        if pharmacist is None:
            raise BusinessRuleError(
                "no_pharmacist", _("Drugs are priced with the pharmacy: enter the pharmacist's staff number")
            )
        if pharmacist.id == user.employee_id:
            raise BusinessRuleError("same_person", _("The pharmacist must not be the cashier"))

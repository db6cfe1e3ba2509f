"""The request bodies of the cashier's API."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from decimal import Decimal
from typing import Annotated, Any

from pydantic import BaseModel, BeforeValidator, ConfigDict, Field

from lab.core.text import Text, _, labelled
from lab.sample.cashier.pricing import MAX_LINES, MAX_QUANTITY
from lab.sample.cashier.typed_numbers import (
    clean_amount,
    clean_balance,
    clean_identifier,
    clean_quantity,
    clean_serial_number,
)
from lab.sample.cashier.words import WORDS


def _cleaned_by(clean: Callable[[str], str]) -> BeforeValidator:
    return BeforeValidator(lambda value: clean(value) if isinstance(value, str) else value)


Yuan = Annotated[Decimal, Field(ge=0, le=10_000_000, decimal_places=2), _cleaned_by(clean_amount)]
Balance = Annotated[Decimal, Field(ge=-10_000_000, le=10_000_000, decimal_places=2), _cleaned_by(clean_balance)]
Number = Annotated[int, Field(ge=1, le=999_999_999_999), _cleaned_by(clean_serial_number)]
Quantity = Annotated[int, _cleaned_by(clean_quantity)]
ShortText = Annotated[str, Field(max_length=60)]
LongText = Annotated[str, Field(max_length=200)]
Identifier = Annotated[ShortText, _cleaned_by(clean_identifier)]

# A field of a request -> the name of its label on the page.
AMOUNT_LABELS = {"tendered": "tendered", "cash_before": "cash_before"}
NUMBER_LABELS = {"invoice_no": "invoiceNo", "employee_id": "employee"}
TEXT_LABELS = {
    "user": "userName", "name": "userName", "password": "password", "code": "code", "told_by": "toldBy",
    "reason": "reason", "witness": "witness", "pharmacist": "pharmacist", "prescription_no": "prescriptionNo",
    "card_no": "card", "patient_name": "patient", "insurance_no": "insuranceNo", "unit_no": "unitNo",
}  # fmt: skip


def describe_invalid_field(error: Mapping[str, Any]) -> Text:
    """Turn one of pydantic's errors into a message for the cashier: the field's label, and what to enter."""
    field = error["loc"][1] if len(error["loc"]) > 1 else ""
    if field == "counted":
        return labelled(WORDS["counted_"], _("enter yuan, such as 1,200.50 or -12"))
    if field in AMOUNT_LABELS:
        return labelled(WORDS[AMOUNT_LABELS[field]], _("enter yuan from 0 to 10,000,000, such as 1,200.50"))
    if field in NUMBER_LABELS:
        return labelled(WORDS[NUMBER_LABELS[field]], _("enter a number of up to 12 digits, from 1"))
    if field in TEXT_LABELS and error["type"] == "string_too_long":
        return labelled(WORDS[TEXT_LABELS[field]], _("enter at most {} characters").format(error["ctx"]["max_length"]))
    if field in TEXT_LABELS:
        return labelled(WORDS[TEXT_LABELS[field]], _("fill in this field"))
    if field == "lines" and error["type"] == "too_long":
        return _("A prescription has 1 to {} lines").format(MAX_LINES)
    if field == "lines":
        return _("A quantity is 1 to {}").format(MAX_QUANTITY)
    return _("The program does not understand this request: load the page again")


class CashierRequest(BaseModel):
    """The base class of request bodies, which rejects unknown fields."""

    model_config = ConfigDict(extra="forbid", str_strip_whitespace=True)


class LogOnRequest(CashierRequest):
    """A logon request."""

    user: ShortText
    password: Annotated[str, Field(max_length=200)]


class EnableOfflineChargingRequest(CashierRequest):
    """A request to enable offline charging with an approval code from the information centre."""

    code: ShortText
    told_by: ShortText
    reason: LongText = ""


class OpenShiftRequest(CashierRequest):
    """A request to open a shift, with the first invoice number and the cash in the drawer."""

    invoice_no: Number
    cash_before: Yuan


class SetInvoiceNumberRequest(CashierRequest):
    """A request to change the next invoice number, after paper invoice forms were replaced or damaged."""

    invoice_no: Number
    reason: LongText


class CloseShiftRequest(CashierRequest):
    """A request to close a shift, with the counted cash."""

    counted: Balance
    confirmed: bool = False


class PriceRequest(CashierRequest):
    """A request to calculate the price of a sale from (item id, quantity) pairs."""

    lines: list[tuple[int, Quantity]] = Field(max_length=MAX_LINES)
    insurance_type: ShortText = ""


class ChargeRequest(PriceRequest):
    """A request to charge a sale; see `lab.sample.cashier.sales.Sale` for the fields."""

    key: ShortText
    invoice_no: Number
    prescription_kind: ShortText
    tendered: Yuan
    pharmacist: ShortText = ""
    prescription_no: Identifier = ""
    card_no: Identifier = ""
    patient_name: ShortText = ""
    insurance_no: Identifier = ""
    unit_no: Identifier = ""
    confirmed: bool = False  # charge in spite of a warning


class VoidOrRefundRequest(CashierRequest):
    """A request to void or refund an invoice."""

    kind: ShortText
    reason: LongText
    witness: ShortText
    confirmed: bool = False


class ReprintRequest(CashierRequest):
    """The reason for a reprint."""

    reason: LongText


class PrintConfirmation(CashierRequest):
    """The user's answer to whether an interrupted print job produced a paper invoice."""

    came_out: bool


class AddUserRequest(CashierRequest):
    """A request to create or update a user account on the cashier PC."""

    name: Annotated[str, Field(min_length=1, max_length=30)]
    role: ShortText
    employee_id: Number
    password: Annotated[str, Field(max_length=200)]
    confirmed: bool = False  # replace the account of this name

"""The records of a collected file (docs/reference/formats.md): any other shape is refused, even if signed."""

from __future__ import annotations

from collections.abc import Iterable
from datetime import datetime
from typing import Annotated, Any, Literal

from pydantic import AfterValidator, ConfigDict, Field, TypeAdapter, ValidationError
from typing_extensions import TypedDict

from lab.sample.cashier.audit import AuditTrailEntry

Yuan = Annotated[str, Field(pattern=r"^-?\d{1,10}\.\d\d$")]
Id = Annotated[int, Field(ge=1, lt=10**12)]
Key = Annotated[str, Field(max_length=64)]
Moment = Annotated[str, AfterValidator(lambda text: datetime.fromisoformat(text) and text)]
STRICT = ConfigDict(strict=True)


class InvoiceAmounts(TypedDict):
    """A total in yuan, split between insurance and patient."""

    total: Yuan
    insurance_share: Yuan
    patient_share: Yuan


class TransactionRecord(InvoiceAmounts):
    """The fields that charges, voids and refunds share."""

    __pydantic_config__ = STRICT  # type: ignore[misc]
    op_key: Key
    source: str
    at: Moment
    id: Id
    invoice_no: Id
    cashier_id: Id


class InvoiceLine(TypedDict):
    """An invoice line. The import recomputes its amounts."""

    item_id: Id
    drug_id: Id | None
    quantity: int


class ChargeRecord(TransactionRecord):
    """The record of one sale in the transaction file that a cashier PC exports."""

    record: Literal["charge"]
    roll_id: Id
    pharmacist_id: Id | None
    prescription_kind: str
    prescription_no: str
    card_no: str
    patient_name: str
    insurance_type: str
    insurance_no: str
    unit_no: str
    base_version: int
    lines: list[InvoiceLine]


class VoidOrRefundRecord(TransactionRecord):
    """The record that cancels or refunds a whole sale. The field `of` holds the key of that sale."""

    record: Literal["void", "refund"]
    of: Key


class ShiftCashTotalRecord(TypedDict):
    """The cash total of one cashier's shift, as stored in a cashier PC's transaction file."""

    __pydantic_config__ = STRICT  # type: ignore[misc]
    record: Literal["shift"]
    cashier_id: Id
    cash: Yuan


TRANSACTION_KINDS = ("charge", "void", "refund")  # records of money, and the audit trail's actions for them
TRAIL = TypeAdapter(list[AuditTrailEntry])
RECORDS: TypeAdapter[Any] = TypeAdapter(
    list[Annotated[ChargeRecord | VoidOrRefundRecord | ShiftCashTotalRecord, Field(discriminator="record")]]
)


def validate_and_split_file_rows(rows: Iterable[dict[str, Any]]) -> tuple[list[dict[str, Any]], list[AuditTrailEntry]]:
    """Validate the rows of a cashier PC's transaction file, and split the rows into two lists.

    The first list has the transactions and shift reports. The second list has the audit entries.
    Raises KeyError or ValueError if a row is invalid.
    """
    parts: dict[bool, list[dict[str, Any]]] = {True: [], False: []}
    for row in rows:
        parts[row["record"] == "audit"].append(row)
    try:
        RECORDS.validate_python(parts[False])
        trail = TRAIL.validate_python([{k: v for k, v in row.items() if k != "record"} for row in parts[True]])
    except ValidationError as error:
        first = error.errors()[0]
        raise ValueError(f"record {'.'.join(map(str, first['loc']))}: {first['msg']}") from None
    return parts[False], trail


def require_trail_names_records(trail: Iterable[AuditTrailEntry]) -> None:
    """Raise ValueError if the audit entry of a transaction lacks its invoice or its record's digest."""
    for entry in trail:
        if entry.action in TRANSACTION_KINDS and not entry.details.keys() >= {"record", "invoice_no"}:
            raise ValueError(f"entry {entry.seq} of the audit trail names no invoice")

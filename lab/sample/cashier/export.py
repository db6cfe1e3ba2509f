"""The nightly export of signed reference data from the main database (preparation for plan 3.3.1)."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from datetime import UTC
from decimal import Decimal
from pathlib import Path
from typing import Any, Protocol

from cryptography.hazmat.primitives.asymmetric.ed25519 import Ed25519PrivateKey

from lab.core.atomic import write_atomically
from lab.core.errors import BadInput
from lab.sample.cashier.audit import Clock, utc_now
from lab.sample.cashier.reference_data import (
    Employee,
    InsuranceRate,
    InvoiceNumberRange,
    OfflineReferenceData,
    PriceItem,
    build_signed_reference_file,
)
from lab.sample.cashier.versions import delete_old_file_versions, versioned_file_path

MAX_VERSIONS = 60  # nights: a PC's charges may be imported long after
ITEMS = """
SELECT p.id, p.code, p.name, d.pinyin, p.unit, p.price, p.insurance_class, p.category, d.id, d.strength
FROM price_list p LEFT JOIN drugs d ON d.id = p.drug_id
WHERE d.id IS NULL OR d.active = 'Y'
ORDER BY p.id"""
EMPLOYEES = """
SELECT id, staff_no, name, duty FROM employees
WHERE active = 'Y' AND duty IN ('CASHIER', 'PHARMACIST', 'REGISTRAR', 'CLERK')
ORDER BY id"""
ROLLS = (
    "SELECT id, code, cashier_id, first_no, last_no, next_no FROM invoice_rolls WHERE next_no <= last_no ORDER BY id"
)
RATES = """
SELECT t.code, t.name, r.insurance_class, r.paid_rate
FROM insurance_rules r JOIN insurance_types t ON t.id = r.insurance_type_id
ORDER BY t.code, r.insurance_class"""


class ExportCursor(Protocol):
    """The methods of a database cursor that are needed to export prices and other reference data."""

    def execute(self, statement: str) -> Any:
        """Run a query."""

    def fetchall(self) -> Sequence[Sequence[Any]]:
        """Return all rows of the last query."""


@dataclass(frozen=True)
class ExportResult:
    """The version number and the row counts of one export of reference data for the cashier PCs.

    The version number is the time of the export, in Unix seconds.
    """

    version: int
    items: int
    employees: int
    rolls: int


def query_reference_data(cursor: ExportCursor, clock: Clock = utc_now) -> OfflineReferenceData:
    """Read the prices, employees, invoice number ranges and insurance rates from the main database.

    Raises BadInput if a query returns no rows, so that an empty export never replaces a good export.
    """
    now = clock().astimezone(UTC).replace(microsecond=0)
    items = tuple(_price_item_from_row(row) for row in _fetch_required_rows(cursor, ITEMS, "price list"))
    employees = tuple(Employee(int(row[0]), *row[1:]) for row in _fetch_required_rows(cursor, EMPLOYEES, "employees"))
    rolls = tuple(_invoice_roll_from_row(row) for row in _fetch_required_rows(cursor, ROLLS, "invoice rolls"))
    rates = tuple(
        InsuranceRate(row[0], row[1], row[2], Decimal(str(row[3])))
        for row in _fetch_required_rows(cursor, RATES, "insurance rules")
    )
    return OfflineReferenceData(int(now.timestamp()), now, items, employees, rolls, rates)


def export_reference_data(
    cursor: ExportCursor, key: Ed25519PrivateKey, path: Path, clock: Clock = utc_now
) -> ExportResult:
    """Export the reference data (such as prices) from the main database to a signed file.

    Also keep a copy named after its version. The import of offline charges checks prices against it.
    """
    data = query_reference_data(cursor, clock)
    content = build_signed_reference_file(data, key)
    write_atomically(versioned_file_path(path, data.version), content)
    delete_old_file_versions(path, MAX_VERSIONS)
    write_atomically(path, content)
    return ExportResult(data.version, len(data.items), len(data.employees), len(data.rolls))


def _fetch_required_rows(cursor: ExportCursor, statement: str, data_name: str) -> Sequence[Sequence[Any]]:
    cursor.execute(statement)
    rows = cursor.fetchall()
    if not rows:
        raise BadInput(f"The main database has no {data_name}", todo="Look at the database; the last export stays")
    return rows


def _price_item_from_row(row: Sequence[Any]) -> PriceItem:
    identity, code, name, pinyin, unit, price, class_, category, drug, strength = row
    initials = pinyin or pinyin_initials(name)
    money = Decimal(str(price))
    return PriceItem(int(identity), code, name, initials, unit, money, class_, category, int(drug or 0), strength or "")


def _invoice_roll_from_row(row: Sequence[Any]) -> InvoiceNumberRange:
    identity, code, *numbers = row
    return InvoiceNumberRange(int(identity), code, *(int(number) for number in numbers))


def pinyin_initials(name: str) -> str:
    """Return the pinyin initials of a Chinese name in lower case, keeping letters and digits."""
    from pypinyin import Style, lazy_pinyin

    letters = "".join(lazy_pinyin(name, style=Style.FIRST_LETTER))
    return "".join(letter for letter in letters if letter.isalnum())[:30].lower()

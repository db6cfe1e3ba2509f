"""What a shift took: the report that a cashier signs and hands in with the money."""

from __future__ import annotations

import json
from collections.abc import Iterable
from dataclasses import dataclass
from decimal import Decimal

from lab.core.text import _
from lab.sample.cashier.audit import shift_report_check_code
from lab.sample.cashier.localstore import EncryptedSqliteStore
from lab.sample.cashier.refusal import BusinessRuleError

CLOSED = "SELECT seq, hash FROM audit WHERE action = 'close-shift' AND json_extract(detail, '$.shift') = ?"


@dataclass(frozen=True)
class ShiftReport:
    """The totals of one cashier's shift. Amounts are in yuan.

    Attributes:
        cash_before: The cash in the drawer before offline charging began. It is not part of `cash`.
        charged: `insurance_charged` plus `cash_taken`.
        reversed: The total of the voids and refunds: `insurance_reversed` plus `cash_given_back`.
        insurance: `insurance_charged` minus `insurance_reversed`.
        cash: The cash received minus the cash refunded.
        counted: The cash that the cashier counted at the end; None while the shift is open.
        difference: `counted` minus `cash`.
        ranges: The invoice numbers used, as (first, last) pairs.
        next_no: The number of the next blank invoice form in the printer.
        trail: A check code of the audit trail at the end of the shift. The import uses this code to
            detect later changes to the PC's records.
    """

    shift: int
    batch: str
    user: str
    cashier_id: int
    opened_at: str
    closed_at: str | None
    cash_before: Decimal
    charges: int
    charged: Decimal
    insurance_charged: Decimal
    cash_taken: Decimal
    reversals: int
    reversed: Decimal
    insurance_reversed: Decimal
    cash_given_back: Decimal
    insurance: Decimal
    cash: Decimal
    counted: Decimal | None
    difference: Decimal | None
    ranges: tuple[tuple[int, int], ...]
    taken_back: tuple[int, ...]
    next_no: int
    trail: str | None


def shift_report(store: EncryptedSqliteStore, shift_id: int) -> ShiftReport:
    """Return the report of one shift. Raises BusinessRuleError for an unknown one."""
    sql = "SELECT batch, user, cashier_id, opened_at, closed_at, cash_before, counted, next_no FROM shift WHERE id = ?"
    head = store.row(sql, shift_id)
    if not head:
        raise BusinessRuleError("no_shift", _("There is no shift {}").format(shift_id))
    sales = [json.loads(row[0]) for row in store.rows("SELECT record FROM sale WHERE shift = ? ORDER BY id", shift_id)]
    reversals = [
        json.loads(row[0]) for row in store.rows("SELECT record FROM reversal WHERE shift = ? ORDER BY id", shift_id)
    ]
    taken = _sum_amounts(sale["patient_share"] for sale in sales)
    given_back = -_sum_amounts(reversal["patient_share"] for reversal in reversals)
    counted = Decimal(head[6]) if head[6] is not None else None
    return ShiftReport(
        shift=shift_id, batch=head[0], user=head[1], cashier_id=head[2], opened_at=head[3], closed_at=head[4],
        cash_before=Decimal(head[5]), charges=len(sales), charged=_sum_amounts(sale["total"] for sale in sales),
        insurance=_sum_amounts(record["insurance_share"] for record in (*sales, *reversals)),
        insurance_charged=_sum_amounts(sale["insurance_share"] for sale in sales),
        insurance_reversed=-_sum_amounts(reversal["insurance_share"] for reversal in reversals),
        cash_taken=taken, reversals=len(reversals), reversed=-_sum_amounts(reversal["total"] for reversal in reversals),
        cash_given_back=given_back, cash=taken - given_back, counted=counted,
        difference=None if counted is None else counted - (taken - given_back),
        ranges=group_consecutive_numbers([sale["invoice_no"] for sale in sales]),
        taken_back=tuple(reversal["invoice_no"] for reversal in reversals),
        next_no=head[7], trail=_read_shift_check_code(store, shift_id),
    )  # fmt: skip


def _read_shift_check_code(store: EncryptedSqliteStore, shift_id: int) -> str | None:
    closed = store.row(CLOSED, shift_id)
    return shift_report_check_code(*closed) if closed else None


def group_consecutive_numbers(numbers: list[int]) -> tuple[tuple[int, int], ...]:
    """Group consecutive numbers into (first, last) ranges."""
    spans: list[tuple[int, int]] = []
    for number in sorted(numbers):
        if spans and number == spans[-1][1] + 1:
            spans[-1] = (spans[-1][0], number)
        else:
            spans.append((number, number))
    return tuple(spans)


def _sum_amounts(values: Iterable[str]) -> Decimal:
    return sum((Decimal(value) for value in values), Decimal("0.00"))

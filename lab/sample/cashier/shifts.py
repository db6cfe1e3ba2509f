"""A cashier's shift: from the first invoice number, read off the paper, to the counted drawer.

Takings of the main system are counted into cash_before and sealed apart (4.2.3-7); every switch begins a new shift.
"""

from __future__ import annotations

from dataclasses import dataclass
from decimal import Decimal

from lab.core.text import _
from lab.sample.cashier.approval import find_open_emergency_charging_batch
from lab.sample.cashier.audit import AuditTrail, Clock, utc_now
from lab.sample.cashier.localstore import EncryptedSqliteStore
from lab.sample.cashier.reference_data import InvoiceNumberRange, OfflineReferenceData
from lab.sample.cashier.refusal import BusinessRuleError, NeedsConfirmation
from lab.sample.cashier.shiftreport import shift_report
from lab.sample.cashier.users import PcUser

COLUMNS = "id, batch, user, cashier_id, opened_at, cash_before, roll, next_no, last_no"


@dataclass(frozen=True)
class Shift:
    """A cashier's open shift.

    `next_no` is the next invoice number. When it exceeds `last_no`, the roll of invoice forms is empty.
    """

    id: int
    batch: str
    user: str
    cashier_id: int
    opened_at: str
    cash_before: str
    roll: int
    next_no: int
    last_no: int


def current_shift(store: EncryptedSqliteStore, user: PcUser) -> Shift | None:
    """Return the user's open shift, or None."""
    row = store.row(f"SELECT {COLUMNS} FROM shift WHERE user = ? AND closed_at IS NULL", user.name)
    return Shift(*row) if row else None


def require_shift(store: EncryptedSqliteStore, user: PcUser) -> Shift:
    """Return the user's open shift. Raises BusinessRuleError if there is none."""
    shift = current_shift(store, user)
    if shift is None:
        raise BusinessRuleError("no_shift", _("Begin a shift with the invoice number in hand"))
    return shift


def require_unused_number(store: EncryptedSqliteStore, invoice_no: int) -> None:
    """Raise BusinessRuleError if a sale has this number. A lower one is free: the higher may have been mistyped."""
    if store.row("SELECT 1 FROM sale WHERE invoice_no = ?", invoice_no):
        text = _("Invoice {} has been used on this PC: take another form, and enter its number under Shift (F3)")
        raise BusinessRuleError("number_used", text.format(invoice_no))


class CashierShiftService:
    """The service that opens and closes cashiers' shifts and sets their next invoice number."""

    def __init__(self, store: EncryptedSqliteStore, audit: AuditTrail, clock: Clock = utc_now) -> None:
        self._store, self._audit, self._clock = store, audit, clock

    def open(self, user: PcUser, reference_data: OfflineReferenceData, invoice_no: int, cash_before: Decimal) -> Shift:
        """Open a shift. `cash_before` is the cash in the drawer before offline charging began, in yuan.

        Raises:
            BusinessRuleError: Charging is not approved, the user already has an open shift, or `invoice_no` is
                already used or is outside the user's invoice number ranges.
        """
        batch = find_open_emergency_charging_batch(self._store)
        if batch is None:
            raise BusinessRuleError("not_approved", _("The information centre has not approved yet (step A)"))
        if current_shift(self._store, user):
            raise BusinessRuleError("shift_open", _("Your shift is already open"))
        roll = self._require_usable_invoice_number_range(user, reference_data, invoice_no)
        now = self._clock().isoformat()
        with self._store.transaction():
            sql = "INSERT INTO shift (batch, user, cashier_id, opened_at, cash_before, roll, next_no, last_no) "
            values = (
                batch.id,
                user.name,
                user.employee_id,
                now,
                f"{cash_before:.2f}",
                roll.id,
                invoice_no,
                roll.last_no,
            )
            self._store.execute(sql + "VALUES (?, ?, ?, ?, ?, ?, ?, ?)", *values)
            self._audit.write(user.name, "open-shift", batch=batch.id, invoice_no=invoice_no, cash_before=cash_before)
        return require_shift(self._store, user)

    def set_next_invoice_number(
        self, user: PcUser, reference_data: OfflineReferenceData, invoice_no: int, reason: str
    ) -> Shift:
        """Change the next invoice number of the user's shift, for example after a paper form was damaged.

        Raises BusinessRuleError if the reason is empty, or if the number is already used or is not assigned to the
        user.
        """
        shift = require_shift(self._store, user)
        roll = self._require_usable_invoice_number_range(user, reference_data, invoice_no)
        if not reason.strip():
            raise BusinessRuleError("no_reason", _("Say why the number changes"))
        with self._store.transaction():
            sql = "UPDATE shift SET roll = ?, next_no = ?, last_no = ? WHERE id = ?"
            self._store.execute(sql, roll.id, invoice_no, roll.last_no, shift.id)
            self._audit.write(user.name, "set-number", old=shift.next_no, new=invoice_no, roll=roll.id, reason=reason)
        return require_shift(self._store, user)

    def close(self, user: PcUser, counted_cash: Decimal, *, ask: bool = False) -> None:
        """Close the user's shift. `counted_cash` is the cash in the drawer, less the cash from before the shift.

        Raises NeedsConfirmation, with the amounts, if `ask` is set.
        """
        shift = require_shift(self._store, user)
        if ask:
            due = shift_report(self._store, shift.id).cash
            text = _("Close the shift for good? Cash due ¥{:.2f}, counted ¥{:.2f}, difference ¥{:.2f}.")
            raise NeedsConfirmation(text.format(due, counted_cash, counted_cash - due))
        with self._store.transaction():
            sql = "UPDATE shift SET closed_at = ?, counted = ? WHERE id = ?"
            self._store.execute(sql, self._clock().isoformat(), f"{counted_cash:.2f}", shift.id)
            self._audit.write(user.name, "close-shift", shift=shift.id, counted=counted_cash)

    def _require_usable_invoice_number_range(
        self, user: PcUser, reference_data: OfflineReferenceData, invoice_no: int
    ) -> InvoiceNumberRange:
        rolls = [roll for roll in reference_data.rolls if roll.cashier_id == user.employee_id]
        roll = next((roll for roll in rolls if roll.first_no <= invoice_no <= roll.last_no), None)
        if roll is None:
            raise BusinessRuleError(
                "not_your_roll",
                _("Invoice {} is on none of your rolls: read the number off the paper again").format(invoice_no),
            )
        if invoice_no < roll.next_no:
            text = _("Invoice {} has been used: the roll is already at {}")
            raise BusinessRuleError("number_used", text.format(invoice_no, roll.next_no - 1))
        require_unused_number(self._store, invoice_no)
        other = "SELECT user FROM shift WHERE closed_at IS NULL AND roll = ? AND user <> ?"
        if self._store.row(other, roll.id, user.name):
            raise BusinessRuleError("roll_in_use", _("Another cashier is charging on this roll"))
        return roll

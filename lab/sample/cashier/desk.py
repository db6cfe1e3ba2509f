"""The core of the cashier's program. A logon opens the store and loads the newest reference data."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import closing, contextmanager
from pathlib import Path
from typing import Any

from lab.core.text import _
from lab.sample.cashier.approval import EmergencyChargingApprovalService
from lab.sample.cashier.audit import AuditTrail, Clock, utc_now
from lab.sample.cashier.collection import export_transaction_file
from lab.sample.cashier.download import fetch_reference_data, read_reference_data_version
from lab.sample.cashier.first_format import FirstFormatTrail
from lab.sample.cashier.identity import PcIdentity, read_pc_settings
from lab.sample.cashier.keyring import PerUserDatabaseKeyFile
from lab.sample.cashier.localstore import EncryptedSqliteStore
from lab.sample.cashier.pricelist import PriceList
from lab.sample.cashier.print_jobs import Printer, PrintSpooler, SaveToFolderPrinter, SystemQueuePrinter
from lab.sample.cashier.reference_data import OfflineReferenceData
from lab.sample.cashier.refusal import BusinessRuleError, NotLoggedOn
from lab.sample.cashier.reversals import VoidAndRefundService, find_reversal_kind
from lab.sample.cashier.sales import SalesService
from lab.sample.cashier.shiftreport import shift_report
from lab.sample.cashier.shifts import CashierShiftService
from lab.sample.cashier.users import (
    PcUser,
    add_or_update_user,
    deactivate_user,
    find_user,
    require_known_employee,
    require_replaceable_account,
    require_role,
)


class CashierServices:
    """The services that use the PC's unlocked database: audit, approval, shifts, sales and printing."""

    def __init__(
        self, directory: Path, identity: PcIdentity, key: bytes, printer: Printer | None, clock: Clock
    ) -> None:
        self.identity, self.clock = identity, clock
        self.store = EncryptedSqliteStore(directory / "store.db", key)
        self.audit = AuditTrail(self.store, clock)
        self.approval = EmergencyChargingApprovalService(self.store, identity, self.audit, clock)
        self.shifts = CashierShiftService(self.store, self.audit, clock)
        chosen: Printer = (
            SystemQueuePrinter(identity.printer) if identity.printer else SaveToFolderPrinter(directory / "printed")
        )
        self.printing = PrintSpooler(self.store, self.audit, printer or chosen, self.render_invoice_pdf)
        self.items, self.problem = PriceList([]), ""
        self.base: OfflineReferenceData | None = None

    def set_reference_data(self, reference_data: OfflineReferenceData | None, error_message: str) -> None:
        """Replace the reference data (such as prices) in use. `error_message` is the error from loading it, or ""."""
        if reference_data is not None and reference_data is not self.base:
            self.items = PriceList(reference_data.items)
        self.base, self.problem = reference_data, error_message

    def require_reference_data(self) -> OfflineReferenceData:
        """Return the loaded reference data, such as prices. Raise BusinessRuleError if no data is loaded."""
        if self.base is None:
            raise BusinessRuleError("no_base_data", _("There is no base data. {}").format(self.problem))
        return self.base

    @property
    def sales_service(self) -> SalesService:
        """The service that calculates prices and records sales, using the currently loaded price list."""
        return SalesService(
            self.store, self.identity, self.audit, self.require_reference_data(), self.items, self.clock
        )

    @property
    def reversals(self) -> VoidAndRefundService:
        """The service that voids and refunds invoices."""
        return VoidAndRefundService(self.store, self.identity, self.audit, self.require_reference_data(), self.clock)

    def print_shift_report(self, user_name: str, shift_id: int) -> str:
        """Print a shift's report and return the printer's error, or "".

        Raises BusinessRuleError if the shift is open.
        """
        from lab.sample.cashier.reportpage import render_shift_report_pdf

        report = shift_report(self.store, shift_id)
        if report.trail is None:
            raise BusinessRuleError("shift_open", _("This shift is still open: close it first"))
        with self.store.transaction():
            self.audit.write(user_name, "print-report", shift=shift_id)
        name = f"shift-{shift_id}-{self.audit.last_number_and_hash()[0]}"
        return self.printing.print_shift_report(
            name, lambda: render_shift_report_pdf(report, self.identity.name, self.identity.font)
        )

    def render_invoice_pdf(self, record: dict[str, Any], is_reprint: bool) -> bytes:
        """Render an invoice as a PDF, with a mark if it was voided or refunded."""
        # reportlab is slow to load: see `preload_pdf_library`
        from lab.sample.cashier.invoice import render_invoice_pdf

        cashier = str(record["cashier_id"])
        reversal = find_reversal_kind(self.store, record["op_key"])
        return render_invoice_pdf(record, self.identity.name, cashier, is_reprint, self.identity.font, reversal)


class CashierApplication:
    """The cashier's program on one PC, locked until a user logs on."""

    def __init__(self, directory: Path, printer: Printer | None = None, clock: Clock = utc_now) -> None:
        self.directory, self.identity = directory, read_pc_settings(directory)
        self.keyring = PerUserDatabaseKeyFile(directory / "keyring.json")
        self._printer, self._clock = printer, clock
        self._parts: CashierServices | None = None
        self._key = b""

    def log_on(self, name: str, password: str) -> PcUser:
        """Log a user on: unlock the PC's database, refresh the price list and write an audit entry.

        Raises BusinessRuleError if the user name or the password is wrong.
        """
        key = self.keyring.decrypt_database_key(name, password)
        if self._parts is None:
            self._parts = CashierServices(self.directory, self.identity, key, self._printer, self._clock)
        self._key = key
        user = find_user(self._parts.store, name)
        self.refresh_reference_data()
        with self._parts.store.transaction():
            version = self._parts.base.version if self._parts.base else None
            self._parts.audit.write(name, "log-on", base_version=version, problem=self._parts.problem)
        self._parts.audit.save_last_hash()
        return user

    def find_audit_tampering(self, name: str, password: str) -> list[str]:
        """List the signs of tampering in the audit trail, without adding a logon entry."""
        with self._open_store_of_any_format(name, password) as (_store, audit):
            return audit.find_tampering()

    def collect(self, name: str, password: str) -> bytes:
        """Return the signed file with this PC's transactions. The user must have the role `centre`."""
        with self._open_store_of_any_format(name, password) as (store, audit):
            if store.is_first_format:  # a logon would write to it
                require_role(find_user(store, name), "centre")
                return export_transaction_file(store, self.identity, audit, name)
        with closing(self):
            require_role(self.log_on(name, password), "centre")
            parts = self.get_services_or_raise_if_locked()
            return export_transaction_file(parts.store, self.identity, parts.audit, name)

    @contextmanager
    def _open_store_of_any_format(self, name: str, password: str) -> Iterator[tuple[EncryptedSqliteStore, AuditTrail]]:
        key = self.keyring.decrypt_database_key(name, password)
        with closing(EncryptedSqliteStore(self.directory / "store.db", key, accept_first_format=True)) as store:
            yield store, (FirstFormatTrail if store.is_first_format else AuditTrail)(store, self._clock)

    def preload_pdf_library(self) -> None:
        """Preload the PDF library and font, so that the first invoice prints quickly."""
        from lab.sample.cashier.invoice import preload_font

        preload_font(self.identity.font)

    def refresh_reference_data(self) -> None:
        """Load the newest reference data (such as prices).

        While a batch (a period of offline charging) is open, use the version approved for that batch.
        """
        parts = self.get_services_or_raise_if_locked()
        from_batch = parts.store.row("SELECT base_version FROM batch WHERE closed_at IS NULL")
        if from_batch and parts.base and parts.base.version == from_batch[0]:
            return
        if from_batch:
            parts.set_reference_data(*read_reference_data_version(self.directory, self.identity, from_batch[0]))
        else:
            parts.set_reference_data(*fetch_reference_data(self.directory, self.identity))

    def log_off(self, name: str) -> None:
        """Record a user's logoff in the audit trail."""
        parts = self.get_services_or_raise_if_locked()
        with parts.store.transaction():
            parts.audit.write(name, "log-off")
        parts.audit.save_last_hash()

    def add_user(self, acting_user: PcUser, account: PcUser, password: str, *, replace: bool = False) -> None:
        """Create the user account `account` on this PC, and set its password. Only `replace` changes an existing one.

        `acting_user` is the user who makes the change. That user must have the administrator role, `centre`.
        """
        require_role(acting_user, "centre")
        parts = self.get_services_or_raise_if_locked()
        with parts.store.transaction():
            require_known_employee(parts.store, account, parts.base.employees if parts.base else ())
            require_replaceable_account(parts.store, account, replace)
            add_or_update_user(parts.store, account)
            parts.audit.write(
                acting_user.name, "add-user", user=account.name, role=account.role, employee_id=account.employee_id
            )
            self.keyring.add_user(account.name, password, self._key)

    def remove_user(self, acting_user: PcUser, name: str) -> None:
        """Deactivate the user account `name`, and delete that user's copy of the database key.

        `acting_user` is the user who makes the change. That user must have the administrator role, `centre`.
        Raises BusinessRuleError if the account belongs to `acting_user`, does not exist, or has an open shift.
        """
        require_role(acting_user, "centre")
        parts = self.get_services_or_raise_if_locked()
        with parts.store.transaction():
            deactivate_user(parts.store, acting_user, name)
            parts.audit.write(acting_user.name, "remove-user", user=name)
            self.keyring.remove(name)

    def get_services_or_raise_if_locked(self) -> CashierServices:
        """Return the services that use the PC's database, such as sales and printing.

        Raises NotLoggedOn if the database is still locked because no user has logged on.
        """
        if self._parts is None:
            raise NotLoggedOn
        return self._parts

    def close(self) -> None:
        """Close the PC's local database and discard the encryption key that is held in memory."""
        parts, self._parts, self._key = self._parts, None, b""
        if parts:
            parts.store.close()

"""One cashier's PC in a rehearsal: its program, its cashier, and what is done at it."""

import secrets
import uuid
from dataclasses import dataclass, field
from decimal import Decimal
from pathlib import Path
from typing import Any

from lab.rehearsal.run.people import StaffLedger
from lab.results.history import ClientRequestState
from lab.sample.cashier.audit import invoice_check_code
from lab.sample.cashier.download import fetch_reference_data
from lab.sample.cashier.identity import PcIdentity
from lab.sample.cashier.installation import set_up_cashier_pc
from lab.sample.cashier.reference_data import OfflineReferenceData, PriceItem
from lab.sample.cashier.users import PcUser
from lab.sample.orders import PaperPrescriptionOrExam
from lab.sample.program import CashierProgram
from lab.workload.outcome import RequestOutcome

CENTRE = "centre"
CASH_BEFORE = Decimal("300.00")  # in the drawer from before the switch, kept apart


@dataclass
class SimulatedCashierPc:
    """A simulated cashier at a PC that can charge patients while the servers are down.

    Attributes:
        directory: The folder that represents the PC's disk.
        versions: An event, such as "log-on" -> the version of the PC's reference data (prices, staff) then.
        reports: The verification code printed on each end-of-shift report.
        copies: Invoice number -> the verification code printed on the paper copy of that invoice.
    """

    directory: Path
    identity: PcIdentity
    cashier_id: int
    ledger: StaffLedger
    data: OfflineReferenceData
    pharmacist: str = ""
    versions: dict[str, int] = field(default_factory=dict)
    public: str = ""
    reports: list[str] = field(default_factory=list)
    copies: dict[int, str] = field(default_factory=dict)
    _password: str = field(default_factory=lambda: secrets.token_urlsafe(12))
    _program: CashierProgram | None = None

    @property
    def name(self) -> str:
        """The PC's name, such as PC001."""
        return self.identity.name

    def set_up(self, approval_secret: str) -> None:
        """Set up the simulated PC, start its charging program, create the cashier's account, and log on."""
        admin = PcUser(CENTRE, "centre", self.cashier_id)
        self.public = set_up_cashier_pc(self.directory, self.identity, approval_secret, admin, self._password)
        self._program = CashierProgram(self.directory).__enter__()
        self._log_on_and_get_data_version(CENTRE)
        user = {"name": "cashier", "role": "cashier", "employee_id": self.cashier_id, "password": self._password}
        self._post_to_program("users", user)
        self.versions["log-on"] = self.versions["on the screen"] = self._log_on_and_get_data_version("cashier")

    def download_data_and_log_on(self) -> None:
        """Download the newest reference data (prices, staff) to the PC, and then log the cashier on.

        The two steps simulate the nightly download and the logon on the next morning.
        """
        fetch_reference_data(self.directory, self.identity)
        self.log_on()

    def log_on(self) -> None:
        """Log the cashier on to the PC's program.

        The program then loads the newest reference data (prices, staff), unless a batch of offline sales is open.
        """
        self.versions["on the screen"] = self._log_on_and_get_data_version("cashier")

    def reset_offline_charging_approval(self) -> None:
        """Return the PC to its state before offline charging was approved.

        Unlock the PC, close its batch of offline sales if one is open, and log the cashier on again.
        """
        self._log_on_and_get_data_version(CENTRE)
        self._post_to_program("unlock")
        if self.versions.pop("approved", 0):
            self._post_to_program("batch/close")
        self.log_on()

    def reload_reference_data(self) -> None:
        """Make the cashier's program load the newest reference data (prices, staff) without a new logon."""
        self.versions["on the screen"] = int(self._post_to_program("refresh")["base"]["version"])

    def enter_approval_code(self, code: str, code_given_by: str) -> None:
        """Enter the code that allows this PC to charge patients offline (plan step A).

        `code_given_by` is the person who gave the code to the cashier.
        """
        state = self._post_to_program("approve", {"code": code, "told_by": code_given_by})
        self.versions["approved"] = int(state["batch"]["base_version"])

    def open_shift(self) -> None:
        """Start the cashier's work shift, using the cashier's highest range of invoice numbers."""
        rolls = [roll for roll in self.data.rolls if roll.cashier_id == self.cashier_id]
        fresh = max(rolls, key=lambda roll: roll.first_no)
        self._post_to_program("shift", {"invoice_no": fresh.next_no, "cash_before": str(CASH_BEFORE)})

    def charge(self, order: PaperPrescriptionOrExam) -> dict[str, Any]:
        """Charge a patient on this PC for a paper prescription or examination request.

        Return the record of the sale, with its invoice number. Raises StepFailed if the program refuses.
        """
        key = uuid.uuid4().hex
        body = {
            "key": key,
            "invoice_no": self._fetch_current_shift()["next_no"],
            "pharmacist": self.pharmacist,
            **self._build_charge_request_fields(order),
        }

        def ask() -> RequestOutcome:
            return RequestOutcome(ClientRequestState.OK, False, self._post_to_program("charge", body)["record"])

        desk, op_key = f"{self.name} cashier", f"{self.identity.source_column_value}-{key}"
        record = self.ledger.retry_until_outcome_known(desk, "charge", op_key, self.name, body, ask)
        self.copies[record["invoice_no"]] = invoice_check_code(record)
        return record

    def close_shift_and_batch(self) -> None:
        """End the cashier's shift and the offline charging, and keep the code of the shift's report."""
        report = self._fetch_shift_report()
        closed = self._post_to_program("shift/close", {"counted": report["cash"], "confirmed": True})
        self.reports.append(closed["trail"])
        self._post_to_program("batch/close")

    def close_shift_and_export_offline_sales(self) -> bytes:
        """End the cashier's shift and the offline charging, and return the signed file of the offline sales."""
        self.close_shift_and_batch()
        self._log_on_and_get_data_version(CENTRE)
        content = self._post_to_program("collect")
        assert isinstance(content, bytes)
        return content

    def stop_cashier_program(self) -> None:
        """Stop the cashier's program on this simulated PC, if the program is running."""
        if self._program is not None:
            self._program.__exit__()
            self._program = None

    def _build_charge_request_fields(self, order: PaperPrescriptionOrExam) -> dict[str, Any]:
        patient = order.patient
        insured = {name: getattr(patient, name) for name in ("insurance_type", "insurance_no", "unit_no")}
        return {
            "lines": [(self._find_drug_item(drug).id, quantity) for drug, quantity in order.drugs]
            or [(order.item_id, 1)],
            "prescription_kind": order.kind, "prescription_no": order.number_on_paper, "tendered": "100000",
            "card_no": patient.card_no, "patient_name": patient.name, **insured,
        }  # fmt: skip

    def _find_drug_item(self, drug_id: int) -> PriceItem:
        return next(item for item in self.data.items if item.drug_id == drug_id)

    def _fetch_current_shift(self) -> dict[str, Any]:
        assert self._program is not None
        shift: dict[str, Any] = self._program.page.get("/api/state").json()["shift"]
        return shift

    def _fetch_shift_report(self) -> dict[str, Any]:
        assert self._program is not None
        report: dict[str, Any] = self._program.page.get("/api/shift/report").json()
        return report

    def _log_on_and_get_data_version(self, user: str) -> int:
        state = self._post_to_program("logon", {"user": user, "password": self._password})
        return int((state["base"] or {}).get("version", 0))

    def _post_to_program(self, path: str, body: dict[str, Any] | None = None) -> Any:
        assert self._program is not None
        return self._program.post_to_api(path, body)

"""One cashier's PC in a rehearsal: its program, its cashier, and what is done at it."""

from __future__ import annotations

import secrets
import uuid
from dataclasses import dataclass, field
from decimal import Decimal
from pathlib import Path
from typing import Any

from lab.rehearsal.ledger import PeoplesLedger
from lab.replica.workload.outcome import RequestOutcome
from lab.results.history import Phase
from lab.sample.cashier.audit import invoice_code
from lab.sample.cashier.basedata import BaseData, PriceItem
from lab.sample.cashier.download import fetch
from lab.sample.cashier.identity import PcIdentity
from lab.sample.cashier.installation import set_up
from lab.sample.cashier.users import PcUser
from lab.sample.orders import PaperOrder
from lab.sample.program import CashierProgram

CENTRE = "centre"
CASH_BEFORE = Decimal("300.00")  # in the drawer from before the switch, kept apart


@dataclass
class CashierPc:
    """directory: the PC's disk. cashier_id: employee. versions: moment -> base data version that the PC had then.
    reports: the proof on each printed shift report. copies: invoice number -> the check code on its copy."""

    directory: Path
    identity: PcIdentity
    cashier_id: int
    ledger: PeoplesLedger
    data: BaseData
    pharmacist: str = ""
    versions: dict[str, int] = field(default_factory=dict)
    public: str = ""
    reports: list[str] = field(default_factory=list)
    copies: dict[int, str] = field(default_factory=dict)
    _password: str = field(default_factory=lambda: secrets.token_urlsafe(12))
    _program: CashierProgram | None = None

    @property
    def name(self) -> str:
        """PC001."""
        return self.identity.name

    def set_up(self, approval: str) -> None:
        """Once, in good times: the information centre makes the PC ready for its cashier."""
        admin = PcUser(CENTRE, "centre", self.cashier_id)
        self.public = set_up(self.directory, self.identity, approval, admin, self._password)
        self._program = CashierProgram(self.directory).__enter__()
        self._log_on(CENTRE)
        user = {"name": "cashier", "role": "cashier", "employee_id": self.cashier_id, "password": self._password}
        self._ask("users", user)
        self.versions["log-on"] = self.versions["on the screen"] = self._log_on("cashier")

    def next_morning(self) -> None:
        """The nightly pull of the PC's scheduler, and the cashier's log-on after it."""
        fetch(self.directory, self.identity)
        self.log_on()

    def log_on(self) -> None:
        """The cashier logs on; where nothing is approved yet, that loads the newest base data."""
        self.versions["on the screen"] = self._log_on("cashier")

    def begin_again(self) -> None:
        """The information centre ends what was approved, and has the cashier log on anew."""
        self._log_on(CENTRE)
        self._ask("unlock")
        if self.versions.pop("approved", 0):
            self._ask("batch/close")
        self.log_on()

    def refresh(self) -> None:
        """Look for newer base data now, as after a stick was put in."""
        self.versions["on the screen"] = int(self._ask("refresh")["base"]["version"])

    def approve(self, code: str, told_by: str) -> None:
        """Step A at this PC."""
        state = self._ask("approve", {"code": code, "told_by": told_by})
        self.versions["approved"] = int(state["batch"]["base_version"])

    def open_shift(self) -> None:
        """The cashier puts a new roll into the printer and enters its first number."""
        own = [roll for roll in self.data.rolls if roll.cashier_id == self.cashier_id]
        fresh = max(own, key=lambda roll: roll.first_no)
        self._ask("shift", {"invoice_no": fresh.next_no, "cash_before": str(CASH_BEFORE)})

    def charge(self, order: PaperOrder) -> dict[str, Any]:
        """Price, charge and print; the record as it is collected later. Raises StepFailed."""
        key = uuid.uuid4().hex
        body = {"key": key, "invoice_no": self._shift()["next_no"], "pharmacist": self.pharmacist, **self._asked(order)}

        def ask() -> RequestOutcome:
            return RequestOutcome(Phase.OK, False, self._ask("charge", body)["record"])

        desk, op_key = f"{self.name} cashier", f"{self.identity.mark}-{key}"
        record = self.ledger.carry_out(desk, "charge", op_key, self.name, body, ask)
        self.copies[record["invoice_no"]] = invoice_code(record)
        return record

    def hand_over(self) -> bytes:
        """After recovery: count the money, end the shift and the batch, and give the signed file."""
        report = self._ask_report()
        closed = self._ask("shift/close", {"counted": report["cash"]})
        self.reports.append(closed["trail"])
        self._ask("batch/close")
        self._log_on(CENTRE)
        content = self._ask("collect")
        assert isinstance(content, bytes)
        return content

    def switch_off(self) -> None:
        """End the program; a second call does nothing."""
        if self._program is not None:
            self._program.__exit__()
            self._program = None

    def _asked(self, order: PaperOrder) -> dict[str, Any]:
        patient = order.patient
        insured = {name: getattr(patient, name) for name in ("insurance_type", "insurance_no", "unit_no")}
        return {
            "lines": [(self._item(drug).id, quantity) for drug, quantity in order.drugs] or [(order.item_id, 1)],
            "prescription_kind": order.kind, "prescription_no": order.written_no, "tendered": "100000",
            "card_no": patient.card_no, "patient_name": patient.name, **insured,
        }  # fmt: skip

    def _item(self, drug: int) -> PriceItem:
        return next(item for item in self.data.items if item.drug_id == drug)

    def _shift(self) -> dict[str, Any]:
        assert self._program is not None
        shift: dict[str, Any] = self._program.page.get("/api/state").json()["shift"]
        return shift

    def _ask_report(self) -> dict[str, Any]:
        assert self._program is not None
        report: dict[str, Any] = self._program.page.get("/api/shift/report").json()
        return report

    def _log_on(self, user: str) -> int:
        state = self._ask("logon", {"user": user, "password": self._password})
        return int((state["base"] or {}).get("version", 0))

    def _ask(self, path: str, body: dict[str, Any] | None = None) -> Any:
        assert self._program is not None
        return self._program.ask(path, body)

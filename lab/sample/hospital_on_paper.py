"""Simulated staff who work on paper during a total outage, and enter the data afterwards."""

from collections.abc import Callable, Iterator
from dataclasses import dataclass, field
from itertools import cycle
from typing import Any

import httpx

from lab.core.text import COMMA, _
from lab.plan.paper.forms import PaperForm, generate_form_serial_numbers
from lab.rehearsal.run.people import StaffLedger
from lab.sample.cashier.matching import op_key_for_paper_form
from lab.sample.cashier.reference_data import OfflineReferenceData
from lab.sample.forms import DISPENSING, FORMS, PRESCRIPTION, REENTRY_LOG, REGISTRATION_SLIP, REQUEST
from lab.sample.operations import PATHS
from lab.sample.orders import PaperPrescriptionOrExam, Patient
from lab.sample.pc import SimulatedCashierPc
from lab.sample.sheets import (
    HandwrittenRecordNumber,
    InpatientFinalBillPayment,
    Invoice,
    MedicalExamRequestedOnPaper,
    MedicalRecordRequestCard,
    PaperRecords,
    PaperRegistrationForm,
    PharmacyVisit,
    PrescriptionOrExamSheet,
    RequiredStaffNotice,
)

PAPER_SUPPLY_HOURS = 1  # of forms in a pack of the rehearsal
BED = "ward 1, bed 3"
EXAMINING_DEPARTMENTS = ("laboratory", "imaging", "function-examination")
CATEGORY = {"laboratory": "LAB", "imaging": "IMAGING", "function-examination": "FUNCTION"}


@dataclass
class PaperWorkSimulation:
    """Simulated hospital staff who work with paper forms during a total outage.

    Attributes:
        url: The URL of the application server named `server`.
        first: The first serial number of the blank paper forms.
        now: A function that returns the seconds since the run began.
        began: When the work on paper began.
        ended: When the work on paper ended.
        paid: The number of each paid prescription or examination request -> the data of its invoice.
        dispensed: (number in the pharmacy's paper log, prescription) for each dispensed prescription.
        packs: "<form prefix> <department>" -> the serial numbers of that department's unused forms.
    """

    url: str
    server: str
    ledger: StaffLedger
    data: OfflineReferenceData
    patients: list[Patient]
    first: int
    now: Callable[[], float]
    began: float = 0.0
    ended: float = 0.0
    orders: list[PaperPrescriptionOrExam] = field(default_factory=list)
    paid: dict[str, dict[str, Any]] = field(default_factory=dict)
    slips: list[PaperRegistrationForm] = field(default_factory=list)
    visits: list[PharmacyVisit] = field(default_factory=list)
    examinations: list[MedicalExamRequestedOnPaper] = field(default_factory=list)
    records: list[HandwrittenRecordNumber] = field(default_factory=list)
    cards: list[MedicalRecordRequestCard] = field(default_factory=list)
    notices: list[RequiredStaffNotice] = field(default_factory=list)
    settlements: list[InpatientFinalBillPayment] = field(default_factory=list)
    dispensed: list[tuple[str, PaperPrescriptionOrExam]] = field(default_factory=list)
    packs: dict[str, Iterator[str]] = field(default_factory=dict)
    _settlement_requested_at: float = 0.0
    _written: dict[str, float] = field(default_factory=dict)
    _entered: dict[str, int] = field(default_factory=dict)
    _desks: dict[str, Any] = field(default_factory=dict)

    def create_prescription_before_outage(self) -> str:
        """Register one patient and create an unpaid prescription while the main system still runs.

        The patient will pay for this printed prescription during the outage. Return a progress message.
        """
        self._desks = httpx.get(f"{self.url}/api/desks", timeout=10, trust_env=False).raise_for_status().json()
        patient = self.patients[-1]
        visit = self._post_operation("register", f"before-{self.first}", self._build_registration_body(patient))
        drugs = self._choose_drug_ids_and_quantities(2)
        lines = [{"drug_id": drug, "quantity": quantity} for drug, quantity in drugs]
        body = {"registration_id": visit["id"], "lines": lines}
        response = self._post_operation("prescribe", f"before-{self.first}-prescribe", body)
        self.orders.append(PaperPrescriptionOrExam(patient, "", self.now(), drugs, prescription_id=response["id"]))
        return _("prescription {} is printed").format(response["id"])

    def write_registration_slips(self) -> str:
        """Simulate the staff registering patients on paper forms during the outage (plan step B).

        Also record the start time of the work on paper, the requests for the patients' medical records,
        and the nurse's announcement of the outage. Return a progress message.
        """
        self.began = self.now()
        for patient in self.patients[:-1]:
            self.slips.append(
                PaperRegistrationForm(
                    self._next_form_number(REGISTRATION_SLIP, "registration"), patient.card_no, self.now()
                )
            )
            number = self._next_form_number(REENTRY_LOG, "records")
            self._written[number] = self.now()
            self.cards.append(MedicalRecordRequestCard(patient.card_no, self.now(), self.now()))
        self._record_that_staff_informed_someone("4.2.5-1", "nurse", "everybody who waits")
        return _("{} slips written").format(len(self.slips))

    def write_orders_by_hand(self) -> str:
        """Simulate doctors writing prescriptions and examination requests on paper (plan step C).

        Return a progress message.
        """
        examined = cycle(EXAMINING_DEPARTMENTS)
        for position, patient in enumerate(self.patients[:-1]):
            self._record_that_staff_informed_someone("4.2.4-2", "doctor", patient.card_no)
            if position % 2 == 0:
                number = self._next_form_number(PRESCRIPTION, "doctor")
                self.orders.append(
                    PaperPrescriptionOrExam(
                        patient, number, self.now(), self._choose_drug_ids_and_quantities(1 + position % 3)
                    )
                )
                continue
            department = next(examined)
            item = next(item.id for item in self.data.items if item.category == CATEGORY[department])
            order = PaperPrescriptionOrExam(
                patient, self._next_form_number(REQUEST, "doctor"), self.now(), (), item, department
            )
            self.orders.append(order)
        return _("{} prescriptions and requests written").format(len(self.orders))

    def assign_pharmacists_to_cashier_pcs(self, pcs: list[SimulatedCashierPc]) -> str:
        """Assign a pharmacist to help at each cashier's PC during the outage (plan step D).

        Also record the cashiers' contact with the IT department. Return a message that lists the assignments.
        """
        for pc in pcs:
            self._record_that_staff_informed_someone("4.2.3-1", "cashier", pc.name)
        staff = cycle(employee for employee in self.data.employees if employee.duty == "PHARMACIST")
        for pc in pcs:
            pc.pharmacist = next(staff).staff_no
        return COMMA.join(_("{} to {}").format(pc.pharmacist, pc.name) for pc in pcs)

    def charge_paper_orders_at_pcs(self, pcs: list[SimulatedCashierPc]) -> str:
        """Charge the paper prescriptions and examination requests at the cashiers' PCs (plan step E).

        The last handwritten prescription stays unpaid, so that the pharmacy must send a patient back to pay.
        """
        for pc in pcs:
            pc.open_shift()
        unpaid = [order for order in self.orders if order.drugs and not order.printed][-1]
        for order, pc in zip(self.orders, cycle(pcs), strict=False):
            if order is not unpaid:
                self.paid[order.number_on_paper] = pc.charge(order)
        return _("{} invoices printed").format(len(self.paid))

    def dispense_paper_prescriptions(self, pcs: list[SimulatedCashierPc]) -> str:
        """Dispense the drugs of all paper prescriptions (plan step F).

        A patient who has not paid is sent to a cashier first.
        """
        for order in (order for order in self.orders if order.drugs):
            if order.number_on_paper not in self.paid:
                self.visits.append(self._build_pharmacy_visit(order, "to-cashier"))
                self.paid[order.number_on_paper] = pcs[0].charge(order)
            self.visits.append(self._build_pharmacy_visit(order, "dispensed"))
            self.dispensed.append((self._next_form_number(DISPENSING, "pharmacy"), order))
        return _("{} prescriptions dispensed and kept").format(len(self.dispensed))

    def examine_paid_patients(self) -> str:
        """Simulate the medical examinations that patients paid for during the outage (plan step G).

        Also record that an inpatient asks for the final bill and is told to wait.
        """
        for order in (order for order in self.orders if order.department):
            entered = order.patient.card_no
            paper = self._build_order_sheet(order), self._find_invoice(order)
            self.examinations.append(MedicalExamRequestedOnPaper(self.now(), order.department, *paper, "done", entered))
        self._settlement_requested_at = self.now()
        self._record_that_staff_informed_someone("4.2.10-1", "inpatient", BED)
        return _("{} examinations; {} wants to settle and is told that it is postponed").format(
            len(self.examinations), BED
        )

    def end_paper_work(self) -> None:
        """Record the time at which the staff stop using paper forms, and that the IT department was told.

        A second call does nothing.
        """
        if not self.ended:
            self._record_that_staff_informed_someone(
                "4.2.3-1", "cashier", "the information centre: the time on paper is over"
            )
            self.ended = self.now()

    def enter_paper_records(self) -> str:
        """Enter the paper registrations and prescriptions into the recovered main system (start of step H)."""
        self.end_paper_work()
        self.settlements = [InpatientFinalBillPayment(self.now(), self._settlement_requested_at, BED)]
        registered = {}
        for slip, patient in zip(self.slips, self.patients, strict=False):
            registered[patient.card_no] = self._post_operation(
                "register", op_key_for_paper_form(slip.number), self._build_registration_body(patient)
            )
        self.records = [HandwrittenRecordNumber(number, at, self.now()) for number, at in self._written.items()]
        handwritten = [order for order in self.orders if order.drugs and not order.printed]
        for order in handwritten:
            lines = [{"drug_id": drug, "quantity": quantity} for drug, quantity in order.drugs]
            body = {"registration_id": registered[order.patient.card_no]["id"], "lines": lines}
            response = self._post_operation("prescribe", op_key_for_paper_form(order.number), body)
            self._entered[order.number] = response["id"]
        return _("{} registrations and {} prescriptions entered again").format(len(registered), len(handwritten))

    def enter_dispensing_log(self) -> str:
        """Enter into the recovered main system the drugs that the pharmacy gave out during the outage.

        The entries correct the stock in the database (end of plan step H). Return a progress message.
        """
        pharmacist = self._desks["pharmacists"][0]
        for number, order in self.dispensed:
            prescription = order.prescription_id or self._entered[order.number]
            body = {"prescription_id": prescription, "pharmacist_id": pharmacist}
            self._post_operation("dispense", op_key_for_paper_form(number), body)
        return _("{} lines of the dispensing log entered").format(len(self.dispensed))

    def collect_paper_records(self) -> PaperRecords:
        """Return all paper records of the outage."""
        papers = tuple(self.slips), tuple(self.visits), tuple(self.examinations), tuple(self.records)
        others = tuple(self.settlements), tuple(self.cards), tuple(self.notices)
        return PaperRecords(self.began, self.ended, *papers, *others)

    def _record_that_staff_informed_someone(self, clause: str, informer: str, recipient: str) -> None:
        self.notices.append(RequiredStaffNotice(clause, informer, recipient, self.now()))

    def _build_registration_body(self, patient: Patient) -> dict[str, Any]:
        schedule, registrar = self._desks["schedules"][0]["id"], self._desks["registrars"][0]
        return {"schedule_id": schedule, "registrar_id": registrar, "card_no": patient.card_no}

    def _choose_drug_ids_and_quantities(self, count: int) -> tuple[tuple[int, int], ...]:
        offset = len(self.orders)
        return tuple((item.drug_id, 1 + n) for n, item in enumerate(self._drugs_in_price_list[offset : offset + count]))

    @property
    def _drugs_in_price_list(self) -> list[Any]:
        return [item for item in self.data.items if item.drug_id]

    def _build_pharmacy_visit(self, order: PaperPrescriptionOrExam, outcome: str) -> PharmacyVisit:
        return PharmacyVisit(self.now(), self._build_order_sheet(order), self._find_invoice(order), outcome)

    def _build_order_sheet(self, order: PaperPrescriptionOrExam) -> PrescriptionOrExamSheet:
        stamped = order.number_on_paper in self.paid and not order.printed
        return PrescriptionOrExamSheet(
            order.number_on_paper, order.printed, stamped, order.patient.card_no, order.written_at
        )

    def _find_invoice(self, order: PaperPrescriptionOrExam) -> Invoice | None:
        record = self.paid.get(order.number_on_paper)
        return Invoice(record["invoice_no"], stamped=True) if record else None

    def _next_form_number(self, form: PaperForm, department: str) -> str:
        name = f"{form.prefix} {department}"
        if name not in self.packs:
            self.packs[name] = iter(
                generate_form_serial_numbers(form, department, PAPER_SUPPLY_HOURS, self.first, forms=FORMS)
            )
        return next(self.packs[name])

    def _post_operation(self, operation: str, key: str, body: dict[str, Any]) -> dict[str, Any]:
        return self.ledger.post_operation_with_retries(
            self.url + PATHS[operation], "paper, entered again", operation, key, self.server, body
        )

"""Simulated staff and patients whose visits the outage interrupts, and who continue on the emergency system."""

import re
from collections.abc import Callable, Iterable
from dataclasses import asdict, dataclass, field
from itertools import count
from typing import Any

import httpx

from lab.core.errors import StepFailed
from lab.core.text import _
from lab.core.wait import wait_until
from lab.rehearsal.run.people import RETRY_TIMEOUT_S, StaffLedger
from lab.results.history import ClientRequestState, LedgerRecord, first_success_per_operation
from lab.sample.operations import PATHS
from lab.sample.orders import Patient

Answer = dict[str, Any]
DRUGS = 2
WAITING, PRINTED, PAID = 3, 2, 2
PAGE = re.compile(r'href="(/desks/[a-z-]+)[?"]')
BANNER = re.compile(r'<p class="emergency" role="alert">.*?<time datetime="([^"]+)">')


@dataclass(frozen=True)
class VisitInterruptedByOutage:
    """A patient's visit that the outage interrupted.

    `slip_time` is the registration time, in seconds since the run began. `invoice_no` is 0 if nothing was paid.
    """

    card_no: str
    patient_id: int
    slip_time: float
    prescription_id: int = 0
    invoice_no: int = 0
    lines: tuple[tuple[int, int], ...] = ()


@dataclass
class SimulatedStaffAndOutpatients:
    """Simulated staff and outpatients who move to the emergency system during an outage (plan 3.2.1).

    Attributes:
        main: The (server name, URL) of the main system.
        emergency: The (server name, URL) of the emergency system.
        run: The prefix of this run's idempotency keys.
        waiting: Visits of patients who registered before the outage and still wait for a doctor.
        printed: Visits with a prescription that was printed but not paid before the outage.
        paid: Visits with a prescription that was paid before the outage.
        called: For each waiting patient, (time of registration, time when called to the doctor).
        registered: The emergency system's responses to the registrations of new patients.
        free: The emergency system's responses to repeated registrations, which cost no fee.
        by_hand: Visits whose drugs were dispensed without a computer.
    """

    main: tuple[str, str]
    emergency: tuple[str, str]
    run: str
    ledger: StaffLedger
    patients: list[Patient]
    now: Callable[[], float]
    desks: Answer = field(default_factory=dict)
    waiting: list[VisitInterruptedByOutage] = field(default_factory=list)
    printed: list[VisitInterruptedByOutage] = field(default_factory=list)
    paid: list[VisitInterruptedByOutage] = field(default_factory=list)
    called: list[tuple[float, float]] = field(default_factory=list)
    registered: list[Answer] = field(default_factory=list)
    handwritten: list[VisitInterruptedByOutage] = field(default_factory=list)
    free: list[Answer] = field(default_factory=list)
    by_hand: list[VisitInterruptedByOutage] = field(default_factory=list)
    settled: list[Answer] = field(default_factory=list)
    refused: list[str] = field(default_factory=list)
    pages: dict[str, str] = field(default_factory=dict)
    _number: Any = field(default_factory=count)

    def create_visits_before_outage(self) -> str:
        """Create unfinished patient visits on the main system, for the coming outage to interrupt.

        Some patients wait for a doctor, some have an unpaid prescription, and some have already paid.
        Return a progress message.
        """
        self.desks = wait_until(
            self._fetch_reference_lists, RETRY_TIMEOUT_S, _("the main system to return the staff list")
        )
        patients = iter(self.patients)
        self.waiting = [self._register_patient_on_main_system(next(patients)) for _ in range(WAITING)]
        self.printed = [
            self._register_and_prescribe(self._register_patient_on_main_system(next(patients)), self.main)
            for _ in range(PRINTED)
        ]
        self.paid = [
            self._charge_prescription_on_main_system(
                self._register_and_prescribe(self._register_patient_on_main_system(next(patients)), self.main)
            )
            for _ in range(PAID)
        ]
        return _("{} patients wait, {} have a prescription, {} have paid").format(
            len(self.waiting), len(self.printed), len(self.paid)
        )

    def _fetch_reference_lists(self) -> Answer:
        desks: Answer = httpx.get(f"{self.main[1]}/api/desks", timeout=10, trust_env=False).raise_for_status().json()
        return desks

    def register_patients_on_emergency_system(self) -> str:
        """Register two new patients on the emergency system, and return a progress message (plan step J).

        Each patient gets a new hospital card.
        """
        for number in range(2):
            person = {"name": f"应急{number + 1}", "sex": "F"}
            body = {**self._first_schedule_and_registrar_ids(), "patient": person}
            self.registered.append(self._post_operation(self.emergency, "register", body))
        return _("{} cards issued and patients registered").format(len(self.registered))

    def register_patient_on_system(self, server_name_and_url: tuple[str, str], **patient_fields: Any) -> Answer:
        """Send a request to register a patient with a doctor, and return the response.

        `server_name_and_url` is the application's (server name, URL). `patient_fields` has the fields that identify the
        patient.
        """
        return self._post_operation(
            server_name_and_url, "register", {**self._first_schedule_and_registrar_ids(), **patient_fields}
        )

    def call_waiting_patients(self) -> str:
        """Call the waiting patients to the doctor in the order of their registration times (plan step L).

        Queue numbers from before the outage are ignored.
        """
        for visit in sorted(self.waiting, key=lambda visit: visit.slip_time):
            self.called.append((visit.slip_time, self.now()))
        return _("{} patients called by the time on their slips").format(len(self.called))

    def simulate_doctors_prescribing(self) -> str:
        """Simulate doctors writing prescriptions during the outage (plan step M).

        Patients who registered on the emergency system get their prescriptions in that system. Patients who
        registered before the outage get handwritten prescriptions. Return a progress message.
        """
        self.handwritten = [
            VisitInterruptedByOutage(v.card_no, v.patient_id, v.slip_time, lines=self._choose_drug_ids_and_quantities())
            for v in self.waiting
        ]
        for visit in self.registered:
            self._post_operation(
                self.emergency,
                "prescribe",
                self._build_prescription_body(visit["id"], self._choose_drug_ids_and_quantities()),
            )
        return _("{} prescriptions by hand, {} by computer").format(len(self.handwritten), len(self.registered))

    def try_admission_on_emergency_system(self) -> str:
        """Try to admit an inpatient on the emergency system, and record whether the request was refused.

        A refusal is expected, because the emergency system serves only outpatients.
        """
        body = {"ward_id": 1, "clerk_id": self.desks["registrars"][0], "patient_id": self.desks["patients"][0]}
        headers = {"Idempotency-Key": f"{self.run}-ward"}
        answer = httpx.post(
            f"{self.emergency[1]}/api/admissions", json=body, headers=headers, timeout=10, trust_env=False
        )
        code = str(answer.json().get("error", {}).get("code", "")) if answer.is_error else "accepted"
        self.refused.append(code)
        return _("an admission: {}").format(code)

    def record_page_banner_timestamps(self) -> str:
        """Open each web page of the emergency system, and record the time shown in its warning banner.

        That time says when the database was copied from the main system. A page without a banner gets "".
        """
        with httpx.Client(base_url=self.emergency[1], timeout=10, trust_env=False) as client:
            paths = PAGE.findall(client.get("/").raise_for_status().text)
            for path in ["/", *dict.fromkeys(paths)]:
                banner = BANNER.search(client.get(path).raise_for_status().text)
                self.pages[path] = banner.group(1) if banner else ""
        return _("{} pages checked").format(len(self.pages))

    def enter_paper_prescriptions(self) -> str:
        """Enter, charge and dispense each unpaid paper prescription on the emergency system (plan step N).

        Each patient is first registered again, without a fee.
        """
        for visit in [*self.printed, *self.handwritten]:
            body = {**self._first_schedule_and_registrar_ids(), "card_no": visit.card_no, "free": True}
            registration = self._post_operation(self.emergency, "register", body)
            self.free.append({**registration, "card_on_paper": visit.card_no})
            prescription = self._post_operation(
                self.emergency, "prescribe", self._build_prescription_body(registration["id"], visit.lines)
            )
            self._charge_prescription(self.emergency, prescription["id"])
            self._dispense_prescription(self.emergency, prescription["id"])
        return _("{} free registrations made, and their prescriptions entered, charged and dispensed").format(
            len(self.free)
        )

    def dispense_by_hand(self) -> str:
        """Simulate the pharmacy giving out drugs without a computer (plan step O).

        Only prescriptions that were paid before the outage are handled. Return a progress message.
        """
        self.by_hand = list(self.paid)
        return _("{} stamped prescriptions dispensed by hand, the originals kept and marked").format(len(self.by_hand))

    def manual_dispensing_csv(self) -> str:
        """Return CSV text that lists the drugs that the pharmacy gave out without a computer.

        The columns are prescription id, drug id and quantity.
        """
        return "".join(
            f"{visit.prescription_id},{drug},{quantity}\n" for visit in self.by_hand for drug, quantity in visit.lines
        )

    def enter_manual_dispensing(self) -> str:
        """Enter into the main system the prescriptions dispensed by hand during the outage (plan step Q).

        Record whether the system's quantities equal the quantities that the patients received.
        """
        for visit in self.by_hand:
            response = self._dispense_prescription(self.main, visit.prescription_id)
            lines = {int(line["drug_id"]): int(line["quantity"]) for line in response.get("lines") or []}
            by_hand = dict(visit.lines)
            comparison = {"by_hand": sum(by_hand.values()), "in_system": sum(lines.values()), "equal": lines == by_hand}
            self.settled.append({"prescription_id": visit.prescription_id, **comparison})
        return _("{} prescriptions settled with the pharmacy").format(len(self.settled))

    def records_for_checkers(self) -> list[Answer]:
        """Return what the simulated staff did and saw during the outage, for the checks after the run."""
        return [
            {"record": "queue", "called": [list(pair) for pair in self.called]},
            {"record": "free", "registrations": [_registration_summary(answer) for answer in self.free]},
            {"record": "by-hand", "handed_out": [asdict(v) for v in self.by_hand], "settled": self.settled},
            {"record": "inpatient", "answers": self.refused},
            {"record": "banner", "pages": self.pages},
            {"record": "new", "registrations": [_registration_summary(answer) for answer in self.registered]},
        ]

    def _register_patient_on_main_system(self, patient: Patient) -> VisitInterruptedByOutage:
        response = self._post_operation(
            self.main, "register", {**self._first_schedule_and_registrar_ids(), "card_no": patient.card_no}
        )
        return VisitInterruptedByOutage(patient.card_no, int(response["patient_id"]), self.now())

    def _register_and_prescribe(
        self, visit: VisitInterruptedByOutage, server_name_and_url: tuple[str, str]
    ) -> VisitInterruptedByOutage:
        registration = self._post_operation(
            server_name_and_url, "register", {**self._first_schedule_and_registrar_ids(), "card_no": visit.card_no}
        )
        lines = self._choose_drug_ids_and_quantities()
        prescription = self._post_operation(
            server_name_and_url, "prescribe", self._build_prescription_body(registration["id"], lines)
        )
        return VisitInterruptedByOutage(
            visit.card_no, visit.patient_id, visit.slip_time, int(prescription["id"]), lines=lines
        )

    def _charge_prescription_on_main_system(self, visit: VisitInterruptedByOutage) -> VisitInterruptedByOutage:
        response = self._charge_prescription(self.main, visit.prescription_id)
        fields = (visit.card_no, visit.patient_id, visit.slip_time, visit.prescription_id)
        return VisitInterruptedByOutage(*fields, int(response["invoice_no"]), visit.lines)

    def _first_schedule_and_registrar_ids(self) -> Answer:
        return {"schedule_id": self.desks["schedules"][0]["id"], "registrar_id": self.desks["registrars"][0]}

    def _choose_drug_ids_and_quantities(self) -> tuple[tuple[int, int], ...]:
        drugs = self.desks["drugs"]
        number = next(self._number)
        return tuple((int(drugs[(number + n) % len(drugs)]["id"]), 1 + n) for n in range(DRUGS))

    def _build_prescription_body(self, registration_id: int, drug_quantities: Iterable[tuple[int, int]]) -> Answer:
        return {
            "registration_id": registration_id,
            "lines": [{"drug_id": drug, "quantity": quantity} for drug, quantity in drug_quantities],
        }

    def _charge_prescription(self, server_name_and_url: tuple[str, str], prescription_id: int) -> Answer:
        return self._post_operation(
            server_name_and_url,
            "charge",
            {"prescription_id": prescription_id, "cashier_id": self.desks["cashiers"][-1]},
        )

    def _dispense_prescription(self, server_name_and_url: tuple[str, str], prescription_id: int) -> Answer:
        body = {"prescription_id": prescription_id, "pharmacist_id": self.desks["pharmacists"][0]}
        return self._post_operation(server_name_and_url, "dispense", body)

    def _post_operation(self, server_name_and_url: tuple[str, str], operation: str, body: Answer) -> Answer:
        name, url = server_name_and_url
        key = f"{self.run}-people-{next(self._number)}-{operation}"
        return self.ledger.post_operation_with_retries(
            url + PATHS[operation], "people of the day", operation, key, name, body
        )


def next_invoice_numbers(history: Iterable[LedgerRecord], cashiers: Iterable[int]) -> dict[int, tuple[int, list[int]]]:
    """Work out from the clients' request history which invoice number each cashier must use next.

    One number is skipped for each charge that the server did not acknowledge, because an invoice with
    that number may have been printed.

    Returns:
        Cashier id -> (the next invoice number, the skipped numbers).

    Raises:
        StepFailed: A cashier has issued no invoice.
    """
    records = list(history)
    charges = [r for r in first_success_per_operation(records) if r.operation == "charge"]
    confirmed = {record.key for record in charges}
    in_doubt = {
        r.key: r
        for r in records
        if r.phase is ClientRequestState.INVOKE and r.operation == "charge" and r.key not in confirmed
    }
    next_of = {}
    for cashier in cashiers:
        responses = [r.response or {} for r in charges if (r.response or {}).get("cashier_id") == cashier]
        numbers = [int(answer["invoice_no"]) for answer in responses]
        if not numbers:
            raise StepFailed(_("Cashier {} has no invoice in hand").format(cashier))
        doubtful = sum((r.request or {}).get("cashier_id") == cashier for r in in_doubt.values())
        first = max(numbers) + 1
        next_of[cashier] = (first + doubtful, list(range(first, first + doubtful)))
    return next_of


def _registration_summary(response: Answer) -> Answer:
    return {name: response.get(name) for name in ("id", "card_no", "card_on_paper", "patient_id", "fee", "queue_no")}

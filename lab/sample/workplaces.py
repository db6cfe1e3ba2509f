"""The pages and patients of the sample's ten departments in an exercise (`lab.training.exercises.workplace`)."""

import re
from collections.abc import Awaitable, Callable
from dataclasses import dataclass
from functools import partial
from random import Random
from typing import Any

import httpx

from lab.core.text import Text, _
from lab.plan.areas import HospitalArea
from lab.sample.clients.patients import RandomRequestBodyBuilder
from lab.sample.his.pages import desks
from lab.sample.his.pages.form import DepartmentPage, DepartmentWebForm, FormField
from lab.sample.operations import PATHS
from lab.training.exercises.workplace import PatientTask, RunOperation, Values, WaitingPatient

FILES = ("/pages/desk.js", "/pages/desk.css")
OPERATIONS = {path: name for name, path in PATHS.items()}


@dataclass(frozen=True)
class ExercisePatientPreparer:
    """A helper that prepares a simulated patient for one department in a staff exercise.

    Each method runs the earlier steps of the visit, such as registration. It then returns the values
    that the participant must enter into the department's web form.
    """

    patient: WaitingPatient
    requests: RandomRequestBodyBuilder
    carry: RunOperation

    async def make_registration_form_values(self) -> Values:
        """Return the form values for a new patient's registration."""
        return {**self.requests.build_registration(), "patient": {"name": self.patient.name, "sex": self.patient.sex}}

    async def prepare_record_lookup(self) -> Values:
        """Register the simulated patient, and return the form values that find the patient's medical record."""
        return {"patient_id": (await self._register_patient())["patient_id"]}

    async def register_patient_for_triage(self) -> Values:
        """Register the simulated patient, and return the values that a nurse must enter in the triage form."""
        return self.requests.build_triage((await self._register_patient())["id"])

    async def register_patient_for_doctor(self) -> Values:
        """Register the simulated patient, and return the form values with which a doctor prescribes one drug."""
        written = self.requests.build_prescription((await self._register_patient())["id"])
        return {**written, "lines": written["lines"][:1]}

    async def create_unpaid_prescription(self) -> Values:
        """Create an unpaid prescription, and return the values that a cashier must enter in the payment form."""
        written = await self.carry("prescribe", await self.register_patient_for_doctor())
        return self.requests.build_prescription_charge(written["id"], self._first_cashier_id)

    async def create_paid_prescription(self) -> Values:
        """Create a paid prescription, and return the form values that a pharmacist enters to give out the drugs."""
        return self.requests.build_dispensing(
            (await self.carry("charge", await self.create_unpaid_prescription()))["prescription_id"]
        )

    async def create_paid_examination(self, category: str) -> Values:
        """Register the simulated patient, request a medical examination of this category, and pay for it.

        Return the form values that a technician must enter to record the patient's arrival.
        """
        item = self.requests.random.choice([row for row in self.requests.lists["items"] if row["category"] == category])
        request = {"registration_id": (await self._register_patient())["id"], "item_id": item["id"]}
        exam = await self.carry("request_exam", request)
        await self.carry("charge", self.requests.build_exam_charge(exam["id"], self._first_cashier_id))
        return self.requests.build_exam_acceptance(exam["id"], exam["department_id"])

    async def prepare_ward_order(self) -> Values:
        """Admit the simulated patient to a ward, and return the form values for a doctor's order."""
        stay = await self.carry("admit", self.requests.build_admission((await self._register_patient())["patient_id"]))
        return self.requests.build_ward_order(stay["id"], "ONCE")

    async def _register_patient(self) -> Values:
        return await self.carry("register", await self.make_registration_form_values())

    @property
    def _first_cashier_id(self) -> int:
        """The employee id of the first cashier in the application's staff list.

        Exercises use this cashier because the cashier can always issue invoices on the emergency system too.
        """
        return self.requests.employee_id_for_client("cashiers", 1)


@dataclass(frozen=True)
class DepartmentExerciseForm:
    """The web page and form that one department uses in a staff exercise.

    Attributes:
        name: The name of the department's web page.
        form: The form that the participant must fill in.
        way: A function that prepares a simulated patient and returns the values for the form.
    """

    name: str
    form: DepartmentWebForm
    way: Callable[[ExercisePatientPreparer], Awaitable[Values]]
    task: Text
    area: HospitalArea = HospitalArea.OUTPATIENT

    @property
    def page_path(self) -> str:
        """The URL path of this department's web page."""
        return f"/desks/{self.name}"

    def is_readable_path(self, path: str) -> bool:
        """Return whether this department's web page is allowed to send a GET request to the URL path."""
        patterns = (re.sub(r"\{\w+\}", "[0-9]+", form.path) for form in self._department_page.forms if form.reads)
        return path in (self.page_path, *FILES) or any(re.fullmatch(pattern, path) for pattern in patterns)

    def operation_for_path(self, path: str) -> str | None:
        """Return the name of the operation, such as "charge", that a POST to this URL path runs.

        Return None if no form of this department posts to the path.
        """
        return OPERATIONS.get(path) if any(form.path == path for form in self._department_page.forms) else None

    def fetch_reference_data(self, url: str) -> Values:
        """Fetch the lists of staff, schedules, drugs, patients and examinations from the application at `url`."""
        with httpx.Client(base_url=url, timeout=10, trust_env=False) as client:
            items = client.get("/api/examination-items").raise_for_status().json()
            return {**client.get("/api/desks").raise_for_status().json(), "items": items}

    async def prepare_patient_task(
        self, patient: WaitingPatient, reference_data: Values, run_operation: RunOperation
    ) -> PatientTask:
        """Run the earlier steps of a simulated patient's visit, and return a task for an exercise participant.

        The task says which web form the participant must fill in, and with which values.
        """
        values = await self.way(
            ExercisePatientPreparer(
                patient, RandomRequestBodyBuilder(reference_data, Random(), known_share=0), run_operation
            )
        )
        fields = [(field.label, _display_value(field, values)) for field in self.form.fields if field.required]
        step = f"{self._department_page.forms.index(self.form) + 1} " + self.form.title
        body = None if self.form.reads else values
        return PatientTask(step, fields, self.form.path.format(**values), body, self.form.fields[0].name)

    @property
    def _department_page(self) -> DepartmentPage:
        return next(desk for desk in desks.DESKS if desk.name == self.name)


def _display_value(field: FormField, values: Values) -> object:
    value: Any = values
    for name in field.name.split("."):
        value = value[int(name) if name.isdigit() else name]
    return dict(field.options)[str(value)] if field.options else value


def _build_exam_department_form(category: str, task: Text) -> DepartmentExerciseForm:
    return DepartmentExerciseForm(
        "examination", desks.ACCEPT, partial(ExercisePatientPreparer.create_paid_examination, category=category), task
    )


WORKPLACES = {
    "registration": DepartmentExerciseForm(
        "registration", desks.CARD, ExercisePatientPreparer.make_registration_form_values, _("has no card")
    ),
    "records": DepartmentExerciseForm(
        "records", desks.RECORD, ExercisePatientPreparer.prepare_record_lookup, _("needs the record")
    ),
    "cashier": DepartmentExerciseForm(
        "cashier", desks.CHARGE, ExercisePatientPreparer.create_unpaid_prescription, _("wants to pay")
    ),
    "doctor": DepartmentExerciseForm(
        "doctor", desks.PRESCRIBE, ExercisePatientPreparer.register_patient_for_doctor, _("needs a prescription")
    ),
    "nurse": DepartmentExerciseForm(
        "triage", desks.TRIAGE, ExercisePatientPreparer.register_patient_for_triage, _("waits for triage")
    ),
    "pharmacy": DepartmentExerciseForm(
        "pharmacy", desks.DISPENSE, ExercisePatientPreparer.create_paid_prescription, _("has paid")
    ),
    "laboratory": _build_exam_department_form("LAB", _("has paid for a test")),
    "imaging": _build_exam_department_form("IMAGING", _("has paid for a scan")),
    "function-examination": _build_exam_department_form("FUNCTION", _("has paid for an examination")),
    "inpatient": DepartmentExerciseForm(
        "ward", desks.ORDER, ExercisePatientPreparer.prepare_ward_order, _("needs an order"), HospitalArea.INPATIENT
    ),
}

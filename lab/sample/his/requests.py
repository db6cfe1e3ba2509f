"""The request bodies of the outpatient API."""

from __future__ import annotations

from datetime import date
from decimal import Decimal
from typing import Annotated, Literal

from pydantic import BaseModel, ConfigDict, Field, model_validator

Identity = Annotated[int, Field(ge=1, le=999_999_999_999)]
Quantity = Annotated[int, Field(ge=1, le=9_999)]
MAX_DRUGS = 20  # of one prescription


class StrictRequestBody(BaseModel):
    """The base class of request bodies, which rejects unknown or misspelt fields."""

    model_config = ConfigDict(extra="forbid", str_strip_whitespace=True)


class NewPatient(StrictRequestBody):
    """The personal details of a new patient, who has no hospital card yet."""

    name: str = Field(min_length=1, max_length=60)
    sex: Literal["M", "F"]
    born_on: date | None = None
    id_number: str | None = Field(None, pattern=r"^\d{17}[\dX]$")
    phone: str | None = Field(None, max_length=20)
    address: str | None = Field(None, max_length=200)


class Registration(StrictRequestBody):
    """A request to register a patient for a visit to a doctor.

    Exactly one of `patient_id`, `card_no` and `patient` (the details of a new patient) must be given.
    If `free` is True, no fee is charged, because the patient already paid on a system that is now down.
    """

    schedule_id: Identity
    registrar_id: Identity
    patient_id: Identity | None = None
    card_no: str | None = Field(None, min_length=1, max_length=16)
    patient: NewPatient | None = None
    free: bool = False

    @model_validator(mode="after")
    def _require_one_patient_field(self) -> Registration:
        given = [value for value in (self.patient_id, self.card_no, self.patient) if value is not None]
        if len(given) != 1:
            raise ValueError("give exactly one of patient_id, card_no and patient")
        return self


class PrescriptionLine(StrictRequestBody):
    """One drug on a prescription."""

    drug_id: Identity
    quantity: Quantity
    directions: str | None = Field(None, max_length=100)


class Prescription(StrictRequestBody):
    """A request to save the drugs that a doctor prescribes during a patient's visit."""

    registration_id: Identity
    doctor_id: Identity | None = None
    lines: list[PrescriptionLine] = Field(min_length=1, max_length=MAX_DRUGS)
    note: str | None = Field(None, max_length=400)


class ChargeRequestBody(StrictRequestBody):
    """A request to charge a patient for either one prescription or one examination."""

    prescription_id: Identity | None = None
    examination_id: Identity | None = None
    cashier_id: Identity

    @model_validator(mode="after")
    def _require_either_prescription_or_exam(self) -> ChargeRequestBody:
        if (self.prescription_id is None) == (self.examination_id is None):
            raise ValueError("give exactly one of prescription_id and examination_id")
        return self


class DrugDispensingRequestBody(StrictRequestBody):
    """A request to record that a pharmacist gives a patient the drugs of a prescription."""

    prescription_id: Identity
    pharmacist_id: Identity


class TriageRequestBody(StrictRequestBody):
    """A request to save a nurse's assessment of how urgently a patient needs a doctor.

    `urgency` is from 1 (immediately) to 4 (can wait). `temperature` is the body temperature in °C.
    """

    registration_id: Identity
    nurse_id: Identity
    urgency: int = Field(ge=1, le=4)
    temperature: Annotated[Decimal, Field(ge=25, le=45, decimal_places=1)] | None = None
    complaint: str | None = Field(None, max_length=200)


class ExaminationRequestBody(StrictRequestBody):
    """A doctor's request for a medical examination. `item_id` is the examination's id in the price list."""

    registration_id: Identity
    item_id: Identity
    doctor_id: Identity | None = None
    note: str | None = Field(None, max_length=400)


class ExaminationAcceptance(StrictRequestBody):
    """A request to record that a technician has received a patient or specimen for a medical examination."""

    examination_id: Identity
    technician_id: Identity


class ExaminationResult(StrictRequestBody):
    """A technician's request to save the findings of a medical examination."""

    examination_id: Identity
    technician_id: Identity
    findings: str = Field(min_length=1, max_length=1_000)


class DrugReturn(StrictRequestBody):
    """A request to return all drugs of a dispensed prescription to the pharmacy."""

    prescription_id: Identity
    pharmacist_id: Identity
    reason: str | None = Field(None, max_length=200)


class Refund(StrictRequestBody):
    """A cashier's request to refund the full amount of an invoice."""

    invoice_no: Identity
    cashier_id: Identity

"""Records of the work on paper, for checking its rules. Times are seconds since the rehearsal began."""

from collections.abc import Mapping
from dataclasses import dataclass
from typing import Any


@dataclass(frozen=True)
class Invoice:
    """A patient's printed invoice. `stamped` is True if the cashier has stamped it as paid."""

    number: int
    stamped: bool


@dataclass(frozen=True)
class PrescriptionOrExamSheet:
    """A sheet of paper with a doctor's prescription or request for a medical examination.

    `printed` is False if the sheet is handwritten. `stamped` is True if a cashier has stamped it as paid.
    """

    number: str
    printed: bool
    stamped: bool
    card_no: str
    written_at: float


@dataclass(frozen=True)
class PaperRegistrationForm:
    """A paper form that registers a patient during an outage. `number` is its preprinted serial number."""

    number: str
    card_no: str
    written_at: float


@dataclass(frozen=True)
class PharmacyVisit:
    """A patient's visit to the pharmacy during an outage.

    Attributes:
        outcome: `dispensed`, or `to-cashier` if the patient was sent to pay first.
        kept: Whether the pharmacy kept the paper prescription.
    """

    at: float
    script: PrescriptionOrExamSheet
    invoice: Invoice | None
    outcome: str
    kept: bool = True


@dataclass(frozen=True)
class MedicalExamRequestedOnPaper:
    """A medical examination that was requested on paper during an outage.

    Attributes:
        outcome: `done`, or `to-cashier` if the patient was sent to pay first.
        entered_card: The patient's card number, as typed into the department's own computer system.
            It may be empty for function examinations (such as ECG): that department has no system.
    """

    at: float
    department: str
    request: PrescriptionOrExamSheet
    invoice: Invoice | None
    outcome: str
    entered_card: str = ""


@dataclass(frozen=True)
class HandwrittenRecordNumber:
    """A medical record number that was written by hand during an outage.

    `entered_at` is when the number was entered into the main system, or None if it was never entered.
    """

    number: str
    written_at: float
    entered_at: float | None


@dataclass(frozen=True)
class InpatientFinalBillPayment:
    """The payment of an inpatient's final bill.

    Attributes:
        at: When the bill was paid.
        asked_at: When the patient asked to pay, or None if the patient did not have to wait.
        patient: The patient's bed or name.
    """

    at: float
    asked_at: float | None = None
    patient: str = ""


@dataclass(frozen=True)
class MedicalRecordRequestCard:
    """A paper card with which the staff request an outpatient's medical record.

    `handed_at` is when the card was handed over. `brought_at` is when the medical record arrived.
    """

    card_no: str
    handed_at: float
    brought_at: float


@dataclass(frozen=True)
class RequiredStaffNotice:
    """A record that hospital staff gave someone information that the emergency plan requires.

    Attributes:
        clause: The number of the plan's clause that requires the information.
        who: The staff who gave the information, for example "nurse".
        to: Who received the information, for example a patient's card number.
        at: The time, in seconds since the rehearsal began.
    """

    clause: str
    who: str
    to: str
    at: float


@dataclass(frozen=True)
class PaperRecords:
    """The records of everything that the staff did on paper during one rehearsed outage.

    `began` and `ended` are the times at which the staff started and stopped using paper forms.
    """

    began: float
    ended: float
    slips: tuple[PaperRegistrationForm, ...] = ()
    visits: tuple[PharmacyVisit, ...] = ()
    examinations: tuple[MedicalExamRequestedOnPaper, ...] = ()
    records: tuple[HandwrittenRecordNumber, ...] = ()
    settlements: tuple[InpatientFinalBillPayment, ...] = ()
    cards: tuple[MedicalRecordRequestCard, ...] = ()
    notices: tuple[RequiredStaffNotice, ...] = ()


def paper_records_from_dict(values: Mapping[str, Any]) -> PaperRecords:
    """Convert a dict that `dataclasses.asdict` produced back into a PaperRecords object.

    Raises KeyError or TypeError if the dict has the wrong structure.
    """
    return PaperRecords(
        began=values["began"],
        ended=values["ended"],
        slips=tuple(PaperRegistrationForm(**row) for row in values["slips"]),
        visits=tuple(
            PharmacyVisit(
                **{**row, "script": PrescriptionOrExamSheet(**row["script"]), "invoice": _parse_invoice(row["invoice"])}
            )
            for row in values["visits"]
        ),
        examinations=tuple(
            MedicalExamRequestedOnPaper(
                **{
                    **row,
                    "request": PrescriptionOrExamSheet(**row["request"]),
                    "invoice": _parse_invoice(row["invoice"]),
                }
            )
            for row in values["examinations"]
        ),
        records=tuple(HandwrittenRecordNumber(**row) for row in values["records"]),
        settlements=tuple(InpatientFinalBillPayment(**row) for row in values["settlements"]),
        cards=tuple(MedicalRecordRequestCard(**row) for row in values.get("cards", ())),
        notices=tuple(RequiredStaffNotice(**row) for row in values.get("notices", ())),
    )


def _parse_invoice(values: Mapping[str, Any] | None) -> Invoice | None:
    return Invoice(**values) if values else None

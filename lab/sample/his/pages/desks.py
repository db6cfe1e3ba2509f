"""The desks of the hospital and the steps that each of them takes."""

from __future__ import annotations

from lab.core.text import _
from lab.sample.his.pages import fields as f
from lab.sample.his.pages.form import DepartmentPage, DepartmentWebForm, FormField
from lab.sample.his.requests import MAX_DRUGS

SHOWN_DRUGS = 3


def _form_fields_for_prescribed_drug(line_index: int) -> tuple[FormField, ...]:
    """Build the web form's fields for one drug of a prescription: drug id, quantity and directions.

    `line_index` is the drug's position, from 0. The user must fill in only the first drug.
    """
    first, place = line_index == 0, f"{line_index + 1}"
    after = f"lines.{line_index - 1}.drug_id" if line_index >= SHOWN_DRUGS else ""
    return (
        FormField(f"lines.{line_index}.drug_id", _("Drug no. {}").format(place), required=first, after=after),
        FormField(f"lines.{line_index}.quantity", _("Quantity {}").format(place), required=first, after=after),
        FormField(
            f"lines.{line_index}.directions", _("Directions {}").format(place), "text", required=False, after=after
        ),
    )


FIND_PATIENT = DepartmentWebForm(_("Find a patient"), "/api/patients", (f.FIND,), reads=True)
FIND_DRUG = DepartmentWebForm(_("Find a drug"), "/api/drugs", (f.FIND_DRUG,), reads=True)
RECORD = DepartmentWebForm(_("Medical record"), "/api/patients/{patient_id}/record", (f.PATIENT,), reads=True)
STAY = DepartmentWebForm(_("A stay's account"), "/api/admissions/{admission_id}", (f.ADMISSION,), reads=True)
ITEMS = DepartmentWebForm(_("Examination items"), "/api/examination-items", reads=True)
CARD = DepartmentWebForm(
    _("Issue a card and register"),
    "/api/registrations",
    (
        FormField("patient.name", _("Name"), "text"),
        f.SEX,
        FormField("patient.born_on", _("Date of birth"), "date", required=False),
        FormField("patient.id_number", _("Identity number"), "text", required=False),
        FormField("patient.phone", _("Telephone"), "text", required=False),
        f.SCHEDULE,
        f.REGISTRAR,
    ),
)
REGISTER = DepartmentWebForm(
    _("Register with a card"),
    "/api/registrations",
    (FormField("card_no", _("Card number"), "text"), f.SCHEDULE, f.REGISTRAR),
)
TRIAGE = DepartmentWebForm(
    _("Triage"),
    "/api/triages",
    (
        f.REGISTRATION,
        f.NURSE,
        f.URGENCY,
        FormField("temperature", _("Temperature (°C)"), "decimal", required=False),
        FormField("complaint", _("Complaint"), "text", required=False),
    ),
)
WORKLIST = DepartmentWebForm(_("Waiting patients"), "/api/doctors/{doctor_id}/worklist", (f.DOCTOR,), reads=True)
PRESCRIBE = DepartmentWebForm(
    _("Prescribe"),
    "/api/prescriptions",
    (
        f.REGISTRATION,
        *(field for index in range(MAX_DRUGS) for field in _form_fields_for_prescribed_drug(index)),
        f.NOTE,
        f.PAPER,
    ),
)
REQUEST = DepartmentWebForm(_("Request an examination"), "/api/examinations", (f.REGISTRATION, f.ITEM, f.NOTE, f.PAPER))
SHOW_PRESCRIPTION = DepartmentWebForm(
    _("Show a prescription"), "/api/prescriptions/{prescription_id}", (f.PRESCRIPTION,), reads=True
)
CHARGE = DepartmentWebForm(_("Charge"), "/api/charges", (f.PRESCRIPTION, f.CASHIER))
CHARGE_EXAMINATION = DepartmentWebForm(_("Charge an examination"), "/api/charges", (f.EXAMINATION, f.CASHIER))
REFUND = DepartmentWebForm(_("Refund"), "/api/refunds", (FormField("invoice_no", _("Invoice no.")), f.CASHIER))
TAKINGS = DepartmentWebForm(_("Today's takings"), "/api/takings", reads=True)
DISPENSE = DepartmentWebForm(_("Dispense"), "/api/dispensings", (f.PRESCRIPTION, f.PHARMACIST))
RETURN = DepartmentWebForm(
    _("Take drugs back"),
    "/api/drug-returns",
    (f.PRESCRIPTION, f.PHARMACIST, FormField("reason", _("Reason"), "text", required=False)),
)
STOCK = DepartmentWebForm(_("Stock"), "/api/stock", reads=True)
WAITING = DepartmentWebForm(
    _("Still to do"), "/api/departments/{department_id}/examinations", (f.DEPARTMENT,), reads=True
)
ACCEPT = DepartmentWebForm(_("Accept"), "/api/examination-acceptances", (f.EXAMINATION, f.TECHNICIAN))
REPORT = DepartmentWebForm(
    _("Report the result"),
    "/api/examination-results",
    (f.EXAMINATION, f.TECHNICIAN, FormField("findings", _("Findings"), "text")),
)
ADMIT = DepartmentWebForm(_("Admit"), "/api/admissions", (f.PATIENT, f.WARD, f.CLERK))
INPATIENTS = DepartmentWebForm(_("Inpatients"), "/api/wards/{ward_id}/inpatients", (f.WARD,), reads=True)
ORDER = DepartmentWebForm(
    _("Write an order"),
    "/api/ward-orders",
    (f.ADMISSION, f.DOCTOR, f.ITEM, FormField("quantity", _("Quantity")), f.TERM),
)
DAY = DepartmentWebForm(_("Charge the day"), "/api/daily-charges", (f.ADMISSION,))
DEPOSIT = DepartmentWebForm(
    _("Take a deposit"), "/api/deposits", (f.ADMISSION, f.CASHIER, FormField("amount", _("Amount (yuan)"), "decimal"))
)
SETTLE = DepartmentWebForm(_("Settle and discharge"), "/api/settlements", (f.ADMISSION, f.CASHIER))

DESKS = (
    DepartmentPage("registration", _("Registration"), (REGISTER, CARD, FIND_PATIENT)),
    DepartmentPage("triage", _("Triage", context="his"), (TRIAGE, FIND_PATIENT, RECORD)),
    DepartmentPage(
        "doctor", _("Doctor", context="his desks"), (WORKLIST, PRESCRIBE, REQUEST, FIND_DRUG, ITEMS, RECORD)
    ),
    DepartmentPage(
        "cashier", _("Outpatient cashier"), (CHARGE, CHARGE_EXAMINATION, REFUND, SHOW_PRESCRIPTION, TAKINGS)
    ),
    DepartmentPage("pharmacy", _("Pharmacy"), (DISPENSE, RETURN, SHOW_PRESCRIPTION, STOCK)),
    DepartmentPage("examination", _("Laboratory and examinations"), (WAITING, ACCEPT, REPORT)),
    DepartmentPage("records", _("Medical records"), (RECORD, FIND_PATIENT)),
    DepartmentPage("admission", _("Admission office"), (ADMIT, FIND_PATIENT, INPATIENTS)),
    DepartmentPage("ward", _("Ward"), (INPATIENTS, ORDER, DAY, STAY)),
    DepartmentPage("inpatient-cashier", _("Inpatient cashier"), (DEPOSIT, STAY, SETTLE)),
)

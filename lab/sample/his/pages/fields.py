"""The inputs that several desks have."""

from __future__ import annotations

from lab.core.text import _
from lab.sample.his.pages.form import FormField

PATIENT = FormField("patient_id", _("Patient no."))
REGISTRATION = FormField("registration_id", _("Registration no."))
PRESCRIPTION = FormField("prescription_id", _("Prescription no."))
EXAMINATION = FormField("examination_id", _("Examination no."))
ADMISSION = FormField("admission_id", _("Admission no."))
ITEM = FormField("item_id", _("Item no."))
DEPARTMENT = FormField("department_id", _("Department no."))
WARD = FormField("ward_id", _("Ward no."))
DOCTOR = FormField("doctor_id", _("Doctor (staff id)"))
NURSE = FormField("nurse_id", _("Nurse (staff id)"))
CASHIER = FormField("cashier_id", _("Cashier (staff id)"))
PHARMACIST = FormField("pharmacist_id", _("Pharmacist (staff id)"))
REGISTRAR = FormField("registrar_id", _("Registrar (staff id)"))
TECHNICIAN = FormField("technician_id", _("Technician (staff id)"))
CLERK = FormField("clerk_id", _("Clerk (staff id)"))
SCHEDULE = FormField("schedule_id", _("Schedule no."))
NOTE = FormField("note", _("Note"), "text", required=False)
PAPER = FormField("paper", _("Form no., if written by hand"), "paper", required=False)
FIND = FormField("find", _("Card number or name"), "text")
FIND_DRUG = FormField("find", _("Pinyin initials or name"), "text")
SEX = FormField("patient.sex", _("Sex"), "text", options=(("F", _("Female")), ("M", _("Male"))))
TERM = FormField("term", _("Term"), "text", options=(("DAILY", _("Every day")), ("ONCE", _("Once"))))
URGENCY = FormField(
    "urgency",
    _("Urgency"),
    options=(("1", _("1: at once")), ("2", _("2: very soon")), ("3", _("3: soon")), ("4", _("4: can wait"))),
)

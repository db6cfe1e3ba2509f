"""The paper forms of the sample hospital's departments."""

from lab.core.text import _
from lab.plan.paper.forms import Forms, PaperForm, PaperFormTable

PATIENT = (_("Name"), _("Card number"))
REGISTRATION_SLIP = PaperForm(
    "G", _("Registration slip"), (*PATIENT, _("Clinic"), _("Doctor"), _("Time"), _("Invoice number")), 40
)
# Head, body and foot as in 处方管理办法 (Ministry of Health, 2007), which allows five drugs on one prescription.
PRESCRIPTION = PaperForm(
    "C",
    _("Prescription", context="forms"),
    (
        *(_("Name"), _("Sex"), _("Age")),
        *(_("Payer"), _("Card number", context="prescription"), _("Insurance no.")),
        *(_("Clinic"), _("Date", context="prescription"), _("Allergies")),
        _("Diagnosis", context="prescription"),
    ),
    20,
    PaperFormTable(
        {
            _("Rp.  Drug and form"): 6,
            _("Strength"): 2,
            _("Quantity"): 2,
            _("Dose and directions"): 5,
            _("Price"): 2,
            _("Amount"): 2,
        },
        5,
        (
            *(_("Doctor", context="signature"), _("Total", context="prescription"), _("Cashier's stamp")),
            *(_("Reviewed by"), _("Prepared by"), _("Checked by")),
            *(_("Dispensed by"), _("Invoice number")),
        ),
        _("Valid on the day of issue. Strike out unused lines; sign and date corrections. Not for controlled drugs."),
    ),
)
ORDERS = PaperForm(
    "Y",
    _("Temporary orders"),
    (
        *(_("Name"), _("Sex"), _("Age")),
        *(_("Ward", context="forms"), _("Bed"), _("Admission no.")),
        *(_("Diagnosis"), _("Allergies")),
    ),
    10,
    PaperFormTable(
        {
            _("Date, time"): 1,
            _("Order"): 3,
            _("Doctor", context="signature"): 1,
            _("Checked by", context="nurse"): 1,
            _("Given at"): 1,
            _("Given by"): 1,
        },
        8,
        (_("Entered by"), _("Entered at"), _("Page")),
        _("One order a line, timed to the minute. Enter them after the recovery, and keep this sheet in the chart."),
    ),
)
REQUEST = PaperForm(
    "S", _("Request for an examination"), (*PATIENT, _("Examination"), _("Doctor"), _("Cashier's stamp")), 10
)
PRICING = PaperForm(
    "H",
    _("Pricing slip"),
    (_("Prescription number"), _("Drug, price, amount"), _("Pharmacist", context="pricing"), _("Cashier")),
    40,
)
DISPENSING = PaperForm(
    "F",
    _("Dispensing log"),
    (
        _("Invoice number"),
        _("Prescription number"),
        *PATIENT,
        _("Drugs, pieces"),
        _("Pharmacist", context="dispensing"),
    ),
    40,
)
REENTRY_LOG = PaperForm(
    "B",
    _("To be entered again after recovery"),
    (*PATIENT, _("Record or specimen number"), _("Time"), _("Entered again by")),
    20,
)

FORMS: Forms = {
    "registration": (REGISTRATION_SLIP,),
    "records": (REENTRY_LOG,),
    "cashier": (PRICING,),
    "doctor": (PRESCRIPTION, REQUEST),
    "nurse": (),
    "pharmacy": (DISPENSING,),
    "laboratory": (REENTRY_LOG,),
    "imaging": (REENTRY_LOG,),
    "function-examination": (REENTRY_LOG,),
    "inpatient": (ORDERS,),
}

"""The desks of the hospital and the steps that each of them takes."""

from __future__ import annotations

from lab.core.text import Text
from lab.sample.his.pages import fields as f
from lab.sample.his.pages.form import Desk, DeskForm, FormField


def _line(number: int) -> tuple[FormField, ...]:
    """Build the input fields for one prescription line; only the first line is required."""
    first, place = number == 0, f"{number + 1}"
    return (
        FormField(f"lines.{number}.drug_id", Text(f"Drug no. {place}", f"药品号 {place}"), required=first),
        FormField(f"lines.{number}.quantity", Text(f"Quantity {place}", f"数量 {place}"), required=first),
        FormField(f"lines.{number}.directions", Text(f"Directions {place}", f"用法 {place}"), "text", required=False),
    )


FIND_PATIENT = DeskForm(Text("Find a patient", "查找患者"), "/api/patients", (f.FIND,), reads=True)
FIND_DRUG = DeskForm(Text("Find a drug", "查找药品"), "/api/drugs", (f.FIND_DRUG,), reads=True)
RECORD = DeskForm(Text("Medical record", "病历"), "/api/patients/{patient_id}/record", (f.PATIENT,), reads=True)
STAY = DeskForm(Text("A stay's account", "住院费用"), "/api/admissions/{admission_id}", (f.ADMISSION,), reads=True)
ITEMS = DeskForm(Text("Examination items", "检查项目"), "/api/examination-items", reads=True)
CARD = DeskForm(
    Text("Issue a card and register", "发卡并挂号"),
    "/api/registrations",
    (
        FormField("patient.name", Text("Name", "姓名"), "text"),
        f.SEX,
        FormField("patient.born_on", Text("Date of birth", "出生日期"), "date", required=False),
        FormField("patient.id_number", Text("Identity number", "身份证号"), "text", required=False),
        FormField("patient.phone", Text("Telephone", "电话"), "text", required=False),
        f.SCHEDULE,
        f.REGISTRAR,
    ),
)
REGISTER = DeskForm(
    Text("Register with a card", "持卡挂号"),
    "/api/registrations",
    (FormField("card_no", Text("Card number", "卡号"), "text"), f.SCHEDULE, f.REGISTRAR),
)
TRIAGE = DeskForm(
    Text("Triage", "分诊"),
    "/api/triages",
    (
        f.REGISTRATION,
        f.NURSE,
        f.URGENCY,
        FormField("temperature", Text("Temperature (°C)", "体温(℃)"), "decimal", required=False),
        FormField("complaint", Text("Complaint", "主诉"), "text", required=False),
    ),
)
WORKLIST = DeskForm(Text("Waiting patients", "候诊患者"), "/api/doctors/{doctor_id}/worklist", (f.DOCTOR,), reads=True)
PRESCRIBE = DeskForm(
    Text("Prescribe", "开处方"), "/api/prescriptions", (f.REGISTRATION, *_line(0), *_line(1), *_line(2), f.NOTE)
)
REQUEST = DeskForm(Text("Request an examination", "开检查单"), "/api/examinations", (f.REGISTRATION, f.ITEM, f.NOTE))
SHOW_PRESCRIPTION = DeskForm(
    Text("Show a prescription", "查看处方"), "/api/prescriptions/{prescription_id}", (f.PRESCRIPTION,), reads=True
)
CHARGE = DeskForm(Text("Charge", "收费"), "/api/charges", (f.PRESCRIPTION, f.CASHIER))
CHARGE_EXAMINATION = DeskForm(Text("Charge an examination", "检查收费"), "/api/charges", (f.EXAMINATION, f.CASHIER))
REFUND = DeskForm(
    Text("Refund", "退费"), "/api/refunds", (FormField("invoice_no", Text("Invoice no.", "发票号")), f.CASHIER)
)
TAKINGS = DeskForm(Text("Today's takings", "今日收入"), "/api/takings", reads=True)
DISPENSE = DeskForm(Text("Dispense", "发药"), "/api/dispensings", (f.PRESCRIPTION, f.PHARMACIST))
RETURN = DeskForm(
    Text("Take drugs back", "退药"),
    "/api/drug-returns",
    (f.PRESCRIPTION, f.PHARMACIST, FormField("reason", Text("Reason", "原因"), "text", required=False)),
)
STOCK = DeskForm(Text("Stock", "库存"), "/api/stock", reads=True)
WAITING = DeskForm(
    Text("Still to do", "待检列表"), "/api/departments/{department_id}/examinations", (f.DEPARTMENT,), reads=True
)
ACCEPT = DeskForm(Text("Accept", "接收"), "/api/examination-acceptances", (f.EXAMINATION, f.TECHNICIAN))
REPORT = DeskForm(
    Text("Report the result", "报告结果"),
    "/api/examination-results",
    (f.EXAMINATION, f.TECHNICIAN, FormField("findings", Text("Findings", "结果"), "text")),
)
ADMIT = DeskForm(Text("Admit", "入院登记"), "/api/admissions", (f.PATIENT, f.WARD, f.CLERK))
INPATIENTS = DeskForm(Text("Inpatients", "在院患者"), "/api/wards/{ward_id}/inpatients", (f.WARD,), reads=True)
ORDER = DeskForm(
    Text("Write an order", "开医嘱"),
    "/api/ward-orders",
    (f.ADMISSION, f.DOCTOR, f.ITEM, FormField("quantity", Text("Quantity", "数量")), f.TERM),
)
DAY = DeskForm(Text("Charge the day", "当日计费"), "/api/daily-charges", (f.ADMISSION,))
DEPOSIT = DeskForm(
    Text("Take a deposit", "收预交金"),
    "/api/deposits",
    (f.ADMISSION, f.CASHIER, FormField("amount", Text("Amount (yuan)", "金额(元)"), "decimal")),
)
SETTLE = DeskForm(Text("Settle and discharge", "出院结算"), "/api/settlements", (f.ADMISSION, f.CASHIER))

DESKS = (
    Desk("registration", Text("Registration", "挂号处"), (REGISTER, CARD, FIND_PATIENT)),
    Desk("triage", Text("Triage", "分诊台"), (TRIAGE, FIND_PATIENT, RECORD)),
    Desk("doctor", Text("Doctor", "医生工作站"), (WORKLIST, PRESCRIBE, REQUEST, FIND_DRUG, ITEMS, RECORD)),
    Desk(
        "cashier",
        Text("Outpatient cashier", "门诊收费处"),
        (CHARGE, CHARGE_EXAMINATION, REFUND, SHOW_PRESCRIPTION, TAKINGS),
    ),
    Desk("pharmacy", Text("Pharmacy", "药房"), (DISPENSE, RETURN, SHOW_PRESCRIPTION, STOCK)),
    Desk("examination", Text("Laboratory and examinations", "检验与检查科室"), (WAITING, ACCEPT, REPORT)),
    Desk("records", Text("Medical records", "病案室"), (RECORD, FIND_PATIENT)),
    Desk("admission", Text("Admission office", "住院登记处"), (ADMIT, FIND_PATIENT, INPATIENTS)),
    Desk("ward", Text("Ward", "病区"), (INPATIENTS, ORDER, DAY, STAY)),
    Desk("inpatient-cashier", Text("Inpatient cashier", "住院收费处"), (DEPOSIT, STAY, SETTLE)),
)

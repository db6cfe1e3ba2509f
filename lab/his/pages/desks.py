"""The desks of the hospital and the steps that each of them takes."""

from __future__ import annotations

from lab.his.pages import fields as f
from lab.his.pages.form import Desk, DeskForm, FormField, Wording


def _line(number: int) -> tuple[FormField, ...]:
    """One drug of a prescription; the first is required."""
    first, place = number == 0, f"{number + 1}"
    return (
        FormField(f"lines.{number}.drug_id", Wording(f"药品号 {place}", f"Drug no. {place}"), required=first),
        FormField(f"lines.{number}.quantity", Wording(f"数量 {place}", f"Quantity {place}"), required=first),
        FormField(
            f"lines.{number}.directions", Wording(f"用法 {place}", f"Directions {place}"), "text", required=False
        ),
    )


FIND_PATIENT = DeskForm(Wording("查找患者", "Find a patient"), "/api/patients", (f.FIND,), reads=True)
FIND_DRUG = DeskForm(Wording("查找药品", "Find a drug"), "/api/drugs", (f.FIND_DRUG,), reads=True)
RECORD = DeskForm(Wording("病历", "Medical record"), "/api/patients/{patient_id}/record", (f.PATIENT,), reads=True)
STAY = DeskForm(Wording("住院费用", "A stay's account"), "/api/admissions/{admission_id}", (f.ADMISSION,), reads=True)
ITEMS = DeskForm(Wording("检查项目", "Examination items"), "/api/examination-items", reads=True)
CARD = DeskForm(
    Wording("发卡并挂号", "Issue a card and register"),
    "/api/registrations",
    (
        FormField("patient.name", Wording("姓名", "Name"), "text"),
        f.SEX,
        FormField("patient.born_on", Wording("出生日期", "Date of birth"), "date", required=False),
        FormField("patient.id_number", Wording("身份证号", "Identity number"), "text", required=False),
        FormField("patient.phone", Wording("电话", "Telephone"), "text", required=False),
        f.SCHEDULE,
        f.REGISTRAR,
    ),
)
REGISTER = DeskForm(
    Wording("持卡挂号", "Register with a card"),
    "/api/registrations",
    (FormField("card_no", Wording("卡号", "Card number"), "text"), f.SCHEDULE, f.REGISTRAR),
)
TRIAGE = DeskForm(
    Wording("分诊", "Triage"),
    "/api/triages",
    (
        f.REGISTRATION,
        f.NURSE,
        f.URGENCY,
        FormField("temperature", Wording("体温(℃)", "Temperature (°C)"), "decimal", required=False),
        FormField("complaint", Wording("主诉", "Complaint"), "text", required=False),
    ),
)
WORKLIST = DeskForm(
    Wording("候诊患者", "Waiting patients"), "/api/doctors/{doctor_id}/worklist", (f.DOCTOR,), reads=True
)
PRESCRIBE = DeskForm(
    Wording("开处方", "Prescribe"), "/api/prescriptions", (f.REGISTRATION, *_line(0), *_line(1), *_line(2), f.NOTE)
)
REQUEST = DeskForm(Wording("开检查单", "Request an examination"), "/api/examinations", (f.REGISTRATION, f.ITEM, f.NOTE))
SHOW_PRESCRIPTION = DeskForm(
    Wording("查看处方", "Show a prescription"), "/api/prescriptions/{prescription_id}", (f.PRESCRIPTION,), reads=True
)
CHARGE = DeskForm(Wording("收费", "Charge"), "/api/charges", (f.PRESCRIPTION, f.CASHIER))
CHARGE_EXAMINATION = DeskForm(Wording("检查收费", "Charge an examination"), "/api/charges", (f.EXAMINATION, f.CASHIER))
REFUND = DeskForm(
    Wording("退费", "Refund"), "/api/refunds", (FormField("invoice_no", Wording("发票号", "Invoice no.")), f.CASHIER)
)
TAKINGS = DeskForm(Wording("今日收入", "Today's takings"), "/api/takings", reads=True)
DISPENSE = DeskForm(Wording("发药", "Dispense"), "/api/dispensings", (f.PRESCRIPTION, f.PHARMACIST))
RETURN = DeskForm(
    Wording("退药", "Take drugs back"),
    "/api/drug-returns",
    (f.PRESCRIPTION, f.PHARMACIST, FormField("reason", Wording("原因", "Reason"), "text", required=False)),
)
STOCK = DeskForm(Wording("库存", "Stock"), "/api/stock", reads=True)
WAITING = DeskForm(
    Wording("待检列表", "Still to do"), "/api/departments/{department_id}/examinations", (f.DEPARTMENT,), reads=True
)
ACCEPT = DeskForm(Wording("接收", "Accept"), "/api/examination-acceptances", (f.EXAMINATION, f.TECHNICIAN))
REPORT = DeskForm(
    Wording("报告结果", "Report the result"),
    "/api/examination-results",
    (f.EXAMINATION, f.TECHNICIAN, FormField("findings", Wording("结果", "Findings"), "text")),
)
ADMIT = DeskForm(Wording("入院登记", "Admit"), "/api/admissions", (f.PATIENT, f.WARD, f.CLERK))
INPATIENTS = DeskForm(Wording("在院患者", "Inpatients"), "/api/wards/{ward_id}/inpatients", (f.WARD,), reads=True)
ORDER = DeskForm(
    Wording("开医嘱", "Write an order"),
    "/api/ward-orders",
    (f.ADMISSION, f.DOCTOR, f.ITEM, FormField("quantity", Wording("数量", "Quantity")), f.TERM),
)
DAY = DeskForm(Wording("当日计费", "Charge the day"), "/api/daily-charges", (f.ADMISSION,))
DEPOSIT = DeskForm(
    Wording("收预交金", "Take a deposit"),
    "/api/deposits",
    (f.ADMISSION, f.CASHIER, FormField("amount", Wording("金额(元)", "Amount (yuan)"), "decimal")),
)
SETTLE = DeskForm(Wording("出院结算", "Settle and discharge"), "/api/settlements", (f.ADMISSION, f.CASHIER))

DESKS = (
    Desk("registration", Wording("挂号处", "Registration"), (REGISTER, CARD, FIND_PATIENT)),
    Desk("triage", Wording("分诊台", "Triage"), (TRIAGE, FIND_PATIENT, RECORD)),
    Desk("doctor", Wording("医生工作站", "Doctor"), (WORKLIST, PRESCRIBE, REQUEST, FIND_DRUG, ITEMS, RECORD)),
    Desk(
        "cashier",
        Wording("门诊收费处", "Outpatient cashier"),
        (CHARGE, CHARGE_EXAMINATION, REFUND, SHOW_PRESCRIPTION, TAKINGS),
    ),
    Desk("pharmacy", Wording("药房", "Pharmacy"), (DISPENSE, RETURN, SHOW_PRESCRIPTION, STOCK)),
    Desk("examination", Wording("检验与检查科室", "Laboratory and examinations"), (WAITING, ACCEPT, REPORT)),
    Desk("records", Wording("病案室", "Medical records"), (RECORD, FIND_PATIENT)),
    Desk("admission", Wording("住院登记处", "Admission office"), (ADMIT, FIND_PATIENT, INPATIENTS)),
    Desk("ward", Wording("病区", "Ward"), (INPATIENTS, ORDER, DAY, STAY)),
    Desk("inpatient-cashier", Wording("住院收费处", "Inpatient cashier"), (DEPOSIT, STAY, SETTLE)),
)

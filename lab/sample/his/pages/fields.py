"""The inputs that several desks have."""

from __future__ import annotations

from lab.core.text import Text
from lab.sample.his.pages.form import FormField

PATIENT = FormField("patient_id", Text("Patient no.", "患者号"))
REGISTRATION = FormField("registration_id", Text("Registration no.", "挂号号"))
PRESCRIPTION = FormField("prescription_id", Text("Prescription no.", "处方号"))
EXAMINATION = FormField("examination_id", Text("Examination no.", "检查号"))
ADMISSION = FormField("admission_id", Text("Admission no.", "住院号"))
ITEM = FormField("item_id", Text("Item no.", "项目号"))
DEPARTMENT = FormField("department_id", Text("Department no.", "科室号"))
WARD = FormField("ward_id", Text("Ward no.", "病区号"))
DOCTOR = FormField("doctor_id", Text("Doctor (staff id)", "医生工号"))
NURSE = FormField("nurse_id", Text("Nurse (staff id)", "护士工号"))
CASHIER = FormField("cashier_id", Text("Cashier (staff id)", "收费员工号"))
PHARMACIST = FormField("pharmacist_id", Text("Pharmacist (staff id)", "药师工号"))
REGISTRAR = FormField("registrar_id", Text("Registrar (staff id)", "挂号员工号"))
TECHNICIAN = FormField("technician_id", Text("Technician (staff id)", "技师工号"))
CLERK = FormField("clerk_id", Text("Clerk (staff id)", "登记员工号"))
SCHEDULE = FormField("schedule_id", Text("Schedule no.", "排班号"))
NOTE = FormField("note", Text("Note", "备注"), "text", required=False)
FIND = FormField("find", Text("Card number or name", "卡号或姓名"), "text")
FIND_DRUG = FormField("find", Text("Pinyin initials or name", "拼音首字母或药名"), "text")
SEX = FormField(
    "patient.sex",
    Text("Sex", "性别"),
    "text",
    options=(("F", Text("Female", "女")), ("M", Text("Male", "男"))),
)
TERM = FormField(
    "term",
    Text("Term", "医嘱类型"),
    "text",
    options=(("DAILY", Text("Every day", "长期")), ("ONCE", Text("Once", "临时"))),
)
URGENCY = FormField(
    "urgency",
    Text("Urgency", "分级"),
    options=(
        ("1", Text("1: at once", "一级:立即")),
        ("2", Text("2: very soon", "二级:尽快")),
        ("3", Text("3: soon", "三级:优先")),
        ("4", Text("4: can wait", "四级:可等候")),
    ),
)

"""The inputs that several desks have."""

from __future__ import annotations

from lab.his.pages.form import FormField, Wording

PATIENT = FormField("patient_id", Wording("患者号", "Patient no."))
REGISTRATION = FormField("registration_id", Wording("挂号号", "Registration no."))
PRESCRIPTION = FormField("prescription_id", Wording("处方号", "Prescription no."))
EXAMINATION = FormField("examination_id", Wording("检查号", "Examination no."))
ADMISSION = FormField("admission_id", Wording("住院号", "Admission no."))
ITEM = FormField("item_id", Wording("项目号", "Item no."))
DEPARTMENT = FormField("department_id", Wording("科室号", "Department no."))
WARD = FormField("ward_id", Wording("病区号", "Ward no."))
DOCTOR = FormField("doctor_id", Wording("医生工号", "Doctor (staff id)"))
NURSE = FormField("nurse_id", Wording("护士工号", "Nurse (staff id)"))
CASHIER = FormField("cashier_id", Wording("收费员工号", "Cashier (staff id)"))
PHARMACIST = FormField("pharmacist_id", Wording("药师工号", "Pharmacist (staff id)"))
REGISTRAR = FormField("registrar_id", Wording("挂号员工号", "Registrar (staff id)"))
TECHNICIAN = FormField("technician_id", Wording("技师工号", "Technician (staff id)"))
CLERK = FormField("clerk_id", Wording("登记员工号", "Clerk (staff id)"))
SCHEDULE = FormField("schedule_id", Wording("排班号", "Schedule no."))
NOTE = FormField("note", Wording("备注", "Note"), "text", required=False)
FIND = FormField("find", Wording("卡号或姓名", "Card number or name"), "text")
FIND_DRUG = FormField("find", Wording("拼音首字母或药名", "Pinyin initials or name"), "text")
SEX = FormField(
    "patient.sex",
    Wording("性别", "Sex"),
    "text",
    options=(("F", Wording("女", "Female")), ("M", Wording("男", "Male"))),
)
TERM = FormField(
    "term",
    Wording("医嘱类型", "Term"),
    "text",
    options=(("DAILY", Wording("长期", "Every day")), ("ONCE", Wording("临时", "Once"))),
)
URGENCY = FormField(
    "urgency",
    Wording("分级", "Urgency"),
    options=(
        ("1", Wording("一级:立即", "1: at once")),
        ("2", Wording("二级:尽快", "2: very soon")),
        ("3", Wording("三级:优先", "3: soon")),
        ("4", Wording("四级:可等候", "4: can wait")),
    ),
)

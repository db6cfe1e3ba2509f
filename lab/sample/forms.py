"""The paper forms of the sample hospital's departments."""

from __future__ import annotations

from lab.core.text import Text
from lab.plan.paper.forms import Forms, Grid, PaperForm

PATIENT = (Text("Name", "姓名"), Text("Card number", "卡号"))
REGISTRATION_SLIP = PaperForm(
    "G",
    Text("Registration slip", "手工挂号单"),
    (*PATIENT, Text("Clinic", "科别"), Text("Doctor", "医生"), Text("Time", "时间"), Text("Invoice number", "发票号")),
    40,
)
# Head, body and foot as in 处方管理办法 (Ministry of Health, 2007), which allows five drugs on one prescription.
PRESCRIPTION = PaperForm(
    "C",
    Text("Prescription", "门诊处方笺（普通）"),
    (
        *(Text("Name", "姓名"), Text("Sex", "性别"), Text("Age", "年龄")),
        *(Text("Payer", "费别"), Text("Card number", "卡号/病历号"), Text("Insurance no.", "医保号")),
        *(Text("Clinic", "科别"), Text("Date", "开具日期"), Text("Allergies", "过敏史")),
        Text("Diagnosis", "临床诊断"),
    ),
    20,
    Grid(
        {
            Text("Rp.  Drug and form", "Rp.  药品名称、剂型"): 6,
            Text("Strength", "规格"): 2,
            Text("Quantity", "数量"): 2,
            Text("Dose and directions", "用法用量"): 5,
            Text("Price", "单价"): 2,
            Text("Amount", "金额"): 2,
        },
        5,
        (
            *(Text("Doctor", "医师签名"), Text("Total", "药品金额合计"), Text("Cashier's stamp", "收费章")),
            *(Text("Reviewed by", "审核"), Text("Prepared by", "调配"), Text("Checked by", "核对")),
            *(Text("Dispensed by", "发药"), Text("Invoice number", "发票号")),
        ),
        Text(
            "Valid on the day of issue. Strike out unused lines; sign and date corrections. Not for controlled drugs.",
            "当日有效。空白处划斜线；修改处须签名并注明日期。麻醉药品、精神药品须用专用处方。",
        ),
    ),
)
ORDERS = PaperForm(
    "Y",
    Text("Temporary orders", "临时医嘱单"),
    (
        *(Text("Name", "姓名"), Text("Sex", "性别"), Text("Age", "年龄")),
        *(Text("Ward", "科别/病区"), Text("Bed", "床号"), Text("Admission no.", "住院号")),
        *(Text("Diagnosis", "诊断"), Text("Allergies", "过敏史")),
    ),
    10,
    Grid(
        {
            Text("Date, time", "日期、时间"): 1,
            Text("Order", "医嘱内容"): 3,
            Text("Doctor", "医师签名"): 1,
            Text("Checked by", "核对护士"): 1,
            Text("Given at", "执行时间"): 1,
            Text("Given by", "执行护士"): 1,
        },
        8,
        (Text("Entered by", "补录人"), Text("Entered at", "补录时间"), Text("Page", "页码")),
        Text(
            "One order a line, timed to the minute. Enter them after the recovery, and keep this sheet in the chart.",
            "每行一项医嘱，时间写到分钟。系统恢复后补录，本单归入病历。",
        ),
    ),
)
REQUEST = PaperForm(
    "S",
    Text("Request for an examination", "检查检验申请单"),
    (*PATIENT, Text("Examination", "项目"), Text("Doctor", "医生"), Text("Cashier's stamp", "收费章")),
    10,
)
PRICING = PaperForm(
    "H",
    Text("Pricing slip", "划价单"),
    (
        Text("Prescription number", "处方号"),
        Text("Drug, price, amount", "药品、单价、金额"),
        Text("Pharmacist", "划价人"),
        Text("Cashier", "收费员"),
    ),
    40,
)
DISPENSING = PaperForm(
    "F",
    Text("Dispensing log", "手工发药登记"),
    (
        Text("Invoice number", "发票号"),
        Text("Prescription number", "处方号"),
        *PATIENT,
        Text("Drugs, pieces", "药品、数量"),
        Text("Pharmacist", "发药人"),
    ),
    40,
)
REENTRY_LOG = PaperForm(
    "B",
    Text("To be entered again after recovery", "恢复后补录登记"),
    (
        *PATIENT,
        Text("Record or specimen number", "病案号或标本号"),
        Text("Time", "时间"),
        Text("Entered again by", "补录人"),
    ),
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

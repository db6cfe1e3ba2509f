"""An invoice as a PDF page, 190 × 127 mm, laid out for pre-printed paper in a dot-matrix printer; with a barcode."""

from __future__ import annotations

import io
from collections.abc import Mapping
from datetime import datetime
from typing import Any

from reportlab.graphics.barcode.code128 import Code128
from reportlab.lib.units import mm
from reportlab.pdfgen.canvas import Canvas

from lab.core.fonts import register_chinese_pdf_font, spell_missing_characters
from lab.sample.cashier.audit import invoice_check_code

WIDTH, HEIGHT = 190 * mm, 127 * mm
LEFT, RIGHT = 10 * mm, 180 * mm
FIRST_LINE, LINE = 88 * mm, 3.3 * mm
COLUMNS = ((12, "编码 Code"), (42, "名称 Item"), (118, "数量 Qty"), (138, "单价 Price"), (160, "金额 Amount"))
REVERSAL_MARKS = {"void": "作废 VOID", "refund": "已退费 REFUNDED"}


def preload_font(font: str = "") -> None:
    """Load the PDF font in advance, so that printing the first invoice is not slow."""
    register_chinese_pdf_font(font)


def render_invoice_pdf(
    record: Mapping[str, Any], pc_name: str, cashier: str, is_reprint: bool, font: str = "", reversal: str = ""
) -> bytes:
    """Render a sale's invoice as a PDF, with large marks for a reprint and for a `reversal` (void or refund)."""
    stream = io.BytesIO()
    face = register_chinese_pdf_font(font)
    canvas = Canvas(stream, pagesize=(WIDTH, HEIGHT), invariant=True)
    canvas.setTitle(f"{record['invoice_no']}")
    _draw_header(canvas, face, record)
    _draw_invoice_items(canvas, face, record)
    _draw_footer(canvas, face, record, pc_name, cashier)
    if is_reprint:
        _draw_mark(canvas, face, "重印 REPRINT", 60 * mm)
    if reversal:
        _draw_mark(canvas, face, REVERSAL_MARKS[reversal], 43 * mm)
    canvas.save()
    return stream.getvalue()


def _draw_header(canvas: Canvas, font_name: str, record: Mapping[str, Any]) -> None:
    canvas.setFont(font_name, 15)
    canvas.drawString(LEFT, 114 * mm, "门诊收费票据 Outpatient invoice")
    canvas.setFont(font_name, 10)
    canvas.drawString(LEFT, 108 * mm, "应急系统 EMERGENCY SYSTEM")
    code = Code128(str(record["invoice_no"]), barHeight=9 * mm, barWidth=0.33 * mm, humanReadable=False)
    code.drawOn(canvas, RIGHT - code.width, 112 * mm)
    canvas.setFont(font_name, 12)
    canvas.drawRightString(RIGHT, 106.5 * mm, f"No. {record['invoice_no']}")
    canvas.setFont(font_name, 9)
    at = datetime.fromisoformat(record["at"]).astimezone()
    lines = [
        f"姓名 Name: {record['patient_name'] or '—'}    卡号 Card: {record['card_no'] or '—'}",
        f"处方 Prescription: {record['prescription_kind']} {record['prescription_no']}    时间 Time: {at:%F %H:%M}",
    ]
    if record["insurance_type"]:
        lines[0] += f"    医保 Insurance: {record['insurance_no']}    单位 Unit: {record['unit_no']}"
    for number, text in enumerate(lines):
        canvas.drawString(LEFT, (100 - 4.5 * number) * mm, spell_missing_characters(text, font_name))


def _draw_invoice_items(canvas: Canvas, font_name: str, record: Mapping[str, Any]) -> None:
    canvas.setFont(font_name, 8)
    for x, title in COLUMNS:
        canvas.drawString(x * mm, FIRST_LINE + 3.6 * mm, title)
    canvas.line(LEFT, FIRST_LINE + 2.8 * mm, RIGHT, FIRST_LINE + 2.8 * mm)
    for line in record["lines"]:
        y = FIRST_LINE - LINE * (line["line_no"] - 1)
        canvas.drawString(12 * mm, y, line["code"])
        canvas.drawString(42 * mm, y, _truncate_to_width(canvas, line["name"], font_name, 72 * mm))
        for x, text in ((130, str(line["quantity"])), (152, line["unit_price"]), (178, line["amount"])):
            canvas.drawRightString(x * mm, y, text)


def _truncate_to_width(canvas: Canvas, text: str, font_name: str, width: float) -> str:
    while text and canvas.stringWidth(text, font_name, 8) > width:
        text = text[:-1]
    return text


def _draw_footer(canvas: Canvas, font_name: str, record: Mapping[str, Any], pc_name: str, cashier: str) -> None:
    canvas.line(LEFT, 20 * mm, RIGHT, 20 * mm)
    canvas.setFont(font_name, 11)
    canvas.drawString(LEFT, 14.5 * mm, f"合计 Total ¥{record['total']}")
    canvas.drawString(70 * mm, 14.5 * mm, f"医保 Insurance ¥{record['insurance_share']}")
    canvas.drawRightString(RIGHT, 14.5 * mm, f"个人 Patient ¥{record['patient_share']}")
    canvas.setFont(font_name, 8)
    canvas.drawString(LEFT, 9.5 * mm, f"实收 Received ¥{record['tendered']}    找零 Change ¥{record['change']}")
    canvas.drawRightString(RIGHT, 9.5 * mm, f"校验码 Check code {invoice_check_code(record)}")
    text = f"收费 Cashier {cashier}    划价 Pharmacist {record['pharmacist_id'] or '—'}    {pc_name}    "
    canvas.drawString(LEFT, 5.5 * mm, text + f"价表 Prices v{record['base_version']}")
    canvas.drawRightString(RIGHT, 5.5 * mm, "收费章 Stamp: ____________")


def _draw_mark(canvas: Canvas, font_name: str, text: str, height: float) -> None:
    canvas.saveState()
    canvas.setFillGray(0.45)
    canvas.translate(WIDTH / 2, height)
    canvas.rotate(20)
    canvas.setFont(font_name, 34)
    canvas.drawCentredString(0, 0, text)
    canvas.restoreState()

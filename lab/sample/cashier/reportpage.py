"""A shift's report as a PDF page: signed by the cashier and handed in with the money, it proves the PC's file later."""

from __future__ import annotations

import io
from datetime import datetime

from reportlab.lib.pagesizes import A5
from reportlab.lib.units import mm
from reportlab.lib.utils import simpleSplit
from reportlab.pdfgen.canvas import Canvas

from lab.core.fonts import register_chinese_pdf_font, spell_missing_characters
from lab.sample.cashier.shiftreport import ShiftReport

TOP, LINE = 190 * mm, 7 * mm
LEFT, MIDDLE, WIDTH = 12 * mm, 70 * mm, 68 * mm


def render_shift_report_pdf(report: ShiftReport, pc_name: str, font: str = "") -> bytes:
    """Render a shift report as a PDF."""
    stream, face = io.BytesIO(), register_chinese_pdf_font(font)
    canvas = Canvas(stream, pagesize=A5, invariant=True)
    canvas.setFont(face, 14)
    canvas.drawString(LEFT, TOP, f"班次结账单 Shift report    {pc_name} / {report.shift}")
    canvas.setFont(face, 10)
    place = TOP - LINE
    for name, value in _build_report_lines(report):
        for number, part in enumerate(simpleSplit(spell_missing_characters(value, face), face, 10, WIDTH)):
            place -= LINE if number == 0 else LINE / 2
            canvas.drawString(MIDDLE, place, part)
            canvas.drawString(LEFT, place, name if number == 0 else "")
    canvas.drawString(LEFT, 14 * mm, "收费员 Cashier: ____________    复核人 Received by: ____________")
    canvas.save()
    return stream.getvalue()


def _build_report_lines(report: ShiftReport) -> list[tuple[str, str]]:
    numbers = "; ".join(f"{first}-{last}" for first, last in report.ranges)
    return [
        ("收费员 Cashier", f"{report.user} ({report.cashier_id})"),
        ("开班 Begun", _format_local_time(report.opened_at)),
        ("结账 Closed", _format_local_time(report.closed_at or "")),
        ("切换前款项 Cash from before", f"{report.cash_before:.2f}"),
        ("收费 Charges", f"{report.charges}: ¥{report.charged:.2f}"),
        ("  其中医保 Insurance", f"{report.insurance_charged:.2f}"),
        ("  其中收现 Cash taken", f"{report.cash_taken:.2f}"),
        ("作废退费 Taken back", f"{report.reversals}: ¥{report.reversed:.2f}"),
        ("  其中医保 Insurance", f"{report.insurance_reversed:.2f}"),
        ("  其中退现 Cash given back", f"{report.cash_given_back:.2f}"),
        ("医保净额 Insurance, net", f"{report.insurance:.2f}"),
        ("应缴现金 Cash due", f"{report.cash:.2f}"),
        ("清点现金 Counted", f"{report.counted:.2f}" if report.counted is not None else "-"),
        ("差额 Difference", f"{report.difference:.2f}" if report.difference is not None else "-"),
        ("发票号段 Invoices", numbers or "-"),
        ("作废退费发票 Invoices taken back", ", ".join(map(str, report.taken_back)) or "-"),
        ("打印机中下一张 Next form", str(report.next_no)),
        ("核对码 Proof", report.trail or "-"),
    ]


def _format_local_time(iso_time: str) -> str:
    return f"{datetime.fromisoformat(iso_time).astimezone():%F %H:%M}" if iso_time else "-"

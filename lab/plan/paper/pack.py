"""A department's paper pack as one PDF: its role card, then its numbered forms with barcodes."""

import io
import re
from collections.abc import Sequence
from itertools import accumulate
from math import ceil

from reportlab.graphics.barcode.code128 import Code128
from reportlab.lib.pagesizes import A4
from reportlab.lib.units import mm
from reportlab.lib.utils import simpleSplit
from reportlab.pdfgen.canvas import Canvas

from lab.core.errors import BadInput
from lab.core.fonts import register_chinese_pdf_font
from lab.core.text import _, local
from lab.plan.catalogue import EmergencyPlan
from lab.plan.clause import Clause, ClauseKind, Language, Text
from lab.plan.letterhead import hospital_name
from lab.plan.paper.forms import Forms, PaperForm, PaperFormTable, generate_form_serial_numbers

PROCEDURES = ("3.3.1-desktop", "4.2-departments")
HEIGHT, LEFT, WIDTH = 280 * mm, 20 * mm, 170 * mm  # for the forms of a page
FIELDS_PER_ROW = 3  # fields of a form with a grid
LINE, BOTTOM = 7 * mm, 15 * mm  # of a role card
SUBJECT = re.compile(rb"/Subject \(([^)]*)\)")
RANGE = re.compile(r"([A-Z]\d\d)(\d+)-[A-Z]\d\d(\d+)")
ROLE_CARD, STEPS = (_("Role card"), _("Desktop emergency system (3.3.1, 4.2)"))


def list_department_duties(plan: EmergencyPlan, department: str, forms: Forms) -> list[Clause]:
    """Return the plan clauses that tell a department what to do while it works without the servers.

    They are the steps and duties in sections 3.3.1 (desktop emergency system) and 4.2, in order.
    Raises BadInput if the department is not in `forms`.
    """
    if department not in forms:
        todo = _("Use one of {}").format(", ".join(forms))
        raise BadInput(_("No paper pack for {!r}").format(department), todo=todo)
    roles = {department, *(plan.traits(name).addressed_as.get(department, department) for name in PROCEDURES)}
    kinds = (ClauseKind.STEP, ClauseKind.DUTY)
    clauses = [clause for name in PROCEDURES for clause in plan.procedure(name).clauses]
    return [clause for clause in clauses if clause.who in roles and clause.kind in kinds and not clause.struck]


def render_department_forms_pdf(
    plan: EmergencyPlan,
    department: str,
    language: Language,
    outage_hours: int,
    first_serial: int = 1,
    font: str = "",
    *,
    forms: Forms,
) -> bytes:
    """Return an A4 PDF with a department's emergency checklist and its numbered blank forms.

    Args:
        outage_hours: The length of the outage for which there must be enough forms.
        first_serial: The serial number of the first form.
        forms: The kinds of form of all departments, not only of this department.

    Raises:
        BadInput: The department is unknown, or `outage_hours` or `first_serial` is out of range.
    """
    clauses = list_department_duties(plan, department, forms)
    stream, face = io.BytesIO(), register_chinese_pdf_font(font)
    canvas = Canvas(stream, pagesize=A4, invariant=True, pageCompression=1)
    canvas.setTitle(f"{plan.roles[department].in_(language)}")
    _draw_department_checklist(canvas, face, plan, department, clauses, language)
    serials_by_form = [
        generate_form_serial_numbers(form, department, outage_hours, first_serial, forms=forms)
        for form in forms[department]
    ]
    canvas.setSubject(" ".join(f"{batch[0]}-{batch[-1]}" for batch in serials_by_form))
    for form, serials in zip(forms[department], serials_by_form, strict=True):
        _draw_forms(canvas, face, form, serials, language)
    canvas.save()
    return stream.getvalue()


def read_serial_numbers(pdf: bytes) -> dict[str, list[str]]:
    """Return the serial numbers of the paper forms in a PDF, grouped by their first letter.

    They are read from the metadata that `render_department_forms_pdf` writes. Other files give an empty result.
    """
    subject = SUBJECT.search(pdf)
    ranges = RANGE.findall(subject[1].decode("latin-1")) if subject else []
    return {
        prefix[0]: [f"{prefix}{number:06d}" for number in range(int(first), int(last) + 1)]
        for prefix, first, last in ranges
    }


def _draw_department_checklist(
    canvas: Canvas, font_name: str, plan: EmergencyPlan, department: str, clauses: Sequence[Clause], language: Language
) -> None:
    """Draw a department's steps as a checklist, without splitting a step across pages."""
    y = 0.0
    for clause in clauses:
        lines = simpleSplit(clause.text.in_(language), font_name, 16, 150 * mm)
        if y - (len(lines) + 1) * LINE < BOTTOM:
            if y:
                canvas.showPage()
            y = _draw_checklist_heading(canvas, font_name, plan, department, language)
        canvas.rect(20 * mm, y - 1 * mm, 5 * mm, 5 * mm)
        canvas.setFont(font_name, 16)
        for line in lines:
            canvas.drawString(30 * mm, y, line)
            y -= LINE
        canvas.setFont(font_name, 9)
        canvas.drawString(30 * mm, y + 2 * mm, clause.id)
        y -= LINE
    canvas.showPage()


def _draw_checklist_heading(
    canvas: Canvas, font_name: str, plan: EmergencyPlan, department: str, language: Language
) -> float:
    """Draw the page heading of a department's emergency checklist, and return the y position below it."""
    canvas.setFont(font_name, 26)
    canvas.drawString(20 * mm, 265 * mm, f"{ROLE_CARD.in_(language)}: {plan.roles[department].in_(language)}")
    canvas.setFont(font_name, 13)
    canvas.drawString(20 * mm, 255 * mm, STEPS.in_(language))
    edition = _("plan {}, page {}").format(plan.hash[:8], canvas.getPageNumber())
    canvas.drawRightString(190 * mm, 255 * mm, edition.in_(language))
    return 240 * mm


def _draw_forms(canvas: Canvas, font_name: str, form: PaperForm, serials: Sequence[str], language: Language) -> None:
    hospital = hospital_name() or (_("__________ Hospital") if form.grid else "")
    title, height = local(hospital + " " + form.title, language).strip(), HEIGHT / form.forms_per_page
    for position, number in enumerate(serials):
        slot = position % form.forms_per_page
        if position and not slot:
            canvas.showPage()
        top = 289 * mm - slot * height
        _draw_form_border_title_and_barcode(canvas, font_name, title, number, top, height)
        below = _draw_fields(canvas, form.fields, FIELDS_PER_ROW if form.grid else 1, top - 23 * mm, language)
        if form.grid:
            _draw_form_table_and_footer(canvas, form.grid, below + 3 * mm, top - height + 6 * mm, language)
    if serials:
        canvas.showPage()


def _draw_form_border_title_and_barcode(
    canvas: Canvas, font_name: str, title: str, serial_number: str, top: float, height: float
) -> None:
    canvas.setLineWidth(0.5)
    canvas.rect(15 * mm, top - height + 3 * mm, 180 * mm, height - 5 * mm)
    canvas.setFont(font_name, min(14, 120 * mm / canvas.stringWidth(title, font_name, 1)))
    canvas.drawString(LEFT, top - 11 * mm, title)
    code = Code128(serial_number, barHeight=8 * mm, barWidth=0.33 * mm, humanReadable=False)
    code.drawOn(canvas, 195 * mm - code.width, top - 12 * mm)
    canvas.setFont(font_name, 9.5)
    canvas.drawRightString(189 * mm, top - 16 * mm, serial_number)


def _draw_fields(canvas: Canvas, fields: Sequence[Text], per_row: int, y: float, language: Language) -> float:
    """Draw the fields of a paper form, each as a label followed by a blank line for handwriting.

    Return the y position below the last row of fields.
    """
    for row in (fields[first : first + per_row] for first in range(0, len(fields), per_row)):
        for column, label in enumerate(field.in_(language) for field in row):
            x = LEFT + column * WIDTH / len(row)
            canvas.drawString(x, y, label)
            canvas.line(x + canvas.stringWidth(label) + mm, y - mm, x + WIDTH / len(row) - 2 * mm, y - mm)
        y -= 7.5 * mm
    return y


def _draw_form_table_and_footer(
    canvas: Canvas, table: PaperFormTable, top: float, bottom: float, language: Language
) -> None:
    closing = bottom + ceil(len(table.closing) / FIELDS_PER_ROW) * 7.5 * mm
    xs = [LEFT + WIDTH * share / sum(table.columns.values()) for share in accumulate(table.columns.values(), initial=0)]
    first, last = top - 6 * mm, closing + 7 * mm
    canvas.grid(xs, [top, *(first - (first - last) * line / table.lines for line in range(table.lines + 1))])
    for x, heading in zip(xs, table.columns, strict=False):
        canvas.drawString(x + mm, first + 1.7 * mm, heading.in_(language))
    _draw_fields(canvas, table.closing, FIELDS_PER_ROW, closing, language)
    canvas.setFontSize(8)
    canvas.drawString(LEFT, bottom, table.note.in_(language))

"""A department's pack as one PDF: the role card with its steps from the plan, then its forms with number and
barcode."""

from __future__ import annotations

import io
import re
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from itertools import accumulate
from math import ceil

from reportlab.graphics.barcode.code128 import Code128
from reportlab.lib.pagesizes import A4
from reportlab.lib.units import mm
from reportlab.lib.utils import simpleSplit
from reportlab.pdfgen.canvas import Canvas

from lab.core.errors import BadInput
from lab.core.fonts import typeface
from lab.core.plugins import Plugin, load_plugin
from lab.core.text import local
from lab.plan.catalogue import Catalogue
from lab.plan.clause import Clause, Kind, Language, Text
from lab.plan.letterhead import hospital_name
from lab.plan.paper.forms import Forms, Grid, PaperForm, numbers

PROCEDURES = ("3.3.1-desktop", "4.2-departments")
HEIGHT, LEFT, WIDTH = 280 * mm, 20 * mm, 170 * mm  # for the forms of a page
IN_A_ROW = 3  # fields of a form with a grid
LINE, BOTTOM = 7 * mm, 15 * mm  # of a role card
SUBJECT = re.compile(rb"/Subject \(([^)]*)\)")
RANGE = re.compile(r"([A-Z]\d\d)(\d+)-[A-Z]\d\d(\d+)")
ROLE_CARD, STEPS = (
    Text("Role card", "岗位卡"),
    Text("Desktop emergency system (3.3.1, 4.2)", "桌面应急系统启用后（3.3.1、4.2）"),
)


@dataclass(frozen=True)
class PaperPlugin(Plugin):
    """What the packs must know of the plan's roles. shared_role: department -> another role whose duties it has."""

    module = "paper"
    shared_role: Mapping[str, str]


def duties(catalogue: Catalogue, department: str, forms: Forms) -> list[Clause]:
    """The steps and duties of a department while the desktop system is on, in the plan's order. Raises BadInput."""
    if department not in forms:
        todo = Text("Use one of {}", "可选：{}").format(", ".join(forms))
        raise BadInput(Text("No paper pack for {!r}", "没有 {!r} 的手工单").format(department), todo=todo)
    wanted = {department, load_plugin(PaperPlugin).shared_role.get(department, department)}
    kinds = (Kind.STEP, Kind.DUTY)
    clauses = [clause for name in PROCEDURES for clause in catalogue.procedure(name).clauses]
    return [clause for clause in clauses if clause.who in wanted and clause.kind in kinds and not clause.struck]


def pack_pdf(
    catalogue: Catalogue,
    department: str,
    language: Language,
    hours: int,
    first: int = 1,
    font: str = "",
    *,
    forms: Forms,
) -> bytes:
    """The pack, A4, enough for so many hours. first: number of the first form. forms: of the whole hospital. Raises
    BadInput."""
    own = duties(catalogue, department, forms)
    stream, face = io.BytesIO(), typeface(font)
    canvas = Canvas(stream, pagesize=A4, invariant=True, pageCompression=1)
    canvas.setTitle(f"{catalogue.roles[department].in_(language)}")
    _role_card(canvas, face, catalogue, department, own, language)
    given = [numbers(form, department, hours, first, forms=forms) for form in forms[department]]
    canvas.setSubject(" ".join(f"{one[0]}-{one[-1]}" for one in given))
    for form, own_numbers in zip(forms[department], given, strict=True):
        _forms(canvas, face, form, own_numbers, language)
    canvas.save()
    return stream.getvalue()


def numbers_in(pdf: bytes) -> dict[str, list[str]]:
    """A pack's forms by their prefix, as its properties have them; none for another file."""
    subject = SUBJECT.search(pdf)
    ranges = RANGE.findall(subject[1].decode("latin-1")) if subject else []
    return {
        place[0]: [f"{place}{number:06d}" for number in range(int(first), int(last) + 1)]
        for place, first, last in ranges
    }


def _role_card(
    canvas: Canvas, face: str, catalogue: Catalogue, department: str, own: Sequence[Clause], language: Language
) -> None:
    """As many pages as the steps need; no step is parted."""
    y = 0.0
    for clause in own:
        lines = simpleSplit(clause.text.in_(language), face, 16, 150 * mm)
        if y - (len(lines) + 1) * LINE < BOTTOM:
            if y:
                canvas.showPage()
            y = _heading(canvas, face, catalogue, department, language)
        canvas.rect(20 * mm, y - 1 * mm, 5 * mm, 5 * mm)
        canvas.setFont(face, 16)
        for line in lines:
            canvas.drawString(30 * mm, y, line)
            y -= LINE
        canvas.setFont(face, 9)
        canvas.drawString(30 * mm, y + 2 * mm, clause.id)
        y -= LINE
    canvas.showPage()


def _heading(canvas: Canvas, face: str, catalogue: Catalogue, department: str, language: Language) -> float:
    """Whose card it is; where the first step goes."""
    canvas.setFont(face, 26)
    canvas.drawString(20 * mm, 265 * mm, f"{ROLE_CARD.in_(language)}: {catalogue.roles[department].in_(language)}")
    canvas.setFont(face, 13)
    canvas.drawString(20 * mm, 255 * mm, STEPS.in_(language))
    edition = Text("plan {}, page {}", "预案 {}，第 {} 页").format(catalogue.hash[:8], canvas.getPageNumber())
    canvas.drawRightString(190 * mm, 255 * mm, edition.in_(language))
    return 240 * mm


def _forms(canvas: Canvas, face: str, form: PaperForm, given: Sequence[str], language: Language) -> None:
    hospital = hospital_name() or (Text("__________ Hospital", "__________医院") if form.grid else "")
    title, height = local(hospital + " " + form.title, language).strip(), HEIGHT / form.per_page
    for position, number in enumerate(given):
        slot = position % form.per_page
        if position and not slot:
            canvas.showPage()
        top = 289 * mm - slot * height
        _frame(canvas, face, title, number, top, height)
        below = _fields(canvas, form.fields, IN_A_ROW if form.grid else 1, top - 23 * mm, language)
        if form.grid:
            _grid(canvas, form.grid, below + 3 * mm, top - height + 6 * mm, language)
    if given:
        canvas.showPage()


def _frame(canvas: Canvas, face: str, title: str, number: str, top: float, height: float) -> None:
    canvas.setLineWidth(0.5)
    canvas.rect(15 * mm, top - height + 3 * mm, 180 * mm, height - 5 * mm)
    canvas.setFont(face, min(14, 120 * mm / canvas.stringWidth(title, face, 1)))
    canvas.drawString(LEFT, top - 11 * mm, title)
    code = Code128(number, barHeight=8 * mm, barWidth=0.33 * mm, humanReadable=False)
    code.drawOn(canvas, 195 * mm - code.width, top - 12 * mm)
    canvas.setFont(face, 9.5)
    canvas.drawRightString(189 * mm, top - 16 * mm, number)


def _fields(canvas: Canvas, fields: Sequence[Text], in_a_row: int, y: float, language: Language) -> float:
    """Labels with a line to write on; those of the last row share its width. Where the next row would be."""
    for row in (fields[first : first + in_a_row] for first in range(0, len(fields), in_a_row)):
        for place, label in enumerate(field.in_(language) for field in row):
            x = LEFT + place * WIDTH / len(row)
            canvas.drawString(x, y, label)
            canvas.line(x + canvas.stringWidth(label) + mm, y - mm, x + WIDTH / len(row) - 2 * mm, y - mm)
        y -= 7.5 * mm
    return y


def _grid(canvas: Canvas, grid: Grid, top: float, bottom: float, language: Language) -> None:
    closing = bottom + ceil(len(grid.closing) / IN_A_ROW) * 7.5 * mm
    xs = [LEFT + WIDTH * share / sum(grid.columns.values()) for share in accumulate(grid.columns.values(), initial=0)]
    first, last = top - 6 * mm, closing + 7 * mm
    canvas.grid(xs, [top, *(first - (first - last) * line / grid.lines for line in range(grid.lines + 1))])
    for x, heading in zip(xs, grid.columns, strict=False):
        canvas.drawString(x + mm, first + 1.7 * mm, heading.in_(language))
    _fields(canvas, grid.closing, IN_A_ROW, closing, language)
    canvas.setFontSize(8)
    canvas.drawString(LEFT, bottom, grid.note.in_(language))

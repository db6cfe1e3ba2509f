"""All forms as one PDF: drawn here, or by LibreOffice where it has to show the hospital's letterhead."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from pathlib import Path
from xml.sax.saxutils import escape

from reportlab import platypus
from reportlab.lib import textsplit
from reportlab.lib.pagesizes import A4
from reportlab.lib.styles import ParagraphStyle
from reportlab.lib.units import mm
from reportlab.pdfgen.canvas import Canvas

from lab.dossier.form import QR_MM, Form, FormTable, Heading, QrCode, printable
from lab.typeface import typeface

MARGIN, WIDTH, LINE_TO_WRITE_ON, TALLEST_ROW = 16 * mm, 174 * mm, 6 * mm, 230 * mm
vars(textsplit)["ALL_CANNOT_START"] += "，；：？"  # reportlab knows only the Japanese marks that begin no line


def draw(path: Path, forms: Sequence[Form], values: Mapping[str, str]) -> None:
    """With the header and footer of the plain letterhead."""
    hospital, title, digest = (printable(values[name]) for name in ("hospital", "title", "digest"))

    def margins(canvas: Canvas, _: object) -> None:
        canvas.setFont(typeface(), 8)
        canvas.drawCentredString(A4[0] / 2, A4[1] - 12 * mm, hospital)
        canvas.drawCentredString(A4[0] / 2, 10 * mm, f"{title}    {digest}    {canvas.getPageNumber()}")

    document = platypus.SimpleDocTemplate(
        str(path),
        pagesize=A4,
        title=title,
        author=hospital,
        leftMargin=MARGIN,
        rightMargin=MARGIN,
        topMargin=MARGIN,
        bottomMargin=MARGIN,
    )
    document.build([part for form in forms for part in _parts(form)], onFirstPage=margins, onLaterPages=margins)


def _parts(form: Form) -> Iterator[platypus.Flowable]:
    yield _paragraph(form.title, 16, alignment=1, spaceAfter=10)
    for block in form.blocks:
        if isinstance(block, Heading):
            yield from (platypus.CondPageBreak(50 * mm), _paragraph(block.text, 10.5, spaceBefore=8, spaceAfter=4))
        elif isinstance(block, FormTable):
            yield platypus.KeepTogether([_table(block)]) if len(block.rows) < 4 else _table(block)
        elif isinstance(block, QrCode):
            yield platypus.Image(block.png(), QR_MM * mm, QR_MM * mm)
        else:
            yield _paragraph(block, spaceAfter=6)
    yield platypus.PageBreak()


def _table(table: FormTable) -> platypus.Table:
    rows = [table.head, *table.short_rows] if table.head else [*table.short_rows]
    style = platypus.TableStyle([("BACKGROUND", (0, 0), (-1, 0) if table.head else (0, -1), "#eeeeee")])
    for name, *values in (("GRID", 0.4, "black"), ("VALIGN", "MIDDLE"), ("LEFTPADDING", 3), ("RIGHTPADDING", 3)):
        style.add(name, (0, 0), (-1, -1), *values)
    cells = [[_cell(cell) for cell in row] for row in rows]
    widths = [WIDTH * share / 100 for share in table.widths]
    overlong = any(_height(cell, width) > TALLEST_ROW for row in cells for cell, width in zip(row, widths, strict=True))
    return platypus.Table(
        cells, widths, style=style, repeatRows=int(bool(table.head)), splitInRow=overlong, spaceAfter=6
    )


def _cell(text: str) -> list[platypus.Flowable]:
    return [*map(_paragraph, printable(text).split("\n"))] if text else [platypus.Spacer(1, LINE_TO_WRITE_ON)]


def _height(cell: Sequence[platypus.Flowable], width: float) -> float:
    return sum(part.wrap(width - 6, TALLEST_ROW)[1] for part in cell)


def _paragraph(text: str, size: float = 9, **more: object) -> platypus.Paragraph:
    """Chinese may break anywhere, and its punctuation hangs over the end of a line, so it keeps some room there."""
    words = printable(text)
    chinese = max(words, default="") > "\u3000"
    latin = "Courier" if words.startswith("SHA256:") else "Helvetica"  # in which I and l would look alike
    style = ParagraphStyle("", fontName=typeface() if chinese else latin, fontSize=size, leading=size * 1.3)
    vars(style).update(more, wordWrap="CJK" if chinese else None, rightIndent=2 * chinese)
    return platypus.Paragraph(escape(words).replace("\n", "<br/>"), style)

"""Lay out all forms as one PDF."""

from collections.abc import Mapping, Sequence
from pathlib import Path

from lab.core.text import reader_language
from lab.plan.paper.sheet import PdfBuilder
from lab.training.dossier.form import QR_MM, Block, FormTable, Heading, PrintableDocument, QrCode, to_printable_text

WIDTH_MM = 174


def write_forms_as_pdf(path: Path, forms: Sequence[PrintableDocument], placeholders: Mapping[str, str]) -> None:
    """Write all forms into one PDF file, and start each form on a new page.

    `placeholders` must contain `title`, `hospital` (for the page header) and `digest` (a hash for the footer).
    """
    hospital, title, digest = (to_printable_text(placeholders[name]) for name in ("hospital", "title", "digest"))
    sheet = PdfBuilder(title, reader_language(), header=hospital, footer=digest, margin=16)
    for form in forms:
        sheet.add_paragraph(to_printable_text(form.title), 16, alignment=1, spaceAfter=10)
        for block in form.blocks:
            _add_block_to_pdf(sheet, block)
        sheet.new_page()
    path.write_bytes(sheet.render_pdf())


def _add_block_to_pdf(builder: PdfBuilder, block: Block) -> None:
    if isinstance(block, Heading):
        builder.break_page_if_no_space(50)
        builder.add_paragraph(to_printable_text(block.text), 10.5, spaceBefore=12, keepWithNext=False)
    elif isinstance(block, FormTable):
        head = [[*map(to_printable_text, block.head)]] if block.head else []
        widths = [WIDTH_MM * share / 100 for share in block.widths]
        builder.add_table(
            [*head, *block.rows_split_for_pages], widths, padding=2.5, has_header=bool(head), blank_height_mm=6
        )
    elif isinstance(block, QrCode):
        builder.add_image(block.png(), QR_MM)
    else:
        builder.add_paragraph(to_printable_text(block), spaceBefore=6)

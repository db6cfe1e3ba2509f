"""A document of paragraphs and tables as an A4 PDF with numbered pages."""

import io
from collections.abc import Sequence
from dataclasses import dataclass, field
from xml.sax.saxutils import escape

from reportlab import platypus
from reportlab.lib import textsplit
from reportlab.lib.pagesizes import A4, landscape
from reportlab.lib.styles import ParagraphStyle
from reportlab.lib.units import mm
from reportlab.pdfgen.canvas import Canvas
from reportlab.platypus import Flowable, Paragraph, SimpleDocTemplate, Table, TableStyle

from lab.core.fonts import register_chinese_pdf_font, spell_missing_characters
from lab.core.text import Language, local

GREY = "#eeeeee"
TALLEST_ROW = 230 * mm  # a taller one is split across pages
vars(textsplit)["ALL_CANNOT_START"] += "，；：？"  # reportlab knows only the Japanese marks that begin no line


@dataclass
class PdfBuilder:
    """A builder that collects paragraphs, tables and images, and renders them as an A4 PDF.

    Attributes:
        wide: Whether the pages are in landscape format.
        footer: The text that follows the title at the bottom of every page.
        margin: The page margin in mm.
        footer_size: The font size of the header and the footer, in points.
        table_size: The font size in tables, in points.
    """

    title: str
    language: Language
    wide: bool = False
    header: str = ""
    footer: str = ""
    margin: float = 13
    footer_size: float = 8
    table_size: float = 8.5
    _story: list[Flowable] = field(default_factory=list)

    def add_paragraph(self, text: str, size: float = 9, **style: object) -> None:
        """Add a paragraph. size: in points. style: attributes of ReportLab's ParagraphStyle."""
        style = {"spaceBefore": size / 3, "spaceAfter": 1, "keepWithNext": 9 < size < 11, **style}
        self._story.append(self._build_paragraph(text, size, **style))

    def add_flowables(self, flowables: Sequence[Flowable]) -> None:
        """Add elements that draw themselves."""
        self._story.extend(flowables)

    def add_table(
        self,
        rows: Sequence[Sequence[str]],
        widths: Sequence[float] = (),
        padding: float = 0.5,
        *,
        has_header: bool = True,
        blank_height_mm: float = 0,
    ) -> None:
        """Add a table.

        Args:
            rows: The texts of the cells.
            widths: Column widths in mm; by default, the columns share the page.
            padding: Points above and below each text.
            has_header: Whether the first row is a header, repeated on every page. If not, the first column has the
                labels.
            blank_height_mm: Height of an empty cell in mm, for handwriting.
        """
        style = TableStyle([("BACKGROUND", (0, 0), (-1, 0) if has_header else (0, -1), GREY)])
        style.add("GRID", (0, 0), (-1, -1), 0.4, "black")
        style.add("VALIGN", (0, 0), (-1, -1), "MIDDLE")
        for side, points in {"TOP": padding, "BOTTOM": padding + 1, "LEFT": 3, "RIGHT": 3}.items():
            style.add(f"{side}PADDING", (0, 0), (-1, -1), points)
        cells, columns = (
            [[self._build_table_cell(text, blank_height_mm) for text in row] for row in rows],
            [width * mm for width in widths],
        )
        split = any(
            sum(line.wrap(width - 6, TALLEST_ROW)[1] for line in cell) > TALLEST_ROW
            for row in cells
            for cell, width in zip(row, columns, strict=bool(columns))
        )
        table = Table(cells, columns or None, style=style, repeatRows=int(has_header), splitInRow=split, spaceBefore=6)
        # A heading already keeps the table with it, and a KeepTogether would separate them.
        after_heading = self._story and self._story[-1].getKeepWithNext()  # type: ignore[no-untyped-call]
        self._story.append(
            platypus.KeepTogether([table]) if len(rows) - has_header < 4 and not after_heading else table
        )

    def add_image(self, png: io.BytesIO, side_mm: float) -> None:
        """Add a square image. side_mm: in mm."""
        self._story.append(platypus.Image(png, side_mm * mm, side_mm * mm))

    def new_page(self) -> None:
        """End the current page."""
        self._story.append(platypus.PageBreak())

    def break_page_if_no_space(self, height: float) -> None:
        """End the current page if less than `height` mm of it remain."""
        self._story.append(platypus.CondPageBreak(height * mm))

    def render_pdf(self) -> bytes:
        """Render the document."""
        stream, size, margin = io.BytesIO(), landscape(A4) if self.wide else A4, self.margin * mm
        title = local(self.title, self.language)

        def decorate(canvas: Canvas, _: object) -> None:
            canvas.setFont(font := register_chinese_pdf_font(), self.footer_size)
            canvas.drawCentredString(size[0] / 2, size[1] - 12 * mm, spell_missing_characters(self.header, font))
            canvas.drawCentredString(size[0] / 2, 9 * mm, f"{title}    {self.footer}    {canvas.getPageNumber()}")

        document = SimpleDocTemplate(
            stream,
            pagesize=size,
            title=title,
            author=self.header,
            leftMargin=margin,
            rightMargin=margin,
            topMargin=margin,
            bottomMargin=margin,
        )
        document.build(list(self._story), onFirstPage=decorate, onLaterPages=decorate)
        return stream.getvalue()

    def _build_table_cell(self, text: str, blank_height_mm: float) -> list[Flowable]:
        lines = local(text, self.language).split("\n")
        return (
            [self._build_paragraph(line, self.table_size) for line in lines]
            if text
            else [platypus.Spacer(1, blank_height_mm * mm)]
        )

    def _build_paragraph(self, text: str, size: float, **overrides: object) -> Paragraph:
        """Create a PDF paragraph with a font and line-breaking rules that suit the language of the text.

        Chinese lines can break between any two characters, and their punctuation may extend into the margin.
        """
        content = local(text, self.language)
        chinese = max(content, default="") > "\u3000"
        latin = "Courier" if content.startswith("SHA256:") else "Helvetica"  # in which I and l would look alike
        font = latin if len(content.encode("cp1252", "ignore")) == len(content) else register_chinese_pdf_font()
        content = content if font == latin else spell_missing_characters(content, font)
        style = ParagraphStyle("", fontName=font, fontSize=size, leading=size * 1.25)
        vars(style).update(overrides, wordWrap="CJK" if chinese else None, rightIndent=2 * chinese)
        return Paragraph(escape(content).replace("\n", "<br/>"), style)

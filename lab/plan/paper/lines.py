"""Lines of a runbook's PDF. They are broken here, because ReportLab's paragraphs would break inside a command."""

import re
from dataclasses import dataclass
from itertools import groupby

from reportlab.lib.units import mm
from reportlab.pdfbase.pdfmetrics import stringWidth
from reportlab.platypus import Flowable

from lab.core.fonts import register_chinese_pdf_font
from lab.plan.markdown import CODE
from lab.plan.paper.shell_lines import split_commands

CODE_FONT = "Courier-Bold"
INDENT = 18  # points; the boxes to tick are left of it
TEXT_WIDTH = 173 * mm
# What stays on one line: code, a Latin word or a Chinese character, with the punctuation around it.
WORD = re.compile(rf"[(（［“]*(?:{CODE}|[^\s`“\u2e80-\uffff]+|\S)[.,;:)，。；：、？！）］”]*\s*")
SQL_WORD = re.compile(r"""(?:'[^']*'|"[^"]*"|\S)+\s*""")
Span = tuple[str, str]  # a text and its font


@dataclass(frozen=True)
class Style:
    """The look of a paragraph. `size` and `space_before` are in points; `has_bar` draws a bar at its left."""

    font: str = "Helvetica"
    size: float = 10
    space_before: float = 5
    colour: str = "black"
    background: str = ""
    has_bar: bool = False

    def fits(self, spans: list[Span]) -> bool:
        """Tell whether the texts fit on one line."""
        return sum(stringWidth(text, font, self.size) for text, font in spans) <= TEXT_WIDTH


class Line(Flowable):
    """One printed line. By default it stays on the page of the next line, and has no box to tick."""

    def __init__(self, spans: list[Span], style: Style) -> None:
        super().__init__()
        self.spans = spans
        self.look = style  # ReportLab has its own use for `style`
        self.has_box = False
        self.keepWithNext = True
        self.spaceBefore = 0.0
        self.width = INDENT + TEXT_WIDTH
        self.height = style.size * 1.35

    def draw(self) -> None:
        """Draw the line. Its box is a drawing, so that it is not copied with a command."""
        canvas = self.canv
        if self.has_box:
            canvas.rect(0, 2, 9, 9)
        if self.look.background:
            canvas.setFillColor(self.look.background)
            canvas.rect(INDENT - 5, 0, TEXT_WIDTH + 7, self.height, stroke=0, fill=1)
        canvas.setFillColor(self.look.colour)
        if self.look.has_bar:
            canvas.rect(INDENT - 5, 0, 1.5, self.height, stroke=0, fill=1)
        writer = canvas.beginText(INDENT, self.look.size * 0.35)
        for font, spans in groupby(self.spans, lambda span: span[1]):
            writer.setFont(font, self.look.size)
            writer.textOut("".join(span[0] for span in spans))
        canvas.drawText(writer)


def choose_fonts(text: str, font: str) -> list[Span]:
    """Split a text into the parts that a Latin font can print, and those that need the Chinese font."""
    spans = []
    for is_latin, characters in groupby(text, lambda character: character <= "\xff"):
        spans.append(("".join(characters), font if is_latin else register_chinese_pdf_font()))
    return spans


def fits_as_code(text: str) -> bool:
    """Tell whether a part of a command fits on one line."""
    return Style().fits(choose_fonts(text, CODE_FONT))


def wrap_text(text: str, style: Style, prefix: str = "") -> list[Line]:
    """Break a text into lines that each begin with `prefix`. Code is in backticks, and works as it is printed."""
    start = choose_fonts(prefix, style.font)
    rows: list[list[Span]] = [[]]
    for word in WORD.findall(text):
        parts = _split_word(word, style)
        for part in parts:
            if len(parts) > 1 or not style.fits(start + rows[-1] + part):
                rows.append([])
            rows[-1] += part
    return [Line(start + row, style) for row in rows if row]


def _split_word(word: str, style: Style) -> list[list[Span]]:
    """Return a match of WORD as one part; or, if it is too long, as parts that each begin a line."""
    before, code, after = word.split("`") if word.count("`") == 2 else (word, "", "")
    opening = choose_fonts(before, style.font)
    closing = choose_fonts(after, style.font)
    whole = opening + choose_fonts(code, CODE_FONT) + closing
    if style.fits(whole):
        return [whole]
    if not code:
        middle = len(word) // 2
        return _split_word(word[:middle], style) + _split_word(word[middle:], style)
    return [opening, *(choose_fonts(line, CODE_FONT) for line in _break_code(code)), closing]


def _break_code(code: str) -> list[str]:
    lines = [""]
    if code.endswith(";"):  # SQL, which knows no backslash, and goes on until its semicolon
        for word in SQL_WORD.findall(code):
            if not fits_as_code(lines[-1] + word):
                lines.append("")
            lines[-1] += word
    else:
        for command in split_commands(code):
            lines += command.break_lines(fits_as_code)
    return [line.rstrip() for line in lines]
